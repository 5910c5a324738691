import { expect, test } from '@jest/globals';
import { ADHOC_JOBS, type AdhocJobObject, CRON_JOBS } from '../../common/schema/mezzoKinds.ts';
import { Shop } from './shop.ts';

/** Jobs that mount a PersistentVolumeClaim, and where their tasks run. */

const volumes = [
  { name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName: 'data' } },
];
const mountData = (shop: Shop) => shop.editService('shop', { template: { volumes } });

const only = (host: string) => ({
  matchFields: [{ key: 'metadata.name', operator: 'In', values: [host] }],
});

const LATE =
  'tasks wait for a claim that is missing, say so, and start soon after it is there, on %s';
test.each(['node-1', 'node-2'])(LATE, async (host) => {
  const shop = new Shop();
  mountData(shop);
  await shop.untilReport('PersistentVolumeClaim data does not exist');
  await shop.clock.advance(30_000);
  expect(shop.live).toEqual([]);
  shop.boundClaim('data', 'ReadWriteOnce', only(host));
  await shop.until('running', () => shop.ready().length === 4, 10_000);
  expect(new Set(shop.agents)).toEqual(new Set([host]));
});

test('tasks that share a ReadWriteOnce volume run on one agent, also during an update', async () => {
  const shop = new Shop();
  shop.boundClaim('data', 'ReadWriteOnce');
  mountData(shop);
  await shop.until('running', () => shop.ready().length === 4);
  expect(new Set(shop.agents).size).toBe(1);
  await shop.untilRolledOut('good:1');
  await shop.rollOut('good:2');
  expect(new Set(shop.agents).size).toBe(1);
});

test('a job keeps running when its new template refers to a missing claim', async () => {
  const shop = await Shop.running();
  mountData(shop);
  await shop.untilReport('PersistentVolumeClaim data does not exist');
  await shop.clock.advance(60_000);
  expect(shop.ready()).toHaveLength(4);
});

test('only one Pod mounts a ReadWriteOncePod claim, and the job reports which Pod has it', async () => {
  const shop = new Shop();
  shop.boundClaim('data', 'ReadWriteOncePod');
  mountData(shop);
  await shop.until('reported', () => /ReadWriteOncePod and mounted by Pod shop-/.test(shop.report));
  await shop.clock.advance(60_000);
  expect(shop.live).toHaveLength(1);
  shop.change({ instances: 1 });
  await shop.untilRolledOut('good:1');
  await shop.rollOut('good:2');
});

test('a run of a CronJob waits for its PersistentVolumeClaim, as other jobs do', async () => {
  const shop = new Shop({ instances: 0 });
  const template = { image: 'good:1', resources: { cpus: '1' }, volumes };
  const jobTemplate = { spec: { role: 'eng', template } };
  shop.make(CRON_JOBS, 'tick', { schedule: '* * * * *', jobTemplate });
  const report = (): string =>
    ([...shop.api.all(ADHOC_JOBS)] as AdhocJobObject[])
      .flatMap(({ status }) => status?.conditions ?? [])
      .map(({ message }) => message)
      .join();
  await shop.until('reported', () =>
    report().includes('PersistentVolumeClaim data does not exist'),
  );
  expect(shop.live).toEqual([]);
  shop.boundClaim('data', 'ReadWriteOnce', only('node-2'));
  await shop.until('running', () => shop.ready().length === 1, 10_000);
  expect(new Set(shop.agents)).toEqual(new Set(['node-2']));
});
