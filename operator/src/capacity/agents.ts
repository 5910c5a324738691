// Reads each node's capacity, attributes and Reservations, and whether the node is open for new
// tasks. It also turns the node agent's estimate into revocable capacity, unless the estimate is
// too old.

import type { AgentFault } from '../../../common/model/agentMessages.ts';
import { type AgentId, agentId } from '../../../common/model/ids.ts';
import { memoize } from '../../../common/model/memo.ts';
import { withOwnKeysOnly } from '../../../common/model/ownKeys.ts';
import { POOL_ATTRIBUTE } from '../../../common/model/pools.ts';
import {
  add,
  amountOf,
  isEmpty,
  isHugePages,
  max,
  min,
  NO_RESOURCES,
  type Resources,
  resources,
  resourcesOf,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { type Taint, type Toleration, tolerates } from '../../../common/model/taints.ts';
import { DEFAULT_REVOCABLE_CPU_PERCENT } from '../../../common/schema/crd/agent.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import type { AgentObject } from '../../../common/schema/mezzoKinds.ts';
import { parseCount, resourcesFromKube } from '../../../common/schema/quantity.ts';
import { chargeReservations } from '../allocator/chargeReservations.ts';
import type { AgentReservation, Allocation, AllocatorAgent, Backing } from '../allocator/types.ts';
import type { World } from '../runtime/world.ts';
import { timeOf } from '../tasks/podTimes.ts';
import { REVOCABLE_CPU, REVOCABLE_MEMORY, type TaskView } from '../tasks/taskView.ts';
import { claimOnlyAttribute } from './devices/devices.ts';
import { hardwareLabels } from './hardwareLabels.ts';
import type { Ledger } from './ledger.ts';
import { podLimitOf } from './podSlots.ts';
import { inChargeOrder, taskAllocation } from './snapshot.ts';
import { taintsOf } from './taintsOf.ts';

export interface AgentInput {
  readonly node: Node;
  readonly agent: AgentObject | undefined;
  readonly ledger: Ledger;
  readonly reservations: readonly AgentReservation[];
  /** For each suspended Reservation, by name: the part that is in effect again. */
  readonly returned?: ReadonlyMap<string, Resources> | undefined;
  /** True while a maintenance window blocks the agent. */
  readonly inMaintenance: boolean;
  /** True while the node may be down, because its node agent has just stopped reporting. */
  readonly isSuspect?: boolean;
  readonly nowMs: number;
}

/** An older estimate is ignored, because only CPU that is known to be idle may be lent. */
export const REVOCABLE_MAX_AGE_MS = 120_000;

/** Not-ready reasons for a node agent that sends no heartbeats or no usage reports. */
export const SILENT_REASONS = ['NodeAgentSilent', 'UsageNotReported'] as const;
export type SilentReason = (typeof SILENT_REASONS)[number];

/** A time far in the future is not recent, or clock skew could keep a dead estimate valid. */
export const isRecent = (observedMs: number, nowMs: number): boolean =>
  Math.abs(nowMs - observedMs) <= REVOCABLE_MAX_AGE_MS;

/** Allocatable resources of a node that are not offered. */
const NOT_OFFERED: ReadonlySet<string> = new Set(['pods', REVOCABLE_CPU, REVOCABLE_MEMORY]);

/**
 * Returns the allocator's view of a node. Its `total` is the node's capacity minus what no role can
 * get: the use by non-Mezzo Pods, room held for DaemonSet Pods, tasks lost with the node, and idle
 * paused devices. Frameworks are not offered the resources that `onlyForJobs` names.
 */
export function allocatorAgentOf(input: AgentInput): AllocatorAgent {
  const id = agentId(input.node.metadata.name);
  const capacity = nodeCapacity(input.node);
  const lost = input.ledger.lost.get(id) ?? [];
  const byClaim = input.node.status?.devicesByClaim;
  const foreign = sumOf([
    input.ledger.foreign.get(id) ?? NO_RESOURCES,
    byClaim?.foreign ?? NO_RESOURCES,
    input.node.status?.daemons?.held ?? NO_RESOURCES,
  ]);
  const usable = subtract(capacity, sumOf([foreign, ...lost.map((task) => task.resources)]));
  const deviceFaults = input.node.status?.deviceFaults;
  const paused = deviceFaults && idlePausedDevices(usable, input);
  const total = paused ? subtract(usable, paused) : usable;
  const reason = unschedulableReason(input, id);
  const onlyForJobs = [
    ...Object.keys(byClaim?.total ?? {}),
    ...Object.keys(capacity).filter(isHugePages),
  ];
  return {
    id,
    allocatable: capacity,
    revocable: subtract(revocableOf(input), sumOf(lost.map((task) => task.revocable))),
    ...(input.agent && { mostLentCpu: mostLentCpu(input.node, input.agent) }),
    ...splitReservations(input, lost, total),
    attributes: attributesOf(input.node, input.agent),
    ...(input.node.status?.pool && { pool: input.node.status.pool }),
    schedulable: reason === undefined,
    ...(reason === undefined ? {} : { unschedulableReason: reason }),
    ...(isTolerable(reason) ? { taints: closingTaints(input.node) } : {}),
    backing: nodeBacking(input.node, input.agent, input.inMaintenance),
    hasGpus: amountOf(advertisedCapacity(input.node), 'gpus') > 0,
    ...(input.node.metadata.labels?.['kubernetes.io/os'] === 'windows' && { isWindows: true }),
    ...(onlyForJobs.length > 0 && { onlyForJobs }),
    ...(paused && { deviceFaults, paused }),
  };
}

/** Returns the unused devices that get no tasks for now, because the kubelet has rejected Pods. */
function idlePausedDevices(usable: Resources, { node, ledger }: AgentInput): Resources {
  const tasks = ledger.tasks.filter(({ agent }) => agent === node.metadata.name);
  const idle = subtract(usable, resourcesOf(tasks));
  const names = node.status?.deviceFaults?.paused.map(({ resource }) => resource) ?? [];
  return resources(Object.fromEntries(names.map((name) => [name, amountOf(idle, name)])));
}

/**
 * Splits a node's reservations into those in effect and the suspended ones, which use no quota.
 * - A reservation is suspended when its node closes, so that its tasks can start on other nodes.
 *   After the node has reopened, it stays suspended, except for the part for which its role has
 *   quota again (`returned`). That part is listed as in effect too.
 * - A persistent volume is suspended while its node is not ready, or while a lost task has it alone.
 */
function splitReservations(
  { node, agent, inMaintenance, reservations, returned, ledger }: AgentInput,
  lost: readonly TaskView[],
  total: Resources,
): Pick<AllocatorAgent, 'total' | 'reservations' | 'suspendedReservations' | 'withheld'> {
  if (reservations.length === 0) return { total, reservations };
  const isClosed = nodeBacking(node, agent, inMaintenance) === 'none';
  const suspended = reservations.filter(({ reservationId, volume }) => {
    if (volume === undefined) return isClosed || returned?.has(reservationId);
    if (!isNodeReady(node)) return true;
    return !volume.shared && lost.some((task) => task.volumes.includes(reservationId));
  });
  if (suspended.length === 0) return { total, reservations };
  const here = ledger.tasks.filter((task) => task.agent === node.metadata.name);
  const tasks = inChargeOrder(here).map(taskAllocation);
  const allButSuspendedVolumes = reservations.filter(
    (each) => !each.volume || !suspended.includes(each),
  );
  const idle = idleIn(allButSuspendedVolumes, tasks);
  const inEffect = reservations.flatMap((each) => {
    if (!suspended.includes(each)) return each;
    // What tasks already use returns as soon as the node opens. Only the next cycle decides about
    // the rest, and a pass may run before that cycle.
    const used = isClosed || each.volume ? NO_RESOURCES : subtract(each.resources, idle(each));
    const withQuota = returned?.get(each.reservationId) ?? NO_RESOURCES;
    const part = min(each.resources, max(used, withQuota));
    return isEmpty(part) ? [] : { ...each, resources: part };
  });
  const split = { total, reservations: inEffect, suspendedReservations: suspended };
  const isClosedToAll = isClosed && !isTolerable(nodeFault(node, agent));
  if (isClosedToAll) return split;
  // Some tasks can start here, if only by tolerating taints. Take the idle room of suspended
  // reservations out of the total, or the tasks of other roles would fill it.
  const idleInEffect = idleIn(inEffect, tasks);
  const withheld = suspended
    .filter(({ volume }) => volume === undefined)
    .map((each) => ({ ...each, resources: subtract(idle(each), idleInEffect(each)) }));
  const totalWithheld = subtract(
    sumOf(allButSuspendedVolumes.map(idle)),
    sumOf(inEffect.map(idleInEffect)),
  );
  return { ...split, withheld, total: subtract(total, totalWithheld) };
}

/** Returns a function that gives the unused part of one of the reservations. */
export function idleIn(reservations: readonly AgentReservation[], taken: readonly Allocation[]) {
  const idle = new Map(reservations.map((each) => [each.reservationId, each.resources]));
  const idleOf = ({ reservationId }: AgentReservation) => idle.get(reservationId) ?? NO_RESOURCES;
  for (const { reservedParts } of chargeReservations({ reservations }, taken))
    for (const { reservation, amount } of reservedParts)
      idle.set(reservation.reservationId, subtract(idleOf(reservation), amount));
  return idleOf;
}

export const isNodeReady = (node: Node): boolean => readinessOf(node)?.status === 'True';

const readinessOf = ({ status }: Node) => status?.conditions?.find(({ type }) => type === 'Ready');

/** Returns the time at which the node became not ready, or undefined if it is ready. */
export function notReadySinceMs(node: Node): number | undefined {
  const ready = readinessOf(node);
  if (ready === undefined || ready.status === 'True') return undefined;
  return timeOf(ready.lastTransitionTime);
}

/** Capacity of a node, including the devices that Pods get through ResourceClaims. */
export function nodeCapacity(node: Node): Resources {
  const byClaim = node.status?.devicesByClaim;
  return byClaim ? add(advertisedCapacity(node), byClaim.total) : advertisedCapacity(node);
}

/** Allocatable capacity of a node, with Mezzo's resource names. */
export function advertisedCapacity(node: Node): Resources {
  const allocatable = node.status?.allocatable;
  return allocatable === undefined ? NO_RESOURCES : readCapacity(allocatable);
}

type Allocatable = NonNullable<NonNullable<Node['status']>['allocatable']>;

const readCapacity = memoize((allocatable: Allocatable): Resources => {
  const all = resourcesFromKube(allocatable);
  const isOffered = (name: string) =>
    !NOT_OFFERED.has(name) && !name.startsWith('attachable-volumes-');
  return resources(Object.fromEntries(Object.entries(all).filter(([name]) => isOffered(name))));
});

/**
 * Returns a node's attributes: its hardware features and labels, overridden by the attributes in
 * its Agent object. The result always contains `hostname`. Only a Pool sets `POOL_ATTRIBUTE`.
 */
export function attributesOf(node: Node, agent: AgentObject | undefined): Record<string, string> {
  const byClaim = node.status?.devicesByClaim;
  const attributes = withOwnKeysOnly<string>({
    hostname: node.metadata.name,
    ...hardwareLabels(agent?.status?.hardware),
    ...node.metadata.labels,
    ...agent?.spec?.attributes,
    ...(byClaim &&
      Object.fromEntries(
        Object.keys(byClaim.total).map((name) => [claimOnlyAttribute(name), 'true']),
      )),
  });
  if (node.status?.pool !== undefined) attributes[POOL_ATTRIBUTE] = node.status.pool.name;
  else delete attributes[POOL_ATTRIBUTE];
  return attributes;
}

/** Returns why a task with these tolerations cannot start on the node, or undefined if it can. */
export function nodeFault(
  node: Node,
  agent: AgentObject | undefined,
  tolerations: readonly Toleration[] = [],
): AgentFault | undefined {
  if (node.metadata.deletionTimestamp !== undefined) return 'NodeDeleting';
  if (!isNodeReady(node)) return 'NodeNotReady';
  if (agent?.spec?.freeze) return 'AgentFrozen';
  if (tolerates(tolerations, taintsOf(node))) return undefined;
  return node.spec?.unschedulable ? 'NodeCordoned' : 'NodeTainted';
}

/** True when tasks that tolerate the taints may still start. */
const isTolerable = (fault: string | undefined): boolean =>
  fault === 'NodeTainted' || fault === 'NodeCordoned';

const closingTaints = (node: Node): readonly Taint[] =>
  taintsOf(node).filter((taint) => taint.effect !== 'PreferNoSchedule');

/** Kubernetes sets taints with this prefix on nodes that are cordoned or unhealthy. */
const CONDITION_TAINT = 'node.kubernetes.io/';

/**
 * Says whether the allocator may keep room for guarantees on this node. It uses `untainted` nodes
 * first, `tainted` ones only for the rest, and closed ones (`none`) never. A node that is only full
 * or suspect keeps its value, so that guarantees do not move to tainted nodes for a moment.
 */
export function nodeBacking(
  node: Node,
  agent: AgentObject | undefined,
  inMaintenance: boolean,
): Backing {
  const fault = nodeFault(node, agent);
  if (inMaintenance || (fault !== undefined && fault !== 'NodeTainted')) return 'none';
  if (fault === undefined) return 'untainted';
  return closingTaints(node).some(({ key }) => key.startsWith(CONDITION_TAINT))
    ? 'none'
    : 'tainted';
}

/** Returns the allocatable capacity of the live agents, which are those that back guarantees. */
export function liveCapacity(
  { nodes, agents }: Pick<World, 'nodes' | 'agents'>,
  inMaintenance: ReadonlySet<string>,
): Resources {
  const isLive = (node: Node): boolean => {
    const { name } = node.metadata;
    return nodeBacking(node, agents.get({ name }), inMaintenance.has(name)) !== 'none';
  };
  return sumOf(nodes.list().filter(isLive).map(nodeCapacity));
}

function unschedulableReason(input: AgentInput, id: AgentId): AgentFault | undefined {
  const fault = nodeFault(input.node, input.agent);
  // Check taints last, because some tasks tolerate taints. No other reason can be tolerated.
  if (fault !== undefined && !isTolerable(fault)) return fault;
  if (input.inMaintenance) return 'InMaintenance';
  if (input.isSuspect === true) return 'AgentSuspect';
  if (input.node.status?.daemons?.isOpening) return 'AwaitingDaemonSets';
  const isFull = (input.ledger.podCount.get(id) ?? 0) >= podLimitOf(input.node);
  return isFull ? 'PodLimitReached' : fault;
}

/**
 * Returns the resources that the node may lend. Returns zero if the node's estimate is missing or
 * stale, or if its overcommit policy disables lending.
 */
export function revocableTarget(
  node: Node,
  agent: AgentObject | undefined,
  nowMs: number,
): { readonly cpuMillis: number; readonly memoryBytes: number } {
  const estimate = agent?.status?.revocable;
  const policy = agent?.spec?.overcommit;
  const observedMs = timeOf(estimate?.observedAt);
  const isStale = observedMs === undefined || !isRecent(observedMs, nowMs);
  if (estimate === undefined || policy?.enabled === false || isStale)
    return { cpuMillis: 0, memoryBytes: 0 };
  return {
    cpuMillis: Math.min(estimate.cpuMillis, lendingCap(node, agent)),
    memoryBytes: policy?.revocableMemory === true ? estimate.memoryBytes : 0,
  };
}

function lendingCap(node: Node, agent: AgentObject | undefined): number {
  const percent = agent?.spec?.overcommit?.maxRevocableCpuPercent ?? DEFAULT_REVOCABLE_CPU_PERCENT;
  return Math.floor((amountOf(nodeCapacity(node), 'cpus') * percent) / 100);
}

/**
 * Returns the most milli-CPUs that the node's settings let it lend. The node agent has a ceiling of
 * its own, which the operator learns only while that ceiling limits the estimate.
 */
function mostLentCpu(node: Node, agent: AgentObject): number {
  const { limitedBy, cpuMillis } = agent.status?.revocable ?? {};
  const isOff =
    agent.spec?.overcommit?.enabled === false || (limitedBy === 'ceiling' && cpuMillis === 0);
  return isOff ? 0 : lendingCap(node, agent);
}

/** True if the node agent can throttle the CPU of the node's borrowers. */
export const limitsBorrowers = (agent: AgentObject | undefined): boolean =>
  agent?.status?.revocable?.limitsBorrowers === true;

/**
 * Returns the revocable target, capped at the amount published in the node's status. The kubelet
 * admits Pods only up to the published amount.
 */
function revocableOf(input: AgentInput): Resources {
  const target = revocableTarget(input.node, input.agent, input.nowMs);
  const published = input.node.status?.allocatable ?? {};
  return resources({
    cpus: Math.min(target.cpuMillis, parseCount(published[REVOCABLE_CPU]) ?? 0),
    mem: Math.min(target.memoryBytes, parseCount(published[REVOCABLE_MEMORY]) ?? 0),
  });
}
