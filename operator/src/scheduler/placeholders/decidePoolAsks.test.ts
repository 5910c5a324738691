import { expect, test } from '@jest/globals';
import { poolChoice, WITHOUT_NODES } from '../../../../test/support/poolChoice.ts';
import { waitingGroup } from '../../../../test/support/preemptionState.ts';
import type { PoolChoices } from '../queue/decidePoolWait.ts';
import { decidePoolAsks } from './decidePoolAsks.ts';

const [A, B, C] = [poolChoice('a', 60), poolChoice('b', 30), poolChoice('c', 10)];
const NO_WAITS = [[poolChoice('a')], [poolChoice('b')]];
const UNKNOWN = [[poolChoice('a', 0, WITHOUT_NODES)], [poolChoice('b')]];

// biome-ignore format: a table
test.each<{ when: string; choices?: PoolChoices; limits?: Record<string, number>; waited?: number; isGang?: boolean; asks: string }>([
  { when: 'no limit applies', waited: 59, asks: '10 abc' },
  { when: 'the first pool has had its time', waited: 60, asks: '10 bca' },
  { when: 'the second has too', waited: 500, asks: '10 cab' },
  { when: 'no pool has a fallback time', choices: NO_WAITS, waited: 500, asks: '10 ab' },
  { when: 'the first pool allows 4', choices: [[A], [B]], limits: { a: 4 }, asks: '4 ab, 6 b' },
  { when: 'the pools allow 7 together', limits: { a: 4, b: 0, c: 3 }, asks: '4 a, 3 c' },
  { when: 'the first pool allows none', limits: { a: 0 }, waited: 30, asks: '10 cb' },
  { when: 'no pool allows any', limits: { a: 0, b: 0, c: 0 }, asks: '' },
  { when: 'they are a gang', choices: NO_WAITS, isGang: true, limits: { a: 8 }, waited: 299, asks: '8 a' },
  { when: 'the gang has asked for 5 minutes', choices: NO_WAITS, isGang: true, waited: 300, asks: '10 b' },
  { when: 'it has asked all pools', choices: NO_WAITS, isGang: true, waited: 600, asks: '10 a' },
  { when: 'a fallback has restarted its tries', isGang: true, waited: 389, asks: '10 c' },
  { when: 'no node shows that the first pool suits the gang', choices: UNKNOWN, isGang: true, limits: { b: 8 }, asks: '8 ab' },
  { when: 'that try has failed', choices: UNKNOWN, isGang: true, waited: 300, asks: '10 a' },
  { when: 'an equal pool is known to suit it', choices: [UNKNOWN.flat()], isGang: true, asks: '10 b' },
])('if $when, the placeholders of 10 tasks ask: $asks', ({ choices = [[A], [B], [C]], limits = {}, waited = 0, isGang, asks }) => {
  const group = waitingGroup({}, isGang ? { gang: { minCount: 8, choosesPool: true } } : {});
  const found = decidePoolAsks(group, { choices, count: 10, allowedIn: ({ name }) => limits[name] ?? 10, sinceMs: 5000, nowMs: 5000 + waited * 1000 });
  expect(found.map(({ count, pools }) => `${count} ${pools.map(({ name }) => name).join('')}`).join(', ')).toBe(asks);
});
