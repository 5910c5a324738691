import { expect, test } from '@jest/globals';
import { LABEL } from '../../common/model/labels.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { MAINTENANCE_WINDOWS } from '../../common/schema/mezzoKinds.ts';
import { Shop } from './shop.ts';

const WINDOW = { name: 'repair' };

type BusyShop = Shop & { readonly agent: string };

const windowText = (shop: Shop) => shop.conditionOf(MAINTENANCE_WINDOWS, 'repair')?.message ?? '';
const podsOnAgent = (shop: BusyShop): readonly Pod[] =>
  shop.live.filter(({ spec }) => spec.nodeName === shop.agent);
const isEmpty = (shop: BusyShop) => (): boolean => podsOnAgent(shop).length === 0;

/**
 * Sets up a job with four instances that must all stay available. The result also names an agent
 * that runs some of the instances.
 */
async function busyShop(spec: object = {}): Promise<BusyShop> {
  const shop = await Shop.running({ sla: { minAvailable: 4 }, ...spec });
  const agent = shop.live[0]?.spec.nodeName ?? '';
  return Object.assign(shop, { agent });
}

test('a job at minAvailable is drained one instance at a time, and each instance stops only after its replacement is ready', async () => {
  const shop = await busyShop();
  shop.drain([shop.agent]);
  await shop.until('the node is empty', isEmpty(shop));
  await shop.until('the extra one is gone', () => shop.live.length === 4);
  await shop.clock.advance(60_000);
  expect(shop.ready()).toHaveLength(4);
  expect([shop.fewestReady, shop.mostLive]).toEqual([4, 5]);
  expect(windowText(shop)).toMatch(/^no task is left on 1 node/);
  expect(shop.report).toBe('AllInstancesRunning: 4 of 4 instances run');
});

test('a drain completes even if the operator is killed at every step', async () => {
  const shop = await busyShop();
  const before = podsOnAgent(shop).length;
  shop.drain([shop.agent]);
  const steps: readonly [string, () => boolean][] = [
    ['the job knows', () => shop.job.status?.numbers === '0-4'],
    ['the extra one is there', () => shop.live.length === 5],
    ['one is drained', () => podsOnAgent(shop).some(isDrained)],
    ['one has left', () => podsOnAgent(shop).length < before],
  ];
  for (const [index, [what, holds]] of steps.entries()) {
    await shop.until(what, holds);
    shop.replaceOperator(`next-${index}`);
  }
  await shop.until('the node is empty', isEmpty(shop), 300_000);
  await shop.until('as many as before', () => shop.live.length === 4);
  expect([shop.fewestReady, shop.mostLive]).toEqual([4, 5]);
});

const isDrained = ({ metadata }: Pod): boolean =>
  metadata.annotations?.['mezzo.dev/intent'] === 'drain';

test('a maintenance window that ends early leaves no extra instance behind', async () => {
  const shop = await busyShop();
  shop.drain([shop.agent]);
  await shop.until('the extra one is there', () => shop.live.length === 5);
  shop.api.delete(MAINTENANCE_WINDOWS, WINDOW);
  await shop.until('it is gone', () => shop.live.length === 4);
  await shop.clock.advance(60_000);
  expect(shop.ready()).toHaveLength(4);
  expect(podsOnAgent(shop).length).toBeGreaterThan(0);
  expect(shop.fewestReady).toBe(4);
});

test('a drain waits and reports why when a surge instance does not fit, and continues once there is capacity', async () => {
  const shop = await busyShop({ instances: 16, sla: { minAvailable: 16 } });
  shop.drain([shop.agent]);
  const waits = 'an extra instance of ServiceJob/apps/shop must start first and is pending: ';
  await shop.until('the window says so', () => windowText(shop).includes(waits));
  await shop.clock.advance(120_000);
  expect(shop.ready()).toHaveLength(16);
  shop.addNode('node-3');
  await shop.until('the node is empty', isEmpty(shop), 600_000);
  expect([shop.fewestReady, shop.mostLive]).toEqual([16, 17]);
});

test('with maxSurge 0, the maintenance window reports which settings block the drain, and moves all instances at its deadline', async () => {
  const shop = await busyShop({ update: { maxSurge: 0 } });
  shop.drain([shop.agent], { deadlineSeconds: 300 });
  await shop.until('the window says so', () => windowText(shop).includes('spec.update.maxSurge'));
  await shop.clock.advance(120_000);
  expect([shop.fewestReady, shop.mostLive]).toEqual([4, 4]);
  await shop.until('the node is empty', isEmpty(shop), 300_000);
});

test('instances that started before discovery was enabled are removed from the Service before they are drained', async () => {
  const ports = [{ name: 'http', containerPort: 8080 }];
  const template = { image: 'good:1', ports, resources: { cpus: '1', mem: '64Mi' } };
  const shop = await busyShop({ template });
  shop.change({ discovery: { enabled: true } });
  await shop.clock.advance(10_000);
  const pausesMs = shop.watchServiceExits(({ metadata }) => !!metadata.labels?.[LABEL.jobUid]);
  const before = podsOnAgent(shop).length;
  shop.drain([shop.agent]);
  await shop.until('the node is empty', isEmpty(shop));
  expect(pausesMs.size).toBe(before);
  expect(Math.min(...pausesMs.values())).toBeGreaterThanOrEqual(4_000);
  expect(shop.fewestReady).toBe(4);
});

test('a rolling update continues during a drain, and moves the instances off the agent', async () => {
  const shop = await busyShop();
  shop.change({ image: 'good:2' });
  shop.drain([shop.agent]);
  await shop.untilState('ROLLED_FORWARD', 600_000);
  await shop.until('the node is empty', isEmpty(shop));
  await shop.until('as many as before', () => shop.live.length === 4);
  expect(shop.fewestReady).toBe(4);
});
