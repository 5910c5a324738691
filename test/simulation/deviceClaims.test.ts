import { expect, test } from '@jest/globals';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import {
  DEVICE_CLASSES,
  PODS,
  RESOURCE_CLAIM_TEMPLATES,
  RESOURCE_SLICES,
} from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { PretendDevices } from '../support/pretendDevices.ts';
import { pretendScheduler } from '../support/pretendScheduler.ts';
import { Shop } from './shop.ts';

/** Tests jobs whose Pods each claim a device, which kube-scheduler allocates. */

const DRIVER = 'gpu.example.com';
const CLASS = 'gpu';

const podTemplate = (image: string) => ({
  spec: {
    containers: [{ name: 'main', image }],
    resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 'one-gpu' }],
  },
});

const make = (shop: Shop, ref: Parameters<Shop['all']['api']['create']>[0], object: object): void =>
  void shop.all.api.create(ref, object as KubeObject);

/** Publishes a node's devices in their own pool. */
function publish(shop: Shop, nodeName: string, ...devices: readonly string[]): void {
  const pool = { name: nodeName, generation: 1 };
  const spec = { driver: DRIVER, pool, nodeName, devices: devices.map((name) => ({ name })) };
  make(shop, RESOURCE_SLICES, { metadata: { name: `${nodeName}-${devices.join('-')}` }, spec });
}

function shopWithDevices(): Shop {
  const shop = new Shop({ instances: 0, podTemplate: podTemplate('good:1') });
  const { api } = shop.all;
  const selectors = [{ cel: { expression: `device.driver == '${DRIVER}'` } }];
  make(shop, DEVICE_CLASSES, { metadata: { name: CLASS }, spec: { selectors } });
  pretendScheduler({ api, devices: new PretendDevices(api) });
  publish(shop, 'node-2', 'a', 'b');
  return shop;
}

const makeTemplate = (shop: Shop): void => {
  const requests = [{ name: 'gpu', exactly: { deviceClassName: CLASS } }];
  const metadata = { name: 'one-gpu', namespace: 'apps' };
  make(shop, RESOURCE_CLAIM_TEMPLATES, { metadata, spec: { spec: { devices: { requests } } } });
};

const agentsOf = (shop: Shop): readonly string[] =>
  shop.live
    .map(({ spec }) => spec.nodeName ?? 'none')
    .toSorted((left, other) => left.localeCompare(other));

test("one task starts per free device, on the device's node, and the job reports why the others wait", async () => {
  const shop = shopWithDevices();
  shop.change({ instances: 3 });
  await shop.until('reported', () =>
    shop.report.includes('ResourceClaimTemplate one-gpu does not exist; create it'),
  );
  expect(shop.live).toEqual([]);
  makeTemplate(shop);
  await shop.until('running', () => shop.ready().length === 2);
  await shop.until('reported', () =>
    shop.report.includes('no devices are free for ResourceClaimTemplate one-gpu'),
  );
  await shop.clock.advance(60_000);
  expect(agentsOf(shop)).toEqual(['node-2', 'node-2']);
  expect([...shop.all.api.all(PODS)] as Pod[]).toHaveLength(2);
  publish(shop, 'node-1', 'c');
  await shop.until('running', () => shop.ready().length === 3);
  expect(agentsOf(shop)).toEqual(['node-1', 'node-2', 'node-2']);
});

test('when all devices are in use, an update stops each task before starting its replacement', async () => {
  const shop = shopWithDevices();
  makeTemplate(shop);
  shop.change({ instances: 2 });
  await shop.untilRolledOut('good:1');
  shop.change({ podTemplate: podTemplate('good:2') });
  await shop.untilRolledOut('good:2');
  expect(agentsOf(shop)).toEqual(['node-2', 'node-2']);
});
