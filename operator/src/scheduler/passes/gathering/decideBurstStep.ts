import { isoTime, parseTime } from '../../../../../common/model/timestamps.ts';
import { describeBurst } from '../../records/burstRecords.ts';
import type { Gathering, PreemptionRecords, StoredBurst } from '../../workload.ts';

interface StepFacts {
  readonly nowMs: number;
  /** True if a task of the burst runs. */
  readonly runs: boolean;
  readonly gathering: Gathering | undefined;
  /** Whether the workload may have held room other than `gathering`. */
  readonly mayHoldRoom: () => boolean;
  /** Whether the burst that this one follows still lasts, and the role may have no further one. */
  readonly mayNotFollow: () => boolean;
  readonly lengthMs: (gatheredMs: number) => number;
}

export interface BurstStep {
  readonly records: Partial<PreemptionRecords>;
  readonly event?: { readonly reason: 'BurstStarted' | 'BurstEnded'; readonly note: string };
}

const ROOM_LOST = {
  reason: 'BurstEnded',
  note: 'the burst is over, because the work neither runs nor holds room any more',
} as const;

export type BurstWork = Pick<StoredBurst, 'role' | 'pool' | 'resources' | 'tasks'>;

export function startBurst(work: BurstWork, nowMs: number, lengthMs: number): BurstStep {
  const burst = {
    ...work,
    phase: 'Running',
    since: isoTime(nowMs),
    until: isoTime(nowMs + lengthMs),
  } as const;
  return { records: { burst }, event: { reason: 'BurstStarted', note: describeBurst(burst) } };
}

/** Moves a burst on to its next phase, or ends it. Returns undefined if it stays as it is. */
export function decideBurstStep(
  { follows, ...record }: StoredBurst,
  facts: StepFacts,
): BurstStep | undefined {
  const { nowMs, runs, gathering } = facts;
  if (record.phase === 'Gathering' && runs)
    return startBurst(record, nowMs, facts.lengthMs(follows ? 0 : nowMs - parseTime(record.since)));
  if (!runs && !gathering && !facts.mayHoldRoom())
    return { records: { burst: undefined }, ...(!follows && { event: ROOM_LOST }) };
  if (record.phase === 'Gathering' && gathering?.phase === 'Starting') return undefined;
  const isOver = nowMs >= parseTime(record.until);
  const releasesRoom = !runs && gathering?.phase === 'Gathering';
  const records = { burst: undefined, ...(releasesRoom && { gathering: undefined }) };
  if (follows) return isOver || facts.mayNotFollow() ? { records } : undefined;
  const note = runs
    ? `the burst is over; other roles may reclaim what role ${record.role} holds beyond its share`
    : `the room did not come free by ${record.until}, and is released; the work waits for another burst`;
  return isOver ? { records, event: { reason: 'BurstEnded', note } } : undefined;
}
