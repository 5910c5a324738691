import type { QosClass } from '../usage/cgroupLayout.ts';

/** The CPU quota on a Pod's own cgroup. `foreign` was set by another program, which must also lift it. */
export type CpuLimit =
  | { readonly kind: 'none' }
  | { readonly kind: 'ours'; readonly millis: number }
  | { readonly kind: 'foreign' };

/** Counters of one Pod, as the kernel has them; undefined where it has none. */
export interface PodReading {
  readonly uid: string;
  readonly qos: QosClass;
  readonly requestMillis: number | undefined;
  readonly cpuUsec: number | undefined;
  /** Time in which one of its tasks waited for a CPU. */
  readonly waitUsec: number | undefined;
  /** Periods in which the Pod or one of its containers was throttled by its own limit. */
  readonly timesThrottled: number;
  /** Undefined if the file cannot be read: the Pod is being deleted, or cannot be limited. */
  readonly limit: CpuLimit | undefined;
}

export interface NodeReading {
  /** Never the wall clock, which may step. */
  readonly monotonicMs: number;
  readonly capacityMillis: number;
  /** Whether the kernel reports who waits for a CPU. */
  readonly reportsWaiting: boolean;
  readonly memoryBytes: number | undefined;
  /** What can still be allocated; page cache that can be dropped counts. */
  readonly availableBytes: number | undefined;
  /** Without the owners while there are no borrowers or no task waits. */
  readonly pods: readonly PodReading[];
}

/** A revocable Pod in the operator's list. */
export interface Borrower {
  readonly terminating: boolean;
}

export type Borrowers = ReadonlyMap<string, Borrower>;

/** Asks the operator to evict one revocable Pod of this node; it chooses which. */
export type EvictionRequest =
  | { readonly kind: 'cpu'; readonly ownerUid: string | undefined; readonly wantedMillis: number }
  | { readonly kind: 'memory'; readonly availableBytes: number };

/** Memory that was available at an earlier reading. */
export interface MemoryMark {
  readonly atMs: number;
  readonly availableBytes: number;
}

export interface ActuatorState {
  readonly before: NodeReading | undefined;
  readonly memory: MemoryMark | undefined;
  /** When memory was last short. */
  readonly memoryShortMs: number | undefined;
  /** CPU that all revocable Pods may use together; undefined while they are not limited. */
  readonly budgetMillis: number | undefined;
  /** When the borrowers last used CPU. */
  readonly borrowedMs: number | undefined;
  readonly calmSinceMs: number;
  /** Since when the budget has been near its minimum. */
  readonly lowSinceMs: number | undefined;
  readonly askedMs: number | undefined;
}

export const INITIAL_ACTUATOR_STATE: ActuatorState = {
  before: undefined,
  memory: undefined,
  memoryShortMs: undefined,
  budgetMillis: undefined,
  borrowedMs: undefined,
  calmSinceMs: 0,
  lowSinceMs: undefined,
  askedMs: undefined,
};

export interface ActuatorConfig {
  /** An owner whose tasks wait longer than this share of the time gets CPU back from the borrowers. */
  readonly waitPermille: number;
  /** Time without waiting owners before each step of growth, which doubles the budget. */
  readonly calmMs: number;
  /** Time at a low budget after which a Pod is evicted: for an owner that lacks requested CPU, and for any other. */
  readonly owedMs: number;
  readonly longestMs: number;
  /** Time between two requests for an eviction, and if memory is short: its Pod has two seconds to end. */
  readonly askAgainMs: number;
  readonly askForMemoryMs: number;
  /** Available memory below which a Pod is evicted at once, or if it would be used up within `aheadMs`. */
  readonly leastMemoryPercent: number;
  readonly lowMemoryPercent: number;
  readonly aheadMs: number;
}

export const DEFAULT_ACTUATOR_CONFIG: ActuatorConfig = {
  waitPermille: 50,
  calmMs: 2000,
  owedMs: 30_000,
  longestMs: 600_000,
  askAgainMs: 10_000,
  askForMemoryMs: 4_000,
  leastMemoryPercent: 5,
  lowMemoryPercent: 15,
  aheadMs: 10_000,
};
