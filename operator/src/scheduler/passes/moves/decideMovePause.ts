import type { WaitCause } from '../../../../../common/model/causes/waitCause.ts';
import { timeOf } from '../../../tasks/podTimes.ts';
import type { Preemption } from '../../workload.ts';

/** The `reason` of a move that was abandoned because a replacement did not become ready. */
export const REPLACEMENT_FAILED = 'ReplacementFailed';
const PAUSE_MS = 60_000;
const MAX_ATTEMPTS = 3;
/** An abandoned move counts for this long. */
const REMEMBERED_MS = 3_600_000;

export interface MovePause {
  /** Set while no task moves for the workload. */
  readonly why?: WaitCause | undefined;
  /** The workloads whose replacement Pods have failed. Their tasks are not moved again. */
  readonly spared: readonly string[];
  /** The uids of the Pods in abandoned moves. Such an attempt does not count as the Pod's move. */
  readonly tried: readonly string[];
}

/**
 * Limits how often moves are tried for one waiting workload, given its records. After an abandoned
 * move, nothing moves for a minute, in which the workload may preempt instead. After three abandoned
 * moves within an hour, nothing moves until the first of them is an hour old.
 */
export function decideMovePause(records: readonly Preemption[], nowMs: number): MovePause {
  const endOf = ({ finishedAt }: Preemption): number => timeOf(finishedAt) ?? 0;
  const failed = records
    .filter(
      (each) => each.moves && each.phase === 'Abandoned' && nowMs - endOf(each) < REMEMBERED_MS,
    )
    .sort((left, right) => endOf(right) - endOf(left));
  const spared = failed.flatMap(({ reason, moves = [] }) =>
    reason === REPLACEMENT_FAILED ? moves.map(({ job }) => job) : [],
  );
  const tried = failed.flatMap(({ moves = [] }) => moves.map(({ uid }) => uid));
  const [last] = failed;
  if (last === undefined) return { spared, tried };
  const thirdLast = failed[MAX_ATTEMPTS - 1];
  const untilMs = Math.max(
    endOf(last) + PAUSE_MS,
    thirdLast ? endOf(thirdLast) + REMEMBERED_MS : 0,
  );
  if (nowMs >= untilMs) return { spared, tried };
  return { spared, tried, why: { code: 'MovesPaused', untilMs, lastEnd: last.message } };
}
