import { type Interval, isBorrower, measure, type Owner } from './measure.ts';
import { isMemoryShort, nextMemoryMark } from './memoryNeed.ts';
import type {
  ActuatorConfig,
  ActuatorState,
  Borrowers,
  EvictionRequest,
  NodeReading,
  PodReading,
} from './types.ts';

export interface ActuatorStep {
  readonly state: ActuatorState;
  /** For each revocable Pod its CPU limit in thousandths of a CPU; undefined for none. */
  readonly limits: ReadonlyMap<string, number | undefined>;
  readonly eviction: EvictionRequest | undefined;
}

/** Never zero: probes must answer, and a thread that holds a kernel lock must be able to release it. */
const LEAST_MILLIS = 10;
const MAX_FLOOR_MILLIS = 100;
const FLOOR_PERCENT = 2;
/** A terminating Pod needs CPU to shut down. */
const TERMINATING_PERCENT = 4;
/** For all terminating Pods together, as when a job is deleted. */
const MAX_TERMINATING_PERCENT = 12;
const LEAST_LACK_MILLIS = 50;
/** How long borrowers count as active after they used CPU: by the time an owner is seen to wait, they hardly get any. */
const ACTIVE_MS = 1000;
/** Below this share of the machine a loan is of little use, and another node may lend more. */
const LITTLE_PERCENT = 10;

/**
 * Decides how much CPU revocable Pods may use until the next reading, and whether one of them is evicted.
 *
 * Guarantees: limits only BestEffort Pods that the operator lists as revocable, or that have a limit of an earlier
 * actuator. If the kernel does not report who waits, the limits do not change.
 */
export function decideLimits(
  state: ActuatorState,
  reading: NodeReading,
  borrowers: Borrowers,
  config: ActuatorConfig,
): ActuatorStep {
  const pods = reading.pods.filter((pod) => isBorrower(pod, borrowers));
  const known = state.before === undefined ? adopted(state, reading, pods) : state;
  const interval = measure(known.before, reading, borrowers);
  const floor = floorOf(reading.capacityMillis, pods.length);
  const waiting = interval === undefined ? [] : waitingOwners(interval, config);
  const borrowedMs =
    (interval?.borrowedMillis ?? 0) >= LEAST_MILLIS ? reading.monotonicMs : known.borrowedMs;
  // While nothing is borrowed, owners wait for each other, not for borrowers.
  const pressed =
    waiting.length > 0 && reading.monotonicMs - (borrowedMs ?? -Infinity) <= ACTIVE_MS;
  const budgetMillis = nextBudget(known, reading, config, { interval, pressed, floor });
  const changed = budgetMillis !== known.budgetMillis;
  const little = Math.max(floor, (reading.capacityMillis * LITTLE_PERCENT) / 100);
  const isLow = budgetMillis !== undefined && budgetMillis <= little;
  const isShort = isMemoryShort(known.memory, reading, config);
  const next: ActuatorState = {
    // Readings that are too close together count as one.
    before: interval === undefined && known.before !== undefined ? known.before : reading,
    memory: nextMemoryMark(known.memory, reading),
    memoryShortMs: isShort ? reading.monotonicMs : known.memoryShortMs,
    budgetMillis,
    borrowedMs,
    calmSinceMs: pressed || changed ? reading.monotonicMs : known.calmSinceMs,
    lowSinceMs: isLow ? (known.lowSinceMs ?? reading.monotonicMs) : undefined,
    askedMs: known.askedMs,
  };
  const eviction = pods.some((pod) => borrowers.get(pod.uid)?.terminating === false)
    ? evictionFor(next, reading, config, {
        isMemoryShort: isShort,
        waiting: pressed ? waiting : [],
      })
    : undefined;
  return {
    state: eviction === undefined ? next : { ...next, askedMs: reading.monotonicMs },
    limits: limitsOf(pods, budgetMillis, reading.capacityMillis, borrowers),
    eviction,
  };
}

/** Continues with the limits that an earlier process left. */
function adopted(
  state: ActuatorState,
  reading: NodeReading,
  pods: readonly PodReading[],
): ActuatorState {
  const left = pods.flatMap(({ limit }) => (limit?.kind === 'ours' ? [limit.millis] : []));
  return {
    ...state,
    calmSinceMs: reading.monotonicMs,
    budgetMillis: left.length === 0 ? undefined : Math.min(...left) * pods.length,
  };
}

/** Owners whose tasks wait for a CPU, the one that lacks most first. */
function waitingOwners({ owners }: Interval, config: ActuatorConfig): readonly Owner[] {
  return owners
    .filter(({ waitPermille }) => (waitPermille ?? 0) >= config.waitPermille)
    .toSorted(
      (a, b) => lackOf(b) - lackOf(a) || missedBy(b) - missedBy(a) || (a.uid < b.uid ? -1 : 1),
    );
}

/** CPU that the owner would have used without waiting; almost nothing for an idle one. */
const missedBy = ({ usedMillis, waitPermille = 0 }: Owner): number =>
  (Math.max(1, usedMillis) * waitPermille) / Math.max(1, 1000 - waitPermille);

/** CPU that the owner requested and lacks; 0 if it is too little to evict a borrower for. */
function lackOf(owner: Owner): number {
  const lackMillis = Math.floor(Math.min(owner.requestMillis - owner.usedMillis, missedBy(owner)));
  return lackMillis >= Math.max(LEAST_LACK_MILLIS, owner.requestMillis / 20) ? lackMillis : 0;
}

function nextBudget(
  state: ActuatorState,
  { capacityMillis, monotonicMs, reportsWaiting }: NodeReading,
  config: ActuatorConfig,
  seen: {
    readonly interval: Interval | undefined;
    readonly pressed: boolean;
    readonly floor: number;
  },
): number | undefined {
  const { interval, pressed, floor } = seen;
  const now = state.budgetMillis;
  if (interval === undefined || !reportsWaiting) return now;
  if (pressed) {
    // Division by four reaches the floor of the largest machine within a second.
    const quarter = Math.floor(Math.min(interval.borrowedMillis, now ?? capacityMillis) / 4);
    return Math.min(Math.max(floor, quarter), now ?? capacityMillis);
  }
  if (now === undefined || monotonicMs - state.calmSinceMs < config.calmMs) return now;
  const grown = Math.max(now, floor) * 2;
  return grown >= capacityMillis ? undefined : grown;
}

function evictionFor(
  state: ActuatorState,
  reading: NodeReading,
  config: ActuatorConfig,
  seen: {
    readonly isMemoryShort: boolean;
    /** Owners that wait for borrowed CPU, the one that lacks most first. */
    readonly waiting: readonly Owner[];
  },
): EvictionRequest | undefined {
  const { monotonicMs: now, availableBytes = 0 } = reading;
  const pauseMs = seen.isMemoryShort ? config.askForMemoryMs : config.askAgainMs;
  if (state.askedMs !== undefined && now - state.askedMs < pauseMs) return undefined;
  if (seen.isMemoryShort) return { kind: 'memory', availableBytes };
  const [owner] = seen.waiting;
  if (owner === undefined || state.lowSinceMs === undefined) return undefined;
  const wantedMillis = lackOf(owner);
  const patienceMs = wantedMillis > 0 ? config.owedMs : config.longestMs;
  if (now - state.lowSinceMs < patienceMs) return undefined;
  return { kind: 'cpu', ownerUid: owner.uid, wantedMillis };
}

/** The least budget of all borrowers together. */
function floorOf(capacityMillis: number, pods: number): number {
  return pods * floorOfPod(capacityMillis, pods);
}

function floorOfPod(capacityMillis: number, pods: number): number {
  const share = Math.floor((capacityMillis * FLOOR_PERCENT) / 100 / Math.max(1, pods));
  return Math.min(MAX_FLOOR_MILLIS, Math.max(LEAST_MILLIS, share));
}

function limitsOf(
  pods: readonly PodReading[],
  budgetMillis: number | undefined,
  capacityMillis: number,
  borrowers: Borrowers,
): ReadonlyMap<string, number | undefined> {
  const each = Math.max(
    floorOfPod(capacityMillis, pods.length),
    Math.floor((budgetMillis ?? 0) / Math.max(1, pods.length)),
  );
  const ending = pods.filter(({ uid }) => borrowers.get(uid)?.terminating).length;
  const percent = Math.min(TERMINATING_PERCENT, MAX_TERMINATING_PERCENT / Math.max(1, ending));
  const dying = Math.max(each, Math.floor((capacityMillis * percent) / 100));
  const limitOf = ({ uid }: PodReading): number | undefined => {
    if (budgetMillis === undefined) return undefined;
    return borrowers.get(uid)?.terminating ? dying : each;
  };
  return new Map(
    pods.filter(({ limit }) => limit?.kind !== 'foreign').map((pod) => [pod.uid, limitOf(pod)]),
  );
}
