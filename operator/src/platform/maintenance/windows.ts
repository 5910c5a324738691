import { daemonNodeOf } from '../../../../common/schema/guestOwner.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import type { MaintenanceWindowObject } from '../../../../common/schema/mezzoKinds.ts';
import type { Unavailability } from '../../allocator/offerBook.ts';
import { attributesOf } from '../../capacity/agents.ts';
import type { World } from '../../runtime/world.ts';
import { agentOfPod } from '../../tasks/agentOfPod.ts';
import type { LaunchFailure } from '../../tasks/launchFailure.ts';

export type Phase = 'Scheduled' | 'Active' | 'Done';

export const startOf = (window: MaintenanceWindowObject): number => Date.parse(window.spec.start);
export const endOf = (window: MaintenanceWindowObject): number =>
  startOf(window) + window.spec.durationSeconds * 1000;

export function phaseOf(window: MaintenanceWindowObject, nowMs: number): Phase {
  if (nowMs < startOf(window)) return 'Scheduled';
  return nowMs < endOf(window) ? 'Active' : 'Done';
}

function covers(world: World, { spec }: MaintenanceWindowObject, node: Node): boolean {
  const { agents, selector } = spec;
  if (agents?.includes(node.metadata.name)) return true;
  if (selector === undefined || Object.keys(selector).length === 0) return false;
  const labels = attributesOf(node, world.agents.get({ name: node.metadata.name }));
  return Object.entries(selector).every(([key, value]) => labels[key] === value);
}

/** Returns the sorted names of a window's agents. */
export const agentsOf = (world: World, window: MaintenanceWindowObject): readonly string[] =>
  world.nodes
    .list()
    .filter((node) => covers(world, window, node))
    .map((node) => node.metadata.name)
    .toSorted();

/** Refuses a placed Pod if a window has closed its agent. A DaemonSet's Pod starts there all the same. */
export function refusalByWindow(world: World, pod: Pod, nowMs: number): LaunchFailure | undefined {
  const active = world.maintenanceWindows
    .list()
    .filter((each) => phaseOf(each, nowMs) === 'Active');
  if (active.length === 0 || daemonNodeOf(pod) !== undefined) return undefined;
  const node = world.nodes.get({ name: agentOfPod(pod) ?? '' });
  const window = node && active.find((each) => covers(world, each, node));
  const message = `maintenance window ${window?.metadata.name} has begun on ${node?.metadata.name}, so the Pod needs another node`;
  return window && { reason: 'Unavailable', message };
}

/** Agents on which an active window blocks new tasks. */
export function agentsInMaintenance(world: World, nowMs: number): ReadonlySet<string> {
  const active = world.maintenanceWindows
    .list()
    .filter((window) => phaseOf(window, nowMs) === 'Active');
  return new Set(active.flatMap((window) => agentsOf(world, window)));
}

/**
 * Returns when each agent will be unavailable. The times come from the agent's earliest window that
 * has not ended.
 * Source: Mesos `Unavailability` of offers.
 */
export function unavailableAgents(
  world: World,
  nowMs: number,
): ReadonlyMap<string, Unavailability> {
  const away = new Map<string, Unavailability>();
  const windows = world.maintenanceWindows.list();
  if (windows.length === 0) return away;
  for (const window of windows.toSorted((left, right) => startOf(left) - startOf(right))) {
    if (phaseOf(window, nowMs) === 'Done') continue;
    const unavailability = {
      startMs: startOf(window),
      durationMs: window.spec.durationSeconds * 1000,
    };
    for (const agent of agentsOf(world, window)) {
      if (!away.has(agent)) away.set(agent, unavailability);
    }
  }
  return away;
}
