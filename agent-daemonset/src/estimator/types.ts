import type { Histogram } from '../../../common/model/histogram.ts';

/** Percentages are integers. Times use the monotonic clock. */
export interface EstimatorConfig {
  /**
   * Number of samples needed before the node lends CPU. Each Pod needs this many samples too; until
   * then it is assumed to use its full request.
   */
  readonly warmupSamples: number;
  /** After this time without a usable sample nothing is revocable. */
  readonly staleAfterMs: number;
  /** Half-life of a recorded increase in CPU usage. */
  readonly halfLifeMs: number;
  /** Fraction of usage increases that the owners' headroom must cover, in thousandths. */
  readonly risePermille: number;
  /** The headroom is at least this many standard deviations of the usage increases. */
  readonly sigmas: number;
  /** Safety margin added to the headroom. */
  readonly marginPercent: number;
  /**
   * Minimum headroom, as a percentage of the machine's CPUs. This minimum is capped at half a CPU
   * plus a third of the owners' usage.
   */
  readonly roomPercent: number;
  /** Share of the machine's CPUs that is never revocable. */
  readonly reservePercent: number;
  /** The largest share of the machine's CPUs that may be revocable. */
  readonly maxPercent: number;
  /** Step by which the loan grows, as a percentage of the machine's CPUs. */
  readonly growPercent: number;
  /** Number of consecutive samples that must allow a larger loan before it grows by one step. */
  readonly calmSamples: number;
  /**
   * The loan does not grow while an owner waits for CPU more than this share of the time. 1000
   * disables the check.
   */
  readonly pressureHoldPermille: number;
  /**
   * Whether unused CPU of Guaranteed Pods is revocable. CPUs that the kubelet pins (static CPU
   * manager) are never revocable.
   */
  readonly lendGuaranteed: boolean;
  /**
   * Threads per core: 2 with hyper-threading. An idle thread counts as half a CPU if an owner uses
   * the sibling thread.
   */
  readonly threadsPerCore: number;
}

export const DEFAULT_ESTIMATOR_CONFIG: EstimatorConfig = {
  warmupSamples: 12,
  staleAfterMs: 30_000,
  halfLifeMs: 12 * 3_600_000,
  risePermille: 999,
  sigmas: 3,
  marginPercent: 10,
  roomPercent: 10,
  reservePercent: 0,
  maxPercent: 100,
  growPercent: 10,
  calmSamples: 3,
  pressureHoldPermille: 400,
  lendGuaranteed: true,
  threadsPerCore: 1,
};

/** The state between samples. */
export interface EstimatorState {
  /** Number of samples taken for each running Pod that lends CPU, capped at `warmupSamples`. */
  readonly podSamples: ReadonlyMap<string, number>;
  /** Number of samples of the node, capped at `warmupSamples`. */
  readonly samples: number;
  /** What all but the borrowers used at the last sample; see `othersUse`. */
  readonly ownUseMillis: number | undefined;
  /**
   * Histogram of increases in `ownUseMillis` between consecutive samples. Persisted across
   * restarts.
   */
  readonly rises: Histogram;
  readonly lastUsableMs: number | undefined;
  readonly revocableMillis: number;
  readonly calmSamples: number;
}

/**
 * A new agent starts as if it had already seen this many samples with no increase in usage.
 * Otherwise the startup of a single Pod would dominate the estimate for hours.
 */
const CALM_SAMPLES = 1000;

export const EMPTY_ESTIMATOR_STATE: EstimatorState = {
  podSamples: new Map(),
  samples: 0,
  ownUseMillis: undefined,
  rises: { weights: [CALM_SAMPLES], referenceMs: 0 },
  lastUsableMs: undefined,
  revocableMillis: 0,
  calmSamples: 0,
};

/** The factor that limited the estimate, or the reason why there is no estimate. */
export type LimitedBy =
  | 'noData'
  | 'staleData'
  | 'missedSample'
  | 'warmingUp'
  | 'machine'
  | 'newPods'
  | 'full'
  | 'ceiling'
  | 'growth'
  | 'pressure'
  | 'actuator';

export interface Estimate {
  readonly revocableMillis: number;
  readonly limitedBy: LimitedBy;
  /** Total requests of the Pods that lend their unused CPU. */
  readonly requestedMillis: number;
  /** CPU that the lending Pods keep: their usage plus headroom. */
  readonly peakMillis: number;
}
