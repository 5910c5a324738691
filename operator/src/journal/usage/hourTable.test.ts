import { expect, test } from '@jest/globals';
import { folded, type HourRow, roleTotals } from './hourTable.ts';

const jobs = (namespace: (at: number) => string, count: number, cpu: number): HourRow[] =>
  Array.from({ length: count }, (_, at) => ['eng', `Job/${namespace(at)}/run-${at}`, [cpu]]);
const cpuByKey = (rows: readonly HourRow[]) => new Map(rows.map(([, key, [cpu]]) => [key, cpu]));

test("keeps the largest jobs and a small tenant's, and sums the others by namespace", () => {
  const rows = [...jobs(() => 'ci', 1_000, 2), ...jobs(() => 'small', 1, 1)];
  const kept = cpuByKey(folded([...rows, ['eng', 'Deployment/ci/cache', [50]]], 10));
  expect(kept.size).toBe(11);
  expect(Object.fromEntries(kept)).toMatchObject({
    'Deployment/ci/cache': 50,
    'Job/small/run-0': 1,
    '/ci/': 2 * (1_000 - 8),
  });
});

test('stays bounded if every job has a namespace of its own, and keeps the total', () => {
  const rows = folded(
    jobs((at) => `preview-${at}`, 1_000, 1),
    10,
  );
  expect(rows).toHaveLength(21);
  expect(roleTotals(rows).get('eng', '')[0]).toBe(1_000);
});
