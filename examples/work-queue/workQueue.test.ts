import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { attemptOf, type Item, WorkQueue } from './workQueue.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'mezzo-queue-'));
  await writeFile(join(folder, 'a.json'), '{"command":"true"}');
});
afterEach(() => rm(folder, { recursive: true }));

function open() {
  const queue = new WorkQueue(folder);
  const items: Item[] = [];
  const refresh = () => queue.refresh((item) => items.push(item));
  refresh();
  return { queue, items, refresh };
}

test('a reopened queue continues the running attempt, and ignores a repeated end', () => {
  open().queue.record('a', 1, 'running');
  expect(open().items.map(attemptOf)).toEqual([1]);
  open().queue.record('a', 1, 'failed');
  expect(open().items.map(attemptOf)).toEqual([2]);
  expect(open().queue.record('a', 1, 'failed')).toBeUndefined();
  expect(open().queue.record('a', 2, 'done')).toMatchObject({ state: 'done' });
});

test('an item fails permanently after three attempts', () => {
  const { queue } = open();
  const states = [1, 2, 3].map((attempt) => queue.record('a', attempt, 'failed')?.state);
  expect(states).toEqual(['waiting', 'waiting', 'failed']);
});

test('evictions use up no tries, also across restarts', () => {
  const ends = ['failed', 'evicted', 'evicted', 'evicted', 'failed', 'failed'] as const;
  const states = ends.map((end, index) => open().queue.record('a', index + 1, end)?.state);
  expect(states).toEqual(['waiting', 'waiting', 'waiting', 'waiting', 'waiting', 'failed']);
});

test('refresh finds new items, also beside a file that is half written', async () => {
  const { items, refresh } = open();
  await writeFile(join(folder, 'b.json'), '{"comm');
  await writeFile(join(folder, 'c.json'), '{"command":"false"}');
  expect(refresh()).toEqual([expect.stringContaining('b.json')]);
  expect(items.map((item) => item.id)).toEqual(['a', 'c']);
});
