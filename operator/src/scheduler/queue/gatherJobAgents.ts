import type { AgentId } from '../../../../common/model/ids.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import { attributesOf } from '../../capacity/agents.ts';
import type { GangInput } from '../../placement/gangStarts.ts';
import type { MatchInput } from '../../placement/matcher.ts';
import { refusalsOf } from '../../placement/refusals.ts';
import type { World } from '../../runtime/world.ts';
import { isLeaving, taskViewOf } from '../../tasks/taskView.ts';

/**
 * Returns the functions that the scheduler needs to choose agents. They look up an agent's
 * attributes, the agents that run a job's tasks, and the agents that have refused a job's tasks.
 * Each function reads the caches when it is called. `launching` holds the tasks whose Pods are
 * still being created.
 */
export function gatherJobAgents(
  { nodes, agents, pods }: World,
  launching: ReadonlyMap<string, { readonly task: PendingTask; readonly agent: AgentId }>,
  nowMs: number,
): Pick<MatchInput, 'attributesOf' | 'agentsOfJob' | 'refusedBy'> &
  Pick<GangInput, 'hasStayingTask'> {
  const tasksOf = (jobUid: string) => pods.byIndex('jobUid', jobUid).map(taskViewOf);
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
    refusedBy: (jobUid) => refusalsOf(tasksOf(jobUid), nowMs),
  };
}
