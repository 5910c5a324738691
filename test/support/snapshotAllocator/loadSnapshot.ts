import { comparePaths } from '../../../common/model/rolePaths.ts';
import { Core } from '../../../operator/src/allocator/engine/core.ts';
import {
  admitAgent,
  chargeElsewhere,
  putAgent,
} from '../../../operator/src/allocator/engine/enterAgent.ts';
import {
  enterFilter,
  putFramework,
} from '../../../operator/src/allocator/engine/enterFramework.ts';
import { admitRole, putRole } from '../../../operator/src/allocator/engine/enterRole.ts';
import { engineOptionsOf } from '../../../operator/src/allocator/engine/options.ts';
import type { AllocateOptions, AllocatorSnapshot } from '../../../operator/src/allocator/types.ts';

/**
 * Loads a ledger from a snapshot. The order of the snapshot's lists does not matter.
 *
 * These are loaded as they are, not rejected: amounts above an agent's total, guarantees above
 * limits, and allocations on agents that no longer exist.
 */
export function loadSnapshot(
  snapshot: AllocatorSnapshot,
  options: Omit<AllocateOptions, 'seed'>,
): Core {
  const core = new Core(engineOptionsOf(options));
  admitNames(core, snapshot);
  for (const role of snapshot.roles.toSorted((left, right) => comparePaths(left.path, right.path)))
    putRole(core, role, true);
  core.ledger.pools.sumGuarantees(snapshot.roles);
  core.ledger.poolBounds.renew(snapshot.roles);
  for (const framework of byId(snapshot.frameworks)) putFramework(core, framework);
  const onAgent = Map.groupBy(snapshot.allocations, (allocation) => allocation.agent);
  for (const agent of byId(snapshot.agents)) putAgent(core, agent, onAgent.get(agent.id) ?? []);
  for (const [agent, allocations] of onAgent)
    if (core.ledger.agents.find(agent) === undefined)
      for (const allocation of allocations) chargeElsewhere(core, allocation, 1);
  for (const filter of snapshot.filters)
    if (filter.untilMs > options.nowMs) enterFilter(core, filter);
  for (const { framework, role, count, pool } of snapshot.counts ?? []) {
    const client = core.findClient(framework, role);
    const isCurrent = core.ledger.frameworks.get(framework)?.roles.has(role) === true;
    if (client !== undefined && isCurrent)
      core.ledger.addCount(client, count, core.ledger.pools.find(pool));
  }
  core.dueAll();
  return core;
}

function byId<Item extends { readonly id: string }>(items: readonly Item[]): readonly Item[] {
  return items.toSorted((left, right) => comparePaths(left.id, right.id));
}

/** Adds all resource names first: columns must not be widened while rows are being written. */
function admitNames(core: Core, snapshot: AllocatorSnapshot): void {
  for (const agent of snapshot.agents) admitAgent(core, agent, []);
  for (const role of snapshot.roles) admitRole(core, role);
  admitAgent(core, undefined, snapshot.allocations);
}
