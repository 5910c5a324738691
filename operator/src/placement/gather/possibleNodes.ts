// Says which nodes a task group could use, whatever runs on them now. `isPossibleNode` asks whether a
// node could ever run a task, and `gatherOpenNodes` whether it would accept one now if it had room.

import { isPausedFor } from '../../../../common/model/devicePause.ts';
import { isWritten, type TaskGroup } from '../../../../common/model/job.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { fits, subtract } from '../../../../common/model/resources.ts';
import type { Node } from '../../../../common/schema/kubeObjects.ts';
import { attributesOf, nodeCapacity, nodeFault } from '../../capacity/agents.ts';
import type { World } from '../../runtime/world.ts';
import { brokenConstraint } from '../constraints.ts';
import { groupPlacement } from '../groupPlacement.ts';
import { nodeFaultFor } from '../podRules/placementRules.ts';
import { seenNodeOf } from './seenCluster.ts';

type Sources = Pick<World, 'nodes' | 'agents'>;

export const poolOfNode = (node: Node): string => poolOf(node.status).name;

/** Returns the present pool of an agent; undefined if there is no such node. */
export function poolOfAgent({ nodes }: Pick<World, 'nodes'>, name: string): string | undefined {
  const node = nodes.get({ name });
  return node && poolOfNode(node);
}

/**
 * Whether a task of the group could run on the node if that were empty and healthy. Rules that
 * depend on other Pods do not count, and neither do device claims.
 */
export function isPossibleNode({ agents }: Sources, group: TaskGroup, node: Node): boolean {
  const seen = seenNodeOf(node);
  const taints = seen.taints.filter(({ key }) => !key.startsWith('node.kubernetes.io/'));
  if (!fits(subtract(group.resources, group.devices ?? {}), nodeCapacity(node))) return false;
  if (nodeFaultFor(groupPlacement(group), { ...seen, taints }) !== undefined) return false;
  // Only the user's own constraints, and those that tie the task to a volume, will still apply later.
  const lasting = group.constraints.filter(
    (rule) => isWritten(rule) || (rule.claim !== undefined && rule.operator === 'In'),
  );
  return (
    lasting.length === 0 ||
    !brokenConstraint(lasting, attributesOf(node, agents.get(node.metadata)))
  );
}

/** Returns the pools in which a task of the group could run, each with one such node. */
export function possiblePools(world: Sources, group: TaskGroup): ReadonlyMap<string, Node> {
  const pools = new Map<string, Node>();
  for (const node of world.nodes.list())
    if (!pools.has(poolOfNode(node)) && isPossibleNode(world, group, node))
      pools.set(poolOfNode(node), node);
  return pools;
}

/** True if the group's selectors, tolerations and constraints allow the node. */
export const allowsNode = (
  { agents }: Pick<World, 'agents'>,
  group: TaskGroup,
  node: Node,
): boolean =>
  !nodeFaultFor(groupPlacement(group), seenNodeOf(node)) &&
  !brokenConstraint(group.constraints, attributesOf(node, agents.get(node.metadata)));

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
