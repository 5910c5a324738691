import { agentId, rolePath } from '../../../common/model/ids.ts';
import { lazy } from '../../../common/model/memo.ts';
import {
  add,
  amountOf,
  equal,
  fits,
  isEmpty,
  max,
  min,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { isAllocatableTo } from '../../../common/model/rolePaths.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { indexByKey } from '../allocator/patchedMap.ts';
import type { AgentReservation } from '../allocator/types.ts';
import type { QuotaUse } from '../placement/quotaUse.ts';
import { objectName } from '../runtime/objectIndex.ts';
import {
  amountsOf,
  type BindAgent,
  type Binding,
  type BindReason,
  isDown,
  isExpired,
  selects,
  wantedBy,
} from './binding.ts';
import { ChargedRoom } from './chargedRoom.ts';
import { type Explanation, explainBinding, type NearestFit, nearer } from './explainBinding.ts';
import {
  formerAgents,
  substitutedIn,
  withReturnedAgents,
  withSubstitutes,
} from './missingAgents.ts';
import { isMadeByOperation } from './operationRecords.ts';
import { whyRefused, withShare } from './poolQuota.ts';
import { reservedByAgent } from './reservedByAgent.ts';
import { usedByReservation } from './reservedUse.ts';
import { type FormerBinding, withoutStanding } from './standingBindings.ts';
import { isVolume, sourcesOf, type VolumeSource } from './volumeObjects.ts';

export interface BindInput {
  readonly reservations: readonly ReservationObject[];
  readonly agents: readonly BindAgent[];
  readonly nowMs: number;
  /** The present use, which includes the bindings in the statuses. Unset if there is no Quota. */
  readonly quota?: QuotaUse | undefined;
  /** If set, the bindings that stand are neither decided nor returned. */
  readonly formerOf?: FormerBinding | undefined;
}

/** Capacity left while reservations are bound one after the other. */
interface Board {
  readonly input: BindInput;
  quota: QuotaUse | undefined;
  readonly agents: ReadonlyMap<string, BindAgent>;
  /** All agents, in the order in which new reservations take them. */
  readonly preferred: () => readonly BindAgent[];
  /** Unreserved capacity by agent. */
  readonly open: Map<string, Resources>;
  /** Resources held by the reservations that stand, or are not decided yet. */
  readonly charged: ChargedRoom;
  readonly bindings: Map<string, Binding>;
  /** Resources that no refinement or volume has taken, by reservation and agent. */
  readonly unrefined: Map<string, Map<string, Resources>>;
  readonly byName: ReadonlyMap<string, ReservationObject>;
}

const indexByName = indexByKey<ReservationObject>(objectName);

/**
 * Binds reservations to agents, oldest reservation first. A bound reservation stays on its agent
 * while it fits there; no other reservation takes its resources, whatever their age. New
 * reservations go to open agents with free unreserved capacity: untainted agents first, then in
 * order of name. A refinement uses its parent's resources, on the parent's agents.
 * Guarantees: the reservations on an agent never exceed its capacity in total, and refinements
 * never exceed their parent. A new or larger binding keeps to the quotas of its agent's pool, and
 * takes no promised quota. A reservation that keeps all its agents reads no other agent.
 */
export function bindReservations(given: BindInput): ReadonlyMap<string, Binding> {
  const agents = new Map(given.agents.map((agent) => [agent.name, agent]));
  const cluster = { agents, nowMs: given.nowMs };
  const reservations = given.reservations.map((each) => withReturnedAgents(each, cluster));
  const input = { ...given, reservations };
  const byName = indexByName(reservations);
  const board: Board = {
    input,
    quota: input.quota,
    agents,
    preferred: lazy(() => input.agents.toSorted(byPreference)),
    open: new Map(input.agents.map((agent) => [agent.name, agent.total])),
    charged: new ChargedRoom(reservations, byName),
    bindings: new Map(),
    unrefined: new Map(),
    byName,
  };
  const ordered = withoutStanding(reservations, cluster, given.formerOf)
    .map((reservation) => {
      const { creationTimestamp = '', name } = reservation.metadata;
      const age = `${creationTimestamp} ${name}`;
      return { reservation, age, depth: depthOf(board.byName, reservation) };
    })
    .sort((left, right) => left.depth - right.depth || (left.age < right.age ? -1 : 1));
  for (const { reservation } of ordered) {
    board.charged.release(reservation);
    const binding = bindOne(board, reservation);
    const { name } = reservation.metadata;
    board.bindings.set(name, binding);
    take(board, reservation, binding);
  }
  return board.bindings;
}

function bindOne(board: Board, reservation: ReservationObject): Binding {
  const { asked, held: former } = amountsOf(reservation);
  const wanted = wantedBy(reservation);
  const fault = faultOf(board, reservation);
  if (fault !== undefined) return { agents: [], missing: [], resources: asked, wanted, ...fault };
  const matches = matcherOf(board, reservation);
  const binding = tryBind(board, reservation, { needed: asked, wanted, matches });
  if (isEmpty(former) || equal(former, asked)) return binding;
  const before = new Set(reservation.status?.agents);
  if (before.size === 0) return binding;
  // If changed amounts do not fit, the previous ones stay in effect. The reservation does not move
  // to other agents instead, because tasks may be using it.
  const kept = tryBind(board, reservation, { needed: former, wanted, matches });
  const staying = new Set(kept.agents.filter((name) => before.has(name)));
  const isMoved = binding.agents.filter((name) => staying.has(name)).length < staying.size;
  if (!isMoved && binding.agents.length >= kept.agents.length) return binding;
  const { reason, message } = isMoved
    ? tryBind(board, reservation, {
        needed: asked,
        wanted,
        matches: ({ name }) => staying.has(name),
      })
    : binding;
  return {
    ...kept,
    reason,
    message: `spec.resources does not fit, so the previous amounts stay in effect: ${message}`,
  };
}

/** Why a reservation cannot be bound to any agent. */
function faultOf(
  board: Board,
  reservation: ReservationObject,
): { readonly reason: BindReason; readonly message: string } | undefined {
  const { spec } = reservation;
  if (isExpired(reservation, board.input.nowMs))
    return { reason: 'Expired', message: 'it has expired (spec.ttlSeconds)' };
  if (spec.parent === undefined || isVolume(reservation)) return undefined;
  const parent = board.byName.get(spec.parent);
  if (parent === undefined || !board.bindings.has(spec.parent))
    return {
      reason: 'ParentMissing',
      message: `spec.parent ${spec.parent} is not a reservation that can be refined; create that reservation, or remove spec.parent`,
    };
  if (parent.spec.role === spec.role || !isAllocatableTo(parent.spec.role, spec.role))
    return {
      reason: 'ParentNotAbove',
      message: `spec.role ${spec.role} must be below ${parent.spec.role}, the role of spec.parent ${spec.parent}`,
    };
  return undefined;
}

interface BindRequest {
  readonly needed: Resources;
  readonly wanted: number;
  readonly matches: (agent: BindAgent) => boolean;
}

const byPreference = (left: BindAgent, right: BindAgent): number =>
  Number(isDown(left)) - Number(isDown(right)) ||
  Number(left.isTainted === true) - Number(right.isTainted === true) ||
  (left.name < right.name ? -1 : 1);

const agentsNamed = ({ agents }: Board, names: Iterable<string>): readonly BindAgent[] =>
  [...names].flatMap((name) => agents.get(name) ?? []).sort(byPreference);

function candidatesFor(board: Board, { spec }: ReservationObject): readonly BindAgent[] {
  return spec.agent === undefined ? board.preferred() : agentsNamed(board, [spec.agent]);
}

function tryBind(board: Board, reservation: ReservationObject, request: BindRequest): Binding {
  const { needed, wanted, matches } = request;
  const { nowMs } = board.input;
  const former = formerAgents(reservation, { agents: board.agents, nowMs });
  const matching: BindAgent[] = [];
  const agents: string[] = [];
  const closed: BindAgent[] = [];
  let nearest: NearestFit | undefined;
  let quota = isPromised(reservation) ? undefined : board.quota;
  let refusal: Explanation | undefined;
  const consider = (agent: BindAgent, wasHere: boolean): void => {
    if (agents.length === wanted || !matches(agent)) return;
    matching.push(agent);
    if (agent.closed !== undefined && !wasHere && !isPromised(reservation)) {
      closed.push(agent);
      return;
    }
    const available = availableOn(board, reservation, agent, wasHere);
    if (!fits(needed, available)) {
      nearest = nearer(nearest, { agent, available }, needed);
      return;
    }
    const share = shareOf(board, reservation, agent.name, needed);
    const why = quota && whyRefused(quota, share);
    refusal ??= why;
    if (why !== undefined) return;
    agents.push(agent.name);
    quota &&= withShare(quota, share);
  };
  for (const agent of agentsNamed(board, former.present)) consider(agent, true);
  const kept = [...agents];
  if (kept.length < wanted)
    for (const agent of candidatesFor(board, reservation))
      if (!former.present.has(agent.name)) consider(agent, false);
  const missing = [
    ...substitutedIn(reservation, nowMs).filter(({ substitute }) => kept.includes(substitute)),
    ...withSubstitutes(former.missing, wanted - agents.length, agents.slice(kept.length)),
  ];
  agents.push(...missing.flatMap(({ name, substitute }) => (substitute ? [] : name)));
  const base = { agents: agents.toSorted(), missing, wanted };
  const search = { ...base, needed, matching, spec: reservation.spec, closed, nearest, refusal };
  return { ...base, resources: needed, ...explainBinding(search) };
}

function shareOf(board: Board, reservation: ReservationObject, agent: string, amounts: Resources) {
  const parentRole = board.byName.get(reservation.spec.parent ?? '')?.spec.role;
  return { reservation, parentRole, agent, amounts };
}

/**
 * True for a volume, whose data are on its agent, and for a reservation that a Mesos call has
 * already confirmed. Both are bound even on a closed agent.
 */
export const isPromised = (reservation: ReservationObject): boolean =>
  isVolume(reservation) ||
  isMadeByOperation(reservation) ||
  (reservation.spec.agent !== undefined && reservation.spec.principal !== undefined);

function matcherOf({ bindings }: Board, reservation: ReservationObject): BindRequest['matches'] {
  const { spec } = reservation;
  const parent =
    spec.parent === undefined || spec.volume !== undefined ? undefined : bindings.get(spec.parent);
  return (agent) => (parent?.agents.includes(agent.name) ?? true) && selects(reservation, agent);
}

const openTo = ({ open, unrefined }: Board, { spec }: ReservationObject) =>
  spec.parent === undefined ? open : unrefined.get(spec.parent);

/**
 * Returns the resources of an agent that are available to a reservation. Resources that the
 * reservation already has may be in use by tasks, but additional resources must be free.
 */
function availableOn(
  board: Board,
  reservation: ReservationObject,
  agent: BindAgent,
  wasHere: boolean,
): Resources {
  const { spec } = reservation;
  if (spec.volume !== undefined) return volumeRoom(board, { spec }, agent.name);
  const open = openTo(board, reservation)?.get(agent.name);
  const { asked, held } = amountsOf(reservation);
  // A node that is down may report no devices, so its capacity is no reason to unbind.
  const kept = wasHere && (isDown(agent) ? held : min(held, open ?? {}));
  if (kept && fits(asked, kept) && fits(held, kept)) return kept;
  const taken =
    spec.parent === undefined
      ? add(agent.taken, usedOfFormer(board, reservation, agent))
      : usedOfParent(board, spec.parent, agent);
  const unused = subtract(open ?? {}, add(taken, board.charged.on(agent.name, spec.parent)));
  if (!kept) return unused;
  return max(kept, unused);
}

/**
 * Returns the capacity from which a volume source takes its disk: the source's reservation, or the
 * agent's unreserved capacity if that reservation is gone.
 */
const openOf = (board: Board, source: VolumeSource, agent: string): Map<string, Resources> => {
  const own = board.unrefined.get(source.reservation);
  return own?.has(agent) === true ? own : board.open;
};

/**
 * Returns the disk that is available from a volume's sources. The disk need not be free, because
 * the framework held it when creating the volume.
 */
function volumeRoom(
  board: Board,
  volume: Pick<ReservationObject, 'spec'>,
  agent: string,
): Resources {
  let disk = 0;
  for (const source of sourcesOf(volume)) {
    const open = amountOf(openOf(board, source, agent).get(agent) ?? {}, 'disk');
    disk += Math.min(source.bytes, open);
  }
  return { disk };
}

/**
 * Returns what tasks need of the parent reservation: their reserved resources, less what the other
 * reservations of its role and sub-roles cover.
 */
function usedOfParent(
  { byName, input, unrefined }: Board,
  parent: string,
  agent: BindAgent,
): Resources {
  const owner = byName.get(parent)?.spec.role ?? '';
  const others = (reservedByAgent(input.reservations).get(agent.name) ?? [])
    .filter(({ reservationId, role }) => reservationId !== parent && isAllocatableTo(owner, role))
    .map((other) => {
      const decided = unrefined.get(other.reservationId);
      return decided
        ? { ...other, resources: min(other.resources, decided.get(agent.name) ?? {}) }
        : other;
    });
  return usedBeyond(others, agent, (role) => isAllocatableTo(owner, role));
}

/** Returns what the tasks of other roles still use of reservations that have shrunk or are gone. */
function usedOfFormer(
  { input }: Board,
  reservation: ReservationObject,
  agent: BindAgent,
): Resources {
  if (isPromised(reservation) || !agent.reservedUse?.length) return {};
  const present = reservedByAgent(input.reservations).get(agent.name) ?? [];
  return usedBeyond(present, agent, (role) => !isAllocatableTo(reservation.spec.role, role));
}

/** Returns the reserved resources of some roles' tasks, less what `reservations` cover. */
function usedBeyond(
  reservations: readonly AgentReservation[],
  agent: BindAgent,
  isCounted: (role: string) => boolean,
): Resources {
  const tasks = (agent.reservedUse ?? [])
    .filter(({ role, resources }) => !isEmpty(resources) && isCounted(role))
    .map(({ role, resources }) => ({
      agent: agentId(agent.name),
      role: rolePath(role),
      reserved: resources,
      volumes: [],
    }));
  const covered = usedByReservation(new Map([[agent.name, reservations]]), tasks);
  return subtract(sumOf(tasks.map(({ reserved }) => reserved)), sumOf([...covered.values()]));
}

function take(board: Board, reservation: ReservationObject, binding: Binding): void {
  if (isVolume(reservation)) {
    for (const agent of binding.agents)
      for (const source of sourcesOf(reservation)) {
        const open = openOf(board, source, agent);
        open.set(agent, subtract(open.get(agent) ?? {}, { disk: source.bytes }));
      }
    return;
  }
  const from = openTo(board, reservation);
  const own = new Map<string, Resources>();
  for (const agent of binding.agents) {
    from?.set(agent, subtract(from.get(agent) ?? {}, binding.resources));
    own.set(agent, binding.resources);
    board.quota &&= withShare(board.quota, shareOf(board, reservation, agent, binding.resources));
  }
  board.unrefined.set(reservation.metadata.name, own);
}

/**
 * Returns the number of a reservation's ancestors. Reservations in a cycle count as very deep, so
 * that they find no bound parent.
 */
function depthOf(
  byName: ReadonlyMap<string, ReservationObject>,
  reservation: ReservationObject,
): number {
  const { parent, volume } = reservation.spec;
  // A volume can outlive its parent reservation. It is then bound first, before other reservations
  // can take its disk.
  if (volume !== undefined && !byName.has(parent ?? '')) return -1;
  let depth = 0;
  let at: ReservationObject | undefined = reservation;
  while (at?.spec.parent !== undefined && depth <= byName.size) {
    depth += 1;
    at = byName.get(at.spec.parent);
  }
  return depth;
}
