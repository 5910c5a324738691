import type { Node, Pod } from '../../common/schema/kubeObjects.ts';
import type { OutstandingOffer } from '../../operator/src/allocator/offerBook.ts';
import type {
  AgentReservation,
  AllocationCount,
  AllocatorAgent,
  AllocatorFramework,
  OfferFilter,
} from '../../operator/src/allocator/types.ts';
import { allocatorAgentOf } from '../../operator/src/capacity/agents.ts';
import type { Hold } from '../../operator/src/capacity/hold.ts';
import { type Ledger, ledgerOf } from '../../operator/src/capacity/ledger.ts';
import { roleTableOf } from '../../operator/src/capacity/roleTable.ts';
import {
  allocationsOn,
  type GatheredSnapshot,
  openHolds,
} from '../../operator/src/capacity/snapshot.ts';
import type { World } from '../../operator/src/runtime/world.ts';

export interface SnapshotInput {
  readonly world: World;
  /** Pods being created. */
  readonly assumed: readonly Pod[];
  readonly offers: Iterable<OutstandingOffer>;
  readonly holds: readonly Hold[];
  readonly reservations: ReadonlyMap<string, readonly AgentReservation[]>;
  /** Agents on which maintenance windows block new tasks. */
  readonly inMaintenance: ReadonlySet<string>;
  readonly frameworks: readonly AllocatorFramework[];
  readonly filters: readonly OfferFilter[];
  readonly counts: readonly AllocationCount[];
  readonly nowMs: number;
}

/** Builds from all objects the snapshot that `AgentCache` keeps up to date. */
export function gatherSnapshot(input: SnapshotInput): GatheredSnapshot {
  const { world } = input;
  const ledger = ledgerOf(world.pods.list(), input.assumed);
  const agents = world.nodes.list().map((node) => agentOf(input, node, ledger));
  const roles = roleTableOf(world.roles.list(), world.quotas.list()).specs;
  const { offers, reservations } = input;
  const holds = openHolds(input.holds, ledger.tasks);
  const allocations = allocationsOn({ tasks: ledger.tasks, offers, holds, reservations });
  return {
    ledger,
    snapshot: {
      agents,
      roles,
      frameworks: input.frameworks,
      allocations,
      filters: input.filters,
      counts: input.counts,
    },
  };
}

function agentOf(input: SnapshotInput, node: Node, ledger: Ledger): AllocatorAgent {
  const { name } = node.metadata;
  return allocatorAgentOf({
    node,
    agent: input.world.agents.get({ name }),
    ledger,
    reservations: input.reservations.get(name) ?? [],
    inMaintenance: input.inMaintenance.has(name),
    nowMs: input.nowMs,
  });
}
