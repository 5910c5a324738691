/** One metric as a process serves it. */
export interface MetricEntry {
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly help: string;
  readonly labels?: readonly string[];
}

export const counter = <const L extends readonly string[]>(help: string, labels: L) =>
  ({ type: 'counter', help, labels }) as const;
export const gauge = <const L extends readonly string[]>(help: string, labels: L) =>
  ({ type: 'gauge', help, labels }) as const;
export const histogram = <const L extends readonly string[]>(help: string, labels: L) =>
  ({ type: 'histogram', help, labels }) as const;

export const NONE = [] as const;
