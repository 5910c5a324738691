import { type Histogram, quantileOf, withValue } from '../../../common/model/histogram.ts';
import type { MemoryShares } from '../../../common/schema/http/agentReport.ts';
import type { MemoryReading } from '../usage/memoryReading.ts';
import { followTarget, type Loan } from './followTarget.ts';

/** Percentages are integers, of the machine's memory unless noted otherwise. */
export interface MemoryConfig {
  /** Margin on the highest use of an owner and on the room for new peaks, in percent of them. */
  readonly marginPercent: number;
  /** Stays available even if all lent memory is in use. The actuator evicts below it. */
  readonly reservePercent: number;
  /** The least room for new peaks. */
  readonly roomPercent: number;
  /** The time after which a rise counts half as much. */
  readonly halfLifeMs: number;
  /** The share of rises, in thousandths, for which the room is large enough. */
  readonly risePermille: number;
  /** Growth per step. */
  readonly growPercent: number;
  /** Consecutive samples that must allow more before one step of growth. */
  readonly calmSamples: number;
  /** If tasks wait for memory longer than this, none is lent. */
  readonly pressurePermille: number;
  /** If the operator's report on who owns the memory is older, none is lent. */
  readonly staleAfterMs: number;
}

export const DEFAULT_MEMORY_CONFIG: MemoryConfig = {
  marginPercent: 20,
  reservePercent: 15,
  roomPercent: 5,
  halfLifeMs: 24 * 3_600_000,
  // A rise that occurs once a day has effect for two more days.
  risePermille: 999.9,
  growPercent: 5,
  calmSamples: 12,
  pressurePermille: 50,
  staleAfterMs: 30_000,
};

/** The state between samples. The loan is in bytes. */
export interface MemoryState extends Loan {
  /** How far owners rose above their previous peak within a minute, in MiB. Survives a restart. */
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

/** What limited the estimate, or why there is none. */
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
  /** The owners have needed memory that was lent. */
  readonly wasTooMuch: boolean;
}

/** Input of one estimate. */
export interface MemoryInput {
  /** Wall clock, for times that survive a restart. */
  readonly atMs: number;
  readonly monotonicMs: number;
  readonly reading: MemoryReading | undefined;
  /** Who owns the memory, from the operator; undefined while it does not answer or allows no lending. */
  readonly shares: MemoryShares | undefined;
  /** Why nothing may be lent now, even if memory is idle. */
  readonly refusal: 'actuator' | 'pressure' | undefined;
}

const MIB = 2 ** 20;
/** Rounding: otherwise small changes would be written to the Agent and its Node all the time. */
const GRAIN = 64 * MIB;
/** Time for which owners need room: lent memory is free again only after the end of a borrower. */
const RISE_MS = 60_000;

/**
 * Estimates the node's revocable memory: the requests of its Pods, less the highest use of each and room for new peaks;
 * but at most what the machine has left if all owners use what they may.
 *
 * Guarantees: at most the requests less the highest use of the Pods that lend; zero at once if any figure is unknown or
 * memory is short; a smaller target is followed at once, a larger one in steps.
 */
export function estimateMemory(
  state: MemoryState,
  input: MemoryInput,
  config: MemoryConfig,
): { readonly state: MemoryState; readonly estimate: MemoryEstimate } {
  const { reading, shares, refusal } = input;
  if (shares === undefined) return nothing(state, 'noOperator');
  if (reading === undefined) return nothing(state, 'noData');
  const borrowed = shares.borrowers.reduce(
    (sum, { uid, borrowsBytes }) => sum + Math.min(borrowsBytes, heldBy(reading, uid)),
    0,
  );
  const leftBytes = reading.availableBytes + borrowed;
  const wasTooMuch = state.amount > leftBytes;
  const known = remember(state, { reading, shares }, input, config.halfLifeMs);
  if (refusal !== undefined) return nothing(known, refusal, wasTooMuch);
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
const nothing = (state: MemoryState, limitedBy: MemoryLimit, wasTooMuch = false) => ({
  state: { ...state, amount: 0, calmSamples: 0 },
  estimate: { bytes: 0, limitedBy, wasTooMuch },
});

const heldBy = ({ pods }: MemoryReading, uid: string): number => pods.get(uid)?.heldBytes ?? 0;

interface Known {
  readonly reading: MemoryReading;
  readonly shares: MemoryShares;
}

/** Learns once a minute how far owners rose above their previous peak. */
function remember(
  state: MemoryState,
  { reading: { pods }, shares }: Known,
  { monotonicMs, atMs }: MemoryInput,
  halfLifeMs: number,
): MemoryState {
  const { minute, rises } = state;
  const sinceMs = monotonicMs - (minute?.sinceMs ?? -Infinity);
  if (sinceMs < RISE_MS) return state;
  const next = { ...state, minute: { sinceMs: monotonicMs, pods } };
  // After a pause the speed of the rise is unknown.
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
  { reading, shares, leftBytes }: Known & { readonly leftBytes: number },
  config: MemoryConfig,
): { readonly bytes: number; readonly limitedBy: 'slack' | 'machine' } {
  const withMargin = (bytes: number): number => percentOf(bytes, 100 + config.marginPercent);
  let slack = 0;
  let claims = shares.freeBytes + percentOf(reading.totalBytes, config.reservePercent);
  for (const { uid, ownsBytes, keepsBytes } of shares.owners) {
    // A Pod without a known peak keeps all it owns.
    const peakBytes = reading.pods.get(uid)?.peakBytes ?? ownsBytes;
    const keeps = Math.min(ownsBytes, withMargin(Math.max(peakBytes, keepsBytes)));
    slack += ownsBytes - keeps;
    claims += Math.max(0, keeps - heldBy(reading, uid));
  }
  const room = Math.max(
    withMargin(quantileOf(rises, config.risePermille) * MIB),
    percentOf(reading.totalBytes, config.roomPercent),
  );
  const machine = leftBytes - claims;
  return slack <= machine
    ? { bytes: Math.max(0, slack - room), limitedBy: 'slack' }
    : { bytes: Math.max(0, machine - room), limitedBy: 'machine' };
}

const percentOf = (value: number, percent: number): number => Math.ceil((value * percent) / 100);
