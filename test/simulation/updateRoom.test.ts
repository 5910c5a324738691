import { describe, expect, test } from '@jest/globals';
import { LABEL } from '../../common/model/labels.ts';
import { NODES } from '../../common/schema/kubeKinds.ts';
import { ADHOC_JOBS, ROLES } from '../../common/schema/mezzoKinds.ts';
import { imageOf, Shop } from './shop.ts';

function limitPods(shop: Shop, name: string, pods: number): void {
  const status = { allocatable: { pods: String(pods) } };
  shop.all.api.patch(NODES, { name }, 'merge', { status }, { subresource: 'status' });
}

/** Runs two instances on each of two nodes, and then gives the nodes these Pod limits. */
async function shopWithLimits(...limits: readonly number[]): Promise<Shop> {
  const shop = new Shop({ update: { watchSeconds: 1 } });
  await shop.untilRolledOut('good:1');
  for (const [at, pods] of limits.entries()) limitPods(shop, `node-${at + 1}`, pods);
  await shop.clock.advance(1_000);
  return shop;
}

/** Cordons the first node and updates all instances at once. Returns the images that are ready. */
async function updateBesideCordon(shop: Shop): Promise<readonly string[]> {
  shop.all.api.patch(NODES, { name: 'node-1' }, 'merge', { spec: { unschedulable: true } });
  await shop.clock.advance(1_000);
  shop.change({ image: 'good:2', update: { batchSize: 4 } });
  await shop.clock.advance(60_000);
  return shop.ready().map(imageOf).toSorted();
}

const isHeld = (shop: Shop) => () => shop.report.startsWith('UpdateHeld');

describe('an update on agents that are at their Pod limit', () => {
  test.each([1, 3])('gives each successor the slot of its old task, %i at a time', async (size) => {
    const shop = await shopWithLimits(2, 2);
    shop.change({ image: 'good:2', update: { batchSize: size } });
    await shop.untilRolledOut('good:2');
    expect(shop.ready()).toHaveLength(4);
  });

  test.each(['eng', 'other'])('keeps the slots from waiting tasks of role %s', async (role) => {
    const shop = await shopWithLimits(2, 2);
    const template = { image: 'good:1', resources: { cpus: '1', mem: '64Mi' } };
    shop.all.make(ROLES, 'other', { path: 'other' });
    shop.all.make(ADHOC_JOBS, 'waiting', { role, instances: 4, template });
    await shop.clock.advance(10_000);
    shop.callMs = 100;
    shop.change({ image: 'good:2' });
    await shop.untilRolledOut('good:2');
    const jobs = shop.live.map(({ metadata }) => metadata.labels?.[LABEL.job]);
    expect(jobs).toEqual(['shop', 'shop', 'shop', 'shop']);
  });

  test('is held while the agents are above their limit, and continues when it is raised', async () => {
    const shop = await shopWithLimits(1, 1);
    shop.change({ image: 'good:2' });
    await shop.until('held', isHeld(shop));
    expect(shop.report).toContain('2 agents are at their Pod limit');
    expect(shop.fewestReady).toBe(4);
    for (const name of ['node-1', 'node-2']) limitPods(shop, name, 2);
    await shop.untilRolledOut('good:2');
  });

  test('stops no more tasks on a cordoned agent than the others have slots for', async () => {
    const shop = await shopWithLimits(2, 3);
    expect(await updateBesideCordon(shop)).toEqual(['good:1', 'good:2', 'good:2', 'good:2']);
  });
});

test('an update does not count on the CPU that its last successors have just taken', async () => {
  const shop = await shopWithLimits();
  const status = { allocatable: { cpu: '3' } };
  shop.all.api.patch(NODES, { name: 'node-2' }, 'merge', { status }, { subresource: 'status' });
  expect(await updateBesideCordon(shop)).toEqual(['good:1', 'good:2', 'good:2', 'good:2']);
});
