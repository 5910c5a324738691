import { median, quantile, round } from '../statistics.ts';
import type { Load } from './load.ts';
import type { Reading } from './operatorProcess.ts';
import { JOB_SORTS, OWNERS, type Wait } from './successors.ts';

/** All counters at one time: the operator's, the API server's and the load's. */
export type Sample = Reading &
  Load['counts'] & {
    readonly atMs: number;
    readonly writes: { readonly [resource: string]: number };
    readonly ownProcessorMs: number;
  };

export type Window = readonly [before: Sample, after: Sample];
type Figures = { readonly [name: string]: number | undefined };

/** Returns undefined if either number is unknown, or if there is nothing to divide by. */
export const ratio = (part: number | undefined, whole: number | undefined): number | undefined =>
  part === undefined || !whole ? undefined : round(part / whole);

const isWithin = ([before, after]: Window, atMs: number | undefined): boolean =>
  atMs !== undefined && atMs >= before.atMs && atMs < after.atMs;

function increase([before, after]: Window, name: Exclude<keyof Sample, 'scans' | 'writes'>) {
  const value = after[name];
  return value === undefined ? undefined : value - (before[name] ?? 0);
}

type Parts = readonly (readonly [name: string, count: number])[];

const increases = ([before, after]: Window, name: 'scans' | 'writes'): Parts =>
  Object.entries(after[name] ?? {}).map(([part, count]) => [
    part,
    count - (before[name]?.[part] ?? 0),
  ]);

const total = (parts: Parts): number => parts.reduce((sum, [, count]) => sum + count, 0);

/** Divides the work in the window by the successors that were created in it. */
export function costsOf(window: Window, waits: readonly Wait[]) {
  const [, after] = window;
  const tasks = waits.filter(({ untilMs }) => isWithin(window, untilMs));
  const instances = tasks.filter(({ owner }) => JOB_SORTS.some((sort) => sort === owner));
  const [scans, writes] = [increases(window, 'scans'), increases(window, 'writes')];
  const statuses = writes.filter(([resource]) => resource.endsWith('jobs/status'));
  const perTask = (parts: Parts) =>
    Object.fromEntries(parts.map(([name, count]) => [name, ratio(count, tasks.length)]));
  return {
    figures: {
      threadMs: ratio(increase(window, 'threadMs'), tasks.length),
      agentsScanned: ratio(after.scans && total(scans), tasks.length),
      reconciles: ratio(increase(window, 'reconciles'), instances.length),
      statuses: ratio(total(statuses), instances.length),
      allocatedMb: ratio(increase(window, 'allocatedMb'), tasks.length),
      offers: ratio(increase(window, 'offers'), tasks.length),
      writes: ratio(total(writes), tasks.length),
      longestStepMs: round(after.longestStepMs, 0),
    },
    agentsScannedBy: perTask(scans),
    writesBy: perTask(writes),
  };
}

export function ratesOf(window: Window, waits: readonly Wait[]) {
  const wallMs = window[1].atMs - window[0].atMs;
  const rate = (count = 0): number => round((count * 1000) / wallMs, 1);
  const replaced = waits.filter(({ untilMs }) => isWithin(window, untilMs));
  return {
    cores: {
      thread: ratio(increase(window, 'threadMs'), wallMs),
      operator: ratio(increase(window, 'processorMs'), wallMs),
      serverAndLoad: ratio(increase(window, 'ownProcessorMs'), wallMs),
    },
    perSecond: {
      ended: rate(waits.filter(({ fromMs }) => isWithin(window, fromMs)).length),
      replaced: rate(replaced.length),
      updated: rate(replaced.filter(({ owner }) => owner === 'updating').length),
      samples: rate(increase(window, 'samples')),
      feedKb: rate((increase(window, 'feedBytes') ?? 0) / 1024),
    },
  };
}

/** Times the ends in the window, by owner. One without a successor counts with its wait so far. */
export function delaysOf(window: Window, waits: readonly Wait[], nowMs: number) {
  const ended = waits.filter(({ fromMs }) => isWithin(window, fromMs));
  const summary = (some: readonly Wait[]) => {
    if (some.length === 0) return undefined;
    const delays = some.map(({ fromMs, untilMs = nowMs }) => round(untilMs - fromMs, 0));
    return { median: median(delays), p99: quantile(delays, 0.99), samples: delays.length };
  };
  const byOwner = OWNERS.map(
    (name) => [name, summary(ended.filter(({ owner }) => owner === name))] as const,
  );
  return { all: summary(ended), ...Object.fromEntries(byOwner) };
}

/** Returns the mean of each figure that all runs have. Of a longest time it returns the maximum. */
export function combined(runs: readonly { readonly figures: Figures }[]): Figures {
  const entries = Object.keys(runs[0]?.figures ?? {}).flatMap((name) => {
    const values = runs.flatMap(({ figures }) => figures[name] ?? []);
    if (values.length < runs.length) return [];
    const mean = values.reduce((sum, value) => sum + value) / values.length;
    return [[name, name.startsWith('longest') ? Math.max(...values) : round(mean)] as const];
  });
  return Object.fromEntries(entries);
}
