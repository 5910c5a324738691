import { BoundedMap } from '../../../../../common/model/boundedMap.ts';
import { minimumSizeOf } from '../../../../../common/model/gang.ts';
import type { TaskGroup } from '../../../../../common/model/job.ts';
import { type Resources, subtract, sumOf } from '../../../../../common/model/resources.ts';
import { isWithin, parentPath } from '../../../../../common/model/rolePaths.ts';
import { isoTime, parseTime } from '../../../../../common/model/timestamps.ts';
import { formatResources, parseResources } from '../../../../../common/schema/quantity.ts';
import type { PastUse } from '../../../capacity/pastUse.ts';
import { BurstCover } from '../../../placement/preemption/burstCover.ts';
import { tryEach } from '../../../runtime/tryEach.ts';
import {
  type BurstFacts,
  type BurstRefusal,
  burstLengthMs,
  decideBurst,
  decideNextBurst,
  type Excess,
  excessesOf,
  hasOnlyOversized,
  patienceMs,
} from '../../../sharing/decideBurst.ts';
import { ownPath } from '../../../sharing/decideEntitlements.ts';
import type { TaskView } from '../../../tasks/taskView.ts';
import {
  type Burster,
  burstersIn,
  burstsIn,
  describeBurst,
  sharesPool,
} from '../../records/burstRecords.ts';
import type { RecordTools } from '../../records/preemptionRecords.ts';
import type { StoredBurst } from '../../workload.ts';
import type { PreemptionSources } from '../gatherPreemption.ts';

/** Gathered room is idle. So after a branch has gathered for a burst, it pauses this many times as long. */
const PAUSE_FACTOR = 3;
const MAX_PAUSES = 10_000;

type Options = Pick<PreemptionSources, 'workloads' | 'shares' | 'index' | 'clock' | 'holds'> &
  Pick<RecordTools, 'recorder'> & { readonly pastUse: () => PastUse };

interface Pause {
  readonly untilMs: number;
  /** When room last failed to come in time. Work counts its waiting time from then. */
  readonly missedAtMs: number;
}

export type BurstVerdict =
  | BurstRefusal
  | { readonly kind: 'taken'; readonly path: string }
  | { readonly kind: 'paused'; readonly path: string; readonly untilMs: number }
  | { readonly kind: 'next'; readonly after: Burster }
  | { readonly kind: 'due'; readonly patienceMs: number };

/** A burst that work gets if it finds agents on which to gather. */
export interface BurstOffer {
  readonly record: StoredBurst;
  /** Whether the work may wait for a task, which ends by `endMs`. */
  readonly mayAwait: (task: TaskView, endMs: number) => boolean;
}

/**
 * Gives bursts to work that is larger than its role's share (`decideBurst`), and keeps `status.burst`.
 * A burst begins with gathering, and stops no task. `BurstCover` says what it protects.
 */
export class Bursts {
  readonly #options: Options;
  /** By `pauseKey`. */
  readonly #pauses = new BoundedMap<string, Pause>(MAX_PAUSES);
  /** The bursts that gather room, by workload uid. One that is deleted causes a pause too. */
  readonly #gathering = new Map<string, { readonly key: string; readonly record: StoredBurst }>();

  constructor(options: Options) {
    this.#options = options;
  }

  all(): readonly Burster[] {
    return burstersIn(this.#options.workloads);
  }

  /** Returns undefined for a group that needs no burst in the pool, or has one. */
  judge(group: TaskGroup, pool: string | undefined): BurstVerdict | undefined {
    const { index, clock, workloads } = this.#options;
    const { role, jobUid } = group;
    if (group.tier !== 'preemptible' || group.offer?.isAssumed) return undefined;
    if (group.gang && index.tasksOfJob(jobUid).some(({ deleting }) => !deleting)) return undefined;
    if (this.all().some(({ workload }) => workload.uid === jobUid)) return undefined;
    const facts = this.#factsOf({ role, pool }, minimumSizeOf(group));
    const excesses = excessesOf(facts);
    const path = excesses.at(-1)?.path;
    if (path === undefined) return undefined;
    const [after, ...further] = this.#within(path, pool);
    if (after !== undefined) {
      const isOpen =
        further.length === 0 && after.record.role === role && after.record.phase === 'Running';
      if (!isOpen) return { kind: 'taken', path };
      return decideNextBurst(facts, excesses) ?? { kind: 'next', after };
    }
    const { untilMs = 0, missedAtMs = 0 } = this.#pauses.get(pauseKey(excesses, pool)) ?? {};
    const nowMs = clock.nowMs();
    const pending = workloads.get(group.jobKey)?.pending ?? [];
    const { sinceMs = nowMs } =
      (pending.find(({ task }) => task.group === group) ?? pending[0])?.task ?? {};
    const refusal = decideBurst(facts, excesses, {
      waitedMs: nowMs - Math.max(sinceMs, untilMs),
      isOversized: (sibling) =>
        hasOnlyOversized(facts.book, sibling) || this.#within(sibling.path, pool).length > 0,
    });
    if (refusal !== undefined) return refusal;
    if (nowMs < untilMs) return { kind: 'paused', path, untilMs };
    return { kind: 'due', patienceMs: patienceMs(nowMs - Math.max(sinceMs, missedAtMs)) };
  }

  /** Returns the burst that is due to a group. */
  offer(group: TaskGroup, pool: string | undefined): BurstOffer | undefined {
    const verdict = this.judge(group, pool);
    if (verdict?.kind !== 'due' && verdict?.kind !== 'next') return undefined;
    const nowMs = this.#options.clock.nowMs();
    const record = {
      phase: 'Gathering',
      role: group.role,
      ...(pool !== undefined && { pool }),
      resources: formatResources(minimumSizeOf(group)),
      tasks: group.gang?.minCount ?? 1,
      since: isoTime(nowMs),
    } as const;
    if (verdict.kind === 'next') {
      const { workload, record: before } = verdict.after;
      const awaited = new Set(
        this.#cover()
          .tasksOf(workload.uid)
          .map(({ key }) => key),
      );
      return {
        record: { ...record, until: before.until, follows: workload.key },
        mayAwait: ({ key }) => awaited.has(key),
      };
    }
    return {
      record: { ...record, until: isoTime(nowMs + verdict.patienceMs) },
      // A task is expected to run as long again. So no work waits twice for one that does not end.
      mayAwait: ({ createdAtMs }, endMs) =>
        Math.min(endMs - nowMs, nowMs - (createdAtMs || nowMs)) < verdict.patienceMs,
    };
  }

  /**
   * Moves each burst on to its next phase, or ends it.
   * Errors: the first failed write, after all other writes were tried.
   */
  async review(): Promise<void> {
    const { recorder, shares } = this.#options;
    const all = this.all();
    if (all.length > 0) shares.refresh();
    const cover = this.#cover();
    const steps = all.flatMap((burster) => this.#decideStep(burster, cover) ?? []);
    await tryEach(steps, async ({ workload, records, event }) => {
      await workload.saveRecords(records);
      if (event) recorder.event(workload.object, 'Normal', event.reason, event.note);
    });
    this.#notePauses();
  }

  #decideStep({ workload, record }: Burster, cover: BurstCover) {
    const { clock, holds, workloads } = this.#options;
    const { gathering } = workload.records;
    const nowMs = clock.nowMs();
    const runs = cover.tasksOf(workload.uid).length > 0;
    const { follows, ...own } = record;
    if (record.phase === 'Gathering' && runs) {
      const lengthMs = burstLengthMs(excessesOf(this.#factsOf(record)), {
        gatheredMs: follows === undefined ? nowMs - parseTime(record.since) : 0,
        halfLifeMsOf: () => 3_600_000,
      });
      const burst = {
        ...own,
        phase: 'Running',
        since: isoTime(nowMs),
        until: isoTime(nowMs + lengthMs),
      } as const;
      return {
        workload,
        records: { burst },
        event: { reason: 'BurstStarted', note: describeBurst(burst) } as const,
      };
    }
    const isHeld = () =>
      gathering ?? holds.requests().some(({ jobKey }) => jobKey === workload.key);
    if (!runs && workload.isPendingKnown !== false && !isHeld())
      return { workload, records: { burst: undefined } };
    if (record.phase === 'Gathering' && gathering?.phase === 'Starting') return undefined;
    const isOver = nowMs >= parseTime(record.until);
    const records = {
      burst: undefined,
      ...(!runs && gathering?.phase === 'Gathering' && { gathering: undefined }),
    };
    if (follows !== undefined) {
      const facts = this.#factsOf(record);
      const isRefused =
        workloads.get(follows)?.records.burst && decideNextBurst(facts, excessesOf(facts));
      return isOver || isRefused ? { workload, records } : undefined;
    }
    const note = runs
      ? `the burst is over; other roles may reclaim what role ${record.role} holds beyond its share`
      : `the room did not come free by ${record.until}, and is released; the work waits for another burst`;
    return isOver
      ? { workload, records, event: { reason: 'BurstEnded', note } as const }
      : undefined;
  }

  #notePauses(): void {
    const nowMs = this.#options.clock.nowMs();
    const now = this.all().filter(({ record }) => record.phase === 'Gathering' && !record.follows);
    for (const [uid, { key, record }] of this.#gathering) {
      if (now.some(({ workload }) => workload.uid === uid)) continue;
      this.#gathering.delete(uid);
      const { missedAtMs = 0 } = this.#pauses.get(key) ?? {};
      this.#pauses.set(key, {
        untilMs: nowMs + PAUSE_FACTOR * (nowMs - parseTime(record.since)),
        missedAtMs: nowMs >= parseTime(record.until) ? nowMs : missedAtMs,
      });
    }
    for (const { workload, record } of now) {
      const excesses = excessesOf(this.#factsOf(record));
      if (excesses.length > 0)
        this.#gathering.set(workload.uid, { key: pauseKey(excesses, record.pool), record });
    }
  }

  #cover(): BurstCover {
    return new BurstCover(burstsIn(this.#options.workloads), this.#options.index);
  }

  #within(path: string, pool: string | undefined): readonly Burster[] {
    return this.all().filter(
      ({ record }) => sharesPool(record, pool) && isWithin(ownPath(record.role), path),
    );
  }

  #factsOf(
    { role, pool, resources }: Pick<StoredBurst, 'role' | 'pool'> & Partial<StoredBurst>,
    size: Resources = parseResources(resources),
  ): BurstFacts {
    const [books, { roles, subtrees }] = [this.#options.shares.now(), this.#options.pastUse()];
    const pools = pool === undefined ? [...books.pools.keys()] : [pool];
    const book = pools.length === 1 ? books.in(pools[0]) : books.asOneCluster();
    const [bursting] = this.#within(ownPath(role), pool);
    const averageOf = (path: string, name: string): Resources =>
      path.endsWith(ownPath(''))
        ? roles.average(parentPath(path) ?? '', name)
        : subtrees.average(path, name);
    return {
      book,
      role,
      size,
      beside: subtract(book.heldBy(ownPath(role)), parseResources(bursting?.record.resources)),
      pastUseOf: (path) => sumOf(pools.map((name) => averageOf(path, name))),
    };
  }
}

const pauseKey = (excesses: readonly Excess[], pool = ''): string =>
  `${pool} ${excesses.at(-1)?.path}`;
