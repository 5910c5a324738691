import { describeWait } from '../../../../../common/explain/waits/describeWait.ts';
import { equalJson } from '../../../../../common/model/hash.ts';
import type { AgentId } from '../../../../../common/model/ids.ts';
import { min, sumOf } from '../../../../../common/model/resources.ts';
import { isoTime, parseTime } from '../../../../../common/model/timestamps.ts';
import { formatResources } from '../../../../../common/schema/quantity.ts';
import type { AllocatorAgent } from '../../../allocator/types.ts';
import { compareTimes } from '../../../placement/accumulation/decidePlaces.ts';
import { isOvertaken } from '../../../placement/accumulation/isOvertaken.ts';
import { tryEach } from '../../../runtime/tryEach.ts';
import { boundAfter, countCovered } from '../../../sharing/taskClasses.ts';
import { RECHECK_MS } from '../../../tasks/dryRunTimes.ts';
import { isOfFramework } from '../../../tasks/jobOfPod.ts';
import { START_MARGIN_MS } from '../../goneByMs.ts';
import { FixedTasks } from '../../obstacles/fixedTasks.ts';
import { ACCUMULATE_AFTER_MS } from '../../queue/nextInLine.ts';
import { accumulationCause, recordPlaces } from '../../records/accumulationRecords.ts';
import { abandon } from '../../records/preemptionRecords.ts';
import type { PreemptionRecords, StoredAccumulation, Workload } from '../../workload.ts';
import { type Contender, withPassedUsers } from '../decideSearchOrder.ts';
import type { GatheredState } from '../gatherPreemption.ts';
import type { Pass } from '../pass.ts';
import type { PlanTools } from '../planTools.ts';
import type { JudgedAccumulation } from './accumulatedPlaces.ts';
import { AccumulationQueues, type Scope } from './accumulationQueues.ts';
import type { BurstOffer, Bursts } from './bursts.ts';
import {
  type Choice,
  choosePlaces,
  isForming,
  type PlacesRequest,
  shortlistAgents,
} from './choosePlaces.ts';
import { PROGRESS_MS } from './decideReview.ts';
import { gatherOutlook } from './gatherOutlook.ts';
import { reviewAccumulation } from './reviewAccumulation.ts';
import type { Outlook } from './runTimes.ts';

/** How long a workload avoids the agents on which its accumulated room did not grow. */
const AVOID_MS = 300_000;
/** Maximum number of `Forecast.visits` that one pass spends on choosing agents for accumulation. */
const MAX_VISITS = 50_000;
/** A workload that found no agents searches again after this time, if the cluster has changed. */
const RETRY_MS = 5_000;
/** The same if the cluster seems unchanged. `VersionWatch` misses some changes, such as a job's new time limit. */
const REST_RETRY_MS = 300_000;

interface Change {
  readonly workload: Workload;
  readonly records: Partial<PreemptionRecords>;
  /** Members whose preemptions are abandoned, as their gang's places left its pool or domain. */
  readonly scattered: JudgedAccumulation['superseded'];
}

/** One way to look for agents: in one pool, and with or without a burst. */
type Search = PlacesRequest &
  Partial<BurstOffer> & {
    /** True if smaller tasks keep starting ahead of the group. */
    readonly isStarving: boolean;
  };

/**
 * Accumulates room for large tasks and gangs. Without accumulation, small tasks would take each bit
 * of room as it comes free, and a large task would never start. Accumulation stops no task.
 *
 * 1. `begin` considers the workloads that have waited for `ACCUMULATE_AFTER_MS`. A workload
 *    qualifies for each pool in which it is first in line, or in which smaller tasks start ahead of
 *    it.
 * 2. `choosePlaces` picks the agents on which ending tasks will free enough room soonest. They are
 *    stored in the workload's `status.gathering`.
 * 3. Each instance gets a hold on its agent. The hold grows as tasks end, up to the instance's
 *    size. Other work may use that room only for the reasons in `mayUseAccumulated`.
 *    Work that is larger than its role's fair share also needs a burst (`Bursts`).
 * 4. Later passes check the holds (`review`). A hold becomes usable once its instance passes all
 *    checks there. The holds of a gang become usable together.
 * 5. Accumulation ends when the instances have started or their room can no longer come. If the
 *    room has not grown for `PROGRESS_MS` and no start time is known, the workload tries other
 *    agents.
 *
 * Example: a task needs 4 CPUs, and each agent runs four batch tasks of 1 CPU from a long queue.
 * The task gets a hold on the agent whose batch tasks end first. The hold grows from 0 to 4 CPUs as
 * they end, and the task then starts there.
 */
export class AccumulationPasses {
  readonly #tools: PlanTools & { readonly bursts: Bursts };
  /** When each waiting workload last searched for agents, and the cluster version at that time. */
  #lastSearches = new Map<string, { readonly version: number; readonly atMs: number }>();
  readonly #avoided = new Map<string, { agents: ReadonlySet<AgentId>; untilMs: number }>();
  /** The cluster version and the number of waiting groups when `NextInLine` was last updated. */
  #lastLineUp = '';
  #admissionDueMs = 0;

  constructor(tools: PlanTools, bursts: Bursts) {
    this.#tools = { ...tools, bursts };
  }

  /**
   * Updates `status.gathering` of each workload that accumulates room. Returns false if it called
   * the API server, so that the next pass must check again.
   * Errors: the first failed write, after all other writes were tried.
   */
  async review(pass: Pass): Promise<boolean> {
    const { holds, workloads } = this.#tools;
    const state = pass.state();
    const outlook = gatherOutlook(this.#tools, pass);
    const changes = state.accumulated.accumulations.flatMap(
      (accumulation) => this.#reviewOne(state, accumulation, outlook) ?? [],
    );
    const saving = tryEach(changes, async ({ workload, records, scattered }) => {
      const why = 'cannot start, because the places of its gang have left their pool or domain';
      const causes = new Map(scattered.map(({ instance }) => [instance, { why }]));
      if (causes.size > 0) await abandon(this.#tools, workload.key, causes);
      const latest = causes.size > 0 ? workloads.get(workload.key) : undefined;
      await holds.accumulated.save(latest ?? workload, records);
    });
    if (changes.length > 0) await pass.call(saving);
    // A gang's instances beyond `minCount` may start now.
    for (const { workload } of changes) if (workload.gang) this.#tools.nudge(workload.role);
    const hasAsked = await this.#checkAdmission(pass, state);
    return changes.length === 0 && !hasAsked;
  }

  /** Returns the write that an accumulation needs, if any. Notes the agents that it gives up. */
  #reviewOne(
    state: GatheredState,
    accumulation: JudgedAccumulation,
    outlook: Outlook,
  ): Change | undefined {
    const { scheduler, recorder, openPlans } = this.#tools;
    const { workload, record, places } = accumulation;
    const { nowMs } = outlook;
    // Wait while a plan of the workload is being stored, or a new leader has yet to reconcile it.
    if (openPlans.has(workload.key)) return undefined;
    if (workload.isPendingKnown === false && nowMs < parseTime(record.until)) return undefined;
    // The accumulation ends if the API server would refuse the Pods.
    if (record.phase === 'Gathering' && scheduler.rejectionOf(workload.key))
      return { workload, records: { gathering: undefined }, scattered: [] };
    const bursting = this.#withNewBurst(state, accumulation, outlook);
    if (bursting) return { workload, records: bursting, scattered: [] };
    const review = reviewAccumulation(state, accumulation, outlook);
    if (review.kind === 'move') {
      const agents = new Set(places.map(({ hold }) => hold.agent));
      this.#avoided.set(workload.key, { agents, untilMs: nowMs + AVOID_MS });
      const note = `the reserved capacity has not grown for ${PROGRESS_MS / 60_000} minutes and is released; other nodes are tried`;
      recorder.event(workload.object, 'Warning', 'GatheringMoved', note);
    }
    const gathering = review.kind === 'keep' ? review.record : undefined;
    const scattered = review.kind === 'scattered' ? accumulation.superseded : [];
    return equalJson(gathering, record)
      ? undefined
      : { workload, records: { gathering }, scattered };
  }

  /**
   * A role's share may shrink while its work accumulates. If the work can then have a burst, returns
   * the records with which it keeps its room.
   */
  #withNewBurst(state: GatheredState, accumulation: JudgedAccumulation, outlook: Outlook) {
    const { workload, record, group, pool } = accumulation;
    const { forecast } = state;
    if (workload.pending.length === 0 || record.phase !== 'Gathering' || !forecast.shares)
      return undefined;
    if (group.gang === undefined && accumulation.places.length > 1) return undefined;
    const scope = forecast.pools.length < 2 ? undefined : pool;
    const offer = this.#tools.bursts.offer(group, scope, outlook);
    const review = offer && reviewAccumulation(state, accumulation, offer);
    if (offer === undefined || review?.kind !== 'keep') return undefined;
    const burst = offer.record();
    return { gathering: { ...review.record, until: burst.until }, burst };
  }

  /**
   * A ResourceQuota may fill while a gang accumulates, and the gang would then start short. A
   * refusal ends the accumulation at the next review. Returns true if the API server was asked.
   */
  async #checkAdmission(pass: Pass, state: GatheredState): Promise<boolean> {
    const { scheduler, clock } = this.#tools;
    if (clock.monotonicMs() < this.#admissionDueMs) return false;
    const gangs = state.accumulated.accumulations.flatMap(({ workload, record, group, places }) => {
      if (record.phase !== 'Gathering' || !isForming(state, group)) return [];
      const held = new Set(places.map(({ hold }) => hold.instance));
      const tasks = workload.pending.flatMap(({ task }) => (held.has(task.instance) ? task : []));
      const hasPodsToCreate = tasks.some(({ gatedUid }) => gatedUid === undefined);
      return hasPodsToCreate ? { workload, tasks } : [];
    });
    this.#admissionDueMs = clock.monotonicMs() + RECHECK_MS;
    for (const { workload, tasks } of gangs)
      await pass.call(scheduler.admittedCount(workload, tasks, 0));
    return gangs.length > 0;
  }

  /**
   * Begins to accumulate room for at most one group. `version` increases when the cluster changes.
   *
   * When an accumulating workload starts, younger jobs could take the room before the next workload
   * in line has searched. So `NextInLine` keeps a *lineup* of those that wait behind each accumulating
   * workload, and holds younger jobs back until the first of them has searched here.
   */
  async begin(pass: Pass, version: number): Promise<void> {
    const { nextInLine } = this.#tools.scheduler;
    const lineups = nextInLine.due();
    // The first workload of each lineup searches at once, however recently it has searched.
    for (const { waiting } of lineups) this.#lastSearches.delete(waiting[0]?.group.jobKey ?? '');
    // The accumulating workload may have started during this pass.
    if (lineups.length > 0) pass.refresh();
    const unreached = await this.#search(pass, version);
    for (const { accumulating, waiting } of lineups) {
      const nextKey = waiting[0]?.group.jobKey;
      const mustStillSearch = unreached.some(({ tasks }) => tasks[0].group.jobKey === nextKey);
      if (!mustStillSearch) nextInLine.end(accumulating);
    }
    const seen = `${version} ${pass.contenders().length}`;
    if (this.#tools.holds.accumulated.isEmpty) nextInLine.set([]);
    else if (seen !== this.#lastLineUp)
      nextInLine.set(new AccumulationQueues(pass, this.#tools).lineups());
    this.#lastLineUp = seen;
  }

  /** Accumulates room for the first due group that finds agents. Returns the groups not reached. */
  async #search(pass: Pass, version: number): Promise<readonly Contender[]> {
    const { obstacles, index } = this.#tools;
    if (pass.isSliceOver) await pass.yield();
    const due = this.#due(pass.contenders(), version);
    if (due.length === 0) return [];
    const queues = new AccumulationQueues(pass, this.#tools);
    const maxVisits = pass.visits + MAX_VISITS;
    const outlook = gatherOutlook(this.#tools, pass);
    const { nowMs, endOf } = outlook;
    // `FixedTasks` finds the groups that never-ending tasks keep out. The time limit of a guest or a
    // framework's task can change while the task does not, so such a task never counts as fixed.
    const fixed = new FixedTasks(
      index,
      (task) =>
        task.deleting ||
        task.pod.guest !== undefined ||
        isOfFramework(task.pod) ||
        endOf(task) !== undefined,
    );
    const ordered = queues.inOrder(due);
    for (const [at, next] of ordered.entries()) {
      const { group } = next.tasks[0];
      if (pass.visits >= maxVisits) return ordered.slice(at);
      if (pass.isSliceOver) await pass.yield();
      this.#lastSearches.set(group.jobKey, { version, atMs: nowMs });
      if (obstacles.whyHopeless(group, 'accumulation', fixed) !== undefined) continue;
      const searches = this.#searchesFor(pass.state(), next, { queues, ...outlook });
      if (searches.length > 0 && (await this.#tryToAccumulate(pass, next, searches)))
        return ordered.slice(at + 1);
    }
    return [];
  }

  /** Returns a search for each pool in which the group is first in line, or is starving. */
  #searchesFor(
    state: GatheredState,
    { tasks, stopsNothing = false, behindSinceMs = Infinity }: Contender,
    { queues, ...outlook }: Outlook & { readonly queues: AccumulationQueues },
  ): readonly Search[] {
    const { group } = tasks[0];
    // Look for tasks that have overtaken the group while it has waited, at most `PROGRESS_MS` back.
    const waitsSinceMs = Math.min(tasks[0].sinceMs, behindSinceMs);
    const sinceMs = Math.max(waitsSinceMs, outlook.nowMs - PROGRESS_MS);
    const avoided = this.#avoided.get(group.jobKey)?.agents ?? new Set();
    const { scheduler, bursts } = this.#tools;
    const ahead = scheduler.lastStarts.aheadOf(tasks[0], queues.heads, scheduler.jobShares());
    return queues.scopesOf(group).flatMap((pool) => {
      const isStarving =
        state.forecast.bursts.awaits(group) || isOvertaken(state, group, { sinceMs, pool, ahead });
      const search = {
        tasks: tasks.length,
        waiting: tasks,
        pool,
        stopsNothing,
        avoided,
        ...outlook,
        isStarving,
      };
      const hasTurn = isStarving || queues.isFirst(group, pool);
      // Work that takes over the room of its role's present burst needs no turn.
      const mayBurst = hasTurn || bursts.within(pool, group.role).length > 0;
      const offer =
        mayBurst && state.forecast.shares ? bursts.offer(group, pool, outlook) : undefined;
      const takesOverBurst = offer?.follows === true;
      const withBurst = offer && (hasTurn || takesOverBurst) ? [{ ...search, ...offer }] : [];
      return hasTurn ? [...withBurst, search] : withBurst;
    });
  }

  /**
   * Runs the searches, and stores the best result: one that displaces no other workload, and then
   * the one whose room is free soonest. Returns false if no search finds suitable agents.
   */
  async #tryToAccumulate(
    pass: Pass,
    next: Contender,
    searches: readonly Search[],
  ): Promise<boolean> {
    const { group } = next.tasks[0];
    const narrowed: Search[] = [];
    for (const search of searches) {
      const shortlist = await pass.run(shortlistAgents(pass.state(), group, search));
      if (shortlist?.size !== 0) narrowed.push({ ...search, shortlist });
    }
    if (narrowed.length === 0) return false;
    pass.refresh();
    const waiting = pass.latest(next)?.tasks;
    if (waiting === undefined) return false;
    const counted = narrowed.map((search) => ({
      ...search,
      waiting,
      tasks: this.#instancesToAccumulate(waiting, search.pool),
    }));
    const state = pass.state();
    const choices = counted.flatMap((search) => {
      const places = choosePlaces(state, group, search);
      return places !== undefined && isWorthIt(places, search) ? { ...places, search } : [];
    });
    const displacesAny = ({ displaced }: Choice) => (displaced.length > 0 ? 1 : 0);
    const [best] = choices.sort(
      (left, right) =>
        displacesAny(left) - displacesAny(right) || compareTimes(left.freeAtMs, right.freeAtMs),
    );
    // The forecast need no longer keep its cached fit checks for the group up to date.
    state.forecast.forget(group);
    if (best !== undefined) await pass.call(this.#save(state, waiting, best));
    return best !== undefined;
  }

  /** Returns the groups that should search for agents now, and drops unneeded `#lastSearches`. */
  #due(contenders: readonly Contender[], version: number): Contender[] {
    const { clock, workloads, holds, shares, scheduler } = this.#tools;
    const nowMs = clock.nowMs();
    for (const [key, { untilMs }] of this.#avoided) if (untilMs <= nowMs) this.#avoided.delete(key);
    const awaitsDemand = this.#tools.pace.awaitsDemand();
    const served = new Set([
      ...workloads.accumulating().map(({ key }) => key),
      ...holds.requests().map(({ jobKey }) => jobKey),
    ]);
    const formerSearches = this.#lastSearches;
    this.#lastSearches = new Map();
    const isRunnable = (tasks: Contender['tasks']) =>
      shares.runnable(tasks[0].group, tasks.length) > 0;
    const unserved = contenders.filter(
      ({ tasks: [{ group }] }) => !served.has(group.jobKey) && !scheduler.nextInLine.delays(group),
    );
    const due: Contender[] = [];
    for (const contender of unserved) {
      const { group, sinceMs } = contender.tasks[0];
      if (nowMs - sinceMs < ACCUMULATE_AFTER_MS) continue;
      // Until the frameworks have told a new leader their demand, the shares of others seem too large.
      if (group.tier === 'preemptible' && awaitsDemand) continue;
      const last = formerSearches.get(group.jobKey);
      if (last !== undefined) this.#lastSearches.set(group.jobKey, last);
      const retryMs = last?.version === version ? REST_RETRY_MS : RETRY_MS;
      const hasRested = last === undefined || Math.abs(nowMs - last.atMs) >= retryMs;
      if (hasRested && isRunnable(contender.tasks)) due.push(contender);
    }
    // Add the groups of users with a lower share, which the due groups would overtake.
    return withPassedUsers(due, unserved, scheduler.userShares()).filter(({ tasks }) =>
      isRunnable(tasks),
    );
  }

  /** Returns as many instances as the role's entitlement has left, but at least one. */
  #instancesToAccumulate(tasks: Contender['tasks'], pool: Scope): number {
    if (tasks.length === 1) return 1;
    const { role, resources } = tasks[0].group;
    const books = this.#tools.shares.now();
    const book = pool === undefined ? books : books.in(pool);
    const left = boundAfter(book.entitlementOf(role), book.heldBy(role));
    return Math.max(1, Math.min(tasks.length, countCovered(resources, left)));
  }

  async #save(
    state: GatheredState,
    waiting: Contender['tasks'],
    { search, ...places }: Choice & { readonly search: Search },
  ): Promise<void> {
    const { workloads, scheduler, holds, clock, recorder } = this.#tools;
    const { group } = waiting[0];
    const tasks = waiting.slice(0, places.agents.length);
    const byAgent = Map.groupBy(tasks, (_task, at) => places.agents[at] as AllocatorAgent);
    const alreadyFree = Array.from(byAgent, ([agent, here]) => {
      const needed = sumOf(here.map((task) => task.group.resources));
      return min(needed, state.forecast.hostFor(agent, group).resources);
    });
    const asked = workloads.get(group.jobKey);
    if (!asked || (await scheduler.admittedCount(asked, tasks, 0)) < places.agents.length) return;
    const burst = search.record?.();
    const startsByMs = Math.ceil((places.freeAtMs + START_MARGIN_MS) / 1000) * 1000;
    const gathering: StoredAccumulation = {
      phase: 'Gathering',
      ...recordPlaces(tasks, places.agents),
      baseline: formatResources(sumOf(alreadyFree)),
      since: isoTime(clock.nowMs()),
      until: burst?.until ?? isoTime(clock.nowMs() + PROGRESS_MS),
      ...(Number.isFinite(startsByMs) && { startsBy: isoTime(startsByMs) }),
    };
    for (const { workload: other } of places.displaced)
      await holds.accumulated.save(workloads.get(other.key) ?? other, { gathering: undefined });
    const workload = workloads.get(group.jobKey) ?? asked;
    await holds.accumulated.save(workload, { gathering, ...(burst && { burst }) });
    const note = describeWait([accumulationCause(gathering)]);
    recorder.event(workload.object, 'Normal', 'GatheringRoom', note);
  }
}

/**
 * Whether a job should accumulate room, which stays idle until enough is free at `freeAtMs`.
 * - If that time is unknown, only a starving job accumulates.
 * - If that time is known, any job accumulates, and its status can then show a start time.
 * - Exception: a job that also waits for quota must be starving and get room within `PROGRESS_MS`.
 * - Work that takes over the room of a burst (`follows`) always accumulates: it leaves none idle.
 */
function isWorthIt(
  { freeAtMs, awaitsQuota }: Choice,
  { isStarving, nowMs, follows }: Search,
): boolean {
  if (follows) return true;
  if (!Number.isFinite(freeAtMs)) return isStarving;
  return !awaitsQuota || (isStarving && freeAtMs - nowMs <= PROGRESS_MS);
}
