import type { PendingTask } from '../../../../common/model/job.ts';
import { isEmpty, sizeKey } from '../../../../common/model/resources.ts';
import { holdKey, holdKeyFor, servesInstance } from '../../capacity/hold.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import { poolOfAgentOrDefault } from '../../capacity/poolBook.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { clusterFigures, ledgerWithoutHolds } from '../../placement/clusterFigures.ts';
import { gatherSimulation } from '../../placement/gather/gatherSimulation.ts';
import { byUrgency } from '../../placement/jobOrder.ts';
import { quotaUseOf, withTask } from '../../placement/quotaChecks.ts';
import type { World } from '../../runtime/world.ts';
import { agentOfPod } from '../../tasks/agentOfPod.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import type { FrameworkWorkloads } from '../frameworks/frameworkWorkloads.ts';
import type { Holds } from '../holds/holds.ts';
import type { PreemptionAnswers } from '../passes/preemptionController.ts';
import type { WorkloadScheduler } from '../queue/workloadScheduler.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import type { AdmittedWorkloads } from './admittedWorkloads.ts';
import type { AskingOrder } from './askingOrder.ts';
import { decideHeldRoom } from './decideHeldRoom.ts';
import { type Applicant, decideNodeDemand, type NodeDemand } from './decideNodeDemand.ts';
import type { PerAgentRoom } from './perAgentRoom.ts';
import type { PlaceholderSettings } from './rules/placeholderPod.ts';

export interface DemandSources extends Pick<SchedulerTools, 'world' | 'clock'> {
  readonly allocation: Pick<AllocationState, 'cluster' | 'podSlots'>;
  readonly holds: Pick<Holds, 'requests'>;
  readonly preemption: Pick<PreemptionAnswers, 'obstacles' | 'poolWaits'>;
  readonly frameworks: Pick<FrameworkWorkloads, 'demands' | 'awaitsDemand'>;
  readonly admitted: AdmittedWorkloads;
  readonly scheduler: Pick<WorkloadScheduler, 'heldUpdates'>;
  readonly askingOrder: Pick<AskingOrder, 'rankOf'>;
  readonly perAgentRoom: PerAgentRoom;
}

/**
 * Returns the tasks for which new nodes are needed. They come from three kinds of *applicant*:
 * workloads with waiting tasks, updates that cannot place their successors, and frameworks.
 *
 * `decideNodeDemand` drops the tasks that limits would block anyway. `perAgentRoom` enlarges the
 * rest by what jobs that run on every node will take. `decideHeldRoom` adds placeholders to fill
 * the room that only looks free. With `isManagedOnly`, only guests apply.
 */
export function gatherNodeDemand(
  sources: DemandSources,
  waiting: readonly PendingTask[],
  { maxPods, isManagedOnly }: PlaceholderSettings,
): readonly NodeDemand[] {
  const { world, clock, allocation, holds, admitted } = sources;
  const held = new Map(
    holds
      .requests()
      .filter(servesInstance)
      .map((hold) => [holdKey(hold), hold.agent]),
  );
  const heldOn = (task: PendingTask) => held.get(holdKeyFor(task));
  const hasHold = (task: PendingTask) => heldOn(task) !== undefined;
  const rankOf = ({ demands }: Applicant) =>
    sources.askingOrder.rankOf(demands[0]?.group.jobKey ?? '');
  // `isAdmitted` is false if the API server refuses the Pods in a dry run, and undefined before.
  const mayApply = (task: PendingTask) =>
    !hasHold(task) && admitted.isAdmitted(task.group.jobKey) !== false;
  const applicants = [
    ...workloadApplicants(sources, waiting.filter(mayApply)),
    ...(isManagedOnly ? [] : [...updateApplicants(sources), ...frameworkApplicants(sources, held)]),
  ].sort((left, right) => rankOf(left) - rankOf(right));
  if (applicants.length === 0) return [];
  const { obstacles, poolWaits } = sources.preemption;
  const gathered = obstacles.refresh().snapshot();
  // Remove the holds, or a waiting task with a hold would count twice against its role's limits.
  const snapshot = gathered.snapshot.sums?.withoutHolds() ?? {
    ...gathered.snapshot,
    allocations: gathered.snapshot.allocations.filter(({ kind }) => kind === 'task'),
  };
  // The quota that is set aside, except for holds: their tasks are added to `quota` here.
  const kept = ledgerWithoutHolds(gathered);
  const quota = waiting
    .filter(hasHold)
    .reduce(
      (use, task) => withTask(use, { ...task.group, agent: heldOn(task) }, 1),
      quotaUseOf(snapshot, kept),
    );
  const { roomOn } = clusterFigures(snapshot);
  const state = {
    world,
    snapshot,
    kept,
    nowMs: clock.nowMs(),
    cluster: allocation.cluster(),
    podSlots: allocation.podSlots(),
  };
  const demands = decideNodeDemand(applicants, {
    quota,
    maxPods,
    nowMs: state.nowMs,
    choicesOf: (group) => poolWaits.catalog.choicesOf(group),
  });
  return decideHeldRoom(sources.perAgentRoom.addTo(demands, state), {
    // Extra placeholders would buy nodes for idle guarantees, which no autoscaler does without Mezzo.
    maxPods: isManagedOnly ? 0 : maxPods,
    agents: snapshot.agents,
    hasNoAgent: (group) => obstacles.obstacleOf(group) === 'agents',
    free: new Map(snapshot.agents.map((agent) => [agent.id, roomOn(agent).resources])),
    simulate: ({ role, jobUid }) =>
      gatherSimulation({ ...state, role, tasks: placedTasks(world, jobUid) }),
  });
}

const placedTasks = (world: World, jobUid: string) =>
  world.pods
    .byIndex('jobUid', jobUid)
    .filter((pod) => agentOfPod(pod) !== undefined && !hasEnded(pod))
    .map(taskViewOf);

function workloadApplicants(
  { world, admitted }: DemandSources,
  waiting: readonly PendingTask[],
): readonly Applicant[] {
  const byJob = Map.groupBy(waiting.toSorted(byUrgency), ({ group }) => group.jobKey);
  return Array.from(byJob, ([key, tasks]) => {
    const { jobUid, gang } = (tasks[0] as PendingTask).group;
    const live = placedTasks(world, jobUid).length;
    // The members of a part must ask the same pool.
    const alike = Map.groupBy(tasks, ({ group }) =>
      gang?.choosesPool ? `${group.gang?.part} ${sizeKey(group.resources)}` : group,
    );
    return {
      demands: Array.from(alike.values(), (own) => ({
        group: (own[0] as PendingTask).group,
        count: own.length,
        hasLiveTasks: live > 0,
        sinceMs: own[0]?.sinceMs,
      })),
      charges: admitted.chargesOf(key),
      minimum: Math.max(1, (gang?.minCount ?? 1) - live),
    };
  });
}

/**
 * Returns the successors for which updates find no room. They are not among the pending tasks,
 * because an update does not stop the old task until the successor has room.
 */
const updateApplicants = ({ scheduler, world }: DemandSources): readonly Applicant[] =>
  Array.from(scheduler.heldUpdates.values(), (successors) => ({
    demands: successors.map((successor) => ({
      ...successor,
      replacedIn: poolOfAgentOrDefault(world.nodes, successor.replacedOn),
      count: 1,
      hasLiveTasks: true,
    })),
    charges: [],
    minimum: 1,
  }));

/**
 * Returns the requested tasks that have no held room, and that a new node could serve. There are none
 * while a new leader still `awaitsDemand`, because even an idle framework then seems to want a task.
 */
const frameworkApplicants = (
  { frameworks }: DemandSources,
  held: ReadonlyMap<string, unknown>,
): readonly Applicant[] =>
  Array.from(frameworks.awaitsDemand() ? [] : frameworks.demands.values(), ({ lines }) =>
    lines
      .filter(({ need, group }) => !group.offer?.isGuess && !need.agent && isEmpty(need.revocable))
      .map(({ group, tasks }) => ({
        group,
        count: tasks.filter(({ instance }) => !held.has(holdKeyFor({ group, instance }))).length,
      }))
      .filter(({ count }) => count > 0),
  )
    .filter((demands) => demands.length > 0)
    .map((demands) => ({ demands, charges: [], minimum: 1 }));
