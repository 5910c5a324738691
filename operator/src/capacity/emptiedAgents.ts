import { memoize } from '../../../common/model/memo.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import type { MaintenanceWindowObject } from '../../../common/schema/mezzoKinds.ts';
import type { World } from '../runtime/world.ts';
import { CORDONED, taintsOf } from './taintsOf.ts';

/** Returns the agents that a maintenance window is draining, unless it ignores the jobs' SLAs. */
export function emptiedBy({ spec, status }: MaintenanceWindowObject): readonly string[] {
  if (status?.phase !== 'Active' || spec.slaPolicy === 'Ignore') return [];
  return (status.agents ?? []).filter(({ state }) => state === 'Draining').map(({ name }) => name);
}

/** The same for all windows. Every job reconcile calls this, so it is cached until a window changes. */
export const emptiedAgents = (world: Pick<World, 'maintenanceWindows'>): ReadonlySet<string> =>
  emptiedByAny(world.maintenanceWindows.list());

const emptiedByAny = memoize(
  (windows: readonly MaintenanceWindowObject[]) => new Set(windows.flatMap(emptiedBy)),
);

/** The taints that kubectl, Cluster Autoscaler and Karpenter set before they evict Pods. */
const DRAIN_TAINTS: ReadonlySet<string> = new Set([
  CORDONED.key,
  'ToBeDeletedByClusterAutoscaler',
  'karpenter.sh/disrupted',
]);

/** True for a node that another client may be draining. Kubernetes shows no other sign of that. */
export const isCordoned = (node: Node): boolean =>
  taintsOf(node).some(({ key }) => DRAIN_TAINTS.has(key));
