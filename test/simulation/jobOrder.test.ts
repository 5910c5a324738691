import { expect, test } from '@jest/globals';
import { ADHOC_JOBS } from '../../common/schema/mezzoKinds.ts';
import { QueueWorld, taskOf } from './queueWorld.ts';

const FAIR = { team: { jobOrder: 'fair' } };
const withCpus = (cpus: number, roles: Record<string, object>) =>
  new QueueWorld(roles).nodes('node', 1, { cpu: String(cpus) }).start();

test.each([
  { jobOrder: 'fifo', position: 2, running: 0 },
  { jobOrder: 'fair', position: 1, running: 5 },
])(
  'with $jobOrder, a job of 5 behind a large one is number $position and gets $running',
  async (row) => {
    const world = await withCpus(12, { team: { jobOrder: row.jobOrder } });
    world.batch('large', 'team', 100, taskOf(8));
    await world.clock.advance(2_000);
    world.batch('small', 'team', 5);
    await world.clock.advance(3_000);
    expect(world.pendingOf('small')?.position).toBe(row.position);
    await world.untilStarts(24, 5_000);
    expect(world.agentsOf('small')).toHaveLength(row.running);
  },
);

test('a fair role divides a new node by priority, then evenly by resources', async () => {
  const world = await new QueueWorld(FAIR).start();
  const jobs = {
    narrow: taskOf(),
    wide: taskOf(0, { cpus: '2' }),
    urgent: { ...taskOf(), priority: 1 },
  };
  for (const [name, spec] of Object.entries(jobs)) world.batch(name, 'team', 6, spec);
  await world.clock.advance(500);
  await world.nodes('node', 1, { cpu: '14' }).clock.advance(500);
  expect(Object.keys(jobs).map((job) => world.agentsOf(job).length)).toEqual([4, 2, 6]);
});

test('with room for one task, the jobs of a fair role get it for equal times', async () => {
  const world = await withCpus(1, FAIR);
  world.batch('long', 'team', 10, taskOf(7));
  world.batch('short', 'team', 10, taskOf(2));
  await world.untilStarts(6, 30_000);
  expect(world.starts).toEqual(['long', 'short', 'short', 'short', 'short', 'long']);
});

test.each([
  ['a', 'b'],
  ['org', 'org/b'],
])('with room for one task, roles %s and %s start tasks by their weights', async (light, heavy) => {
  const world = await withCpus(1, { [light]: {}, [heavy]: { weight: 4 } });
  world.batch('light', light, 20, taskOf(2));
  world.batch('heavy', heavy, 20, taskOf(2));
  await world.untilStarts(20, 60_000);
  expect(world.starts.filter((job) => job === 'light')).toHaveLength(4);
});

test.each([
  { fairnessExclude: [], running: 0 },
  { fairnessExclude: ['gpus'], running: 3 },
])(
  'excluding $fairnessExclude, the holder of the only GPU gets $running of 7 CPUs',
  async (row) => {
    const world = new QueueWorld({ ml: {}, web: {} });
    await world
      .nodes('gpu', 1, { cpu: '1', 'nvidia.com/gpu': '1' })
      .start({ fairnessExclude: row.fairnessExclude });
    world.batch('training', 'ml', 1, taskOf(0, { gpus: '1' }));
    await world.untilStarts(1, 500);
    for (const role of ['ml', 'web']) world.batch(role, role, 10);
    await world.clock.advance(500);
    await world.nodes('cpu', 1, { cpu: '7' }).untilStarts(8, 500);
    expect(world.agentsOf('ml')).toHaveLength(row.running);
  },
);

test('when a queue advances, only the first ten jobs get a new status', async () => {
  const world = await new QueueWorld({ team: {}, other: {} }).start();
  const names = Array.from({ length: 25 }, (_, at) => `job-${10 + at}`);
  for (const name of names) world.batch(name, 'team', 1);
  world.batch('unrelated', 'other', 1);
  await world.clock.advance(5_000);
  world.api.delete(ADHOC_JOBS, { name: 'job-10', namespace: 'apps' });
  const written: string[] = [];
  world.api.onCommit(({ change }) => void written.push(change.object.metadata.name));
  await world.clock.advance(11_000);
  const waiting = names.slice(1);
  expect(waiting.map((name) => world.pendingOf(name)?.position)).toEqual(
    waiting.map((_, at) => (at < 10 ? at + 1 : 100)),
  );
  expect(written.filter((name) => waiting.includes(name))).toHaveLength(10);
  expect(world.pendingOf('unrelated')?.position).toBe(1);
});
