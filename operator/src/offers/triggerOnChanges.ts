import { isCapacityChange, isNodeChange, isQuotaChange } from '../capacity/changes.ts';
import { isSpecChange } from '../runtime/controller.ts';
import type { World } from '../runtime/world.ts';

/**
 * Calls `trigger` for each change that may alter an allocation. Returns a function that
 * unsubscribes.
 */
export function triggerOnChanges(world: World, trigger: () => void): () => void {
  const stops = [
    world.pods.subscribe(trigger),
    world.nodes.subscribe((event) => isNodeChange(event) && trigger()),
    world.reservations.subscribe(trigger),
    world.maintenanceWindows.subscribe(trigger),
    world.agents.subscribe((event) => isCapacityChange(event) && trigger()),
    world.roles.subscribe((event) => isSpecChange(event) && trigger()),
    world.quotas.subscribe((event) => isQuotaChange(event) && trigger()),
  ];
  return () => {
    for (const stop of stops) stop();
  };
}
