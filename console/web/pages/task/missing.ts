import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';

/**
 * Returns a warning if replacing one task would leave the job below `sla.minAvailable` until the
 * new task starts.
 */
export function missingWithout({ spec, status }: ServiceJobObject): readonly string[] {
  const least = spec.sla?.minAvailable ?? 0;
  const running = status?.counts?.running ?? 0;
  return least === 0 || running > least
    ? []
    : [`its job has ${running} running and needs ${least} at any time (sla.minAvailable)`];
}
