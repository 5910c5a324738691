import { afterEach, expect, jest, test } from '@jest/globals';
import { NODES } from '../../common/schema/kubeKinds.ts';
import { OutstandingOffers } from '../../operator/src/offers/outstandingOffers.ts';
import { QueueWorld, taskOf } from './queueWorld.ts';

afterEach(() => void jest.restoreAllMocks());

async function worldOf(agents: number) {
  const issue = jest.spyOn(OutstandingOffers.prototype, 'issue');
  const world = await new QueueWorld({ a: {}, b: {} }).nodes('node', agents).start();
  return { world, offers: () => issue.mock.calls.flatMap(([planned]) => planned).length };
}

test('a role gets no offer until an agent has the size or the attribute that it needs', async () => {
  const { world, offers } = await worldOf(3);
  const constraints = [{ attribute: 'rack', operator: 'In', values: ['r9'] }];
  world.batch('large', 'a', 1, taskOf(0, { cpus: '3' }));
  world.batch('picky', 'b', 1, { ...taskOf(), constraints });
  await world.clock.advance(12_000);
  expect(offers()).toBe(0);
  world.nodes('large', 1, { cpu: '3' });
  world.all.api.patch(NODES, { name: 'node-2' }, 'merge', { metadata: { labels: { rack: 'r9' } } });
  await world.untilStarts(2, 500);
  expect([world.agentsOf('large'), world.agentsOf('picky')]).toEqual([['large-1'], ['node-2']]);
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

test('a task chooses among a hundred agents, or among all if it has a preference', async () => {
  const { world, offers } = await worldOf(150);
  world.batch('plain', 'a', 1);
  await world.untilStarts(1, 500);
  expect(offers()).toBe(101);
  const matchFields = [{ key: 'metadata.name', operator: 'In', values: ['node-77'] }];
  const preferred = [{ weight: 1, preference: { matchFields } }];
  const affinity = { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: preferred } };
  const containers = [{ name: 'main', image: 'runs:0', resources: { requests: { cpu: '1' } } }];
  world.batch('near', 'b', 1, { podTemplate: { spec: { affinity, containers } } });
  await world.untilStarts(2, 500);
  expect([offers(), world.agentsOf('near')]).toEqual([101 + 150, ['node-77']]);
});
