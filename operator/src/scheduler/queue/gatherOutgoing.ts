import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import type { World } from '../../runtime/world.ts';
import { isLeaving, type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { revisionOf } from '../holds/storedReplacements.ts';

interface Sources {
  readonly world: World;
  readonly allocation: Pick<AllocationState, 'agent'>;
}

/**
 * Returns the agent of each live task of the group's job that is about to be replaced: it is
 * stopping, is a guest of another revision, or its agent is being drained. An outdated task of a
 * job is not listed, because its successor keeps its agent.
 */
export function gatherOutgoing(
  { world, allocation }: Sources,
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
