import type { MaintenanceWindowObject } from '../../../common/schema/mezzoKinds.ts';
import type { World } from '../runtime/world.ts';

/**
 * Returns the agents that a maintenance window is draining. Only drains that respect the jobs' SLAs
 * count.
 */
export function emptiedBy({ spec, status }: MaintenanceWindowObject): readonly string[] {
  if (status?.phase !== 'Active' || spec.slaPolicy === 'Ignore') return [];
  return (status.agents ?? []).filter(({ state }) => state === 'Draining').map(({ name }) => name);
}

/**
 * Returns the agents that any maintenance window is draining. Every job reconcile calls this, so
 * the result is cached until a window changes.
 */
export function emptiedAgents({
  maintenanceWindows,
}: Pick<World, 'maintenanceWindows'>): ReadonlySet<string> {
  const windows = maintenanceWindows.list();
  const agents = drainingAgentsCache.get(windows) ?? new Set(windows.flatMap(emptiedBy));
  drainingAgentsCache.set(windows, agents);
  return agents;
}

const drainingAgentsCache = new WeakMap<readonly MaintenanceWindowObject[], ReadonlySet<string>>();
