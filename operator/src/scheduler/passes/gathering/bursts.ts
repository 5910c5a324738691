import { minimumSizeOf } from '../../../../../common/model/gang.ts';
import type { TaskGroup } from '../../../../../common/model/job.ts';
import { lazy } from '../../../../../common/model/memo.ts';
import { subtract, sumOf } from '../../../../../common/model/resources.ts';
import { isWithin, pathAndAncestors } from '../../../../../common/model/rolePaths.ts';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import { formatResources, parseResources } from '../../../../../common/schema/quantity.ts';
import { hasFairShare } from '../../../allocator/sharingAt.ts';
import type { RoleSpec } from '../../../allocator/types.ts';
import type { PastUse } from '../../../capacity/pastUse.ts';
import { BurstCover } from '../../../placement/preemption/burstCover.ts';
import type { RunningClass } from '../../../placement/preemption/taskIndex.ts';
import { tryEach } from '../../../runtime/tryEach.ts';
import {
  type BurstFacts,
  type BurstRefusal,
  burstLengthMs,
  decideBurst,
  decideNextBurst,
  excessesOf,
  outgrowsShare,
  patienceMs,
} from '../../../sharing/decideBurst.ts';
import { ownPath } from '../../../sharing/decideEntitlements.ts';
import type { ShareBooks } from '../../../sharing/shareBooks.ts';
import type { TaskView } from '../../../tasks/taskView.ts';
import { type Burster, burstersIn, burstsIn, sharesPool } from '../../records/burstRecords.ts';
import type { RecordTools } from '../../records/preemptionRecords.ts';
import { frameworkKeyOf, type StoredBurst, type Workload } from '../../workload.ts';
import type { PreemptionSources } from '../gatherPreemption.ts';
import { BurstPauses } from './burstPauses.ts';
import { type BurstStep, type BurstWork, decideBurstStep, startBurst } from './decideBurstStep.ts';

type Options = Pick<PreemptionSources, 'workloads' | 'shares' | 'index' | 'clock' | 'holds'> &
  Pick<RecordTools, 'recorder'> & { readonly pastUse: () => PastUse };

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
  readonly #pauses = new BurstPauses();
  /** The roles, with their weights, for which running work was last judged. */
  #roles: readonly RoleSpec[] | undefined;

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
    const facts = this.#factsOf(workOf(group, pool));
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
    const { untilMs, missedAtMs } = this.#pauses.of(path, pool);
    const nowMs = clock.nowMs();
    const pending = workloads.get(group.jobKey)?.pending ?? [];
    const { sinceMs = nowMs } =
      (pending.find(({ task }) => task.group === group) ?? pending[0])?.task ?? {};
    const refusal =
      nowMs < this.#pauses.runsUntilMs(role, pool)
        ? decideNextBurst(facts, excesses)
        : decideBurst(facts, excesses, nowMs - Math.max(sinceMs, untilMs));
    if (refusal !== undefined) return refusal;
    if (nowMs < untilMs) return { kind: 'paused', path, untilMs };
    return { kind: 'due', patienceMs: patienceMs(nowMs - Math.max(sinceMs, missedAtMs)) };
  }

  /** Returns the burst that is due to a group. */
  offer(group: TaskGroup, pool: string | undefined): BurstOffer | undefined {
    const verdict = this.judge(group, pool);
    if (verdict?.kind !== 'due' && verdict?.kind !== 'next') return undefined;
    const nowMs = this.#options.clock.nowMs();
    const record = { ...workOf(group, pool), phase: 'Gathering', since: isoTime(nowMs) } as const;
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
    const { shares, clock } = this.#options;
    const all = this.all();
    if (all.length > 0) shares.refresh();
    const cover = this.#cover();
    const steps = all.map((burster) => ({ ...burster, step: this.#stepOf(burster, cover) }));
    await tryEach(steps, async ({ workload, step }) => step && (await this.#apply(workload, step)));
    this.#pauses.note(
      this.all(),
      clock.nowMs(),
      (record) => excessesOf(this.#factsOf(record)).at(-1)?.path,
    );
    for (const { record } of this.all())
      if (record.phase === 'Running')
        this.#pauses.noteRunning(record, { isAhead: this.#refusesNext(record) });
    if (this.#options.pastUse().hasHalfLives) await this.#coverRunningWork();
  }

  #stepOf({ workload, record }: Burster, cover: BurstCover): BurstStep | undefined {
    const { clock, holds, workloads } = this.#options;
    return decideBurstStep(record, {
      nowMs: clock.nowMs(),
      runs: cover.tasksOf(workload.uid).length > 0,
      gathering: workload.records.gathering,
      mayHoldRoom: () =>
        workload.isPendingKnown === false ||
        holds.requests().some(({ jobKey }) => jobKey === workload.key),
      mayNotFollow: () =>
        workloads.get(record.follows ?? '')?.records.burst !== undefined &&
        this.#refusesNext(record),
      lengthMs: (gatheredMs) => this.#lengthMs(this.#factsOf(record), gatheredMs),
    });
  }

  #refusesNext(work: BurstWork): boolean {
    const facts = this.#factsOf(work);
    return decideNextBurst(facts, excessesOf(facts)) !== undefined;
  }

  /** When weights change, gives a burst to the running work that `outgrowsShare`. */
  async #coverRunningWork(): Promise<void> {
    const { shares, index, workloads, clock } = this.#options;
    const snapshot = shares.refresh();
    if (snapshot.roles === this.#roles || !hasFairShare(snapshot.roles)) return;
    const books = shares.read(snapshot);
    const samples = new Map<RunningClass, TaskView>();
    for (const { rank, tasks } of index.kinds())
      for (const task of rank.tier === 'preemptible' ? tasks : [])
        if (!task.deleting) samples.set(index.classOf(task), task);
    await tryEach([...samples], async ([running, { pod, jobKey = frameworkKeyOf(pod) }]) => {
      const workload = workloads.get(jobKey);
      if (workload === undefined || workload.records.burst) return;
      const gang = workload.gang && { gang: workload.gang };
      const work = workOf({ ...running, ...gang }, books.pools.size < 2 ? undefined : running.pool);
      const facts = this.#factsOf(work, { books, running: work });
      const excesses = excessesOf(facts);
      if (
        outgrowsShare(facts, excesses) &&
        this.#within(excesses.at(-1)?.path ?? '', work.pool).length === 0
      )
        await this.#apply(workload, startBurst(work, clock.nowMs(), this.#lengthMs(facts, 0)));
    });
    this.#roles = snapshot.roles;
  }

  async #apply(workload: Workload, { records, event }: BurstStep): Promise<void> {
    await workload.saveRecords(records);
    if (event) this.#options.recorder.event(workload.object, 'Normal', event.reason, event.note);
  }

  #lengthMs(facts: BurstFacts, gatheredMs: number): number {
    return burstLengthMs(excessesOf(facts), {
      gatheredMs,
      halfLifeMsOf: this.#options.pastUse().halfLifeMsOf,
    });
  }

  #cover(): BurstCover {
    return new BurstCover(burstsIn(this.#options.workloads), this.#options);
  }

  #within(path: string, pool: string | undefined): readonly Burster[] {
    return this.all().filter(
      ({ record }) => sharesPool(record, pool) && isWithin(ownPath(record.role), path),
    );
  }

  /** Input: the `running` work does not count as what the role holds otherwise. */
  #factsOf(
    { role, pool, resources }: BurstWork,
    {
      books = this.#options.shares.now(),
      running = this.#within(ownPath(role), pool)[0]?.record,
    }: { readonly books?: ShareBooks; readonly running?: BurstWork } = {},
  ): BurstFacts {
    // A limit for the cluster is divided first, and can leave a role no demand in the pool.
    const isInPool = pool !== undefined && books.in(pool).entitlements.tree.branches.has(role);
    const pools = isInPool ? [pool] : [...books.pools.keys()];
    const book = pools.length === 1 ? books.in(pools[0]) : books.asOneCluster();
    const bursting = lazy(
      () =>
        new Set(
          this.all().flatMap(({ record }) =>
            sharesPool(record, pool) ? pathAndAncestors(ownPath(record.role)) : [],
          ),
        ),
    );
    return {
      book,
      role,
      size: parseResources(resources),
      beside: subtract(book.heldBy(ownPath(role)), parseResources(running?.resources)),
      hasBurst: (path) => bursting().has(path),
      pastUseOf: (path) =>
        sumOf(pools.map((name) => this.#options.pastUse().averageOf(path, name))),
    };
  }
}

const workOf = (
  group: Pick<TaskGroup, 'role' | 'resources' | 'gang'>,
  pool: string | undefined,
): BurstWork => ({
  role: group.role,
  ...(pool !== undefined && { pool }),
  resources: formatResources(minimumSizeOf(group)),
  tasks: group.gang?.minCount ?? 1,
});
