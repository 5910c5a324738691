import { TIERS } from '../../../../common/model/job.ts';
import { isEmpty, type Resources } from '../../../../common/model/resources.ts';
import { type ChargedAllocation, chargeReservations } from '../chargeReservations.ts';
import type { AgentFacts, AgentReservation, Allocation, AllocatorAgent } from '../types.ts';
import { BucketKind, Need, Openness } from './agentTable.ts';
import {
  admitAllocation,
  changeHoldings,
  enter,
  isPlain,
  withdrawOffers,
} from './changeHoldings.ts';
import type { Core } from './core.ts';
import { NONE } from './roleTree.ts';

/**
 * Placeholder role for unreserved disks that are offered whole. No reservation can use this role.
 */
const ANY_ROLE = '*';

/**
 * Registers all resource names of an agent. Call this first: columns must not be widened while rows
 * are being written.
 */
export function admitAgent(
  core: Core,
  agent: AllocatorAgent | undefined,
  allocations: readonly Allocation[],
): void {
  const { space } = core.ledger;
  if (agent !== undefined) {
    space.admit(agent.total);
    space.admit(agent.allocatable);
    space.admit(agent.revocable);
    for (const reservation of agent.reservations) space.admit(reservation.resources);
  }
  for (const allocation of allocations) admitAllocation(core, allocation);
}

/**
 * Replaces an agent and its allocations in the ledger, and keeps the agent's decline filters.
 *
 * `before` is the previous input for the agent, or undefined for a new agent. Allocations that
 * exceed the agent's total are accepted. The result is the same as in a freshly loaded ledger.
 */
export function putAgent(
  core: Core,
  agent: AllocatorAgent,
  allocations: readonly Allocation[],
  before?: AllocatorAgent,
): number {
  const { ledger } = core;
  const known = ledger.agents.find(agent.id);
  const row = known ?? openAgent(core, agent);
  const idle = known === undefined ? [] : clearHoldings(core, row);
  if (before !== agent) enterFields(core, row, agent, before);
  if (isPlain({ agent, allocations })) changeHoldings(core, row, [], allocations);
  else
    for (const charged of chargeReservations(agent, allocations))
      enterAllocation(core, row, charged);
  finish(core, row, idle);
  return row;
}

/** Like `putAgent`, for an agent that stays in its pool, and has no reservations. */
export function changeAgent(core: Core, row: number, before: AgentFacts, now: AgentFacts): void {
  const agent = now.agent as AllocatorAgent;
  const idle: number[] = [];
  if (before.agent !== agent) {
    admitAgent(core, agent, []);
    // An offer is credited by the taints that the agent had when the offer was charged.
    withdrawOffers(core, row, idle);
    enterFields(core, row, agent, before.agent);
  }
  const credited = changeHoldings(core, row, before.allocations, now.allocations);
  finish(core, row, idle.length === 0 ? credited : [...idle, ...credited]);
}

/** Like `changeAgent`, when the only change is that all offers have ended unused. */
export function endOffers(core: Core, row: number): void {
  withdrawOffers(core, row);
  core.ledger.refreshAfterOffers(row);
}

/**
 * Completes an agent update. `idle` lists the clients that may have no allocations left on any
 * agent.
 */
function finish(core: Core, row: number, idle: readonly number[]): void {
  dropEmptyRevocable(core, row);
  core.ledger.refreshAgent(row);
  core.ledger.filters.maybeShrank(row);
  for (const client of idle) core.maybeForget(client);
}

function openAgent(core: Core, agent: AllocatorAgent): number {
  const { ledger } = core;
  const row = ledger.agents.add(agent.id);
  ledger.filters.openAgent(row);
  core.addBucket(row, {
    kind: BucketKind.unreserved,
    owner: NONE,
    needs: 0,
    reservationId: '',
    isShared: false,
  });
  return row;
}

/**
 * Credits all allocations of an agent. Returns the clients that owned them; these clients may have
 * no allocations left.
 */
function clearHoldings(core: Core, agent: number): readonly number[] {
  const { ledger } = core;
  const { agents, holdings } = ledger;
  const clients: number[] = [];
  for (let row = agents.firstHolding[agent] as number; row !== NONE; ) {
    const next = holdings.next[row] as number;
    clients.push(holdings.client[row] as number);
    ledger.withdraw(agent, row);
    ledger.vacate(row, core.copy(holdings.used, row), 0);
    // Any amounts that offers took from a hold are back in the hold at this point.
    if ((agents.holds[agent] as number) > 0) ledger.hold(row, core.copy(holdings.held, row), 0, -1);
    ledger.dropIfEmpty(agent, row);
    row = next;
  }
  agents.holds[agent] = 0;
  return clients;
}

/** Removes an agent that is gone, with all its allocations. */
export function dropAgent(core: Core, id: AllocatorAgent['id']): void {
  const { ledger } = core;
  const { agents, buckets, space } = ledger;
  const row = agents.find(id);
  if (row === undefined) return;
  const idle = clearHoldings(core, row);
  ledger.filters.removeOfAgent(row);
  core.constraints.forgetAgent(row);
  for (let bucket = agents.firstBucket[row] as number; bucket !== NONE; ) {
    const next = buckets.next[bucket] as number;
    setTotal(core, bucket, new Float64Array(space.stride));
    const owner = buckets.owner[bucket] as number;
    buckets.release(bucket);
    if (owner !== NONE) ledger.releaseRole(owner);
    bucket = next;
  }
  agents.firstBucket[row] = NONE;
  ledger.pools.setAgent(row, undefined);
  ledger.headroom.setAgent(row, agents.facts[row], undefined);
  agents.remove(row);
  for (const client of idle) core.maybeForget(client);
}

function enterFields(
  core: Core,
  row: number,
  agent: AllocatorAgent,
  before: AllocatorAgent | undefined,
): void {
  const { agents, headroom, pools } = core.ledger;
  pools.setAgent(row, agent);
  headroom.setAgent(row, agents.facts[row], agent);
  agents.facts[row] = agent;
  agents.onlyForJobs[row] = agent.onlyForJobs ?? (agent.deviceFaults && []);
  core.constraints.forgetAgent(row);
  if (before === undefined || !isSameReservations(before.reservations, agent.reservations))
    dropOtherBuckets(core, row);
  const unreserved = vectorOf(core, agent.total);
  if (agent.reservations.length > 0) enterReservations(core, row, agent.reservations, unreserved);
  setTotal(core, agents.firstBucket[row] as number, unreserved);
  const isLending = !isEmpty(agent.revocable);
  const lent = isLending ? core.revocableBucket(row) : core.findBucket(row, BucketKind.revocable);
  if (lent !== NONE) setTotal(core, lent, vectorOf(core, agent.revocable));
  const otherwise = agent.taints === undefined ? Openness.closed : Openness.toTolerant;
  agents.open[row] = agent.schedulable ? Openness.open : otherwise;
  agents.needs[row] =
    (agent.hasGpus ? Need.gpu : 0) | (agent.isWindows === true ? Need.windows : 0);
}

/**
 * Subtracts the reservations from the agent's total. The total includes the reservations, but may
 * be smaller than their sum.
 */
function enterReservations(
  core: Core,
  agent: number,
  reservations: readonly AgentReservation[],
  unreserved: Float64Array,
): void {
  const sums = new Map<number, Float64Array>();
  for (const reservation of reservations) {
    const part = vectorOf(core, reservation.resources);
    addTo(unreserved, part, -1);
    const bucket = bucketOf(core, agent, reservation);
    const sum = sums.get(bucket);
    if (sum === undefined) sums.set(bucket, part);
    else addTo(sum, part, 1);
  }
  for (const [bucket, total] of sums) setTotal(core, bucket, total);
}

/**
 * Finds or creates the bucket for a reservation. A shared volume is never used up, and a whole
 * unreserved disk is never split.
 */
function bucketOf(core: Core, agent: number, reservation: AgentReservation): number {
  const { role, reservationId, volume } = reservation;
  const isUnreservedDisk = volume !== undefined && role === ANY_ROLE;
  const isShared = volume?.shared === true;
  const kind = isShared || isUnreservedDisk ? BucketKind.volume : BucketKind.reserved;
  const found = core.findBucket(agent, kind, reservationId);
  if (found !== NONE) return found;
  const owner = isUnreservedDisk ? NONE : core.ledger.acquireRole(role);
  const needs = isShared ? Need.shared : 0;
  return core.addBucket(agent, { kind, owner, needs, reservationId, isShared });
}

function isSameReservations(
  left: readonly AgentReservation[],
  right: readonly AgentReservation[],
): boolean {
  return (
    left.length === right.length &&
    left.every((reservation, at) => {
      const other = right[at];
      const isSameVolume = reservation.volume?.shared === other?.volume?.shared;
      return (
        isSameVolume &&
        reservation.role === other?.role &&
        reservation.reservationId === other.reservationId
      );
    })
  );
}

/**
 * Removes all buckets except the unreserved bucket. They are then recreated in the order of the new
 * reservations. The agent must have no holdings.
 */
function dropOtherBuckets(core: Core, agent: number): void {
  const { agents, buckets, space } = core.ledger;
  const first = agents.firstBucket[agent] as number;
  for (let bucket = buckets.next[first] as number; bucket !== NONE; ) {
    const next = buckets.next[bucket] as number;
    setTotal(core, bucket, new Float64Array(space.stride));
    core.maybeRemoveBucket(agent, bucket);
    bucket = next;
  }
}

/** The revocable bucket exists as long as it has capacity or holdings. */
function dropEmptyRevocable(core: Core, agent: number): void {
  const bucket = core.findBucket(agent, BucketKind.revocable);
  if (bucket !== NONE) core.maybeRemoveBucket(agent, bucket);
}

function setTotal(core: Core, bucket: number, total: Float64Array): void {
  const { buckets, space } = core.ledger;
  for (let k = 0; k < space.stride; k++)
    total[k] = (total[k] as number) - (buckets.total.data[bucket * space.stride + k] as number);
  core.ledger.resize(bucket, total, 0, 1);
}

function vectorOf(core: Core, amounts: Resources): Float64Array {
  const vector = new Float64Array(core.ledger.space.stride);
  core.ledger.space.read(amounts, vector, 0);
  return vector;
}

function addTo(sum: Float64Array, part: Float64Array, sign: 1 | -1): void {
  for (let k = 0; k < sum.length; k++) sum[k] = (sum[k] as number) + sign * (part[k] as number);
}

function enterAllocation(core: Core, agent: number, allocation: ChargedAllocation): void {
  const unreserved = core.ledger.agents.firstBucket[agent] as number;
  enter(core, agent, unreserved, allocation, allocation.unreserved);
  for (const { reservation, amount } of allocation.reservedParts)
    enter(core, agent, bucketOf(core, agent, reservation), allocation, amount);
  if (isEmpty(allocation.revocable)) return;
  enter(core, agent, core.revocableBucket(agent), allocation, allocation.revocable);
}

/**
 * Charges an allocation on an agent that no longer exists, or credits it if `sign` is −1. The whole
 * allocation counts as unreserved, and in the default pool. The client is not removed until the
 * allocation is credited.
 */
export function chargeElsewhere(core: Core, allocation: Allocation, sign: 1 | -1): void {
  const { ledger } = core;
  const client = core.clientOf(allocation.framework, allocation.role);
  const role = ledger.clients.role[client] as number;
  const amounts = vectorOf(core, allocation.resources);
  const pool = ledger.pools.find();
  ledger.chargeClient(client, amounts, 0, sign, pool);
  ledger.consume(role, amounts, 0, sign, pool);
  ledger.chargeClient(client, vectorOf(core, allocation.revocable), 0, sign, pool);
  if (allocation.kind === 'task') {
    addTo(amounts, vectorOf(core, allocation.revocable), 1);
    ledger.tiers.charge(role, TIERS.indexOf(allocation.tier ?? 'production'), amounts, sign);
  }
  ledger.clients.holdings[client] = (ledger.clients.holdings[client] as number) + sign;
  if (sign < 0) core.maybeForget(client);
}
