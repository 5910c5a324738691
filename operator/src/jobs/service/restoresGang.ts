import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { fallsBackAtMs, isIdleGang } from './currentUpdate.ts';
import { isUpdateTo } from './rules/requests.ts';
import type { SharedFacts } from './types.ts';

/**
 * Whether a gang that has lost all tasks during an update restarts with its former template. It
 * does if the whole gang has room only with that template. Room for one task shows nothing, because
 * the members start only together.
 */
export function restoresGang(facts: SharedFacts, hasRoom: (gang: TaskGroup) => boolean): boolean {
  const { group, former, status, nowMs } = facts;
  if (group.gang === undefined || former === undefined) return false;
  const hasBegun = hasFallenBack(facts);
  // Room is held for the former template, so the members keep that template until all have started.
  if (hasBegun && status.gathering !== undefined) return true;
  if (!isIdleGang(facts) || status.gathering?.phase === 'Starting') return false;
  const isDue = hasBegun || nowMs >= (fallsBackAtMs(facts) ?? Number.POSITIVE_INFINITY);
  return isDue && hasRoom(former.group) && !hasRoom(group);
}

/** Whether the status records that all instances without a task wait with the former template. */
function hasFallenBack({ status: { update }, templateHash }: SharedFacts): boolean {
  if (update?.behind === undefined || !isUpdateTo(update, templateHash)) return false;
  const behind = decodeIndexRanges(update.behind);
  return [update.waiting, update.replaced].every((ranges = '') =>
    [...decodeIndexRanges(ranges)].every((instance) => behind.has(instance)),
  );
}
