import { afterEach, expect, jest, test } from '@jest/globals';
import { BoundedMap } from '../../common/model/boundedMap.ts';
import { NODES } from '../../common/schema/kubeKinds.ts';
import { QUOTAS } from '../../common/schema/mezzoKinds.ts';
import { type RoomSearch, Rooms } from '../../operator/src/allocator/rooms.ts';
import { onNode } from './jobs.ts';
import { podWith, QueueWorld, taskOf } from './queueWorld.ts';

afterEach(() => void jest.restoreAllMocks());

async function worldOf(agents: number) {
  const search = jest.spyOn(Rooms.prototype, 'search');
  const world = await new QueueWorld({ a: {}, b: {} }).nodes('node', agents).start();
  /** Counts the agents that were read since the last call. */
  const scanned = () =>
    search.mock.results
      .splice(0)
      .reduce((sum, { value }) => sum + (value as RoomSearch).scanned, 0);
  return { world, scanned };
}

test('a task sleeps until an agent has the size or the attribute that it needs', async () => {
  const { world, scanned } = await worldOf(3);
  const constraints = [{ attribute: 'rack', operator: 'In', values: ['r9'] }];
  world.batch('large', 'a', 1, taskOf(0, { cpus: '3' }));
  world.batch('picky', 'b', 1, { ...taskOf(), constraints });
  await world.clock.advance(3_000);
  scanned();
  await world.clock.advance(30_000);
  expect(scanned()).toBe(0);
  world.nodes('large', 1, { cpu: '3' });
  world.labelNode('node-2', { rack: 'r9' });
  await world.untilStarts(2, 500);
  expect([world.agentsOf('large'), world.agentsOf('picky')]).toEqual([['large-1'], ['node-2']]);
});

test('a task that no agent matches reads only the agents that change', async () => {
  const { world, scanned } = await worldOf(30);
  const constraints = [{ attribute: 'rack', operator: 'In', values: ['r9'] }];
  world.batch('picky', 'b', 1, { ...taskOf(), constraints });
  await world.clock.advance(3_000);
  scanned();
  for (const rack of ['r1', 'r2', 'r3']) {
    world.labelNode('node-2', { rack });
    await world.clock.advance(1_000);
  }
  // Each change is read once for the size, and once for the rules.
  expect(scanned()).toBe(6);
});

test.each([
  { role: 'a', limits: { cpus: '1' } },
  { role: 'b', guarantees: { cpus: '79' } },
])('a backlog behind the quota %j does not search the cluster when a task ends', async (quota) => {
  const { world, scanned } = await worldOf(40);
  world.make(QUOTAS, quota.role, quota);
  await world.clock.advance(1_000);
  for (let job = 0; job < 20; job++) world.batch(`job-${job}`, 'a', 1, taskOf(5));
  await world.clock.advance(3_000);
  scanned();
  await world.clock.advance(5_000);
  expect(world.starts).toHaveLength(2);
  expect(scanned()).toBeLessThan(200);
});

test('the changes of another role cost the same, however many equal jobs wait for quota', async () => {
  const { world } = await worldOf(3);
  world.quota('a', { limits: { cpus: '1' } });
  world.batch('filler', 'a', 1);
  await world.clock.advance(1_000);
  const searchesAfter = async (jobs: number): Promise<number> => {
    for (let job = 0; job < jobs; job++) world.batch(`job-${job}-of-${jobs}`, 'a', 1);
    await world.clock.advance(3_000);
    const search = jest.spyOn(Rooms.prototype, 'search').mockClear();
    world.batch(`short-${jobs}`, 'b', 3, { ...taskOf(1), parallelism: 1 });
    await world.clock.advance(6_000);
    return search.mock.calls.length;
  };
  const [few, many] = [await searchesAfter(1), await searchesAfter(30)];
  expect(world.starts).toHaveLength(7);
  expect(many).toBeLessThan(2 * few);
});

test('a task that a guarantee keeps off the plain agents finds a tainted one', async () => {
  const { world } = await worldOf(3);
  const taints = [{ key: 'pool', effect: 'NoSchedule' }];
  world.edit(NODES, 'node-3', { taints });
  world.quota('b', { guarantees: { cpus: '4' } });
  await world.clock.advance(1_000);
  const tolerations = [{ key: 'pool', operator: 'Exists' }];
  world.batch('tolerant', 'a', 1, podWith({ tolerations }));
  await world.untilStarts(1, 500);
  expect(world.agentsOf('tolerant')).toEqual(['node-3']);
});

const apart = { topologyKey: 'zone', labelSelector: { matchLabels: { 'mezzo.dev/job': 'web' } } };
const shy = [{ weight: 1, podAffinityTerm: apart }];

test.each([
  { affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: shy } } },
  { topologySpreadConstraints: [{ ...apart, maxSkew: 1, whenUnsatisfiable: 'ScheduleAnyway' }] },
])('a preference to spread finds the small zones of a large cluster (%#)', async (rules) => {
  const { world } = await worldOf(300);
  for (let at = 1; at <= 300; at++) {
    const labels = { zone: `z${Math.min(at, 3)}` };
    world.labelNode(`node-${at}`, labels);
  }
  world.batch('web', 'a', 3, podWith(rules));
  await world.untilStarts(3, 2_000);
  expect(world.agentsOf('web')).toEqual(expect.arrayContaining(['node-1', 'node-2']));
});

test('a task that cannot run hides no agent from the others of its role', async () => {
  const { world } = await worldOf(1);
  const constraints = [{ attribute: 'rack', operator: 'In', values: ['r9'] }];
  world.batch('picky', 'a', 1, { ...taskOf(0, { cpus: '3' }), constraints });
  await world.clock.advance(2_000);
  world.batch('small', 'a', 1);
  await world.untilStarts(1, 500);
  expect(world.starts).toEqual(['small']);
});

test('a task chooses among a sample of many agents, or among all if it has a preference', async () => {
  const { world, scanned } = await worldOf(150);
  world.batch('plain', 'a', 1);
  await world.untilStarts(1, 500);
  expect(scanned()).toBeLessThan(105);
  const matchFields = [{ key: 'metadata.name', operator: 'In', values: ['node-77'] }];
  const preferred = [{ weight: 1, preference: { matchFields } }];
  const affinity = { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: preferred } };
  world.batch('near', 'b', 1, podWith({ affinity }));
  await world.untilStarts(2, 500);
  expect(world.agentsOf('near')).toEqual(['node-77']);
});

test('small jobs leave the empty agents of a large cluster to large tasks', async () => {
  const world = await new QueueWorld({ a: {} }).nodes('node', 150, { cpu: '8' }).start();
  const jobs = Array.from({ length: 16 }, (_, at) => `small-${at}`);
  for (const job of jobs) world.batch(job, 'a', 1);
  await world.untilStarts(16, 2_000);
  expect(new Set(jobs.flatMap((job) => world.agentsOf(job))).size).toBeLessThanOrEqual(4);
});

test('a sample finds the few agents without scarce devices', async () => {
  const world = new QueueWorld({ a: {} })
    .nodes('cpu', 1)
    .nodes('gpu', 150, { 'nvidia.com/gpu': '1' });
  await world.start();
  world.batch('plain', 'a', 2);
  await world.untilStarts(2, 500);
  expect(world.agentsOf('plain')).toEqual(['cpu-1', 'cpu-1']);
});

test.each([
  { limits: { cpus: '1' } },
  { tierLimits: [{ tier: 'preemptible', limits: { cpus: '1' } }] },
])('under %j, a task starts when quota is freed on another agent', async (limits) => {
  const { world } = await worldOf(2);
  world.quota('a', { ...limits });
  world.batch('first', 'a', 1, { ...taskOf(10), ...onNode('node-1') });
  await world.clock.advance(1_000);
  world.batch('second', 'a', 1, { ...taskOf(), ...onNode('node-2') });
  await world.clock.advance(8_000);
  expect(world.starts).toEqual(['first']);
  await world.untilStarts(2, 2_500);
});

test('a task that loses its quota while it waits for room starts when it has both', async () => {
  const { world } = await worldOf(2);
  world.quota('a', { limits: { cpus: '1' } });
  for (const [name, role, task, node] of [
    ['in-room', 'b', taskOf(5, { cpus: '2' }), 'node-1'],
    ['sleeper', 'a', taskOf(), 'node-1'],
    ['in-quota', 'a', taskOf(10), 'node-2'],
  ] as const) {
    world.batch(name, role, 1, { ...task, ...onNode(node) });
    await world.clock.advance(1_000);
  }
  await world.clock.advance(8_000);
  expect(world.starts).toEqual(['in-room', 'in-quota']);
  await world.untilStarts(3, 2_500);
});

test('a task starts when a Pod that it avoids ends on another agent of the zone', async () => {
  const { world } = await worldOf(2);
  for (const name of ['node-1', 'node-2']) world.labelNode(name, { zone: 'z' });
  world.batch('first', 'a', 1, { ...taskOf(10), ...onNode('node-1') });
  await world.clock.advance(1_000);
  const term = {
    topologyKey: 'zone',
    labelSelector: { matchLabels: { 'mezzo.dev/job': 'first' } },
  };
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
  world.batch('shy', 'b', 1, { ...podWith({ affinity }), ...onNode('node-2') });
  await world.clock.advance(8_000);
  expect(world.starts).toEqual(['first']);
  await world.untilStarts(2, 2_500);
});

test('the obstacle of a job that has started is forgotten', async () => {
  const set = jest.spyOn(BoundedMap.prototype, 'set');
  const world = await new QueueWorld({ team: {} }).nodes('node', 1).start();
  world.batch('large', 'team', 1, taskOf(0, { cpus: '3' }));
  await world.clock.advance(3_000);
  const at = set.mock.calls.findIndex(([, value]) => Object.hasOwn(Object(value), 'searches'));
  expect(set.mock.contexts[at]).toHaveProperty('size', 1);
  world.nodes('large', 1, { cpu: '3' });
  await world.clock.advance(310_000);
  expect(set.mock.contexts[at]).toHaveProperty('size', 0);
});
