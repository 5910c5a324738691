import type { Clock } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { HostPaths } from '../inventory/types.ts';
import type { CgroupFiles } from '../ports/cgroupFiles.ts';
import {
  bestEffortDirectory,
  type CgroupLayout,
  findCgroupLayout,
  listPodCgroups,
  type PodCgroup,
} from '../usage/cgroupLayout.ts';
import { quotaFile, writeLimit } from './cpuLimit.ts';
import { needsBorrowerWaits } from './decideEviction.ts';
import { decideLimits } from './decideLimits.ts';
import type { ActuatorFigures } from './figures.ts';
import { NodeLease } from './nodeLease.ts';
import { NodeReader } from './nodeReader.ts';
import {
  type ActuatorConfig,
  type Borrowers,
  type CpuLimit,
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
}

/** Reason why lending is disabled on this node. */
export type NotLending =
  /** The actuator cannot find the cgroups of revocable Pods, so it cannot limit them. */
  | 'noCgroups'
  /** A revocable Pod has CPU requests, so it competes with the owners and is not limited. */
  | 'notBestEffort'
  | 'noSignal'
  | 'noOperator'
  | 'secondAgent'
  /** This process has just started, and waits for the lease of its predecessor to expire. */
  | 'noActuator'
  | 'cannotLimit'
  /** Memory is low, so a new borrower would soon be evicted. */
  | 'memoryShort'
  /** Borrowers are already limited. */
  | 'ownersNeedCpu';

export interface ActuatorTick {
  /** UIDs of all BestEffort Pods, which are the possible borrowers. */
  readonly others: readonly string[];
  readonly eviction: EvictionRequest | undefined;
  /** Whether revocable Pods are limited now. */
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
 * Reads the node's cgroups and sets the CPU limits of revocable Pods. It writes only changed
 * limits, since each write refills the quota of a Pod. Without the node's lease it measures and
 * decides, so that it can take over immediately, but it neither writes nor requests evictions.
 */
export class Actuator {
  readonly #options: ActuatorOptions;
  readonly #reader: NodeReader;
  readonly #lease: NodeLease;
  #state = INITIAL_ACTUATOR_STATE;
  #borrowers: Borrowers = new Map();
  #listedMs: number | undefined;
  #secondAgentMs: number | undefined;
  /** When the kernel last rejected a limit. Reset when a write succeeds. */
  #refusedMs: number | undefined;
  #checkedMs = -Infinity;
  /** When the actuator began to miss the cgroup of a Pod that the operator lists. */
  #unseenMs: number | undefined;
  #hasPeer = false;
  #written: ReadonlyMap<string, number | undefined> = new Map();
  #lostLimits = 0;
  #tickedMs: number | undefined;
  #longestGapMs = 0;

  constructor(options: ActuatorOptions) {
    this.#options = options;
    const { files, paths, config } = options;
    this.#reader = new NodeReader(files, paths, config.waitPermille);
    this.#lease = new NodeLease(files);
  }

  /** Returns the actuator's metrics. `longestGapMs` covers the time since the previous call. */
  takeFigures(): ActuatorFigures {
    const longestGapMs = this.#longestGapMs;
    this.#longestGapMs = 0;
    const limited = [...this.#written.values()].filter((millis) => millis !== undefined);
    return { limitedPods: limited.length, lostLimits: this.#lostLimits, longestGapMs };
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
    const layout = findCgroupLayout(files, paths.sys, cgroupRoot);
    if (layout === undefined)
      return { others: [], eviction: undefined, isLimiting: false, notLending: 'noCgroups' };
    const pods = listPodCgroups(files, layout);
    const directory = bestEffortDirectory(files, layout);
    if (directory !== undefined) this.#checkLimits(layout, directory, nowMs);
    this.#noteBorrowers(pods, nowMs);
    const reading = this.#reader.read(layout, pods, this.#borrowers, {
      monotonicMs: clock.monotonicMs(),
      withBorrowerWaits: needsBorrowerWaits(this.#state, nowMs, config),
    });
    const step = decideLimits(this.#state, reading, this.#borrowers, config);
    this.#state = step.state;
    const others = pods.filter(({ qos }) => qos === 'besteffort').map(({ uid }) => uid);
    const role =
      directory === undefined
        ? 'holder'
        : this.#lease.renew(quotaFile(layout, directory), nowMs, this.#hasOperator(nowMs));
    if (role !== 'holder') {
      this.#written = new Map();
      const notLending = role === 'standby' ? 'secondAgent' : 'noActuator';
      return { others, eviction: undefined, isLimiting: false, notLending };
    }
    const found = new Map(reading.pods.map((pod) => [pod.uid, pod.limit]));
    const written = new Map<string, number | undefined>();
    for (const pod of pods) {
      if (!step.limits.has(pod.uid)) continue;
      const limit = found.get(pod.uid);
      // The Pod was deleted in the meantime.
      if (limit === undefined) continue;
      written.set(pod.uid, this.#applyLimit(layout, pod, limit, step.limits.get(pod.uid)));
    }
    this.#written = written;
    return {
      others,
      eviction: step.eviction,
      isLimiting: step.state.budgetMillis !== undefined,
      notLending: this.#notLending(reading.reportsWaiting),
    };
  }

  /** Writes the wanted limit if necessary, and returns the limit that is in effect afterwards. */
  #applyLimit(
    layout: CgroupLayout,
    pod: PodCgroup,
    limit: CpuLimit,
    wanted: number | undefined,
  ): number | undefined {
    const { files, clock, config } = this.#options;
    const now = limit.kind === 'ours' ? limit.millis : undefined;
    if (this.#written.has(pod.uid) && this.#written.get(pod.uid) !== now) {
      if (now === undefined) this.#lostLimits += 1;
      else this.#secondAgentMs = clock.monotonicMs();
    }
    if (now === wanted) return now;
    const isRaise = now !== undefined && now < (wanted ?? Infinity);
    // An actuator of an earlier release ignores the lease. Then the stricter limit wins.
    if (isRaise && this.#sinceSecondAgentMs() < config.calmMs) return now;
    const error = writeLimit(files, layout, pod.path, wanted);
    if (error === undefined) this.#refusedMs = undefined;
    else if (error !== 'ENOENT' && error !== 'ENODEV') this.#noteRefusal(pod.path, error);
    return error === undefined ? wanted : now;
  }

  /** Checks that limits are writable, without writing a limit. */
  #checkLimits(layout: CgroupLayout, directory: string, nowMs: number): void {
    if (nowMs - this.#checkedMs < CHECK_MS) return;
    this.#checkedMs = nowMs;
    const code = this.#options.files.refusal(quotaFile(layout, directory));
    if (code !== undefined) this.#noteRefusal(directory, code);
  }

  /** Records whether there are borrowers that the actuator cannot limit. */
  #noteBorrowers(pods: readonly PodCgroup[], nowMs: number): void {
    const classes = new Map(pods.map(({ uid, qos }) => [uid, qos]));
    const found = [...this.#borrowers].flatMap(([uid, { terminating }]) =>
      terminating ? [] : [classes.get(uid)],
    );
    this.#hasPeer = found.some((qos) => qos !== undefined && qos !== 'besteffort');
    this.#unseenMs = found.includes(undefined) ? (this.#unseenMs ?? nowMs) : undefined;
  }

  #noteRefusal(cgroup: string, code: string): void {
    const { clock, log } = this.#options;
    // Logged once, not four times a second.
    if (this.#refusedMs === undefined)
      log.warn(
        'CPU limits cannot be written, so nothing is lent; run as root, with the cgroups of Pods mounted writable',
        { cgroup, code },
      );
    this.#refusedMs = clock.monotonicMs();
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
    if (nowMs - (this.#refusedMs ?? -Infinity) < REFUSED_MS) return 'cannotLimit';
    if (!this.#hasOperator(nowMs)) return 'noOperator';
    if (nowMs - (this.#unseenMs ?? nowMs) > MISSING_CGROUP_GRACE_MS) return 'noCgroups';
    if (this.#hasPeer) return 'notBestEffort';
    if (nowMs - (this.#state.memoryShortMs ?? -Infinity) < LOW_MEMORY_PAUSE_MS)
      return 'memoryShort';
    return this.#state.budgetMillis === undefined ? undefined : 'ownersNeedCpu';
  }
}
