import { ANNOTATION } from '../../../../common/model/labels.ts';
import { lazy, memoize } from '../../../../common/model/memo.ts';
import { isEmpty, min, resourcesOf, subtract } from '../../../../common/model/resources.ts';
import { hasGuarantees } from '../../allocator/poolRoles.ts';
import { countsPreemptible, hasQuota } from '../../allocator/quotaCheck.ts';
import { hasReclaim } from '../../allocator/sharingAt.ts';
import { hasTierLimits } from '../../allocator/tierCheck.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { holdKey, isAssumed, isWhole } from '../../capacity/hold.ts';
import { slotsLeft } from '../../capacity/podSlots.ts';
import type { GatheredSnapshot } from '../../capacity/snapshot.ts';
import type { Offer } from '../../offers/types.ts';
import { agentsById, holdsIn, ledgerWithoutHolds } from '../../placement/clusterFigures.ts';
import { Budgets } from '../../placement/preemption/budgets.ts';
import { Forecast, type RescindableOffer } from '../../placement/preemption/forecast.ts';
import { isReachable } from '../../placement/preemption/isReachable.ts';
import type { PossibleAgents } from '../../placement/preemption/possibleAgents.ts';
import { expectEnd, type PreemptionState } from '../../placement/preemption/state.ts';
import { MAX_WAIT_MS, VictimOrder } from '../../placement/preemption/victimOrder.ts';
import { type QuotaUse, quotaUseOf } from '../../placement/quotaChecks.ts';
import { refusalsOf } from '../../placement/refusals.ts';
import type { World } from '../../runtime/world.ts';
import { contestIn } from '../../sharing/contest.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { isReplaced, successorOf } from '../../tasks/successor.ts';
import { chargedTaskOf, type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { isStuckTerminating, TERMINATING } from '../../tasks/terminating.ts';
import type { RefusedEvictions } from '../evictions/refusedEvictions.ts';
import type { HoldRequest } from '../holds/holdBook.ts';
import type { Holds } from '../holds/holds.ts';
import type { WorkloadScheduler } from '../queue/workloadScheduler.ts';
import type { Shares } from '../shares/shares.ts';
import { type IndexSources, standingsIn } from '../shares/standings.ts';
import { frameworkKeyOf } from '../workload.ts';
import { type EnteredHolds, enterHolds } from './enterHolds.ts';

export interface PreemptionSources extends IndexSources {
  readonly shares: Shares;
  readonly possibleAgents: PossibleAgents;
  readonly holds: Holds;
  readonly scheduler: WorkloadScheduler;
  readonly refusedEvictions: Pick<RefusedEvictions, 'current'>;
}

export type GatheredState = PreemptionState & EnteredHolds;

/**
 * Builds the state from which preemptions are decided. In its forecast, terminating tasks and victims
 * count as gone, and each hold that can still be used counts as a running task.
 * Input: `imagined` describes tasks that do not wait yet, for an update or a what-if question.
 */
export function gatherPreemption(
  sources: Omit<PreemptionSources, 'holds'> & {
    readonly holds: Pick<Holds, 'requests'> & {
      readonly accumulated: Pick<Holds['accumulated'], 'accumulations'>;
    };
    /** Set for a Pod that no role pays for. */
    readonly ignoresQuota?: true;
  },
  imagined?: Parameters<Shares['read']>[1],
): GatheredState {
  const { world, allocation, clock, holds, workloads, index, possibleAgents } = sources;
  const nowMs = clock.nowMs();
  const refusals = sources.refusedEvictions.current();
  const current = sources.shares.refresh();
  const roles = imagined?.roles ?? current.roles;
  // `unspent` keeps the holds whose instance does not run yet. An *assumed* hold belongs to a plan
  // that is not stored yet. Those of the imagined tasks are dropped, or they would count twice.
  const requests = allocation
    .unspent(holds.requests())
    .filter((request) => !isAssumed(request) || request.jobKey !== imagined?.group.jobKey);
  const servedFirst = lazy(sources.scheduler.servedFirst);
  const gathered = allocation.snapshot();
  const ending = endingTasks(sources, gathered, requests, nowMs);
  const quotaAt = memoize((at: GatheredSnapshot) => quotaOfTasks(index, at, roles, requests));
  const readsQuota = !sources.ignoresQuota && roles.some(hasQuota);
  const tasksOf = (jobUid: string) => world.pods.byIndex('jobUid', jobUid).map(taskViewOf);
  const forecast = new Forecast({
    agents: gathered.snapshot.agents,
    index,
    possibleAgents,
    books: () => sources.shares.read(current, imagined, roles),
    isServedFirst: (group) => servedFirst().has(group),
    hasReclaim: hasReclaim(roles),
    hasGuarantees: hasGuarantees(roles),
    keepingRoom: workloads.keepingRoom(),
    // A workload that keeps losing and reclaiming room is in a *contest*, which protects it a while.
    contestOf(work) {
      const workload = workloads.get(work.jobKey ?? frameworkKeyOf((work as TaskView).pod));
      return workload && contestIn(workload.records);
    },
    // `quota` applies once the ending tasks are gone, and `quotaNow` while they still run.
    quota: readsQuota ? quotaAt(afterEndOf(ending, gathered)) : undefined,
    quotaNow: readsQuota ? quotaAt(gathered) : undefined,
    cluster: allocation.cluster(),
    refusedBy: (jobUid) => refusalsOf(tasksOf(jobUid), clock.nowMs()),
    podSlots: { left: (agent) => slotsLeft(world, agent, allocation.lastFigures(agent)?.ledger) },
    offers: allocation.offers().map((offer) => withoutHeldRoom(offer, requests)),
  });
  const order = new VictimOrder(forecast, roles, standingsIn(sources), refusals.wasRefused);
  const gated = () => world.pods.byIndex('unboundGuest', 'gated');
  const budgets = new Budgets(world.budgets.list(), refusals.answers, gated);
  for (const task of ending) expectEnd({ forecast, order, budgets }, task);
  const entered = enterHolds(forecast, requests, {
    world,
    workloads,
    accumulated: holds.accumulated,
  });
  return { forecast, order, budgets, ...entered };
}

/** Returns the tasks that count as gone: terminating tasks and victims, if they can really end. */
function endingTasks(
  { world, index }: Pick<PreemptionSources, 'world' | 'index'>,
  { snapshot }: GatheredSnapshot,
  requests: readonly HoldRequest[],
  nowMs: number,
): readonly TaskView[] {
  // An old task stays if its successor needs victims, because the successor needs its quota.
  return leavingTasks(world, nowMs)
    .filter((task) => !(isReplaced(task.pod) && successorOf(task).needsVictims))
    .concat(requests.flatMap((request) => request.victims))
    .filter((task) => isReachable(agentsById(snapshot.agents).get(task.agent)))
    .filter((task) => !isStuckTerminating(task.pod, nowMs))
    .filter((task) => index.stockOn(task.agent).tasks.includes(task));
}

/** Returns the terminating tasks that are not stuck, and either end soon or were preempted. */
export function leavingTasks({ pods }: World, nowMs: number): readonly TaskView[] {
  return pods.byIndex(TERMINATING, TERMINATING).flatMap((pod) => {
    const { deletionTimestamp, annotations } = pod.metadata;
    const isSoon =
      (timeOf(deletionTimestamp) ?? 0) - nowMs <= MAX_WAIT_MS ||
      annotations?.[ANNOTATION.preemptedBy] !== undefined;
    return (isSoon && !isStuckTerminating(pod, nowMs) && chargedTaskOf(pod)) || [];
  });
}

/**
 * Returns the snapshot for the time after these tasks have ended. The quota that is set aside for a
 * successor (`promises.starts`) overlaps with that of the old task that it `replaces`. Once that task
 * is gone, a successor without a hold must count in full, or its quota would seem free.
 */
function afterEndOf(tasks: readonly TaskView[], gathered: GatheredSnapshot): GatheredSnapshot {
  const { snapshot, promises } = gathered;
  if (!promises?.starts.some(({ replaces }) => replaces.length > 0)) return gathered;
  const ends = new Set(tasks.map(({ jobKey, agent }) => `${jobKey} ${agent}`));
  const held = new Set(holdsIn(snapshot).map((of) => `${of.heldFor} ${of.holder?.instance}`));
  const starts = promises.starts.map((start) => {
    const oldTaskEnds = start.replaces.some(({ agent }) => ends.has(`${start.jobKey} ${agent}`));
    const hasHold = held.has(`${start.jobKey} ${start.instance}`);
    return oldTaskEnds && !hasHold ? { ...start, replaces: [] } : start;
  });
  return { ...gathered, promises: { ...promises, starts } };
}

/** The forecast has a task for each hold, so an offer of held room must not count it again. */
function withoutHeldRoom(offer: Offer, requests: readonly HoldRequest[]): RescindableOffer {
  if (isEmpty(offer.fromHold)) return { ...offer, kind: 'offer' };
  const own = requests.filter((of) => of.framework === offer.framework && of.agent === offer.agent);
  const held = min(offer.fromHold, resourcesOf(own));
  return {
    ...offer,
    kind: 'offer',
    resources: subtract(offer.resources, held),
    reserved: subtract(offer.reserved, held),
  };
}

/** Returns the quota that tasks use, without holds and offers. `roles` may be those of a what-if question. */
function quotaOfTasks(
  index: PreemptionSources['index'],
  gathered: GatheredSnapshot,
  roles: readonly RoleSpec[],
  requests: readonly HoldRequest[],
): QuotaUse {
  const { agents, sums, roles: actual } = gathered.snapshot;
  // The running sums track preemptible tasks and tiers only while the real roles need them.
  const features = [hasReclaim, countsPreemptible, hasTierLimits];
  const areSumsUsable = sums && features.every((isUsedBy) => isUsedBy(roles) === isUsedBy(actual));
  const ofTasks = areSumsUsable
    ? sums.withoutHolds()
    : { agents, roles, frameworks: [], filters: [], allocations: index.condensed(agents) };
  // The forecast has a task for each hold that covers its whole instance. If that task is a successor,
  // quota is also set aside for it, and it must not count twice.
  const inForecast = new Set(requests.filter(isWhole).map(holdKey));
  const ledger = ledgerWithoutHolds(gathered).filter(
    ({ jobKey, instance }) =>
      instance === undefined || !inForecast.has(holdKey({ jobKey, instance })),
  );
  return { ...quotaUseOf(ofTasks, ledger), roles };
}
