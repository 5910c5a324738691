import type { AccessReviewer } from '../../../../common/access/accessReview.ts';
import {
  permissionCheckFor,
  reviewScopes,
  type VisibleScopes,
} from '../../../../common/access/visibility.ts';
import type { AccessScope, Principal } from '../../../../common/ports/access.ts';
import { FEED_PATH } from '../../../../common/schema/http/feed.ts';

/** The permission to see everything in the feed and in the operator's views, but nowhere else. */
const ALL_QUESTION = { path: FEED_PATH, verb: 'get' } as const;
const ALL: VisibleScopes = { key: 'all', sees: () => true, isWhole: true };

/**
 * The namespace whose rows a service account may see without further permissions. A user who has
 * its token may create tokens or Pods there, and users have no other way to call the operator.
 */
const serviceAccountNamespace = ({ name }: Principal): string | undefined =>
  /^system:serviceaccount:([^:]+):/.exec(name)?.[1];

/**
 * Reviews what `principal` may see: everything, or else the objects that it may list with kubectl,
 * its own frameworks and its own namespace. Throws `ReviewUnavailable` if the review fails.
 */
export async function feedVisibilityFor(
  scopes: readonly AccessScope[],
  principal: Principal,
  access: AccessReviewer,
): Promise<VisibleScopes> {
  const may = permissionCheckFor(access, principal);
  if (await may(ALL_QUESTION)) return ALL;
  return await reviewScopes(scopes, may, {
    owner: principal.name,
    homeNamespace: serviceAccountNamespace(principal),
  });
}
