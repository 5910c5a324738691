import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { entryOf, lazy } from '../../../../common/model/memo.ts';
import { sumOf } from '../../../../common/model/resources.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { ShareTree } from '../../allocator/shareTree.ts';
import { gatherRoles } from '../../capacity/namespaceRoles.ts';
import type { UsageHistory } from '../../capacity/usageHistory.ts';
import type { JobShares } from '../../placement/jobOrder.ts';
import type { World } from '../../runtime/world.ts';
import { quorumsOfWaiting, type Stake, serviceOf, stakeOf } from '../../tasks/essential.ts';
import { chargedTaskOf, type TaskView } from '../../tasks/taskView.ts';
import type { WorkloadSources } from '../records/preemptionRecords.ts';
import { ownerTermsOf } from '../workload.ts';

export interface JobShareSources extends WorkloadSources, Pick<JobShares, 'isDrained'> {
  readonly shareTree: (pool?: string) => ShareTree;
  readonly jobUse: Pick<UsageHistory['jobs'], 'held' | 'average'>;
}

type Launch = { readonly task: PendingTask };

/**
 * Returns functions that look up how much of the cluster each job uses. Roles with `jobOrder: fair`
 * sort their jobs by this use. The use includes the job's tasks in `launching`, whose Pods are not
 * in the cache yet.
 */
export function gatherJobShares(
  { world, workloads, shareTree, jobUse, isDrained }: JobShareSources,
  launching: ReadonlyMap<string, Launch>,
): JobShares {
  const roleOf = gatherRoles(world);
  const lacked = new Map<TaskGroup, number>();
  const byJob = lazy(() => Map.groupBy(launching.values(), ({ task }) => task.group.jobUid));
  return {
    lackedBy: (group) =>
      entryOf(lacked, group, () => countLacked({ world, workloads }, group, launching)),
    isDrained,
    total: shareTree().total,
    isFair: (role) => roleOf.get(role)?.spec.jobOrder === 'fair',
    heldBy(jobUid) {
      const coming = byJob().get(jobUid) ?? [];
      const amounts = coming.flatMap(({ task: { group } }) => [group.resources, group.revocable]);
      return sumOf([jobUse.held(jobUid), ...amounts]);
    },
    averageOf: (jobUid) => jobUse.average(jobUid),
  };
}

function stayingTaskOf(pod: Pod): TaskView | undefined {
  const task = chargedTaskOf(pod);
  return task?.terminal || task?.deleting || pod.guest?.isWaiting ? undefined : task;
}

/** Returns the tasks of a service that have a node, and stay. `service` is a result of `serviceOf`. */
export const liveTasksOf = ({ pods }: World, service: string): readonly TaskView[] =>
  [...pods.byIndex('guestOwner', service), ...pods.byIndex('jobUid', service)].flatMap(
    (pod) => stayingTaskOf(pod) ?? [],
  );

/**
 * Returns how many more live or launching tasks the group's service needs before a further one is
 * spare. That many of its waiting tasks are essential. Reads the Pods, because the index of tasks is
 * only as new as the last pass.
 */
function countLacked(
  { world: { pods }, workloads }: WorkloadSources,
  group: TaskGroup,
  launching: ReadonlyMap<string, Launch>,
): number {
  const key = serviceOf(group);
  const workload = workloads.get(group.jobKey);
  if (key === undefined || workload === undefined) return 0;
  const terms = ownerTermsOf(workload);
  const wantedWith = (stake: Partial<Stake>): number =>
    Math.max(...quorumsOfWaiting(group, key, { ...stake, terms }).map((quorum) => quorum.wanted));
  let wanted = wantedWith({});
  const live = new Set<string>();
  for (const pod of pods.byIndex(group.service ? 'guestOwner' : 'jobUid', key)) {
    const task = stayingTaskOf(pod);
    if (task === undefined) continue;
    // A running Pod may show requirements of the service that the waiting group does not.
    if (live.size === 0) wanted = wantedWith(stakeOf(task, terms));
    live.add(pod.metadata.name);
    if (live.size >= wanted) return 0;
  }
  for (const { task } of launching.values())
    if (serviceOf(task.group) === key) live.add(task.podName);
  return wanted - live.size;
}
