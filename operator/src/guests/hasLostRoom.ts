import { fits, subtract, sumOf } from '../../../common/model/resources.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { nodeCapacity } from '../capacity/agents.ts';
import { ledgerOf } from '../capacity/ledger.ts';
import type { World } from '../runtime/world.ts';
import { hasNode } from '../tasks/agentOfPod.ts';
import { taskViewOf } from '../tasks/taskView.ts';

/** True if the Pods that are bound to the agent of a placed guest leave too little for it. */
export function hasLostRoom({ nodes, pods }: Pick<World, 'nodes' | 'pods'>, placed: Pod): boolean {
  const { agent, resources } = taskViewOf(placed);
  const node = nodes.get({ name: agent });
  if (node === undefined) return false;
  const { tasks, foreign } = ledgerOf(pods.byIndex('node', agent).filter(hasNode), []);
  const used = sumOf([...tasks.map((task) => task.resources), ...foreign.values()]);
  return !fits(resources, subtract(nodeCapacity(node), used));
}
