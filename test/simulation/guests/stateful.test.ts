import { expect, test } from '@jest/globals';
import { NAMESPACES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { keyOf } from '../jobs.ts';
import { Deployment, StatefulSet } from './controllers.ts';
import type { GuestPlan } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const sharing = { reclaim: 'FairShare', afterMs: 2000, minRunMs: 0 } as const;
const uidsOf = ({ running }: StatefulSet) => running.map(({ metadata }) => metadata.uid);

interface Case {
  /** Whether the database starts before Mezzo admits its namespace, after that, or once it is protected. */
  readonly starts: 'counted' | 'admitted' | 'protected';
  readonly role?: object;
  readonly plan?: GuestPlan;
}

/** Role `web` fills four CPUs: three with a database, which is above its share, and one with an app. */
async function fullCluster({ starts, role = {}, plan }: Case) {
  const world = await GuestWorld.start({
    nodes: [4],
    roles: { web: role, batch: {} },
    config: { sharing },
  });
  const labels = { 'mezzo.dev/admit': 'true', 'mezzo.dev/protect-stateful': 'true' };
  const protect = () =>
    world.api.patch(NAMESPACES, { name: 'web' }, 'merge', { metadata: { labels } });
  if (starts === 'protected') protect();
  else world.namespace('web', 'web', starts);
  const app = await world.deploy('web/app', 1);
  const db = world.run(StatefulSet, 'web/db', 3, plan);
  await world.until(() => db.running.length === 3, 60);
  protect();
  return { world, app, db };
}

test.each<Case>([
  { starts: 'counted' },
  { starts: 'admitted' },
  { starts: 'protected' },
  { starts: 'protected', role: { tiers: ['preemptible'] } },
])('a protected database stays, and gets its room back when it is recreated: %j', async (given) => {
  const { world, app, db } = await fullCluster(given);
  const before = uidsOf(db);
  const rival = world.run(Deployment, 'batch/rival', 4);
  await world.pass(60);
  expect([uidsOf(db), app.running.length, rival.running.length]).toEqual([before, 0, 1]);

  world.api.delete(PODS, keyOf(db.running[2] as Pod));
  await world.until(() => db.running.length === 3 && !uidsOf(db).includes(before[2]), 60);
  const recreated = uidsOf(db);
  world.run(Deployment, 'web/urgent', 4, { tier: 'production', priority: 9 });
  await world.pass(60);
  expect(uidsOf(db)).toEqual(recreated);
});

test('a StatefulSet that names the tier preemptible is reclaimed', async () => {
  const { world } = await fullCluster({ starts: 'counted', plan: { tier: 'preemptible' } });
  const rival = world.run(Deployment, 'batch/rival', 4);
  await world.pass(60);
  expect(rival.running).toHaveLength(2);
});

test('a protected database takes no more than the share of its role from others', async () => {
  const { world } = await fullCluster({ starts: 'protected' });
  const rival = world.run(Deployment, 'batch/rival', 1);
  await world.until(() => rival.running.length === 1, 60);
  const second = world.run(StatefulSet, 'web/second', 1);
  await world.pass(60);
  expect([second.running.length, rival.running.length]).toEqual([0, 1]);
});

test('a protected database that grows past a limit is not evicted', async () => {
  const { world, app, db } = await fullCluster({ starts: 'counted' });
  app.scale(0);
  const before = uidsOf(db);
  world.quota('web', { limits: { cpus: 3 }, force: true });
  await world.pass(10);
  const pod = db.running[0] as Pod;
  const containers = [{ ...pod.spec.containers[0], resources: { requests: { cpu: '2' } } }];
  world.api.patch(PODS, keyOf(pod), 'merge', { spec: { containers } }, { subresource: 'resize' });
  await world.pass(60);
  expect(uidsOf(db)).toEqual(before);
});
