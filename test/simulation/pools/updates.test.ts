import { expect, test } from '@jest/globals';
import { ADHOC_JOBS, ROLES } from '../../../common/schema/mezzoKinds.ts';
import { BatchJob } from '../guests/controllers.ts';
import { guestTemplate } from '../guests/guestPlan.ts';
import { GuestWorld } from '../guests/guestWorld.ts';
import { Shop } from '../shop.ts';
import { limitIn, makePools, peakOn } from './quotaFixtures.ts';

const template = (cpus: string, image = 'good:2') => ({ image, resources: { cpus, mem: '64Mi' } });
const RIVAL = { role: 'eng', pools: ['fast'], template: template('1', 'good:rival') };

/**
 * Four instances of 1 CPU run in the pool `fast` (node-1). `slow` is node-2. A batch job of the same
 * role waits for any quota that comes free in `fast`.
 */
async function shopWithLimits(fast: string, slow: string, { hasRival = true } = {}): Promise<Shop> {
  const shop = new Shop({ pools: ['fast'], update: { watchSeconds: 2 } });
  makePools(shop, { fast: ['node-1'], slow: ['node-2'] });
  await shop.untilRolledOut('good:1');
  shop.quota('eng', {
    pools: [limitIn('fast', fast), limitIn('slow', slow)],
    force: true,
  });
  await shop.clock.advance(5_000);
  if (hasRival) shop.make(ADHOC_JOBS, 'rival', RIVAL);
  return shop;
}

const four = (text: string) => Array.from({ length: 4 }, () => text);

test.each(['4', '2'])(
  'with a limit of %s, an update of equal size goes on under a new leader',
  async (limit) => {
    const shop = await shopWithLimits(limit, '0');
    const peak = peakOn(shop, 'node-1');
    shop.stopMs.set('good:1', 3_000);
    shop.change({ image: 'good:2' });
    await shop.until('one stops', () => shop.ready().length === 3);
    shop.replaceOperator('two');
    await shop.untilRolledOut('good:2');
    expect([shop.images, peak()]).toEqual([four('good:2'), 4]);
  },
);

test.each([
  ['grows', { template: template('1100m') }, /^UpdateHeld: .*at its limit in pool fast/],
  [
    'moves to another pool',
    { image: 'good:2', pools: ['slow'] },
    /^QuotaExceeded: .* is 0 in pool slow/,
  ],
])('an update that %s beyond a limit stops nothing', async (_name, change, report) => {
  const shop = await shopWithLimits('4', '0');
  shop.change(change);
  await shop.clock.advance(30_000);
  expect(shop.report).toMatch(report);
  expect(shop.fewestReady).toBe(4);
});

test('an update moves as many instances as the new pool allows, and keeps the quota to go back', async () => {
  const shop = await shopWithLimits('4', '2');
  const peak = peakOn(shop, 'node-2');
  shop.stopMs.set('good:1', 3_000);
  shop.change({ image: 'good:2', pools: ['slow'], update: { batchSize: 4 } });
  await shop.until('some stop', () => shop.ready().length < 4);
  shop.replaceOperator('two');
  await shop.clock.advance(60_000);
  expect(shop.images.toSorted()).toEqual(['good:1', 'good:1', 'good:2', 'good:2']);
  expect([peak(), shop.fewestReady]).toEqual([2, 2]);
  shop.change({ image: 'good:1', pools: ['fast'] });
  await shop.until('it is back', () => shop.images.join() === four('good:1').join());
});

test('the quota that smaller instances free is kept until the update has ended', async () => {
  const shop = await shopWithLimits('4', '0');
  shop.change({ template: template('500m') });
  await shop.until('the rival starts', () => shop.images.includes('good:rival'));
  expect(shop.job.status?.update?.state).toBe('ROLLED_FORWARD');
});

test('larger successors use the next pool, and neither limit is ever exceeded', async () => {
  const shop = await shopWithLimits('4', '4');
  const peaks = ['node-1', 'node-2'].map((node) => peakOn(shop, node));
  shop.stopMs.set('good:1', 3_000);
  shop.change({ template: template('2'), pools: ['fast', 'slow'], update: { batchSize: 4 } });
  await shop.untilRolledOut('good:2');
  expect([shop.images, peaks.map((peak) => peak())]).toEqual([four('good:2'), [4, 4]]);
});

test("of two updates that begin together, only one takes the last of a pool's limit", async () => {
  const shop = await shopWithLimits('5', '1', { hasRival: false });
  shop.make(ROLES, 'eng.ads', { path: 'eng/ads' });
  shop.addService('rival', { ...RIVAL, role: 'eng/ads' });
  await shop.clock.advance(20_000);
  const peak = peakOn(shop, 'node-2');
  shop.callMs = 50;
  const spec = { template: template('1'), pools: ['slow'] };
  for (const name of ['shop', 'rival']) shop.editService(name, spec);
  await shop.clock.advance(30_000);
  expect([peak(), shop.fewestReady, shop.ready().length]).toEqual([1, 4, 5]);
});

test.each([
  { pool: 'fast', renewed: 3 },
  { pool: 'slow', renewed: 1 },
])(
  "a Deployment at its pool's limit rolls $renewed of 3 Pods out to $pool",
  async ({ pool, renewed }) => {
    const world = await GuestWorld.start({ nodes: [] });
    const onlyIn = (name: string) => ({ annotations: { 'mezzo.dev/pools': name } });
    for (const kind of ['fast', 'slow']) {
      world.apply({ kind: 'node', name: kind, cpus: 8, labels: { kind } });
      world.apply({ kind: 'create', of: 'pool', name: kind, spec: { selector: { kind } } });
    }
    world.quota('web', { pools: [limitIn('fast', '3'), limitIn('slow', '1')] });
    await world.pass(10);
    const web = await world.deploy('web/web', 3, onlyIn('fast'));
    web.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
    world.run(BatchJob, 'web/rival', 1, onlyIn('fast'));
    web.rollOut(guestTemplate('web', onlyIn(pool)));
    await world.pass(90);
    expect(web.running).toHaveLength(3);
    expect(web.renewed.map(({ spec }) => spec.nodeName)).toEqual(four(pool).slice(0, renewed));
  },
);
