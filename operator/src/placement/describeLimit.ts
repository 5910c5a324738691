import type { TaskGroup } from '../../../common/model/job.ts';
import { amountOf, isEmpty } from '../../../common/model/resources.ts';
import { formatQuantity } from '../../../common/schema/quantity.ts';
import { describeReserved } from '../capacity/describeReserved.ts';
import type { AgentHost } from './fitChecks.ts';
import {
  describeLimits,
  LIMIT_CHECKS,
  type QuotaVeto,
  quotaVeto,
  requestOn,
} from './quotaChecks.ts';
import type { Simulation } from './simulation.ts';

/**
 * Returns the veto of a limit that the task would exceed, or undefined if the task stays within
 * the limits on at least one agent. Agents differ because of reservations: the role already pays
 * for reserved resources, so using them takes no more quota.
 */
export function limitOnAllAgents({ quota, hosts }: Simulation, group: TaskGroup) {
  const veto = quotaVeto(quota, group, LIMIT_CHECKS);
  const isExempt = (host: AgentHost): boolean =>
    !isEmpty(host.reserved ?? {}) && !quotaVeto(quota, requestOn(host, group), LIMIT_CHECKS);
  return veto === undefined || hosts.some(isExempt) ? undefined : veto;
}

/** Describes the limits that the task exceeds on all agents. It reads only hosts with reservations. */
export function describeLimit(simulation: Simulation, group: TaskGroup): string | undefined {
  const { quota, hosts } = simulation;
  const veto = limitOnAllAgents(simulation, group);
  if (quota === undefined || veto === undefined) return undefined;
  // Name only the limits that the task cannot avoid. On an agent with a reservation, the task may
  // exceed fewer limits. So build a text for each such agent too, and choose the shortest text.
  const requests = hosts
    .filter(({ reserved = {} }) => !isEmpty(reserved))
    .map((host) => requestOn(host, group));
  const { request, text } = [group, ...requests]
    .map((candidate) => ({ request: candidate, text: describeLimits(quota, candidate) }))
    .reduce((best, next) => (next.text.length < best.text.length ? next : best));
  const reserved = reservedRemark(hosts, quotaVeto(quota, request));
  return (
    (reserved === undefined ? text : `${text}; ${reserved}`) + heldRemark(simulation, group, veto)
  );
}

/**
 * Returns a remark that says how much of the exceeded limit is used by holds. Without the remark, a
 * user could not see why the role consumes more than the sum of its Pods' requests.
 */
function heldRemark(
  { occupancy }: Simulation,
  { jobKey, tier }: TaskGroup,
  { code, limitOf, resource }: QuotaVeto,
): string {
  if (limitOf === undefined || occupancy === undefined) return '';
  const inTier = code === 'TierLimit' ? tier : undefined;
  const held = amountOf(occupancy.heldWithin(limitOf, jobKey, inTier), resource);
  if (held === 0) return '';
  return `; role ${limitOf} has ${formatQuantity(resource, held)} ${resource} held for other waiting tasks, which counts as consumed`;
}

/**
 * Names the Reservations that count against each exceeded limit. Stopping the tasks in a
 * reservation would not help, because the reservation counts as consumed even when it is idle.
 */
export function reservedRemark(
  hosts: readonly AgentHost[],
  veto: QuotaVeto | undefined,
): string | undefined {
  const reservations = hosts.flatMap(({ agent }) => agent.reservations);
  const shares = (veto?.excesses ?? []).flatMap(
    (excess) => describeReserved(reservations, excess) ?? [],
  );
  return shares.length === 0 ? undefined : shares.map(({ message }) => message).join('; ');
}
