import type { AgentId } from '../../../common/model/ids.ts';
import { entryOf } from '../../../common/model/memo.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import { parseCount } from '../../../common/schema/quantity.ts';
import type { World } from '../runtime/world.ts';
import { type Ledger, ledgerOf } from './ledger.ts';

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

/**
 * Tracks how many more Pods each agent accepts. Pod slots are not part of offers, because
 * frameworks know no such resource. Instead, slots are checked and counted when tasks are placed.
 */
export class PodSlots {
  readonly #world: Pick<World, 'nodes' | 'pods'>;
  readonly #assumedOn: (agent: AgentId) => readonly Pod[];
  readonly #left = new Map<AgentId, number>();

  /** `assumedOn`: Pods being created on an agent. */
  constructor(world: Pick<World, 'nodes' | 'pods'>, assumedOn: (agent: AgentId) => readonly Pod[]) {
    this.#world = world;
    this.#assumedOn = assumedOn;
  }

  left(agent: AgentId): number {
    return entryOf(this.#left, agent, () => {
      const here = ledgerOf(this.#world.pods.byIndex('node', agent), this.#assumedOn(agent));
      return slotsLeft(this.#world, agent, here);
    });
  }

  take(agent: AgentId): void {
    this.#left.set(agent, this.left(agent) - 1);
  }
}
