/**
 * A gang of 48 GPUs could never keep running in a role whose fair share is 32. So a role that has
 * lately used little gets a burst, in which one workload accumulates room and runs. It evicts nothing.
 *
 * - A burst *holds against* the roles that were *ahead*, which had lately used more. They cannot
 *   reclaim its room. Any other role can, and that ends the burst.
 * - A *branch* is a role with its sub-roles. It has one burst at a time in each pool, and then
 *   pauses.
 * - If the work ends early, other work of the role may use the *remainder* of the burst's time.
 */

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
import { describePause, withBurst } from './decideBurstHistory.ts';
import {
  type BurstStep,
  type BurstWork,
  decideBurstStep,
  describeTaker,
  type StepFacts,
  startBurst,
} from './decideBurstStep.ts';
import { endsIn, type Outlook } from './runTimes.ts';

const MAX_REMEMBERED = 10_000;
const AWAITS_OTHER = 'it waits for the burst that other work of its role or branch has';
const AWAITS_TIME = `it may get a burst once it has waited ${ACCUMULATE_AFTER_MS / 1000} s`;
const AWAITS_ENDS =
  'a burst stops no task, so it begins in its turn, and only if the tasks in the way are expected to end';

/** What the status of a workload with a burst does not say. */
interface Memory {
  /**
   * The branch whose share the burst exceeds. It is remembered, because evicted work has no demand
   * for a moment, and then seems to exceed no share.
   */
  branch?: string | undefined;
  /** The last waiting group that has planned to evict the burst's tasks. */
  evictor?: TaskGroup | undefined;
  /**
   * The roles that have taken the room of the workload's bursts. Its next bursts hold against them.
   * Otherwise a role with one short task in each hour would keep a two-hour gang from finishing.
   */
  takers?: readonly string[];
}

/** The terms of a burst that a waiting group may have now. */
interface Grant {
  readonly facts: BurstFacts;
  /** If this burst uses the remainder of another, the roles that the other held against. */
  readonly inheritedAgainst: Burst['against'];
  /** How long the burst may wait for its room. */
  readonly patienceMs: number;
  readonly waitedMs: number;
  /** Set if the burst accumulates no room, but takes over that of this workload's burst. */
  readonly after?: Workload;
}

type Verdict =
  /** The group needs no burst in the pool, or has one already. */
  | { readonly kind: 'unneeded' }
  | { readonly kind: 'refused'; readonly why: string }
  | ({ readonly kind: 'granted' } & Grant);

const UNNEEDED: Verdict = { kind: 'unneeded' };
const refused = (why: string): Verdict => ({ kind: 'refused', why });

/** Returns the highest branch whose share the work exceeds, if any. */
const exceededBranchOf = (facts: BurstFacts) => excessesOf(facts).at(-1)?.path;

/** A possible burst. Its `endOf` knows only the ends of tasks for which the burst may wait. */
export interface BurstOffer extends Outlook {
  /** True if it would take over the room of another burst of its role. */
  readonly follows: boolean;
  /** Builds the record to store if the group finds agents on which to accumulate. */
  readonly record: () => Burst;
}

/** Gives bursts to waiting work (`offer`), and keeps `status.burst` up to date (`review`). */
export class Bursts {
  readonly #tools: PlanTools;
  readonly #histories: BurstHistories;
  readonly #memories = new BoundedMap<string, Memory>(MAX_REMEMBERED); // By the workload's uid.
  /** The roles, with their weights, for which running work was last judged. */
  #judgedRoles: readonly RoleSpec[] | undefined;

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

  /** Decides whether a waiting group may have a burst now. No `pool` means all pools. */
  #judge(group: TaskGroup, pool: string | undefined): Verdict {
    const { index, clock, workloads } = this.#tools;
    const { role, jobUid } = group;
    if (group.tier !== 'preemptible' || group.offer?.isGuess) return UNNEEDED;
    const gangRuns = group.gang && index.tasksOfJob(jobUid).some(({ deleting }) => !deleting);
    if (gangRuns) return UNNEEDED;
    const { pending = [], records } = workloads.get(group.jobKey) ?? {};
    if (records?.burst) return UNNEEDED;
    const facts = this.#factsOf(workOf(group, pool));
    const branch = exceededBranchOf(facts);
    if (branch === undefined) return UNNEEDED;

    // Does the role deserve a new burst, or the remainder of its last? If not, `decide…` says why.
    const history = this.#histories.get(pool, branch);
    const { last, pausedUntilMs, missedAtMs, usualEndMs } = history;
    const nowMs = clock.nowMs();
    const usesRemainder = history.hasRemainder && last?.role === role && nowMs < usualEndMs;
    const demand = pending.find(({ task }) => task.group === group) ?? pending[0];
    const sinceMs = demand?.task.sinceMs ?? nowMs;
    const inheritedAgainst = usesRemainder ? last.against : [];
    const grant = { kind: 'granted', facts, waitedMs: nowMs - sinceMs, inheritedAgainst } as const;
    const whyUndeserved = usesRemainder
      ? decideNextBurst(facts)
      : decideBurst(facts, nowMs - Math.max(sinceMs, pausedUntilMs));

    // Is the branch free? Beside a running burst, the group can only follow it in its remainder.
    const [present, ...further] = this.within(pool, branch);
    const mayFollow = usesRemainder && further.length === 0 && present?.record.phase === 'Running';
    if (present && !mayFollow) return refused(AWAITS_OTHER);
    if (whyUndeserved !== undefined) return refused(whyUndeserved);
    if (present) return { ...grant, after: present.workload, patienceMs: usualEndMs - nowMs };
    if (nowMs < pausedUntilMs) return refused(describePause(history, branch));
    // The burst may wait for room as long as the work has waited, within the bounds of a phase.
    return { ...grant, patienceMs: asPhaseMs(nowMs - Math.max(sinceMs, missedAtMs)) };
  }

  /** Says why work that is larger than its share has no burst. */
  whyNot(group: TaskGroup, books: ShareBooks): string | undefined {
    const verdict = this.#judge(group, books.pools.size < 2 ? undefined : books.poolsOf(group)[0]);
    if (verdict.kind === 'unneeded') return undefined;
    const why = verdict.kind === 'granted' ? whyNotBegun(verdict) : verdict.why;
    const taker = this.#memories.get(group.jobUid)?.takers?.at(-1);
    return taker ? `a burst has ended because ${describeTaker(taker)}; ${why}` : why;
  }

  /** Returns the burst that is due to a group. */
  offer(group: TaskGroup, pool: string | undefined, outlook: Outlook): BurstOffer | undefined {
    const verdict = this.#judge(group, pool);
    if (verdict.kind !== 'granted') return undefined;
    const { facts, inheritedAgainst, patienceMs, after } = verdict;
    const { nowMs, endOf, reclaimers } = outlook;
    // A burst waits only for tasks that are likely to end within `patienceMs`. A task is expected
    // to run at most as long again as it has run, so no work waits twice for one that does not end.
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
        against: this.#against(group.jobUid, facts, inheritedAgainst),
        ...(after && { follows: after.key }),
      }),
    };
  }

  #against(uid: string, facts: BurstFacts, inheritedAgainst: Burst['against'] = []): string[] {
    const takers = this.#memories.get(uid)?.takers ?? [];
    const roles = new Set([...takers, ...rolesAhead(facts), ...inheritedAgainst]);
    return [...roles].slice(0, MAX_ROLES_AHEAD);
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
    const hasStep = steps.some(({ step }) => step);
    await this.#histories.save(hasStep, clock.nowMs());
    await tryEach(steps, async ({ workload, step }) => step && (await this.#apply(workload, step)));
    if (allocation.usageHistory().hasHalfLives) await this.#grantToRunningWork();
  }

  /** Decides the next step of a burst, and remembers what later bursts must know of it. */
  #stepOf(workload: Workload, record: Burst, cover: BurstCover): BurstStep | undefined {
    const { clock, holds, workloads } = this.#tools;
    const nowMs = clock.nowMs();
    const shares = this.#factsOf(record);
    const inAnyPool = cover.tasksOf(workload.uid);
    const { gathering } = workload.records;
    const tasks = this.#isInPool(record, inAnyPool) ? inAnyPool : [];
    const runs = tasks.length > 0;
    const isRunningPhase = record.phase === 'Running';
    const hasHold = (key?: string) => holds.requests().some(({ jobKey }) => jobKey === key);
    const memory = entryOf(this.#memories, workload.uid, (): Memory => ({}));

    // Which role has taken the burst's room? `notePlan` has named the `evictor`. If that has no
    // hold while the work still runs, its plan was refused or abandoned.
    if (memory.evictor && runs && !hasHold(memory.evictor.jobKey)) memory.evictor = undefined;
    const taker = isRunningPhase ? memory.evictor : this.#intruderOf(workload, record);
    const takenBy = runs ? undefined : taker?.role;
    const facts: StepFacts = {
      nowMs,
      runs,
      gathering: this.#isInPool(record, gathering?.places ?? []) ? gathering : undefined,
      declaredEndMs: this.#declaredEndMs(tasks, isRunningPhase ? parseTime(record.since) : nowMs),
      takenBy,
      isFollowing: workloads.get(record.follows ?? '')?.records.burst !== undefined,
      mayHoldRoom: () => workload.isPendingKnown === false || hasHold(workload.key),
      hasCaughtUp: () => decideNextBurst(shares) !== undefined,
      lengthMs: (accumulatedMs) => burstLengthMs(shares, accumulatedMs),
    };
    const step = decideBurstStep(record, facts);

    memory.branch = exceededBranchOf(shares) ?? memory.branch;
    const history = this.#histories.get(record.pool, memory.branch);
    const next = withBurst(history, step?.records.burst ?? record, facts);
    this.#histories.set(record.pool, memory.branch, next);
    const endsAfterRun = isRunningPhase && step !== undefined && !step.records.burst;
    if (takenBy !== undefined) memory.takers = [...new Set(memory.takers).add(takenBy)];
    else if (endsAfterRun) this.#memories.delete(workload.uid);
    return step;
  }

  /** A burst is for one pool, so it ends if its work accumulates or starts in another. */
  #isInPool(burst: Burst, places: readonly { readonly agent: string }[]): boolean {
    const agents = agentsById(this.#tools.allocation.snapshot().snapshot.agents);
    return places.some(({ agent }) => sharesPool(burst, poolOf(agents.get(agentId(agent))).name));
  }

  /**
   * Returns when the last of these tasks reaches its time limit, rounded up to a minute to save
   * writes. Returns 0 if a task has no limit, or if no burst can last that long.
   */
  #declaredEndMs(tasks: readonly TaskView[], sinceMs: number): number {
    const endOf = endsIn(this.#tools.workloads, this.#tools.clock.nowMs());
    const endMs = tasks.reduce((last, task) => Math.max(last, endOf(task) ?? Infinity), 0);
    return coversRunTime(endMs - sinceMs) ? Math.ceil(endMs / 60_000) * 60_000 : 0;
  }

  /**
   * Notes which bursts the group's preemption plan would end, because the preemption may be over
   * before the next `review`. `after` shows the bursts' tasks without the victims.
   */
  notePlan(group: TaskGroup, victims: readonly TaskView[], after: BurstCover): void {
    if (victims.length === 0) return;
    for (const { workload, record } of this.within()) {
      const { uid } = workload;
      const isHit = victims.some((task) => workloadUidOf(task) === uid);
      if (isHit && mayEndBurst(record, group) && after.tasksOf(uid).length < record.tasks)
        entryOf(this.#memories, uid, (): Memory => ({})).evictor = group;
    }
  }

  /**
   * Returns a task that has taken the room which the burst accumulates: its role was not ahead, it
   * started after the burst began, and it will not end before the workload was meant to start.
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
        .tasks.filter((task) => mayEndBurst(record, task) && isLate(task));
      if (late.length === 0) continue;
      const { total = {} } = shares.refresh().agents.find(({ id }) => id === agent) ?? {};
      const needed = resourcesOf([...places, ...late]);
      if (!fits(needed, total)) return late[0];
    }
    return undefined;
  }

  /**
   * Usage history changes the weights of roles, so a share can shrink below work that already runs.
   * Gives such work a burst, if it passes `outgrowsShare`.
   */
  async #grantToRunningWork(): Promise<void> {
    const { shares, index, workloads, clock } = this.#tools;
    const snapshot = shares.refresh();
    if (snapshot.roles === this.#judgedRoles || !hasFairShare(snapshot.roles)) return;
    const books = shares.read(snapshot);
    const oneTaskByClass = new Map<RunningClass, TaskView>();
    for (const { rank, tasks } of index.kinds())
      for (const task of rank.tier === 'preemptible' ? tasks : [])
        if (!task.deleting) oneTaskByClass.set(index.classOf(task), task);
    await tryEach([...oneTaskByClass], async ([running, { pod, jobKey = frameworkKeyOf(pod) }]) => {
      const workload = workloads.get(jobKey);
      if (workload === undefined || workload.records.burst) return;
      const gang = workload.gang && { gang: workload.gang };
      const work = workOf({ ...running, ...gang }, books.pools.size < 2 ? undefined : running.pool);
      const facts = this.#factsOf(work, { books, running: work });
      if (!outgrowsShare(facts)) return;
      if (this.within(work.pool, exceededBranchOf(facts)).length > 0) return;
      const against = this.#against(workload.uid, facts);
      const step = startBurst({ ...work, against }, clock.nowMs(), burstLengthMs(facts, 0));
      await this.#apply(workload, step);
    });
    this.#judgedRoles = snapshot.roles;
  }

  async #apply(workload: Workload, { records, event }: BurstStep): Promise<void> {
    await workload.saveRecords(records);
    if (event) this.#tools.recorder.event(workload.object, 'Normal', event.reason, event.note);
  }

  /**
   * Gathers the shares and past use by which work is judged. `beside` is what the role holds
   * without its sub-roles (`ownPath`), less `running`, the work of its present burst.
   */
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

function whyNotBegun({ after, waitedMs }: Grant): string {
  if (after) return AWAITS_OTHER;
  return waitedMs < ACCUMULATE_AFTER_MS ? AWAITS_TIME : AWAITS_ENDS;
}

/** True if the work may take the burst's room for its fair share, because its role was not ahead. */
const mayEndBurst = (burst: Burst, { role, tier }: Pick<TaskView, 'role' | 'tier'>): boolean =>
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
