import { type Histogram, quantileOf, withValue } from '../../../common/model/histogram.ts';
import type { MemoryShares } from '../../../common/schema/http/agentReport.ts';
import type { MemoryReading } from '../usage/memoryReading.ts';
import { followTarget, type Loan } from './followTarget.ts';

/** Percentages are integers, and relative to the memory for Pods unless noted otherwise. */
export interface MemoryConfig {
  /**
   * Safety margin, in percent. It is added to each owner's peak usage, and to the headroom for new
   * peaks.
   */
  readonly marginPercent: number;
  /**
   * Memory that stays available even if all lent memory is in use. Below this level the actuator
   * may evict borrowers.
   */
  readonly reservePercent: number;
  /** Minimum headroom for new peaks. */
  readonly roomPercent: number;
  /** Half-life of a recorded increase in memory usage. */
  readonly halfLifeMs: number;
  /** Fraction of usage increases that the headroom must cover, in thousandths. */
  readonly risePermille: number;
  /** Step by which the loan grows. */
  readonly growPercent: number;
  /** Number of consecutive samples that must allow a larger loan before it grows by one step. */
  readonly calmSamples: number;
  /** No memory is lent if tasks stall on memory for more than this share of the time. */
  readonly pressurePermille: number;
  /**
   * Maximum age of the operator's report on memory ownership. With an older report, no memory is
   * lent.
   */
  readonly staleAfterMs: number;
}

export const DEFAULT_MEMORY_CONFIG: MemoryConfig = {
  marginPercent: 20,
  reservePercent: 15,
  roomPercent: 5,
  halfLifeMs: 24 * 3_600_000,
  // At this quantile, an increase that occurs once a day affects the headroom for two more days.
  risePermille: 999.9,
  growPercent: 5,
  calmSamples: 12,
  pressurePermille: 50,
  staleAfterMs: 30_000,
};

/** The state between samples. The loan is in bytes. */
export interface MemoryState extends Loan {
  /**
   * Histogram of the amounts by which owners exceeded their previous peak within one minute, in
   * MiB. Persisted across restarts.
   */
  readonly rises: Histogram;
  /** The memory of Pods when the current minute began. */
  readonly minute: { readonly sinceMs: number; readonly pods: MemoryReading['pods'] } | undefined;
}

export const EMPTY_MEMORY_STATE: MemoryState = {
  amount: 0,
  calmSamples: 0,
  rises: { weights: [1], referenceMs: 0 },
  minute: undefined,
};

/** The factor that limited the estimate, or the reason why there is no estimate. */
export type MemoryLimit =
  | 'noOperator'
  | 'noData'
  | 'actuator'
  | 'pressure'
  | 'slack'
  | 'machine'
  | 'growth';

export interface MemoryEstimate {
  readonly bytes: number;
  readonly limitedBy: MemoryLimit;
  /** True if the owners needed memory that had been lent, while a Pod borrows memory. */
  readonly wasTooMuch: boolean;
}

/** Input of one estimate. */
export interface MemoryInput {
  /** Wall clock, for times that survive a restart. */
  readonly atMs: number;
  readonly monotonicMs: number;
  readonly reading: MemoryReading | undefined;
  /**
   * Memory ownership as reported by the operator. Undefined while the operator does not respond or
   * does not allow lending.
   */
  readonly shares: MemoryShares | undefined;
  /** Why nothing may be lent now, even if memory is idle. */
  readonly refusal: 'actuator' | 'pressure' | undefined;
}

const MIB = 2 ** 20;
/**
 * The estimate is rounded down to a multiple of this. Otherwise small changes would cause constant
 * writes to the Agent and its Node.
 */
const GRAIN = 64 * MIB;
/**
 * The owners' headroom must cover their growth over this period. Lent memory cannot be reclaimed
 * sooner, because it is freed only when a borrower exits.
 */
const RISE_MS = 60_000;

/**
 * Estimates the node's revocable memory: the Pods' requests, minus each Pod's peak usage, minus
 * headroom for new peaks. The result is capped by the memory that is left for Pods if all
 * owners use their allowance.
 *
 * Guarantees: the estimate is at most the lending Pods' requests minus their peak usage. It drops
 * to zero immediately if any input is unknown or memory is low. Decreases apply immediately;
 * increases apply in steps.
 */
export function estimateMemory(
  state: MemoryState,
  input: MemoryInput,
  config: MemoryConfig,
): { readonly state: MemoryState; readonly estimate: MemoryEstimate } {
  const { reading, shares, refusal } = input;
  if (shares === undefined) return lendNothing(state, 'noOperator');
  if (reading === undefined) return lendNothing(state, 'noData');
  const borrowed = shares.borrowers.reduce(
    (sum, { uid, borrowsBytes }) => sum + Math.min(borrowsBytes, heldBy(reading, uid)),
    0,
  );
  const leftBytes = reading.availableBytes + borrowed;
  const wasTooMuch = shares.borrowers.length > 0 && state.amount > leftBytes;
  const known = recordRise(state, { reading, shares }, input, config.halfLifeMs);
  if (refusal !== undefined) return lendNothing(known, refusal, wasTooMuch);
  const target = decideTarget(known, { reading, shares, leftBytes }, config);
  const { heldBy: brake, ...loan } = followTarget(
    known,
    { amount: target.bytes, isPressed: false },
    {
      step: percentOf(reading.totalBytes, config.growPercent),
      calmSamples: config.calmSamples,
    },
  );
  return {
    state: { ...known, ...loan },
    estimate: {
      bytes: Math.floor(loan.amount / GRAIN) * GRAIN,
      limitedBy: brake ?? target.limitedBy,
      wasTooMuch,
    },
  };
}

/** Sets the loan to zero, from which it grows again in steps. */
const lendNothing = (state: MemoryState, limitedBy: MemoryLimit, wasTooMuch = false) => ({
  state: { ...state, amount: 0, calmSamples: 0 },
  estimate: { bytes: 0, limitedBy, wasTooMuch },
});

const heldBy = ({ pods }: MemoryReading, uid: string): number => pods.get(uid)?.heldBytes ?? 0;

interface MemoryFacts {
  readonly reading: MemoryReading;
  readonly shares: MemoryShares;
}

/** Records, once a minute, how far owners exceeded their previous peak. */
function recordRise(
  state: MemoryState,
  { reading: { pods }, shares }: MemoryFacts,
  { monotonicMs, atMs }: MemoryInput,
  halfLifeMs: number,
): MemoryState {
  const { minute, rises } = state;
  const sinceMs = monotonicMs - (minute?.sinceMs ?? -Infinity);
  if (sinceMs < RISE_MS) return state;
  const next = { ...state, minute: { sinceMs: monotonicMs, pods } };
  // After a gap in the samples, the rate of increase is unknown.
  if (minute === undefined || sinceMs > 2 * RISE_MS) return next;
  let rise = 0;
  for (const { uid, keepsBytes } of shares.owners) {
    const before = minute.pods.get(uid)?.peakBytes;
    const now = pods.get(uid)?.peakBytes;
    if (before === undefined || now === undefined) continue;
    rise += Math.max(0, now - Math.max(before, keepsBytes));
  }
  return { ...next, rises: withValue(rises, rise / MIB, atMs, halfLifeMs) };
}

/** The estimate before growth is limited. */
function decideTarget(
  { rises }: MemoryState,
  { reading, shares, leftBytes }: MemoryFacts & { readonly leftBytes: number },
  config: MemoryConfig,
): { readonly bytes: number; readonly limitedBy: 'slack' | 'machine' } {
  const withMargin = (bytes: number): number => percentOf(bytes, 100 + config.marginPercent);
  let slack = 0;
  let keptBytes = shares.freeBytes + percentOf(reading.totalBytes, config.reservePercent);
  for (const { uid, ownsBytes, keepsBytes } of shares.owners) {
    // A Pod whose peak usage is unknown lends nothing.
    const peakBytes = reading.pods.get(uid)?.peakBytes ?? ownsBytes;
    const keeps = Math.min(ownsBytes, withMargin(Math.max(peakBytes, keepsBytes)));
    slack += ownsBytes - keeps;
    keptBytes += Math.max(0, keeps - heldBy(reading, uid));
  }
  const room = Math.max(
    withMargin(quantileOf(rises, config.risePermille) * MIB),
    percentOf(reading.totalBytes, config.roomPercent),
  );
  const machine = leftBytes - keptBytes;
  return slack <= machine
    ? { bytes: Math.max(0, slack - room), limitedBy: 'slack' }
    : { bytes: Math.max(0, machine - room), limitedBy: 'machine' };
}

const percentOf = (value: number, percent: number): number => Math.ceil((value * percent) / 100);
