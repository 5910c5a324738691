import type { Finding } from '../drill.ts';
import { type Log, ofKind } from './observation.ts';

const WARM_UP_MS = 5 * 60_000;
const MIN_LIFE_MINUTES = 15;
const MAX_GROWTH_PERCENT = 10;

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;

/**
 * Judges the program's longest-lived process, because a restart hides a leak. After a warm-up, it
 * compares the median resident memory of the first and the last third.
 */
export function judgeMemory(log: Log, program: string): Finding {
  const samples = ofKind(log, 'memory').filter((sample) => sample.program === program);
  const [life = []] = [...Map.groupBy(samples, ({ pid }) => pid).values()].toSorted(
    (a, b) => b.length - a.length,
  );
  const startMs = life[0]?.atMs ?? 0;
  const minutes = Math.floor(((life.at(-1)?.atMs ?? 0) - startMs) / 60_000);
  const warm = life
    .filter(({ atMs }) => atMs >= startMs + WARM_UP_MS)
    .map(({ rssBytes }) => rssBytes / 1e6);
  const thirds = [0, 1, 2].map((third) =>
    median(warm.slice((third * warm.length) / 3, ((third + 1) * warm.length) / 3)),
  );
  const [first = 0, , last = 0] = thirds;
  return {
    what: `memory of ${program}`,
    seen: `${thirds.map((megabytes) => megabytes.toFixed(1)).join(', ')} MB in ${minutes} min`,
    right: `at most +${MAX_GROWTH_PERCENT} %, in ${MIN_LIFE_MINUTES} min or more`,
    isRight: minutes >= MIN_LIFE_MINUTES && last <= first * (1 + MAX_GROWTH_PERCENT / 100),
  };
}
