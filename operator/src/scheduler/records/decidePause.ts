import { isStuckVictimMessage } from '../../../../common/explain/storedPhrases.ts';
import { backOffMs } from '../../../../common/model/backOff.ts';
import type { WaitCause } from '../../../../common/model/causes/waitCause.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import type { Preemption } from '../workload.ts';

/** After this many abandoned preemptions for one task, each further attempt is delayed. */
export const FREE_ATTEMPTS = 3;
/**
 * The `reason` of a preemption that was abandoned because a victim does not terminate. The workload
 * may then preempt again without a pause. That cannot cause a loop, because the stuck victim is
 * never chosen again.
 */
export const VICTIM_STUCK = 'VictimStuck';
/** The `reason` of a preemption that was refused in a dry run. It cost no task, so no pause follows. */
export const BLOCKED = 'PreemptionBlocked';
export const PAUSE = { firstMs: 30_000, longestMs: 600_000 };

/** Returns the attempt number of a preemption. Its id is `<name of the waiting Pod>.<attempt>`. */
export const attemptOf = ({ id }: Preemption): number =>
  Number(id.slice(id.lastIndexOf('.') + 1)) || 0;
export const podNameOf = ({ id }: Preemption): string => id.slice(0, id.lastIndexOf('.'));

/**
 * Returns why a workload must not preempt now, or undefined if it may. A workload pauses if its
 * preemptions keep being abandoned, because each further attempt might stop tasks for nothing.
 */
export function decidePause(records: readonly Preemption[], nowMs: number): WaitCause | undefined {
  // A record with `moves` takes tasks to other agents, and does not count as an attempt.
  const last = records.findLast(({ moves }) => moves === undefined);
  if (last?.phase !== 'Abandoned' || attemptOf(last) < FREE_ATTEMPTS) return undefined;
  if (last.reason === BLOCKED) return undefined;
  // A record without a `reason` tells of a stuck victim only in its message.
  if (last.reason === VICTIM_STUCK || (!last.reason && isStuckVictimMessage(last.message)))
    return undefined;
  const untilMs =
    (timeOf(last.finishedAt) ?? 0) + backOffMs(PAUSE, attemptOf(last) - FREE_ATTEMPTS + 1);
  return nowMs >= untilMs
    ? undefined
    : { code: 'PreemptionPaused', untilMs, count: attemptOf(last), lastEnd: last.message };
}
