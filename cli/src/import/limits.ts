import { isObject, type Raw } from './fields.ts';

/** The minimum and maximum that the API server accepts for each numeric field of a job. */
export const LIMITS: { readonly [field: string]: readonly [least: number, most: number] } = {
  instances: [0, 100_000],
  parallelism: [1, 100_000],
  priority: [0, 1_000_000],
  maxRetries: [0, 1000],
  maxRunSeconds: [1, 31_536_000],
  ttlSecondsAfterFinished: [0, 31_536_000],
  startingDeadlineSeconds: [1, 604_800],
  succeeded: [0, 100],
  failed: [0, 100],
  killGraceSeconds: [0, 3600],
  initialDelaySeconds: [0, 86_400],
  startupSeconds: [0, 86_400],
  intervalSeconds: [1, 3600],
  timeoutSeconds: [1, 600],
  maxConsecutiveFailures: [0, 100],
  batchSize: [1, 1000],
  maxSurge: [0, 1000],
  watchSeconds: [0, 86_400],
  maxPerInstanceFailures: [0, 100],
  maxFailedInstances: [0, 10_000],
  pulseSeconds: [1, 86_400],
  progressDeadlineSeconds: [1, 86_400],
};

/** Nested job fields that contain numbers listed in `LIMITS`. */
export const PARTS: ReadonlySet<string> = new Set([
  'jobTemplate',
  'spec',
  'template',
  'health',
  'update',
  'historyLimits',
]);

/**
 * Clamps each number that the API server would reject to the nearest valid value, and reports the
 * change.
 */
export function withinLimits(kind: string, spec: Raw, report: (text: string) => void): Raw {
  const fitted = (name: string, value: unknown): unknown => {
    if (isObject(value)) return PARTS.has(name) ? withinLimits(kind, value, report) : value;
    const limits = LIMITS[name];
    if (limits === undefined || typeof value !== 'number') return value;
    const [lowest, max] = limits;
    // Only a ServiceJob may have no instances.
    const min = name === 'instances' && kind !== 'ServiceJob' ? 1 : lowest;
    const fit = Math.min(max, Math.max(min, Math.ceil(value)));
    if (fit !== value) report(`${name} is set to ${fit}, because ${value} is not allowed`);
    return fit;
  };
  return Object.fromEntries(
    Object.entries(spec).map(([name, value]) => [name, fitted(name, value)]),
  );
}
