import type { TaskGroup } from '../../../../common/model/job.ts';
import { fits } from '../../../../common/model/resources.ts';
import type { Offer } from '../../offers/types.ts';

/**
 * How long the allocator must not repeat a declined offer that was large enough for a pending task.
 * The time is short, because the reason for declining may go away without any change in the agent's
 * resources, for example when a label changes.
 */
const REFUSE_MS = 5_000;
/**
 * How long the allocator must not repeat a declined offer that is too small for every pending task.
 * The long time delays no task. The allocator still offers the agent when it has more free room,
 * and a new task clears the role's filters.
 */
const TOO_SMALL_REFUSE_MS = 600_000;

type Size = Pick<TaskGroup, 'role' | 'resources' | 'revocable'>;

/** Returns a function that computes how long to refuse an offer, given the pending groups. */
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
 * Returns the groups in `now` that are smaller, in some resource, than each group of their role in
 * `before`. Such a group might fit in an offer that was declined as too small.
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
