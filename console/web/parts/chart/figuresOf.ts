import type { History } from '../../../wire.ts';

export interface Figure {
  readonly fromMs: number;
  /** Undefined without measurements. */
  readonly used: number | undefined;
  readonly allocated: number | undefined;
}

/** Summarizes a history by splitting it into a few equal intervals and averaging each interval. */
export function figuresOf(
  { from, stepMs, series }: History,
  resource: string,
  pieces = 12,
): readonly Figure[] {
  const used = series[`used.${resource}`] ?? [];
  const allocated = series[`allocated.${resource}`] ?? [];
  const { length } = allocated;
  const size = Math.max(1, Math.ceil(length / pieces));
  return Array.from({ length: Math.ceil(length / size) }, (_, index) => {
    const begin = index * size;
    return {
      fromMs: from + begin * stepMs,
      used: meanOf(used.slice(begin, begin + size)),
      allocated: meanOf(allocated.slice(begin, begin + size)),
    };
  });
}

function meanOf(values: readonly (number | null)[]): number | undefined {
  const known = values.filter((value) => value !== null);
  return known.length === 0
    ? undefined
    : known.reduce((sum, value) => sum + value, 0) / known.length;
}
