import { MAX_UNMEASURED_IN_HISTORY } from '../../resources.ts';

/** Chart series, each with its metric name suffix and unit conversion factor. */
const FIGURES = {
  'used.cpus': { metric: 'used_cpu_cores', unit: 1_000 },
  'used.mem': { metric: 'used_memory_bytes', unit: 1 },
  'allocated.cpus': { metric: 'allocated_cpu_cores', unit: 1_000 },
  'allocated.mem': { metric: 'allocated_memory_bytes', unit: 1 },
} as const;

export interface Query {
  /** Name of the series on the pages. */
  readonly series: string;
  readonly promql: string;
  /** Factor that converts a metric value to the integer units used by the UI. */
  readonly unit: number;
}

const quoted = (text: string): string => JSON.stringify(text);
const literal = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

/**
 * Returns the metric name prefix and alternative label selectors for an object such as
 * `job:ServiceJob/shop/checkout`. Returns undefined for an unknown kind.
 */
function selectorOf(of: string): readonly [prefix: string, ...selectors: string[]] | undefined {
  const kind = of.split(':', 1)[0] ?? '';
  const name = of.slice(kind.length + 1);
  switch (kind) {
    case 'cluster':
      return ['mezzo_agent', ''];
    case 'agent':
      return ['mezzo_agent', `agent=${quoted(name)}`];
    case 'role':
      // A role's metrics exclude its sub-roles, but the pages show totals that include them, so
      // select the sub-roles too.
      return ['mezzo_role', `role=~${quoted(`${literal(name)}(/.+)?`)}`];
    case 'job': {
      const [type = '', namespace = '', job = ''] = name.split('/');
      const labels = (prefix: string): string =>
        `${prefix}namespace=${quoted(namespace)},${prefix}job=${quoted(job)},kind=${quoted(type)}`;
      // A Prometheus that does not honour labels, such as OpenShift's, renames these two.
      return ['mezzo_job', labels(''), labels('exported_')];
    }
    default:
      return undefined;
  }
}

/**
 * Returns the chart queries for one object. The queries are fixed; a browser only chooses the
 * object, and its user must be allowed to see that object. Every operator replica exports the
 * metrics, but only the leader's values are used.
 */
export function queriesOf(of: string): readonly Query[] {
  const found = selectorOf(of);
  if (found === undefined) return [];
  const [prefix, ...selectors] = found;
  const select = (metric: string): string =>
    selectors.map((labels) => `${prefix}_${metric}{${labels}}`).join(' or ');
  const sum = (metric: string): string =>
    `max(sum by (instance) (${select(metric)}) and on (instance) (mezzo_leader == 1))`;
  const gaps = (used: string): string =>
    ` unless ${sum(used.replace('used', 'unmeasured'))} > ${MAX_UNMEASURED_IN_HISTORY} * ${sum(used.replace('used', 'allocated'))}`;
  const queries = Object.entries(FIGURES).map(([series, { metric, unit }]) => ({
    series,
    unit,
    promql: `${sum(metric)}${metric.startsWith('used') ? gaps(metric) : ''}`,
  }));
  const requested = queries
    .filter(({ series }) => prefix === 'mezzo_agent' && series.startsWith('allocated'))
    .map(({ series, unit, promql }) => ({
      series: series.replace('allocated', 'requested'),
      unit,
      promql: `${promql} + ${promql.replace('_agent_allocated_', '_agent_foreign_')}`,
    }));
  return [...queries, ...requested];
}
