import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { isOpen } from '../../scheduler/records/preemptionRecords.ts';
import type { ServiceJobFacts } from './types.ts';

/**
 * The time that a successor has to find room or to begin a preemption. It is shorter than the hold
 * on the old task's room, so that waiting tasks cannot take that room from the former template.
 */
const SUCCESSOR_WAIT_MS = 5_000;
/** The additional time for a successor that can preempt. Its hold lasts longer than that too. */
export const LATE_PREEMPTION_MS = 25_000;

/**
 * Returns, for each instance that the update has stopped and whose successor is waiting, the time
 * from which it may restart with the former template. An instance is left out while it preempts
 * with the target template.
 */
export function restoreTimes({
  former,
  status: { update, preemptions = [] },
  queuedForMs,
  nowMs,
}: Pick<ServiceJobFacts, 'former' | 'status' | 'queuedForMs' | 'nowMs'>): ReadonlyMap<
  number,
  number
> {
  if (former === undefined || update?.finishedAt !== undefined) return new Map();
  const preempting = new Set(preemptions.filter(isOpen).map(({ instance }) => instance));
  const restoring = decodeIndexRanges(update?.behind ?? '');
  return new Map(
    [...decodeIndexRanges(update?.replaced ?? '')]
      .filter((instance) => restoring.has(instance) || !preempting.has(instance))
      .map((instance) => [instance, nowMs - queuedForMs(instance) + SUCCESSOR_WAIT_MS]),
  );
}
