import { expect, test } from '@jest/globals';
import { rolePath } from '../../../common/model/ids.ts';
import { limitedTo } from '../../../test/support/limitedRole.ts';
import { runningTask } from '../../../test/support/preemptionState.ts';
import { decideDebts, decideOverruns, type Growth, isLimited } from './decideOverruns.ts';

const task = (name: string, cpus: number) =>
  runningTask(name, { cpus: cpus * 1000 }, { role: 'web' });
const started = (name: string, cpus: number): Growth => ({ after: task(name, cpus) });
const resized = (from: number, to: number): Growth => ({
  before: task('a', from),
  after: task('a', to),
});
const ONE = { cpus: 1000 };
const RESERVED = { ...task('a', 1), reserved: ONE };

// biome-ignore format: a table
test.each<{ when: string; others: number; growths: Growth[]; promised?: object; overruns: Record<string, string> }>([
  { when: 'all fit exactly', others: 2, growths: [started('a', 1), started('b', 1)], overruns: {} },
  { when: 'the later Pod does not fit', others: 2, growths: [started('a', 2), started('b', 1)], overruns: { b: 'takes role `web` to cpus 5, above its limit of 4' } },
  { when: 'a refused Pod leaves capacity for the next', others: 2, growths: [started('a', 3), started('b', 2)], overruns: { a: 'takes role `web` to cpus 5, above its limit of 4' } },
  { when: 'quota is promised', others: 2, growths: [started('a', 2)], promised: ONE, overruns: { a: 'takes role `web` to cpus 5 (counting 1 reserved for other tasks), above its limit of 4' } },
  { when: 'a Pod grows', others: 2, growths: [resized(1, 3)], overruns: { a: 'takes role `web` to cpus 5, above its limit of 4' } },
  { when: 'a Pod keeps its size above the limit', others: 9, growths: [resized(1, 1)], overruns: {} },
  { when: 'a Pod leaves the node of its reservation', others: 4, growths: [{ before: RESERVED, after: runningTask('a', ONE, { role: 'web', agent: 'B' }) }], overruns: { a: 'takes role `web` to cpus 5, above its limit of 4' } },
])('under a limit of 4 CPUs, if $when', ({ others, growths, promised, overruns }) => {
  const live = [task('others', others), ...growths.map(({ after }) => after)];
  const found = decideOverruns(limitedTo(4, live, promised && { promised: ONE }), growths);
  expect(Object.fromEntries(Array.from(found, ([{ after }, text]) => [after.key, text]))).toEqual(overruns);
});

// biome-ignore format: a table
test.each([
  { when: 'it fits', others: 2, repaid: 0, leaving: 0, inherited: 0, owes: false },
  { when: 'it passes the limit', others: 3, repaid: 0, leaving: 0, inherited: 0, owes: true },
  { when: 'enough is leaving', others: 3, repaid: 0, leaving: 1, inherited: 0, owes: false },
  { when: 'a successor inherits quota', others: 2, repaid: 0, leaving: 0, inherited: 1, owes: true },
  { when: 'a part of it is repaid', others: 9, repaid: 1, leaving: 1, inherited: 0, owes: true },
  { when: 'all of it is repaid above the limit', others: 9, repaid: 2, leaving: 2, inherited: 0, owes: false },
])('a new Pod of 2 CPUs leaves a debt if $when: $owes', ({ others, repaid, leaving, inherited, owes }) => {
  const growth = started('a', 2);
  const hold = { promised: { cpus: 3000 }, inherited: { cpus: inherited * 1000 } };
  const debtsAfter = decideDebts(limitedTo(4, [task('others', others), growth.after], hold), growth);
  const debts = debtsAfter([task('r', repaid)], [task('l', leaving)]);
  expect(debts.map(({ overrun }) => overrun)).toEqual(owes ? [expect.stringContaining(`cpus ${others + 2 + inherited}`)] : []);
  for (const { isReducedBy } of debts)
    expect([task('b', 1), runningTask('c', ONE)].map(isReducedBy)).toEqual([true, false]);
});

test('only a task with a limited resource in a limited role is limited, even in a reservation', () => {
  const tasks = [
    RESERVED,
    { ...RESERVED, role: rolePath('x') },
    { ...RESERVED, resources: { mem: 1 } },
  ];
  expect(tasks.map((each) => isLimited(limitedTo(4, []), each))).toEqual([true, false, false]);
});
