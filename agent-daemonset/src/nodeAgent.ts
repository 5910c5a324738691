import { histogramOf, textOfHistogram } from '../../common/model/histogram.ts';
import { type Clock, sleep } from '../../common/ports/clock.ts';
import type { Logger } from '../../common/ports/logger.ts';
import type { LendingLimit } from '../../common/schema/lendingLimit.ts';
import { decideFullness, HAS_IDLE_CPU } from './estimator/decideFullness.ts';
import type { MemoryEstimate } from './estimator/estimateMemory.ts';
import { estimateRevocable, withheld } from './estimator/estimateRevocable.ts';
import type { LendingStatus } from './estimator/lendingStatusReader.ts';
import type { MemoryLender } from './estimator/memoryLender.ts';
import { NamedBorrowers } from './estimator/namedBorrowers.ts';
import {
  EMPTY_ESTIMATOR_STATE,
  type Estimate,
  type EstimatorConfig,
  type EstimatorState,
} from './estimator/types.ts';
import type { AgentViews } from './http/agentServer.ts';
import { inspectHardware } from './inventory/inspectHardware.ts';
import type { HardwareInventory, HostPaths } from './inventory/types.ts';
import type { HostFiles } from './ports/hostFiles.ts';
import type { StatusPublisher } from './report/statusPublisher.ts';
import type { UsageReporter } from './report/usageReporter.ts';
import type { AgentMetrics } from './telemetry/metrics.ts';
import type { UsageSample } from './usage/usageSample.ts';
import type { UsageSampler } from './usage/usageSampler.ts';

export interface NodeAgentOptions {
  readonly node: string;
  readonly paths: HostPaths;
  readonly intervalMs: number;
  readonly estimator: EstimatorConfig;
  readonly files: HostFiles;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: AgentMetrics;
  readonly sampler: UsageSampler;
  readonly publisher: StatusPublisher;
  /** Absent when no report URL is set. */
  readonly reporter: UsageReporter | undefined;
  /** If absent, lending is always considered safe. */
  readonly lendingStatus?: LendingStatus | undefined;
  /** Absent if memory lending is disabled. */
  readonly memory?: MemoryLender | undefined;
}

interface LatestReading {
  readonly sample: UsageSample;
  readonly estimate: Estimate;
  readonly memory: MemoryEstimate | undefined;
}

/** Hardware changes only by hotplug, and reading it takes some milliseconds. */
const INVENTORY_INTERVAL_MS = 60_000;
/** Intervals without a sample after which the agent counts as stuck. */
const MISSED_INTERVALS = 4;

/**
 * The agent's main loop. In every interval it samples, estimates, publishes and reports, until the
 * signal aborts.
 */
export class NodeAgent implements AgentViews {
  readonly #options: NodeAgentOptions;
  readonly #borrowers = new NamedBorrowers();
  #state: EstimatorState = EMPTY_ESTIMATOR_STATE;
  #fullness = HAS_IDLE_CPU;
  #hardware: HardwareInventory;
  #inspectedMs: number;
  #sampledMs: number;
  #newest: LatestReading | undefined;
  /** Whether the owners needed borrowed CPU at the last sample. A lasting need counts once. */
  #wasTooMuch = false;
  /** When a sample was last complete, or the process started. */
  #measuredMs: number;
  #notLending: string | undefined;
  /** Whether the estimator state of the previous process, if any, has been read. */
  #isRestored = false;
  /**
   * Wall-clock time at which the monotonic clock was zero. Used so that wall-clock jumps do not age
   * the estimator's history.
   */
  readonly #epochMs: number;

  constructor(options: NodeAgentOptions) {
    this.#options = options;
    this.#hardware = inspectHardware(options.files, options.paths);
    this.#inspectedMs = options.clock.monotonicMs();
    this.#sampledMs = this.#inspectedMs;
    this.#measuredMs = this.#inspectedMs;
    this.#epochMs = options.clock.nowMs() - this.#inspectedMs;
  }

  /** Resolves when the signal aborts; requests in progress end by their own time-outs. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, intervalMs } = this.#options;
    let nextMs = clock.monotonicMs();
    while (!signal.aborted) {
      this.#tick(signal);
      nextMs = Math.max(nextMs + intervalMs, clock.monotonicMs());
      await sleep(clock, nextMs - clock.monotonicMs(), signal).catch(() => undefined);
    }
  }

  health(): { readonly healthy: boolean; readonly message: string } {
    const ageMs = Math.round(this.#options.clock.monotonicMs() - this.#sampledMs);
    const healthy = ageMs <= MISSED_INTERVALS * this.#options.intervalMs;
    return {
      healthy,
      message: healthy ? 'ok' : `no usage sample for ${ageMs} ms; the sampling loop is stuck`,
    };
  }

  usage(): object | undefined {
    if (this.#newest === undefined) return undefined;
    const { sample, estimate, memory } = this.#newest;
    const { node } = this.#options;
    return { nodeName: node, ...sample, estimate, ...(memory && { memoryEstimate: memory }) };
  }

  /** Serializes the estimator's learned state for the next process. */
  save(): string {
    return textOfHistogram(this.#state.rises);
  }

  /**
   * Restores the estimator state of a previous process, ignoring invalid text. Nothing is lent
   * until this is called.
   */
  restore(text: string | undefined): void {
    this.#isRestored = true;
    const rises = histogramOf(text);
    if (rises !== undefined) this.#state = { ...this.#state, rises };
  }

  /** Takes the operator's answer to a usage report. */
  learn(answer: string): void {
    this.#borrowers.learn(answer);
    this.#options.memory?.learn(answer);
  }

  newestSample(): UsageSample | undefined {
    return this.#newest?.sample;
  }

  metrics(): Promise<string> {
    return this.#options.metrics.registry.metrics();
  }

  #tick(signal: AbortSignal): void {
    const { clock, metrics, log } = this.#options;
    const startMs = clock.monotonicMs();
    let sample: UsageSample | undefined;
    try {
      sample = this.#borrowers.mark(this.#options.sampler.sample());
      this.#sampledMs = clock.monotonicMs();
      metrics.sampled(sample, this.#sampledMs - startMs);
      this.#maybeInspect(startMs);
    } catch (error) {
      log.error('sampling failed', { error });
    }
    const failure = this.#trackFailure(sample);
    const refusedBy = failure ?? this.#options.lendingStatus?.refusal();
    this.#noteRefusal(refusedBy, sample);
    const refusal = refusedBy ?? (this.#isRestored ? undefined : 'noData');
    const limitsBorrowers = this.#options.lendingStatus?.figures()?.limitsBorrowers === true;
    this.#fullness = limitsBorrowers
      ? HAS_IDLE_CPU
      : decideFullness(this.#fullness, sample, this.#options.estimator);
    const estimate = this.#estimate(sample, refusal, failure !== undefined);
    const memory = this.#options.memory?.estimate(failure ? undefined : sample, refusal);
    if (memory !== undefined) metrics.estimatedMemory(memory);
    const isTooMuch = sample === undefined ? this.#wasTooMuch : this.#isTooMuch(sample);
    if (memory?.wasTooMuch === true || (isTooMuch && !this.#wasTooMuch)) metrics.violated();
    this.#wasTooMuch = isTooMuch;
    const newest = sample ?? this.#newest?.sample;
    if (newest === undefined) return;
    this.#newest = { sample: newest, estimate, memory };
    // These calls are not awaited, so that a slow receiver does not delay the next sample. Both
    // calls have deadlines and never reject.
    void this.#options.publisher.offer(
      {
        hardware: this.#hardware,
        cpuMillis: estimate.revocableMillis,
        memoryBytes: memory?.bytes ?? 0,
        limitedBy: refusal ?? estimate.limitedBy,
        limitsBorrowers,
        observedAtMs: newest.atMs,
      },
      signal,
    );
    if (sample !== undefined)
      void this.#options.reporter?.offer(sample, this.#fullness.kind === 'full');
  }

  /**
   * Returns the cause once no sample has been complete for `staleAfterMs`. It does not matter
   * whether the agent has ever measured.
   */
  #trackFailure(sample: UsageSample | undefined): LendingLimit | undefined {
    const { clock, estimator } = this.#options;
    if (sample?.fault === undefined && sample?.node.cpuMillis !== undefined)
      this.#measuredMs = clock.monotonicMs();
    if (clock.monotonicMs() - this.#measuredMs <= estimator.staleAfterMs) return undefined;
    return sample?.fault ?? 'staleData';
  }

  #estimate(
    sample: UsageSample | undefined,
    refusal: LendingLimit | undefined,
    hasFailed: boolean,
  ): Estimate {
    const { clock, estimator, metrics, lendingStatus } = this.#options;
    const { threads = 1, cores = 1 } = this.#hardware.cpu ?? {};
    const config = { ...estimator, threadsPerCore: threads / cores };
    const steady = sample && { ...sample, atMs: this.#epochMs + sample.monotonicMs };
    const free = estimateRevocable(this.#state, steady, clock.monotonicMs(), config);
    metrics.actuator(lendingStatus?.figures());
    const step = refusal === undefined ? free : withheld(free);
    this.#state = step.state;
    // A full node lends nothing, but keeps its state: after a short spike, it lends as before.
    const lent: Estimate =
      this.#fullness.kind === 'idle'
        ? step.estimate
        : { ...step.estimate, revocableMillis: 0, limitedBy: 'full' };
    const estimate: Estimate = hasFailed ? { ...lent, limitedBy: 'staleData' } : lent;
    metrics.estimated(estimate);
    return estimate;
  }

  /** Whether the owners need CPU that Pods have borrowed. CPU that is only offered harms nobody. */
  #isTooMuch({ node, pods }: UsageSample): boolean {
    if (pods.kind !== 'read') return false;
    const borrowed = pods.pods.reduce((sum, { borrowedMillis = 0 }) => sum + borrowedMillis, 0);
    return borrowed > 0 && (this.#state.ownUseMillis ?? 0) + borrowed > node.capacityMillis;
  }

  #maybeInspect(nowMs: number): void {
    if (nowMs - this.#inspectedMs < INVENTORY_INTERVAL_MS) return;
    this.#inspectedMs = nowMs;
    this.#hardware = inspectHardware(this.#options.files, this.#options.paths);
  }

  #noteRefusal(reason: string | undefined, sample: UsageSample | undefined): void {
    if (reason === this.#notLending) return;
    this.#notLending = reason;
    const detail = sample?.pods.kind === 'absent' && { detail: sample.pods.reason };
    if (reason === undefined) this.#options.log.info('idle CPU may be offered');
    else this.#options.log.warn('no idle CPU is offered', { reason, ...detail });
  }
}
