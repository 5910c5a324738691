import { expect, test } from '@jest/globals';
import type { Usage } from '../../../resources.ts';
import { heldNow } from './heldNow.ts';

test('omits unmeasured tasks instead of counting them as unused', () => {
  const rows = new Map<string, Usage>([
    ['a', { allocated: { cpus: 10 }, used: { cpus: 8 } }],
    ['b', { allocated: { cpus: 10 } }],
    ['c', { allocated: { cpus: 10 }, used: { cpus: 3 }, unmeasured: { cpus: 6 } }],
    ['idle', { allocated: {}, used: {} }],
  ]);
  expect(heldNow(rows, 'cpus')).toEqual([
    { name: 'a', allocated: 10, used: 8 },
    { name: 'c', allocated: 4, used: 3 },
    { name: 'idle', allocated: 0, used: 0 },
  ]);
});
