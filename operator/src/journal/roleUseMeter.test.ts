import { expect, test } from '@jest/globals';
import { keyOf } from '../../../common/model/keys.ts';
import { type Clock, repeat } from '../../../common/ports/clock.ts';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import { NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { POOLS } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { ended, OperatorWorld, taskPod } from '../../../test/support/operatorWorld.ts';
import { UsageBoard } from '../capacity/usage.ts';
import { RoleUseMeter } from './roleUseMeter.ts';

function startMeter(clock: Clock, ...running: Pod[]) {
  const hours: JournalEntry['details'][] = [];
  const all = new OperatorWorld(new FakeClock());
  all.node('node-1', { cpu: '8', memory: '16Gi' });
  for (const pod of running) all.pod(pod);
  const lease = { untilMs: Number.POSITIVE_INFINITY };
  const store = { isUp: true };
  const usage = new UsageBoard(all.world, clock);
  const meter = new RoleUseMeter({
    clock,
    usage,
    lease: { leadsUntilMonotonicMs: () => lease.untilMs },
    save: () => Promise.resolve(store.isUp),
    scheduler: 'operator-1',
    record: ({ kind, role, details }) => kind === 'use' && hours.push({ role, ...details }),
    world: all.world,
  });
  meter.start();
  return { meter, hours, all, usage, lease, store };
}

test("records each role's allocation and usage every hour, and the partial hour when it stops", async () => {
  const clock = new FakeClock();
  const { meter, hours, all, usage } = startMeter(clock, taskPod({ job: 'old', mem: '2Gi' }));
  const { uid = '' } = all.pod(taskPod({ mem: '2Gi' })).metadata;
  repeat(clock, 50_000, () =>
    usage.report('node-1', [{ uid, cpuMillis: 500, memoryBytes: 2 ** 30 }]),
  );
  await clock.advance(3_600_000);
  const pod = taskPod({ instance: 1 });
  const requests = { cpu: '2', 'nvidia.com/gpu': '2' };
  const containers = [{ name: 'task', image: 'app:1', resources: { requests } }];
  all.pod({ ...pod, spec: { ...pod.spec, containers } });
  await clock.advance(1_800_000);
  meter.stop();
  await clock.advance(7_200_000);
  expect(hours).toMatchObject([
    {
      role: 'web',
      heldCpuHours: 2,
      heldMemoryGibHours: 4,
      usedCpuHours: 0.5,
      usedMemoryGibHours: 1,
      unmeasuredCpuHours: 1,
    },
    { role: 'web', heldCpuHours: 2, heldMemoryGibHours: 2, heldGpuHours: 1, usedCpuHours: 0.25 },
  ]);
});

test.each(['modified', 'deleted'] as const)(
  'records a task between two samples as held and not measured, until its Pod is %s',
  async (kind) => {
    const clock = new FakeClock();
    const { meter, hours, all } = startMeter(clock);
    await clock.advance(70_000);
    const pod = all.pod(taskPod({ cpus: '900m', metadata: { finalizers: [] } }));
    await clock.advance(18_000);
    if (kind === 'deleted') all.api.delete(PODS, keyOf(pod), { gracePeriodSeconds: 0 });
    else all.report(pod.metadata.name, ended(0));
    await clock.advance(600_000);
    meter.stop();
    expect(hours).toMatchObject([{ heldCpuHours: 0.0045, unmeasuredCpuHours: 0.0045 }]);
  },
);

test('a paused process records no time after its lease ran out, because the next leader records that', async () => {
  const world = new FakeClock();
  const clock = world.forProcess();
  const { meter, hours, all, lease } = startMeter(clock);
  all.pod(taskPod({ cpus: '360' }));
  lease.untilMs = clock.monotonicMs() + 10_000;
  const untilMs = clock.nowMs() + 10_000;
  clock.pause();
  await world.advance(7_200_000);
  clock.resume();
  meter.stop();
  expect(hours).toMatchObject([{ heldCpuHours: 1, untilMs }]);
});

test('records every four minutes while the running hour cannot be saved', async () => {
  const clock = new FakeClock();
  const { hours, store } = startMeter(clock, taskPod({ cpus: '60' }));
  store.isUp = false;
  await clock.advance(9 * 60_000);
  store.isUp = true;
  await clock.advance(51 * 60_000);
  expect(hours.map(({ heldCpuHours }) => heldCpuHours)).toEqual([4, 4, 52]);
});

test("splits a task's hours when its node changes its pool, and names no pool without Pools", async () => {
  const clock = new FakeClock();
  const { meter, hours, all } = startMeter(clock, taskPod({}));
  all.make(POOLS, 'gpu', { byLabel: 'model' });
  await clock.advance(4_500_000);
  all.api.patch(NODES, { name: 'node-1' }, 'merge', { metadata: { labels: { model: 'T4' } } });
  await clock.advance(1_800_000);
  meter.stop();
  expect(JSON.stringify(hours[0])).not.toContain('@');
  expect(hours[1]).toMatchObject({
    heldCpuHours: 0.75,
    'heldCpuHours@default': 0.25,
    'heldCpuHours@gpu/T4': 0.5,
  });
});

test('a sample counts only for the time in which the job ran, and an hour ends on the hour', async () => {
  const clock = new FakeClock();
  await clock.advance(3_600_000 - 100_000);
  const { hours, all, usage } = startMeter(clock);
  await clock.advance(50_000);
  const { uid = '' } = all.pod(taskPod({ cpus: '3.6' })).metadata;
  repeat(clock, 5_000, () => usage.report('node-1', [{ uid, cpuMillis: 360, memoryBytes: 0 }]));
  await clock.advance(100_000);
  expect(hours).toMatchObject([{ heldCpuHours: 0.05, usedCpuHours: 0.005 }]);
  expect(Number(hours[0]?.['untilMs']) % 3_600_000).toBe(0);
});
