import { describeWait } from '../../../common/explain/waits/describeWait.ts';
import { agentId } from '../../../common/model/ids.ts';
import { entryOf, lazy, memoize } from '../../../common/model/memo.ts';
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
import { isAboveLimit, type ReservedShare } from '../capacity/reservedShare.ts';
import { gatherRoleTable, unknownRole } from '../capacity/roleTable.ts';
import { type Channel, type Controller, ownKey, watch } from '../runtime/controller.ts';
import { type ConditionValue } from '../runtime/rules/conditions.ts';
import { stallsAtMs, withMainCondition } from '../runtime/rules/progressConditions.ts';
import { writeStatus } from '../runtime/statusWriter.ts';
import type { WorkResult } from '../runtime/workQueue.ts';
import { timeOf } from '../tasks/podTimes.ts';
import type { AssumedBindings, Decision } from './assumedBindings.ts';
import { type Binding, bindableAmong } from './binding.ts';
import { explainSuspension } from './explainBinding.ts';
import type { BindSources } from './gatherBindings.ts';
import { missingInStatus } from './missingAgents.ts';
import { reservedByAgent } from './reservedByAgent.ts';
import { reservedShares } from './reservedShares.ts';
import { usedByReservation } from './reservedUse.ts';
import type { FormerBinding } from './standingBindings.ts';

export interface ReservationOptions extends BindSources {
  readonly kube: KubeApi;
  /** Decides all bindings, and puts them into effect. Without `formerOf`, none is taken over. */
  readonly bindAll: (formerOf?: FormerBinding) => Decision;
  readonly suspensions: {
    /** Returns the part in effect of each Reservation that is suspended on the agent. */
    on(agent: string): ReadonlyMap<string, Resources> | undefined;
    readonly changes: Channel;
  };
}

/** Intervals between two refreshes of all statuses: while all are bound, and while one waits. */
const REFRESH_MS = 15_000;
const WAITING_MS = 5_000;
/** Maximum average of refreshed statuses per second. With many reservations, the intervals grow. */
const RECONCILES_PER_SECOND = 20;

/** The key whose reconcile decides all bindings. No object can have this name. */
export const ALL_RESERVATIONS = '*';

/**
 * Binds Reservation objects to agents. Each binding is stored in the object's status, so that it
 * survives a restart.
 *
 * Reservations compete for room, so a decision reads all of them. If each made a decision of its
 * own, 1,000 Reservations would cost a million steps. One key therefore decides for all, and the
 * key of a Reservation only writes its status. Changes that arrive together share one decision.
 * Only a refresh searches again for the bindings that stand.
 */
export function createReservationController(options: ReservationOptions): Controller {
  const { world, bindings, clock } = options;
  const figuresAfter = memoize((_decision: Decision) => gatherFigures(options));
  /** The Reservations whose statuses are refreshed after the next decision, even if not due. */
  const outdated = new Set<string>();
  let [refreshedAtMs, intervalMs] = [Number.NEGATIVE_INFINITY, REFRESH_MS];

  function decideAll(): WorkResult {
    if (world.reservations.size === 0) return { kind: 'awaitChange' };
    const nowMs = clock.monotonicMs();
    const isDue = nowMs >= refreshedAtMs + intervalMs;
    const decision = options.bindAll(isDue || outdated.size > 0 ? undefined : bindings.formerOf);
    intervalMs = refreshMsOf(bindings);
    if (isDue) refreshedAtMs = nowMs;
    const names = isDue ? [...decision.keys()] : [...outdated];
    outdated.clear();
    for (const name of names) bindings.unwritten.send(name);
    return { kind: 'requeueAfter', delayMs: Math.max(0, refreshedAtMs + intervalMs - nowMs) };
  }

  return {
    name: 'reservation',
    watches: [
      watch(world.reservations, (event) => {
        if (event.kind === 'deleted') return [];
        return bindings.passOn(event) ? ownKey(event) : [ALL_RESERVATIONS];
      }),
      watch(options.suspensions.changes, (name) => {
        outdated.add(name);
        return [ALL_RESERVATIONS];
      }),
      watch(bindings.unwritten, (name) => [name]),
    ],
    async reconcile(name) {
      if (name === ALL_RESERVATIONS) return decideAll();
      const reservation = world.reservations.get({ name });
      if (reservation === undefined || world.reservations.isUnreadable({ name }))
        return { kind: 'awaitChange' };
      // A version without a decision has asked for one, which queues its key again if need be.
      const binding = bindings.formerOf(reservation);
      if (binding === undefined) return { kind: 'awaitChange' };
      const { status } = await writeBinding(
        options,
        reservation,
        binding,
        figuresAfter(bindings.latest),
      );
      const stallsMs = stallsAtMs('Reservation', status?.conditions);
      return stallsMs === undefined
        ? { kind: 'awaitChange' }
        : { kind: 'requeueAfter', delayMs: stallsMs - clock.nowMs() };
    },
  };
}

function refreshMsOf(bindings: AssumedBindings): number {
  const all = bindableAmong(bindings.list());
  const waits = all.some((each) => {
    const { reason } = bindings.latest.get(each.metadata.name) ?? bindings.formerOf(each) ?? {};
    return reason !== 'Bound' && reason !== 'Expired';
  });
  return Math.max(waits ? WAITING_MS : REFRESH_MS, (all.length / RECONCILES_PER_SECOND) * 1000);
}

/** What the statuses of one decision show beside their bindings. */
interface Figures {
  /** Resources that tasks use from each reservation. */
  readonly used: ReadonlyMap<string, Resources>;
  /** Returns the limits of a role that Reservations alone exceed. */
  readonly exceededIn: (role: string) => readonly ReservedShare[];
}

function gatherFigures(options: ReservationOptions): Figures {
  const [uses, reservations] = [options.agents(), options.bindings.list()];
  const reserved = reservedByAgent(reservations);
  const tasks = [...reserved.keys()].flatMap((name) => uses.get(agentId(name))?.ledger.tasks ?? []);
  const exceeded = new Map<string, readonly ReservedShare[]>();
  const gatherExceeded = (role: string) => {
    const { limits = {}, pools = [] } =
      specsByPath(gatherRoleTable(options.world).specs).get(role) ?? {};
    return [{ name: undefined, limits }, ...pools]
      .flatMap((scope) =>
        reservedShares({ ...options, reservations }, role, scope.limits, scope.name),
      )
      .filter(isAboveLimit);
  };
  return {
    used: usedByReservation(reserved, tasks),
    exceededIn: (role) => entryOf(exceeded, role, () => gatherExceeded(role)),
  };
}

async function writeBinding(
  options: ReservationOptions,
  reservation: ReservationObject,
  binding: Binding,
  { used, exceededIn }: Figures,
): Promise<ReservationObject> {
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
      ...pathAndAncestors(spec.role)
        .flatMap(exceededIn)
        .flatMap((share) =>
          share.reservations.includes(metadata.name) ? describeWait([share]) : [],
        ),
    ].join('; '),
  };
  return await writeStatus<ReservationObject>(kube, RESERVATIONS, reservation, {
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
      (isBound ? unknownRole(gatherRoleTable(world), spec.role) : undefined) ?? ready,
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
