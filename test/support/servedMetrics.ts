import type { MetricEntry } from '../../common/ports/metricEntry.ts';

/** Parses `/metrics` output into each metric's type, help text and label names. */
export function servedMetrics(text: string): { readonly [name: string]: MetricEntry } {
  const served: { [name: string]: MetricEntry } = {};
  for (const [, name = '', help = ''] of text.matchAll(/^# HELP (\S+) (.*)$/gm)) {
    const [, type = ''] = new RegExp(`^# TYPE ${name} (.*)$`, 'm').exec(text) ?? [];
    const series = new RegExp(`^${name}(?:_bucket|_sum|_count)?\\{(.*)\\} `, 'gm');
    const labels = [...text.matchAll(series)].flatMap(([, pairs = '']) =>
      [...pairs.matchAll(/(\w+)="/g)].map(([, label = '']) => label),
    );
    served[name] = {
      type: type as MetricEntry['type'],
      help,
      labels: [...new Set(labels)].filter((label) => label !== 'le').toSorted(),
    };
  }
  return served;
}

/** Converts a metric table to the same form as `servedMetrics`. */
export const listedMetrics = (table: {
  readonly [name: string]: MetricEntry;
}): { readonly [name: string]: MetricEntry } =>
  Object.fromEntries(
    Object.entries(table).map(([name, { type, help, labels = [] }]) => [
      name,
      { type, help, labels: labels.toSorted() },
    ]),
  );
