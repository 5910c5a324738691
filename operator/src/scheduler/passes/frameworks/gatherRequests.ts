import type { PendingTask, TaskGroup } from '../../../../../common/model/job.ts';
import type { InverseRequest } from '../../../allocator/inverseOfferBook.ts';
import { hasGuarantees } from '../../../allocator/poolRoles.ts';
import { hasReclaim } from '../../../allocator/sharingAt.ts';
import type { PlanTools } from '../applyPlans.ts';
import { gatherPreemption } from '../gatherPreemption.ts';
import { decideRequests, guarantorsOf } from './decideRequests.ts';

/** Frameworks are asked to make room for at most this many roles at a time. */
const MAX_ROLES = 8;

/**
 * Returns the inverse offers that ask frameworks to stop production tasks voluntarily. The aim is
 * to make room for the oldest waiting task of each role that is below its guarantee.
 */
export function gatherRequests(tools: PlanTools): readonly InverseRequest[] {
  const { world, scheduler, shares, clock, holds, allocation } = tools;
  if (world.frameworks.list().length === 0) return [];
  const waiting = scheduler.front().filter(({ group }) => !group.offer?.isAssumed);
  if (waiting.length === 0) return [];
  const { roles } = allocation.snapshot().snapshot;
  if (!hasReclaim(roles) || !hasGuarantees(roles)) return [];
  const served = new Set(holds.requests().map(({ jobKey }) => jobKey));
  const isGuaranteed = (group: TaskGroup): boolean => {
    const books = shares.now();
    return books.poolsOf(group).some((pool) => guarantorsOf(books, group, pool).length > 0);
  };
  const owed = [...Map.groupBy(waiting, ({ group }) => group)]
    .filter(([group]) => !served.has(group.jobKey) && !group.gang && group.tier !== 'revocable')
    .filter(([group]) => isGuaranteed(group) && shares.runnable(group, 1) > 0)
    .map(([, tasks]) => tasks[0] as PendingTask)
    .sort((left, right) => left.sinceMs - right.sinceMs);
  if (owed.length === 0) return [];
  const { forecast } = gatherPreemption(tools, tools.refusedEvictions.current());
  return [...Map.groupBy(owed, ({ group }) => group.role).values()]
    .slice(0, MAX_ROLES)
    .flatMap(([oldest]) => decideRequests(forecast, oldest as PendingTask, clock.nowMs()));
}
