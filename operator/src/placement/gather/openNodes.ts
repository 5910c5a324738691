import { isPausedFor } from '../../../../common/model/devicePause.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { lazy } from '../../../../common/model/memo.ts';
import type { Node } from '../../../../common/schema/kubeObjects.ts';
import { attributesOf, nodeFault } from '../../capacity/agents.ts';
import type { World } from '../../runtime/world.ts';
import { brokenConstraint } from '../constraints.ts';
import { groupPlacement } from '../groupPlacement.ts';
import { nodeFaultFor } from '../podRules/placementRules.ts';
import { seenNodeOf } from './seenCluster.ts';

/** True if the group's selectors, tolerations and constraints allow the node. */
export const allowsNode = (
  { agents }: Pick<World, 'agents'>,
  group: TaskGroup,
  node: Node,
): boolean =>
  !nodeFaultFor(groupPlacement(group), seenNodeOf(node)) &&
  !brokenConstraint(group.constraints, attributesOf(node, agents.get(node.metadata)), () => 0);

/** Returns a test of whether a group could start on a node now, if the node had room. */
export function gatherOpenNodes(world: World, inMaintenance: () => ReadonlySet<string>) {
  const closed = lazy(inMaintenance);
  return (name: string, group: TaskGroup): boolean => {
    const node = world.nodes.get({ name });
    return (
      node !== undefined &&
      !closed().has(name) &&
      !isPausedFor(node.status?.deviceFaults, group.resources) &&
      !nodeFault(node, world.agents.get({ name }), groupPlacement(group).tolerations) &&
      allowsNode(world, group, node)
    );
  };
}
