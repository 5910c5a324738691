import { expect, test } from '@jest/globals';
import { backOffEndMs, decideBackOff } from './decideBackOff.ts';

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
