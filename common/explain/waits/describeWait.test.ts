import { expect, test } from '@jest/globals';
import { anyCause } from '../../../test/support/waits.ts';
import type { WaitCause } from '../../model/causes/waitCause.ts';
import { describeWait } from './describeWait.ts';

test.each([
  ['abc', 'pool a or b or c until 1970'],
  ['abcde', 'pool a or b or c or 2 more until 1970'],
])('the message for the pools %s names at most three', (pools, text) => {
  expect(describeWait([{ code: 'AwaitsPool', pools: pools.split(''), untilMs: 0 }])).toContain(
    text,
  );
});

const LONG = anyCause('x'.repeat(3000));

test('a summary has at most 2,048 characters', () => {
  expect(describeWait([LONG, { code: 'WaitsForTurn' }])).toBe('x'.repeat(2048));
});

test('a cut spares the closing causes', () => {
  const closing: WaitCause[] = [
    { code: 'NodesCountedAt', atMs: 0 },
    { code: 'RetryAvoidsNodes', untilMs: 0, evictsNothing: true },
  ];
  const summary = describeWait([LONG, { code: 'WaitsForTurn' }, ...closing]);
  expect(summary).toHaveLength(2048);
  expect(summary.replace(/^x+/, '')).toBe(`; ${describeWait(closing)}`);
});
