import { amountOf, subtract, sumOf } from '../../../common/model/resources.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../common/schema/podRequests.ts';
import { isNodeReady, nodeCapacity } from '../../../operator/src/capacity/agents.ts';
import { occupiedAgentOf } from '../../../operator/src/capacity/ledger.ts';
import { sharedCountsOf } from '../../../operator/src/placement/gather/seenCluster.ts';
import type { Recount } from './recount.ts';

/** Recounts the free GPUs of each topology domain. */
export const recountDomainRoom: Recount =
  ({ world }) =>
  ({ hasPodChange }) => {
    const { room } = sharedCountsOf(world);
    if (room === undefined || !hasPodChange) return undefined;
    const { nodes, pods, topologyLevels = [] } = world;
    const freeOn = (node: Node): number => {
      if (!isNodeReady(node) || node.spec?.unschedulable) return 0;
      const used = pods.list().filter((pod) => occupiedAgentOf(pod) === node.metadata.name);
      return amountOf(subtract(nodeCapacity(node), sumOf(used.map(podRequests))), 'gpus');
    };
    const pathOf = ({ metadata }: Node) => topologyLevels.map((key) => metadata.labels?.[key]);
    const labelled = nodes.list().filter((node) => pathOf(node).some(Boolean));
    for (const at of topologyLevels.keys()) {
      const domainOf = (node: Node) =>
        pathOf(node)
          .slice(0, topologyLevels.length - at)
          .join();
      for (const [name, members] of Map.groupBy(labelled, domainOf)) {
        const free = members.reduce((sum, node) => sum + freeOn(node), 0);
        if (members.some(({ metadata }) => room.rankOf(metadata.name, 'gpus')[at] !== free))
          return `the free GPUs of domain ${name} differ`;
      }
    }
    return undefined;
  };
