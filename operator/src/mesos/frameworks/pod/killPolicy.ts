import type { KillPolicy } from '../../../../../common/schema/mesos/task.ts';

/**
 * Default grace period of Mesos's command executor.
 * Source: Mesos `src/launcher/executor.cpp`.
 */
export const DEFAULT_GRACE_SECONDS = 3;
const MAX_GRACE_SECONDS = 86_400;

/**
 * Returns a kill policy's grace period, rounded up to whole seconds. Returns the default if no
 * period is set, and undefined if the period is negative.
 */
export function graceSecondsOf(policy: KillPolicy | undefined): number | undefined {
  const nanoseconds = policy?.grace_period?.nanoseconds;
  if (nanoseconds === undefined) return DEFAULT_GRACE_SECONDS;
  if (nanoseconds < 0) return undefined;
  return Math.min(Math.ceil(nanoseconds / 1e9), MAX_GRACE_SECONDS);
}
