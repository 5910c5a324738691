import { expect, test } from '@jest/globals';
import { queueUp, timedJob } from '../../../bench/fairness/packingRows.ts';
import { job, nodes, role, Trial } from '../../support/trial.ts';

const [SMALL, GANG] = [timedJob('small', 1, 60), timedJob('gang', 4, 10)];
const LONG = timedJob('long', 1, 600);

test.each([
  { name: 'a younger gang', jobs: [SMALL, GANG, timedJob('long', 2, 600)] },
  { name: 'a younger task', jobs: [SMALL, GANG, LONG] },
  { name: 'a younger task when another gang starts', jobs: [timedJob('pair', 2, 60), GANG, LONG] },
  {
    name: 'a younger task when two jobs start',
    jobs: [SMALL, timedJob('other', 1, 60), GANG, LONG],
  },
])('a waiting gang is not overtaken by $name', async ({ jobs }) => {
  const trial = new Trial();
  await queueUp(trial, jobs);
  await trial.play([], 150);
  expect([...new Set(trial.starts)]).toEqual(['first', ...jobs.map(({ name }) => name)]);
});

test('a short job uses the room that is held for the next in line within seconds', async () => {
  const trial = new Trial();
  await queueUp(trial, [SMALL, GANG, LONG, timedJob('short', 3, 10, false)]);
  await trial.until(() => trial.started('small') === 1);
  // It waits 3 seconds for the rest of the first gang to end, and then for a pass.
  await trial.play([], 5);
  expect([trial.started('short'), trial.started('long')]).toEqual([3, 0]);
});

test('a service without a task does not wait for the next in line of its role', async () => {
  const trial = new Trial();
  await queueUp(trial, [timedJob('pair', 2, 60), GANG]);
  await trial.clock.runUntil(() => trial.running('first') === 0, 90_000);
  await trial.play([job('api', 1, { role: 'a' })], 0.2);
  expect(trial.started('api')).toBe(1);
});

test('jobs that all fit start without a pause', async () => {
  const trial = new Trial();
  await queueUp(trial, [SMALL, timedJob('other', 1, 60), LONG]);
  await trial.clock.runUntil(() => trial.running('first') === 0, 90_000);
  await trial.play([], 0.2);
  expect(trial.started('long')).toBe(1);
});

test('the next in line of a pool is not overtaken, and delays no job of another pool', async () => {
  const trial = new Trial();
  await trial.play([
    ...nodes(4),
    ...nodes(1, { name: 'edge', cpus: 2, labels: { kind: 'edge' } }),
    { kind: 'create', of: 'pool', name: 'edge', spec: { selector: { kind: 'edge' } } },
    role('a'),
  ]);
  await trial.timeToRun(timedJob('first', 4, 60), 4);
  for (const next of [timedJob('pair', 2, 60), GANG, LONG]) await trial.play([next], 2);
  expect(trial.running('first')).toBe(4);
  await trial.clock.runUntil(() => trial.running('first') < 4, 90_000);
  await trial.play([job('edge', 1, { role: 'a', pools: ['edge'] })], 0.2);
  expect(trial.started('edge')).toBe(1);
  await trial.play([], 15);
  expect([trial.started('pair'), trial.started('long')]).toEqual([2, 0]);
});
