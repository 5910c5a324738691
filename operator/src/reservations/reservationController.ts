import { equalJson } from '../../../common/model/hash.ts';
import { agentId } from '../../../common/model/ids.ts';
import { lazy } from '../../../common/model/memo.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import { RESERVATIONS, type ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import {
  formatResources,
  gpuConflictMessage,
  hasGpuConflict,
} from '../../../common/schema/quantity.ts';
import { specsByPath } from '../allocator/quotaCheck.ts';
import { nodeBacking } from '../capacity/agents.ts';
import { formatWithZeros } from '../capacity/amountsInStatus.ts';
import { roleTableOf, unknownRole } from '../capacity/roleTable.ts';
import { type Channel, type Controller, ownKey, watch } from '../runtime/controller.ts';
import { rememberFor } from '../runtime/rememberFor.ts';
import { type ConditionValue } from '../runtime/rules/conditions.ts';
import { withMainCondition } from '../runtime/rules/progressConditions.ts';
import { writeStatus } from '../runtime/statusWriter.ts';
import { timeOf } from '../tasks/podTimes.ts';
import type { Binding } from './binding.ts';
import { explainSuspension } from './explainBinding.ts';
import { type BindSources, gatherBindings } from './gatherBindings.ts';
import { missingInStatus } from './missingAgents.ts';
import { reservedByAgent } from './reservedByAgent.ts';
import { reservedShares } from './reservedShares.ts';
import { usedByReservation } from './reservedUse.ts';

export interface ReservationOptions extends BindSources {
  readonly kube: KubeApi;
  readonly suspensions: {
    /** Returns the part in effect of each Reservation that is suspended on the agent. */
    on(agent: string): ReadonlyMap<string, Resources> | undefined;
    readonly changes: Channel;
  };
}

/** How long one calculation of all bindings is reused. */
const FIGURES_MS = 500;
/** Reconcile intervals for a bound reservation, and for a reservation that waits for an agent. */
const REFRESH_MS = 15_000;
const WAITING_MS = 5_000;
/** Maximum number of reconciles per second. With many reservations, the intervals grow. */
const RECONCILES_PER_SECOND = 20;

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
      watch(options.bindings.unwritten, (name) => [name]),
    ],
    async reconcile(name) {
      const reservation = world.reservations.get({ name });
      if (reservation === undefined || world.reservations.isUnreadable({ name }))
        return { kind: 'awaitChange' };
      let view = figures();
      // A new or changed binding is decided from current data. The cached view is only used to
      // refresh the usage in the status.
      const isNew = [reservation, options.bindings.of(reservation)].some(
        (version) => !isAsBound(version, view.bindings.get(name)),
      );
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
    bindings: gatherBindings(options, uses),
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
    ...(binding.missing.length === 0 ? {} : { missing: missingInStatus(binding.missing) }),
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
