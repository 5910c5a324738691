/**
 * A burst first accumulates room (phase `Gathering`), and then runs. Afterwards its *branch*, the
 * role with its sub-roles, must pause before it gets another burst. This file computes that pause:
 *
 * - Accumulated room is idle, so the branch pauses three times as long as it has accumulated. That
 *   pause begins with the run, and begins again if the run is too long or loses its room.
 * - A burst has a *usual length*, which a declared run time can extend. The time that it runs
 *   beyond the usual length is added to the pause.
 *
 * Example: a gang accumulates for 10 minutes, and its usual length is 2 hours. It declares 24 hours,
 * and runs for 5. The pause is 3 × 10 minutes, plus the 3 hours beyond the usual length.
 */

import { isoTime, parseTime } from '../../../../../common/model/timestamps.ts';
import type { Burst } from '../../../../../common/schema/crd/accumulation.ts';
import { roleAt } from '../../../sharing/decideBurst.ts';
import type { StepFacts } from './decideBurstStep.ts';

const PAUSE_FACTOR = 3;

/** What the bursts of a branch mean for its next one, even if their workloads are deleted. */
export interface BurstHistory {
  /** The latest burst. Unset if only a former leader saw it. */
  readonly last?: Burst;
  /** False if the last burst ended while it accumulated. */
  readonly hasRun: boolean;
  /** How long the last burst accumulated. */
  readonly gatheredMs: number;
  readonly pausedUntilMs: number;
  /** When room last failed to come in time. Work counts its waiting time from then. */
  readonly missedAtMs: number;
  /** When the latest running burst would end without a declared run time. */
  readonly usualEndMs: number;
  /** True if, after an early stop, other work of the role may use the time until `usualEndMs`. */
  readonly hasRemainder: boolean;
}

export const NO_HISTORY: BurstHistory = {
  hasRun: false,
  gatheredMs: 0,
  pausedUntilMs: 0,
  missedAtMs: 0,
  usualEndMs: 0,
  hasRemainder: false,
};

/**
 * Returns the history as it would be if the burst ended now. Each pass calls this function while
 * the burst lasts, so the result of the last call stands, however the burst ends.
 */
export function withBurst(history: BurstHistory, burst: Burst, facts: StepFacts): BurstHistory {
  const { nowMs } = facts;
  const untilMs = parseTime(burst.until);
  const hasLostRoom = facts.takenBy !== undefined;
  if (burst.phase === 'Gathering') {
    // A burst that takes over the room of another leaves no room idle.
    if (burst.follows) return history;
    const gatheredMs = nowMs - parseTime(burst.since);
    return {
      ...history,
      last: burst,
      hasRun: false,
      gatheredMs,
      pausedUntilMs: nowMs + PAUSE_FACTOR * gatheredMs,
      missedAtMs: nowMs >= untilMs ? nowMs : history.missedAtMs,
      hasRemainder: history.hasRemainder && history.last?.role === burst.role && !hasLostRoom,
    };
  }
  const usualEndMs = usualEndOf(history, burst, facts);
  const overrunMs = Math.max(0, Math.min(nowMs, untilMs) - usualEndMs);
  const pausedUntilMs =
    overrunMs > 0 || hasLostRoom
      ? nowMs + PAUSE_FACTOR * history.gatheredMs + overrunMs
      : history.pausedUntilMs; // As set at the end of the accumulation.
  const hasRemainder = !hasLostRoom && !facts.hasCaughtUp();
  return { ...history, last: burst, hasRun: true, usualEndMs, pausedUntilMs, hasRemainder };
}

/** Returns the burst's `until`, less the time by which a declared run time has extended it. */
function usualEndOf(history: BurstHistory, burst: Burst, facts: StepFacts): number {
  const { last } = history;
  const untilMs = parseTime(burst.until);
  const isSameRun = last?.phase === 'Running' && last.since === burst.since;
  if (isSameRun) return Math.min(history.usualEndMs, untilMs);
  // The run has just begun, or this leader is new.
  const computedMs = parseTime(burst.since) + facts.lengthMs(history.gatheredMs);
  const isExtendedByDeclaration = facts.declaredEndMs > computedMs;
  return isExtendedByDeclaration ? Math.min(computedMs, untilMs) : untilMs;
}

export const describePause = ({ hasRun, pausedUntilMs }: BurstHistory, path: string): string =>
  `it gets no burst before ${isoTime(pausedUntilMs)}, because ${roleAt(path)} has just ${hasRun ? 'had' : 'reserved capacity for'} one`;
