import { beforeEach, expect, test } from '@jest/globals';
import { keyOf } from '../../../../common/model/keys.ts';
import { NAMESPACES, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import { namespaceIn, type OwnedShape, ownedPod } from '../../../../test/support/ownedPod.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { GuestSizing, MAX_GUEST_SERIES } from './guestSizing.ts';

const MINUTE = 60_000;

let clock: FakeClock;
let all: OperatorWorld;
let sizing: GuestSizing;

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  all.api.create(NAMESPACES, namespaceIn('*'));
  sizing = new GuestSizing(all.world.pods, clock, {
    periodMs: MINUTE,
    startMs: 0,
    maxGapMs: MINUTE,
  });
});

const start = (name: string, shape: OwnedShape = {}): TaskView =>
  taskViewOf(all.world.pods.get(keyOf(all.pod(ownedPod(name, shape)))) as Pod);

async function measure(
  tasks: readonly TaskView[],
  periods: number,
  cpuMillis = 200,
): Promise<void> {
  const used = { uid: '', cpuMillis, memoryBytes: 0 };
  const reading = { isSample: true, isFull: false };
  for (let period = 0; period < periods; period += 1) {
    for (const task of tasks) sizing.record({ task, used, reading, nowMs: clock.nowMs() });
    await clock.advance(MINUTE);
  }
}

test('the newest Pod gives the request, until a rollback deletes it', async () => {
  const old = start('web-a');
  await measure([old], 8);
  const smaller = start('web-b', { requests: { cpu: '500m' } });
  await measure([smaller, old], 2);
  expect(sizing.statusOf([old, smaller])).toMatchObject({
    requested: { cpus: '500m' },
    saves: { cpus: '270m' },
  });
  all.api.delete(PODS, keyOf(smaller.pod), { gracePeriodSeconds: 0 });
  await measure([old], 1);
  expect(sizing.of([old])?.requested).toEqual({ cpus: 1000 });
});

test('the Jobs of a CronJob are measured together', async () => {
  await measure([start('a', { owner: 'Job/nightly-29453760' })], 1, 900);
  const next = start('b', { owner: 'Job/nightly-29455200' });
  expect(sizing.of([next])?.peak).toEqual({ cpus: 900 });
});

test('a Spark driver and Pods without a controller get no suggestion', async () => {
  const spark = (part: string) =>
    start(part, { labels: { 'spark-app-selector': 'pi', 'spark-role': part } });
  const tasks = [spark('driver'), spark('executor'), start('bare', { owner: '' })];
  await measure(tasks, 8);
  expect(tasks.map((task) => sizing.savesOf(task))).toEqual([{}, { cpus: 770 }, {}]);
});

test('at the maximum, a new owner displaces only one that has stopped', async () => {
  const first = start('web-a');
  const others = Array.from({ length: MAX_GUEST_SERIES }, (_, index) => ({
    ...first,
    pod: { ...first.pod, metadata: { name: 'web-a', namespace: `team-${index}` } },
  }));
  const last = others.slice(-1);
  const measured = () => [[first], last].map((tasks) => sizing.of(tasks) !== undefined);
  await measure([first, ...others], 1);
  expect(measured()).toEqual([true, false]);
  await measure(last, 2);
  expect(measured()).toEqual([false, true]);
});
