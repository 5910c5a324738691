import { estimateRevocable } from '../src/estimator/estimateRevocable.ts';
import {
  DEFAULT_ESTIMATOR_CONFIG,
  EMPTY_ESTIMATOR_STATE,
  type EstimatorConfig,
} from '../src/estimator/types.ts';
import type { Interval } from './readTrace.ts';

/** Called with each interval in turn. Returns the CPU to lend until the next interval. */
export type Lender = (interval: Interval) => number;

export interface LenderOptions {
  readonly capacityMillis: number;
  /** The median time between intervals. */
  readonly stepMs: number;
}

/** The policies by name. */
export const POLICIES = {
  default: (options) => estimator(options, {}),
  careful: (options) => estimator(options, { marginPercent: 100, roomPercent: 15 }),
  window: windowRule,
} as const satisfies { readonly [name: string]: (options: LenderOptions) => Lender };

export type PolicyName = keyof typeof POLICIES;

const useOf = ({ pods }: Interval): number => pods.reduce((sum, pod) => sum + pod.cpuMillis, 0);

/** Runs the node agent's estimator. */
function estimator(
  { capacityMillis, stepMs }: LenderOptions,
  changes: Partial<EstimatorConfig>,
): Lender {
  const config: EstimatorConfig = {
    ...DEFAULT_ESTIMATOR_CONFIG,
    staleAfterMs: Math.max(DEFAULT_ESTIMATOR_CONFIG.staleAfterMs, 3 * stepMs),
    ...changes,
  };
  let state = EMPTY_ESTIMATOR_STATE;
  return (interval) => {
    const { atMs, pods } = interval;
    const unknown = { memoryBytes: undefined, cpuPressurePermille: undefined };
    const step = estimateRevocable(
      state,
      {
        atMs,
        monotonicMs: atMs,
        node: {
          capacityMillis,
          cpuMillis: useOf(interval),
          memoryPressurePermille: undefined,
          ...unknown,
        },
        pods: {
          kind: 'read',
          leftOut: 0,
          pods: pods.map(({ pod, requestMillis = 0, cpuMillis }) => ({
            uid: pod,
            qos: 'burstable' as const,
            requestMillis,
            cpuMillis,
            ...unknown,
          })),
        },
      },
      atMs,
      config,
    );
    state = step.state;
    return step.estimate.revocableMillis;
  };
}

const WINDOW_MS = 600_000;

/**
 * A simple baseline for comparison: owners keep their peak usage of the last 10 minutes, plus 20 %,
 * plus half a CPU.
 */
function windowRule({ capacityMillis }: LenderOptions): Lender {
  // Samples from `first` on are in the window, and each is higher than all later ones.
  const peaks: { readonly atMs: number; readonly use: number }[] = [];
  let first = 0;
  return (interval) => {
    const [{ atMs }, use] = [interval, useOf(interval)];
    while (peaks.length > first && (peaks.at(-1)?.use ?? 0) <= use) peaks.pop();
    peaks.push({ atMs, use });
    while (atMs - (peaks[first]?.atMs ?? atMs) >= WINDOW_MS) first += 1;
    const highest = peaks[first]?.use ?? use;
    return Math.max(0, capacityMillis - highest * 1.2 - 500);
  };
}
