import { expect, test } from '@jest/globals';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { DEVICE_CLASSES, PODS, RESOURCE_CLAIMS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { QUOTAS } from '../../../common/schema/mezzoKinds.ts';
import { bindPod } from '../../support/fakeApi/podSubresources.ts';
import { driver, publishDevices, selectors } from '../deviceFixtures.ts';
import { keyOf } from '../jobs.ts';
import { Deployment } from './controllers.ts';
import { isGuestAdmission } from './guestFacts.ts';
import { withRequests } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const NAMED = 'example.com/gpu';
const IMPLICIT = 'deviceclass.resource.kubernetes.io/gpu';

/** Does what kube-scheduler does for an extended resource of a DeviceClass: makes a claim, and binds. */
function serve({ api }: GuestWorld, pod: Pod, device: string): void {
  const { name, uid = '' } = pod.metadata;
  api.create(RESOURCE_CLAIMS, {
    metadata: { ...keyOf(pod), ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name, uid }] },
    spec: {},
    status: { allocation: { devices: { results: [{ driver, pool: 'node-2', device }] } } },
  } as KubeObject);
  bindPod(api, keyOf(pod), 'node-2', { uid, by: 'kube-scheduler' });
}

/** Four Pods request one device each, and `node-2` has two. `mapped` is the resource of their class. */
async function requesting(name: string, mapped: string | undefined, limits: object = {}) {
  const config = { deviceResources: mapped === undefined ? {} : { gpu: mapped } };
  const world = await GuestWorld.start({ nodes: [4, 4], config });
  world.make(DEVICE_CLASSES, 'gpu', { selectors, extendedResourceName: NAMED });
  publishDevices(world, 'node-2', '0', '1');
  world.quota('batch', { limits });
  world.scheduler.isPaused = true;
  const nominated: (string | undefined)[] = [];
  world.api.onCommit(({ change }) => {
    if (!isGuestAdmission(change)) return;
    const pod = change.object as Pod;
    const device = String(nominated.push(pod.status?.nominatedNodeName) - 1);
    world.clock.setTimer(2_000, () => serve(world, pod, device));
  });
  await world.pass(1);
  const podSpec = withRequests({ cpu: '100m', [name]: '1' });
  const model = world.run(Deployment, 'batch/model', 4, { podSpec });
  // `pass` would apply the oracles, which know neither ResourceSlices nor these resources.
  await world.clock.advance(20_000);
  return { world, model, nominated };
}

test.each([
  { name: NAMED, mapped: NAMED },
  { name: NAMED, mapped: undefined },
  { name: IMPLICIT, mapped: NAMED },
  { name: IMPLICIT, mapped: undefined },
])(
  'Pods that request $name start while devices are free (class mapped to $mapped)',
  async ({ name, mapped }) => {
    const { model, nominated } = await requesting(name, mapped);
    expect([nominated, model.running.length]).toEqual([['node-2', 'node-2'], 2]);
  },
);

test.each([NAMED, IMPLICIT])(
  'a Pod outside Mezzo that requests %s takes one device',
  async (name) => {
    const { world, model } = await requesting(name, NAMED, { [NAMED]: '0' });
    const podSpec = withRequests({ [name]: '1' });
    serve(world, world.make(PODS, 'outside/notebook', podSpec) as Pod, '1');
    await world.clock.advance(2_000);
    world.api.delete(QUOTAS, { name: 'batch' });
    await world.clock.advance(20_000);
    expect(model.running).toHaveLength(1);
  },
);

test.each([NAMED, IMPLICIT])('a limit counts the devices that Pods request as %s', async (name) => {
  const { world, model } = await requesting(name, NAMED, { [NAMED]: '1' });
  expect(model.running).toHaveLength(1);
  expect(world.events(model.gated[0])).toMatch(/role batch is at its limit/);
});

test('no Pod passes a limit of a resource whose class is not mapped', async () => {
  const { world, model } = await requesting(NAMED, undefined, { [NAMED]: '1' });
  expect(model.gated).toHaveLength(4);
  expect(world.events(model.gated[0])).toMatch(
    /limit of example.com\/gpu.*operator.deviceResources/,
  );
});
