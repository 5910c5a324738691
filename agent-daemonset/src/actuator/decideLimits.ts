import { decideBudget } from './decideBudget.ts';
import { decideEviction } from './decideEviction.ts';
import { decideSharing, sizeOf } from './decideSharing.ts';
import { averageLoads, measure } from './measure.ts';
import { isMemoryShort, nextMemoryMark } from './memoryNeed.ts';
import {
  type ActuatorConfig,
  type ActuatorState,
  type Borrowers,
  type EvictionRequest,
  MIN_LIMIT_MILLIS,
  MIN_SHORT_PERIOD_MILLIS,
  NO_SHARING,
  type NodeReading,
  type PodReading,
} from './types.ts';

export interface ActuatorStep {
  readonly state: ActuatorState;
  /** CPU limit of each revocable Pod in millicores; undefined means no limit. */
  readonly limits: ReadonlyMap<string, number | undefined>;
  /** Whether the borrowers are limited to less than they have borrowed, or to almost nothing. */
  readonly isShort: boolean;
  readonly eviction: EvictionRequest | undefined;
}

/** No borrower needs more than this for its probes, however large the machine is. */
const MAX_FLOOR_MILLIS = 100;
/**
 * Share of the machine that is divided into the floors. It is not zero, because probes must respond
 * and a thread that holds a kernel lock must be able to release it.
 */
const FLOOR_PERCENT = 2;
/** A terminating Pod needs CPU to shut down. */
const TERMINATING_PERCENT = 4;
/**
 * Maximum share of the machine for all terminating Pods together, for example when a job is
 * deleted.
 */
const MAX_TERMINATING_PERCENT = 12;
/** Borrowers that together use less than this are idle. */
const ACTIVE_MILLIS = 10;
/**
 * How long borrowers count as active after they last used CPU. This is needed because borrowers
 * already get almost no CPU by the time an owner's wait is measured.
 */
const ACTIVE_MS = 1000;
/** The same for Pods that get their quota once a second. They pause for seconds after an overrun. */
const LONG_ACTIVE_MS = 10_000;
/**
 * A budget below this share of the machine counts as low. It is of little use to borrowers, and
 * another node may lend more.
 */
const LOW_BUDGET_PERCENT = 10;

/**
 * Decides how much CPU revocable Pods may use until the next reading, and whether to evict one of
 * them.
 *
 * Guarantees: limits only Pods that the operator lists as revocable, or that an earlier
 * actuator has limited. If the kernel does not report CPU waits, the limits do not change.
 */
export function decideLimits(
  state: ActuatorState,
  reading: NodeReading,
  borrowers: Borrowers,
  config: ActuatorConfig,
): ActuatorStep {
  const pods = reading.pods.filter(({ isBorrower }) => isBorrower);
  const known = state.before === undefined ? adoptExistingLimits(state, reading, pods) : state;
  const interval = measure(known.before, reading, borrowers);
  const podFloorMillis = floorOfPod(reading.capacityMillis, pods.length);
  const floor = podFloorMillis * pods.length;
  const waiting = (interval?.owners ?? []).filter(
    ({ waitPermille = 0 }) => waitPermille >= config.waitPermille,
  );
  const borrowedMs =
    (interval?.borrowedMillis ?? 0) >= ACTIVE_MILLIS ? reading.monotonicMs : known.borrowedMs;
  const sizes = pods.map(({ uid }) => sizeOf(borrowers, uid));
  const sizeMillis = sizes.reduce((sum, size) => sum + size, 0);
  const budget =
    interval === undefined || !reading.reportsWaiting
      ? known
      : decideBudget(
          known,
          {
            reading,
            interval,
            borrowers,
            waiting,
            areActive:
              reading.monotonicMs - (borrowedMs ?? -Infinity) <= activeMsOf(known, pods.length),
            floorMillis: floor,
            smallestShare: pods.length === 0 ? 1 : Math.min(...sizes) / sizeMillis,
          },
          config,
        );
  const { budgetMillis } = budget;
  const little = Math.max(floor, (reading.capacityMillis * LOW_BUDGET_PERCENT) / 100);
  const isLow = budgetMillis !== undefined && budgetMillis <= little;
  const lacksMemory = isMemoryShort(known.memory, reading, config);
  const next: ActuatorState = {
    ...budget,
    // If two readings are too close together, keep the earlier as the baseline.
    before: interval === undefined && known.before !== undefined ? known.before : reading,
    memory: nextMemoryMark(known.memory, reading),
    memoryShortMs: lacksMemory ? reading.monotonicMs : known.memoryShortMs,
    // A budget is divided by size anyway.
    sharing:
      budgetMillis === undefined
        ? decideSharing(known.sharing, reading, borrowers, config.calmMs)
        : NO_SHARING,
    borrowedMs,
    lowSinceMs: isLow ? (known.lowSinceMs ?? reading.monotonicMs) : undefined,
    loads: isLow ? averageLoads(known.loads, interval) : new Map(),
    askedMs: known.askedMs,
  };
  const eviction = pods.some((pod) => borrowers.get(pod.uid)?.terminating === false)
    ? decideEviction(next, reading, config, {
        isMemoryShort: lacksMemory,
        waiting: budget.wasPressed ? waiting : [],
        keptMillis: Math.min(floor, (reading.capacityMillis * FLOOR_PERCENT) / 100),
        podFloorMillis,
      })
    : undefined;
  return {
    state: eviction === undefined ? next : { ...next, askedMs: reading.monotonicMs },
    limits: limitsOf(pods, next, reading.capacityMillis, borrowers),
    isShort: isLow || (budgetMillis ?? sizeMillis * (next.sharing.factor ?? 1)) < sizeMillis,
    eviction,
  };
}

/** Takes over the limits that an earlier process left behind. */
function adoptExistingLimits(
  state: ActuatorState,
  reading: NodeReading,
  pods: readonly PodReading[],
): ActuatorState {
  const left = pods.flatMap(({ leftMillis }) => leftMillis ?? []);
  return {
    ...state,
    calmSince: reading,
    budgetMillis: left.length === 0 ? undefined : Math.min(...left) * pods.length,
  };
}

const activeMsOf = ({ budgetMillis = Infinity }: ActuatorState, pods: number): number =>
  budgetMillis < pods * MIN_SHORT_PERIOD_MILLIS ? LONG_ACTIVE_MS : ACTIVE_MS;

function floorOfPod(capacityMillis: number, pods: number): number {
  const share = Math.floor((capacityMillis * FLOOR_PERCENT) / 100 / Math.max(1, pods));
  return Math.min(MAX_FLOOR_MILLIS, Math.max(MIN_LIMIT_MILLIS, share));
}

/** Each borrower gets the lowest limit. What a budget has beyond these is divided by size. */
function limitsOf(
  pods: readonly PodReading[],
  { budgetMillis, sharing: { factor } }: ActuatorState,
  capacityMillis: number,
  borrowers: Borrowers,
): ReadonlyMap<string, number | undefined> {
  const floor = floorOfPod(capacityMillis, pods.length);
  const sizes = pods.reduce((sum, { uid }) => sum + sizeOf(borrowers, uid), 0);
  const partOf = (size: number): number | undefined => {
    if (budgetMillis === undefined) return factor === undefined ? undefined : size * factor;
    return floor + ((budgetMillis - floor * pods.length) * size) / sizes;
  };
  const ending = pods.filter(({ uid }) => borrowers.get(uid)?.terminating).length;
  const percent = Math.min(TERMINATING_PERCENT, MAX_TERMINATING_PERCENT / Math.max(1, ending));
  const limitOf = (uid: string): number | undefined => {
    const part = partOf(sizeOf(borrowers, uid));
    const toEnd = borrowers.get(uid)?.terminating ? (capacityMillis * percent) / 100 : 0;
    return part === undefined ? undefined : Math.floor(Math.max(floor, part, toEnd));
  };
  return new Map(pods.map(({ uid }) => [uid, limitOf(uid)]));
}
