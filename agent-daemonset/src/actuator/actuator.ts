import type { Clock } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { HostPaths } from '../inventory/types.ts';
import type { CgroupFiles } from '../ports/cgroupFiles.ts';
import {
  type CgroupLayout,
  findCgroupLayout,
  listPodCgroups,
  type PodCgroup,
  qosDirectory,
} from '../usage/cgroupLayout.ts';
import { limitOnPod, quotaFile } from './cpuLimit.ts';
import { needsBorrowerWaits } from './decideEviction.ts';
import { decideLimits } from './decideLimits.ts';
import type { ActuatorFigures } from './figures.ts';
import { LimitWriter } from './limitWriter.ts';
import { NodeLease } from './nodeLease.ts';
import { NodeReader } from './nodeReader.ts';
import type { OwnQuotas } from './ownQuotas.ts';
import {
  type ActuatorConfig,
  type Borrowers,
  type EvictionRequest,
  INITIAL_ACTUATOR_STATE,
} from './types.ts';

export interface ActuatorOptions {
  readonly files: CgroupFiles;
  readonly clock: Clock;
  readonly log: Logger;
  readonly paths: HostPaths;
  /** The kubelet's `cgroupRoot`. */
  readonly cgroupRoot: string;
  readonly config: ActuatorConfig;
  readonly ownQuotas: OwnQuotas;
}

/** Reason why lending is disabled on this node. */
export type NotLending =
  /** The actuator cannot find the cgroups of revocable Pods, so it cannot limit them. */
  | 'noCgroups'
  | 'noSignal'
  | 'noOperator'
  | 'secondAgent'
  /** This process has just started, and waits for the lease of its predecessor to expire. */
  | 'noActuator'
  | 'cannotLimit'
  /** Memory is low, so a new borrower would soon be evicted. */
  | 'memoryShort'
  /** Borrowers are already limited to less than they have borrowed. */
  | 'ownersNeedCpu';

export interface ActuatorTick {
  /** UIDs of the possible borrowers: all Pods that are not Guaranteed. */
  readonly others: readonly string[];
  readonly eviction: EvictionRequest | undefined;
  /** Whether revocable Pods are limited to less than they have borrowed. */
  readonly isLimiting: boolean;
  /** Undefined if lending is safe. */
  readonly notLending: NotLending | undefined;
}

/**
 * Maximum age of the operator's list of revocable Pods. With an older list, lending stops but
 * throttling continues.
 */
const MAX_LIST_AGE_MS = 30_000;
/** How long a second actuator is assumed to be running after its last write. */
const SECOND_AGENT_MS = 60_000;
/**
 * How long lending is disabled after the kernel rejected a limit. After that, limits are tried
 * again.
 */
const REFUSED_MS = 600_000;
/** How long lending is disabled after memory was low. */
const LOW_MEMORY_PAUSE_MS = 60_000;
/**
 * Interval between checks that limits are writable. The actuator must know the result before it
 * needs the first limit.
 */
const CHECK_MS = 60_000;
/**
 * How long the cgroup of a revocable Pod may be missing, to allow for Pods that are starting or
 * stopping.
 */
const MISSING_CGROUP_GRACE_MS = 60_000;

/**
 * Reads the node's cgroups and sets the CPU limits of revocable Pods.
 * Without the node's lease it measures and
 * decides, so that it can take over immediately, but it neither writes nor requests evictions.
 */
export class Actuator {
  readonly #options: ActuatorOptions;
  readonly #reader: NodeReader;
  readonly #lease: NodeLease;
  readonly #writer: LimitWriter;
  #state = INITIAL_ACTUATOR_STATE;
  #borrowers: Borrowers = new Map();
  #listedMs: number | undefined;
  #secondAgentMs: number | undefined;
  /** When the kernel last rejected a limit. Reset when a write succeeds. */
  #refusedMs: number | undefined;
  #checkedMs = -Infinity;
  /** When the actuator began to miss the cgroup of a Pod that the operator lists. */
  #unseenMs: number | undefined;
  #limitsBorrowers = false;
  /** The Pods that have a limit of this process. Undefined while it does not hold the lease. */
  #limited: ReadonlySet<string> | undefined;
  #lostLimits = 0;
  #tickedMs: number | undefined;
  #longestGapMs = 0;

  constructor(options: ActuatorOptions) {
    this.#options = options;
    const { files, paths, config } = options;
    this.#reader = new NodeReader(files, paths, config.waitPermille);
    this.#lease = new NodeLease(files);
    this.#writer = new LimitWriter(files, options.ownQuotas);
  }

  /** Returns the actuator's metrics. `longestGapMs` covers the time since the previous call. */
  takeFigures(): ActuatorFigures {
    const longestGapMs = this.#longestGapMs;
    this.#longestGapMs = 0;
    return {
      limitedPods: this.#limited?.size ?? 0,
      lostLimits: this.#lostLimits,
      longestGapMs,
      limitsBorrowers: this.#limitsBorrowers,
    };
  }

  /** Stores the operator's latest list of revocable Pods on this node. */
  learn(borrowers: Borrowers): void {
    this.#borrowers = borrowers;
    this.#listedMs = this.#options.clock.monotonicMs();
  }

  /**
   * Restores the list saved by an earlier process. It is enough to protect the owners, but too old
   * to allow lending.
   */
  recall(borrowers: Borrowers): void {
    this.#borrowers = borrowers;
  }

  /** Gives up the node's lease. Returns false if the limits belong to another actuator. */
  resign(): boolean {
    return this.#lease.release();
  }

  tick(): ActuatorTick {
    const { files, clock, paths, cgroupRoot, config } = this.#options;
    const nowMs = clock.monotonicMs();
    this.#longestGapMs = Math.max(this.#longestGapMs, nowMs - (this.#tickedMs ?? nowMs));
    this.#tickedMs = nowMs;
    this.#limitsBorrowers = false;
    const layout = findCgroupLayout(files, paths.sys, cgroupRoot);
    if (layout === undefined)
      return { others: [], eviction: undefined, isLimiting: false, notLending: 'noCgroups' };
    const pods = listPodCgroups(files, layout);
    const directory = qosDirectory(files, layout, 'besteffort');
    this.#checkLimits(layout, directory, nowMs);
    this.#noteUnseen(pods, nowMs);
    const reading = this.#reader.read(layout, pods, this.#findBorrowers(layout, pods), {
      monotonicMs: clock.monotonicMs(),
      withBorrowerWaits: needsBorrowerWaits(this.#state, nowMs, config),
    });
    const step = decideLimits(this.#state, reading, this.#borrowers, config);
    this.#state = step.state;
    const others = pods.filter(({ qos }) => qos !== 'guaranteed').map(({ uid }) => uid);
    const role =
      directory === undefined
        ? 'holder'
        : this.#lease.renew(quotaFile(layout, directory), nowMs, this.#hasOperator(nowMs));
    if (role === 'holder') this.#applyLimits(layout, pods, step.limits);
    this.#limitsBorrowers = reading.reportsWaiting && !this.#isRefused(nowMs);
    if (role !== 'holder') {
      this.#limited = undefined;
      this.#writer.retain([]);
      const notLending = role === 'standby' ? 'secondAgent' : 'noActuator';
      return { others, eviction: undefined, isLimiting: false, notLending };
    }
    return {
      others,
      eviction: step.eviction,
      isLimiting: step.isShort,
      notLending:
        this.#notLending(reading.reportsWaiting) ?? (step.isShort ? 'ownersNeedCpu' : undefined),
    };
  }

  /**
   * Returns the borrowers, each with the limit that an earlier actuator has left on it. A limited Pod
   * stays a borrower without the operator's word. All Pods are searched for limits until this process
   * holds the lease, and from then on it knows them.
   */
  #findBorrowers(
    layout: CgroupLayout,
    pods: readonly PodCgroup[],
  ): ReadonlyMap<string, number | undefined> {
    const found = new Map<string, number | undefined>();
    for (const pod of pods) {
      const left = this.#limited ? undefined : limitOnPod(this.#options.files, layout, pod);
      if (left !== undefined || this.#borrowers.has(pod.uid) || this.#limited?.has(pod.uid))
        found.set(pod.uid, left);
    }
    return found;
  }

  #applyLimits(
    layout: CgroupLayout,
    pods: readonly PodCgroup[],
    limits: ReadonlyMap<string, number | undefined>,
  ): void {
    const { clock, config } = this.#options;
    const borrowers = pods.filter(({ uid }) => limits.has(uid));
    const limited = new Set<string>();
    for (const pod of borrowers) {
      // Another program may write these limits too. Then the stricter limit wins.
      const mayRaise = this.#sinceSecondAgentMs() >= config.calmMs;
      const millis = limits.get(pod.uid);
      const { isLimited, change, write } = this.#writer.set(layout, pod, { millis, mayRaise });
      if (isLimited) limited.add(pod.uid);
      if (change === 'lifted') this.#lostLimits += 1;
      if (change === 'replaced') this.#secondAgentMs = clock.monotonicMs();
      if (write === 'written') this.#refusedMs = undefined;
      else if (write !== undefined) this.#noteRefusal(pod.path, write.code);
    }
    this.#limited = limited;
    this.#writer.retain(borrowers);
  }

  /** Checks that limits are writable, without writing a limit. */
  #checkLimits(layout: CgroupLayout, bestEffort: string | undefined, nowMs: number): void {
    if (bestEffort === undefined || nowMs - this.#checkedMs < CHECK_MS) return;
    this.#checkedMs = nowMs;
    const { files, ownQuotas } = this.#options;
    for (const directory of [bestEffort, qosDirectory(files, layout, 'burstable') ?? bestEffort]) {
      const code = files.refusal(quotaFile(layout, directory));
      if (code !== undefined) this.#noteRefusal(directory, code);
    }
    ownQuotas.retain((path) => files.exists(quotaFile(layout, path)));
  }

  /** Records whether the operator lists a borrower that has no cgroup. */
  #noteUnseen(pods: readonly PodCgroup[], nowMs: number): void {
    const seen = new Set(pods.map(({ uid }) => uid));
    const isAny = [...this.#borrowers].some(
      ([uid, { terminating }]) => !terminating && !seen.has(uid),
    );
    this.#unseenMs = isAny ? (this.#unseenMs ?? nowMs) : undefined;
  }

  #noteRefusal(cgroup: string, code: string): void {
    const { clock, log } = this.#options;
    // Logged once, not four times a second.
    if (this.#refusedMs === undefined)
      log.warn(
        'CPU limits cannot be written, so no idle CPU is offered; run as root, with the cgroups of Pods mounted writable',
        { cgroup, code },
      );
    this.#refusedMs = clock.monotonicMs();
  }

  #isRefused(nowMs: number): boolean {
    return nowMs - (this.#refusedMs ?? -Infinity) < REFUSED_MS;
  }

  #hasOperator(nowMs: number): boolean {
    return nowMs - (this.#listedMs ?? -Infinity) <= MAX_LIST_AGE_MS;
  }

  #sinceSecondAgentMs(): number {
    return this.#options.clock.monotonicMs() - (this.#secondAgentMs ?? -Infinity);
  }

  #notLending(reportsWaiting: boolean): NotLending | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    if (!reportsWaiting) return 'noSignal';
    if (this.#sinceSecondAgentMs() < SECOND_AGENT_MS) return 'secondAgent';
    if (this.#isRefused(nowMs)) return 'cannotLimit';
    if (!this.#hasOperator(nowMs)) return 'noOperator';
    if (nowMs - (this.#unseenMs ?? nowMs) > MISSING_CGROUP_GRACE_MS) return 'noCgroups';
    if (nowMs - (this.#state.memoryShortMs ?? -Infinity) < LOW_MEMORY_PAUSE_MS)
      return 'memoryShort';
    return undefined;
  }
}
