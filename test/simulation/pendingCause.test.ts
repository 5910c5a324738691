import { expect, test } from '@jest/globals';
import { waitFor } from '../support/waitFor.ts';
import { QueueWorld, taskOf } from './queueWorld.ts';

test('a job stops blaming a hold within 10 s of the start of the task that it was for', async () => {
  const world = await new QueueWorld({ team: {}, rival: {} }).nodes('node', 1).start();
  for (const victim of ['quick', 'slow']) world.service(victim, 'team', 1);
  await world.untilStarts(2, 5_000);
  world.stopMs.set('slow', 5_000);
  world.service('vip', 'team', 1, { ...taskOf(0, { cpus: '2' }), tier: 'production' });
  await world.clock.advance(3_000);
  world.batch('small', 'rival', 2);
  const says = (cause: string) => () => world.pendingOf('small')?.summary.includes(cause) === true;
  await waitFor(world.clock, says('reserved for another job'), 3_000);
  await world.untilStarts(3, 10_000);
  await waitFor(world.clock, says('too little cpus free'), 10_000);
  expect(world.starts.slice(2)).toEqual(['vip']);
});

test('a job that has waited for ten minutes still names a new cause within 10 s', async () => {
  const world = await new QueueWorld({ team: {} }).nodes('node', 1).start();
  world.batch('huge', 'team', 1, taskOf(0, { cpus: '64' }));
  await world.clock.advance(600_000);
  world.nodes('larger', 1, { cpu: '8' });
  await world.clock.advance(10_000);
  expect(world.pendingOf('huge')?.summary).toContain('the largest has 8');
});

test.each([
  { limit: { limits: { cpus: 3 } }, cause: 'role eng is at its limit' },
  {
    limit: { tierLimits: [{ tier: 'preemptible', limits: { cpus: 3 } }] },
    cause: 'limits tier preemptible of role eng',
  },
])('a job whose quota is gathered for another job is told: $cause', async ({ limit, cause }) => {
  const world = await new QueueWorld({ eng: {} }).nodes('node', 2, { cpu: '4' }).start();
  world.quota('eng', limit);
  const submit = async (name: string, cpus: number, waitMs: number): Promise<void> => {
    world.batch(name, 'eng', 1, taskOf(0, { cpus: `${cpus * 1000}m` }));
    await world.clock.advance(waitMs);
  };
  await submit('old', 2, 5000);
  await submit('large', 2, 5000);
  await submit('overtaker', 0.5, 40_000);
  await submit('late', 0.5, 15_000);
  expect(world.pendingOf('large')?.summary).toContain('capacity is being reserved');
  expect(world.pendingOf('large')?.summary).not.toContain('reserved for other');
  expect(world.pendingOf('late')?.summary).toContain(cause);
  expect(world.pendingOf('late')?.summary).toContain(
    'role eng has 2 cpus reserved for other waiting tasks',
  );
});

test('a job that waits for stopping tasks is not told that its own hold fills its limit', async () => {
  const world = await new QueueWorld({ team: {}, rival: {} }).nodes('node', 1).start();
  world.quota('team', { limits: { cpus: '2' } });
  for (const leaving of ['quick', 'slow']) world.service(leaving, 'rival', 1);
  await world.untilStarts(2, 5_000);
  world.stopMs.set('quick', 3_000).set('slow', 25_000);
  world.batch('vip', 'team', 1, { ...taskOf(0, { cpus: '2' }), tier: 'production' });
  for (const pod of world.pods) world.deletePod(pod);
  await world.clock.advance(20_000);
  expect(world.pendingOf('vip')?.summary).toMatch(/^the only node does not fit/);
});
