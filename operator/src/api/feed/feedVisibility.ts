import type { AccessQuestion, AccessReviewer } from '../../../../common/access/accessReview.ts';
import { isAllowed, namespacesOf } from '../../../../common/access/namespaces.ts';
import type { Principal } from '../../../../common/ports/access.ts';
import { FEED_PATH } from '../../../../common/schema/http/feed.ts';
import type { FeedAccess } from '../../views/feed/feedAccess.ts';

/** What one reader may see of the feed. */
export interface FeedVisibility {
  /** Readers with the same key see the same rows. */
  readonly key: string;
  readonly sees: (access: FeedAccess) => boolean;
  /** The reader may list every reviewed kind in all namespaces. */
  readonly isWhole: boolean;
}

/** The permission to see everything in the feed and in the operator's views, but nothing elsewhere: `get` on its path. */
const ALL_QUESTION = { path: FEED_PATH, verb: 'get' } as const;
const ALL: FeedVisibility = { key: 'all', sees: () => true, isWhole: true };

/**
 * The namespace whose rows a service account may see without further permissions. Whoever has its token for the operator may
 * create tokens or Pods there, and users have no other way to call the operator.
 */
const homeOf = ({ name }: Principal): string | undefined =>
  /^system:serviceaccount:([^:]+):/.exec(name)?.[1];

/**
 * Reviews what `principal` may see: everything, or what it may list with kubectl, its own frameworks, and its own namespace.
 * Throws `ReviewUnavailable` if permissions cannot be reviewed.
 */
export async function feedVisibilityFor(
  accesses: readonly FeedAccess[],
  principal: Principal,
  access: AccessReviewer,
): Promise<FeedVisibility> {
  const may = async (question: AccessQuestion): Promise<boolean> =>
    isAllowed(await access.may(principal, question));
  if (await may(ALL_QUESTION)) return ALL;
  const kinds = [...Map.groupBy(accesses, (one) => one.ref.plural)].toSorted(([left], [right]) =>
    left < right ? -1 : 1,
  );
  const reviewed = await Promise.all(
    kinds.map(async ([plural, rules]) => {
      const things = rules.map(({ namespace }) => ({ namespace }));
      return [plural, await namespacesOf(rules[0]?.ref.group ?? '', plural, things, may)] as const;
    }),
  );
  const listed = new Map(reviewed);
  // Records are shared by key, so the key must cover everything that the reader may see.
  const self = accesses.some((one) => one.owner === principal.name) ? principal.name : undefined;
  const home = homeOf(principal);
  return {
    key: JSON.stringify([
      reviewed.map(([plural, { seen }]) => [plural, seen]),
      self ?? '',
      home ?? '',
    ]),
    isWhole: reviewed.every(([, { seen }]) => seen === '*'),
    sees: ({ ref, namespace = '', owner }) =>
      (owner !== undefined && owner === self) ||
      (home !== undefined && namespace === home) ||
      listed.get(ref.plural)?.sees(namespace) === true,
  };
}
