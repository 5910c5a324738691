import type { Histogram } from '../../../common/model/histogram.ts';

/** Percentages are whole; times are of the monotonic clock. */
export interface EstimatorConfig {
  /** The warm-up: samples of the node, and of each Pod, before it lends. Until then a Pod counts with its request. */
  readonly warmupSamples: number;
  /** After this time without a usable sample nothing is revocable. */
  readonly staleAfterMs: number;
  /** The time after which a rise of use counts half as much. */
  readonly halfLifeMs: number;
  /** The share of rises, in thousandths, for which the owners' room is large enough. */
  readonly risePermille: number;
  /** The room is at least this many standard deviations of the rises. */
  readonly sigmas: number;
  /** Added to that room. */
  readonly marginPercent: number;
  /**
   * The least room for rises, in percent of the machine's CPUs; less where owners use little: half a CPU and a third of
   * their use.
   */
  readonly roomPercent: number;
  /** Share of the machine's CPUs that is never revocable. */
  readonly reservePercent: number;
  /** The largest share of the machine's CPUs that may be revocable. */
  readonly maxPercent: number;
  /** Growth per step, of the machine's CPUs. */
  readonly growPercent: number;
  /** Consecutive samples that must allow more before one step of growth. */
  readonly calmSamples: number;
  /** A Pod waiting for CPU longer than this stops growth; 1000 never does. */
  readonly pressureHoldPermille: number;
  /** Whether unused CPU of Guaranteed Pods is revocable. CPUs that the kubelet pins (static CPU manager) never are. */
  readonly lendGuaranteed: boolean;
  /** 2 with hyper-threading. An idle CPU counts half if an owner uses the other one of its core. */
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
  /** Samples of each live Pod whose unused CPU is revocable, up to the warm-up. */
  readonly podSamples: ReadonlyMap<string, number>;
  /** Samples of the node, up to the warm-up. */
  readonly samples: number;
  /** What the node used without its revocable Pods, at the last sample. */
  readonly ownUseMillis: number | undefined;
  /** How far that rose from one sample to the next. Survives a restart. */
  readonly rises: Histogram;
  readonly lastUsableMs: number | undefined;
  readonly revocableMillis: number;
  readonly calmSamples: number;
}

/**
 * A new agent starts as if it had this many samples without a rise, so that the start of one Pod does not dominate for
 * hours.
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

/** What limited the estimate, or why there is none. */
export type LimitedBy =
  | 'noData'
  | 'staleData'
  | 'missedSample'
  | 'warmingUp'
  | 'slack'
  | 'machine'
  | 'ceiling'
  | 'growth'
  | 'pressure'
  | 'actuator';

export interface Estimate {
  readonly revocableMillis: number;
  readonly limitedBy: LimitedBy;
  /** Σ requests of the Pods whose unused CPU is revocable. */
  readonly requestedMillis: number;
  /** CPU that those Pods keep: their use and the room for a rise. */
  readonly peakMillis: number;
}
