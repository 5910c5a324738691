import { BoundedMap } from '../../../../../common/model/boundedMap.ts';
import { minimumSizeOf } from '../../../../../common/model/gang.ts';
import { agentId } from '../../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../../common/model/job.ts';
import { entryOf, lazy } from '../../../../../common/model/memo.ts';
import { poolOf } from '../../../../../common/model/pools.ts';
import { fits, resourcesOf, subtract, sumOf } from '../../../../../common/model/resources.ts';
import { isWithin, pathAndAncestors } from '../../../../../common/model/rolePaths.ts';
import { isoTime, parseTime } from '../../../../../common/model/timestamps.ts';
import { type Burst, MAX_ROLES_AHEAD } from '../../../../../common/schema/crd/accumulation.ts';
import { formatResources, parseResources } from '../../../../../common/schema/quantity.ts';
import { hasFairShare } from '../../../allocator/sharingAt.ts';
import type { RoleSpec } from '../../../allocator/types.ts';
import { agentsById } from '../../../placement/clusterFigures.ts';
import { BurstCover, sharesPool, workloadUidOf } from '../../../placement/preemption/burstCover.ts';
import type { RunningClass } from '../../../placement/preemption/taskIndex.ts';
import { tryEach } from '../../../runtime/tryEach.ts';
import {
  asPhaseMs,
  type BurstFacts,
  burstLengthMs,
  coversRunTime,
  decideBurst,
  decideNextBurst,
  excessesOf,
  holdsAgainst,
  outgrowsShare,
  rolesAhead,
} from '../../../sharing/decideBurst.ts';
import { ownPath } from '../../../sharing/decideEntitlements.ts';
import type { ShareBooks } from '../../../sharing/shareBooks.ts';
import { timeOf } from '../../../tasks/podTimes.ts';
import type { TaskView } from '../../../tasks/taskView.ts';
import { ACCUMULATE_AFTER_MS } from '../../queue/nextInLine.ts';
import { frameworkKeyOf, type Workload } from '../../workload.ts';
import type { PlanTools } from '../planTools.ts';
import { BurstHistories } from './burstHistories.ts';
import {
  type BurstStep,
  type BurstWork,
  decideBurstStep,
  describePause,
  describeTaker,
  type StepFacts,
  startBurst,
  withBurst,
} from './decideBurstStep.ts';
import { endsIn, type Outlook } from './runTimes.ts';

const MAX_REMEMBERED = 10_000;
const AWAITS_OTHER = 'it waits for the burst that other work of its role or branch has';
const AWAITS_TIME = `it may get a burst once it has waited ${ACCUMULATE_AFTER_MS / 1000} s`;
const AWAITS_ENDS =
  'a burst stops no task, so it begins in its turn, and only if the tasks in the way are expected to end';

/** What the status of a workload with a burst does not say. */
interface Memory {
  /** The branch whose share it exceeds. Evicted work has no demand for a moment, and so exceeds none. */
  path?: string | undefined;
  /** The last group whose plan evicts the work. */
  evictor?: TaskGroup | undefined;
  /**
   * The roles that have taken its room. Its next bursts hold against them, or a role with one short
   * task in each hour would keep a gang of two hours from ever finishing.
   */
  takers?: readonly string[];
}

/**
 * A burst that is due. It either accumulates for `patienceMs`, or waits for the room of the one
 * `after`.
 */
interface Grant {
  readonly facts: BurstFacts;
  /** Roles against which it holds, although they may not be ahead now. */
  readonly carried: Burst['against'];
  readonly patienceMs: number;
  readonly waitedMs: number;
  readonly after?: Workload;
}

/** The outlook of work that gets a burst if it finds agents on which to accumulate. */
export interface BurstOffer extends Outlook {
  readonly follows: boolean;
  readonly record: () => Burst;
}

/**
 * Gives bursts to work that is larger than its role's share (`decideBurst`), and keeps `status.burst`.
 * A burst begins with accumulation, and stops no task. `BurstCover` says what it protects.
 */
export class Bursts {
  readonly #tools: PlanTools;
  readonly #histories: BurstHistories;
  /** By the uid of the workload. */
  readonly #memories = new BoundedMap<string, Memory>(MAX_REMEMBERED);
  /** The roles, with their weights, for which running work was last judged. */
  #roles: readonly RoleSpec[] | undefined;

  constructor(tools: PlanTools) {
    this.#tools = tools;
    this.#histories = new BurstHistories(tools);
  }

  /** Returns the bursts in a pool and a branch. Default: in all. */
  within(pool?: string, path?: string): readonly { workload: Workload; record: Burst }[] {
    return this.#tools.workloads.keepingRoom().flatMap((workload) => {
      const record = workload.records.burst;
      if (record === undefined || !sharesPool(record, pool)) return [];
      return path === undefined || isWithin(ownPath(record.role), path) ? { workload, record } : [];
    });
  }

  /** Returns the group's burst, or why it gets none. Undefined if it needs none in the pool, or has one. */
  #judge(group: TaskGroup, pool: string | undefined): Grant | string | undefined {
    const { index, clock, workloads } = this.#tools;
    const { role, jobUid } = group;
    if (group.tier !== 'preemptible' || group.offer?.isGuess) return undefined;
    if (group.gang && index.tasksOfJob(jobUid).some(({ deleting }) => !deleting)) return undefined;
    const { pending = [], records } = workloads.get(group.jobKey) ?? {};
    if (records?.burst) return undefined;
    const facts = this.#factsOf(workOf(group, pool));
    const path = excessesOf(facts).at(-1)?.path;
    if (path === undefined) return undefined;
    const history = this.#histories.get(pool, path);
    const { last, pausedUntilMs, missedAtMs, usualEndMs } = history;
    const nowMs = clock.nowMs();
    const hasRest = history.hasRest && last?.role === role && nowMs < usualEndMs;
    const { sinceMs = nowMs } =
      (pending.find(({ task }) => task.group === group) ?? pending[0])?.task ?? {};
    const grant = { facts, waitedMs: nowMs - sinceMs, carried: hasRest ? last.against : [] };
    const refusal = hasRest
      ? decideNextBurst(facts)
      : decideBurst(facts, nowMs - Math.max(sinceMs, pausedUntilMs));
    const [present, ...further] = this.within(pool, path);
    if (present !== undefined)
      return hasRest && further.length === 0 && present.record.phase === 'Running'
        ? (refusal ?? { ...grant, after: present.workload, patienceMs: usualEndMs - nowMs })
        : AWAITS_OTHER;
    if (refusal !== undefined) return refusal;
    if (nowMs < pausedUntilMs) return describePause(history, path);
    return { ...grant, patienceMs: asPhaseMs(nowMs - Math.max(sinceMs, missedAtMs)) };
  }

  /** Says why work that is larger than its share has no burst. */
  whyNot(group: TaskGroup, books: ShareBooks): string | undefined {
    const verdict = this.#judge(group, books.pools.size < 2 ? undefined : books.poolsOf(group)[0]);
    const awaited = ({ after, waitedMs }: Grant): string =>
      after ? AWAITS_OTHER : waitedMs < ACCUMULATE_AFTER_MS ? AWAITS_TIME : AWAITS_ENDS;
    const why = typeof verdict === 'object' ? awaited(verdict) : verdict;
    const taker = this.#memories.get(group.jobUid)?.takers?.at(-1);
    return why && taker ? `a burst has ended because ${describeTaker(taker)}; ${why}` : why;
  }

  /** Returns the burst that is due to a group. */
  offer(group: TaskGroup, pool: string | undefined, outlook: Outlook): BurstOffer | undefined {
    const grant = this.#judge(group, pool);
    if (typeof grant !== 'object') return undefined;
    const { facts, carried, patienceMs, after } = grant;
    const { nowMs, endOf, reclaimers } = outlook;
    // A task is expected to run as long again. So no work waits twice for one that does not end.
    const mayAwait = (task: TaskView, endMs: number): boolean =>
      after
        ? workloadUidOf(task) === after.uid
        : Math.min(endMs - nowMs, nowMs - (task.createdAtMs || nowMs)) < patienceMs;
    return {
      nowMs,
      reclaimers: { ...reclaimers, hasBurst: true },
      endOf(task) {
        const endMs = endOf(task);
        return endMs !== undefined && mayAwait(task, endMs) ? endMs : undefined;
      },
      follows: after !== undefined,
      record: () => ({
        ...workOf(group, pool),
        phase: 'Gathering',
        since: isoTime(nowMs),
        until: isoTime(nowMs + patienceMs),
        against: this.#against(group.jobUid, facts, carried),
        ...(after && { follows: after.key }),
      }),
    };
  }

  #against(uid: string, facts: BurstFacts, carried: Burst['against'] = []): string[] {
    const takers = this.#memories.get(uid)?.takers ?? [];
    return [...new Set([...takers, ...rolesAhead(facts), ...carried])].slice(0, MAX_ROLES_AHEAD);
  }

  /**
   * Moves each burst on to its next phase, or ends it.
   * Errors: the first failed write, after all other writes were tried.
   */
  async review(): Promise<void> {
    const { allocation, clock } = this.#tools;
    if (hasFairShare(allocation.roles())) await this.#histories.inherit();
    const all = this.within();
    if (all.length > 0) this.#tools.shares.refresh();
    const cover = new BurstCover(this.#tools.workloads.keepingRoom(), this.#tools);
    const steps = all.map((each) => ({
      ...each,
      step: this.#stepOf(each.workload, each.record, cover),
    }));
    // A step may remove the record from which the pause follows, so the pause is saved first.
    await this.#histories.save(
      steps.some(({ step }) => step),
      clock.nowMs(),
    );
    await tryEach(steps, async ({ workload, step }) => step && (await this.#apply(workload, step)));
    if (allocation.usageHistory().hasHalfLives) await this.#coverRunningWork();
  }

  /** Decides the next step of a burst, and remembers what later bursts must know of it. */
  #stepOf(workload: Workload, record: Burst, cover: BurstCover): BurstStep | undefined {
    const { clock, holds, workloads } = this.#tools;
    const [nowMs, shares] = [clock.nowMs(), this.#factsOf(record)];
    const all = cover.tasksOf(workload.uid);
    const { gathering } = workload.records;
    const tasks = this.#isInPool(record, all) ? all : [];
    const [runs, isRunning] = [tasks.length > 0, record.phase === 'Running'];
    const hasHold = (key?: string) => holds.requests().some(({ jobKey }) => jobKey === key);
    const memory = entryOf(this.#memories, workload.uid, (): Memory => ({}));
    // A plan that was refused or abandoned has no hold.
    if (memory.evictor && runs && !hasHold(memory.evictor.jobKey)) memory.evictor = undefined;
    const taker = isRunning ? memory.evictor : this.#intruderOf(workload, record);
    const takenBy = runs ? undefined : taker?.role;
    const facts: StepFacts = {
      nowMs,
      runs,
      gathering: this.#isInPool(record, gathering?.places ?? []) ? gathering : undefined,
      declaredEndMs: this.#declaredEndMs(tasks, isRunning ? parseTime(record.since) : nowMs),
      takenBy,
      isFollowing: workloads.get(record.follows ?? '')?.records.burst !== undefined,
      mayHoldRoom: () => workload.isPendingKnown === false || hasHold(workload.key),
      hasCaughtUp: () => decideNextBurst(shares) !== undefined,
      lengthMs: (accumulatedMs) => burstLengthMs(shares, accumulatedMs),
    };
    const step = decideBurstStep(record, facts);
    memory.path = excessesOf(shares).at(-1)?.path ?? memory.path;
    const history = this.#histories.get(record.pool, memory.path);
    const next = withBurst(history, step?.records.burst ?? record, facts);
    this.#histories.set(record.pool, memory.path, next);
    if (takenBy !== undefined) memory.takers = [...new Set(memory.takers).add(takenBy)];
    else if (isRunning && step && !step.records.burst) this.#memories.delete(workload.uid);
    return step;
  }

  /** A burst is for one pool, so it ends if its work accumulates or starts in another. */
  #isInPool(burst: Burst, places: readonly { readonly agent: string }[]): boolean {
    const agents = agentsById(this.#tools.allocation.snapshot().snapshot.agents);
    return places.some(({ agent }) => sharesPool(burst, poolOf(agents.get(agentId(agent))).name));
  }

  /** Returns when the last of these tasks reaches its limit, up to a whole minute to save writes. */
  #declaredEndMs(tasks: readonly TaskView[], sinceMs: number): number {
    const endOf = endsIn(this.#tools.workloads, this.#tools.clock.nowMs());
    const endMs = tasks.reduce((last, task) => Math.max(last, endOf(task) ?? Infinity), 0);
    return coversRunTime(endMs - sinceMs) ? Math.ceil(endMs / 60_000) * 60_000 : 0;
  }

  /** Notes which bursts a plan ends. Its preemption may be over before the next review. */
  notePlan(group: TaskGroup, victims: readonly TaskView[], after: BurstCover): void {
    for (const { workload, record } of victims.length > 0 ? this.within() : []) {
      const { uid } = workload;
      const isHit = victims.some((task) => workloadUidOf(task) === uid);
      if (isHit && isNewTo(record, group) && after.tasksOf(uid).length < record.tasks)
        entryOf(this.#memories, uid, (): Memory => ({})).evictor = group;
    }
  }

  /**
   * Returns a task of a role that was not ahead, which has started in the way of the accumulating
   * work.
   */
  #intruderOf(workload: Workload, record: Burst): TaskView | undefined {
    const { holds, index, shares, workloads, clock } = this.#tools;
    const endOf = endsIn(workloads, clock.nowMs());
    const startsByMs = timeOf(workload.records.gathering?.startsBy) ?? 0;
    const isLate = (task: TaskView): boolean =>
      task.createdAtMs > parseTime(record.since) && (endOf(task) ?? Infinity) > startsByMs;
    const own = holds.accumulated
      .accumulations(() => false)
      .find((each) => each.workload.key === workload.key);
    for (const [agent, places] of Map.groupBy(own?.places ?? [], (place) => place.agent)) {
      const late = index
        .stockOn(agent)
        .tasks.filter((task) => isNewTo(record, task) && isLate(task));
      if (late.length === 0) continue;
      const { total = {} } = shares.refresh().agents.find(({ id }) => id === agent) ?? {};
      const needed = resourcesOf([...places, ...late]);
      if (!fits(needed, total)) return late[0];
    }
    return undefined;
  }

  /** When weights change, gives a burst to the running work that `outgrowsShare`. */
  async #coverRunningWork(): Promise<void> {
    const { shares, index, workloads, clock } = this.#tools;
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
      if (!outgrowsShare(facts)) return;
      if (this.within(work.pool, excessesOf(facts).at(-1)?.path).length > 0) return;
      const against = this.#against(workload.uid, facts);
      const step = startBurst({ ...work, against }, clock.nowMs(), burstLengthMs(facts, 0));
      await this.#apply(workload, step);
    });
    this.#roles = snapshot.roles;
  }

  async #apply(workload: Workload, { records, event }: BurstStep): Promise<void> {
    await workload.saveRecords(records);
    if (event) this.#tools.recorder.event(workload.object, 'Normal', event.reason, event.note);
  }

  /** Input: the `running` work does not count as what the role holds otherwise. */
  #factsOf(
    { role, pool, resources }: BurstWork,
    {
      books = this.#tools.shares.now(),
      running = this.within(pool, ownPath(role))[0]?.record,
    }: { readonly books?: ShareBooks; readonly running?: BurstWork } = {},
  ): BurstFacts {
    // A limit for the cluster is divided first, and can leave a role no demand in the pool.
    const isInPool = pool !== undefined && books.in(pool).entitlements.tree.branches.has(role);
    const pools = isInPool ? [pool] : [...books.pools.keys()];
    const book = pools.length === 1 ? books.in(pools[0]) : books.asOneCluster();
    const bursting = lazy(
      () =>
        new Set(this.within(pool).flatMap(({ record }) => pathAndAncestors(ownPath(record.role)))),
    );
    return {
      book,
      role,
      size: parseResources(resources),
      beside: subtract(book.heldBy(ownPath(role)), parseResources(running?.resources)),
      halfLifeMsOf: this.#tools.allocation.usageHistory().halfLifeMsOf,
      idleOf: (path) => books.idleOf(path, pools),
      hasBurst: (path) => bursting().has(path),
      usageHistoryOf: (path) =>
        sumOf(pools.map((name) => this.#tools.allocation.usageHistory().averageOf(path, name))),
    };
  }
}

const isNewTo = (burst: Burst, { role, tier }: Pick<TaskView, 'role' | 'tier'>): boolean =>
  tier === 'preemptible' && !holdsAgainst(burst, role);

const workOf = (
  group: Pick<TaskGroup, 'role' | 'resources' | 'gang'>,
  pool: string | undefined,
): BurstWork => ({
  role: group.role,
  ...(pool !== undefined && { pool }),
  resources: formatResources(minimumSizeOf(group)),
  tasks: group.gang?.minCount ?? 1,
});
