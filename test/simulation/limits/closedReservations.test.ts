/** The Reservation of a closed node uses no quota, and returns only as far as the limits have room. */

import { describe, expect, test } from '@jest/globals';
import {
  QUOTAS,
  type QuotaObject,
  RESERVATIONS,
  type ReservationObject,
} from '../../../common/schema/mezzoKinds.ts';
import type { GuestWorld } from '../guests/guestWorld.ts';
import { onNode } from '../jobs.ts';
import {
  type LimitKind,
  PRODUCTION,
  runningCpus,
  setLimit,
  startWithLimit,
  untilCpus,
  untilLeader,
  WEB,
  watchPods,
} from './limitFixtures.ts';

async function cordon(world: GuestWorld, unschedulable: boolean): Promise<void> {
  world.cordon('node-1', unschedulable);
  await world.pass(2);
}

/** All 4 CPUs of the cordoned node-1 are reserved. `away` has started on node-2 meanwhile. */
async function startCordoned(
  kind: LimitKind,
  limit: number,
  away: number,
  plan: object = PRODUCTION,
): Promise<GuestWorld> {
  const world = await startWithLimit(kind, limit, { nodes: [4, 8] });
  world.reserve('kept', { role: WEB, agent: 'node-1', resources: { cpus: 4 } });
  await world.pass(2);
  await cordon(world, true);
  await world.serve('away', WEB, away, { ...plan, spec: onNode('node-2') });
  return world;
}

function statuses({ api }: GuestWorld) {
  const { status } = api.get(RESERVATIONS, { name: 'kept' }) as ReservationObject;
  return {
    reason: status?.conditions?.find(({ type }) => type === 'Ready')?.reason,
    suspended: status?.suspended,
    consumed: ([...api.all(QUOTAS)][0] as QuotaObject).status?.consumed?.['cpus'],
  };
}

const HERE = { ...PRODUCTION, spec: onNode('node-1') };

describe('the Reservation of a reopened node', () => {
  test.each<[LimitKind, string]>([
    ['role', 'the same'],
    ['pool', 'the same'],
    ['parent', 'a new'],
  ])('returns as a %s limit gets room, under %s leader', async (kind, leader) => {
    const world = await startCordoned(kind, 4, 3);
    const seen = watchPods(world);
    if (leader === 'a new') world.leader.clock.kill();
    await cordon(world, false);
    if (leader === 'a new') world.startOperator();
    await untilLeader(world);
    world.service('here', WEB, 4, HERE);
    world.service('stranger', 'batch', 1, HERE);
    await world.pass(20);
    expect(runningCpus(world, 'here')).toEqual(1);
    expect(runningCpus(world, 'stranger')).toEqual(0);
    expect(seen.stopped).toEqual([]);
    expect(statuses(world)).toEqual({
      reason: 'AwaitingQuota',
      suspended: ['node-1'],
      consumed: '4',
    });

    world.editService('away', { instances: 0 });
    await untilCpus(world, 'here', 4);
    await world.pass(2);
    expect(statuses(world)).toEqual({ reason: 'Bound', consumed: '4' });
    expect(seen.peakCpus).toBe(4);
  });

  test('leaves the quota of a successor on another node', async () => {
    const world = await startCordoned('role', 4, 3);
    await cordon(world, false);
    world.editService('away', { template: { resources: { mem: '100Mi' } } });
    const seen = watchPods(world);
    await world.until(() => seen.stopped.length === 3, 200);
    await untilCpus(world, 'away', 3);
  });

  test.each<[LimitKind, number, object]>([
    ['role', 4, {}],
    ['pool', 3, {}],
    ['parent', 4, { gang: { minCount: 2 } }],
  ])('returns for tasks that preempt under a %s limit', async (kind, away, gang) => {
    const world = await startCordoned(kind, 4, away, {});
    await cordon(world, false);
    const seen = watchPods(world);
    world.service('here', WEB, 2, { ...HERE, cpus: 1.5, spec: { ...HERE.spec, ...gang } });
    await untilCpus(world, 'here', 3);
    expect([seen.stopped.length, seen.peakCpus]).toEqual([away - 1, 4]);
  });

  test.each<LimitKind>(['role', 'parent'])(
    'returns past a %s limit for a preemptor',
    async (kind) => {
      const world = await startCordoned(kind, 2, 2, {});
      await cordon(world, false);
      world.service('here', WEB, 1, { ...HERE, cpus: 3 });
      await untilCpus(world, 'here', 3);
      expect(runningCpus(world, 'away')).toBe(1);
    },
  );

  test('is named with its returned part by an over-committed Quota', async () => {
    const world = await startCordoned('role', 4, 3);
    await cordon(world, false);
    world.quota(WEB, { limits: { cpus: 3 }, force: true });
    await world.pass(2);
    expect(JSON.stringify([...world.api.all(QUOTAS)])).toContain('Reservations (kept) keep 1 cpus');
  });

  test('returns in full if an administrator has reserved past the limit', async () => {
    const world = await startCordoned('role', 2, 0);
    await cordon(world, false);
    await world.serve('here', WEB, 4, HERE);
  });
});

describe('a task that tolerates the cordon', () => {
  const tolerates = ['node.kubernetes.io/unschedulable'];
  const TOLERANT = { ...HERE, tolerates };

  test('starts in the reserved room of its role as far as the limit has room', async () => {
    const world = await startCordoned('role', 4, 2);
    world.service('here', WEB, 3, TOLERANT);
    world.service('stranger', 'batch', 1, TOLERANT);
    await world.pass(10);
    expect([runningCpus(world, 'here'), runningCpus(world, 'stranger')]).toEqual([2, 0]);
    setLimit(world, 'role', 6);
    await untilCpus(world, 'here', 3);
    world.editService('away', { instances: 3 });
    await untilCpus(world, 'away', 3);
  });

  test('preempts for the quota of the reserved room', async () => {
    const world = await startCordoned('role', 4, 4, {});
    world.service('here', WEB, 1, { ...TOLERANT, cpus: 2 });
    await untilCpus(world, 'here', 2);
    expect(runningCpus(world, 'away')).toBe(2);
  });

  test('grows in the reserved room by an update', async () => {
    const world = await startCordoned('role', 4, 2);
    await world.serve('here', WEB, 1, TOLERANT);
    const containers = [{ name: 'main', image: 'app:1', resources: { requests: { cpu: '2' } } }];
    world.editService('here', { podTemplate: { spec: { containers } } });
    await untilCpus(world, 'here', 2);
  });

  test('takes no quota while it is too large for the limit', async () => {
    const world = await startCordoned('role', 4, 2);
    world.service('here', WEB, 1, { ...TOLERANT, cpus: 3 });
    await world.pass(5);
    world.editService('away', { instances: 4 });
    await untilCpus(world, 'away', 4);
  });
});
