// Finds, for a pending report, the quota limits that keep a task from starting. `limitCauses` is the
// entry point. A limit applies to the whole cluster or to one pool. It is named only if it refuses
// the task on every agent there.

import type { WaitCause, WaitCauseOf } from '../../../common/model/causes/waitCause.ts';
import { NO_AGENT } from '../../../common/model/guest.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { parseJobKey } from '../../../common/model/keys.ts';
import { type Pool, poolOf, poolsToTry } from '../../../common/model/pools.ts';
import { amountOf, isEmpty, max } from '../../../common/model/resources.ts';
import { comparePaths } from '../../../common/model/rolePaths.ts';
import { poolsWithQuota } from '../allocator/poolRoles.ts';
import { scopeKey } from '../capacity/limits.ts';
import { type LedgerEntry, promisedIn, type QuotaLedger } from '../capacity/quotaLedger.ts';
import { reservedShareOf } from '../capacity/reservedShare.ts';
import { type AgentHost, NODE_RULES } from './fitChecks.ts';
import { keptFrom } from './heldQuota.ts';
import {
  exceededLimitCauses,
  LIMIT_CHECKS,
  poolVeto,
  type QuotaVeto,
  quotaVeto,
  requestOn,
} from './quotaChecks.ts';
import { fitsWhenEmpty } from './roomWhenEmpty.ts';
import type { Simulation } from './simulation.ts';

/**
 * Returns the veto of a limit that the task would exceed, or undefined if the task stays within
 * the limits on at least one agent. Agents differ because of reservations: the role already pays
 * for reserved resources, so using them takes no more quota. With `pool`, only the limits and the
 * agents of that pool count.
 */
export function limitOnAllAgents({ quota, hosts }: Simulation, group: TaskGroup, pool?: string) {
  const vetoOf = pool === undefined ? quotaVeto : poolVeto;
  const veto = vetoOf(quota, { ...group, pool }, LIMIT_CHECKS);
  const avoidsLimit = (host: AgentHost): boolean =>
    !isEmpty(host.reserved ?? {}) &&
    (pool === undefined || poolOf(host.agent).name === pool) &&
    !vetoOf(quota, requestOn(host, group), LIMIT_CHECKS);
  return veto === undefined || hosts.some(avoidsLimit) ? undefined : veto;
}

/**
 * Returns the pools that have an agent on which the task could ever run, in the task's order. The
 * result is empty if no Quota names a pool.
 */
export function usablePools(simulation: Simulation, group: TaskGroup): readonly string[] {
  const { quota, hosts } = simulation;
  if (quota === undefined || poolsWithQuota(quota.roles).size === 0) return [];
  const context = simulation.contextOf(group);
  const pools = new Map<string, Pool>();
  for (const { agent } of hosts) {
    const pool = poolOf(agent);
    if (!pools.has(pool.name) && fitsWhenEmpty(agent, context, NODE_RULES))
      pools.set(pool.name, pool);
  }
  return poolsToTry([...pools.values()], group.constraints).map(({ name }) => name);
}

/** Returns, by pool, the limits of these pools that the task exceeds on all their agents. */
export function poolLimitCauses(
  simulation: Simulation,
  group: TaskGroup,
  pools: readonly string[],
): ReadonlyMap<string, readonly WaitCause[]> {
  const byPool = new Map<string, readonly WaitCause[]>();
  for (const pool of pools) {
    const veto = limitOnAllAgents(simulation, group, pool);
    if (veto === undefined) continue;
    byPool.set(pool, [
      ...(veto.causes?.() ?? []),
      ...countedReservations(simulation.hosts, veto),
      ...heldForOthers(simulation, group, veto),
    ]);
  }
  return byPool;
}

/**
 * Returns all limits that the task exceeds, if together they refuse it on every agent. `pools` is
 * the result of `usablePools`. It reads only hosts with reservations.
 */
export function limitCauses(
  simulation: Simulation,
  group: TaskGroup,
  pools: readonly string[],
): readonly WaitCause[] | undefined {
  const ofCluster = clusterLimitCauses(simulation, group);
  const byPool = poolLimitCauses(simulation, group, pools);
  const isAtLimitInEachPool = pools.length > 0 && byPool.size === pools.length;
  if (ofCluster === undefined && !isAtLimitInEachPool) return undefined;
  return [ofCluster ?? [], ...byPool.values()].flat();
}

function clusterLimitCauses(simulation: Simulation, group: TaskGroup) {
  const { quota, hosts } = simulation;
  const veto = limitOnAllAgents(simulation, group);
  if (quota === undefined || veto === undefined) return undefined;
  // A reservation may avoid some limits. Name those of the agent where the task exceeds the fewest.
  const requests = hosts
    .filter(({ reserved = {} }) => !isEmpty(reserved))
    .map((host) => requestOn(host, group));
  const { request, causes } = [group, ...requests]
    .map((candidate) => ({ request: candidate, causes: exceededLimitCauses(quota, candidate) }))
    // A reservation may avoid the cluster's limits in a pool whose own limit refuses the task.
    .filter((candidate) => candidate.causes.length > 0)
    .reduce((best, next) => (countLimits(next.causes) < countLimits(best.causes) ? next : best));
  return [
    ...causes,
    ...countedReservations(hosts, quotaVeto(quota, request)),
    ...heldForOthers(simulation, group, veto),
  ];
}

/** One cause may list several exceeded limits of a role. */
const countLimits = (causes: readonly WaitCause[]): number =>
  causes.reduce((sum, cause) => sum + ('excesses' in cause ? cause.excesses.length : 1), 0);

/**
 * Says how much of the exceeded limit is used by holds. Without this cause, a user could not see why
 * the role consumes more than the sum of its Pods' requests.
 */
function heldForOthers(
  { quota, occupancy }: Simulation,
  group: TaskGroup,
  { code, limitOf, resource, pool }: QuotaVeto,
): readonly WaitCause[] {
  if (limitOf === undefined || quota === undefined) return [];
  const key = scopeKey({
    role: limitOf,
    tier: code === 'TierLimit' ? group.tier : undefined,
    pool,
  });
  // The quota that is promised to other jobs, except what updates keep free for a rollback.
  const kept = keptFrom(quota.kept, group).filter(({ kind }) => kind !== 'rollback');
  // A role's limit counts all held room, even beyond the promise. A tier's limit counts the promise.
  const countedPart = (entry: LedgerEntry) =>
    max(entry.promised, code === 'TierLimit' ? {} : entry.held);
  const amountIn = (entries: QuotaLedger) =>
    amountOf(promisedIn(entries, { key }, countedPart), resource);
  const held = amountIn(kept);
  if (held === 0) return [];
  const largestHolder = largestHolderOf(kept, group, { amountIn, occupancy });
  return [{ code: 'HeldForOthers', role: limitOf, pool, resource, held, largestHolder }];
}

/**
 * Returns the workload for which the most quota is held. Returns undefined if it is in another
 * namespace, because the reader of the report may have no access there.
 */
function largestHolderOf(
  kept: QuotaLedger,
  reader: TaskGroup,
  {
    amountIn,
    occupancy,
  }: Pick<Simulation, 'occupancy'> & { amountIn: (of: QuotaLedger) => number },
): WaitCauseOf<'HeldForOthers'>['largestHolder'] {
  const largest = [...Map.groupBy(kept, ({ jobKey }) => jobKey)]
    .map(([key, entries]) => ({ key, entries, amount: amountIn(entries) }))
    .reduce((best, next) =>
      (next.amount - best.amount || comparePaths(best.key, next.key)) > 0 ? next : best,
    );
  const { kind, namespace, name } = parseJobKey(occupancy?.shownKeyOf(largest.key) ?? largest.key);
  if (namespace !== parseJobKey(reader.jobKey).namespace) return undefined;
  const hasUnplacedPod = largest.entries.some(({ room }) => room?.agent === NO_AGENT);
  return { kind, name, hasUnplacedPod };
}

/**
 * Names the Reservations that count against each exceeded limit. Stopping the tasks in a
 * reservation would not help, because the reservation counts as consumed even when it is idle.
 */
export function countedReservations(
  hosts: readonly AgentHost[],
  veto: QuotaVeto | undefined,
): readonly WaitCause[] {
  const reservations = hosts
    .filter(({ agent }) => veto?.pool === undefined || poolOf(agent).name === veto.pool)
    .flatMap(({ agent }) => agent.reservations);
  return (veto?.excesses ?? []).flatMap((excess) => reservedShareOf(reservations, excess) ?? []);
}
