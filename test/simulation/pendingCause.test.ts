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
  await waitFor(world.clock, says('held for another job'), 3_000);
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
