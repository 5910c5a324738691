import { CAUSES, type Replacement } from './replacement.ts';
import type { Entry, Instance } from './replacementTable.ts';

/**
 * The room of a stopped guest, `old`, which Mezzo holds for the Pod that will replace it. For
 * example, a Deployment deletes a Pod of 2 CPUs in a rollout, and creates the new Pod a moment
 * later. In between, those 2 CPUs are a vacancy, and other pending work cannot start in them.
 * `heir` names the ReplicaSet for whose Pods Mezzo has evicted the guest, if it has.
 */
export interface Vacancy extends Instance, Pick<Replacement, 'old' | 'heir' | 'isForRollout'> {
  /** True if the room could not be held, so that at most the quota is kept. */
  readonly isRoomless?: boolean;
  /** True if the new Pod has failed to start in the room. */
  readonly isUnusable?: boolean;
  readonly isDrained?: boolean;
}

export function vacancyOf({ jobKey, instance, replacement }: Entry): Vacancy {
  const { old, heir, cause, state, lastCheck, isForRollout = false } = replacement;
  const isRoomless = lastCheck?.isRoomless ?? false;
  const isUnusable = state.kind === 'unusable';
  const { isDrained } = CAUSES[cause];
  return { jobKey, instance, old, heir, isForRollout, isRoomless, isUnusable, isDrained };
}
