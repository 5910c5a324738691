import { shortHash } from '../../../../common/model/hash.ts';
import { objectNameFor } from '../../../../common/model/objectName.ts';
import {
  add,
  amountOf,
  type Resources,
  shortfall,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import { ok, type Result } from '../../../../common/model/result.ts';
import { printable, roleFault } from '../../../../common/schema/mesos/framework.ts';
import type {
  OperatorCallOf,
  OperatorResource,
} from '../../../../common/schema/mesos/operatorCall.ts';
import { amountFromScalar } from '../../../../common/schema/mesos/resource.ts';
import { RESERVATIONS } from '../../../../common/schema/mezzoKinds.ts';
import { formatResources, mesosNameOf } from '../../../../common/schema/quantity.ts';
import { onSeveralAgents } from '../../reservations/planOperation.ts';
import { BUCKETS, type ClusterView, type ViewedAgent } from '../state/types.ts';
import { creation, refuseAs } from './planning.ts';
import type { CallPlan, CallRefusal, PlannedWrite } from './types.ts';

/**
 * RESERVE_RESOURCES and UNRESERVE_RESOURCES on Reservation objects. Source: Mesos
 * `src/master/validation.cpp`, `reserve`.
 */

interface WantedReservation {
  readonly role: string;
  readonly principal: string | undefined;
  readonly labels: { readonly [key: string]: string };
  readonly resources: Resources;
}

const NO_AGENT = 'No agent found with specified ID';

export function decideReserve(
  body: OperatorCallOf<'RESERVE_RESOURCES'>['body'],
  view: ClusterView,
  principal: string,
): CallPlan {
  const agent = view.agents.find((candidate) => candidate.id === body.agent_id.value);
  if (agent === undefined) return refuseAs('badRequest', NO_AGENT);
  if (body.source.length > 0)
    return refuseAs(
      'notImplemented',
      "'source' is not supported: unreserve first, then reserve for the other role",
    );
  const read = readAll(body.resources, 'RESERVE');
  if (!read.ok) return read;
  for (const reservation of read.value)
    if (reservation.principal !== undefined && reservation.principal !== principal)
      return refuseAs(
        'badRequest',
        `Invalid RESERVE operation: the principal '${printable(reservation.principal)}' of the reservation is not the caller, '${principal}'`,
      );
  const wanted = sumOf(read.value.map((reservation) => reservation.resources));
  const missing = shortfall(wanted, freeOn(agent, view));
  if (Object.keys(missing).length > 0)
    return refuseAs(
      'conflict',
      `Agent '${agent.id}' lacks unreserved free resources: it needs ${text(missing)} more`,
    );
  const names = new Set(
    view.agents.flatMap((viewedAgent) => reservationsOf(viewedAgent).map((each) => each.name)),
  );
  return ok(
    read.value.map((reservation) => reservationCreation(reservation, agent.id, principal, names)),
  );
}

const reservationsOf = (agent: ViewedAgent): ViewedAgent['reservations'] => [
  ...agent.reservations,
  ...agent.pendingReservations.filter(
    (pending) => !agent.reservations.some((bound) => bound.name === pending.name),
  ),
];

/**
 * Returns the agent's free, unreserved resources. Offered resources count as free, because those
 * offers are rescinded.
 */
function freeOn(agent: ViewedAgent, view: ClusterView): Resources {
  const held = view.tasks
    .filter((task) => task.agent === agent.id && BUCKETS[task.state] !== 'completed')
    .map((task) => subtract(task.resources, task.reserved));
  const reserved = reservationsOf(agent).map((reservation) => reservation.resources);
  return subtract(agent.total.resources, sumOf([...held, ...reserved]));
}

function reservationCreation(
  { role, labels, resources }: WantedReservation,
  agent: string,
  principal: string,
  names: Set<string>,
): PlannedWrite {
  const key = JSON.stringify([agent, role, labels, resources]);
  let name = '';
  for (let copy = 0; name === '' || names.has(name); copy += 1)
    name = objectNameFor(`${role.slice(0, 30)}-${shortHash(`${key}#${copy}`, 10)}`);
  names.add(name);
  return creation(RESERVATIONS, name, {
    role,
    agent,
    resources: formatResources(resources),
    principal,
    ...(Object.keys(labels).length === 0 ? {} : { labels }),
  });
}

export function decideUnreserve(
  body: OperatorCallOf<'UNRESERVE_RESOURCES'>['body'],
  view: ClusterView,
): CallPlan {
  const agent = view.agents.find((candidate) => candidate.id === body.agent_id.value);
  if (agent === undefined) return refuseAs('badRequest', NO_AGENT);
  const read = readAll(body.resources, 'UNRESERVE');
  if (!read.ok) return read;
  const writes: PlannedWrite[] = [];
  for (const { role, resources } of read.value) {
    const ofRole = reservationsOf(agent).filter((reservation) => reservation.role === role);
    const mine = ofRole.filter((reservation) => reservation.volume === undefined);
    const inUse = inUseBy(role, agent, view);
    // Destroyed volumes no longer use disk, even if their folder still exists.
    const inVolumes = sumOf(
      ofRole
        .filter(
          (reservation) =>
            reservation.volume !== undefined && view.reservations?.has(reservation.name) !== false,
        )
        .map((reservation) => reservation.wanted),
    );
    const total = sumOf(mine.map((reservation) => reservation.wanted));
    const missing = shortfall(resources, total);
    if (Object.keys(missing).length > 0)
      return refuseAs(
        'badRequest',
        `Invalid UNRESERVE operation: role '${role}' has ${text(total)} reserved on agent '${agent.id}', which lacks ${text(missing)}`,
      );
    const tooMuch = shortfall(add(resources, inUse), total);
    if (Object.keys(tooMuch).length > 0)
      return refuseAs(
        'conflict',
        `Tasks of role '${role}' use part of these reserved resources on agent '${agent.id}': ${text(tooMuch)}; stop them first, or unreserve less`,
      );
    // Volumes use only disk, so they can block unreserving disk, but no other resource.
    const beyondVolumes = onlyRequested(
      resources,
      shortfall(add(resources, add(inUse, inVolumes)), total),
    );
    if (Object.keys(beyondVolumes).length > 0)
      return refuseAs(
        'conflict',
        `Persistent volumes of role '${role}' use part of these reserved resources on agent '${agent.id}': ${text(beyondVolumes)}; destroy them first, or unreserve less`,
      );
    const released = release(mine, resources, agent.id);
    if (!released.ok) return released;
    writes.push(...released.value);
  }
  return ok(writes);
}

/** Filters `amounts` to the resources that appear in `names`. */
const onlyRequested = (names: Resources, amounts: Resources): Resources =>
  Object.fromEntries(Object.entries(amounts).filter(([name]) => names[name] !== undefined));

/** Reserved resources that a role's tasks use on an agent, excluding persistent volumes. */
function inUseBy(role: string, agent: ViewedAgent, view: ClusterView): Resources {
  const tasks = view.tasks.filter(
    (task) => task.agent === agent.id && task.role === role && BUCKETS[task.state] !== 'completed',
  );
  return sumOf(
    tasks.map(({ reserved, volumes }) => {
      const held = agent.reservations.filter((reservation) => volumes.includes(reservation.name));
      return subtract(reserved, sumOf(held.map((reservation) => reservation.wanted)));
    }),
  );
}

/** Reduces reservations by `amounts`, one after the other. */
function release(
  reservations: ViewedAgent['reservations'],
  amounts: Resources,
  agent: string,
): Result<readonly PlannedWrite[], CallRefusal> {
  const writes: PlannedWrite[] = [];
  let left = amounts;
  for (const { name, wanted: resources, hereOnly } of reservations) {
    const rest = subtract(resources, left);
    const taken = subtract(resources, rest);
    if (Object.keys(taken).length === 0) continue;
    if (!hereOnly) return refuseAs('conflict', `Agent '${agent}': ${onSeveralAgents(name)}`);
    left = subtract(left, taken);
    if (Object.keys(rest).length === 0) writes.push({ verb: 'delete', ref: RESERVATIONS, name });
    else {
      const gone = Object.keys(resources).filter((resource) => amountOf(rest, resource) === 0);
      const kept = {
        ...Object.fromEntries(gone.map((resource) => [resource, null])),
        ...formatResources(rest),
      };
      writes.push({ verb: 'patch', ref: RESERVATIONS, name, patch: { spec: { resources: kept } } });
    }
  }
  return ok(writes);
}

function readAll(
  list: readonly OperatorResource[],
  operation: string,
): Result<readonly WantedReservation[], CallRefusal> {
  if (list.length === 0)
    return refuseAs('badRequest', `Invalid ${operation} operation: 'resources' is empty`);
  const groups = new Map<string, WantedReservation>();
  for (const resource of list) {
    const read = readOne(resource);
    if (typeof read === 'string')
      return refuseAs(
        'badRequest',
        `Invalid ${operation} operation: '${printable(resource.name)}' ${read}`,
      );
    const key = JSON.stringify([read.role, read.principal, read.labels]);
    const before = groups.get(key)?.resources ?? {};
    groups.set(key, { ...read, resources: add(before, read.resources) });
  }
  return ok([...groups.values()]);
}

/**
 * Parses a resource with its reservation, in the current format (a stack) or the deprecated format
 * (`role`). Returns a string on error.
 */
function readOne(resource: OperatorResource): WantedReservation | string {
  if (resource.revocable !== undefined) return 'is revocable and cannot be reserved';
  if (resource.disk !== undefined)
    return 'has a volume; use CREATE_VOLUMES or DESTROY_VOLUMES for volumes';
  if (resource.scalar === undefined) return 'must be a scalar';
  const amount = amountFromScalar(resource.name, resource.scalar.value);
  if (amount === undefined || amount === 0) return 'must be a number above 0';
  if (resource.reservations.length > 1)
    return 'has refined reservations; create a Reservation object with spec.parent instead';
  const [stacked] = resource.reservations;
  const info = stacked ?? resource.reservation;
  const role = stacked?.role ?? resource.role;
  if (role === undefined || role === '*') return 'has no role to reserve for';
  const fault = roleFault(role);
  if (fault !== undefined) return `has an invalid role: ${fault}`;
  if (info?.type === 'STATIC') return 'is reserved statically, which cannot be changed at run time';
  const labels = Object.fromEntries(
    (info?.labels?.labels ?? []).map(({ key, value = '' }) => [key, value]),
  );
  return {
    role,
    principal: info?.principal,
    labels,
    resources: { [mesosNameOf(resource.name)]: amount },
  };
}

const text = (of: Resources): string =>
  Object.entries(formatResources(of))
    .map(([name, amount]) => `${name} ${amount}`)
    .join(', ') || 'nothing';
