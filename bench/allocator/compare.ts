import { median, round } from '../statistics.ts';
import type { BenchResult } from './result.ts';

/** The results of one turn: the working tree's, and the other commit's. */
export interface Turn {
  readonly now: BenchResult;
  readonly beside: BenchResult;
}

const FIGURES: Record<string, (result: BenchResult) => number | null> = {
  addAgentsMs: (result) => result.addAgentsMs,
  cycleMs: (result) => result.cycleMs?.median ?? null,
  idleCycleMs: (result) => result.idleCycleMs,
  declinesMs: (result) => result.declinesMs,
  refusedCycleMs: (result) => result.refusedCycleMs,
  releaseP99Ms: (result) => result.releaseP99Ms,
  offers: (result) => result.offers,
  rssMb: (result) => result.rssMb,
};

/** Returns the medians of both allocators and their ratio, for each figure that the recipe has. */
export function compare(turns: readonly Turn[]): object {
  const rows = Object.entries(FIGURES).flatMap(([name, read]) => {
    const now = median(turns.flatMap((turn) => read(turn.now) ?? []));
    const beside = median(turns.flatMap((turn) => read(turn.beside) ?? []));
    if (Number.isNaN(now)) return [];
    return [[name, { now, beside, ratio: beside > 0 ? round(now / beside) : null }]];
  });
  return Object.fromEntries(rows);
}
