import type { AccessReviewer } from '../../../../common/access/accessReview.ts';
import {
  permissionCheckFor,
  reviewScopes,
  type VisibleScopes,
} from '../../../../common/access/visibility.ts';
import type { AccessScope, Principal } from '../../../../common/ports/access.ts';
import { FEED_PATH } from '../../../../common/schema/http/feed.ts';

/**
 * The permission to see all rows in the feed and in the operator's views. It grants no access to
 * anything else.
 */
const ALL_QUESTION = { path: FEED_PATH, verb: 'get' } as const;
const ALL: VisibleScopes = { key: 'all', sees: () => true, isWhole: true };

/**
 * Returns a service account's namespace. The account may see that namespace's rows without further
 * permissions. A user who has the account's token can already create tokens or Pods in that
 * namespace, and users have no other way to call the operator.
 */
const serviceAccountNamespace = ({ name }: Principal): string | undefined =>
  /^system:serviceaccount:([^:]+):/.exec(name)?.[1];

/**
 * Determines what `principal` may see. With `get` on the feed path, it sees everything. Otherwise
 * it sees its own frameworks, its own namespace, and the objects that it may list with kubectl.
 * Throws `ReviewUnavailable` if permissions cannot be checked.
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
