import { isoTime, parseTime } from '../../../../../common/model/timestamps.ts';
import type { Burst } from '../../../../../common/schema/crd/gathering.ts';
import { roleAt } from '../../../sharing/decideBurst.ts';
import type { StepFacts } from './decideBurstStep.ts';

/** Gathered room is idle. So a branch pauses three times as long as it has gathered. */
const PAUSE_FACTOR = 3;

/** What the bursts of a branch mean for its next one, even if their workloads are deleted. */
export interface BurstHistory {
  readonly last?: Burst;
  readonly gatheredMs: number;
  readonly pausedUntilMs: number;
  /** When room last failed to come in time. Work counts its waiting time from then. */
  readonly missedAtMs: number;
  /** When the latest running burst would end without a declared run time. */
  readonly usualEndMs: number;
  /** True if other work of its role may use that burst until `usualEndMs`, after an early stop. */
  readonly hasRest: boolean;
}

export const NO_HISTORY: BurstHistory = {
  gatheredMs: 0,
  pausedUntilMs: 0,
  missedAtMs: 0,
  usualEndMs: 0,
  hasRest: false,
};

/**
 * Enters a present burst, as if it ended now. Each pass does so, and the last one fixes the pause.
 *
 * Example: a gang gathers for 10 minutes, its usual length is 2 hours, and it declares 24. If it
 * ends within the 2 hours, the declaration costs nothing. If it runs for 5, it pauses 3.5 hours.
 */
export function withBurst(history: BurstHistory, burst: Burst, facts: StepFacts): BurstHistory {
  const { nowMs, takenBy } = facts;
  const [sinceMs, untilMs] = [parseTime(burst.since), parseTime(burst.until)];
  const { last } = history;
  if (burst.phase === 'Gathering') {
    if (burst.follows) return history;
    return {
      ...history,
      last: burst,
      gatheredMs: nowMs - sinceMs,
      pausedUntilMs: nowMs + PAUSE_FACTOR * (nowMs - sinceMs),
      missedAtMs: nowMs >= untilMs ? nowMs : history.missedAtMs,
      hasRest: history.hasRest && last?.role === burst.role && takenBy === undefined,
    };
  }
  const isKnown = last?.phase === 'Running' && last.since === burst.since;
  // A new leader computes the usual end again. Without a longer run time, the record has it.
  const endMs = isKnown ? history.usualEndMs : sinceMs + facts.lengthMs(history.gatheredMs);
  const usualEndMs = isKnown || endMs < facts.declaredEndMs ? Math.min(endMs, untilMs) : untilMs;
  const longerMs = Math.max(0, Math.min(nowMs, untilMs) - usualEndMs);
  const pausedUntilMs =
    longerMs > 0 || takenBy !== undefined
      ? nowMs + PAUSE_FACTOR * history.gatheredMs + longerMs
      : history.pausedUntilMs;
  const hasRest = takenBy === undefined && !facts.hasCaughtUp();
  return { ...history, last: burst, usualEndMs, pausedUntilMs, hasRest };
}

export const describePause = ({ last, pausedUntilMs }: BurstHistory, path: string): string =>
  `it gets no burst before ${isoTime(pausedUntilMs)}, because ${roleAt(path)} has just ${last?.phase === 'Running' ? 'had' : 'gathered room for'} one`;
