import { expect, test } from '@jest/globals';
import { podKey } from '../podFacts.ts';
import { BatchJob, Deployment, StatefulSet } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

// The namespace `shop` is about to be admitted, and `web` is admitted already. They share 8 CPUs.

interface Story {
  readonly name: string;
  readonly stops: number;
  readonly reclaim?: 'Never';
  /** False if no role pays for the Pods of `shop` before the label. */
  readonly isCounted?: false;
  readonly obstacle?: RegExp;
  readonly build: (world: GuestWorld) => Promise<unknown>;
}

const crowd =
  (holder: string, waiter: string, plans: { holder?: object; waiter?: object } = {}) =>
  async (world: GuestWorld) => {
    await world.deploy(`${holder}/holder`, 8, plans.holder);
    world.run(Deployment, `${waiter}/waiter`, 6, plans.waiter);
  };
const production = { tier: 'production' };
const withoutClaim = {
  podSpec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'missing' } }] },
};

test.each<Story>([
  { name: 'a counted namespace gives back a share', stops: 4, build: crowd('shop', 'web') },
  {
    name: 'a namespace without a role does too',
    stops: 4,
    isCounted: false,
    build: crowd('shop', 'web'),
  },
  {
    name: 'its pending Pods take their share',
    stops: 4,
    isCounted: false,
    build: crowd('web', 'shop'),
  },
  { name: 'reclaim is off', stops: 0, reclaim: 'Never', build: crowd('shop', 'web') },
  {
    name: 'production preempts without reclaim',
    stops: 6,
    reclaim: 'Never',
    build: crowd('shop', 'web', { waiter: production }),
  },
  {
    name: 'its pending database is protected, and preempts without reclaim',
    stops: 3,
    reclaim: 'Never',
    async build(world) {
      world.protectStateful('shop');
      await world.deploy('web/holder', 8);
      world.run(StatefulSet, 'shop/db', 1, { cpus: 3 });
    },
  },
  {
    name: 'its Pods are production',
    stops: 0,
    build: crowd('shop', 'web', { holder: production }),
  },
  {
    name: 'its settings are refused',
    stops: 0,
    build: crowd('shop', 'web', { holder: { tier: 'prod' } }),
  },
  {
    name: 'its pending Pods lack a volume',
    stops: 0,
    build: crowd('web', 'shop', { waiter: withoutClaim }),
  },
  {
    name: 'its limit is below its share',
    stops: 2,
    build(world) {
      world.quota('shop', { limits: { cpus: 2 } });
      return crowd('web', 'shop')(world);
    },
  },
  {
    name: 'a budget allows two evictions, and keeps one',
    stops: 1,
    obstacle: /PodDisruptionBudget shop\/keep, which allows only 2 eviction.*takes at most 1 of/,
    build(world) {
      world.budget('shop/keep', { minAvailable: 6 }, { app: 'holder' });
      return crowd('shop', 'web')(world);
    },
  },
  {
    name: 'a budget has maxUnavailable 1, and the tier is named',
    stops: 0,
    obstacle: /A fair share takes none of its Pods/,
    build(world) {
      world.budget('shop/keep', { maxUnavailable: 1 }, { app: 'holder' });
      return crowd('shop', 'web', { holder: { tier: 'preemptible' } })(world);
    },
  },
  {
    name: 'its services keep their only replicas',
    stops: 2,
    async build(world) {
      await world.deploy('shop/wide', 3);
      for (const name of 'abcde') await world.deploy(`shop/${name}`, 1);
      world.run(Deployment, 'web/waiter', 6);
    },
  },
  {
    name: 'its pending service takes a spare Pod of its own role',
    stops: 1,
    reclaim: 'Never',
    build: crowd('shop', 'shop'),
  },
  {
    name: 'an eviction would fail a Job',
    stops: 0,
    obstacle: /FailJob .* Job report/,
    async build(world) {
      const job = world.run(BatchJob, 'shop/report', 8);
      job.podFailurePolicy = {
        rules: [{ action: 'FailJob', onExitCodes: { operator: 'NotIn', values: [0] } }],
      };
      await world.until(() => job.running.length === 8);
      world.run(Deployment, 'web/waiter', 6);
    },
  },
])('the preview names the $stops Pods that the label stops: $name', async (story) => {
  const sharing = { reclaim: story.reclaim ?? 'FairShare', afterMs: 2000, minRunMs: 0 } as const;
  const world = await GuestWorld.start({ nodes: [4, 4], roles: { web: {} }, config: { sharing } });
  const role = story.isCounted === false ? undefined : 'shop';
  world.role('shop');
  world.namespace('shop', role, 'counted');
  await story.build(world);
  await world.pass(15);
  const before = world.pods.map(podKey);
  const stopped = () => before.filter((key) => !world.pods.map(podKey).includes(key)).sort();
  const [preview] = await Promise.all([world.leader.operator.whatIfAdmit('shop'), world.pass(15)]);
  expect(stopped()).toEqual([]);
  expect(preview?.pods[0]?.obstacle ?? '').toMatch(story.obstacle ?? /^$/);
  world.namespace('shop', role, 'admitted');
  await world.pass(90);
  expect(stopped()).toHaveLength(story.stops);
  expect(preview?.victims.map(({ pod }) => pod).sort()).toEqual(stopped());
});

test('the preview of three namespaces comes true in the order of the first hour', async () => {
  const sharing = { reclaim: 'FairShare', afterMs: 2000, minRunMs: 0 } as const;
  const world = await GuestWorld.start({ nodes: [6, 6], roles: {}, config: { sharing } });
  const teams = ['data', 'ml', 'shop'];
  for (const team of teams) {
    world.role(team);
    world.namespace(team, team, 'counted');
    world.protectStateful(team);
  }
  world.run(StatefulSet, 'shop/db', 2);
  await world.deploy('shop/web', 7);
  await world.pass(15);
  world.run(Deployment, 'data/etl', 5);
  await world.pass(15);
  world.run(Deployment, 'ml/train', 5);
  await world.pass(15);
  const before = world.pods.map(podKey);
  const [preview] = await Promise.all([world.leader.operator.whatIfAdmit(...teams), world.pass(5)]);
  for (const team of teams) world.namespace(team, team, 'admitted');
  await world.pass(90);
  const stopped = before.filter((key) => !world.pods.map(podKey).includes(key)).sort();
  const essential = preview?.pods.filter(({ isEssential }) => isEssential) ?? [];
  expect(essential.map(({ namespace }) => namespace)).toEqual(['data', 'shop']);
  expect(stopped).not.toContain(`shop/${essential[1]?.name}`);
  expect(stopped).toEqual(Array.from({ length: 5 }, () => expect.stringContaining('shop/web')));
  expect(preview?.victims.map(({ pod }) => pod).sort()).toEqual(stopped);
});
