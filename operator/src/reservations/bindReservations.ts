import {
  amountOf,
  equal,
  fits,
  isEmpty,
  max,
  min,
  type Resources,
  shortfall,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { isAllocatableTo } from '../../../common/model/rolePaths.ts';
import { parseTime } from '../../../common/model/timestamps.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { formatQuantity, parseResources } from '../../../common/schema/quantity.ts';
import { isVolume, sourcesOf, type VolumeSource } from './volumeObjects.ts';

/** Why a reservation is not fully bound; `Bound` when it is. */
export type BindReason =
  | 'Bound'
  | 'Expired'
  | 'ParentMissing'
  | 'ParentNotAbove'
  | 'NoAgentMatches'
  | 'LargerThanAgents'
  | 'NotEnoughFree'
  | 'AgentAway';

/**
 * The agents that a reservation is bound to. If there are fewer than wanted, `reason` explains why.
 */
export interface Binding {
  readonly agents: readonly string[];
  /** Resources bound on each of these agents. */
  readonly resources: Resources;
  /** The agents in `agents` that are gone but may come back. */
  readonly missing: readonly { readonly name: string; readonly sinceMs: number }[];
  readonly wanted: number;
  readonly reason: BindReason;
  readonly message: string;
}

export interface BindAgent {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly total: Resources;
  /** Resources used outside of reservations. */
  readonly taken: Resources;
  /** Resources that tasks use inside reservations, by the role of the task. */
  readonly reservedUse?: readonly { readonly role: string; readonly resources: Resources }[];
}

export interface BindInput {
  readonly reservations: readonly ReservationObject[];
  readonly agents: readonly BindAgent[];
  readonly nowMs: number;
}

/** How long a reservation stays bound to a missing agent, which may come back. */
const KEEP_MISSING_MS = 10 * 60_000;

/** Capacity left while reservations are bound one after the other. */
interface Board {
  readonly input: BindInput;
  readonly agents: ReadonlyMap<string, BindAgent>;
  /** Unreserved capacity by agent. */
  readonly open: Map<string, Resources>;
  readonly bindings: Map<string, Binding>;
  /** Resources that no refinement or volume has taken, by reservation and agent. */
  readonly unrefined: Map<string, Map<string, Resources>>;
  readonly byName: ReadonlyMap<string, ReservationObject>;
}

/**
 * Binds reservations to agents, oldest reservation first. A bound reservation stays on its agent
 * while it fits there. New reservations go to agents with free unreserved capacity, in order of
 * agent name. A refinement uses its parent's resources, on the parent's agents.
 * Guarantees: the reservations on an agent never exceed its capacity in total, and refinements
 * never exceed their parent.
 */
export function bindReservations(input: BindInput): ReadonlyMap<string, Binding> {
  const board: Board = {
    input,
    agents: new Map(input.agents.map((agent) => [agent.name, agent])),
    open: new Map(input.agents.map((agent) => [agent.name, agent.total])),
    bindings: new Map(),
    unrefined: new Map(),
    byName: new Map(input.reservations.map((object) => [object.metadata.name, object])),
  };
  const depths = new Map(
    input.reservations.map((object) => [object.metadata.name, depthOf(board.byName, object)]),
  );
  const ordered = input.reservations.toSorted(
    (left, right) =>
      (depths.get(left.metadata.name) ?? 0) - (depths.get(right.metadata.name) ?? 0) ||
      byAge(left, right),
  );
  for (const reservation of ordered) {
    const binding = bindOne(board, reservation);
    const { name } = reservation.metadata;
    board.bindings.set(name, binding);
    take(board, reservation, binding);
  }
  return board.bindings;
}

function bindOne(board: Board, reservation: ReservationObject): Binding {
  const { spec, status } = reservation;
  const asked = parseResources(spec.resources);
  const wanted = spec.agent === undefined ? (spec.count ?? 1) : 1;
  const fault = faultOf(board, reservation);
  if (fault !== undefined) return { agents: [], missing: [], resources: asked, wanted, ...fault };
  const binding = tryBind(board, reservation, asked, wanted);
  const former = parseResources(status?.resources);
  if (isEmpty(former) || equal(former, asked)) return binding;
  // If changed amounts do not fit, the previous ones stay in effect.
  const kept = tryBind(board, reservation, former, wanted);
  if (binding.agents.length >= Math.min(kept.agents.length, wanted)) return binding;
  return {
    ...kept,
    reason: binding.reason,
    message: `spec.resources does not fit, so the previous amounts stay in effect: ${binding.message}`,
  };
}

/** Why a reservation cannot be bound to any agent. */
function faultOf(
  board: Board,
  reservation: ReservationObject,
): { readonly reason: BindReason; readonly message: string } | undefined {
  const { spec } = reservation;
  if (isExpired(board.input, reservation))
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

function tryBind(
  board: Board,
  reservation: ReservationObject,
  needed: Resources,
  wanted: number,
): Binding {
  const former = formerAgents(board, reservation);
  const missing = former.missing.slice(0, wanted);
  const matching = matchingAgents(board, reservation);
  const ordered = matching.toSorted(
    (left, right) =>
      Number(former.present.has(right.name)) - Number(former.present.has(left.name)) ||
      (left.name < right.name ? -1 : 1),
  );
  const agents = missing.map((absent) => absent.name);
  let nearest: NearestFit | undefined;
  for (const agent of ordered) {
    if (agents.length === wanted) break;
    const available = availableOn(board, reservation, agent, former.present.has(agent.name));
    if (fits(needed, available)) agents.push(agent.name);
    else
      nearest = nearer(nearest, { agent, available, lack: shortfall(needed, available) }, needed);
  }
  const base = { agents: agents.toSorted(), missing, resources: needed, wanted };
  if (agents.length === wanted)
    return missing.length === 0
      ? { ...base, reason: 'Bound', message: `bound on ${base.agents.join(', ')}` }
      : { ...base, ...missingAgentMessage(missing) };
  return { ...base, ...shortfallMessage(reservation, base, matching, needed, nearest) };
}

interface NearestFit {
  readonly agent: BindAgent;
  readonly available: Resources;
  readonly lack: Resources;
}

function nearer(best: NearestFit | undefined, next: NearestFit, needed: Resources): NearestFit {
  const lacking = ({ lack }: NearestFit): number =>
    Object.keys(lack).reduce((sum, name) => sum + amountOf(lack, name) / amountOf(needed, name), 0);
  return best === undefined || lacking(next) < lacking(best) ? next : best;
}

function missingAgentMessage(missing: Binding['missing']): { reason: BindReason; message: string } {
  const names = missing.map((agent) => agent.name).join(', ');
  return {
    reason: 'AgentAway',
    message: `agent ${names} is gone; if it does not return within ${KEEP_MISSING_MS / 60_000} minutes, another agent is chosen`,
  };
}

function shortfallMessage(
  { spec }: ReservationObject,
  { agents, wanted }: { readonly agents: readonly string[]; readonly wanted: number },
  matching: readonly BindAgent[],
  needed: Resources,
  nearest: NearestFit | undefined,
): { reason: BindReason; message: string } {
  const within = spec.parent === undefined ? '' : ` on which spec.parent ${spec.parent} is bound`;
  if (matching.length === 0) {
    const what =
      spec.agent === undefined
        ? `spec.selector matches no agent${within}`
        : `spec.agent ${spec.agent} is not an agent of this cluster${within}`;
    return { reason: 'NoAgentMatches', message: what };
  }
  const soFar = `bound on ${agents.length} of ${wanted} agents; ${matching.length} match`;
  if (nearest === undefined)
    return {
      reason: 'NoAgentMatches',
      message: `${soFar}; label more agents, or lower spec.count`,
    };
  const { agent, available, lack } = nearest;
  const isTooLarge = !matching.some((candidate) => fits(needed, candidate.total));
  const gap = Object.keys(lack)
    .toSorted()
    .map(
      (name) =>
        `${formatQuantity(name, amountOf(lack, name))} ${name} (has ${formatQuantity(name, amountOf(available, name))} free and unreserved of ${formatQuantity(name, amountOf(agent.total, name))})`,
    )
    .join(', ');
  return {
    reason: isTooLarge ? 'LargerThanAgents' : 'NotEnoughFree',
    message: `${soFar}; the closest match, ${agent.name}, lacks ${gap}`,
  };
}

/**
 * Splits the agents of the previous binding into present agents and missing agents that may come
 * back.
 */
function formerAgents(
  { input, agents }: Board,
  { status }: ReservationObject,
): { readonly present: ReadonlySet<string>; readonly missing: Binding['missing'] } {
  const present = new Set<string>();
  const missing: Binding['missing'][number][] = [];
  for (const name of status?.agents ?? []) {
    if (agents.has(name)) {
      present.add(name);
      continue;
    }
    const since = status?.missing?.find((entry) => entry.name === name)?.since;
    const sinceMs = since === undefined ? input.nowMs : parseTime(since);
    if (input.nowMs - sinceMs < KEEP_MISSING_MS) missing.push({ name, sinceMs });
  }
  return { present, missing };
}

function matchingAgents(
  { input, bindings }: Board,
  { spec }: ReservationObject,
): readonly BindAgent[] {
  const parent =
    spec.parent === undefined || spec.volume !== undefined ? undefined : bindings.get(spec.parent);
  return input.agents.filter((agent) => {
    if (parent !== undefined && !parent.agents.includes(agent.name)) return false;
    if (spec.agent !== undefined) return spec.agent === agent.name;
    return Object.entries(spec.selector ?? {}).every(([key, value]) => agent.labels[key] === value);
  });
}

/**
 * Returns the resources of an agent that are available to a reservation. Resources that the
 * reservation already has may be in use by tasks, but additional resources must be free.
 */
function availableOn(
  board: Board,
  { spec, status }: ReservationObject,
  agent: BindAgent,
  wasHere: boolean,
): Resources {
  if (spec.volume !== undefined) return volumeRoom(board, { spec }, agent.name);
  const open =
    spec.parent === undefined
      ? board.open.get(agent.name)
      : board.unrefined.get(spec.parent)?.get(agent.name);
  const taken = spec.parent === undefined ? agent.taken : usedOfParent(board, spec.parent, agent);
  const unused = subtract(open ?? {}, taken);
  if (!wasHere) return unused;
  return max(min(parseResources(status?.resources ?? spec.resources), open ?? {}), unused);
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
 * Sums the reserved resources of all tasks whose role may use the parent reservation. The whole sum
 * is charged to the parent, so its usage may be overestimated.
 */
function usedOfParent({ byName }: Board, parent: string, agent: BindAgent): Resources {
  const owner = byName.get(parent)?.spec.role ?? '';
  return sumOf(
    (agent.reservedUse ?? [])
      .filter((use) => isAllocatableTo(owner, use.role))
      .map((use) => use.resources),
  );
}

function take(board: Board, reservation: ReservationObject, binding: Binding): void {
  const { metadata, spec } = reservation;
  if (isVolume(reservation)) {
    for (const agent of binding.agents)
      for (const source of sourcesOf(reservation)) {
        const open = openOf(board, source, agent);
        open.set(agent, subtract(open.get(agent) ?? {}, { disk: source.bytes }));
      }
    return;
  }
  const from = spec.parent === undefined ? board.open : board.unrefined.get(spec.parent);
  const own = new Map<string, Resources>();
  for (const agent of binding.agents) {
    from?.set(agent, subtract(from.get(agent) ?? {}, binding.resources));
    own.set(agent, binding.resources);
  }
  board.unrefined.set(metadata.name, own);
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

function isExpired(input: BindInput, reservation: ReservationObject): boolean {
  const { ttlSeconds } = reservation.spec;
  if (ttlSeconds === undefined) return false;
  return input.nowMs >= parseTime(reservation.metadata.creationTimestamp ?? '') + ttlSeconds * 1000;
}

function byAge(left: ReservationObject, right: ReservationObject): number {
  const of = (reservation: ReservationObject): string =>
    `${reservation.metadata.creationTimestamp ?? ''} ${reservation.metadata.name}`;
  return of(left) < of(right) ? -1 : 1;
}
