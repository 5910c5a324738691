import { expect, test } from '@jest/globals';
import { importChronos } from './chronos.ts';

const DAILY = 'R/2026-01-01T05:00:00Z/P1D';

/** Imports each job from its own file. */
const of = (...jobs: readonly object[]) =>
  importChronos(
    jobs.map((job) => [{ command: 'run', ...job }]),
    { role: '*', image: 'job:1' },
    new Date('2026-06-01T00:00:00Z'),
  );
const graphOf = (...jobs: readonly object[]) =>
  of(...jobs).map(({ object }) => [
    `${object?.kind} ${object?.metadata.name}`,
    object?.spec['after'],
  ]);

test('a diamond becomes CronJobs, and the softError of a parent lets its follower run after a failure', () => {
  const long = 'Export_the_orders_of_the_last_day';
  const job = 'export-the-orders-of-the-last';
  expect(
    graphOf(
      { name: 'join', parents: ['left', 'right', 'left'] },
      { name: 'left', parents: [long], softError: true },
      { name: 'right', parents: [long] },
      { name: long, schedule: DAILY },
    ),
  ).toEqual([
    [`CronJob ${job}`, undefined],
    ['CronJob left', [{ job }]],
    ['CronJob right', [{ job }]],
    ['CronJob join', [{ job: 'left', until: 'Ended' }, { job: 'right' }]],
  ]);
});

test('the follower of a one-time job runs once', () => {
  expect(graphOf({ name: 'a' }, { name: 'b', parents: ['a'] })[1]).toEqual([
    'AdhocJob b',
    [{ job: 'a', kind: 'AdhocJob' }],
  ]);
});

test('the follower of a job that became two CronJobs becomes two', () => {
  const parent = { name: 'a'.repeat(30), schedule: 'R/2026-01-01T00:00:00Z/PT90M' };
  expect(graphOf(parent, { name: 'b', parents: [parent.name] }).slice(2)).toEqual([
    ['CronJob b', [{ job: 'a'.repeat(29) }]],
    ['CronJob b-2', [{ job: `${'a'.repeat(27)}-2` }]],
  ]);
});

test('warns about a missing parent, and about parents with different schedules', () => {
  const jobs = of(
    { name: 'a', schedule: DAILY },
    { name: 'b', schedule: DAILY.replace('T05', 'T06') },
    { name: 'c', parents: ['a', 'b', 'Gone'] },
  );
  expect(jobs[2]?.notes).toEqual([
    expect.stringContaining('waits for a CronJob gone'),
    expect.stringContaining('a (0 5 * * * in Etc/UTC), b (0 6 * * * in Etc/UTC)'),
  ]);
});

test('refuses every member of a cycle', () => {
  const jobs = of({ name: 'a', parents: ['b'] }, { name: 'b', parents: ['a'] });
  const refused = { problems: [expect.stringContaining('a after b after a')] };
  expect(jobs).toMatchObject([refused, refused]);
});

test("refuses a follower if another job took its parent's name", () => {
  const jobs = of({ name: 'a-1' }, { name: 'a_1' }, { name: 'b', parents: ['a_1'] });
  expect(jobs[2]?.problems).toEqual([expect.stringContaining('parent a_1 is not written')]);
});
