import { expect, test } from '@jest/globals';
import { CONFIG_MAPS, DISRUPTION_BUDGETS } from '../../../common/schema/kubeKinds.ts';
import { BatchJob, DaemonSet, Deployment } from './controllers.ts';
import { isGated, overLimitPolicy } from './guestFacts.ts';
import { GuestWorld } from './guestWorld.ts';

// Pods that start in the role `web`, which has a limit, while the gate does not hold them.

const start = (limit: number) => GuestWorld.start({ nodes: [16], limits: { web: limit } });

/** No operator runs during `meanwhile`. Then all gates are removed, as by the watchdog. */
async function outage(world: GuestWorld, meanwhile: () => unknown = () => undefined) {
  world.leader.clock.kill();
  await meanwhile();
  await world.pass(5);
  for (const pod of world.pods.filter(isGated))
    world.patchPod(pod, { spec: { schedulingGates: null } });
  await world.pass(10);
  world.startOperator();
  await world.pass(60);
}

test("the excess of an outage is evicted: a Job's Pods go first, without a failure, and are told the remedy", async () => {
  const world = await start(2);
  let pods = world.pods;
  let shop: Deployment | undefined;
  const job = world.run(BatchJob, 'web/crunch', 0);
  await outage(world, async () => {
    job.scale(4);
    await world.pass(2);
    pods = job.pods;
    shop = world.run(Deployment, 'web/shop', 1);
  });
  expect([shop?.running.length, shop?.created]).toEqual([1, 1]);
  expect([job.running.length, job.failures]).toEqual([1, 0]);
  expect(pods.map((pod) => world.events(pod)).join()).toMatch(
    /OverLimit: the Pod is evicted, because it started while Mezzo's gate was out of service .*limit of 2; raise the Quota/,
  );
});

test.each([
  ['Deployment', Deployment],
  ['DaemonSet', DaemonSet],
] as const)(
  'the only Pod of a %s stays, and an admitted Pod of a Job pays for it',
  async (_kind, Owner) => {
    const world = await start(2);
    const job = await world.launch(BatchJob, 'web/crunch', 2);
    const needed = world.run<Deployment | DaemonSet>(Owner, 'web/needed', 0);
    await outage(world, () => needed.scale(1));
    expect([needed.running.length, needed.created]).toEqual([1, 1]);
    expect([job.running.length, job.failures]).toEqual([1, 0]);
  },
);

test('a service loses no Pod against its budget for an outage, until a later leader may evict it', async () => {
  const world = await start(2);
  world.budget('web/shop', { minAvailable: 3 });
  const shop = world.run(Deployment, 'web/shop', 3);
  await world.until(() => shop.running.length === 2);
  await outage(world);
  expect([shop.running.length, shop.created]).toEqual([3, 3]);
  expect(shop.pods.map((pod) => world.events(pod)).join()).toMatch(
    /OverLimit: .*cannot be evicted: .*; delete the Pod, or raise the Quota/,
  );
  await outage(world, () => world.edit(DISRUPTION_BUDGETS, 'web/shop', { minAvailable: 1 }));
  expect(shop.running).toHaveLength(2);
});

test('Pods that are older than the label stay under every leader, and later ones do not', async () => {
  const world = await start(1);
  world.namespace('web', 'web', 'counted');
  await world.pass(2);
  const older = await world.deploy('web/older', 3);
  await world.pass(2);
  world.namespace('web', 'web', 'admitted');
  await world.pass(2);
  const later = world.run(BatchJob, 'web/later', 2);
  await outage(world);
  expect([older.running.length, older.created, later.running.length]).toEqual([3, 3, 0]);
});

test('Pods from before the upgrade stay, whose release stored no times', async () => {
  const world = await start(1);
  const shop = world.run(Deployment, 'web/shop', 3);
  const logs = world.run(DaemonSet, 'web/logs', 2);
  await outage(world, () =>
    world.api.delete(CONFIG_MAPS, { namespace: 'mezzo-system', name: 'mezzo-checked' }),
  );
  await outage(world);
  expect([shop.running.length, shop.created, logs.running.length, logs.created]).toEqual([
    3, 3, 2, 2,
  ]);
});

test('a Pod that has fitted after an outage is not checked again when the Quota is lowered', async () => {
  const world = await start(3);
  const shop = world.run(Deployment, 'web/shop', 0);
  await outage(world, () => shop.scale(3));
  world.quota('web', { limits: { cpus: 1 }, force: true });
  await outage(world);
  expect([shop.running.length, shop.created]).toEqual([3, 3]);
});

test('while the gate fails under a leader, the excess is evicted once and makes no loop', async () => {
  const world = await start(2);
  world.admitPods((pod) => ({ ...pod, spec: { ...pod.spec, schedulingGates: [] } }));
  world.api.admissions.add(overLimitPolicy(world.api));
  await world.pass(2);
  const shop = world.run(Deployment, 'web/shop', 3);
  await world.pass(120);
  expect([shop.running.length, shop.created]).toEqual([2, 3]);
});
