import { histogramOf, textOfHistogram } from '../../../common/model/histogram.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { AgentReportAnswer, MemoryShares } from '../../../common/schema/http/agentReport.ts';
import type { HostPaths } from '../inventory/types.ts';
import type { HostFiles } from '../ports/hostFiles.ts';
import { readMemory } from '../usage/memoryReading.ts';
import type { UsageSample } from '../usage/usageSample.ts';
import {
  EMPTY_MEMORY_STATE,
  estimateMemory,
  type MemoryConfig,
  type MemoryEstimate,
  type MemoryInput,
} from './estimateMemory.ts';

export interface MemoryLenderOptions {
  readonly files: HostFiles;
  readonly clock: Clock;
  readonly paths: HostPaths;
  /** The kubelet's `cgroupRoot`. */
  readonly cgroupRoot: string;
  readonly config: MemoryConfig;
}

/**
 * Estimates how much memory may be lent. Uses readings of the node, and the operator's report about
 * the node's Pods.
 */
export class MemoryLender {
  readonly #options: MemoryLenderOptions;
  #state = EMPTY_MEMORY_STATE;
  #shares: MemoryShares | undefined;
  #learnedMs = -Infinity;
  /**
   * Wall clock time at which the monotonic clock started. Timestamps are this value plus the
   * monotonic time, so that a wall clock jump does not age the history.
   */
  readonly #epochMs: number;

  constructor(options: MemoryLenderOptions) {
    this.#options = options;
    this.#epochMs = options.clock.nowMs() - options.clock.monotonicMs();
  }

  /** Stores the operator's reply to a usage report. An empty reply forbids lending. */
  learn(answer: string): void {
    this.#shares = sharesIn(answer);
    this.#learnedMs = this.#options.clock.monotonicMs();
  }

  /**
   * Estimates the lendable memory. `refusal` is the reason why the actuator forbids lending, if
   * any. Reads the node's memory only if there is a sample and a current report from the operator.
   */
  estimate(sample: UsageSample | undefined, refusal: string | undefined): MemoryEstimate {
    const { files, clock, paths, cgroupRoot, config } = this.#options;
    const monotonicMs = clock.monotonicMs();
    const isOld = monotonicMs - this.#learnedMs > config.staleAfterMs;
    const shares = isOld ? undefined : this.#shares;
    const isKnown = sample !== undefined && shares !== undefined;
    const waitsPermille = sample?.node.memoryPressurePermille ?? 0;
    const input: MemoryInput = {
      atMs: this.#epochMs + monotonicMs,
      monotonicMs,
      shares,
      reading: isKnown ? readMemory(files, paths, cgroupRoot) : undefined,
      refusal: refusalOf(refusal !== undefined, waitsPermille > config.pressurePermille),
    };
    const { state, estimate } = estimateMemory(this.#state, input, config);
    this.#state = state;
    return estimate;
  }

  /** Serializes the history of usage increases for the next process. */
  save(): string {
    return textOfHistogram(this.#state.rises);
  }

  /** Restores the history saved by an earlier process. Invalid text is ignored. */
  restore(text: string | undefined): void {
    const rises = histogramOf(text);
    if (rises !== undefined) this.#state = { ...this.#state, rises };
  }
}

function refusalOf(isRefused: boolean, isPressed: boolean): MemoryInput['refusal'] {
  if (isRefused) return 'actuator';
  return isPressed ? 'pressure' : undefined;
}

/**
 * Parses the memory shares from the operator's reply. Returns undefined if the reply has no shares.
 * That happens if this node may not lend memory, or if the operator's version is too old.
 */
function sharesIn(answer: string): MemoryShares | undefined {
  if (answer === '') return undefined;
  try {
    return (JSON.parse(answer) as AgentReportAnswer).memory;
  } catch {
    return undefined;
  }
}
