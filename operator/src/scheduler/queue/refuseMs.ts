import type { TaskGroup } from '../../../../common/model/job.ts';
import { fits } from '../../../../common/model/resources.ts';
import type { Offer } from '../../offers/types.ts';

/**
 * How long a filter lasts if the declined offer was large enough for a pending task. The time is
 * short, because the reason for declining may go away while the agent's resources stay the same,
 * for example when a label changes.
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
 * Returns the task groups in `now` that might fit in an offer that was declined as too small. A
 * group qualifies unless it needs at least as much of every resource as some group of the same role
 * in `before`.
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
