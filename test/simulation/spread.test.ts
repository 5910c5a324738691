import { describe, expect, test } from '@jest/globals';
import { ZONE } from '../../operator/src/placement/jobPlaces.ts';
import { QueueWorld, taskOf } from './queueWorld.ts';
import { Shop } from './shop.ts';

/** Starts a job without instances, whose role has a limit that fits on one node. */
async function limitedShop(nodes: number, cpus: number): Promise<Shop> {
  const shop = new Shop({ instances: 0 });
  for (let number = 3; number <= nodes; number++) shop.addNode(`node-${number}`);
  shop.quota('eng', { limits: { cpus: String(cpus) } });
  await shop.clock.advance(1_000);
  return shop;
}

async function scale(shop: Shop, instances: number, withinMs = 1_500): Promise<void> {
  shop.change({ instances });
  await shop.until('all are placed', () => shop.live.length === instances, withinMs);
}

describe('the instances of a service', () => {
  test('spread evenly', async () => {
    const shop = new Shop();
    await shop.until('all are placed', () => shop.live.length === 4, 1_000);
    expect(shop.agents).toEqual(['node-1', 'node-1', 'node-2', 'node-2']);
  });

  test('spread although the limit of their role fits on one agent', async () => {
    const shop = await limitedShop(3, 3);
    await scale(shop, 3);
    expect(shop.agents).toEqual(['node-1', 'node-2', 'node-3']);
  });

  test('spread under a limit when they start one after the other', async () => {
    const shop = await limitedShop(4, 4);
    for (const instances of [1, 2, 3, 4]) await scale(shop, instances);
    expect(shop.agents).toEqual(['node-1', 'node-2', 'node-3', 'node-4']);
  });

  test('spread across zones under a limit', async () => {
    const shop = await limitedShop(5, 2);
    for (const [at, zone] of ['a', 'a', 'a', 'a', 'b'].entries())
      shop.labelNode(`node-${at + 1}`, { [ZONE]: zone });
    await scale(shop, 2);
    expect(shop.agents).toContain('node-5');
  });

  test('spread under a limit among many agents, while another role waits in vain', async () => {
    const world = new QueueWorld({ a: {}, b: {} }).nodes('node', 30);
    world.quota('a', { limits: { cpus: '12' } });
    await world.start({ sliceMs: 8 });
    world.batch('huge', 'b', 1, taskOf(0, { cpus: '64' }));
    await world.clock.advance(1_000);
    world.service('web', 'a', 10);
    await world.untilStarts(10, 1_500);
    expect(new Set(world.agentsOf('web')).size).toBe(10);
  });

  test('stay spread through an update', async () => {
    const shop = await limitedShop(6, 48);
    await scale(shop, 6);
    await shop.untilRolledOut('good:1');
    shop.change({ image: 'good:2', update: { batchSize: 3, watchSeconds: 1 } });
    await shop.untilRolledOut('good:2');
    expect(new Set(shop.agents).size).toBe(6);
  });

  test('do not wait for an agent that is reserved for another role', async () => {
    const shop = await limitedShop(2, 2);
    shop.role('ml');
    shop.reserve('ml', { role: 'ml', agent: 'node-2', resources: { cpus: '8' } });
    await shop.clock.advance(1_000);
    await scale(shop, 2, 500);
    expect(shop.agents).toEqual(['node-1', 'node-1']);
  });

  test('use an agent that is too small for any offer', async () => {
    const shop = new Shop({ instances: 0 });
    // Too little memory for any offer, and enough for a task.
    shop.addNode('node-3', { cpu: '5m', memory: '16Mi', pods: '110' });
    shop.change({ template: { image: 'good:1', resources: { cpus: '5m', mem: '16Mi' } } });
    await shop.clock.advance(1_000);
    await scale(shop, 3);
    expect(shop.agents).toContain('node-3');
  });

  test('spread under a limit if they are many', async () => {
    const shop = await limitedShop(2, 3);
    shop.change({ template: { image: 'good:1', resources: { cpus: '100m', mem: '16Mi' } } });
    await scale(shop, 21);
    expect(new Set(shop.agents).size).toBe(2);
  });
});
