import { expect, test } from '@jest/globals';
import type { RowChanges } from '../feed/feedRows.ts';
import { ChangeLog } from './changeLog.ts';

const row = (tasks: number) => ({ agent: 'a', tasks }) as never;
const changes = (...keys: string[]): RowChanges =>
  new Map([['agents', new Map(keys.map((key) => [key, row(1)]))]]);
const keysOf = (all: RowChanges | undefined) =>
  all && [...(all.get('agents') ?? [])].map(([key]) => key);

test('keeps changes for two minutes; a client that is further behind needs a new snapshot', () => {
  const log = new ChangeLog();
  log.add(changes('a'), 0);
  log.add(changes('b'), 60_000);
  expect(keysOf(log.since(0))).toEqual(['a', 'b']);
  expect(keysOf(log.since(1))).toEqual(['b']);
  expect(keysOf(log.since(2))).toEqual([]);
  log.add(changes('c'), 121_000);
  expect(log.since(0)).toBeUndefined();
  expect(keysOf(log.since(1))).toEqual(['b', 'c']);
  expect(log.since(4)).toBeUndefined();
});

test('keeps the first value of a row that was added and then changed, because a client may have read that value', () => {
  const log = new ChangeLog();
  log.add(new Map([['agents', new Map([['a', undefined]])]]), 0);
  log.add(changes('a'), 0);
  expect(log.since(0)?.get('agents')?.get('a')).toEqual(row(1));
  expect(log.since(1)?.get('agents')?.get('a')).toEqual(row(1));
});

test('drops the oldest changes once there are more than 50,000', () => {
  const log = new ChangeLog();
  log.add(changes('a'), 0);
  log.add(changes(...Array.from({ length: 50_000 }, (_, index) => `agent-${index}`)), 0);
  expect(log.since(0)).toBeUndefined();
  expect(log.since(1)).toBeDefined();
});
