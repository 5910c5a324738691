import type { WaitCause } from '../../../common/model/causes/waitCause.ts';
import { isPodSetKey } from '../../../common/model/guest.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import type { RoleObject } from '../../../common/schema/mezzoKinds.ts';

/**
 * Returns the earliest time at which an instance may preempt other tasks, given that it has been
 * pending since `sinceMs`. Returns undefined if its role may never preempt.
 */
export function preemptsFromMs(role: RoleObject | undefined, sinceMs: number): number | undefined {
  const { enabled = true, delaySeconds = 0 } = role?.spec.preemption ?? {};
  return enabled ? sinceMs + delaySeconds * 1000 : undefined;
}

/**
 * Whether a successor skips the delays of preemption and reclaim, because its update has waited for
 * them before it stopped the old task. That is not so for a guest, whose owner stops old Pods
 * without asking Mezzo.
 */
export const waitsInUpdate = ({ jobKey }: TaskGroup): boolean => !isPodSetKey(jobKey);

/** Returns the Role setting which forbids an instance to preempt now, or undefined if it may. */
export function whyNotPreempting(
  role: RoleObject | undefined,
  { sinceMs, nowMs }: { readonly sinceMs: number; readonly nowMs: number },
): WaitCause | undefined {
  if (role === undefined) return undefined;
  const fromMs = preemptsFromMs(role, sinceMs);
  const cause = { code: 'RoleMayNotPreempt', role: role.spec.path } as const;
  if (fromMs === undefined) return cause;
  return fromMs <= nowMs ? undefined : { ...cause, untilMs: fromMs };
}
