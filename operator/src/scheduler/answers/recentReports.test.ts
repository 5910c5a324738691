import { expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { NODES } from '../../../../common/schema/kubeKinds.ts';
import { AGENTS } from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import { triggerOnChanges } from '../../offers/triggerOnChanges.ts';
import { recentReport } from './recentReports.ts';

const GROUP: TaskGroup = {
  jobKey: 'Batch/apps/shop',
  jobUid: 'uid',
  role: rolePath('web'),
  tier: 'preemptible',
  priority: 0,
  resources: { cpus: 2000 },
  revocable: {},
  constraints: [],
};

function largeCluster() {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const { allocation } = new ControllersByHand(all, clock).set;
  for (let at = 0; at < 200; at += 1) all.node(`node-${at}`, { cpu: '1' });
  all.make(AGENTS, 'node-0', {});
  const write = (ref: typeof NODES, status: object): unknown =>
    all.api.patch(ref, { name: 'node-0' }, 'merge', { status }, { subresource: 'status' });
  const beat = (afterMs: number, cpuMillis = 0): void => {
    const observedAt = isoTime(clock.nowMs() + afterMs);
    write(AGENTS, { revocable: { cpuMillis, memoryBytes: 0, observedAt } });
  };
  const report = (
    group = GROUP,
    afterMs = 0,
    isNew = false,
    { isOverloaded = false, isRoutine = false } = {},
  ) =>
    recentReport(
      {
        world: all.world,
        snapshot: () => allocation.snapshot(),
        coming: () => [],
        isOverloaded,
        nowMs: clock.nowMs() + afterMs,
      },
      { group, sinceMs: isNew ? clock.nowMs() : 0, preemptions: [], isRoutine },
    );
  beat(0);
  return { all, write, beat, report };
}

test('a report is reused across heartbeats, but only for a limited time', () => {
  const { write, beat, report } = largeCluster();
  const first = report();
  beat(30_000);
  write(NODES, { conditions: [{ type: 'Ready', status: 'True', reason: 'KubeletReady' }] });
  expect(report({ ...GROUP })).toBe(first);
  expect(report(GROUP, 60_000)).not.toBe(first);
});

test('a report follows a change of the job or of the cluster immediately', () => {
  const { all, report } = largeCluster();
  report({ ...GROUP, resources: { cpus: 500 } });
  expect(report().fits).toBe(false);
  all.node('large', { cpu: '2' });
  expect(report().fits).toBe(true);
});

test('a heartbeat starts an allocation cycle only if its estimate is new or late', () => {
  const { all, beat } = largeCluster();
  let cycles = 0;
  triggerOnChanges(all.world, () => (cycles += 1));
  // A new subscriber is told about all existing objects.
  cycles = 0;
  beat(30_000);
  expect(cycles).toBe(0);
  beat(60_000, 500);
  beat(200_000, 500);
  expect(cycles).toBe(2);
});

test('jobs that have only begun to wait share a budget, and keep the reports that they have', () => {
  const { report } = largeCluster();
  const groups = Array.from({ length: 210 }, (_, at) => ({ ...GROUP, jobUid: `uid-${at}` }));
  const explained = (waitedMs: number) =>
    groups.filter((group) => !report(group, waitedMs, true).fits).length;
  expect([0, 1_000, 1_000, 10_000].map(explained)).toEqual([0, 200, 200, 210]);
});

test('refreshes do not delay the first report of a job', () => {
  const { report } = largeCluster();
  for (let turn = 0; turn < 300; turn += 1) report(GROUP, 1_000, true);
  expect(report({ ...GROUP, jobUid: 'new' }, 1_000, true).fits).toBe(false);
});

test('a job that has room is compared with all agents only if it keeps waiting', () => {
  const { report } = largeCluster();
  const small = { ...GROUP, resources: { cpus: 500 } };
  expect([1_000, 2_000].map((waitedMs) => report(small, waitedMs, true).summary)).toEqual([
    'waiting for an offer',
    '200 of 200 agents have room; waiting for an offer',
  ]);
  const constraints = [{ attribute: 'zone', operator: 'In' as const, values: ['none'] }];
  expect(report({ ...small, constraints }, 3_000, true).fits).toBe(false);
});

test('an overloaded operator puts a report off, but only for a limited time', () => {
  const { report } = largeCluster();
  expect([4_000, 5_000].map((ms) => report(GROUP, ms, true, { isOverloaded: true }).fits)).toEqual([
    true,
    false,
  ]);
});

test.each([
  { isOverloaded: true, explainedAtMs: 10_000 },
  { isOverloaded: false, explainedAtMs: 1_000 },
])('only overload delays the report of a replacement: %j', ({ isOverloaded, explainedAtMs }) => {
  const { report } = largeCluster();
  const isExplained = (ms: number) =>
    !report(GROUP, ms, true, { isOverloaded, isRoutine: true }).fits;
  expect([1_000, 9_000, 10_000].find(isExplained)).toBe(explainedAtMs);
});
