import { agentId } from '../../../common/model/ids.ts';
import { isWritten, type TaskGroup } from '../../../common/model/job.ts';
import { amountOf, type Resources } from '../../../common/model/resources.ts';
import { attributesOf, nodeCapacity } from '../capacity/agents.ts';
import { brokenConstraint } from '../placement/constraints.ts';
import { CachedCluster } from '../placement/gather/seenCluster.ts';
import { groupPlacement } from '../placement/groupPlacement.ts';
import { nodeFaultFor } from '../placement/podRules/placementRules.ts';
import { type EmptyAgent, roomWhenEmpty } from '../placement/roomWhenEmpty.ts';
import type { World } from '../runtime/world.ts';

/**
 * Returns how many members of a gang the empty cluster could hold, up to the gang's minimum.
 * Undefined if no agent has the topology key.
 * Does not: consider taints, the health of nodes or the requests of other Pods, which may change at
 * any moment.
 */
export function gatherGangRoom(
  world: Pick<World, 'nodes' | 'agents' | 'pods' | 'namespaces'>,
  group: TaskGroup,
  nodes = world.nodes.list(),
): number | undefined {
  const { minCount = 0, topologyKey = 'hostname' } = group.gang ?? {};
  const placement = groupPlacement(group);
  const constraints = group.constraints.filter((rule) => isWritten(rule) && !rule.ofGang);
  let isKeyFound = group.gang?.topologyKey === undefined;
  function* allowedAgents(): Generator<EmptyAgent> {
    for (const node of nodes) {
      const { name, labels = {} } = node.metadata;
      const attributes = attributesOf(node, world.agents.get({ name }));
      if (attributes[topologyKey] === undefined) continue;
      isKeyFound = true;
      if (brokenConstraint(constraints, attributes, () => 0) !== undefined) continue;
      if (nodeFaultFor(placement, { name, labels, taints: [] }) !== undefined) continue;
      yield { id: agentId(name), total: nodeCapacity(node), attributes };
    }
  }
  const room = roomWhenEmpty(
    allowedAgents(),
    { ...group, constraints, resources: sizeOnNodes(world, group) },
    { cluster: new CachedCluster(world, () => []), enough: minCount, readsPods: true },
  );
  return isKeyFound ? room : undefined;
}

/** Leaves out the resources that device claims may provide instead of the nodes. */
function sizeOnNodes(
  { nodes }: Pick<World, 'nodes'>,
  { resources, constraints }: TaskGroup,
): Resources {
  const hasDevices = constraints.some(({ devices }) => devices !== undefined);
  const isOnNodes = (name: string): boolean =>
    name === 'cpus' ||
    name === 'mem' ||
    (!hasDevices && nodes.list().some((node) => amountOf(nodeCapacity(node), name) > 0));
  return Object.fromEntries(Object.entries(resources).filter(([name]) => isOnNodes(name)));
}
