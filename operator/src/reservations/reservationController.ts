import { equalJson } from '../../../common/model/hash.ts';
import { type AgentId, agentId } from '../../../common/model/ids.ts';
import { lazy, withGetters } from '../../../common/model/memo.ts';
import { type Resources, subtract, sumOf } from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import { RESERVATIONS, type ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import {
  formatResources,
  gpuConflictMessage,
  hasGpuConflict,
} from '../../../common/schema/quantity.ts';
import { specsByPath } from '../allocator/quotaCheck.ts';
import type { AgentFacts } from '../allocator/types.ts';
import {
  attributesOf,
  isNodeReady,
  nodeBacking,
  nodeCapacity,
  nodeFault,
} from '../capacity/agents.ts';
import { formatWithZeros } from '../capacity/amountsInStatus.ts';
import { type Ledger, ledgerOf } from '../capacity/ledger.ts';
import { roleTableOf, unknownRole } from '../capacity/roleTable.ts';
import type { GatheredSnapshot } from '../capacity/snapshot.ts';
import { taintsOf } from '../capacity/taintsOf.ts';
import { quotaLedgerAt } from '../placement/clusterFigures.ts';
import { quotaUseOf } from '../placement/quotaUse.ts';
import { type Channel, type Controller, ownKey, watch } from '../runtime/controller.ts';
import { rememberFor } from '../runtime/rememberFor.ts';
import { type ConditionValue } from '../runtime/rules/conditions.ts';
import { withMainCondition } from '../runtime/rules/progressConditions.ts';
import { writeStatus } from '../runtime/statusWriter.ts';
import type { World } from '../runtime/world.ts';
import { timeOf } from '../tasks/podTimes.ts';
import type { AssumedBindings } from './assumedBindings.ts';
import type { BindAgent, Binding } from './binding.ts';
import { bindReservations } from './bindReservations.ts';
import { explainSuspension } from './explainBinding.ts';
import { reservesResources } from './operationRecords.ts';
import { reservedByAgent } from './reservedByAgent.ts';
import { reservedShares } from './reservedShares.ts';
import { usedByReservation } from './reservedUse.ts';
import { isVolume, volumeSize } from './volumeObjects.ts';

interface AgentUses {
  get(agent: AgentId): { readonly ledger: Ledger; readonly facts?: AgentFacts } | undefined;
}

export interface ReservationOptions {
  readonly world: World;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly bindings: AssumedBindings;
  /** Returns the current use of each agent. No reservation is bound to held room. */
  readonly agents: () => AgentUses;
  readonly suspensions: {
    /** Returns the part in effect of each Reservation that is suspended on the agent. */
    on(agent: string): ReadonlyMap<string, Resources> | undefined;
    readonly changes: Channel;
  };
  /** Read only if there is a Quota. */
  readonly snapshot: () => GatheredSnapshot;
  /** Returns the agents on which maintenance windows block new tasks. */
  readonly inMaintenance: () => ReadonlySet<string>;
  /** Returns the agents whose nodes may be down. */
  readonly suspects: () => ReadonlySet<string>;
}

/** How long one calculation of all bindings is reused. */
const FIGURES_MS = 500;
/** Reconcile intervals for a bound reservation, and for a reservation that waits for an agent. */
const REFRESH_MS = 15_000;
const WAITING_MS = 5_000;
/** Maximum number of reconciles per second. With many reservations, the intervals grow. */
const RECONCILES_PER_SECOND = 20;
/** Maximum number of missing agents listed in a status. */
const MAX_MISSING = 1_000;

/**
 * Binds Reservation objects to agents. Each binding is stored in the object's status, so that it
 * survives a restart.
 */
export function createReservationController(options: ReservationOptions): Controller {
  const { world } = options;
  const figures = rememberFor(options.clock, FIGURES_MS, () => gather(options));
  return {
    name: 'reservation',
    watches: [
      watch(world.reservations, ownKey),
      watch(options.suspensions.changes, (name) => [name]),
    ],
    async reconcile(name) {
      const reservation = world.reservations.get({ name });
      if (reservation === undefined || world.reservations.isUnreadable({ name }))
        return { kind: 'awaitChange' };
      let view = figures();
      // A new or changed binding is decided from current data. The cached view is only used to
      // refresh the usage in the status.
      const isNew = !isAsBound(reservation, view.bindings.get(name));
      if (isNew) view = gather(options);
      const binding = view.bindings.get(name);
      if (binding === undefined) return { kind: 'awaitChange' };
      if (isNew) options.bindings.assume(reservation, binding);
      await writeBinding(options, reservation, binding, view.used);
      const isBound = binding.reason === 'Bound' || binding.reason === 'Expired';
      const paceMs = (world.reservations.size / RECONCILES_PER_SECOND) * 1000;
      return {
        kind: 'requeueAfter',
        delayMs: Math.max(isBound ? REFRESH_MS : WAITING_MS, paceMs),
      };
    },
  };
}

interface BindingsAndUsage {
  readonly bindings: ReadonlyMap<string, Binding>;
  /** Resources that tasks use from each reservation. */
  readonly used: ReadonlyMap<string, Resources>;
}

/** Calculates the bindings and the usage of all reservations. */
function gather(options: ReservationOptions): BindingsAndUsage {
  const uses = options.agents();
  const reserved = reservedByAgent(options.world.reservations.list());
  const tasks = [...reserved.keys()].flatMap((name) => uses.get(agentId(name))?.ledger.tasks ?? []);
  return {
    bindings: bindingsNow(options, uses),
    used: usedByReservation(reserved, tasks),
  };
}

/** True when the status matches the binding for the current spec. */
function isAsBound({ metadata, status }: ReservationObject, binding: Binding | undefined): boolean {
  return (
    binding !== undefined &&
    status?.observedGeneration === metadata.generation &&
    equalJson(status?.agents, binding.agents) &&
    equalJson(status?.resources, formatResources(binding.resources)) &&
    [binding.reason, 'RoleNotFound', 'AwaitingQuota'].includes(
      status?.conditions?.find((condition) => condition.type === 'Ready')?.reason ?? '',
    )
  );
}

function bindingsNow(options: ReservationOptions, uses: AgentUses): ReadonlyMap<string, Binding> {
  const gathered = options.world.quotas.size === 0 ? undefined : options.snapshot();
  return bindReservations({
    reservations: options.bindings
      .list()
      .filter(reservesResources)
      .filter(
        (reservation) =>
          isVolume(reservation) || reservation.metadata.deletionTimestamp === undefined,
      ),
    agents: bindAgents(options, uses),
    nowMs: options.clock.nowMs(),
    quota: gathered && quotaUseOf(gathered.snapshot, quotaLedgerAt(gathered)),
  });
}

function bindAgents(options: ReservationOptions, uses: AgentUses): readonly BindAgent[] {
  const { world } = options;
  const [maintained, suspects] = [options.inMaintenance(), options.suspects()];
  return world.nodes.list().map((node) => {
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
  });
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

async function writeBinding(
  options: ReservationOptions,
  reservation: ReservationObject,
  binding: Binding,
  used: ReadonlyMap<string, Resources>,
): Promise<void> {
  const { world, kube, clock } = options;
  const { spec, metadata } = reservation;
  const generation = metadata.generation ?? 0;
  const madeAtMs = timeOf(metadata.creationTimestamp) ?? clock.nowMs();
  const { ttlSeconds } = spec;
  const suspended = binding.agents.filter((agent) =>
    options.suspensions.on(agent)?.has(metadata.name),
  );
  const { reason, message } = explainSuspension(binding, openAmong(options, suspended));
  const isBound = reason === 'Bound';
  const ready: ConditionValue = {
    type: 'Ready',
    status: isBound ? 'True' : 'False',
    reason,
    message: [
      message,
      ...(hasGpuConflict(spec.resources)
        ? [gpuConflictMessage('spec.resources', 'the larger applies')]
        : []),
      ...exceededLimits(options, reservation),
    ].join('; '),
  };
  await writeStatus<ReservationObject>(kube, RESERVATIONS, reservation, {
    ...(ttlSeconds === undefined ? {} : { expiresAt: isoTime(madeAtMs + ttlSeconds * 1000) }),
    observedGeneration: generation,
    agents: [...binding.agents],
    ...(binding.missing.length === 0 ? {} : { missing: missingIn(binding) }),
    ...(suspended.length === 0 ? {} : { suspended }),
    resources: formatResources(binding.resources),
    wanted: binding.wanted,
    boundCount: binding.agents.length,
    allocated: formatWithZeros(binding.resources, used.get(metadata.name) ?? {}),
    conditions: withMainCondition(
      reservation.status?.conditions,
      (isBound ? unknownRole(world.roles.list(), spec.role) : undefined) ?? ready,
      { kind: 'Reservation', generation, nowIso: isoTime(clock.nowMs()) },
    ),
  });
}

function openAmong({ world, inMaintenance }: ReservationOptions, agents: readonly string[]) {
  const maintained = lazy(inMaintenance);
  return agents.filter((name) => {
    const node = world.nodes.get({ name });
    return node && nodeBacking(node, world.agents.get({ name }), maintained().has(name)) !== 'none';
  });
}

/** Describes the limits of the reservation's role, and of the roles above, that it helps to exceed. */
function exceededLimits(
  options: ReservationOptions,
  { metadata, spec }: ReservationObject,
): readonly string[] {
  const { world } = options;
  const specs = specsByPath(roleTableOf(world.roles.list(), world.quotas.list()).specs);
  return pathAndAncestors(spec.role)
    .flatMap((path) => [
      ...reservedShares(options, path, specs.get(path)?.limits ?? {}),
      ...(specs.get(path)?.pools ?? []).flatMap(({ name, limits }) =>
        reservedShares(options, path, limits, name),
      ),
    ])
    .filter(
      ({ isAboveLimit, reservations }) => isAboveLimit && reservations.includes(metadata.name),
    )
    .map(({ message }) => message);
}

const missingIn = ({ missing }: Binding): { name: string; since: string }[] =>
  missing.slice(0, MAX_MISSING).map(({ name, sinceMs }) => ({ name, since: isoTime(sinceMs) }));
