import { agentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { type Resources, subtract, sumOf } from '../../../../common/model/resources.ts';
import type { Node } from '../../../../common/schema/kubeObjects.ts';
import { isNodeReady, nodeCapacity } from '../../capacity/agents.ts';
import { occupiedAgentOf } from '../../capacity/ledger.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import { AllocationState } from '../../offers/allocationState.ts';
import { allowsNode, gatherOpenNodes } from '../../placement/gather/openNodes.ts';
import { seenNodeOf } from '../../placement/gather/seenCluster.ts';
import type { World } from '../../runtime/world.ts';
import type { Site } from './decideGround.ts';

export interface SiteSources {
  readonly world: World;
  readonly allocation: Pick<AllocationState, 'records'>;
  readonly inMaintenance: () => ReadonlySet<string>;
}

/** Such a kubelet still starts some Pods, for example the one that sets up the node's network. */
const reportsNotReady = ({ spec }: Node): boolean =>
  spec?.taints?.some(
    ({ key, effect }) => key === 'node.kubernetes.io/not-ready' && effect === 'NoSchedule',
  ) === true;

/** Returns a site for each node. The Pods and the ledger of a node are read only when needed. */
export function gatherSites({ world, allocation, inMaintenance }: SiteSources): readonly Site[] {
  const isOpen = gatherOpenNodes(world, inMaintenance);
  const records = lazy(() => allocation.records());
  return world.nodes.list().map((node) => {
    const [name, capacity] = [agentId(node.metadata.name), nodeCapacity(node)];
    const allowsUnready = (group: TaskGroup): boolean =>
      reportsNotReady(node) &&
      allowsNode(world, group, node) &&
      !world.agents.get({ name })?.spec?.freeze &&
      !inMaintenance().has(name) &&
      records().get(name)?.facts.agent?.suspendedReservations === undefined;
    const keptFrom = (group: TaskGroup): Resources => {
      const { agent, allocations = [] } = records().get(name)?.facts ?? {};
      if (agent === undefined || !(isOpen(name, group) || allowsUnready(group))) return capacity;
      const { task: tasks = [], hold: holds = [] } = Object.groupBy(
        allocations,
        ({ kind }) => kind,
      );
      const others = holds.filter(({ heldFor }) => heldFor !== group.jobKey);
      const free = subtract(agent.total, sumOf(tasks.map(({ resources }) => resources)));
      return subtract(free, roomFor(agent, group.role, [...tasks, ...others]).resources);
    };
    return {
      node: seenNodeOf(node),
      capacity,
      pods: lazy(() => world.pods.byIndex('node', name).filter(occupiedAgentOf)),
      allows: (group) => isNodeReady(node) && allowsNode(world, group, node),
      allowsUnready,
      keptFrom,
    };
  });
}
