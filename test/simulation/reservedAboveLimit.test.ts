import { describe, expect, test } from '@jest/globals';
import { NODES } from '../../common/schema/kubeKinds.ts';
import {
  QUOTAS,
  type QuotaObject,
  RESERVATIONS,
  type ReservationObject,
  ROLES,
} from '../../common/schema/mezzoKinds.ts';
import { Shop } from './shop.ts';
import { Stage } from './stage.ts';
import type { Change } from './untidy/changes.ts';
import { readCluster } from './untidy/cluster.ts';

const ABOVE = 'which is above its limit';

/** Role `eng` has a limit of 4 CPUs. Each Reservation is on node-1. */
async function withReservations(reservations: Readonly<Record<string, object>>): Promise<Shop> {
  const shop = new Shop({ instances: 0 });
  for (const name of ['web', 'db']) shop.all.make(ROLES, `eng.${name}`, { path: `eng/${name}` });
  shop.all.make(QUOTAS, 'eng', { role: 'eng', limits: { cpus: '4' } });
  await shop.clock.advance(10_000);
  for (const [name, spec] of Object.entries(reservations))
    shop.all.make(RESERVATIONS, name, { role: 'eng', agent: 'node-1', ...spec });
  await shop.clock.advance(20_000);
  return shop;
}

const ready = (shop: Shop, name: string) =>
  (shop.all.api.get(RESERVATIONS, { name }) as ReservationObject).status?.conditions?.find(
    ({ type }) => type === 'Ready',
  );
const overCommitted = (shop: Shop) =>
  (shop.all.api.get(QUOTAS, { name: 'eng' }) as QuotaObject).status?.conditions?.find(
    ({ type }) => type === 'OverCommitted',
  );
const cpus = (amount: number) => ({ resources: { cpus: `${amount}` } });

describe('a Reservation above the limit of its role', () => {
  test('is bound, and both objects say that it exceeds the limit', async () => {
    const shop = await withReservations({ large: cpus(6) });
    const sentence =
      'Reservations (large) keep 6 cpus for role eng and its sub-roles, which is above its limit of 4: they stay in effect, but the role gets no further cpus outside them until you raise its Quota or shrink them';
    expect(ready(shop, 'large')).toMatchObject({
      status: 'True',
      reason: 'Bound',
      message: `bound on node-1; ${sentence}`,
    });
    expect(overCommitted(shop)).toMatchObject({
      status: 'True',
      message: `cpus: consumed 6 is 2 above the limit 4; ${sentence}`,
    });
  });

  test.each([
    {
      when: 'the limit is raised',
      change: ({ all }: Shop) =>
        all.api.patch(QUOTAS, { name: 'eng' }, 'merge', { spec: { limits: { cpus: '6' } } }),
    },
    {
      when: 'it is shrunk',
      change: ({ all }: Shop) =>
        all.api.patch(RESERVATIONS, { name: 'large' }, 'merge', { spec: cpus(4) }),
    },
    {
      when: 'its node is not ready',
      change: ({ all }: Shop) => {
        const status = { conditions: [{ type: 'Ready', status: 'Unknown' }] };
        all.api.patch(NODES, { name: 'node-1' }, 'merge', { status }, { subresource: 'status' });
      },
    },
  ])('is no longer reported when $when', async ({ change }) => {
    const shop = await withReservations({ large: cpus(6) });
    expect(ready(shop, 'large')?.message).toContain(ABOVE);
    change(shop);
    await shop.clock.advance(20_000);
    expect(ready(shop, 'large')?.message).not.toContain(ABOVE);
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
  for (const condition of [ready(shop, 'web'), ready(shop, 'db'), overCommitted(shop)])
    expect(condition?.message).toContain(sentence);
  expect(ready(shop, 'cache')?.message).toBe('bound on node-1');
});

describe("a sub-role's Reservation that takes its parent above the limit", () => {
  const create = (of: 'role' | 'quota' | 'reservation', name: string, spec: object): Change => ({
    kind: 'create',
    of,
    name,
    spec,
  });

  test.each([
    { reserved: 5, ownLimit: 8, effect: 'is above its limit of 4' },
    { reserved: 5, ownLimit: 2, effect: 'is above its limit of 4' },
    { reserved: 3, ownLimit: 8, effect: 'counts as consumed even when idle' },
  ])(
    'is named by the Quota and by a waiting job ($reserved CPUs; its own role may have $ownLimit)',
    async ({ reserved, ownLimit, effect }) => {
      const stage = new Stage({ seed: 'parent' });
      stage.apply([
        { kind: 'node', name: 'node-1', cpus: 16 },
        ...['eng', 'eng/web', 'eng/db'].map((path) =>
          create('role', path.replace('/', '.'), { path }),
        ),
        create('quota', 'eng', { role: 'eng', limits: { cpus: 4 } }),
        create('quota', 'eng.web', { role: 'eng/web', limits: { cpus: ownLimit }, force: true }),
        { kind: 'job', name: 'old', role: 'eng/web', cpus: 2, instances: 1 },
      ]);
      await stage.clock.advance(5000);
      stage.apply([
        create('reservation', 'disks', { role: 'eng/db', agent: 'node-1', ...cpus(reserved) }),
      ]);
      await stage.clock.advance(5000);
      stage.apply([{ kind: 'job', name: 'new', role: 'eng/web', cpus: 1, instances: 1 }]);
      await stage.clock.advance(20_000);
      const sentence = `Reservations (disks) keep ${reserved} cpus for role eng and its sub-roles, which ${effect}`;
      const { status } = stage.api.get(QUOTAS, { name: 'eng' }) as QuotaObject;
      const waiting = readCluster(stage.api).jobs.find(({ name }) => name === 'new');
      expect({
        quota: status?.conditions?.find(({ type }) => type === 'OverCommitted')?.message,
        job: waiting?.status.pending?.summary,
      }).toEqual({
        quota: expect.stringContaining(sentence),
        job: expect.stringContaining(sentence),
      });
      expect(stage.close([]).violations).toEqual([]);
    },
  );
});

test('tasks wait for the reserved room of a stopping task, although unreserved room is free', async () => {
  const stage = new Stage({ seed: 'reserved' });
  const ofEng = (of: 'quota' | 'reservation', spec: object) =>
    ({ kind: 'create', of, name: 'eng', spec: { role: 'eng', ...spec } }) as const;
  stage.apply([
    { kind: 'node', name: 'node-1', cpus: 4 },
    { kind: 'create', of: 'role', name: 'eng', spec: { path: 'eng' } },
    ofEng('quota', { limits: { cpus: 2 } }),
    ofEng('reservation', { agent: 'node-1', ...cpus(2) }),
  ]);
  await stage.clock.advance(5000);
  stage.apply([{ kind: 'job', name: 'low', role: 'eng', cpus: 2, instances: 1, stopSeconds: 5 }]);
  await stage.clock.advance(5000);
  stage.apply([{ kind: 'job', name: 'high', role: 'eng', cpus: 1, instances: 2, priority: 5 }]);
  await stage.clock.advance(20_000);
  const high = { task: { job: 'high' }, reserved: { cpus: 1000 } };
  expect(readCluster(stage.api).pods).toMatchObject([high, high]);
  expect(stage.close([]).violations).toEqual([]);
});
