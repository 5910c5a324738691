import { describe, expect, test } from '@jest/globals';
import { podWith, QueueWorld, taskOf } from './queueWorld.ts';

const GPUS = { 'nvidia.com/gpu': '2' };
const mixed = (plain: number, withGpus: number) =>
  new QueueWorld({ a: {}, b: {} }).nodes('cpu', plain).nodes('gpu', withGpus, GPUS);

describe('work without GPUs', () => {
  test('of two roles leaves all GPUs usable', async () => {
    const world = await mixed(6, 2).start();
    world.service('web', 'a', 8);
    world.batch('crunch', 'b', 4);
    await world.untilStarts(12, 3_000);
    world.batch('training', 'b', 4, taskOf(0, { gpus: '1' }));
    await world.untilStarts(16, 500);
    expect(world.agentsOf('training', 'gpu')).toHaveLength(4);
  });

  test('gets the GPU nodes without delay, and by share, once the others are full', async () => {
    const world = await mixed(2, 4).start();
    world.batch('first', 'a', 20);
    world.batch('second', 'b', 20);
    await world.untilStarts(12, 500);
    expect(world.agentsOf('first')).toHaveLength(6);
  });
});

test('a large job keeps off GPU nodes under a limit', async () => {
  const world = mixed(2, 20);
  world.quota('a', { limits: { cpus: '3' } });
  await world.start();
  world.batch('crunch', 'a', 50);
  await world.untilStarts(3, 1_500);
  expect(world.agentsOf('crunch', 'gpu')).toEqual([]);
});

test('a preferred node affinity wins', async () => {
  const world = await mixed(2, 1).start();
  const matchFields = [{ key: 'metadata.name', operator: 'In', values: ['gpu-1'] }];
  const preferred = [{ weight: 1, preference: { matchFields } }];
  const affinity = { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: preferred } };
  world.batch('near', 'a', 1, podWith({ affinity }));
  await world.untilStarts(1, 500);
  expect(world.agentsOf('near')).toEqual(['gpu-1']);
});

test.each([
  { resource: 'example.com/fpga', nodes: 1, used: 0 },
  { resource: 'vpc.amazonaws.com/pod-eni', nodes: 2, used: 2 },
  { resource: 'hugepages-2Mi', nodes: 1, used: 1 },
  { resource: 'mezzo.dev/revocable-cpu', nodes: 1, used: 1 },
])(
  'a service spreads to $used of $nodes nodes with $resource',
  async ({ resource, nodes, used }) => {
    const world = await mixed(1, 0)
      .nodes('other', nodes, { [resource]: '4' })
      .start();
    world.service('web', 'a', nodes + 1);
    await world.untilStarts(nodes + 1, 500);
    expect(world.agentsOf('web', 'other')).toHaveLength(used);
  },
);

test('a gang of a service keeps off scarce devices before it spreads', async () => {
  const world = await mixed(2, 1).nodes('fpga', 1, { 'example.com/fpga': '1' }).start();
  world.service('ring', 'a', 4, { ...taskOf(), gang: { minCount: 4 } });
  await world.untilStarts(4, 5_000);
  expect(world.agentsOf('ring', 'cpu')).toHaveLength(4);
});
