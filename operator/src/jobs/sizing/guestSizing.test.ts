import { beforeEach, describe, expect, test } from '@jest/globals';
import { keyOf } from '../../../../common/model/keys.ts';
import { CONFIG_MAPS, NAMESPACES, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { directClient } from '../../../../test/support/fakeApi/directTransport.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { silentLog } from '../../../../test/support/frameworkHarness.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import { namespaceIn, type OwnedShape, ownedPod } from '../../../../test/support/ownedPod.ts';
import { shownJobOf } from '../../tasks/shownJob.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { SIZING_MAPS, sizingMapOf } from './guestRecords.ts';
import { GuestSizing, MAX_GUEST_SERIES } from './guestSizing.ts';
import { createGuestSizingStore } from './guestSizingStore.ts';

const MINUTE = 60_000;
const WEB = 'Deployment/apps/web';

let clock: FakeClock;
let all: OperatorWorld;
let sizing: GuestSizing;
let storeDueMaps: () => Promise<void>;
let saveAtStop: () => Promise<void> | undefined;
let refusedCalls: RegExp | undefined;

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  all.api.create(NAMESPACES, namespaceIn('*'));
  refusedCalls = undefined;
  startLeader();
});

function startLeader(): void {
  sizing = new GuestSizing({
    pods: all.world.pods,
    clock,
    pace: { periodMs: MINUTE, startMs: 0, maxGapMs: MINUTE },
    contextOf: () => ({ periodMs: MINUTE, targets: [] }),
  });
  const kube = directClient(all.api, 'operator', (call) =>
    refusedCalls?.test(call) ? 'forbidden' : undefined,
  );
  const store = createGuestSizingStore({
    guests: sizing,
    kube,
    log: silentLog,
    namespace: 'mezzo',
  });
  saveAtStop = () => store.saveAtStop?.();
  const dueMs = new Map<string, number>();
  for (const watch of store.watches) watch((name) => dueMs.set(name, 0));
  storeDueMaps = async () => {
    for (const [name, atMs] of dueMs) {
      if (atMs > clock.nowMs()) continue;
      const result = await store.reconcile(name);
      if (result.kind === 'requeueAfter') dueMs.set(name, clock.nowMs() + result.delayMs);
      else dueMs.delete(name);
    }
  };
}

const start = (name: string, shape: OwnedShape = {}): TaskView =>
  taskViewOf(all.world.pods.get(keyOf(all.pod(ownedPod(name, shape)))) as Pod);

async function measure(
  tasks: readonly TaskView[],
  periods: number,
  { cpuMillis = 200, pauseMs = MINUTE } = {},
): Promise<void> {
  const used = { uid: '', cpuMillis, memoryBytes: 0 };
  const reading = { isSample: true, isFull: false };
  for (let period = 0; period < periods; period += 1) {
    for (const task of tasks) sizing.record({ task, used, reading, nowMs: clock.nowMs() });
    await storeDueMaps();
    await clock.advance(pauseMs);
  }
}

test('the newest Pod gives the request, until a rollback deletes it', async () => {
  const old = start('web-a');
  await measure([old], 8);
  const smaller = start('web-b', { requests: { cpu: '500m' } });
  await measure([smaller, old], 2);
  expect(sizing.statusOf(WEB)).toMatchObject({
    requested: { cpus: '500m' },
    saves: { cpus: '270m' },
  });
  all.api.delete(PODS, keyOf(smaller.pod), { gracePeriodSeconds: 0 });
  await measure([old], 1);
  expect(sizing.of(WEB)?.requested).toEqual({ cpus: 1000 });
});

test('a suggestion is for the live Pods that have the newest requests', async () => {
  await measure([start('web-a'), start('web-b')], 8);
  start('web-c', { requests: { cpu: '500m' } });
  all.report('web-a', { phase: 'Running' });
  expect([sizing.of(WEB)?.instances, sizing.of(WEB, 'other')]).toEqual([2, undefined]);
  all.report('web-b', { phase: 'Failed' });
  expect(sizing.of(WEB, '*')?.instances).toBe(1);
});

test('a leader that stops stores the samples since its last write', async () => {
  const task = start('web-a');
  await measure([task], 2);
  const used = { uid: '', cpuMillis: 900, memoryBytes: 0 };
  sizing.record({ task, used, reading: { isSample: true, isFull: false }, nowMs: clock.nowMs() });
  await saveAtStop();
  startLeader();
  await measure([task], 1);
  expect(sizing.of(WEB)?.peak).toEqual({ cpus: 900 });
});

test('the Jobs of a CronJob are measured together', async () => {
  await measure([start('a', { owner: 'Job/nightly-29453760' })], 1, { cpuMillis: 900 });
  start('b', { owner: 'Job/nightly-29455200' });
  expect(sizing.of('Job/apps/nightly-29455200')?.peak).toEqual({ cpus: 900 });
});

test('a Spark driver and Pods without a controller get no suggestion', async () => {
  const spark = (part: string) =>
    start(part, { labels: { 'spark-app-selector': 'pi', 'spark-role': part } });
  const tasks = [spark('driver'), spark('executor'), start('bare', { owner: '' })];
  await measure(tasks, 8);
  const owners = [...new Set(tasks.map((task) => shownJobOf(task) ?? ''))];
  expect(owners.map((owner) => sizing.savesOf(owner, '*'))).toEqual([{ cpus: 770 }, {}]);
});

test('at the maximum, a new owner displaces only one that has stopped', async () => {
  const first = start('web-a');
  const others = Array.from({ length: MAX_GUEST_SERIES - 1 }, (_, index) => ({
    ...first,
    pod: { ...first.pod, metadata: { name: 'web-a', namespace: `team-${index}` } },
  }));
  const last = [start('db-0', { owner: 'StatefulSet/db' })];
  const measured = () =>
    [WEB, 'StatefulSet/apps/db'].map((owner) => sizing.of(owner) !== undefined);
  await measure([first, ...others, ...last], 1);
  expect(measured()).toEqual([true, false]);
  // A record has up to 1.5 kB, and a ConfigMap holds 1 MiB.
  for (const name of SIZING_MAPS) expect(sizing.recordsToStore(name).length).toBeLessThan(400);
  await measure(last, 2);
  expect(measured()).toEqual([false, true]);
});

describe('a new leader', () => {
  const sureOf = (cpus: string) => ({ confidence: 'High', suggested: { cpus } });
  let web: TaskView;

  beforeEach(async () => {
    web = start('web-a');
    await measure([web], 8);
  });

  test('continues the measurements, and keeps the peak that it saw before it read them', async () => {
    startLeader();
    await measure([web], 1, { cpuMillis: 400 });
    expect(sizing.statusOf(WEB)).toMatchObject({ ...sureOf('460m'), usual: { cpus: '212m' } });
  });
  test('knows a peak from between two regular writes', async () => {
    await measure([web], 1, { pauseMs: 1 });
    await measure([web], 1, { cpuMillis: 400 });
    startLeader();
    await measure([web], 1);
    expect(sizing.statusOf(WEB)).toMatchObject(sureOf('460m'));
  });
  test('does not take the old Pod of a rollout for a raised request', async () => {
    const smaller = start('web-b', { requests: { cpu: '500m' } });
    await measure([web, smaller], 1);
    startLeader();
    await measure([web], 1);
    expect(sizing.statusOf(WEB)).toMatchObject({
      ...sureOf('230m'),
      requested: { cpus: '500m' },
    });
  });
  test('overwrites nothing while it may not read, and then joins both histories', async () => {
    startLeader();
    refusedCalls = /^get/;
    await measure([web], 3, { cpuMillis: 100 });
    expect(sizing.statusOf(WEB)?.confidence).toBe('Medium');
    refusedCalls = undefined;
    await measure([web], 1, { cpuMillis: 100 });
    expect(sizing.statusOf(WEB)).toMatchObject(sureOf('230m'));
  });
  test('skips damaged lines', async () => {
    const key = { namespace: 'mezzo', name: sizingMapOf('Deployment/apps/web') };
    const { data } = all.api.get(CONFIG_MAPS, key) as { data?: { series: string } };
    all.api.patch(CONFIG_MAPS, key, 'merge', { data: { series: `{\n{"key":1}\n${data?.series}` } });
    startLeader();
    await measure([web], 1);
    expect(sizing.statusOf(WEB)).toMatchObject(sureOf('230m'));
  });
  test('forgets an owner that had no Pods for a whole window', async () => {
    await clock.advance(7 * MINUTE);
    startLeader();
    await measure([web], 1);
    expect(sizing.statusOf(WEB)?.measuredSeconds).toBe(0);
  });
  test('knows the peak of a first run that ended between two regular writes', async () => {
    const run = start('a', { owner: 'Job/nightly' });
    await measure([run], 1, { pauseMs: 1 });
    await measure([run], 1, { cpuMillis: 900 });
    await storeDueMaps();
    startLeader();
    await measure([run], 1);
    expect(sizing.of('Job/apps/nightly')?.peak).toEqual({ cpus: 900 });
  });
  test('counts the time between the runs of a Job', async () => {
    const run = start('a', { owner: 'Job/nightly' });
    for (let leader = 0; leader < 8; leader += 1) {
      startLeader();
      await measure([run], 1);
    }
    expect(sizing.statusOf('Job/apps/nightly')).toMatchObject(sureOf('230m'));
  });
});
