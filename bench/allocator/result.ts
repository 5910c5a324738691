import { median, quantile, round } from '../statistics.ts';

/** The cost of explanations: see `ExplainMeter` in `explain.ts`. */
export interface ExplainCost {
  /** Sampling interval: with a value of N, every N-th framework got an explanation. */
  readonly every: number;
  /**
   * Ratio of two median run durations: runs that follow explanations, divided by all other runs.
   */
  readonly runRatio: number;
  /** Like `runRatio`, but including the time spent on the explanations. */
  readonly withAsksRatio: number;
  /** Duration of one explanation, which runs all checks on all agents for one framework. */
  readonly askMs: number;
}

/** The result that `--json` prints on one line. Values that a recipe does not measure are null. */
export interface BenchResult {
  readonly recipe: string;
  readonly agents: number;
  readonly frameworks: number;
  readonly roles: number;
  readonly addAgentsMs: number | null;
  readonly addFrameworksMs: number | null;
  readonly cycleMs: { readonly median: number; readonly p95: number; readonly max: number } | null;
  readonly idleCycleMs: number | null;
  readonly declinesMs: number | null;
  readonly refusedCycleMs: number | null;
  readonly offers: number;
  readonly tasksLaunched: number | null;
  readonly releaseP99Ms: number | null;
  /** Set only with `--explain`. */
  readonly explain: ExplainCost | null;
  readonly rssMb: number;
}

/** A result with nothing measured yet. */
export function emptyResult(
  recipe: string,
  size: { readonly agents: number; readonly frameworks: number; readonly roles: number },
): BenchResult {
  return {
    recipe,
    ...size,
    addAgentsMs: null,
    addFrameworksMs: null,
    cycleMs: null,
    idleCycleMs: null,
    declinesMs: null,
    refusedCycleMs: null,
    offers: 0,
    tasksLaunched: null,
    releaseP99Ms: null,
    explain: null,
    rssMb: 0,
  };
}

export function spread(of: readonly number[]): NonNullable<BenchResult['cycleMs']> {
  return {
    median: round(median(of)),
    p95: round(quantile(of, 0.95)),
    max: round(Math.max(...of)),
  };
}

/** Resident memory of the process now, garbage included, in MB. */
export function rssMb(): number {
  return Math.round(process.memoryUsage.rss() / 1024 / 1024);
}
