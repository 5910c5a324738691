import { expect, test } from '@jest/globals';
import { NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import { API_VERSION, STAGES } from '../../../common/schema/mezzoKinds.ts';
import { Deployment } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

const NAME = 'stage-preview';

async function withStage(): Promise<GuestWorld> {
  const roles = { dev: {}, web: {} };
  const world = await GuestWorld.start({ nodes: [4], roles, limits: { dev: 1 } });
  const kind = { apiVersion: API_VERSION, kind: STAGES.kind };
  world.make(STAGES, NAME, { role: 'dev', owner: 'ann' }, kind);
  await world.pass(2);
  return world;
}

const label = (world: GuestWorld, value: string | null) =>
  world.api.patch(NAMESPACES, { name: NAME }, 'merge', {
    metadata: { labels: { 'mezzo.dev/admit': value } },
  });

test("a Deployment in a Stage waits at its role's limit, and is told the remedy", async () => {
  const world = await withStage();
  const shop = world.run(Deployment, `${NAME}/shop`, 3);
  await world.untilEvent(() => shop.gated[0], /role dev is at its limit.*raise the Quota/);
  expect(shop.running).toHaveLength(1);
});

test('a Stage from before the upgrade gets the label, and only its new Pods can wait or be evicted', async () => {
  const world = await withStage();
  world.leader.clock.kill();
  label(world, null);
  const shop = await world.deploy(`${NAME}/shop`, 4);
  world.run(Deployment, 'web/urgent', 1, { tier: 'production' });
  world.startOperator();
  await world.pass(60);
  shop.scale(5);
  await world.pass(10);
  expect([shop.running.length, shop.gated.length, shop.created]).toEqual([4, 1, 5]);
});

test("an administrator's value of the label stays", async () => {
  const world = await withStage();
  label(world, 'false');
  await world.pass(70);
  expect(world.get(NAMESPACES, NAME).metadata.labels?.['mezzo.dev/admit']).toBe('false');
});
