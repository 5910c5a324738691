import type { MaintenanceWindowObject } from '../../../common/schema/mezzoKinds.ts';
import type { World } from '../runtime/world.ts';

/** Returns the agents that a window is draining while respecting the SLAs of their jobs. */
export function emptiedBy({ spec, status }: MaintenanceWindowObject): readonly string[] {
  if (status?.phase !== 'Active' || spec.slaPolicy === 'Ignore') return [];
  return (status.agents ?? []).filter(({ state }) => state === 'Draining').map(({ name }) => name);
}

/**
 * Returns the agents that any window is draining. Cached until a window changes, because every job
 * reconcile calls it.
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
