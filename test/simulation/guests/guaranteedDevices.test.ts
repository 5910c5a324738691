import { expect, test } from '@jest/globals';
import { POOLS } from '../../../common/schema/mezzoKinds.ts';
import { nodeOf } from '../../support/operatorWorld.ts';
import { BatchJob } from './controllers.ts';
import { withRequests } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const KVM = 'devices.kubevirt.io/kvm';
const WITH_DEVICE = { podSpec: withRequests({ cpu: '1', [KVM]: '1' }) };

interface Plan {
  /** The devices of the only node, which has 4 CPUs. */
  readonly devices: number;
  readonly hasPool?: boolean;
  readonly roles?: readonly string[];
}

async function cluster({ devices, hasPool = false, roles = ['web', 'batch'] }: Plan) {
  const sharing = { reclaim: 'Guarantee', afterMs: 2000, minRunMs: 0 } as const;
  const world = await GuestWorld.start({
    nodes: [],
    roles: Object.fromEntries(roles.map((path) => [path, { sharing: { reclaim: 'Guarantee' } }])),
    config: { sharing },
  });
  const metadata = { name: 'node-1', labels: { kind: 'metal' } };
  const amounts = { cpu: '4', memory: '64Gi', pods: '110', [KVM]: String(devices) };
  world.kubelets.addNode(nodeOf('node-1', amounts, { metadata }));
  if (hasPool) world.make(POOLS, 'metal', { nodeSelector: { matchLabels: metadata.labels } });
  return world;
}

/** `pass` would apply the oracles, which know no device but GPUs. */
const wait = (world: GuestWorld, seconds: number) => world.clock.advance(seconds * 1000);

test.each([false, true])(
  'Pods get their guarantee of CPUs back, although it omits a device that is not short (pool: %s)',
  async (hasPool) => {
    const world = await cluster({ devices: 1000, hasPool });
    world.quota('web', { guarantees: { cpus: 3 } });
    const borrower = world.run(BatchJob, 'batch/crunch', 4, WITH_DEVICE);
    await wait(world, 10);
    const machines = world.run(BatchJob, 'web/machines', 4, WITH_DEVICE);
    await wait(world, 60);
    expect([machines.running.length, borrower.running.length]).toEqual([3, 1]);
  },
);

test("such Pods are safe from another role's guarantee", async () => {
  const world = await cluster({ devices: 1000, roles: ['web', 'batch', 'ops'] });
  world.run(BatchJob, 'batch/crunch', 2, { tier: 'production' });
  const machines = world.run(BatchJob, 'web/machines', 2, WITH_DEVICE);
  await wait(world, 10);
  for (const role of ['web', 'ops']) world.quota(role, { guarantees: { cpus: 2 } });
  const tools = world.run(BatchJob, 'ops/tools', 2);
  await wait(world, 60);
  expect([machines.created, machines.running.length, tools.running.length]).toEqual([2, 2, 0]);
});

test.each([false, true])(
  'a guarantee of CPUs takes no device that is short (pool: %s)',
  async (hasPool) => {
    const world = await cluster({ devices: 4, hasPool });
    world.quota('web', { guarantees: { cpus: 3 } });
    const holder = world.run(BatchJob, 'batch/crunch', 4, WITH_DEVICE);
    await wait(world, 10);
    const machines = world.run(BatchJob, 'web/machines', 3, WITH_DEVICE);
    await wait(world, 60);
    expect([machines.running.length, holder.created]).toEqual([0, 4]);
  },
);

test("a guarantee of CPUs takes no device that a parent's limit makes short", async () => {
  const world = await cluster({ devices: 1000, roles: ['eng', 'eng/web', 'eng/batch'] });
  world.quota('eng', { guarantees: { cpus: 2 }, limits: { [KVM]: 2 } });
  world.quota('eng/web', { guarantees: { cpus: 2 } });
  const holder = world.run(BatchJob, 'eng-batch/crunch', 2, WITH_DEVICE);
  await wait(world, 10);
  const machines = world.run(BatchJob, 'eng-web/machines', 2, WITH_DEVICE);
  await wait(world, 90);
  expect([machines.running.length, holder.running.length, holder.created]).toEqual([0, 2, 2]);
});

test('a device that is not short is no guarantee by itself', async () => {
  const world = await cluster({ devices: 1000 });
  world.quota('web', { guarantees: { disk: '1Gi' } });
  const holder = world.run(BatchJob, 'batch/crunch', 4);
  await wait(world, 10);
  const machines = world.run(BatchJob, 'web/machines', 3, WITH_DEVICE);
  await wait(world, 60);
  expect([machines.running.length, holder.created]).toEqual([0, 4]);
});
