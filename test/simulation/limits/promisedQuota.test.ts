/**
 * Quota that is promised to one job goes to no other work of equal rank, whatever starts that work.
 *
 * In every row the service `other` runs with 1 CPU, and the service `first` is promised 2. A rival
 * then asks for 1 more. It must wait under a limit of 3, and it fits under a limit of 4.
 */

import { describe, expect, test } from '@jest/globals';
import { keyOf } from '../../../common/model/keys.ts';
import { NODES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { QUOTAS, type QuotaObject } from '../../../common/schema/mezzoKinds.ts';
import { evictPod } from '../../support/fakeApi/podSubresources.ts';
import { onNode } from '../jobs.ts';
import {
  type LimitKind,
  PRODUCTION,
  runningCpus,
  SIBLING,
  setCpus,
  setLimit,
  startWithLimit,
  untilCpus,
  untilLeader,
  WEB,
  watchPods,
} from './limitFixtures.ts';
import { PROMISES, type QuotaPromise } from './promises.ts';
import { RIVALS, type Rival } from './rivals.ts';

interface Row {
  /** Under the limit of a parent, the rival and `other` are in a sibling role. */
  readonly limit: LimitKind;
  readonly promise: keyof typeof PROMISES;
  readonly rival: keyof typeof RIVALS;
}

interface Setting {
  readonly limitCpus: number;
  /** If true, the leader is killed just before the rival arrives. */
  readonly changesLeader?: boolean;
  /** If true, node-1 is reserved for the role of `first`, and the victim has that role too. */
  readonly isReserved?: boolean;
}

const ROW = '$limit limit, $promise against $rival';
const MOVES = { move: true, sharing: { reclaim: 'Never', afterMs: 2000, minRunMs: 0 } } as const;
/** Covers a framework's default filter of 5 s, and the start of a Pod. */
const START_SECONDS = 8;

/** Makes the promise, and starts the rival while the promise is open. */
async function startContest(row: Row, { limitCpus, changesLeader, isReserved }: Setting) {
  const config = row.promise === 'move' ? MOVES : {};
  const world = await startWithLimit(row.limit, limitCpus, { nodes: [2, 16], config });
  const rivalRole = row.limit === 'parent' ? SIBLING : WEB;
  await world.serve('other', rivalRole, 1, { ...PRODUCTION, spec: onNode('node-2') });
  if (isReserved) {
    world.reserve('kept', { role: WEB, agent: 'node-1', resources: { cpus: 2 } });
    await world.pass(2);
  }
  const seen = watchPods(world);
  const promise: QuotaPromise = PROMISES[row.promise];
  const stopSeconds = changesLeader ? 24 : 12;
  await promise.open(world, { stopSeconds, victimRole: isReserved ? WEB : 'batch' });
  await world.pass(2);
  if (changesLeader) {
    world.replaceLeader();
  }
  const rival: Rival = await RIVALS[row.rival](world, rivalRole);
  await untilLeader(world);
  await world.pass(START_SECONDS);

  const outcome = () => ({
    firstCpus: runningCpus(world, 'first'),
    rivalHasCpu: rival.hasCpu(),
    failures: rival.failures?.() ?? [],
    peakCpus: seen.peakCpus,
    stopped: seen.stopped.toSorted(),
  });
  const usePromise = async () => {
    promise.claim?.(world);
    await world.clock.runUntil(() => runningCpus(world, 'first') === 2, 45_000);
    await world.pass(2);
  };
  return { world, rival, outcome, usePromise };
}

/** Returns the Pods that must stop. `other` stops only for the given rival. */
const dueStops = ({ promise, rival }: Row, stopsOther: Row['rival']) =>
  [...PROMISES[promise].stops, ...(rival === stopsOther ? ['other'] : [])].toSorted();

async function expectRivalWaits(row: Row, setting: Partial<Setting> = {}): Promise<void> {
  const { world, rival, outcome, usePromise } = await startContest(row, {
    limitCpus: 3,
    ...setting,
  });
  await usePromise();
  const kept = { firstCpus: 2, failures: [] };
  expect(outcome()).toEqual({
    ...kept,
    rivalHasCpu: false,
    peakCpus: 3,
    stopped: dueStops(row, 'resize'),
  });

  setLimit(world, row.limit, 4);
  if (rival.retry) {
    await untilCpus(world, 'other', 1);
    await world.pass(1);
    rival.retry();
    await world.pass(START_SECONDS);
  }
  await world.until(rival.hasCpu, 15);
  expect(outcome()).toMatchObject(kept);
}

async function expectRivalFits(row: Row, setting: Partial<Setting> = {}): Promise<void> {
  const { outcome, usePromise } = await startContest(row, { limitCpus: 4, ...setting });
  expect(outcome().firstCpus).toBeLessThan(2);
  expect(outcome()).toMatchObject({ rivalHasCpu: true });
  await usePromise();
  expect(outcome()).toMatchObject({
    firstCpus: 2,
    rivalHasCpu: true,
    failures: [],
    stopped: dueStops(row, 'update'),
  });
}

const ALL_COMBINATIONS: readonly Row[] = (['role', 'tier', 'pool'] as const)
  .flatMap((limit) =>
    (['growth', 'preemption', 'rollback'] as const).flatMap((promise) =>
      (['job', 'Deployment', 'update', 'framework', 'other scheduler'] as const).map((rival) => ({
        limit,
        promise,
        rival,
      })),
    ),
  )
  .filter(({ limit, rival }) => limit !== 'pool' || rival !== 'other scheduler');

describe('a rival waits until the limit is raised', () => {
  test.each<Row>([
    ...ALL_COMBINATIONS,
    { limit: 'parent', promise: 'growth', rival: 'Deployment' },
    { limit: 'parent', promise: 'growth', rival: 'gang' },
    { limit: 'parent', promise: 'preemption', rival: 'framework' },
    { limit: 'parent', promise: 'preemption', rival: 'resize' },
    { limit: 'parent', promise: 'rollback', rival: 'job' },
    { limit: 'role', promise: 'preempting growth', rival: 'job' },
    { limit: 'role', promise: 'preempting growth', rival: 'update' },
    { limit: 'tier', promise: 'preempting growth', rival: 'Deployment' },
    { limit: 'pool', promise: 'preempting growth', rival: 'framework' },
    { limit: 'parent', promise: 'preempting growth', rival: 'update' },
    { limit: 'role', promise: 'gang', rival: 'framework' },
    { limit: 'tier', promise: 'gang', rival: 'update' },
    { limit: 'pool', promise: 'gang', rival: 'gang' },
    { limit: 'parent', promise: 'gang', rival: 'other scheduler' },
    { limit: 'role', promise: 'move', rival: 'update' },
    { limit: 'tier', promise: 'move', rival: 'job' },
    { limit: 'pool', promise: 'move', rival: 'Deployment' },
    { limit: 'parent', promise: 'move', rival: 'framework' },
    { limit: 'role', promise: 'preemption', rival: 'gang' },
    { limit: 'tier', promise: 'rollback', rival: 'gang' },
    { limit: 'role', promise: 'rollback', rival: 'resize' },
    { limit: 'tier', promise: 'growth', rival: 'resize' },
    { limit: 'pool', promise: 'gang', rival: 'resize' },
    { limit: 'pool', promise: 'growth', rival: 'Reservation' },
    { limit: 'pool', promise: 'preemption', rival: 'Reservation' },
  ])(ROW, (row) => expectRivalWaits(row));
});

describe('a rival waits under a new leader', () => {
  test.each<Row>([
    { limit: 'role', promise: 'growth', rival: 'job' },
    { limit: 'tier', promise: 'preemption', rival: 'Deployment' },
    { limit: 'pool', promise: 'rollback', rival: 'update' },
    { limit: 'parent', promise: 'preemption', rival: 'framework' },
    { limit: 'role', promise: 'gang', rival: 'other scheduler' },
    { limit: 'parent', promise: 'move', rival: 'gang' },
    { limit: 'pool', promise: 'preempting growth', rival: 'job' },
  ])(ROW, (row) => expectRivalWaits(row, { changesLeader: true }));
});

describe('a rival that fits starts while the promise is open', () => {
  test.each<Row>([
    { limit: 'role', promise: 'growth', rival: 'framework' },
    { limit: 'tier', promise: 'growth', rival: 'update' },
    { limit: 'parent', promise: 'growth', rival: 'resize' },
    { limit: 'role', promise: 'preemption', rival: 'other scheduler' },
    { limit: 'tier', promise: 'preemption', rival: 'framework' },
    { limit: 'pool', promise: 'preemption', rival: 'Reservation' },
    { limit: 'role', promise: 'growth', rival: 'Reservation' },
    { limit: 'tier', promise: 'rollback', rival: 'job' },
    { limit: 'pool', promise: 'rollback', rival: 'framework' },
    { limit: 'pool', promise: 'preempting growth', rival: 'update' },
    { limit: 'parent', promise: 'gang', rival: 'Deployment' },
    { limit: 'role', promise: 'move', rival: 'gang' },
  ])(ROW, (row) => expectRivalFits(row));
});

describe("a Quota's headroom, by which the chart refuses resizes, leaves out the promise", () => {
  test.each<Row>([
    { limit: 'role', promise: 'rollback', rival: 'job' },
    { limit: 'tier', promise: 'preemption', rival: 'job' },
    { limit: 'pool', promise: 'rollback', rival: 'job' },
  ])('$limit limit, $promise', async (row) => {
    const { world } = await startContest(row, { limitCpus: 3 });
    const { status } = [...world.api.all(QUOTAS)][0] as QuotaObject;
    expect((status?.tiers?.[0] ?? status?.pools?.[0] ?? status)?.headroom).toEqual({ cpus: '0' });
  });
});

describe('a promise inside a Reservation', () => {
  test.each<Row>([
    { limit: 'role', promise: 'growth', rival: 'framework' },
    { limit: 'pool', promise: 'preemption', rival: 'job' },
    { limit: 'parent', promise: 'gang', rival: 'update' },
  ])(`blocks no rival: ${ROW}`, (row) => expectRivalFits(row, { isReserved: true }));

  test.each<Row>([
    { limit: 'role', promise: 'preemption', rival: 'job' },
    { limit: 'parent', promise: 'growth', rival: 'job' },
  ])(`is kept although the Reservation exceeds the limit: ${ROW}`, async (row) => {
    const { outcome, usePromise } = await startContest(row, { limitCpus: 1, isReserved: true });
    await usePromise();
    expect(outcome()).toMatchObject({
      firstCpus: 2,
      rivalHasCpu: false,
      stopped: PROMISES[row.promise].stops,
    });
  });
});

// An administrator may reserve past the limit of a role: docs/concepts/reservations.md.
describe('a new Reservation takes effect only after the promised task has started', () => {
  test.each<Row>([
    { limit: 'role', promise: 'preemption', rival: 'Reservation' },
    { limit: 'role', promise: 'rollback', rival: 'Reservation' },
    { limit: 'parent', promise: 'growth', rival: 'Reservation' },
  ])(ROW, async (row) => {
    const { world, rival, outcome, usePromise } = await startContest(row, { limitCpus: 3 });
    expect(outcome().rivalHasCpu).toBe(false);
    await usePromise();
    expect(outcome()).toMatchObject({ firstCpus: 2, stopped: PROMISES[row.promise].stops });
    await world.until(rival.hasCpu, 15);
  });
});

const NAMES = ['cart', 'shop'];

describe.each(['role', 'tier', 'pool'] as const)(
  'a %s limit lets only one of two services grow',
  (limit) => {
    test.each([
      { when: 'they are edited in turn', apartSeconds: 10, stopSeconds: 0, limitBefore: 3 },
      { when: 'they are edited together', apartSeconds: 0, stopSeconds: 0, limitBefore: 3 },
      {
        when: 'they are edited together and stop slowly',
        apartSeconds: 0,
        stopSeconds: 5,
        limitBefore: 3,
      },
      { when: 'both wait for it', apartSeconds: 7, stopSeconds: 0, limitBefore: 2 },
      { when: 'both wait for it and stop slowly', apartSeconds: 7, stopSeconds: 5, limitBefore: 2 },
    ])('if $when', async ({ apartSeconds, stopSeconds, limitBefore }) => {
      const world = await startWithLimit(limit, limitBefore, { nodes: [16] });
      // The second update decides while the first one's call to the API server is in flight.
      world.network.delayMs = 10;
      for (const name of NAMES) world.service(name, WEB, 1, { ...PRODUCTION, stopSeconds });
      await world.pass(10.3);
      const seen = watchPods(world);
      const sizes = () =>
        NAMES.map((name) => runningCpus(world, name)).toSorted((left, right) => left - right);

      setCpus(world, 'cart', 2);
      if (apartSeconds > 0) await world.pass(apartSeconds);
      setCpus(world, 'shop', 2);
      await world.pass(5);
      setLimit(world, limit, 3);
      await world.until(() => sizes().includes(2), 60);
      await world.pass(5);
      expect({ sizes: sizes(), peakCpus: seen.peakCpus, stops: seen.stopped.length }).toEqual({
        sizes: [1, 2],
        peakCpus: 3,
        stops: 1,
      });

      setLimit(world, limit, 4);
      await world.until(() => sizes().every((cpus) => cpus === 2), 60);
      expect(seen.stopped.toSorted()).toEqual(NAMES);
    });
  },
);

describe('quota that a drained instance keeps', () => {
  /** Instance 0 of `shop` waits for quota. Then instance 1 is evicted from a closed node. */
  async function drainBesideWaitingSibling() {
    const world = await startWithLimit('role', 2, { nodes: [1, 1] });
    await world.serve('shop', WEB, 2);
    const [first, second] = world.runningTasks('shop').toSorted(byName) as [Pod, Pod];
    await world.serve('urgent', WEB, 1, { priority: 1, spec: onNode(first.spec.nodeName ?? '') });
    world.apply({ kind: 'node', name: 'node-3', cpus: 4 });
    world.api.patch(NODES, { name: second.spec.nodeName ?? '' }, 'merge', CORDON);
    evictPod(world.api, keyOf(second), { by: 'drain' });
    await world.until(() => world.runningTasks('shop').some(isOnNewNode));
    return { world, drained: second.metadata.name };
  }
  const CORDON = { spec: { unschedulable: true } };
  const byName = (left: Pod, right: Pod) => left.metadata.name.localeCompare(right.metadata.name);
  const isOnNewNode = ({ spec }: Pod) => spec.nodeName === 'node-3';

  test('goes to that instance, and so is not promised and used at once', async () => {
    const { world, drained } = await drainBesideWaitingSibling();
    expect(world.runningTasks('shop').map(({ metadata }) => metadata.name)).toEqual([drained]);
  });

  test('delays its sibling only until the limit is raised', async () => {
    const { world } = await drainBesideWaitingSibling();
    setLimit(world, 'role', 3);
    await world.until(() => runningCpus(world, 'shop') === 2, 5);
  });
});
