import type { AgentId } from '../../../common/model/ids.ts';
import type { PendingTask } from '../../../common/model/job.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import { parseCount } from '../../../common/schema/quantity.ts';
import type { World } from '../runtime/world.ts';
import { type CapacityHold, holdKey } from './capacityHold.ts';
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
export class PodPlaces {
  readonly #world: Pick<World, 'nodes' | 'pods'>;
  readonly #assumedOn: (agent: AgentId) => readonly Pod[];
  readonly #left = new Map<AgentId, number>();

  /** `assumedOn`: Pods being created on an agent. */
  constructor(world: Pick<World, 'nodes' | 'pods'>, assumedOn: (agent: AgentId) => readonly Pod[]) {
    this.#world = world;
    this.#assumedOn = assumedOn;
  }

  left(agent: AgentId): number {
    const known = this.#left.get(agent);
    if (known !== undefined) return known;
    const here = ledgerOf(this.#world.pods.byIndex('node', agent), this.#assumedOn(agent));
    const left = slotsLeft(this.#world, agent, here);
    this.#left.set(agent, left);
    return left;
  }

  take(agent: AgentId): void {
    this.#left.set(agent, this.left(agent) - 1);
  }
}

/**
 * Takes the slot of each usable hold whose task is not among `pending`: its job may learn only later
 * that the old task has ended. Placement itself keeps the slots of pending tasks.
 */
export function besideHolds(
  places: Pick<PodPlaces, 'left'>,
  holds: readonly CapacityHold[],
  pending: readonly PendingTask[],
): Pick<PodPlaces, 'left'> {
  if (holds.length === 0) return places;
  const keys = new Set(
    pending.map(({ group: { jobKey }, instance }) => holdKey({ jobKey, instance })),
  );
  const others = holds.filter((hold) => !hold.isPremature && !keys.has(holdKey(hold)));
  const heldOn = Map.groupBy(others, ({ agent }) => agent);
  return { left: (agent) => places.left(agent) - (heldOn.get(agent)?.length ?? 0) };
}
