import type { MetricEntry } from '../../../common/ports/metricEntry.ts';

const gauge = (help: string, ...labels: string[]): MetricEntry => ({ type: 'gauge', help, labels });
const counter = (help: string, ...labels: string[]): MetricEntry => ({
  type: 'counter',
  help,
  labels,
});

/** Every metric of the node agent, by name. Base units: seconds, bytes, cores, ratios. */
export const AGENT_METRICS = {
  mezzo_agent_pod_cpu_cores: gauge('CPU used by a Pod on this node.', 'uid'),
  mezzo_agent_pod_memory_bytes: gauge('Working set of a Pod of this node.', 'uid'),
  mezzo_agent_pods_left_out: gauge('Pods not measured because they exceed the limit per sample.'),
  mezzo_agent_node_cpu_cores: gauge('CPU in use on the node, by all processes.'),
  mezzo_agent_node_memory_bytes: gauge('Memory in use on the node: total minus available.'),
  mezzo_agent_node_cpu_pressure_ratio: gauge(
    'Share of the last 10 s in which a task waited for a CPU.',
  ),
  mezzo_agent_node_memory_pressure_ratio: gauge(
    'Share of the last 10 s in which a task waited for memory.',
  ),
  mezzo_agent_revocable_cpu_cores: gauge('CPU currently estimated as safe to oversubscribe.'),
  mezzo_agent_revocable_memory_bytes: gauge('Memory currently estimated as safe to oversubscribe.'),
  mezzo_agent_lending_requested_cpu_cores: gauge(
    'CPU requested by the Pods whose idle CPU may be oversubscribed.',
  ),
  mezzo_agent_lending_peak_cpu_cores: gauge(
    'Predicted peak CPU usage of the Pods whose idle CPU may be oversubscribed, including the margin.',
  ),
  mezzo_agent_estimator_limit: gauge(
    'Why revocable CPU is not higher: 1 for the reason that currently applies.',
    'reason',
  ),
  mezzo_agent_memory_estimator_limit: gauge(
    'Why revocable memory is not higher: 1 for the reason that currently applies.',
    'reason',
  ),
  mezzo_agent_estimate_violations_total: counter(
    'Times that non-revocable Pods needed CPU or memory that revocable Pods were using.',
  ),
  mezzo_agent_limited_pods: gauge('Revocable Pods whose CPU the actuator limits now.'),
  mezzo_agent_lost_limits_total: counter(
    'CPU limits set by the actuator and then removed by another program, such as systemd.',
  ),
  mezzo_agent_actuator_gap_seconds: gauge(
    'Longest recent gap between two usage readings by the actuator; normally a quarter of a second.',
  ),
  mezzo_agent_last_sample_timestamp_seconds: gauge('When the newest sample was taken, Unix time.'),
  mezzo_agent_sample_duration_seconds: {
    type: 'histogram',
    help: 'Time taken to sample all counters.',
  },
  mezzo_agent_read_errors_total: counter(
    'Existing host files that could not be read, by error code.',
    'code',
  ),
  mezzo_agent_status_writes_total: counter('Writes of the Agent object by outcome.', 'outcome'),
  mezzo_agent_reports_total: counter('Usage reports to the operator by outcome.', 'outcome'),
} as const satisfies { readonly [name: string]: MetricEntry };
export type AgentMetric = keyof typeof AGENT_METRICS;
