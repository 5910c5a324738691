import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { Prometheus } from '../../../local-cluster/prometheus.ts';

/** The parts of a Grafana dashboard that query Prometheus. */
interface Dashboard {
  readonly title: string;
  readonly templating: { readonly list: readonly Variable[] };
  readonly panels: readonly {
    readonly title: string;
    readonly targets: readonly Target[];
  }[];
}

interface Variable {
  readonly name: string;
  readonly type: string;
  readonly query: string;
  /** Value used for "All". Without it, Grafana lists every value. */
  readonly allValue?: string;
}

interface Target {
  readonly refId: string;
  readonly expr: string;
  readonly instant?: boolean;
}

/**
 * The range and step that Grafana uses for a five-minute view when Prometheus scrapes every second.
 */
const SPAN = { seconds: 300, step: 5 };
const BUILT_IN = [['__rate_interval', '6s']] as const;

/**
 * Runs the queries that Grafana runs when a user opens a dashboard with every variable set to
 * "All".
 */
export class Dashboards {
  readonly #prometheus: Prometheus;
  readonly #all: readonly Dashboard[];
  readonly #shown = new Set<string>();

  /** `texts` are the dashboards as Grafana reads them. */
  constructor(prometheus: Prometheus, texts: readonly string[]) {
    this.#prometheus = prometheus;
    this.#all = texts.map((text) => JSON.parse(text) as Dashboard);
  }

  /**
   * Returns the queries that have had no data so far. The key is `Dashboard / Panel / A`, and the
   * value has the query's expression and result.
   */
  async silent(): Promise<ReadonlyMap<string, string>> {
    const silent = new Map<string, string>();
    for (const { title, templating, panels } of this.#all) {
      const values = await this.#valuesOf(title, templating.list);
      for (const panel of panels)
        for (const target of panel.targets) {
          const name = `${title} / ${panel.title} / ${target.refId}`;
          if (this.#shown.has(name)) continue;
          const fault = await this.#faultOf(target, values);
          if (fault === undefined) this.#shown.add(name);
          else silent.set(name, fault);
        }
    }
    return silent;
  }

  async #faultOf(
    { expr, instant }: Target,
    values: ReadonlyMap<string, string>,
  ): Promise<string | undefined> {
    try {
      const query = filled(expr, values);
      const found = await (instant === true
        ? this.#prometheus.valuesOf(query)
        : this.#prometheus.valuesOver(query, SPAN));
      // A graph of only NaN or infinite values is as empty as a graph without data.
      return found.some(Number.isFinite) ? undefined : `no answer to ${query}`;
    } catch (error) {
      return `${errorMessage(error)}: ${expr}`;
    }
  }

  /** Resolves the variables in order, since a query may refer to earlier variables. */
  async #valuesOf(
    title: string,
    variables: readonly Variable[],
  ): Promise<ReadonlyMap<string, string>> {
    const values = new Map<string, string>(BUILT_IN);
    for (const { name, query, allValue } of variables.filter(({ type }) => type === 'query')) {
      const [, selector = '', label = ''] =
        /^label_values\((.+), *(\w+)\)$/.exec(filled(query, values)) ?? [];
      const found = await this.#prometheus.labelValues(label, selector);
      if (found.length === 0)
        throw new Error(`${title}: nothing to choose for ${name}, by the query ${query}`);
      values.set(name, allValue ?? `(${found.map(escaped).join('|')})`);
    }
    return values;
  }
}

function filled(text: string, values: ReadonlyMap<string, string>): string {
  return text.replaceAll(/\$\{?(\w+)\}?/g, (variable, name: string) => {
    const value = values.get(name);
    if (value === undefined) throw new Error(`nothing fills ${variable}`);
    return value;
  });
}

/**
 * Escapes a value for a regular expression in a PromQL string.
 * Source: Grafana `grafana-prometheus/src/escaping.ts`.
 */
const escaped = (value: string): string => value.replaceAll(/[$^*{}[\]+?.()|]/g, '\\\\$&');
