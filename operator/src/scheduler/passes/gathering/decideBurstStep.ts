import { isoTime, parseTime } from '../../../../../common/model/timestamps.ts';
import type { Burst } from '../../../../../common/schema/crd/gathering.ts';
import { PHASE } from '../../../sharing/decideBurst.ts';
import type { Gathering, PreemptionRecords } from '../../workload.ts';

export interface StepFacts {
  readonly nowMs: number;
  /** True if a task of the burst runs. */
  readonly runs: boolean;
  readonly gathering: Gathering | undefined;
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
  readonly lengthMs: (gatheredMs: number) => number;
}

export interface BurstStep {
  readonly records: Partial<PreemptionRecords>;
  readonly event?: { readonly reason: 'BurstStarted' | 'BurstEnded'; readonly note: string };
}

export type BurstWork = Omit<Burst, 'phase' | 'since' | 'until' | 'follows'>;

export function startBurst(work: BurstWork, nowMs: number, lengthMs: number): BurstStep {
  const until = isoTime(nowMs + lengthMs);
  const burst = { ...work, phase: 'Running', since: isoTime(nowMs), until } as const;
  return { records: { burst }, event: { reason: 'BurstStarted', note: describeBurst(burst) } };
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
    return end('the burst is over, because the work neither runs nor holds room any more');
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
      : `the room did not come free by ${burst.until}, and is released; the work waits for another burst`,
  );
}

export const describeTaker = (role: string): string =>
  `role ${role}, which was not ahead, took its room`;

/** Describes a workload's own burst, for pending reports and events. */
export function describeBurst({ phase, role, until, follows }: Burst): string {
  const has = `the work is larger than the share of role ${role}, and has a burst`;
  const does = phase === 'Running' ? 'keeps its' : 'gathers';
  return follows === undefined
    ? `${has}: until ${until} it ${does} room against the fair shares of the roles that were ahead`
    : `${has} if the role's present one leaves it the room before ${until}`;
}
