import { describe, expect, test } from '@jest/globals';
import { BatchJob, Deployment } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

const slow = { stopSeconds: 20 };

/** Only `c` has a guarantee. `preempted` collects each Pod that a preemption has evicted. */
async function start(nodes: readonly number[], guarantee: number, minRunMs = 0) {
  const world = await GuestWorld.start({
    nodes,
    roles: { a: {}, b: {}, c: {}, p: {} },
    config: { sharing: { reclaim: 'FairShare', afterMs: 0, minRunMs } },
  });
  if (guarantee > 0)
    world.quota('c', { guarantees: { cpus: guarantee }, limits: { cpus: guarantee } });
  const preempted: string[] = [];
  world.api.onCommit(({ change: { object } }) => {
    const { reason, note } = object as { reason?: string; note?: string };
    if (reason === 'TaskPreempted' && note && !preempted.includes(note)) preempted.push(note);
  });
  return { world, preempted };
}

test('a queue of short jobs evicts once for its guarantee, although others wait for each free CPU', async () => {
  const { world, preempted } = await start([8.9, 8.9], 4, 5000);
  const plan = { stopSeconds: 4 };
  await world.deploy('a/web', 4, plan);
  world.budget('a/web', { minAvailable: 3 });
  await world.serve('ps', 'p', 2, { tier: 'production' });
  await world.serve('asvc', 'a', 3, plan);
  const api = await world.deploy('b/api', 4, plan);
  api.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
  world.run(BatchJob, 'b/crunch', 4, plan);
  await world.pass(40);
  api.rollOut();
  await world.pass(3);
  for (let at = 0; at < 24; at++) {
    world.service(`k${at}`, 'c', 1, { isAdhoc: true, runSeconds: 6 });
    await world.pass(0.2);
    if (at === 8) world.run(Deployment, 'p/pd', 2, { tier: 'production' });
  }
  await world.pass(70);
  expect(preempted).toHaveLength(6);
});

describe.each([
  {
    taker: 'a job',
    arrive: (world: GuestWorld) => world.service('taker', 'c', 1, { isAdhoc: true }),
  },
  { taker: 'a guest', arrive: (world: GuestWorld) => void world.run(BatchJob, 'c/taker', 1) },
])('$taker of role c', ({ arrive }) => {
  const runs = (world: GuestWorld) =>
    world.live.some(({ metadata, spec }) => metadata.name.startsWith('taker') && spec.nodeName);

  test.each([
    {
      does: 'takes the capacity of a successor for its guarantee',
      guarantee: 1,
      replicas: 4,
      lost: 0,
    },
    { does: 'leaves it to the successor for a fair share', guarantee: 0, replicas: 4, lost: 1 },
    { does: 'leaves it to the successor of an only replica', guarantee: 1, replicas: 1, lost: 1 },
  ])('$does', async ({ guarantee, replicas, lost }) => {
    const { world, preempted } = await start([replicas + 2], guarantee);
    const api = await world.deploy('b/api', replicas, slow);
    await world.launch(BatchJob, 'b/crunch', 2, slow);
    api.rollOut();
    await world.pass(3);
    arrive(world);
    await world.until(() => runs(world), 30);
    expect(preempted).toHaveLength(lost);
  });

  test('takes gathered room that is complete, and spares a running Pod', async () => {
    const { world, preempted } = await start([4], 1);
    const first = await world.launch(BatchJob, 'b/first', 1, { ...slow, cpus: 3 });
    world.run(BatchJob, 'b/large', 1, { cpus: 3 });
    await world.pass(2);
    await world.launch(BatchJob, 'b/small', 1, slow);
    await world.until(() => world.podSets('b').some(({ gathering }) => gathering), 60);
    first.remove();
    await world.pass(3);
    arrive(world);
    await world.until(() => runs(world), 30);
    expect(preempted).toEqual([]);
  });

  // `p` borrows but cannot be evicted, so all that `b` has or awaits is within its fair share.
  test('awaits a terminating Pod whose room another role is entitled to', async () => {
    const { world, preempted } = await start([6], 1);
    await world.deploy('p/fixed', 3);
    world.budget('p/fixed', { minAvailable: 3 });
    await world.launch(BatchJob, 'b/old', 1, slow);
    const spare = await world.launch(BatchJob, 'p/spare', 2, slow);
    spare.scale(1);
    world.budget('p/spare', { minAvailable: 1 });
    await world.pass(1);
    world.run(BatchJob, 'b/next', 1);
    await world.pass(3);
    arrive(world);
    await world.until(() => runs(world), 30);
    expect(preempted).toEqual([]);
  });
});

test('a production Pod names the guarantee that keeps it from other victims', async () => {
  const { world, preempted } = await start([6.9], 0);
  await world.deploy('a/web', 2);
  world.budget('a/web', { minAvailable: 2 });
  await world.deploy('b/last', 1);
  await world.serve('service', 'c', 3);
  world.quota('c', { guarantees: { cpus: 4 } });
  await world.pass(5);
  const urgent = world.run(Deployment, 'p/urgent', 1, { tier: 'production' });
  await world.pass(30);
  expect(world.events(urgent.pods[0])).toMatch(
    /blocked by PodDisruptionBudget a\/web.*too little for the guarantee of role c/,
  );
  expect(preempted).toEqual([]);
});
