import { beforeEach, expect, test } from '@jest/globals';
import type { PodUsage } from '../../../common/model/usageBounds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { createUsageBoard, type UsageBoard } from './usage.ts';

let clock: FakeClock;
let board: UsageBoard;
beforeEach(() => {
  clock = new FakeClock();
  board = createUsageBoard(clock);
});
const pod = (uid: string, cpuMillis: number): PodUsage => ({ uid, cpuMillis, memoryBytes: 1024 });

test("a node's latest report replaces its previous report", () => {
  board.report('node-1', [pod('a', 100), pod('b', 50)]);
  board.report('node-1', [pod('a', 200)]);
  expect(board.usedBy('a')).toEqual({ cpus: 200, mem: 1024 });
  expect(board.usedBy('b')).toBeUndefined();
});
test('usage is undefined for an unmeasured Pod and empty for a Pod measured at zero', () => {
  board.report('node-1', [{ uid: 'idle', cpuMillis: 0, memoryBytes: 0 }]);
  expect(board.usedBy('idle')).toEqual({});
  expect(board.usedBy('other')).toBeUndefined();
});
test('a measurement expires after a minute', async () => {
  board.report('node-1', [pod('a', 100)]);
  await clock.advance(60_000);
  expect(board.usedBy('a')).toBeDefined();
  await clock.advance(1);
  expect(board.usedBy('a')).toBeUndefined();
});
test('a Pod reported by two nodes keeps its usage when the first node stops reporting the Pod', () => {
  board.report('node-1', [pod('a', 100)]);
  board.report('node-2', [pod('a', 300)]);
  board.report('node-1', []);
  expect(board.usedBy('a')).toMatchObject({ cpus: 300 });
});
test('usage follows a Pod whose position in the report changes', () => {
  board.report('node-1', [pod('a', 100), pod('b', 50)]);
  board.report('node-1', [pod('b', 60), pod('a', 110)]);
  board.report('node-1', [pod('b', 70), pod('a', 120)]);
  expect(board.usedBy('a')).toMatchObject({ cpus: 120 });
});
test('a Pod that another node reported once gets its usage from its own node again', () => {
  board.report('node-1', [pod('a', 100)]);
  board.report('node-2', [pod('a', 300)]);
  board.report('node-2', []);
  board.report('node-1', [pod('a', 110)]);
  expect(board.usedBy('a')).toMatchObject({ cpus: 110 });
});
test('with more than 10,000 nodes, the node with the oldest report is dropped', () => {
  for (let index = 0; index < 10_000; index += 1) board.report(`n${index}`, [pod(`p${index}`, 1)]);
  board.report('n0', [pod('p0', 2)]);
  board.report('one-more', [pod('x', 1)]);
  expect(board.usedBy('p1')).toBeUndefined();
  expect(board.usedBy('p0')).toMatchObject({ cpus: 2 });
  expect(board.usedBy('x')).toBeDefined();
});
test('a task has the usage of its Pod while the Pod comes, moves and leaves', () => {
  const task = { pod: { metadata: { name: 'a', uid: 'a' }, spec: { containers: [] } } };
  const cpusAfter = (node: string, ...pods: PodUsage[]) => {
    board.report(node, pods);
    return board.usedBy(task)?.['cpus'];
  };
  expect([
    cpusAfter('node-1'),
    cpusAfter('node-1', pod('a', 1)),
    cpusAfter('node-1', pod('b', 9), pod('a', 2)),
    cpusAfter('node-2', pod('a', 3)),
    cpusAfter('node-2', pod('c', 9)),
  ]).toEqual([undefined, 1, 2, 3, undefined]);
});
