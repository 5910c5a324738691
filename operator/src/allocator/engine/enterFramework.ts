import { TIERS } from '../../../../common/model/job.ts';
import type { AllocatorFramework, OfferFilter } from '../types.ts';
import type { FrameworkRecord } from './clientTable.ts';
import type { Core } from './core.ts';

/**
 * Adds or replaces a framework and keeps its allocations. If the framework stops suppressing offers
 * for a role, its decline filters for that role are cleared.
 */
export function putFramework(core: Core, framework: AllocatorFramework): void {
  const { ledger } = core;
  const record = ledger.frameworks.get(framework.id) ?? core.openFramework(framework.id);
  const before = record.roles;
  const suppressed = new Set<string>(framework.suppressedRoles);
  for (const role of record.suppressed)
    if (!suppressed.has(role)) forgetRefusals(core, record, role);
  record.known = true;
  record.active = framework.active;
  record.roles = new Set(framework.roles);
  record.suppressed = suppressed;
  record.capabilities = framework.capabilities;
  record.protectedRoles = framework.protectedRoles;
  record.tiers = framework.tiers ?? TIERS;
  for (const role of framework.roles) joinRole(core, framework, role);
  for (const role of before)
    if (!record.roles.has(role)) {
      forgetRefusals(core, record, role);
      leaveRole(core, record, role);
    }
}

function joinRole(core: Core, framework: AllocatorFramework, role: string): void {
  const { clients, minimums } = core.ledger;
  const client = core.clientOf(framework.id, role);
  core.refreshHandles(client);
  const smallest =
    framework.minAllocatableByRole?.[role] ??
    framework.minAllocatable ??
    core.options.minAllocatable;
  const former = clients.minimum[client] as number;
  clients.minimum[client] = minimums.acquire(smallest);
  minimums.release(former);
  core.ledger.noteMinimum(clients.role[client] as number, clients.minimum[client]);
  const old = clients.constraints[client];
  if (old !== undefined) core.constraints.forget(old);
  clients.constraints[client] = framework.constraints?.[role];
  clients.tolerations[client] = framework.tolerations;
  core.setEligible(client);
}

/** Removes a framework with its decline filters and allocation counts. Its tasks remain charged. */
export function dropFramework(core: Core, id: AllocatorFramework['id']): void {
  const { ledger } = core;
  const record = ledger.frameworks.get(id);
  if (record === undefined) return;
  record.known = false;
  record.active = false;
  record.roles = new Set();
  record.suppressed = new Set();
  for (const role of Array.from(record.clients.keys())) {
    forgetRefusals(core, record, role);
    leaveRole(core, record, role);
  }
  if (record.clients.size === 0) ledger.frameworks.delete(id);
}

function forgetRefusals(core: Core, record: FrameworkRecord, role: string): void {
  const client = record.clients.get(role);
  if (client !== undefined) core.ledger.filters.removeOfClient(client);
}

/** Removes a framework from a role and resets its allocation count there. */
export function leaveRole(core: Core, record: FrameworkRecord, role: string): void {
  const client = record.clients.get(role);
  if (client === undefined) return;
  core.ledger.resetCounts(client);
  core.setEligible(client);
  core.maybeForget(client);
}

/** Adds a decline filter. Ignores it if the agent or framework is unknown. */
export function enterFilter(core: Core, filter: OfferFilter): void {
  const { agents, clients, filters } = core.ledger;
  const { framework, role } = filter;
  const agent = agents.find(filter.agent);
  if (agent === undefined) return;
  const last = agents.offeredTo[agent] as number;
  const client = clients.matches(last, framework, role) ? last : core.findClient(framework, role);
  if (client === undefined) return;
  filters.add(client, agent, filters.refusals.read(filter), filter.untilMs, core.ledger.run);
}
