import { describe, expect, test } from '@jest/globals';
import { DEFAULT_SHARING } from '../../../common/model/sharing.ts';
import { FAILS_TO_START } from '../kubelet.ts';
import { BatchJob, Deployment } from './controllers.ts';
import { guestTemplate } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const sharing = { ...DEFAULT_SHARING, reclaim: 'FairShare', afterMs: 2000, minRunMs: 0 } as const;
const BROKEN = { annotations: { [FAILS_TO_START]: 'true' } };

const start = (cpus: number, weight = 1, minRunMs = 0) =>
  GuestWorld.start({
    nodes: [cpus],
    roles: { shop: {}, data: { weight } },
    config: { sharing: { ...sharing, minRunMs } },
  });

function startBacklog(world: GuestWorld): BatchJob {
  const job = world.run(BatchJob, 'data/etl', 8, { runSeconds: 10 });
  job.completions = 1_000_000;
  return job;
}

/** Starts a Deployment of `shop`, which by default may not shrink. */
async function deploy(world: GuestWorld, name: string, replicas: number, maxUnavailable = 0) {
  const service = await world.deploy(`shop/${name}`, replicas);
  service.strategy = { maxSurge: 1, maxUnavailable };
  return service;
}

const hasRolledOut = (owner: Deployment | BatchJob): boolean =>
  owner instanceof Deployment && owner.renewed.length === owner.replicas;

/** Watches the fewest running Pods of each owner, until its rollout has ended. */
function watchFewest({ api }: GuestWorld, owners: readonly (Deployment | BatchJob)[]) {
  const fewest = owners.map(({ running }) => running.length);
  const ended = new Set<Deployment | BatchJob>();
  api.onCommit(() => {
    for (const [at, owner] of owners.entries()) {
      if (hasRolledOut(owner)) ended.add(owner);
      if (!ended.has(owner)) fewest[at] = Math.min(fewest[at] ?? 0, owner.running.length);
    }
  });
  return fewest;
}

describe('a rollout keeps no borrowed room', () => {
  test.each([
    { when: 'its extra Pod has no capacity', cpus: 4, plan: {}, maxUnavailable: 0, share: 3 },
    { when: 'its extra Pod runs', cpus: 5, plan: BROKEN, maxUnavailable: 0, share: 3 },
    { when: 'no new Pod fits', cpus: 4, plan: { cpus: 4.5 }, maxUnavailable: 1, share: 3 },
  ])('while $when', async ({ cpus, plan, maxUnavailable, share }) => {
    const world = await start(cpus, 3);
    const cart = await deploy(world, 'cart', 4, maxUnavailable);
    await world.pass(5);
    cart.rollOut(guestTemplate('cart', plan));
    await world.pass(10);
    const etl = world.run(BatchJob, 'data/etl', share);
    await world.until(() => etl.running.length === share, 30);
    await world.pass(90);
    expect([etl.running.length, etl.created, cart.running.length]).toEqual([
      share,
      share,
      cpus - share,
    ]);
  });

  test('and takes no extra Pod while it borrows', async () => {
    const world = await GuestWorld.start({
      nodes: [6],
      roles: { shop: {}, data: {} },
      config: { sharing: { ...sharing, minRunMs: 60_000 } },
    });
    const etl = await world.launch(BatchJob, 'data/etl', 2);
    await world.pass(60);
    const cart = await deploy(world, 'cart', 4);
    world.run(BatchJob, 'data/more', 1);
    cart.rollOut();
    await world.pass(120);
    expect([etl.created, cart.running.length]).toEqual([2, 3]);
  });
});

describe('a Deployment that may not shrink', () => {
  test.each([[[4]], [[2, 2]], [[3, 1]]])(
    'rolls out at its share and stays whole meanwhile, with replicas %j',
    async (sizes) => {
      const world = await start(8, 1, 20_000);
      const services: Deployment[] = [];
      for (const [at, size] of sizes.entries())
        services.push(await deploy(world, `web${at}`, size));
      const etl = startBacklog(world);
      await world.pass(25);
      const fewest = watchFewest(world, services);
      for (const service of services) service.rollOut();
      await world.until(() => services.every(hasRolledOut), 120);
      expect([fewest, etl.failures]).toEqual([sizes, 0]);
    },
  );

  test('stays whole while its broken extra Pod is too young to give its room back', async () => {
    const world = await start(8, 1, 20_000);
    const cart = await deploy(world, 'cart', 4);
    const etl = startBacklog(world);
    await world.pass(25);
    const fewest = watchFewest(world, [cart]);
    cart.rollOut(guestTemplate('cart', BROKEN));
    await world.untilEvent(() => etl.gated.at(-1), /rollout of Deployment\/shop\/cart/, 30);
    await world.pass(60);
    expect(fewest).toEqual([4]);
    expect(cart.created).toBeGreaterThan(5);
  });

  test('is cut down to its share, and rolls out once the other team has finished', async () => {
    const world = await start(5, 4);
    const cart = await deploy(world, 'cart', 4);
    const first = await world.launch(BatchJob, 'data/first', 1);
    const etl = world.run(BatchJob, 'data/etl', 3);
    const fewest = watchFewest(world, [cart]);
    cart.rollOut();
    await world.until(() => etl.running.length === 3, 30);
    await world.pass(60);
    expect([fewest[0], cart.running.length]).toEqual([1, 1]);
    for (const job of [first, etl]) job.remove();
    await world.until(() => cart.renewed.length === 4, 60);
  });
});

test('a broken rollout costs its role no other service', async () => {
  const world = await start(4, 1, 20_000);
  const own = await world.launch(Deployment, 'shop/api', 1, { tier: 'preemptible' });
  const cart = await deploy(world, 'cart', 1);
  startBacklog(world);
  await world.pass(25);
  cart.rollOut(guestTemplate('cart', BROKEN));
  await world.pass(90);
  expect([own.created, own.running.length, cart.running.length]).toEqual([1, 1, 1]);
  expect(cart.created).toBeGreaterThan(2);
});
