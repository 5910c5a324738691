import type { Tier } from '../../../../common/model/job.ts';
import { isWhole } from '../../capacity/hold.ts';
import { Rights } from '../../placement/preemption/rights.ts';
import { FixedTasks } from '../obstacles/fixedTasks.ts';
import { commitPlan } from './commitPlan.ts';
import { type Contender, searchKeyOf } from './decideSearchOrder.ts';
import { divideComingRoom, productionRivals } from './divideComingRoom.ts';
import { expectReclaims } from './expectReclaims.ts';
import { preemptingBehind } from './gatherContenders.ts';
import { gatherPreemption, leavingTasks } from './gatherPreemption.ts';
import type { MovePasses } from './moves/movePasses.ts';
import type { Pass } from './pass.ts';
import { MAX_GROUP_VISITS } from './planRoom.ts';
import { asksToPreempt, preemptForUpdate } from './proposeVictims.ts';
import { type SearchParts, searchForGroup } from './searchForGroup.ts';

/**
 * A pass serves the tiers in this order. `maxVisits` keeps the pass short, and keeps one tier from
 * starving the next. The visits of searches that lead to plans are added to that limit, up to
 * `MAX_GROUP_VISITS`, so that many jobs are served as fast as one with many instances.
 */
const TIERS = [
  { tier: 'production', maxVisits: 150_000 },
  { tier: 'preemptible', maxVisits: 25_000 },
] as const;

type TierBudget = (typeof TIERS)[number] & { visits: number; visitsWithPlans: number };

export interface PassScope {
  readonly pass: Pass;
  /** The version of the cluster at which the pass began. */
  readonly version: number;
  /** Set if the pass searches only for these roles. */
  readonly roles: ReadonlySet<string> | undefined;
}

interface Parts extends SearchParts {
  /** These must not search: their last plan can no longer work, but is still in their status. */
  readonly stillBroken: ReadonlySet<string>;
  /** Makes room by moving tasks to other agents. Unset if moves are off. */
  readonly moves: MovePasses | undefined;
}

/**
 * Runs the searches of a pass for the waiting groups (`Contender`), in four steps:
 * 1. Note the groups that no eviction can help.
 * 2. Divide the room of terminating tasks among the production roles that compete for it.
 * 3. For each tier, serve the updates and then the groups, until the tier's visits are used up.
 * 4. Note on which agents the failed groups will reclaim once their delay is over.
 * The pass works in *slices*. Between them other work runs, so its forecast may become outdated.
 */
export class Searches {
  readonly #parts: Parts;
  /** The keys of the workloads that have reached the front of their backlog during this pass. */
  readonly #movedUp: string[] = [];
  /** The groups whose search has failed, but may succeed once reclaim's delay is over. */
  readonly #delayed: Contender[] = [];

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  async run(scope: PassScope): Promise<void> {
    const { tools, order, writes, moves } = this.#parts;
    const { pass, version, roles } = scope;
    await pass.run(this.#findHopeless(scope));
    // Once an accumulation is complete, younger jobs must wait for the next large job in line.
    tools.scheduler.nextInLine.noteHolds(() => tools.holds.list());
    await this.#holdComingRoom(scope);
    const dueByTier = Map.groupBy(this.#due(scope), ({ tasks }) => tasks[0].group.tier);
    const isForAllRoles = roles === undefined;
    if (isForAllRoles) order.beginPass();
    for (const limits of TIERS) {
      const { tier } = limits;
      const budget = { ...limits, visits: 0, visitsWithPlans: 0 };
      await this.#serveUpdates(scope, tier);
      let due = dueByTier.get(tier) ?? [];
      // When a workload gets a plan, an equal one that has waited behind it may move up. That one
      // follows in the same pass. Each workload tries moves before it may preempt.
      do {
        if (moves) await writes.tolerate(moves.begin(pass, tier, version, writes.addPlan));
        await this.#searchInOrder(scope, due, budget);
        due = this.#takeMovedUp(pass);
      } while (due.length > 0);
    }
    await expectReclaims(tools, pass, this.#delayed.splice(0));
  }

  #due({ pass, version, roles }: PassScope): readonly Contender[] {
    const hasOffers = this.#parts.tools.allocation.offers().length > 0;
    return pass
      .contenders()
      .filter(({ tasks }) => roles?.has(tasks[0].group.role) ?? true)
      .filter((contender) => this.#isDue(contender, version, hasOffers));
  }

  #isDue(contender: Contender, version: number, hasOffers: boolean): boolean {
    const { tools, outcomes, stillBroken } = this.#parts;
    const outcome = outcomes.validFor(contender);
    // `awaitsOffers`: the last search was skipped, as there was no victim and no offer to rescind.
    const isCurrent = outcome?.version === version && !(outcome.awaitsOffers && hasOffers);
    if (isCurrent) return false;
    const { jobKey } = contender.tasks[0].group;
    if (stillBroken.has(jobKey)) return false;
    // A workload whose Pod the API server has rejected evicts nothing before its next try.
    return (tools.scheduler.rejectionOf(jobKey)?.retryAtMs ?? 0) <= tools.clock.nowMs();
  }

  *#findHopeless(scope: PassScope): Generator<void, void> {
    const { obstacles, index } = this.#parts.tools;
    const { hopeless } = this.#parts.outcomes;
    const fixed = new FixedTasks(index, ({ deleting }) => deleting);
    if (!scope.roles) hopeless.clear();
    for (const contender of this.#due(scope)) {
      const obstacle = obstacles.whyHopeless(contender.tasks[0].group, 'preemption', fixed);
      hopeless.set(searchKeyOf(contender), obstacle);
      yield;
    }
  }

  /** Holds the room of terminating tasks for waiting production tasks, unless it is already held. */
  async #holdComingRoom({ pass, version }: PassScope): Promise<void> {
    const { tools, outcomes, writes } = this.#parts;
    const { world, clock, holds, workloads, openPlans } = tools;
    const requests = holds.requests();
    const victimsOfHolds = new Set(requests.flatMap(({ victims }) => victims));
    const isAllHeld = leavingTasks(world, clock.nowMs()).every((task) => victimsOfHolds.has(task));
    if (isAllHeld) return;
    const withOwnRoom = new Set([
      ...requests.flatMap((request) => (isWhole(request) ? [] : request.jobKey)),
      ...workloads.accumulating().map(({ key }) => key),
    ]);
    const due = pass.contenders().filter((contender) => this.#isDue(contender, version, false));
    const rivals = productionRivals(due, withOwnRoom).filter(
      (rival) =>
        !outcomes.hopeless.get(searchKeyOf(rival)) && !openPlans.has(rival.tasks[0].group.jobKey),
    );
    if (rivals.length === 0) return;
    // `divideComingRoom` changes its forecast, so it must not use that of the pass.
    const state = gatherPreemption(tools);
    const queues = [...rivals.map(({ tasks }) => tasks), ...preemptingBehind(tools, rivals)];
    const needHolds = divideComingRoom(state, queues, tools).filter(({ plan }) => plan.awaitsTasks);
    for (const planned of Map.groupBy(needHolds, ({ task }) => task.group.jobKey).values())
      writes.addPlan(commitPlan(tools, pass, { planned, state }));
  }

  /** Preempts for the successors of the tier's rolling updates. */
  async #serveUpdates({ pass, roles }: PassScope, tier: Tier): Promise<void> {
    const { tools, writes } = this.#parts;
    for (const key of Array.from(tools.scheduler.preemptingUpdates)) {
      const workload = tools.workloads.get(key);
      if (workload?.tier !== tier || roles?.has(workload.role) === false) continue;
      if (!asksToPreempt(tools, workload)) continue;
      const successors = workload.successors?.map(({ task }) => task) ?? [];
      if (!tools.openPlans.requestSearch(successors)) continue;
      writes.addPlan(preemptForUpdate(tools, pass, workload));
      if (pass.isSliceOver) await pass.yield();
    }
  }

  async #searchInOrder(
    scope: PassScope,
    due: readonly Contender[],
    budget: TierBudget,
  ): Promise<void> {
    const { outcomes, order, writes } = this.#parts;
    const { pass } = scope;
    const visitsAtStart = pass.visits;
    let lastHadPlan = false;
    for (const contender of order.sort(due, budget.tier)) {
      const maxVisits = budget.maxVisits + Math.min(budget.visitsWithPlans, MAX_GROUP_VISITS);
      const spent = budget.visits + pass.visits - visitsAtStart;
      if (spent >= maxVisits) {
        order.noteCutOff(budget.tier);
        break;
      }
      // A hopeless group counts as searched, or it would overtake others once its obstacle is gone.
      if (outcomes.isStillHopeless(contender)) {
        order.noteSearch(contender);
        continue;
      }
      if (pass.isSliceOver) await pass.yield();
      // A plan based on an outdated forecast would have to be made again. So read the cluster again
      // where a plan is likely: for the first promising group, and for a group that follows a plan.
      const isFirst = budget.visits === 0 && pass.visits === visitsAtStart;
      if (lastHadPlan || (isFirst && outcomes.isPromising(contender))) pass.refresh();
      else if (budget.tier === 'preemptible' && pass.hasYielded)
        await this.#prepareReclaim(pass, contender);
      const before = { visits: pass.visits, planCount: writes.planCount };
      const { movedUp, delayed } = await searchForGroup(this.#parts, scope, contender);
      if (movedUp !== undefined) this.#movedUp.push(movedUp);
      if (delayed !== undefined) this.#delayed.push(delayed);
      lastHadPlan = writes.planCount > before.planCount;
      if (lastHadPlan) budget.visitsWithPlans += pass.visits - before.visits;
    }
    budget.visits += pass.visits - visitsAtStart;
  }

  /** Computes in short steps what the group may reclaim, because the search itself cannot pause. */
  async #prepareReclaim(pass: Pass, { tasks, stopsNothing = false }: Contender): Promise<void> {
    const times = { sinceMs: tasks[0].sinceMs, nowMs: this.#parts.tools.clock.nowMs() };
    await pass.run(Rights.prepare(pass.state(), tasks[0].group, { stopsNothing, times }));
  }

  #takeMovedUp(pass: Pass): Contender[] {
    const keys = new Set(this.#movedUp.splice(0));
    if (keys.size === 0) return [];
    pass.dropContenders();
    return pass.contenders().filter(({ tasks }) => keys.has(tasks[0].group.jobKey));
  }
}
