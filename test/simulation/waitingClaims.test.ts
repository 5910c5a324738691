import { expect, test } from '@jest/globals';
import { NODES, PERSISTENT_VOLUME_CLAIMS, STORAGE_CLASSES } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import {
  makeVolume,
  type PretendSchedulerOptions,
  pretendScheduler,
} from '../support/pretendScheduler.ts';
import { Shop } from './shop.ts';

/**
 * Tests jobs with a WaitForFirstConsumer claim. kube-scheduler binds such a claim together with the
 * first Pod that uses it.
 */

const CLAIM = { name: 'data', namespace: 'apps' };
const MINUTE = 60_000;

function makeClaim(shop: Shop, accessModes = ['ReadWriteOnce']): void {
  const spec = { accessModes, storageClassName: 'local' };
  shop.make(PERSISTENT_VOLUME_CLAIMS, CLAIM.name, spec, { status: { phase: 'Pending' } });
}

/** Creates a job with no instances whose template mounts the claim. */
function shopWithClaim(scheduler: Omit<PretendSchedulerOptions, 'api'> = {}): Shop {
  const volumes = [
    { name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName: 'data' } },
  ];
  const resources = { cpus: '1' };
  const shop = new Shop({ instances: 0, template: { image: 'good:1', resources, volumes } });
  const { api } = shop;
  shop.make(STORAGE_CLASSES, 'local', {}, { volumeBindingMode: 'WaitForFirstConsumer' });
  pretendScheduler({ api, ...scheduler });
  return shop;
}

const nominated = (shop: Shop): readonly Pod[] =>
  shop.pods.filter(({ status }) => status?.nominatedNodeName !== undefined);

test('the volume is created on the agent chosen for the first task, and the other tasks run there too', async () => {
  const shop = shopWithClaim();
  makeClaim(shop);
  shop.change({ instances: 4 });
  await shop.until('running', () => shop.ready().length === 4);
  expect(new Set(shop.agents).size).toBe(1);
  const [first, ...others] = nominated(shop);
  expect(others).toEqual([]);
  expect(first?.spec.nodeName).toBe(first?.status?.nominatedNodeName);
  await shop.rollOut('good:2');
});

test('tasks that share a ReadWriteMany volume are spread over the agents once the volume is bound', async () => {
  const shop = shopWithClaim();
  makeClaim(shop, ['ReadWriteMany']);
  shop.change({ instances: 12 });
  await shop.until('running', () => shop.ready().length === 12);
  expect(nominated(shop)).toHaveLength(1);
  expect(new Set(shop.agents).size).toBe(2);
});

test('a task whose Pod is not bound to its node in time is replaced by a task on another agent', async () => {
  const barren = new Set<string>();
  const shop = shopWithClaim({ barren });
  makeClaim(shop);
  shop.api.onCommit(({ change }) => {
    const { status } = change.object as Pod;
    if (barren.size === 0 && status?.nominatedNodeName !== undefined)
      barren.add(status.nominatedNodeName);
  });
  shop.change({ instances: 1 });
  await shop.until('running', () => shop.ready().length === 1, 15 * MINUTE);
  expect(barren.size).toBe(1);
  expect(barren.has(shop.agents[0] ?? '')).toBe(false);
});

test('a job releases its capacity while its volume is not provisioned, and runs once the volume exists', async () => {
  const shop = shopWithClaim({ isProvisionerUp: () => false });
  makeClaim(shop);
  shop.change({ instances: 1 });
  await shop.untilReport('kubectl describe pvc data', MINUTE);
  const said =
    /data waits for its volume, which storage class local is provisioning for node (node-.)/;
  await shop.until('capacity given back', () => said.test(shop.report), 15 * MINUTE);
  await shop.clock.advance(15 * MINUTE);
  expect(shop.live).toEqual([]);
  const agent = said.exec(shop.report)?.[1] ?? '';
  makeVolume(shop.api, CLAIM, agent);
  await shop.until('running', () => shop.ready().length === 1, MINUTE);
  expect(new Set(shop.agents)).toEqual(new Set([agent]));
});

test.each([
  ['PersistentVolumeClaim data does not exist; create it', PERSISTENT_VOLUME_CLAIMS, CLAIM],
  [
    'storage class local, which does not exist; create the class',
    STORAGE_CLASSES,
    { name: 'local' },
  ],
])('after a deletion, a task releases its capacity and reports: %s', async (why, ref, key) => {
  const shop = shopWithClaim({ barren: new Set(['node-1', 'node-2']) });
  makeClaim(shop);
  shop.change({ instances: 1 });
  await shop.until('handed over', () => nominated(shop).length === 1);
  shop.api.delete(ref, key);
  await shop.untilReport(why, MINUTE);
  expect(shop.live).toEqual([]);
});

test.each(['created', 'nominated'])(
  'a new leader finishes handing a Pod over to kube-scheduler if the previous leader had only %s the Pod',
  async (step) => {
    const shop = shopWithClaim();
    makeClaim(shop);
    let isReplaced = false;
    shop.api.onCommit(({ ref, change }) => {
      if (isReplaced || ref.plural !== 'pods') return;
      const { status } = change.object as Pod;
      if (step === 'nominated' && status?.nominatedNodeName === undefined) return;
      isReplaced = true;
      shop.replaceOperator('two');
    });
    shop.change({ instances: 1 });
    await shop.until('running', () => shop.ready().length === 1, 5 * MINUTE);
    expect(isReplaced).toBe(true);
    expect(shop.pods).toHaveLength(1);
  },
);

test.each([undefined, 3])(
  'spread constraints apply to tasks that kube-scheduler binds, with minDomains %s',
  async (minDomains) => {
    const shop = shopWithClaim();
    const { api } = shop;
    shop.addNode('node-3');
    for (const [name, zone] of Object.entries({ 'node-1': 'a', 'node-2': 'b', 'node-3': 'c' }))
      api.patch(NODES, { name }, 'merge', {
        metadata: { labels: { zone } },
        spec: { unschedulable: zone !== 'a' },
      });
    const scratch = { volumeClaimTemplate: { spec: { storageClassName: 'local' } } };
    const spread = {
      maxSkew: 1,
      topologyKey: 'zone',
      whenUnsatisfiable: 'DoNotSchedule',
      labelSelector: { matchLabels: { app: 'shop' } },
      ...(minDomains === undefined ? {} : { minDomains }),
    };
    const podTemplate = {
      metadata: { labels: { app: 'shop' } },
      spec: {
        containers: [{ name: 'main', image: 'good:1' }],
        volumes: [{ name: 'scratch', ephemeral: scratch }],
        topologySpreadConstraints: [spread],
      },
    };
    shop.change({ instances: 2, template: null, podTemplate } as never);
    await shop.untilReport('would break topologySpreadConstraints on zone');
    await shop.clock.advance(MINUTE);
    expect(new Set(shop.agents)).toEqual(new Set(['node-1']));
    api.patch(NODES, { name: 'node-2' }, 'merge', { spec: { unschedulable: false } });
    await shop.until('running', () => shop.ready().length === 2, MINUTE);
    expect(new Set(shop.agents)).toEqual(new Set(['node-1', 'node-2']));
    expect(nominated(shop)).toHaveLength(2);
  },
);
