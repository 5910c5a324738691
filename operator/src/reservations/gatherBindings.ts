import { type AgentId, agentId } from '../../../common/model/ids.ts';
import { lazy, withGetters } from '../../../common/model/memo.ts';
import { type Resources, subtract, sumOf } from '../../../common/model/resources.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import type { AgentFacts } from '../allocator/types.ts';
import { attributesOf, isNodeReady, nodeCapacity, nodeFault } from '../capacity/agents.ts';
import { type Ledger, ledgerOf } from '../capacity/ledger.ts';
import type { GatheredSnapshot } from '../capacity/snapshot.ts';
import { taintsOf } from '../capacity/taintsOf.ts';
import { quotaLedgerAt } from '../placement/clusterFigures.ts';
import { type QuotaUse, quotaUseOf } from '../placement/quotaUse.ts';
import type { World } from '../runtime/world.ts';
import type { AssumedBindings, Decision } from './assumedBindings.ts';
import { type BindAgent, bindableAmong } from './binding.ts';
import { bindReservations } from './bindReservations.ts';
import type { FormerBinding } from './standingBindings.ts';
import { volumeSize } from './volumeObjects.ts';

interface AgentUses {
  get(agent: AgentId): { readonly ledger: Ledger; readonly facts?: AgentFacts } | undefined;
}

export interface BindSources {
  readonly world: World;
  readonly clock: Clock;
  readonly bindings: AssumedBindings;
  /** Returns the current use of each agent. No reservation is bound to held room. */
  readonly agents: () => AgentUses;
  /** Read only if there is a Quota. */
  readonly snapshot: () => GatheredSnapshot;
  /** Returns the agents on which maintenance windows block new tasks. */
  readonly inMaintenance: () => ReadonlySet<string>;
  /** Returns the agents whose nodes may be down. */
  readonly suspects: () => ReadonlySet<string>;
}

/** Decides the bindings of all reservations from the present state. */
export function gatherBindings(
  options: BindSources,
  uses: AgentUses,
  formerOf?: FormerBinding,
): Decision {
  const quota = gatherQuotaUse(options);
  return bindReservations({
    reservations: bindableAmong(options.bindings.list()),
    agents: options.world.nodes.list().map(bindAgentReader(options, uses)),
    nowMs: options.clock.nowMs(),
    quota,
    formerOf,
  });
}

export function gatherQuotaUse({ world, snapshot }: BindSources): QuotaUse | undefined {
  const gathered = world.quotas.size === 0 ? undefined : snapshot();
  return gathered && quotaUseOf(gathered.snapshot, quotaLedgerAt(gathered));
}

export function bindAgentReader(options: BindSources, uses: AgentUses): (node: Node) => BindAgent {
  const { world } = options;
  const [maintained, suspects] = [options.inMaintenance(), options.suspects()];
  return (node) => {
    const { name } = node.metadata;
    const agent = world.agents.get({ name });
    const fault = nodeFault(node, agent);
    const known = {
      name,
      labels: attributesOf(node, agent),
      closed:
        closingFault(node, fault) ??
        (maintained.has(name) ? 'InMaintenance' : undefined) ??
        (suspects.has(name) ? 'AgentSuspect' : undefined),
      isTainted: fault === 'NodeTainted',
      total: nodeCapacity(node),
    };
    // Only the agents that a reservation considers have their tasks read.
    const use = lazy(() => useOf(world, uses.get(agentId(name))));
    return withGetters(known, { taken: () => use().taken, reservedUse: () => use().reservedUse });
  };
}

function useOf(world: World, use: ReturnType<AgentUses['get']>) {
  const { ledger = ledgerOf([], []), facts } = use ?? {};
  const tasks = [ledger.tasks, ...ledger.lost.values()].flat();
  const holds = facts?.allocations.filter(({ kind }) => kind === 'hold') ?? [];
  return {
    taken: sumOf([
      ...ledger.foreign.values(),
      ...holds.map((hold) => hold.resources),
      // Only the part of a task's resources that is not charged to reservations counts as
      // unreserved usage.
      ...tasks.map((task) => subtract(task.resources, task.reserved)),
    ]),
    reservedUse: tasks.map((task) => ({
      role: task.role,
      resources: subtract(task.reserved, heldInVolumes(world, task.volumes)),
    })),
  };
}

/**
 * Returns the fault for which a node takes no new reservation. A taint that dedicates the node is
 * no such fault, because the role's tasks may tolerate it. Kubernetes' own taints report trouble.
 */
function closingFault(node: Node, fault: string | undefined): string | undefined {
  if (!isNodeReady(node)) return 'NodeNotReady';
  if (fault !== 'NodeTainted') return fault;
  const isInTrouble = taintsOf(node).some(({ key }) => key.startsWith('node.kubernetes.io/'));
  return isInTrouble ? fault : undefined;
}

/** Returns the disk held in these volumes. That disk cannot be refined. */
const heldInVolumes = (world: World, names: readonly string[]): Resources =>
  sumOf(
    names.flatMap((name): readonly Resources[] => {
      const volume = world.reservations.get({ name });
      return volume === undefined || volume.spec.volume?.shared === true
        ? []
        : [volumeSize(volume)];
    }),
  );
