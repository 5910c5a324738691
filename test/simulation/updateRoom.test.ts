import { describe, expect, test } from '@jest/globals';
import { LABEL } from '../../common/model/labels.ts';
import { NODES } from '../../common/schema/kubeKinds.ts';
import { ADHOC_JOBS, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { imageOf, KEY, Shop } from './shop.ts';

const NAMES = ['node-1', 'node-2'];
const TEMPLATE = { image: 'good:1', resources: { cpus: '1', mem: '64Mi' } };

function allow(shop: Shop, name: string, allocatable: object): void {
  const status = { allocatable };
  shop.setStatus(NODES, { name }, status);
}

/** Runs two instances on each of two nodes, and then gives the nodes these Pod limits. */
async function shopWithLimits(...limits: readonly number[]): Promise<Shop> {
  const shop = await Shop.running({ update: { watchSeconds: 1 } });
  for (const [at, pods] of limits.entries()) allow(shop, `node-${at + 1}`, { pods: `${pods}` });
  await shop.clock.advance(1_000);
  return shop;
}

async function cordonFirstNode(shop: Shop): Promise<void> {
  shop.cordon('node-1');
  await shop.clock.advance(1_000);
}

/** Cordons the first node and updates all instances at once. Returns the images that are ready. */
async function updateBesideCordon(shop: Shop): Promise<readonly string[]> {
  await cordonFirstNode(shop);
  shop.change({ image: 'good:2', update: { batchSize: 4 } });
  await shop.clock.advance(60_000);
  return shop.ready().map(imageOf).toSorted();
}

async function addBacklog(shop: Shop, role: string): Promise<void> {
  shop.role('other');
  shop.make(ADHOC_JOBS, 'waiting', { role, instances: 4, template: TEMPLATE });
  await shop.clock.advance(10_000);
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
    await addBacklog(shop, role);
    shop.callMs = 100;
    await shop.rollOut('good:2');
    const jobs = shop.live.map(({ metadata }) => metadata.labels?.[LABEL.job]);
    expect(jobs).toEqual(['shop', 'shop', 'shop', 'shop']);
  });

  test('is held while the agents are above their limit, and continues when it is raised', async () => {
    const shop = await shopWithLimits(1, 1);
    shop.change({ image: 'good:2' });
    await shop.until('held', isHeld(shop));
    expect(shop.report).toContain('2 nodes are at their Pod limit');
    expect(shop.fewestReady).toBe(4);
    for (const name of NAMES) allow(shop, name, { pods: '2' });
    await shop.untilRolledOut('good:2');
  });

  test('does not blame the quota that it kept for a successor whose slot is gone', async () => {
    const shop = await shopWithLimits(2, 2);
    shop.quota('eng', { limits: { cpus: '4' } });
    shop.stopMs.set('good:1', 2_000);
    shop.change({ image: 'good:2' });
    await shop.until('one stops', () => shop.ready().length === 3);
    for (const name of NAMES) allow(shop, name, { pods: '1' });
    await shop.untilReason('InstancesPending');
    expect(shop.report).toContain('2 nodes are at their Pod limit');
  });

  test('stops no more tasks on a cordoned agent than the others have slots for', async () => {
    const shop = await shopWithLimits(2, 3);
    expect(await updateBesideCordon(shop)).toEqual(['good:1', 'good:2', 'good:2', 'good:2']);
  });
});

test('an update does not count on the CPU that its last successors have just taken', async () => {
  const shop = await shopWithLimits();
  allow(shop, 'node-2', { cpu: '3' });
  expect(await updateBesideCordon(shop)).toEqual(['good:1', 'good:2', 'good:2', 'good:2']);
});

describe('two updates', () => {
  const OTHER = { ...KEY, name: 'other' };
  const specWith = (cpus: string, update = {}) => ({
    spec: {
      template: { image: 'good:2', resources: { cpus } },
      update: { batchSize: 2, ...update },
    },
  });
  const updated = (shop: Shop) => shop.ready().filter((pod) => imageOf(pod) === 'good:2').length;

  /** Each job has one task on a cordoned node, and one on a node with room for one more. */
  async function twoJobs(resource: string, role = 'eng'): Promise<Shop> {
    const shop = new Shop({ instances: 2 });
    shop.role('other');
    shop.addService(OTHER.name, { role, instances: 2, template: TEMPLATE });
    await shop.clock.advance(30_000);
    allow(shop, 'node-2', { [resource]: '3' });
    await cordonFirstNode(shop);
    shop.stopMs.set('good:1', 5_000);
    shop.callMs = 10;
    return shop;
  }

  test.each([
    { what: 'Pod slot', resource: 'pods', cpus: '1', apartMs: 0, done: 3 },
    { what: 'CPU to move to', resource: 'cpu', cpus: '1', apartMs: 0, done: 3 },
    { what: 'CPU to move to', resource: 'cpu', cpus: '1', apartMs: 1_000, done: 3 },
    { what: 'CPU to grow by', resource: 'cpu', cpus: '2', apartMs: 0, done: 1 },
  ])(
    '$apartMs ms apart do not count on the same $what',
    async ({ resource, cpus, apartMs, done }) => {
      const shop = await twoJobs(resource, 'other');
      shop.api.patch(SERVICE_JOBS, KEY, 'merge', specWith(cpus));
      await shop.clock.advance(apartMs);
      shop.api.patch(SERVICE_JOBS, OTHER, 'merge', specWith(cpus));
      await shop.clock.advance(60_000);
      expect([shop.ready().length, updated(shop)]).toEqual([4, done]);
      allow(shop, 'node-2', { [resource]: '8' });
      await shop.until('both are done', () => updated(shop) === 4);
    },
  );

  test('of one role take no room from each other, even while one has no task', async () => {
    const shop = await twoJobs('cpu');
    for (const key of [KEY, OTHER])
      shop.api.patch(SERVICE_JOBS, key, 'merge', specWith('1', { watchSeconds: 60 }));
    await shop.clock.advance(30_000);
    expect([shop.ready().length, updated(shop)]).toEqual([4, 3]);
  });

  test('leave the room to the one that is not paused', async () => {
    const shop = await twoJobs('cpu');
    shop.api.patch(SERVICE_JOBS, KEY, 'merge', specWith('1', { paused: true }));
    await shop.clock.advance(1_000);
    shop.api.patch(SERVICE_JOBS, OTHER, 'merge', specWith('1'));
    await shop.clock.advance(60_000);
    expect([shop.ready().length, updated(shop)]).toEqual([4, 2]);
  });
});
