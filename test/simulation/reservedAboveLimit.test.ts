import { describe, expect, test } from '@jest/globals';
import { QUOTAS, RESERVATIONS, ROLES } from '../../common/schema/mezzoKinds.ts';
import { ExampleWorld } from './exampleWorld.ts';
import { setNodeReady } from './fleet.ts';
import { GuestWorld } from './guests/guestWorld.ts';
import { readCluster } from './model/observed/cluster.ts';
import { Shop } from './shop.ts';

const ABOVE = 'which is above its limit';

/** Role `eng` has a limit of 4 CPUs. Each Reservation is on node-1. */
async function withReservations(reservations: Readonly<Record<string, object>>): Promise<Shop> {
  const shop = new Shop({ instances: 0 });
  for (const name of ['web', 'db']) shop.make(ROLES, `eng.${name}`, { path: `eng/${name}` });
  shop.quota('eng', { limits: { cpus: '4' } });
  await shop.clock.advance(10_000);
  for (const [name, spec] of Object.entries(reservations))
    shop.reserve(name, { role: 'eng', agent: 'node-1', ...spec });
  await shop.clock.advance(20_000);
  return shop;
}

const overCommitted = (world: ExampleWorld) => world.conditionOf(QUOTAS, 'eng', 'OverCommitted');
const cpus = (amount: number) => ({ resources: { cpus: `${amount}` } });

describe('a Reservation above the limit of its role', () => {
  test('is bound, and both objects say that it exceeds the limit', async () => {
    const shop = await withReservations({ large: cpus(6) });
    const sentence =
      'Reservations (large) keep 6 cpus for role eng and its sub-roles, which is above its limit of 4: they stay in effect, but the role gets no further cpus outside them until you raise its Quota or shrink them';
    expect(shop.conditionOf(RESERVATIONS, 'large')).toMatchObject({
      status: 'True',
      reason: 'Bound',
      message: `bound on node-1; ${sentence}`,
    });
    expect(overCommitted(shop)).toMatchObject({
      status: 'True',
      message: `cpus: consumed 6 is 2 above the limit 4; ${sentence}`,
    });
  });

  test.each<[string, (shop: Shop) => unknown]>([
    ['the limit is raised', (shop) => shop.quota('eng', { limits: { cpus: '6' } })],
    ['it is shrunk', (shop) => shop.edit(RESERVATIONS, 'large', cpus(4))],
    [
      'its node is not ready',
      ({ api, clock }) => setNodeReady(api, 'node-1', 'Unknown', clock.nowMs()),
    ],
  ])('is no longer reported when %s', async (_when, change) => {
    const shop = await withReservations({ large: cpus(6) });
    expect(shop.conditionOf(RESERVATIONS, 'large')?.message).toContain(ABOVE);
    change(shop);
    await shop.clock.advance(20_000);
    expect(shop.conditionOf(RESERVATIONS, 'large')?.message).not.toContain(ABOVE);
    expect(overCommitted(shop)?.status).toBe('False');
  });
});

test('Reservations of sub-roles say that they exceed the limit of their parent together', async () => {
  const shop = await withReservations({
    web: { role: 'eng/web', ...cpus(3) },
    db: { role: 'eng/db', ...cpus(2) },
    cache: { role: 'eng/db', resources: { mem: '1Gi' } },
  });
  const sentence = `Reservations (db, web) keep 5 cpus for role eng and its sub-roles, ${ABOVE} of 4`;
  for (const condition of [
    shop.conditionOf(RESERVATIONS, 'web'),
    shop.conditionOf(RESERVATIONS, 'db'),
    overCommitted(shop),
  ])
    expect(condition?.message).toContain(sentence);
  expect(shop.conditionOf(RESERVATIONS, 'cache')?.message).toBe('bound on node-1');
});

describe("a sub-role's Reservation that takes its parent above the limit", () => {
  test.each([
    { reserved: 5, ownLimit: 8, effect: 'is above its limit of 4' },
    { reserved: 5, ownLimit: 2, effect: 'is above its limit of 4' },
    { reserved: 3, ownLimit: 8, effect: 'counts as consumed even when idle' },
  ])(
    'is named by the Quota and by a waiting job ($reserved CPUs; its own role may have $ownLimit)',
    async ({ reserved, ownLimit, effect }) => {
      const roles = { eng: {}, 'eng/web': {}, 'eng/db': {} };
      const world = await GuestWorld.start({ nodes: [16], roles });
      world.quota('eng', { limits: { cpus: 4 } });
      world.quota('eng/web', { limits: { cpus: ownLimit }, force: true });
      await world.serve('old', 'eng/web', 1, { cpus: 2 });
      world.reserve('disks', { role: 'eng/db', agent: 'node-1', ...cpus(reserved) });
      await world.pass(5);
      world.service('new', 'eng/web', 1);
      await world.pass(20);
      const sentence = `Reservations (disks) keep ${reserved} cpus for role eng and its sub-roles, which ${effect}`;
      expect(overCommitted(world)?.message).toContain(sentence);
      expect(world.why('new')).toContain(sentence);
    },
  );
});

test('tasks wait for the reserved room of a stopping task, although unreserved room is free', async () => {
  const world = await GuestWorld.start({ nodes: [4], limits: { web: 2 } });
  world.reserve('web', { role: 'web', agent: 'node-1', ...cpus(2) });
  await world.pass(5);
  await world.serve('low', 'web', 1, { cpus: 2, stopSeconds: 5 });
  world.service('high', 'web', 2, { priority: 5 });
  await world.pass(20);
  const high = { task: { job: 'high' }, reserved: { cpus: 1000 } };
  expect(readCluster(world.api).pods).toMatchObject([high, high]);
});
