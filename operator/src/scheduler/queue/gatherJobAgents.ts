import type { AgentId } from '../../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { attributesOf } from '../../capacity/agents.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import type { GangInput } from '../../placement/gangStarts.ts';
import type { MatchInput } from '../../placement/matcher.ts';
import { refusalsOf } from '../../placement/refusals.ts';
import type { World } from '../../runtime/world.ts';
import { usesDevices } from '../../sharing/taskClasses.ts';
import { kubeletAnswerOf } from '../../tasks/kubeletAnswer.ts';
import { isLeaving, type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { revisionOf } from '../holds/storedReplacements.ts';

/**
 * After a pause of its devices, an agent gets one task *on trial*. The next task waits until the
 * kubelet has accepted or rejected that one, but no longer than this.
 */
const MAX_TRIAL_MS = 5_000;

/**
 * Returns the lookups by which the scheduler chooses agents. Each reads the caches when it is called.
 * `launching` has the tasks whose Pods are still being created.
 */
export function gatherJobAgents(
  { nodes, agents, pods }: World,
  launching: ReadonlyMap<string, { readonly task: PendingTask; readonly agent: AgentId }>,
  nowMs: number,
): Pick<MatchInput, 'attributesOf' | 'agentsOfJob' | 'refusedBy' | 'awaitsKubelet'> &
  Pick<GangInput, 'hasStayingTask'> {
  const tasksOf = (jobUid: string) => pods.byIndex('jobUid', jobUid).map(taskViewOf);
  const isOnTrial = (task: TaskView): boolean =>
    usesDevices(task) && !kubeletAnswerOf(task.pod) && nowMs < task.createdAtMs + MAX_TRIAL_MS;
  return {
    attributesOf(name) {
      const node = nodes.get({ name });
      return node === undefined ? {} : attributesOf(node, agents.get({ name }));
    },
    agentsOfJob(jobUid) {
      const tasks = tasksOf(jobUid);
      const seen = new Set(tasks.map((task) => task.pod.metadata.name));
      const notCached = [...launching.values()].filter(
        ({ task }) => task.group.jobUid === jobUid && !seen.has(task.podName),
      );
      return [...tasks.filter((task) => !task.terminal), ...notCached].map(({ agent }) => agent);
    },
    hasStayingTask: (jobUid) =>
      tasksOf(jobUid).some((task) => !task.terminal && !isLeaving(task)) ||
      [...launching.values()].some(({ task }) => task.group.jobUid === jobUid),
    awaitsKubelet: (agent) =>
      [...launching.values()].some(
        (launch) => launch.agent === agent && usesDevices(launch.task.group),
      ) || pods.byIndex('node', agent).map(taskViewOf).some(isOnTrial),
    refusedBy: (jobUid) => refusalsOf(tasksOf(jobUid), nowMs),
  };
}

/**
 * Returns the agent of each live task of the group's job that is about to be replaced: it is
 * stopping, is a guest of another revision, or its agent is being drained. An outdated task of a
 * job is not listed, because its successor keeps its agent.
 */
export function gatherOutgoing(
  world: World,
  allocation: Pick<AllocationState, 'agent'>,
  group: TaskGroup,
): readonly AgentId[] {
  const revision = revisionOf({ metadata: { name: '', labels: group.placement?.labels ?? {} } });
  const isOutdated = ({ pod }: TaskView): boolean =>
    pod.guest !== undefined && revisionOf(pod) !== revision;
  const isDrained = ({ agent: name }: TaskView): boolean => {
    const node = world.nodes.get({ name });
    const reason = node && allocation.agent(node).agent.unschedulableReason;
    return reason === 'NodeCordoned' || reason === 'InMaintenance';
  };
  return world.pods
    .byIndex('jobUid', group.jobUid)
    .map(taskViewOf)
    .filter((task) => !task.terminal && (isLeaving(task) || isOutdated(task) || isDrained(task)))
    .map(({ agent }) => agent);
}
