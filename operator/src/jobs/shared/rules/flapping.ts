import type { BackOff } from '../../../../../common/model/backOff.ts';
import type { TerminalState } from '../../../../../common/model/taskState.ts';

/** The delays after consecutive flaps. */
export interface BackoffPolicy extends BackOff {
  /** A run is a flap if it ends on its own in less than this time. */
  readonly shortRunMs: number;
}

/** The default values are the same as Aurora's. */
export const DEFAULT_BACKOFF: BackoffPolicy = {
  firstMs: 30_000,
  longestMs: 300_000,
  shortRunMs: 300_000,
};

export interface EndedRun {
  readonly state: TerminalState;
  /** Absent if no container was ever started. */
  readonly startedAtMs?: number;
  readonly endedAtMs: number;
}

/**
 * True if a run was short and ended on its own.
 *
 * KILLED never counts, whether the cause was a restart, a drain, a preemption or a user. LOST does
 * not count if the task had started, because then its node failed. LOST counts if the task never
 * started, because the node rejected the task and would immediately reject the next task too.
 * Source: Aurora `RescheduleCalculator`, with three differences. Mezzo checks the run that ended,
 * not its predecessor. It measures the length from the start, not from the latest active event. It
 * does not count preempted runs.
 */
export function isFlap(run: EndedRun, policy: BackoffPolicy): boolean {
  if (run.state === 'KILLED') return false;
  if (run.state === 'LOST') return run.startedAtMs === undefined;
  return run.endedAtMs - (run.startedAtMs ?? run.endedAtMs) < policy.shortRunMs;
}
