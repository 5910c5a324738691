import { AGENT_METRICS } from '../../agent-daemonset/src/telemetry/metricTable.ts';
import type { MetricEntry } from '../../common/ports/metricEntry.ts';
import { OPERATOR_METRICS } from '../../common/ports/metricTable.ts';

type Table = { readonly [name: string]: MetricEntry };

/**
 * Lists every metric with its type, and each of its labels, one line each:
 * `operator mezzo_role_tasks gauge`, `operator mezzo_role_tasks{role}`.
 */
export const metricLines = (): readonly string[] =>
  [...linesOf('operator', OPERATOR_METRICS), ...linesOf('agent', AGENT_METRICS)].toSorted();

const linesOf = (program: string, table: Table): readonly string[] =>
  Object.entries(table).flatMap(([name, { type, labels = [] }]) => [
    `${program} ${name} ${type}`,
    ...labels.map((label) => `${program} ${name}{${label}}`),
  ]);
