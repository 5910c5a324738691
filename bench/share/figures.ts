import { quantile, round } from '../statistics.ts';
import { COHORT_CPUS, SIZES, type Workload } from './recipe.ts';

/** The time that one Pod of a workload spent on a node. */
export interface Run {
  readonly workload: Workload;
  readonly fromMs: number;
  readonly toMs: number;
  readonly hasSucceeded: boolean;
}

export interface Figures {
  readonly seconds: number;
  readonly usagePercent: number;
  readonly usefulPercent: number;
  readonly p95AdmissionSeconds: Readonly<Record<string, number>>;
  readonly evictions: number;
  readonly peakCohortCpus: number;
}

/** Computes the figures that README.md in this folder defines. Assumes: every workload has succeeded. */
export function figuresOf(unordered: readonly Run[]): Figures {
  const runs = unordered.toSorted((left, right) => left.fromMs - right.fromMs);
  const cohorts = Array.from(Map.groupBy(runs, (run) => run.workload.cohort).values(), usageOf);
  const sum = (field: keyof Usage) => cohorts.reduce((total, usage) => total + usage[field], 0);
  const percent = (field: keyof Usage) => round((100 * sum(field)) / sum('quotaCpuMs'), 1);
  const firstRuns = [...byWorkload(runs).values()].flatMap((own) => own.slice(0, 1));
  const p95 = (size: string): number => {
    const waitsMs = firstRuns
      .filter(({ workload }) => workload.size === size)
      .map(({ workload, fromMs }) => fromMs - workload.arrivalMs);
    return round(quantile(waitsMs, 0.95) / 1_000);
  };
  return {
    seconds: round(runs.reduce((lastMs, { toMs }) => Math.max(lastMs, toMs), 0) / 1_000),
    usagePercent: percent('heldCpuMs'),
    usefulPercent: percent('usefulCpuMs'),
    p95AdmissionSeconds: Object.fromEntries(SIZES.map(({ size }) => [size, p95(size)])),
    evictions: runs.filter(({ hasSucceeded }) => !hasSucceeded).length,
    peakCohortCpus: Math.max(...cohorts.map(({ peakCpus }) => peakCpus)),
  };
}

const byWorkload = (runs: readonly Run[]) => Map.groupBy(runs, ({ workload }) => workload);

/** The sums cover only the time in which a workload of the cohort waits. */
type Usage = Record<'quotaCpuMs' | 'heldCpuMs' | 'usefulCpuMs' | 'peakCpus', number>;

interface Change {
  readonly atMs: number;
  readonly of: 'waiting' | 'held' | 'useful';
  readonly by: number;
}

function usageOf(runs: readonly Run[]): Usage {
  const changes = [...byWorkload(runs).values()]
    .flatMap(changesOf)
    .sort((left, right) => left.atMs - right.atMs || left.by - right.by);
  const usage = { quotaCpuMs: 0, heldCpuMs: 0, usefulCpuMs: 0, peakCpus: 0 };
  const now = { atMs: 0, waiting: 0, held: 0, useful: 0 };
  for (const { atMs, of, by } of changes) {
    const countedMs = now.waiting > 0 ? atMs - now.atMs : 0;
    usage.quotaCpuMs += countedMs * COHORT_CPUS;
    usage.heldCpuMs += countedMs * Math.min(now.held, COHORT_CPUS);
    usage.usefulCpuMs += countedMs * Math.min(now.useful, COHORT_CPUS);
    now.atMs = atMs;
    now[of] += by;
    usage.peakCpus = Math.max(usage.peakCpus, now.held);
  }
  return usage;
}

/** Returns what the runs of one workload change in their cohort. */
const changesOf = (runs: readonly Run[]): readonly Change[] =>
  runs.flatMap(({ workload: { arrivalMs, runMs, cpus }, fromMs, toMs, hasSucceeded }, index) => [
    ...during([runs[index - 1]?.toMs ?? arrivalMs, fromMs], 'waiting', 1),
    ...during([fromMs, toMs], 'held', cpus),
    ...during([Math.max(fromMs, toMs - runMs), toMs], 'useful', hasSucceeded ? cpus : 0),
  ]);

function during([fromMs, toMs]: readonly [number, number], of: Change['of'], by: number): Change[] {
  if (toMs <= fromMs) return [];
  return [
    { atMs: fromMs, of, by },
    { atMs: toMs, of, by: -by },
  ];
}
