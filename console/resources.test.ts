import { expect, test } from '@jest/globals';
import { chartedUse, usageText, usageTogether, usedOf } from './resources.ts';

test.each<[string, Parameters<typeof usedOf>[0], string, number | undefined]>([
  ['what is measured', { used: { cpus: 500 } }, 'cpus', 500],
  ['an idle task uses nothing', { used: {} }, 'cpus', 0],
  ['not measured is not 0', { used: undefined }, 'cpus', undefined],
  ['nobody measures disks', { used: { cpus: 500 } }, 'disk', undefined],
])('%s', (_, row, resource, used) => {
  expect(usedOf(row, resource)).toBe(used);
});

const PARTLY = { allocated: { cpus: 4000 }, used: { cpus: 500 }, unmeasured: { cpus: 3000 } };

test('usage is shown against the allocation of the measured tasks', () => {
  expect(usageText(PARTLY, 'cpus')).toMatch(/^0\.5 of 1\b.*, 3\b.* not measured$/);
});

test('the history has a gap unless nearly all of the allocation is measured', () => {
  expect(chartedUse(PARTLY, 'cpus')).toBeUndefined();
  expect(chartedUse({ ...PARTLY, unmeasured: { cpus: 100 } }, 'cpus')).toBe(500);
});

test('an empty agent does not turn the unknown usage of a cluster into zero', () => {
  const empty = { tasks: 0, allocated: {}, used: {} };
  expect(usageTogether([empty, { tasks: 1, allocated: { cpus: 1000 } }]).used).toBeUndefined();
});
