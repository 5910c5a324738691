import type { AccessScope } from '../../../../common/ports/access.ts';

/** The access rules in use. Rows with equal rules share one object, so that only a few rules must be evaluated. */
export class FeedAccesses {
  readonly #known = new Map<string, { readonly access: AccessScope; rows: number }>();

  all(): readonly AccessScope[] {
    return [...this.#known.values()].map((entry) => entry.access);
  }

  /** Returns the shared rule of a new row. */
  share(access: AccessScope): AccessScope {
    const key = keyOf(access);
    const known = this.#known.get(key) ?? { access, rows: 0 };
    known.rows += 1;
    this.#known.set(key, known);
    return known.access;
  }

  /** Must be called when a row with this rule was removed. */
  release(access: AccessScope): void {
    const key = keyOf(access);
    const known = this.#known.get(key);
    if (known === undefined) return;
    known.rows -= 1;
    if (known.rows === 0) this.#known.delete(key);
  }
}

const keyOf = ({ ref, namespace = '', owner = '' }: AccessScope): string =>
  `${ref.plural}/${namespace}/${owner}`;
