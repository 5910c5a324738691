import type { TaskGroup } from '../../../../common/model/job.ts';
import { fits } from '../../../../common/model/resources.ts';
import type { Offer } from '../../offers/types.ts';

/**
 * How long a filter lasts if the declined offer was large enough for a pending task. This filter is
 * short, because the agent may soon suit the task without gaining resources. For example, a node
 * label may change.
 */
const REFUSE_MS = 5_000;
/**
 * How long a filter lasts if the declined offer is too small for every pending task. This long
 * filter delays no task: the allocator still offers the agent when the agent has more free room,
 * and a new task clears the role's filters.
 */
const TOO_SMALL_REFUSE_MS = 600_000;

type Size = Pick<TaskGroup, 'role' | 'resources' | 'revocable'>;

/** Returns a function that gives the duration of the filter for a declined offer. */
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

/**
 * Returns the current task groups (`now`) that might fit in an offer that was too small for the
 * former groups (`before`). A group is left out if it is at least as large, in every resource, as a
 * former group of its role.
 */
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
