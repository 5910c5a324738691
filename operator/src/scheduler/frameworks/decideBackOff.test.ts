import { expect, test } from '@jest/globals';
import {
  afterSignOfWork,
  afterUnrequestedRoom,
  backOffEndMs,
  decideBackOff,
  hasGivenUpAnywhere,
  hasGivenUpIn,
  type RoomBackOff,
  type SearchSubject,
} from './decideBackOff.ts';

const DECLINED = { role: 'spark', held: { cpus: 4000 }, used: {}, nowMs: 0 };

test('the back-off grows fivefold up to a day', () => {
  let backOff: ReturnType<typeof decideBackOff>;
  const minutes = Array.from({ length: 6 }, () => {
    backOff = decideBackOff(backOff, DECLINED);
    return backOffEndMs(backOff) / 60_000;
  });
  expect(minutes).toEqual([5, 25, 125, 625, 1440, 1440]);
});

test.each([
  { cpus: 100, minutes: 5 },
  { cpus: 2000, minutes: 0 },
])('using $cpus of 4000 millicores resets it to $minutes minutes', ({ cpus, minutes }) => {
  const after = decideBackOff(decideBackOff(undefined, DECLINED), { ...DECLINED, used: { cpus } });
  expect(backOffEndMs(after) / 60_000).toBe(minutes);
});

const unused = (before: RoomBackOff | undefined, pool: string) =>
  afterUnrequestedRoom(before, {
    role: 'spark',
    subject: {} as SearchSubject,
    pool,
    offered: { cpus: 4000 },
    nowMs: 0,
  });

test('without a REQUEST, one back-off is followed by one attempt in each pool', () => {
  const first = unused(undefined, 'a');
  const second = unused(first, 'a');
  const last = unused(unused(second, 'b'), 'a');
  const stateOf = (backOff: RoomBackOff | undefined) => [
    backOff?.attempts,
    backOffEndMs(backOff),
    hasGivenUpAnywhere(backOff),
    hasGivenUpIn(backOff, 'a'),
    hasGivenUpIn(backOff, 'b'),
  ];
  expect([undefined, first, second, last].map(stateOf)).toEqual([
    [undefined, 0, false, false, false],
    [1, 300_000, false, false, false],
    [2, 0, true, true, false],
    [2, 0, true, true, true],
  ]);
  expect(last.search?.unused).toEqual(
    ['b', 'a'].map((pool) => ({ pool, resources: { cpus: '4' } })),
  );
});

test('a sign of work starts over, with five times the back-off after a search', () => {
  const first = unused(undefined, 'a');
  expect(afterSignOfWork(first, 0)).toBeUndefined();
  expect(backOffEndMs(unused(afterSignOfWork(unused(first, 'a'), 0), 'a'))).toBe(1_500_000);
  const { search: _search, ...suppressed } = first;
  expect(backOffEndMs(unused(suppressed, 'a'))).toBe(1_500_000);
});

test('a later REVIVE cuts the back-off to a sixteenth', () => {
  const backOff = decideBackOff(undefined, { ...DECLINED, nowMs: 1000 });
  expect([1000, 1001].map((revivedAtMs) => backOffEndMs(backOff, revivedAtMs))).toEqual([
    301_000, 19_750,
  ]);
});
