import type { ResourceRef } from '../../../../common/ports/kubeApi.ts';

/**
 * Access rule of a row. The row is visible to users who may list that kind in that namespace, and
 * to the owner.
 */
export interface FeedAccess {
  readonly ref: Pick<ResourceRef, 'group' | 'plural'>;
  readonly namespace?: string | undefined;
  /** Principal of the framework that the row belongs to. */
  readonly owner?: string | undefined;
}

/** The access rules in use. Rows with equal rules share one object, so that only a few rules must be evaluated. */
export class FeedAccesses {
  readonly #known = new Map<string, { readonly access: FeedAccess; rows: number }>();

  all(): readonly FeedAccess[] {
    return [...this.#known.values()].map((entry) => entry.access);
  }

  /** Returns the shared rule of a new row. */
  share(access: FeedAccess): FeedAccess {
    const key = keyOf(access);
    const known = this.#known.get(key) ?? { access, rows: 0 };
    known.rows += 1;
    this.#known.set(key, known);
    return known.access;
  }

  /** Must be called when a row with this rule was removed. */
  release(access: FeedAccess): void {
    const key = keyOf(access);
    const known = this.#known.get(key);
    if (known === undefined) return;
    known.rows -= 1;
    if (known.rows === 0) this.#known.delete(key);
  }
}

const keyOf = ({ ref, namespace = '', owner = '' }: FeedAccess): string =>
  `${ref.plural}/${namespace}/${owner}`;
