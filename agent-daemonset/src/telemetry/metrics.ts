import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import type { MetricEntry } from '../../../common/ports/metricEntry.ts';
import type { ActuatorFigures } from '../actuator/figures.ts';
import type { MemoryEstimate } from '../estimator/estimateMemory.ts';
import type { Estimate } from '../estimator/types.ts';
import type { UsageSample } from '../usage/usageSample.ts';
import { AGENT_METRICS, type AgentMetric } from './metricTable.ts';

/**
 * The agent's metrics. The number of label values is bounded: UIDs come from the Pods on one node,
 * and all other values come from fixed sets.
 */
export class AgentMetrics {
  readonly registry = new Registry();
  readonly #podCpu = this.#gauge('mezzo_agent_pod_cpu_cores');
  readonly #podMemory = this.#gauge('mezzo_agent_pod_memory_bytes');
  readonly #podsLeftOut = this.#gauge('mezzo_agent_pods_left_out');
  readonly #nodeCpu = this.#gauge('mezzo_agent_node_cpu_cores');
  readonly #nodeMemory = this.#gauge('mezzo_agent_node_memory_bytes');
  readonly #cpuPressure = this.#gauge('mezzo_agent_node_cpu_pressure_ratio');
  readonly #memoryPressure = this.#gauge('mezzo_agent_node_memory_pressure_ratio');
  readonly #revocable = this.#gauge('mezzo_agent_revocable_cpu_cores');
  readonly #revocableMemory = this.#gauge('mezzo_agent_revocable_memory_bytes');
  readonly #requested = this.#gauge('mezzo_agent_lending_requested_cpu_cores');
  readonly #peak = this.#gauge('mezzo_agent_lending_peak_cpu_cores');
  readonly #limit = this.#gauge('mezzo_agent_estimator_limit');
  readonly #memoryLimit = this.#gauge('mezzo_agent_memory_estimator_limit');
  readonly #lastSample = this.#gauge('mezzo_agent_last_sample_timestamp_seconds');
  readonly #violations = this.#counter('mezzo_agent_estimate_violations_total');
  readonly #limitedPods = this.#gauge('mezzo_agent_limited_pods');
  readonly #lostLimits = this.#counter('mezzo_agent_lost_limits_total');
  readonly #actuatorGap = this.#gauge('mezzo_agent_actuator_gap_seconds');
  readonly #readErrors = this.#counter('mezzo_agent_read_errors_total');
  readonly #statusWrites = this.#counter('mezzo_agent_status_writes_total');
  readonly #reports = this.#counter('mezzo_agent_reports_total');
  readonly #sampleDuration = new Histogram({
    name: 'mezzo_agent_sample_duration_seconds',
    help: AGENT_METRICS.mezzo_agent_sample_duration_seconds.help,
    buckets: [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1],
    registers: [this.registry],
  });

  sampled(sample: UsageSample, durationMs: number): void {
    this.#sampleDuration.observe(durationMs / 1000);
    this.#lastSample.set(sample.atMs / 1000);
    setOrClear(this.#nodeCpu, sample.node.cpuMillis, 1000);
    setOrClear(this.#nodeMemory, sample.node.memoryBytes, 1);
    setOrClear(this.#cpuPressure, sample.node.cpuPressurePermille, 1000);
    setOrClear(this.#memoryPressure, sample.node.memoryPressurePermille, 1000);
    this.#podCpu.reset();
    this.#podMemory.reset();
    if (sample.pods.kind !== 'read') return;
    this.#podsLeftOut.set(sample.pods.leftOut);
    for (const { uid, cpuMillis, memoryBytes } of sample.pods.pods) {
      if (cpuMillis !== undefined) this.#podCpu.set({ uid }, cpuMillis / 1000);
      if (memoryBytes !== undefined) this.#podMemory.set({ uid }, memoryBytes);
    }
  }

  estimated(estimate: Estimate): void {
    this.#revocable.set(estimate.revocableMillis / 1000);
    this.#requested.set(estimate.requestedMillis / 1000);
    this.#peak.set(estimate.peakMillis / 1000);
    this.#limit.reset();
    this.#limit.set({ reason: estimate.limitedBy }, 1);
  }

  estimatedMemory({ bytes, limitedBy }: MemoryEstimate): void {
    this.#revocableMemory.set(bytes);
    this.#memoryLimit.reset();
    this.#memoryLimit.set({ reason: limitedBy }, 1);
  }

  /** Counts a violation: the owners needed CPU or memory that was lent. */
  violated(): void {
    this.#violations.inc();
  }

  /**
   * Updates the actuator metrics. `figures` is undefined if the node has no actuator, or if the
   * actuator reports no statistics.
   */
  actuator(figures: ActuatorFigures | undefined): void {
    setOrClear(this.#limitedPods, figures?.limitedPods, 1);
    setOrClear(this.#actuatorGap, figures?.longestGapMs, 1000);
    // The actuator maintains this count. It starts again from zero when the actuator restarts.
    this.#lostLimits.reset();
    if (figures === undefined) this.#lostLimits.remove();
    else this.#lostLimits.inc(figures.lostLimits);
  }

  readFailed(code: string): void {
    this.#readErrors.inc({ code });
  }

  statusWrite(outcome: string): void {
    this.#statusWrites.inc({ outcome });
  }

  report(outcome: string): void {
    this.#reports.inc({ outcome });
  }

  #gauge(name: AgentMetric): Gauge {
    return new Gauge(this.#settings(name));
  }

  #counter(name: AgentMetric): Counter {
    return new Counter(this.#settings(name));
  }

  #settings(name: AgentMetric) {
    const { help, labels = [] }: MetricEntry = AGENT_METRICS[name];
    return { name, help, labelNames: [...labels], registers: [this.registry] };
  }
}

/** Sets a gauge, or removes it if the value is unknown, so that no stale value is exposed. */
function setOrClear(gauge: Gauge, value: number | undefined, divisor: number): void {
  if (value === undefined) gauge.remove();
  else gauge.set(value / divisor);
}
