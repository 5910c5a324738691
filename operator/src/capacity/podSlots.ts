import type { AgentId } from '../../../common/model/ids.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import { parseCount } from '../../../common/schema/quantity.ts';
import type { World } from '../runtime/world.ts';
import type { Ledger } from './ledger.ts';

/** How many Pods the kubelet of a node accepts. */
export const podLimitOf = ({ status }: Node): number =>
  parseCount(status?.allocatable?.['pods']) ?? Number.POSITIVE_INFINITY;

/** Returns how many more Pods an agent accepts beside those in the ledger. */
export function slotsLeft(
  { nodes }: Pick<World, 'nodes'>,
  agent: AgentId,
  ledger: Pick<Ledger, 'podCount'> | undefined,
): number {
  const node = nodes.get({ name: agent });
  const limit = node === undefined ? Number.POSITIVE_INFINITY : podLimitOf(node);
  return limit - (ledger?.podCount.get(agent) ?? 0);
}
