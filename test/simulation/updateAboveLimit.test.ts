import { describe, expect, test } from '@jest/globals';
import { ADHOC_JOBS, ROLES } from '../../common/schema/mezzoKinds.ts';
import { imageOf, Shop } from './shop.ts';

const template = (cpus: string, mem = '64Mi') => ({ image: 'good:2', resources: { cpus, mem } });

/** Each entry puts `shop`, which has four instances of 1 CPU in role `eng`, above a limit. */
const CAUSES = {
  'a Reservation of another team': async (shop: Shop) => {
    shop.quota('eng', { limits: { cpus: '6' } });
    shop.make(ROLES, 'eng.db', { path: 'eng/db' });
    await shop.clock.advance(5_000);
    shop.reserve('db', { role: 'eng/db', agent: 'node-1', resources: { cpus: '4' } });
  },
  'a forced limit': (shop: Shop) => shop.quota('eng', { limits: { cpus: '2' }, force: true }),
  'a forced tier limit': (shop: Shop) => {
    const tierLimits = [{ tier: 'preemptible', limits: { cpus: '2' } }];
    shop.quota('eng', { tierLimits, force: true });
  },
};

/** Also adds a batch job of the same role, which waits for any quota that comes free. */
async function aboveLimit(cause: (shop: Shop) => unknown): Promise<Shop> {
  const shop = await Shop.running({ update: { watchSeconds: 5 } });
  await cause(shop);
  await shop.clock.advance(20_000);
  shop.make(ADHOC_JOBS, 'rival', { role: 'eng', template: template('1') });
  return shop;
}

const four = (image: string) => Array.from({ length: 4 }, () => image);

test('a new leader does not restore a hold whose quota another task has taken', async () => {
  const shop = await Shop.running({ update: { watchSeconds: 5 } });
  shop.quota('eng', { limits: { cpus: '4' } });
  await shop.clock.advance(10_000);
  shop.change({ image: 'good:3' });
  await shop.until('one stops', () => shop.ready().length === 3);
  shop.refusal = (what) => (what.startsWith('create pods shop') ? 'not now' : undefined);
  await shop.clock.advance(20_000);
  shop.addService('rival', { tier: 'production', template: template('1') });
  await shop.until('the rival has the quota', () => shop.images.includes('good:2'));
  shop.replaceOperator('two');
  shop.refusal = () => undefined;
  await shop.clock.advance(60_000);
  expect(shop.images.toSorted()).toEqual(['good:1', 'good:1', 'good:1', 'good:2']);
});

describe.each(Object.entries(CAUSES))('above a limit because of %s', (_name, cause) => {
  test.each([1, 4])('an update of equal size goes on, %i at a time', async (batchSize) => {
    const shop = await aboveLimit(cause);
    shop.change({ image: 'good:2', update: { batchSize } });
    await shop.untilRolledOut('good:2');
    expect(shop.images).toEqual(four('good:2'));
  });

  test('a new leader replaces all instances that its predecessor has stopped', async () => {
    const shop = await aboveLimit(cause);
    shop.change({ image: 'good:2', update: { batchSize: 4 } });
    await shop.until('all stop', () => shop.ready().length === 0);
    shop.replaceOperator('two');
    await shop.untilRolledOut('good:2');
    expect(shop.images).toEqual(four('good:2'));
  });

  test('an update may grow in a resource that has no limit', async () => {
    const shop = await aboveLimit(cause);
    shop.change({ template: template('1', '128Mi') });
    await shop.untilRolledOut('good:2');
    expect(shop.images).toEqual(four('good:2'));
  });

  test('an update that needs more is held, and stops nothing', async () => {
    const shop = await aboveLimit(cause);
    shop.change({ template: template('1100m') });
    await shop.clock.advance(60_000);
    expect(shop.report).toMatch(/^UpdateHeld: .*limit/);
    expect(shop.fewestReady).toBe(4);
  });

  test.each(['crashes:2', 'hangs:2'])('%s rolls back to all four instances', async (image) => {
    const shop = await aboveLimit(cause);
    shop.change({ image, update: { progressDeadlineSeconds: 60 } });
    await shop.untilState('ROLLED_BACK', 600_000);
    expect(shop.images).toEqual(four('good:1'));
  });

  test('a new leader starts the successor of a task that ended while nobody led', async () => {
    const shop = await aboveLimit(cause);
    shop.stopMs.set('good:1', 3_000);
    shop.change({ image: 'good:2' });
    await shop.until('one stops', () => shop.ready().length === 3);
    shop.replaceOperator('two');
    await shop.untilRolledOut('good:2');
    expect(shop.images).toEqual(four('good:2'));
  });

  test('an update ends although one instance was lost during it', async () => {
    const shop = await aboveLimit(cause);
    shop.change({ image: 'good:2' });
    await shop.until('one is new', () => shop.ready().map(imageOf).includes('good:2'));
    await shop.lose(1);
    await shop.untilState('ROLLED_FORWARD');
    expect(shop.images).toEqual(four('good:2').slice(1));
  });

  test('an instance that is lost outside an update is not replaced', async () => {
    const shop = await aboveLimit(cause);
    await shop.lose(1);
    await shop.clock.advance(60_000);
    expect(shop.ready()).toHaveLength(3);
  });

  test.each([
    { cpus: '1', does: 'starts in the quota of spare instances', images: ['good:1', 'good:2'] },
    { cpus: '2', does: 'evicts nothing in vain', images: four('good:1') },
  ])('a new service of $cpus CPUs $does', async ({ cpus, images }) => {
    const shop = await aboveLimit(cause);
    shop.addService('new', { template: template(cpus) });
    await shop.clock.advance(60_000);
    expect(shop.images.toSorted()).toEqual(images);
  });
});
