import { expect, test } from '@jest/globals';
import { readRange } from './readRange.ts';

const HOUR = 3_600_000;
const NOW = 1_000 * HOUR + 1_234;

/** A fake Prometheus that returns the same values for every query. */
const withValues = (values: readonly (readonly [number, string])[], asked: string[] = []) => ({
  get: (path: string) => {
    asked.push(path);
    const result = values.length === 0 ? [] : [{ metric: {}, values }];
    return Promise.resolve(JSON.stringify({ status: 'success', data: { result } }));
  },
});
/** The end of the hour that began `hoursAgo`, in seconds. */
const at = (hoursAgo: number): number => (1_001 - hoursAgo) * 3_600;

test('requests hourly means for a week, and preserves gaps', async () => {
  const asked: string[] = [];
  const values = [
    [at(2), '1.5'],
    [at(0), 'NaN'],
  ] as const;
  const history = await readRange(withValues(values, asked), 'role:eng', '7d', NOW);
  const cpus = history?.series['used.cpus'] ?? [];
  expect(cpus).toHaveLength(168);
  expect(cpus.slice(-4)).toEqual([null, 1_500, null, null]);
  expect(history?.series['allocated.mem']?.at(-3)).toBe(2);
  expect(history).toMatchObject({ from: 833 * HOUR, stepMs: HOUR, knownSince: 998 * HOUR });
  const { searchParams } = new URL(asked[0] ?? '', 'http://prometheus/');
  expect(searchParams.get('query')).toMatch(/^avg_over_time\(.+\[3600s:300s\]\)$/);
  expect([...searchParams].slice(1)).toEqual([
    ['start', String(834 * 3_600)],
    ['end', String(1_001 * 3_600)],
    ['step', '3600'],
  ]);
});

test('an object that Prometheus does not know has no history', async () => {
  expect(await readRange(withValues([]), 'agent:new', '30d', NOW)).toBeUndefined();
});
