import type { AccessScope, Principal } from '../ports/access.ts';
import type { AccessQuestion, AccessReviewer } from './accessReview.ts';

/** The result of reviewing one caller. */
export interface VisibleScopes {
  /** Callers with the same key see the same objects, including objects that appear later. */
  readonly key: string;
  readonly sees: (scope: AccessScope) => boolean;
  /** True if the caller may list every reviewed kind in all namespaces. */
  readonly isWhole: boolean;
}

/**
 * Options that cover the differences between the APIs. Without options, callers see only the
 * objects that they may list.
 */
export interface ReviewOptions {
  /** The caller also sees the objects of this owner. */
  readonly owner?: string;
  /** The caller also sees all objects in this namespace. */
  readonly homeNamespace?: string | undefined;
  /** Maximum number of namespaces reviewed per kind. Further namespaces stay hidden. */
  readonly maxNamespaces?: number;
}

const MAX_NAMESPACES = 256;

export class ReviewUnavailable extends Error {}

/**
 * Checks a permission for one caller. Rejects with `ReviewUnavailable` if permissions cannot be
 * reviewed.
 */
export type PermissionCheck = (question: AccessQuestion) => Promise<boolean>;

export const permissionCheckFor =
  (reviewer: AccessReviewer, principal: Principal): PermissionCheck =>
  async (question) => {
    const verdict = await reviewer.may(principal, question);
    if (verdict.kind === 'unavailable') throw new ReviewUnavailable(verdict.message);
    return verdict.kind === 'allowed';
  };

/**
 * Reviews which of `scopes` a caller may see. This is the only visibility rule. The operator's API,
 * the Mesos API and the console all use it, with different options.
 * Guarantees: a kind or namespace that was not reviewed is never treated as listable.
 */
export async function reviewScopes(
  scopes: readonly AccessScope[],
  may: PermissionCheck,
  { owner, homeNamespace, maxNamespaces = MAX_NAMESPACES }: ReviewOptions = {},
): Promise<VisibleScopes> {
  const kinds = [...Map.groupBy(scopes, ({ ref }) => ref.plural)];
  const reviews = await Promise.all(
    kinds.map(
      async ([plural, ofKind]) => [plural, await listable(ofKind, may, maxNamespaces)] as const,
    ),
  );
  const byPlural = new Map(reviews);
  // Callers who own nothing share a key. The result must therefore not include objects that such a
  // caller comes to own later.
  const self = scopes.some((scope) => scope.owner === owner) ? owner : undefined;
  const listed = reviews.map(
    ([plural, namespaces]) =>
      `${plural}:${namespaces === '*' ? '*' : JSON.stringify([...namespaces].toSorted())}`,
  );
  return {
    key: JSON.stringify([listed.toSorted(), self, homeNamespace]),
    isWhole: reviews.every(([, namespaces]) => namespaces === '*'),
    sees: (scope) => {
      const namespaces = byPlural.get(scope.ref.plural);
      if (namespaces === '*' || (self !== undefined && scope.owner === self)) return true;
      const { namespace } = scope;
      if (namespace === undefined) return false;
      return namespace === homeNamespace || namespaces?.has(namespace) === true;
    },
  };
}

/**
 * Given the scopes of one kind, returns the namespaces in which the caller may list that kind.
 * Returns `*` for all namespaces.
 */
async function listable(
  scopes: readonly AccessScope[],
  may: PermissionCheck,
  maxNamespaces: number,
): Promise<'*' | ReadonlySet<string>> {
  const { group = '', plural = '' } = scopes[0]?.ref ?? {};
  const question = { group, resource: plural, verb: 'list' };
  if (await may(question)) return '*';
  const distinct = new Set(scopes.flatMap(({ namespace }) => namespace ?? []));
  const namespaces = [...distinct].slice(0, maxNamespaces);
  const verdicts = await Promise.all(
    namespaces.map((namespace) => may({ ...question, namespace })),
  );
  return new Set(namespaces.filter((_namespace, index) => verdicts[index]));
}
