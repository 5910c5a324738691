import { expect, test } from '@jest/globals';
import { PERSISTENT_VOLUME_CLAIMS, PERSISTENT_VOLUMES } from '../../common/schema/kubeKinds.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  CRON_JOBS,
  SERVICE_JOBS,
} from '../../common/schema/mezzoKinds.ts';
import { KEY, Shop } from './shop.ts';

/** Jobs that mount a PersistentVolumeClaim, and where their tasks run. */

const volumes = [
  { name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName: 'data' } },
];
const mountData = (shop: Shop): void => {
  shop.all.api.patch(SERVICE_JOBS, KEY, 'merge', { spec: { template: { volumes } } });
};

const makeClaim = (shop: Shop, accessMode: string, host?: string): void => {
  const { api } = shop.all;
  const matchFields = [{ key: 'metadata.name', operator: 'In' as const, values: [host ?? ''] }];
  api.create(PERSISTENT_VOLUMES, {
    metadata: { name: 'pv' },
    spec: {
      accessModes: [accessMode],
      ...(host === undefined
        ? {}
        : { nodeAffinity: { required: { nodeSelectorTerms: [{ matchFields }] } } }),
    },
  } as PersistentVolume);
  api.create(PERSISTENT_VOLUME_CLAIMS, {
    metadata: { name: 'data', namespace: 'apps' },
    spec: { accessModes: [accessMode], volumeName: 'pv' },
    status: { phase: 'Bound' },
  } as PersistentVolumeClaim);
};

const agentsOf = (shop: Shop): readonly (string | undefined)[] => [
  ...new Set(shop.live.map(({ spec }) => spec.nodeName)),
];

const LATE =
  'tasks wait for a claim that is missing, say so, and start soon after it is there, on %s';
test.each(['node-1', 'node-2'])(LATE, async (host) => {
  const shop = new Shop();
  mountData(shop);
  await shop.until('reported', () =>
    shop.report.includes('PersistentVolumeClaim data does not exist'),
  );
  await shop.clock.advance(30_000);
  expect(shop.live).toEqual([]);
  makeClaim(shop, 'ReadWriteOnce', host);
  await shop.until('running', () => shop.ready().length === 4, 10_000);
  expect(agentsOf(shop)).toEqual([host]);
});

test('tasks that share a ReadWriteOnce volume run on one agent, also during an update', async () => {
  const shop = new Shop();
  makeClaim(shop, 'ReadWriteOnce');
  mountData(shop);
  await shop.until('running', () => shop.ready().length === 4);
  expect(agentsOf(shop)).toHaveLength(1);
  await shop.untilRolledOut('good:1');
  shop.change({ image: 'good:2' });
  await shop.untilRolledOut('good:2');
  expect(agentsOf(shop)).toHaveLength(1);
});

test('a job keeps running when its new template refers to a missing claim', async () => {
  const shop = new Shop();
  await shop.untilRolledOut('good:1');
  mountData(shop);
  await shop.until('reported', () =>
    shop.report.includes('PersistentVolumeClaim data does not exist'),
  );
  await shop.clock.advance(60_000);
  expect(shop.ready()).toHaveLength(4);
});

test('only one Pod mounts a ReadWriteOncePod claim, and the job reports which Pod has it', async () => {
  const shop = new Shop();
  makeClaim(shop, 'ReadWriteOncePod');
  mountData(shop);
  await shop.until('reported', () => /ReadWriteOncePod and mounted by Pod shop-/.test(shop.report));
  await shop.clock.advance(60_000);
  expect(shop.live).toHaveLength(1);
  shop.change({ instances: 1 });
  await shop.untilRolledOut('good:1');
  shop.change({ image: 'good:2' });
  await shop.untilRolledOut('good:2');
});

test('a run of a CronJob waits for its PersistentVolumeClaim, as other jobs do', async () => {
  const shop = new Shop({ instances: 0 });
  const template = { image: 'good:1', resources: { cpus: '1' }, volumes };
  const jobTemplate = { spec: { role: 'eng', template } };
  shop.all.make(CRON_JOBS, 'tick', { schedule: '* * * * *', jobTemplate });
  const report = (): string =>
    ([...shop.all.api.all(ADHOC_JOBS)] as AdhocJobObject[])
      .flatMap(({ status }) => status?.conditions ?? [])
      .map(({ message }) => message)
      .join();
  await shop.until('reported', () =>
    report().includes('PersistentVolumeClaim data does not exist'),
  );
  expect(shop.live).toEqual([]);
  makeClaim(shop, 'ReadWriteOnce', 'node-2');
  await shop.until('running', () => shop.ready().length === 1, 10_000);
  expect(agentsOf(shop)).toEqual(['node-2']);
});
