import type { TaskGroup } from '../../../../common/model/job.ts';
import { fits } from '../../../../common/model/resources.ts';
import type { Offer } from '../../offers/types.ts';

/**
 * Duration of the filter for a declined offer that is large enough. It is short, because the reason
 * may end without a change of the agent's resources: a label changes, or another Pod ends.
 */
const REFUSE_MS = 5_000;
/**
 * Duration of the filter for an offer that is too small for every pending task. A filter does not
 * hold back a larger offer, and new demand revives the role, so this filter delays no task.
 */
const TOO_SMALL_REFUSE_MS = 600_000;

type Size = Pick<TaskGroup, 'role' | 'resources' | 'revocable'>;

/** Returns a function that tells for how long to refuse an offer while these groups are pending. */
export function refuseMsFor(
  groups: Iterable<Size>,
): (offer: Pick<Offer, 'role' | 'resources' | 'revocable'>) => number {
  const byRole = Map.groupBy(groups, ({ role }) => role);
  return (offer) => {
    const isTooSmall = byRole
      .get(offer.role)
      ?.every(
        ({ resources, revocable }) =>
          !fits(resources, offer.resources) || !fits(revocable, offer.revocable),
      );
    return isTooSmall === true ? TOO_SMALL_REFUSE_MS : REFUSE_MS;
  };
}

/** Returns the groups of `now` that may fit in an offer that was too small for all of `before`. */
export const smallerGroups = <Group extends Size>(
  now: Iterable<Group>,
  before: readonly Size[],
): readonly Group[] =>
  [...now].filter(
    ({ role, resources, revocable }) =>
      !before.some(
        (old) =>
          old.role === role && fits(old.resources, resources) && fits(old.revocable, revocable),
      ),
  );
