import { overlaps, resourcesOf, subtract, sumOf } from '../../../../common/model/resources.ts';
import { nodeCapacity } from '../../capacity/agents.ts';
import { ledgerOf } from '../../capacity/ledger.ts';
import type { World } from '../../runtime/world.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { HoldRequest } from './holdBook.ts';

/**
 * True if a guest that is placed but not bound would take room that is held for a successor. That
 * happens if a Pod outside Mezzo has taken the free room that the guest was given. The guest then
 * no longer fits beside the successors and the staying Pods of its node, and must give way.
 */
export function takesKeptRoom(
  { nodes, pods }: Pick<World, 'nodes' | 'pods'>,
  requests: readonly HoldRequest[],
  guest: TaskView,
): boolean {
  const node = nodes.get({ name: guest.agent });
  const successorHolds = requests.filter(
    ({ agent, purpose }) => agent === guest.agent && purpose.takesOver !== undefined,
  );
  const isSuccessor = successorHolds.some(
    ({ jobKey, instance }) => jobKey === guest.jobKey && instance === guest.instance,
  );
  if (node === undefined || isSuccessor) return false;
  // The guest is added below, and the room of a hold's victims counts as part of that hold.
  const leftOut = [guest, ...successorHolds.flatMap(({ victims }) => victims)];
  const uids = new Set(leftOut.map(({ pod }) => pod.metadata.uid));
  const staying = pods
    .byIndex('node', guest.agent)
    .filter(({ metadata }) => !metadata.deletionTimestamp && !uids.has(metadata.uid));
  const { tasks, foreign } = ledgerOf(staying, []);
  const used = sumOf([resourcesOf([guest, ...tasks, ...successorHolds]), ...foreign.values()]);
  // The node is overbooked in a resource that the guest needs.
  return overlaps(guest.resources, subtract(used, nodeCapacity(node)));
}
