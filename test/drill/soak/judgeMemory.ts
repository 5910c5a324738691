import { readFileSync } from 'node:fs';
import { load } from 'js-yaml';
import type { Finding } from '../drill.ts';
import { type Log, ofKind } from './observation.ts';

const WARM_UP_MS = 5 * 60_000;
const MIN_LIFE_MINUTES = 15;
const MAX_GROWTH_PERCENT = 10;
const DAY_MS = 86_400_000;
const VALUES = new URL('../../../charts/mezzo/values.yaml', import.meta.url);

interface Container {
  readonly resources: { readonly limits: { readonly memory: string } };
}

/** The default memory limit of the program's container in the chart. */
function limitMegabytes(program: string): number {
  const { operator, agent } = load(readFileSync(VALUES, 'utf8')) as {
    operator: Container;
    agent: Container & { actuator: Container };
  };
  const containers: Record<string, Container> = { operator, agent, actuator: agent.actuator };
  const limit = containers[program.replace(/-\d+$/, '')]?.resources.limits.memory ?? '';
  const [, amount, unit] = /^(\d+)(Mi|Gi)$/.exec(limit) ?? [];
  if (amount === undefined)
    throw new Error(`${VALUES.pathname} has no memory limit in Mi or Gi for ${program}`);
  return (Number(amount) * 2 ** (unit === 'Gi' ? 30 : 20)) / 1e6;
}

const quantile = (values: readonly number[], fraction: number): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length * fraction)] ?? Number.NaN;

const third = (values: readonly number[], index: number): readonly number[] =>
  values.slice((index * values.length) / 3, ((index + 1) * values.length) / 3);

/**
 * Judges the program's longest-lived process, because a restart hides a leak. After a warm-up, it
 * compares the resident memory of the first and the last third:
 * 1. The median must not grow by more than 10 %.
 * 2. At the measured rate, the process must stay below the chart's limit for one day for each hour
 *    that it lived, and for one day at least. The rate is taken from the upper quartile of the first
 *    third to the lower quartile of the last, so that garbage collection does not look like growth.
 *    Compiled code has no part in the rate: it grows as further functions become hot, but a program
 *    has only so many.
 */
export function judgeMemory(log: Log, program: string): Finding {
  const samples = ofKind(log, 'memory').filter((sample) => sample.program === program);
  const [life = []] = [...Map.groupBy(samples, ({ pid }) => pid).values()].toSorted(
    (a, b) => b.length - a.length,
  );
  const startMs = life[0]?.atMs ?? 0;
  const lifeMs = (life.at(-1)?.atMs ?? 0) - startMs;
  const minutes = Math.floor(lifeMs / 60_000);
  const warm = life.filter(({ atMs }) => atMs >= startMs + WARM_UP_MS);
  const resident = warm.map(({ rssBytes }) => rssBytes / 1e6);
  const data = warm.map(({ rssBytes, codeBytes = 0 }) => (rssBytes - codeBytes) / 1e6);
  const medians = [0, 1, 2].map((index) => quantile(third(resident, index), 0.5));
  const [first = 0, , last = 0] = medians;
  // Under steady growth, the two quartiles are half of the warm life apart.
  const growth = Math.max(0, quantile(third(data, 2), 0.25) - quantile(third(data, 0), 0.75));
  const perDay = (growth * DAY_MS) / ((lifeMs - WARM_UP_MS) / 2);
  const days = Math.max(1, minutes / 60);
  const limit = limitMegabytes(program);
  return {
    what: `memory of ${program}`,
    seen: `${medians.map((megabytes) => megabytes.toFixed(1)).join(', ')} MB in ${minutes} min, +${perDay.toFixed(0)} MB a day`,
    right: `at most +${MAX_GROWTH_PERCENT} %, in ${MIN_LIFE_MINUTES} min or more, and below ${limit.toFixed(0)} MB for ${Math.round(days * 24)} h`,
    isRight:
      minutes >= MIN_LIFE_MINUTES &&
      last <= first * (1 + MAX_GROWTH_PERCENT / 100) &&
      Math.max(...resident, last + perDay * days) < limit,
  };
}
