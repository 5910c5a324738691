import { shortHash } from '../../../common/model/hash.ts';
import type { AgentId, FrameworkId, RolePath } from '../../../common/model/ids.ts';
import {
  add,
  equal,
  fits,
  isEmpty,
  min,
  type Resources,
  shortfall,
  subtract,
} from '../../../common/model/resources.ts';
import { isAllocatableTo } from '../../../common/model/rolePaths.ts';
import {
  API_VERSION,
  RESERVATIONS,
  type ReservationObject,
} from '../../../common/schema/mezzoKinds.ts';
import { formatResources, parseResources } from '../../../common/schema/quantity.ts';
import type { ReservedPart } from '../allocator/offerBook.ts';
import type { OperationRecord } from './operationRecords.ts';
import { OPERATION } from './operationRecords.ts';
import { isVolume, type VolumeSource } from './volumeObjects.ts';

/** One level of a reservation, as Mesos's `ReservationInfo`. */
export interface ReservationStep {
  readonly role: string;
  readonly principal?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
}
/** A reservation together with the reservations it refines, outermost first. */
export type ReservationStack = readonly ReservationStep[];

/** RESERVE or UNRESERVE on accepted offers of one agent. */
export interface ReservationOperation {
  readonly kind: 'reserve' | 'unreserve';
  /** Unique name of the operation, which makes it idempotent. */
  readonly operation: string;
  readonly resources: Resources;
  /**
   * For RESERVE, the reservation to create. For UNRESERVE, the reservation whose innermost level is
   * removed.
   */
  readonly stack: ReservationStack;
  /** Set when the operation has an id, so that its outcome must be reported. */
  readonly record?: OperationRecord;
}

/** The remaining resources of accepted offers. */
export interface Offered {
  readonly unreserved: Resources;
  readonly parts: readonly ReservedPart[];
}

/**
 * Reduces a Reservation object's resources to `left`. If nothing is left, a reservation is deleted,
 * and a volume is marked as destroyed. Fails if the object has changed since planning.
 */
export interface ReservationChange {
  readonly object: ReservationObject;
  readonly from: Resources;
  readonly left: Resources;
  /** New sources of a resized volume. */
  readonly sources?: readonly VolumeSource[];
}

export type OperationPlan =
  | {
      readonly kind: 'planned';
      readonly creates: readonly ReservationObject[];
      readonly changes: readonly ReservationChange[];
      readonly offered: Offered;
    }
  | { readonly kind: 'refused'; readonly message: string; readonly isUnknownVolume?: true };

export interface OperationContext {
  readonly framework: FrameworkId;
  readonly agent: AgentId;
  /** Reservations by name, including pending ones. */
  readonly reservations: ReadonlyMap<string, ReservationObject>;
}

/**
 * Maximum number of reservations per agent, because each is stored as an object in the API server.
 */
const MAX_PER_AGENT = 256;

/** Returns the levels of a reservation, outermost first; empty if the reservation is unknown. */
export function stackOf(
  name: string,
  reservations: ReadonlyMap<string, ReservationObject>,
): ReservationStack {
  const steps: ReservationStep[] = [];
  let at = reservations.get(name);
  while (at !== undefined && steps.length < 16) {
    const { role, principal, labels, parent } = at.spec;
    // A volume counts as a level only if its parent reservation is gone.
    if (!isVolume(at) || parent === undefined || !reservations.has(parent))
      steps.unshift({ role, principal, labels });
    at = parent === undefined ? undefined : reservations.get(parent);
  }
  return steps;
}

/**
 * Plans the changes to Reservation objects, and computes the resources that remain in the offers.
 * Object names are derived only from the operation.
 */
export function planOperation(
  offered: Offered,
  operation: ReservationOperation,
  context: OperationContext,
): OperationPlan {
  if (isEmpty(operation.resources)) return refused('the operation has no resources');
  if (operation.stack.length === 0) return refused('the operation has no reservation');
  return operation.kind === 'reserve'
    ? planReserve(offered, operation, context)
    : planUnreserve(offered, operation, context);
}

export const refused = (message: string): OperationPlan => ({ kind: 'refused', message });

function planReserve(
  offered: Offered,
  operation: ReservationOperation,
  context: OperationContext,
): OperationPlan {
  const { stack, resources } = operation;
  const base = stack.slice(0, -1);
  const fault = stackFault(stack) ?? reservationLimitFault(context);
  if (fault !== undefined) return refused(fault);
  if (base.length === 0) {
    if (!fits(resources, offered.unreserved))
      return refused(lacks('unreserved resources', resources, offered.unreserved));
    const made = objectOf(operation, context, resources, undefined, 0);
    const unreserved = subtract(offered.unreserved, resources);
    const parts = [...offered.parts, partOf(made)];
    return {
      kind: 'planned',
      creates: [made],
      changes: [],
      offered: { ...offered, unreserved, parts },
    };
  }
  const drawn = draw(offered, resources, base, context);
  if (drawn.kind === 'short')
    return refused(lacks('the reservation to refine', resources, drawn.has));
  const creates = drawn.taken.map(({ part, amount }, index) =>
    objectOf(operation, context, amount, part.reservationId, index),
  );
  const parts = [...drawn.left, ...creates.map(partOf)];
  return { kind: 'planned', creates, changes: [], offered: { ...offered, parts } };
}

function planUnreserve(
  offered: Offered,
  { stack, resources }: ReservationOperation,
  context: OperationContext,
): OperationPlan {
  const drawn = draw(offered, resources, stack, context);
  if (drawn.kind === 'short') return refused(lacks('that reservation', resources, drawn.has));
  const changes: ReservationChange[] = [];
  let { unreserved } = offered;
  const parts = [...drawn.left];
  for (const { part, amount } of drawn.taken) {
    const object = context.reservations.get(part.reservationId);
    if (object === undefined) return refused(`reservation ${part.reservationId} is gone`);
    if (!isOnOneAgent(object)) return refused(onSeveralAgents(part.reservationId));
    const from = parseResources(object.spec.resources);
    changes.push({ object, from, left: subtract(from, amount) });
    const parent =
      object.spec.parent === undefined ? undefined : context.reservations.get(object.spec.parent);
    if (parent === undefined) unreserved = add(unreserved, amount);
    else parts.push({ ...partOf(parent), resources: amount });
  }
  return { kind: 'planned', creates: [], changes, offered: { unreserved, parts: joined(parts) } };
}

interface DrawResult {
  readonly kind: 'enough';
  readonly taken: readonly { readonly part: ReservedPart; readonly amount: Resources }[];
  readonly left: readonly ReservedPart[];
}

/**
 * Takes amounts from the offer parts that have exactly this stack, in order of reservation name.
 * Never takes from volumes.
 */
export function draw(
  offered: Offered,
  wanted: Resources,
  stack: ReservationStack,
  { reservations }: OperationContext,
): DrawResult | { readonly kind: 'short'; readonly has: Resources } {
  let open = wanted;
  let has: Resources = {};
  const taken: { part: ReservedPart; amount: Resources }[] = [];
  const left: ReservedPart[] = [];
  const ordered = offered.parts.toSorted((first, two) =>
    first.reservationId < two.reservationId ? -1 : 1,
  );
  for (const part of ordered) {
    const isEligible =
      !isVolume(reservations.get(part.reservationId)) &&
      sameStack(stackOf(part.reservationId, reservations), stack);
    const amount = isEligible ? min(open, part.resources) : {};
    if (isEmpty(amount)) {
      left.push(part);
      continue;
    }
    open = subtract(open, amount);
    has = add(has, amount);
    taken.push({ part, amount });
    const rest = subtract(part.resources, amount);
    if (!isEmpty(rest)) left.push({ ...part, resources: rest });
  }
  return isEmpty(open) ? { kind: 'enough', taken, left } : { kind: 'short', has };
}

function objectOf(
  { operation, stack }: ReservationOperation,
  { framework, agent }: OperationContext,
  resources: Resources,
  parent: string | undefined,
  index: number,
): ReservationObject {
  const { role, principal, labels } = stack.at(-1) as ReservationStep;
  const key = `${framework}\n${operation}\n${index}`;
  return {
    apiVersion: API_VERSION,
    kind: RESERVATIONS.kind,
    metadata: {
      name: `fw-${shortHash(key, 10)}`,
      annotations: { [OPERATION]: key.replaceAll('\n', ' ') },
    },
    spec: {
      role,
      agent,
      resources: formatResources(resources),
      ...(principal === undefined ? {} : { principal }),
      ...(labels === undefined || Object.keys(labels).length === 0
        ? {}
        : { labels: { ...labels } }),
      ...(parent === undefined ? {} : { parent }),
    },
  };
}

export const partOf = ({ metadata, spec }: ReservationObject): ReservedPart => ({
  role: spec.role as RolePath,
  reservationId: metadata.name,
  resources: parseResources(spec.resources),
});

export function joined(parts: readonly ReservedPart[]): readonly ReservedPart[] {
  return [...Map.groupBy(parts, (part) => part.reservationId).values()].map((same) => ({
    ...(same[0] as ReservedPart),
    resources: same.map((part) => part.resources).reduce(add),
  }));
}

/**
 * Checks that each level's role is strictly below the previous level's role.
 * Source: Mesos `docs/reservation.md`.
 */
function stackFault(stack: ReservationStack): string | undefined {
  for (const [index, step] of stack.entries()) {
    const above = stack[index - 1]?.role;
    if (above !== undefined && (above === step.role || !isAllocatableTo(above, step.role)))
      return `a reservation for ${step.role} cannot refine one for ${above}: its role must be below ${above}`;
  }
  return undefined;
}

export function reservationLimitFault({
  reservations,
  agent,
}: OperationContext): string | undefined {
  let here = 0;
  for (const reservation of reservations.values()) if (reservation.spec.agent === agent) here += 1;
  return here < MAX_PER_AGENT
    ? undefined
    : `node ${agent} already has ${here} reservations, the maximum; unreserve some first`;
}

export function lacks(what: string, wanted: Resources, has: Resources): string {
  const gap = Object.entries(formatResources(shortfall(wanted, has)))
    .map(([name, amount]) => `${amount} ${name}`)
    .join(', ');
  return `the offers do not contain enough of ${what}: ${gap} missing`;
}

export function sameStack(left: ReservationStack, right: ReservationStack): boolean {
  return (
    left.length === right.length &&
    left.every((step, index) => {
      const other = right[index] as ReservationStep;
      return (
        step.role === other.role &&
        (step.principal ?? '') === (other.principal ?? '') &&
        sameLabels(step.labels ?? {}, other.labels ?? {})
      );
    })
  );
}

function sameLabels(
  left: Readonly<Record<string, string>>,
  right: Readonly<Record<string, string>>,
): boolean {
  const keys = Object.keys(left);
  return keys.length === Object.keys(right).length && keys.every((key) => left[key] === right[key]);
}

/** True when the object is bound to one agent only, so that it can be reduced there. */
export const isOnOneAgent = ({ spec, status }: ReservationObject): boolean =>
  spec.agent !== undefined || ((spec.count ?? 1) === 1 && status?.agents?.length === 1);

/** Why a reservation on several agents cannot be reduced, and what to do instead. */
export const onSeveralAgents = (reservation: string): string =>
  `reservation ${reservation} applies to several nodes and cannot be reduced on one of them; lower its spec.count or spec.resources (kubectl edit mres ${reservation}), or delete it`;

/** True when the object still has the resources from which a change was planned. */
export const isUnchanged = (object: ReservationObject, from: Resources): boolean =>
  equal(parseResources(object.spec.resources), from);
