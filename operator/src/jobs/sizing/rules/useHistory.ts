import { type Histogram, quantileOf, withValue } from '../../../../../common/model/histogram.ts';
import { isEmpty, max, type Resources, resources } from '../../../../../common/model/resources.ts';

/** The highest usage of one instance in one period. */
export interface Peak {
  /** CPU and memory. */
  readonly used: Resources;
  /** Memory limit at which an instance was OOM-killed, or 0 if none was. */
  readonly killedAtBytes: number;
  /** Set if memory is known from samples alone, which miss a short peak. */
  readonly isSampled?: true;
}

/**
 * Usage history of a job's instances, divided into periods. Only time with measurements counts
 * towards a period.
 */
export interface UseHistory {
  /** Peak usage of instances past their start-up, one entry per period, current period first. */
  readonly peaks: readonly Peak[];
  /**
   * Peak usage of instances in their first minutes, newest first. Only periods in which instances
   * started have an entry.
   */
  readonly starts: readonly Resources[];
  /** Measured time in the current period. */
  readonly newestMs: number;
  /** The requests of an instance. */
  readonly requested: Resources;
  /**
   * Usage histograms of instances past their start-up. They are in memory only, so a new process
   * starts with empty histograms.
   */
  readonly cpus: Histogram;
  readonly mem: Histogram;
}

/** Number of periods for which start-up peaks are retained. */
const START_PERIODS = 3;

/** Number of complete periods in a window: a week if periods are days. */
export const PERIODS = 7;

export const NO_PEAK: Peak = { used: {}, killedAtBytes: 0 };
const NO_VALUES: Histogram = { weights: [], referenceMs: 0 };
export const EMPTY_HISTORY: UseHistory = {
  peaks: [NO_PEAK],
  starts: [],
  newestMs: 0,
  requested: {},
  cpus: NO_VALUES,
  mem: NO_VALUES,
};

/** One measurement of one instance. */
export interface InstanceUse {
  /** Absent if usage was not measured. */
  readonly used?: Resources | undefined;
  /** The highest memory usage in the instance's life. Absent if its node does not count it. */
  readonly peakBytes?: number | undefined;
  readonly killedAtBytes?: number | undefined;
  /** True if the instance started long enough ago for its usage to be typical. */
  readonly isSteady: boolean;
  /** False if the measurement counts only towards peaks, not typical usage. Default: true. */
  readonly isSample?: boolean;
}

/** The history with one more measurement. */
export function withUse(
  history: UseHistory,
  { used, peakBytes, killedAtBytes = 0, isSteady, isSample = true }: InstanceUse,
  { nowMs, periodMs }: { readonly nowMs: number; readonly periodMs: number },
): UseHistory {
  const [newest = NO_PEAK, ...older] = history.peaks;
  const highest = used && max(used, { mem: peakBytes ?? 0 });
  const isSampled =
    used === undefined ? newest.isSampled : peakBytes === undefined && !isCounted(newest);
  const peak = peakOf(newest, isSteady ? highest : undefined, { killedAtBytes, isSampled });
  const peaks = peak === newest ? history.peaks : [peak, ...older];
  if (used === undefined || highest === undefined) return { ...history, peaks };
  if (!isSteady) return { ...history, peaks, starts: withStart(history.starts, highest) };
  if (!isSample && history.cpus.weights.length > 0) return { ...history, peaks };
  return {
    ...history,
    peaks,
    cpus: withValue(history.cpus, used['cpus'] ?? 0, nowMs, periodMs),
    mem: withValue(history.mem, (used['mem'] ?? 0) / MIB, nowMs, periodMs),
  };
}

function withStart(starts: readonly Resources[], used: Resources): readonly Resources[] {
  const [newest = {}, ...older] = starts;
  const highest = higherOf(newest, used);
  return highest === newest && starts.length > 0 ? starts : [highest, ...older];
}

/**
 * Returns the higher of two usage values, rounded up to two significant digits so that the stored
 * value rarely changes.
 */
function higherOf(before: Resources, used: Resources): Resources {
  const [cpus, mem] = [used['cpus'] ?? 0, used['mem'] ?? 0];
  const isHigher = cpus > (before['cpus'] ?? 0) || mem > (before['mem'] ?? 0);
  return isHigher
    ? max(before, resources({ cpus: roundedUp(cpus, 10), mem: roundedUp(mem, MIB) }))
    : before;
}

function peakOf(
  before: Peak,
  used: Resources = {},
  { killedAtBytes, isSampled = false }: { killedAtBytes: number; isSampled: boolean | undefined },
): Peak {
  const highest = higherOf(before.used, used);
  const isSame = highest === before.used && isSampled === (before.isSampled ?? false);
  if (isSame && killedAtBytes <= before.killedAtBytes) return before;
  return {
    used: highest,
    killedAtBytes: Math.max(before.killedAtBytes, killedAtBytes),
    ...(isSampled && { isSampled }),
  };
}

/**
 * Whether a kernel counted the peak of at least one instance. That one stands for the others, so an
 * old node or node agent among newer ones takes no suggestion away.
 */
const isCounted = ({ used, isSampled }: Peak): boolean => !isEmpty(used) && !isSampled;

/** The history after `elapsedMs` more of measured time. */
export function withTime(history: UseHistory, elapsedMs: number, periodMs: number): UseHistory {
  const newestMs = history.newestMs + elapsedMs;
  if (newestMs < periodMs) return { ...history, newestMs };
  return {
    ...history,
    newestMs: 0,
    peaks: [NO_PEAK, ...history.peaks.slice(0, PERIODS)],
    starts: isEmpty(history.starts[0] ?? {})
      ? history.starts
      : [{}, ...history.starts.slice(0, START_PERIODS - 1)],
  };
}

/**
 * Returns the history after the requests have changed. After an increase, a whole new window must
 * be measured to show whether the increase is needed. Until then, the previous peak is used as the
 * current peak.
 */
export function withRequest(history: UseHistory, requested: Resources): UseHistory {
  const before = history.requested;
  if (SIZED.every((name) => before[name] === requested[name])) return history;
  const kept = resources({ cpus: requested['cpus'], mem: requested['mem'] });
  if (!asksForMore(requested, before)) return { ...history, requested: kept };
  return { ...history, requested: kept, peaks: [highestOf(history)], newestMs: 0 };
}

/** The measured time that the history covers. */
export const measuredMsOf = ({ peaks, newestMs }: UseHistory, periodMs: number): number =>
  (peaks.length - 1) * periodMs + newestMs;

/** Continues an earlier history with a later one. No peak that is still in the window is lost. */
export function joinHistories(
  earlier: UseHistory,
  later: UseHistory,
  periodMs: number,
): UseHistory {
  const { peaks, starts, newestMs, requested } = withRequest(earlier, later.requested);
  // The last period of the earlier history and the first of the later one count as one.
  const shared = highestOf({ peaks: [...later.peaks.slice(-1), ...peaks.slice(0, 1)], starts: [] });
  const joined = {
    ...later,
    requested,
    peaks: [...later.peaks.slice(0, -1), shared, ...peaks.slice(1)].slice(0, PERIODS + 1),
    starts: later.starts.reduce(withStart, starts),
  };
  return withTime(joined, newestMs, periodMs);
}

/** Resources whose use is measured; CPU is lowered first. */
export const SIZED = ['cpus', 'mem'] as const;
export type SizedResource = (typeof SIZED)[number];

/** True if any request has increased. False if no earlier request is known. */
export const asksForMore = (requested: Resources, before: Resources): boolean =>
  !isEmpty(before) && SIZED.some((name) => (requested[name] ?? 0) > (before[name] ?? 0));

/** The parts of the history that are stored. */
export type Highs = Pick<UseHistory, 'peaks' | 'starts'>;

export const highestOf = ({ peaks, starts }: Highs): Peak => ({
  used: [...peaks.map(({ used }) => used), ...starts].reduce(max, {}),
  killedAtBytes: Math.max(0, ...peaks.map(({ killedAtBytes }) => killedAtBytes)),
  ...(peaks.some(({ isSampled }) => isSampled) && !peaks.some(isCounted) && { isSampled: true }),
});

/**
 * Returns the `permille` quantile of the usage of instances past their start-up, or undefined if
 * there are no measurements.
 */
export function usualUse({ cpus, mem }: UseHistory, permille: number): Resources | undefined {
  if (cpus.weights.length === 0) return undefined;
  return { cpus: quantileOf(cpus, permille), mem: quantileOf(mem, permille) * MIB };
}

const MIB = 2 ** 20;

/** Rounds up to two significant digits, in multiples of `unit`. */
export function roundedUp(value: number, unit: number): number {
  const units = Math.ceil(value / unit);
  const step = 10 ** Math.max(0, Math.floor(Math.log10(Math.max(units, 1))) - 1);
  return Math.ceil(units / step) * step * unit;
}
