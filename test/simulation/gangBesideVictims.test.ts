import { expect, test } from '@jest/globals';
import { QUOTAS } from '../../common/schema/mezzoKinds.ts';
import { QueueWorld, taskOf } from './queueWorld.ts';

test.each([
  { guaranteed: 2, started: 2 },
  { guaranteed: 3, started: 0 },
])(
  'while the victim of another job stops, a gang gets $started of 4 free CPUs beside a guarantee of $guaranteed',
  async ({ guaranteed, started }) => {
    const world = await new QueueWorld({ web: {}, batch: {}, db: {} }).nodes('large', 1).start();
    const large = taskOf(0, { cpus: '2' });
    world.stopMs.set('victim', 100_000);
    const template = { ...large.template, killGraceSeconds: 120 };
    world.service('victim', 'batch', 1, { tier: 'preemptible', template });
    await world.clock.advance(5_000);
    world.service('shop', 'web', 1, { tier: 'production', ...large });
    await world.clock.advance(30_000);
    world.nodes('small', 4, { cpu: '1' });
    world.all.make(QUOTAS, 'db', {
      role: 'db',
      guarantees: { cpus: String(guaranteed) },
      force: true,
    });
    await world.clock.advance(3_000);
    world.service('gang', 'batch', 2, { tier: 'preemptible', gang: { minCount: 2 }, ...taskOf() });
    await world.clock.advance(10_000);
    expect(['victim', 'gang'].map((job) => world.agentsOf(job).length)).toEqual([1, started]);
    await world.clock.advance(100_000);
    expect(world.agentsOf('shop')).toEqual(['large-1']);
  },
);
