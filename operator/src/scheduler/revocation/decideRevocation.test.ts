import { expect, test } from '@jest/globals';
import { type BorrowingTask, decideRevocation, type RevocationNeed } from './decideRevocation.ts';

const MIB = 2 ** 20;
const CPU: RevocationNeed = { kind: 'cpu', owner: 'shop/web-0', wantedMillis: 1500 };
const MEMORY: RevocationNeed = { kind: 'memory', availableBytes: 300 * MIB };

function borrowing(
  key: string,
  task: Partial<BorrowingTask['task']> = {},
  use: Partial<Omit<BorrowingTask, 'task'>> = {},
): BorrowingTask {
  const usual = { tier: 'revocable', priority: 0, deleting: false, terminal: false } as const;
  const idle = { usedMillis: 0, usedBytes: 0, isGreedy: false, isEssential: false };
  return {
    task: { key, createdAtMs: 0, revocable: {}, ...usual, ...task } as BorrowingTask['task'],
    ...idle,
    ...use,
  };
}

const chosen = (need: RevocationNeed, tasks: readonly BorrowingTask[]): readonly string[] =>
  decideRevocation(need, tasks)?.victims.map(({ task }) => task.key) ?? [];

test('evicts by lowest priority, then highest use of the scarce resource, then newest task', () => {
  const tasks = [
    borrowing('important', { priority: 5 }, { usedMillis: 900, usedBytes: 900 }),
    borrowing('old', {}, { usedMillis: 60 }),
    borrowing('young', { createdAtMs: 7 }, { usedMillis: 60 }),
    borrowing('busy', {}, { usedMillis: 80 }),
    borrowing('large', {}, { usedMillis: 60, usedBytes: 50 }),
  ];
  expect(chosen(CPU, tasks)).toEqual(['busy', 'young', 'large', 'old', 'important']);
  expect(chosen(MEMORY, tasks)).toEqual(['large', 'young', 'busy', 'old', 'important']);
});

test('under memory pressure, first evicts a task that uses more memory than it requested', () => {
  const greedy = borrowing(
    'greedy',
    { priority: 5 },
    { usedMillis: 50, usedBytes: 10, isGreedy: true },
  );
  const tasks = [borrowing('large', {}, { usedBytes: 50, usedMillis: 50 }), greedy];
  expect(chosen(MEMORY, tasks)).toEqual(['greedy', 'large']);
  expect(chosen(CPU, tasks)).toEqual(['large', 'greedy']);
});

test('under memory pressure, evicts a task that borrows memory before one that owns its memory', () => {
  const tasks = [
    borrowing('owns', { revocable: { cpus: 100 } }, { usedBytes: 50, usedMillis: 60 }),
    borrowing('borrows', { revocable: { mem: 20 } }, { usedBytes: 10, usedMillis: 50 }),
  ];
  expect(chosen(MEMORY, tasks)).toEqual(['borrows', 'owns']);
  expect(chosen(CPU, tasks)).toEqual(['owns', 'borrows']);
});

test('does not evict a nearly idle task for CPU, even if it has the lowest priority', () => {
  const busy = borrowing('busy', { priority: 5 }, { usedMillis: 900 });
  expect(chosen(CPU, [borrowing('idle', {}, { usedMillis: 15 }), busy])).toEqual(['busy']);
});

test('evicts an essential task last in its priority', () => {
  const tasks = [
    borrowing('only replica', {}, { usedMillis: 900, isEssential: true }),
    borrowing('worker', {}, { usedMillis: 100 }),
  ];
  expect(chosen(CPU, tasks)).toEqual(['worker', 'only replica']);
});

test('never evicts a task that is not revocable', () => {
  const owners = [borrowing('a', { tier: 'production' }), borrowing('b', { tier: 'preemptible' })];
  expect(chosen(MEMORY, owners)).toEqual([]);
  expect(chosen(MEMORY, [...owners, borrowing('c')])).toEqual(['c']);
});

test('waits for a terminating task before evicting another, except under memory pressure', () => {
  const tasks = [borrowing('a'), borrowing('b', { deleting: true })];
  expect(chosen(CPU, tasks)).toEqual([]);
  expect(chosen(MEMORY, tasks)).toEqual(['a']);
});

test.each([
  [CPU, 'revoked: shop/web-0 lacks 1500m of the CPU it requested'],
  [
    { ...CPU, wantedMillis: 0 },
    'revoked: its CPU has been limited for too long, because shop/web-0 waits for CPU',
  ],
  [MEMORY, 'revoked: the node has only 300 MiB of memory left'],
])('gives the reason for the eviction: %j', (need, why) => {
  expect(decideRevocation(need, [borrowing('a')])?.why).toBe(why);
});
