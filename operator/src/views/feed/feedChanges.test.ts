import { expect, test } from '@jest/globals';
import { FeedChanges, FeedHistory } from './feedChanges.ts';

function changesOf(...keys: readonly string[]): FeedChanges {
  const changes = new FeedChanges();
  for (const key of keys) changes.note('tasks', key, []);
  return changes;
}

function historyOf(maxChanges: number, ...batches: readonly (readonly string[])[]): FeedHistory {
  const history = new FeedHistory(maxChanges);
  for (const keys of batches) history.add(changesOf(...keys));
  return history;
}

const keysSince = (history: FeedHistory, revision: number): readonly string[] | undefined => {
  const changes = history.since(revision);
  return changes && [...changes.tables()].flatMap(([, rows]) => [...rows.keys()]);
};

test('a reconnecting reader gets each changed row once', () => {
  const history = historyOf(10, ['a', 'b'], ['b', 'c'], ['b']);
  expect(keysSince(history, 0)).toEqual(['a', 'b', 'c']);
  expect(keysSince(history, 1)).toEqual(['b', 'c']);
  expect(keysSince(history, 3)).toEqual([]);
});

test.each([
  ['was disconnected for too long', 0],
  ['has an unknown revision', 9],
])('a reader that %s must read the full state', (_why, revision) => {
  const history = historyOf(3, ['a', 'b'], ['b'], ['c', 'd']);
  expect(history.since(revision)).toBeUndefined();
  expect(keysSince(history, 1)).toEqual(['b', 'c', 'd']);
});

test('if a batch of changes is larger than the change history, readers that missed it must read the full state', () => {
  const history = historyOf(3, ['a', 'b', 'c', 'd']);
  expect(history.since(0)).toBeUndefined();
  expect(keysSince(history, 1)).toEqual([]);
});
