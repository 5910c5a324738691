import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import type { World } from '../../runtime/world.ts';
import { isLeaving, type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { revisionOf } from '../holds/storedReplacements.ts';
import type { Lines } from './lines.ts';

interface Sources {
  readonly world: World;
  readonly allocation: Pick<AllocationState, 'agent'>;
  readonly lines: Lines;
}

/**
 * Returns the agent of each live task of the group's job that is about to be replaced: it is
 * stopping, has another revision than the group, or its agent is being drained.
 */
export function gatherOutgoing(
  { world, allocation, lines }: Sources,
  group: TaskGroup,
): readonly AgentId[] {
  const demand = lines.of(group.jobKey).find((line) => line.group === group)?.demands[0];
  const revision = revisionOf({ metadata: { name: '', labels: group.placement?.labels ?? {} } });
  const isOutdated = ({ pod, templateHash }: TaskView): boolean =>
    pod.guest ? revisionOf(pod) !== revision : templateHash !== demand?.templateHash;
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
