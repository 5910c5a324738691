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
  /** The workloads whose replacements have failed. */
  readonly spared: readonly string[];
  /** The uids of the Pods in abandoned moves. One that still runs has not moved, and may move now. */
  readonly tried: readonly string[];
}

/** Limits the attempts of a workload. One that may preempt does so in the first pause. */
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
  const limiting = failed[MAX_ATTEMPTS - 1];
  const untilMs = Math.max(endOf(last) + PAUSE_MS, limiting ? endOf(limiting) + REMEMBERED_MS : 0);
  if (nowMs >= untilMs) return { spared, tried };
  return { spared, tried, why: { code: 'MovesPaused', untilMs, lastEnd: last.message } };
}
