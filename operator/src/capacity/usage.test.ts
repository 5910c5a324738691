import { beforeEach, expect, jest, test } from '@jest/globals';
import type { PodUsage } from '../../../common/model/podUsage.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { OperatorWorld, taskPod } from '../../../test/support/operatorWorld.ts';
import { taskTableOf } from './taskTable.ts';
import { UsageBoard } from './usage.ts';

let clock: FakeClock;
let all: OperatorWorld;
let board: UsageBoard;
let heard: UsageBoard['report'];
beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  heard = jest.fn();
  board = new UsageBoard(all.world, clock, heard);
  for (const name of ['node-1', 'node-2']) all.node(name, { cpu: '4', memory: '4Ki' });
  for (const job of 'ab') all.pod(taskPod({ job }));
  all.pod(taskPod({ job: 'far', agent: 'node-2' }));
});
const uidOf = (job: string): string =>
  all.world.pods.get({ namespace: 'apps', name: `${job}-0-0` })?.metadata.uid ?? '';
const pod = (job: string, cpuMillis: number): PodUsage => ({
  uid: uidOf(job),
  cpuMillis,
  memoryBytes: 1024,
});
const usedBy = (job: string) => board.usedBy(uidOf(job));

test("a node's latest report replaces its previous report", () => {
  board.report('node-1', [pod('a', 100), pod('b', 50)]);
  board.report('node-1', [pod('a', 200)]);
  expect(usedBy('a')).toEqual({ cpus: 200, mem: 1024 });
  expect(usedBy('b')).toBeUndefined();
});
test('usage is undefined for an unmeasured Pod and empty for a Pod measured at zero', () => {
  board.report('node-1', [{ uid: uidOf('a'), cpuMillis: 0, memoryBytes: 0 }]);
  expect(usedBy('a')).toEqual({});
  expect(usedBy('b')).toBeUndefined();
});
test('a measurement expires after a minute', async () => {
  board.report('node-1', [pod('a', 100)]);
  await clock.advance(60_000);
  expect(usedBy('a')).toBeDefined();
  await clock.advance(1);
  expect(usedBy('a')).toBeUndefined();
});
test('the usage of each node leaves the sums a minute after its own report', async () => {
  const usedAfter = async (ms: number) => {
    await clock.advance(ms);
    return board.sums().roles.of('web').used?.['cpus'];
  };
  board.report('node-1', [pod('a', 100)]);
  expect(await usedAfter(30_000)).toBe(100);
  board.report('node-2', [pod('far', 20)]);
  expect([await usedAfter(0), await usedAfter(30_001), await usedAfter(30_000)]).toEqual([
    120,
    20,
    undefined,
  ]);
  expect(board.ageMs('node-1')).toBe(90_001);
});
test('usage follows a Pod whose position in the report changes', () => {
  board.report('node-1', [pod('a', 100), pod('b', 50)]);
  board.report('node-1', [pod('b', 60), pod('a', 110)]);
  board.report('node-1', [pod('b', 70), pod('a', 120)]);
  expect(usedBy('a')).toMatchObject({ cpus: 120 });
});
test('a node cannot change the usage of a Pod on another node', () => {
  board.report('node-1', [pod('a', 100)]);
  board.report('node-2', [pod('a', 300)]);
  board.report('node-2', []);
  expect(usedBy('a')).toMatchObject({ cpus: 100 });
});
test('with more than 10,000 nodes, the node with the oldest report is dropped', () => {
  board.report('node-1', [pod('a', 1)]);
  board.report('node-2', [pod('far', 1)]);
  board.report('node-1', [pod('a', 2)]);
  for (let index = 0; index < 9_999; index += 1) board.report(`n${index}`, []);
  expect([usedBy('a')?.['cpus'], usedBy('far')]).toEqual([2, undefined]);
});
test('usage returns with the next report after the table was rebuilt', () => {
  board.report('node-1', [pod('a', 1)]);
  taskTableOf(all.world.pods).rebuild(all.world.pods.list());
  board.report('node-1', [pod('a', 2)]);
  expect(board.sums().roles.of('web').used).toMatchObject({ cpus: 2 });
});
test("the Pods of a node together use at most the node's capacity", () => {
  const huge = { memoryBytes: 2 ** 50, peakBytes: 2 ** 50 };
  board.report(
    'node-1',
    [
      { ...pod('a', 6000), ...huge },
      { ...pod('b', 2000), ...huge },
    ],
    9000,
  );
  expect(board.sums().roles.of('web').used).toEqual({ cpus: 4000, mem: 4096 });
  const clamped = { memoryBytes: 2048, peakBytes: 4096 };
  const pods = [
    { ...pod('a', 3000), ...clamped },
    { ...pod('b', 1000), ...clamped },
  ];
  expect(heard).toHaveBeenCalledWith('node-1', pods, 4000);
});
test('the Pods of a node that does not exist stay unmeasured', () => {
  all.pod(taskPod({ job: 'lost', agent: 'gone' }));
  board.report('gone', [pod('lost', 100)]);
  expect(usedBy('lost')).toBeUndefined();
});
