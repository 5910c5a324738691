import { describeWait } from '../../../../../common/explain/waits/describeWait.ts';
import type { WaitCause } from '../../../../../common/model/causes/waitCause.ts';
import { isoTime, parseTime } from '../../../../../common/model/timestamps.ts';
import type { Burst } from '../../../../../common/schema/crd/accumulation.ts';
import { PHASE, roleAt } from '../../../sharing/decideBurst.ts';
import type { PreemptionRecords, StoredAccumulation } from '../../workload.ts';

export interface StepFacts {
  readonly nowMs: number;
  /** True if a task of the burst runs. */
  readonly runs: boolean;
  readonly gathering: StoredAccumulation | undefined;
  /** When the running work reaches the run time that it declares, or 0 if no burst covers that. */
  readonly declaredEndMs: number;
  /** The role that was not ahead, and has taken the room. */
  readonly takenBy: string | undefined;
  /** True while the burst that this one follows lasts. */
  readonly isFollowing: boolean;
  /** Whether the workload may have held room other than `gathering`. */
  readonly mayHoldRoom: () => boolean;
  /** Whether the role may have no further burst in the room of this one. */
  readonly hasCaughtUp: () => boolean;
  readonly lengthMs: (accumulatedMs: number) => number;
}

export interface BurstStep {
  readonly records: Partial<PreemptionRecords>;
  readonly event?: { readonly reason: 'BurstStarted' | 'BurstEnded'; readonly note: string };
}

export type BurstWork = Omit<Burst, 'phase' | 'since' | 'until' | 'follows'>;

export function startBurst(work: BurstWork, nowMs: number, lengthMs: number): BurstStep {
  const until = isoTime(nowMs + lengthMs);
  const burst = { ...work, phase: 'Running', since: isoTime(nowMs), until } as const;
  const note = describeWait([ownBurstCause(burst)]);
  return { records: { burst }, event: { reason: 'BurstStarted', note } };
}

/** Moves a burst on to its next phase, or ends it. Returns undefined if it stays as it is. */
export function decideBurstStep(
  { follows, ...burst }: Burst,
  facts: StepFacts,
): BurstStep | undefined {
  const { nowMs, runs, gathering, takenBy, declaredEndMs } = facts;
  const releasesRoom = !runs && gathering?.phase === 'Gathering';
  const end = (note: string): BurstStep => ({
    records: { burst: undefined, ...(releasesRoom && { gathering: undefined }) },
    ...(!follows && { event: { reason: 'BurstEnded', note } }),
  });
  if (burst.phase === 'Gathering' && runs) {
    const usualMs = facts.lengthMs(follows ? 0 : nowMs - parseTime(burst.since));
    return startBurst(burst, nowMs, Math.max(usualMs, declaredEndMs - nowMs));
  }
  if (takenBy !== undefined) return end(`the burst is over, because ${describeTaker(takenBy)}`);
  if (!runs && !gathering && !facts.mayHoldRoom())
    return end(
      'the burst is over, because the work neither runs nor has reserved capacity any more',
    );
  if (burst.phase === 'Gathering' && gathering?.phase === 'Starting') return undefined;
  // A limit may be known only once all Pods have started. The limits of later tasks do not count,
  // or a queue of short tasks would stretch each burst to a day.
  if (declaredEndMs > parseTime(burst.until) && nowMs < parseTime(burst.since) + PHASE.shortestMs)
    return { records: { burst: { ...burst, until: isoTime(declaredEndMs) } } };
  if (nowMs < parseTime(burst.until) && !(facts.isFollowing && facts.hasCaughtUp()))
    return undefined;
  return end(
    runs
      ? `the burst is over; other roles may reclaim what role ${burst.role} holds beyond its share`
      : `the capacity did not come free by ${burst.until}, and is released; the work waits for another burst`,
  );
}

export const describeTaker = (role: string): string =>
  `role ${role}, which was not ahead, took its capacity`;

/** Sums up a workload's own burst, for pending reports and events. */
export function ownBurstCause({ phase, role, until, follows }: Burst): WaitCause {
  const ownState = phase === 'Running' ? 'running' : 'reserving';
  const state = follows === undefined ? ownState : 'next';
  return { code: 'OwnBurst', role, state, untilMs: parseTime(until) };
}

/** Accumulated room is idle. So a branch pauses three times as long as it has accumulated. */
const PAUSE_FACTOR = 3;

/** What the bursts of a branch mean for its next one, even if their workloads are deleted. */
export interface BurstHistory {
  /** Unset if a former leader saw it. */
  readonly last?: Burst;
  /** False if the last burst ended while it accumulated. */
  readonly hasRun: boolean;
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
  hasRun: false,
  gatheredMs: 0,
  pausedUntilMs: 0,
  missedAtMs: 0,
  usualEndMs: 0,
  hasRest: false,
};

/**
 * Enters a present burst, as if it ended now. Each pass does so, and the last one fixes the pause.
 *
 * Example: a gang accumulates for 10 minutes, its usual length is 2 hours, and it declares 24. If
 * it ends within the 2 hours, the declaration costs nothing. If it runs for 5, it pauses 3.5 hours.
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
      hasRun: false,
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
  return { ...history, last: burst, hasRun: true, usualEndMs, pausedUntilMs, hasRest };
}

export const describePause = ({ hasRun, pausedUntilMs }: BurstHistory, path: string): string =>
  `it gets no burst before ${isoTime(pausedUntilMs)}, because ${roleAt(path)} has just ${hasRun ? 'had' : 'reserved capacity for'} one`;
