// A workload with a burst first accumulates room (phase `Gathering`), and then runs (phase `Running`).
// The roles that were *ahead*, which means that they had lately used more, cannot reclaim that room.
// Other roles can, and that ends the burst. A burst *follows* another burst of its role if it takes
// over that burst's room, and so need not accumulate any.

import { describeWait } from '../../../../../common/explain/waits/describeWait.ts';
import type { WaitCause } from '../../../../../common/model/causes/waitCause.ts';
import { isoTime, parseTime } from '../../../../../common/model/timestamps.ts';
import type { Burst } from '../../../../../common/schema/crd/accumulation.ts';
import { PHASE } from '../../../sharing/decideBurst.ts';
import type { PreemptionRecords, StoredAccumulation } from '../../workload.ts';

export interface StepFacts {
  readonly nowMs: number;
  /** True if a task of the burst runs. */
  readonly runs: boolean;
  /** The record of the room that the workload accumulates in the burst's pool. */
  readonly gathering: StoredAccumulation | undefined;
  /** When the running tasks reach their time limit. 0 if they have none, or one of over a day. */
  readonly declaredEndMs: number;
  /** Set if a role that was not ahead has taken the burst's room. */
  readonly takenBy: string | undefined;
  /** True while the burst that this one follows lasts. */
  readonly isFollowing: boolean;
  /** Whether the workload may have held room other than `gathering`. */
  readonly mayHoldRoom: () => boolean;
  /** True if the role's recent use or the claims of other roles forbid a further burst. */
  readonly hasCaughtUp: () => boolean;
  /** Returns how long the burst usually runs, after it has accumulated for the given time. */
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
export function decideBurstStep(record: Burst, facts: StepFacts): BurstStep | undefined {
  // Only an accumulating burst follows another, so the records of later steps lack `follows`.
  const { follows, ...burst } = record;
  const { nowMs, runs, gathering, takenBy, declaredEndMs } = facts;
  const releasesRoom = !runs && gathering?.phase === 'Gathering';
  const end = (note: string): BurstStep => ({
    records: { burst: undefined, ...(releasesRoom && { gathering: undefined }) },
    ...(!follows && { event: { reason: 'BurstEnded', note } }),
  });
  if (burst.phase === 'Gathering' && runs) {
    const accumulatedMs = follows ? 0 : nowMs - parseTime(burst.since);
    const usualMs = facts.lengthMs(accumulatedMs);
    return startBurst(burst, nowMs, Math.max(usualMs, declaredEndMs - nowMs));
  }
  if (takenBy !== undefined) return end(`the burst is over, because ${describeTaker(takenBy)}`);
  const hasNoRoom = !runs && !gathering && !facts.mayHoldRoom();
  if (hasNoRoom)
    return end(
      'the burst is over, because the work neither runs nor has reserved capacity any more',
    );
  const isAboutToRun = burst.phase === 'Gathering' && gathering?.phase === 'Starting';
  if (isAboutToRun) return undefined;
  // Extend the burst to the time limit of its tasks, which may be known only once all Pods have
  // started. Do so only in the first hour, or a queue of short tasks would stretch it to a day.
  const tasksRunLonger = declaredEndMs > parseTime(burst.until);
  if (tasksRunLonger && nowMs < parseTime(burst.since) + PHASE.shortestMs)
    return { records: { burst: { ...burst, until: isoTime(declaredEndMs) } } };
  // False if `until` is not a valid time, so that such a burst ends.
  const hasTimeLeft = nowMs < parseTime(burst.until);
  const isOver = !hasTimeLeft || (facts.isFollowing && facts.hasCaughtUp());
  if (!isOver) return undefined;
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
