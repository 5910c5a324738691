import { expect, test } from '@jest/globals';
import { isUsageChange } from './decideUsageChange.ts';

const MORE = { cpus: '2' };
const STORED = { observedGeneration: 1, pools: [{ name: 'gpu', consumed: {}, headroom: {} }] };

test.each<[string, string, boolean, object]>([
  ['Role', 'nothing', false, {}],
  ['Role', 'its tasks', true, { tasks: 2, allocated: MORE, headroom: MORE }],
  ['Role', 'the share in a pool', true, { pools: [{ name: 'gpu', dominantShare: '5%' }] }],
  ['Role', 'the limit in a pool', false, { pools: [{ name: 'gpu', limit: MORE }] }],
  ['Role', 'its guarantee', false, { tasks: 2, guaranteed: MORE }],
  ['Role', 'a condition', false, { tasks: 2, conditions: [{ type: 'Ready' }] }],
  ['Quota', 'the consumed amount', true, { consumed: MORE }],
  ['Quota', 'the headroom', false, { consumed: MORE, headroom: MORE }],
  ['Quota', 'the headroom of a tier', false, { tiers: [{ tier: 'production', headroom: MORE }] }],
  ['Quota', 'the amounts in effect', false, { consumed: MORE, inEffect: { generation: 2 } }],
])('in a %s, a change of %s is one of usage: %s', (kind, _what, expected, change) => {
  expect(isUsageChange(kind, STORED, { ...STORED, ...change })).toBe(expected);
});
