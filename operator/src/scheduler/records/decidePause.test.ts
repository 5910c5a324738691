import { expect, test } from '@jest/globals';
import { wordsOf } from '../../../../test/support/waits.ts';
import type { Preemption } from '../workload.ts';
import { decidePause } from './decidePause.ts';

const FINISHED = '2026-01-01T00:00:00Z';
const after = (seconds: number): number => Date.parse(FINISHED) + seconds * 1000;
const attempt = (number: number, phase: Preemption['phase'] = 'Abandoned') =>
  ({ id: `vip.x-0-0.${number}`, phase, finishedAt: FINISHED, message: 'it failed' }) as Preemption;

test.each([
  ['two abandoned attempts', attempt(2), 0, false],
  ['three abandoned attempts', attempt(3), 29, true],
  ['half a minute', attempt(3), 30, false],
  ['half a minute and a fourth attempt', attempt(4), 30, true],
  ['a stuck victim', { ...attempt(4), reason: 'VictimStuck' }, 0, false],
  [
    'a stuck victim that an earlier release recorded',
    { ...attempt(4), message: 'a, which does not end' },
    0,
    false,
  ],
  ['an attempt that succeeded', attempt(4, 'Completed'), 0, false],
])('whether preemption pauses after %s', (_when, last, seconds, pauses) => {
  expect(decidePause([last], after(seconds)) !== undefined).toBe(pauses);
});

test('a pause names its end and its cause', () => {
  expect(wordsOf(decidePause([attempt(3)], after(0)))).toBe(
    'preemption pauses until 2026-01-01T00:00:30Z after 3 attempts; the last one ended because it failed',
  );
});
