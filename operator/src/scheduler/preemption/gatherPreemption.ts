import { JOBS_FRAMEWORK } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { isEmpty, NO_RESOURCES } from '../../../../common/model/resources.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import type { CapacityHold } from '../../capacity/capacityHold.ts';
import { podLimitOf } from '../../capacity/podPlaces.ts';
import type { GatheredSnapshot } from '../../capacity/snapshot.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { keptAt } from '../../placement/clusterFigures.ts';
import { Budgets } from '../../placement/preemption/budgets.ts';
import { isReachable, type PreemptionState } from '../../placement/preemption/candidates.ts';
import { expectEnd } from '../../placement/preemption/decidePreemption.ts';
import { Forecast } from '../../placement/preemption/forecast.ts';
import { type Obstacle, obstacleOn } from '../../placement/preemption/obstacle.ts';
import { isServing, type Standing, VictimOrder } from '../../placement/preemption/victimOrder.ts';
import { type QuotaUse, quotaUseOf } from '../../placement/quotaChecks.ts';
import { refusalsOf } from '../../placement/refusals.ts';
import type { World } from '../../runtime/world.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { chargedTaskOf, type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { isStuckTerminating, TERMINATING } from '../../tasks/terminating.ts';
import type { Claim } from '../claims.ts';
import type { Workloads } from '../workload.ts';

export interface PreemptionSources {
  readonly world: World;
  readonly clock: Clock;
  readonly workloads: Workloads;
  readonly allocation: Pick<AllocationState, 'snapshot' | 'offers' | 'cluster' | 'unspent'>;
  /** All room that is promised: by preemptions, by updates, and after rescinded offers. */
  readonly claims: () => readonly Claim[];
}

export interface GatheredState extends PreemptionState {
  /** The holds whose instance will not be able to start on their agent, with the reason. */
  readonly broken: ReadonlyMap<CapacityHold, Pick<Obstacle, 'code' | 'sentence'>>;
  /** The holds whose instance is within its quota only after the end of other tasks. */
  readonly premature: readonly CapacityHold[];
}

/**
 * Builds the state from which preemptions are decided. Leaving tasks count as gone, and each claim
 * that can still be met counts as a running task.
 * `refused` holds the API server's recent refusals of evictions, by Pod uid.
 */
export function gatherPreemption(
  sources: PreemptionSources,
  refused: ReadonlyMap<string, string>,
): GatheredState {
  const { world, allocation, clock } = sources;
  const gathered = allocation.snapshot();
  const nowMs = clock.nowMs();
  const forecast = forecastOf(sources, gathered);
  const order = new VictimOrder(forecast, gathered.snapshot.roles, standingsIn(sources));
  const state = { forecast, order, budgets: new Budgets(world.budgets.list(), refused) };
  const all = sources.claims();
  const unspent = new Set(allocation.unspent(all.map(({ hold }) => hold)));
  const claims = all.filter(({ hold }) => unspent.has(hold));
  for (const task of [...leavingTasks(world, nowMs), ...claims.flatMap(({ victims }) => victims)])
    if (willEnd(forecast, task, nowMs)) expectEnd(state, task);
  const broken = new Map<CapacityHold, Pick<Obstacle, 'code' | 'sentence'>>();
  const premature: CapacityHold[] = [];
  const groups = new Set<TaskGroup>();
  for (const { hold } of claims) {
    const agent = forecast.agents.get(hold.agent);
    const pending = pendingGroupOf(sources.workloads, hold);
    const obstacle = agent ? pending && obstacleOn(forecast, pending, agent) : AGENT_GONE;
    if (obstacle !== undefined) broken.set(hold, obstacle);
    if (agent === undefined || obstacle !== undefined) continue;
    const group = pending ?? groupOfHold(sources.workloads, hold);
    if (forecast.awaitsQuota(agent, group)) premature.push(hold);
    forecast.place(group, agent);
    groups.add(group);
  }
  for (const group of groups) forecast.forget(group);
  return { ...state, broken, premature };
}

const AGENT_GONE = { code: 'AgentGone', sentence: ['no longer exists'] } as const;

/** Room that a terminating task frees later than this is not waited for. */
const MAX_WAIT_MS = 120_000;

/** Returns the terminating tasks whose room is worth waiting for. */
export function leavingTasks({ pods }: World, nowMs: number): readonly TaskView[] {
  return pods.byIndex(TERMINATING, TERMINATING).flatMap((pod) => {
    const { deletionTimestamp, annotations } = pod.metadata;
    const isSoon =
      (timeOf(deletionTimestamp) ?? 0) - nowMs <= MAX_WAIT_MS ||
      annotations?.[ANNOTATION.preemptedBy] !== undefined;
    return (isSoon && !isStuckTerminating(pod, nowMs) && chargedTaskOf(pod)) || [];
  });
}

const willEnd = (forecast: Forecast, task: TaskView, nowMs: number): boolean =>
  !isStuckTerminating(task.pod, nowMs) &&
  isReachable(forecast.agents.get(task.agent)) &&
  forecast.tasksOn(task.agent).includes(task);

function forecastOf(
  { world, allocation, clock }: PreemptionSources,
  gathered: GatheredSnapshot,
): Forecast {
  const { ledger, snapshot } = gathered;
  const tasksOf = (jobUid: string) => world.pods.byIndex('jobUid', jobUid).map(taskViewOf);
  let byJob: ReadonlyMap<string | undefined, readonly TaskView[]> | undefined;
  return new Forecast({
    agents: snapshot.agents,
    tasks: ledger.tasks,
    quota: quotaOf(gathered, world),
    cluster: allocation.cluster(),
    agentsOfJob(jobUid) {
      byJob ??= Map.groupBy(ledger.tasks, (task) => task.jobUid);
      return byJob.get(jobUid)?.map(({ agent }) => agent) ?? [];
    },
    refusedBy: (jobUid) => refusalsOf(tasksOf(jobUid), clock.nowMs()),
    places: {
      left(agent) {
        const node = world.nodes.get({ name: agent });
        const limit = node === undefined ? Number.POSITIVE_INFINITY : podLimitOf(node);
        return limit - (ledger.podCount.get(agent) ?? 0);
      },
    },
    // The job scheduler answers its offers at once, so they need no rescind.
    offers: allocation
      .offers()
      .filter(({ framework }) => framework !== JOBS_FRAMEWORK)
      .map((offer) => ({ ...offer, kind: 'offer' })),
  });
}

const hasQuota = ({ limits, guarantees, tierLimits }: RoleSpec): boolean =>
  Object.keys(limits).length > 0 || !isEmpty(guarantees) || tierLimits !== undefined;

function quotaOf(gathered: GatheredSnapshot, world: World): QuotaUse | undefined {
  const { snapshot } = gathered;
  if (!snapshot.roles.some(hasQuota)) return undefined;
  const allocations = snapshot.allocations.filter(({ kind }) => kind !== 'hold');
  const isSame = allocations.length === snapshot.allocations.length;
  return quotaUseOf(isSame ? snapshot : { ...snapshot, allocations }, keptAt(gathered, world));
}

/**
 * A changed tier or priority applies at once, even to running tasks. The exception is whether a
 * task is revocable, which is fixed when its Pod is created.
 */
function standingsIn({ world, workloads }: PreemptionSources): (task: TaskView) => Standing {
  const byJob = new Map<string, Standing | undefined>();
  const ofJob = (jobKey: string, jobUid: string): Standing | undefined => {
    const workload = workloads.get(jobKey);
    if (workload?.object.metadata.uid !== jobUid) return undefined;
    const { role, tier, priority, minAvailable = 0 } = workload;
    const serving = () => world.pods.byIndex('jobUid', jobUid).map(taskViewOf).filter(isServing);
    const spare = minAvailable > 0 ? serving().length - minAvailable : Number.POSITIVE_INFINITY;
    return { role, tier, priority, spare };
  };
  return ({ jobKey, jobUid, role, tier, priority }) => {
    let job = jobUid === undefined ? undefined : byJob.get(jobUid);
    if (job === undefined && jobKey !== undefined && jobUid !== undefined && !byJob.has(jobUid)) {
      job = ofJob(jobKey, jobUid);
      byJob.set(jobUid, job);
    }
    if (job === undefined) return { role, tier, priority, spare: Number.POSITIVE_INFINITY };
    const isSame = job.role === role && (job.tier === 'revocable') === (tier === 'revocable');
    const isLent = tier === 'revocable' || job.tier === 'revocable';
    return isSame ? job : { ...job, role, tier: isLent ? tier : job.tier };
  };
}

const pendingGroupOf = (workloads: Workloads, { jobKey, instance }: CapacityHold) =>
  workloads.get(jobKey)?.pending.find(({ task }) => task.instance === instance)?.task.group;

/** Stands in for an instance that is not pending yet, as after a change of the leader. */
function groupOfHold(workloads: Workloads, { jobKey, role, resources }: CapacityHold): TaskGroup {
  const { object, tier = 'preemptible', priority = 0 } = workloads.get(jobKey) ?? {};
  const jobUid = object?.metadata.uid ?? '';
  return {
    jobKey,
    jobUid,
    role,
    tier,
    priority,
    resources,
    revocable: NO_RESOURCES,
    constraints: [],
  };
}
