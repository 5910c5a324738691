import { expect, test } from '@jest/globals';
import {
  DEVICE_CLASSES,
  DEVICE_TAINT_RULES,
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
} from '../../common/schema/kubeKinds.ts';
import { PretendDevices } from '../support/pretendDevices.ts';
import { pretendScheduler } from '../support/pretendScheduler.ts';
import { driver, makeClaimTemplate, publishDevices, selectors } from './deviceFixtures.ts';
import { podTemplateOf } from './jobs.ts';
import { QueueWorld, taskOf } from './queueWorld.ts';
import { Shop } from './shop.ts';

const claiming = (resourceClaimTemplateName = 'one-gpu', image = 'runs:0') => ({
  podTemplate: {
    spec: {
      containers: [{ name: 'main', image, resources: { requests: { cpu: '100m' } } }],
      resourceClaims: [{ name: 'gpu', resourceClaimTemplateName }],
    },
  },
});

/** Starts a cluster whose node `gpu-1` gets two devices after the operator has started. */
async function withDevices(mappedClass = 'gpu'): Promise<QueueWorld> {
  const world = new QueueWorld({ a: {}, b: {} }).nodes('cpu', 1).nodes('gpu', 1);
  const { api } = world;
  pretendScheduler({ api, devices: new PretendDevices(api) });
  await world.start({ deviceResources: { [mappedClass]: 'gpus' } });
  world.make(DEVICE_CLASSES, 'gpu', { selectors });
  publishDevices(world, 'gpu-1', 'x', 'y');
  makeClaimTemplate(world, 'one-gpu');
  makeClaimTemplate(world, 'selective', { selectors });
  await world.clock.advance(100);
  return world;
}

test.each(['one-gpu', 'selective'])('a limit of gpus counts the claim %s', async (claim) => {
  const world = await withDevices();
  world.quota('a', { limits: { gpus: '1' } });
  world.batch('training', 'a', 4, claiming(claim));
  await world.clock.advance(5_000);
  expect(world.agentsOf('training')).toEqual(['gpu-1']);
  expect(world.pendingOf('training')?.summary).toMatch(/limit.*gpus|gpus.*limit/);
});

test.each([
  { holder: 'is charged from its start', mapped: 'gpu', claim: 'one-gpu', taken: 1 },
  { holder: 'started before the mapping', mapped: 'late', claim: 'late', taken: 1 },
  { holder: 'may have the wrong device', mapped: 'gpu', claim: 'selective', taken: 0 },
])('production takes $taken device from a job that $holder', async ({ mapped, claim, taken }) => {
  const world = await withDevices(mapped);
  world.batch('training', 'a', 2, claiming());
  await world.untilStarts(2, 2_000);
  world.make(DEVICE_CLASSES, 'late', { selectors });
  makeClaimTemplate(world, 'late', { deviceClassName: 'late' });
  world.service('serving', 'b', 1, { ...claiming(claim), tier: 'production' });
  await world.clock.advance(8_000);
  expect(world.agentsOf('serving', 'gpu')).toHaveLength(taken);
  expect(world.agentsOf('training')).toHaveLength(2 - taken);
});

test('a device of a foreign claim is not offered until the claim is gone', async () => {
  const world = await withDevices();
  const results = [{ driver, pool: 'gpu-1', device: 'x' }];
  world.make(RESOURCE_CLAIMS, 'foreign', {}, { status: { allocation: { devices: { results } } } });
  world.batch('training', 'a', 2, claiming());
  await world.clock.advance(2_000);
  expect(world.agentsOf('training')).toEqual(['gpu-1']);
  world.api.delete(RESOURCE_CLAIMS, { name: 'foreign', namespace: 'apps' });
  await world.untilStarts(2, 1_000);
});

const taint = { key: 'unhealthy', effect: 'NoSchedule' };

test.each(['gpu', 'unmapped'])(
  'a tainted device goes only to a claim that tolerates it (mapped class: %s)',
  async (mapped) => {
    const world = await withDevices(mapped);
    world.make(DEVICE_TAINT_RULES, 'y', { deviceSelector: { driver, device: 'y' }, taint });
    world.make(DEVICE_TAINT_RULES, 'of-none', { taint });
    world.make(DEVICE_TAINT_RULES, 'note', {
      deviceSelector: {},
      taint: { ...taint, effect: 'None' },
    });
    world.batch('training', 'a', 2, claiming());
    await world.clock.advance(5_000);
    expect(world.agentsOf('training')).toEqual(['gpu-1']);
    expect(world.pendingOf('training')?.summary).toMatch(
      /unhealthy:NoSchedule: remove it, or tolerate/,
    );
    makeClaimTemplate(world, 'tolerant', {
      tolerations: [{ key: 'unhealthy', operator: 'Exists' }],
    });
    world.batch('repair', 'b', 1, claiming('tolerant'));
    await world.clock.advance(5_000);
    expect(world.agentsOf('repair')).toEqual(['gpu-1']);
  },
);

test('production preempts on a healthy node, and takes no tainted device for a free one', async () => {
  const world = await withDevices();
  world.batch('training', 'a', 2, claiming());
  await world.untilStarts(2, 2_000);
  const [pool, devices] = [{ name: 'cpu-1', generation: 1 }, [{ name: 'x', taints: [taint] }]];
  world.make(RESOURCE_SLICES, 'cpu-1', { driver, pool, nodeName: 'cpu-1', devices });
  world.service('serving', 'b', 1, { ...claiming(), tier: 'production' });
  await world.clock.advance(8_000);
  expect(world.agentsOf('serving')).toEqual(['gpu-1']);
});

test('tasks without a claim keep off the node, even if they request gpus', async () => {
  const world = await withDevices();
  world.batch('direct', 'b', 1, taskOf(0, { gpus: '1' }));
  world.service('web', 'a', 2);
  await world.clock.advance(3_000);
  expect(world.agentsOf('web')).toEqual(['cpu-1', 'cpu-1']);
  expect(world.pendingOf('direct')?.summary).toContain('gpus requested without a ResourceClaim');
});

test('a service that holds all devices can be updated', async () => {
  const world = await withDevices();
  world.service('serving', 'a', 2, claiming());
  await world.clock.advance(2_000);
  const spec = claiming('one-gpu', 'newer:0');
  world.editService('serving', spec);
  await world.untilStarts(4, 60_000);
  expect(world.agentsOf('serving')).toEqual(['gpu-1', 'gpu-1']);
});

// In the remaining tests no class is mapped to a resource, so no quota counts the devices.

const resourceClaims = [{ name: 'gpu', resourceClaimTemplateName: 'one-gpu' }];
const podTemplate = (image: string) => podTemplateOf(image, {}, { resourceClaims });

function shopWithDevices(): Shop {
  const shop = new Shop({ instances: 0, podTemplate: podTemplate('good:1') });
  const { api } = shop;
  shop.make(DEVICE_CLASSES, 'gpu', { selectors });
  pretendScheduler({ api, devices: new PretendDevices(api) });
  publishDevices(shop, 'node-2', 'a', 'b');
  return shop;
}

test("one task starts per free device, on the device's node, and the job reports why the others wait", async () => {
  const shop = shopWithDevices();
  shop.change({ instances: 3 });
  await shop.untilReport('ResourceClaimTemplate one-gpu does not exist; create it');
  expect(shop.live).toEqual([]);
  makeClaimTemplate(shop, 'one-gpu');
  await shop.until('running', () => shop.ready().length === 2);
  await shop.untilReport('no devices are free for ResourceClaimTemplate one-gpu');
  await shop.clock.advance(60_000);
  expect(shop.agents).toEqual(['node-2', 'node-2']);
  expect(shop.pods).toHaveLength(2);
  publishDevices(shop, 'node-1', 'c');
  await shop.until('running', () => shop.ready().length === 3);
  expect(shop.agents).toEqual(['node-1', 'node-2', 'node-2']);
});

test('when all devices are in use, an update stops each task before starting its replacement', async () => {
  const shop = shopWithDevices();
  makeClaimTemplate(shop, 'one-gpu');
  shop.change({ instances: 2 });
  await shop.untilRolledOut('good:1');
  shop.change({ podTemplate: podTemplate('good:2') });
  await shop.untilRolledOut('good:2');
  expect(shop.agents).toEqual(['node-2', 'node-2']);
});
