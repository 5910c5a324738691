import { entryOf } from '../../../common/model/memo.ts';
import { OPERATOR_METRICS, type OperatorMetric } from '../../../common/ports/metricTable.ts';

export type Labels = { readonly [label: string]: string };

const escaped = (text: string): string => text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');
const NEEDS_ESCAPE = /["\\\n]/;
const labelValueText = (value: string): string =>
  NEEDS_ESCAPE.test(value) ? escaped(value).replaceAll('"', '\\"') : value;
const numberText = (value: number): string =>
  `${value}`.replace(/^Infinity/, '+Inf').replace('Infinity', 'Inf');

/**
 * The series of one scrape, in the text format of Prometheus. A large cluster has 100,000 of them,
 * which prom-client would render without a break.
 */
export class MetricLines {
  readonly #series = new Map<OperatorMetric, Map<string, number>>();
  #last: { readonly labels: Labels; readonly text: string } | undefined;

  /** Values with the same name and labels add up. */
  add(name: OperatorMetric, labels: Labels, value: number): void {
    if (this.#last?.labels !== labels) this.#last = { labels, text: labelsText(labels) };
    const { text } = this.#last;
    const series = entryOf(this.#series, name, () => new Map<string, number>());
    series.set(text, (series.get(text) ?? 0) + value);
  }

  /** Renders one metric per step. */
  *render(): Generator<void, string> {
    let text = '';
    for (const [name, series] of this.#series) {
      const { help, type } = OPERATOR_METRICS[name];
      const lines: string[] = [];
      series.forEach((value, labels) =>
        lines.push(`${name}${labels} ${Number.isFinite(value) ? value : numberText(value)}`),
      );
      text += `\n# HELP ${name} ${escaped(help)}\n# TYPE ${name} ${type}\n${lines.join('\n')}\n`;
      yield;
    }
    return text;
  }
}

function labelsText(labels: Labels): string {
  const pairs = Object.keys(labels).map(
    (name) => `${name}="${labelValueText(labels[name] ?? '')}"`,
  );
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
}
