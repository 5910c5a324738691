import { expect, test } from '@jest/globals';
import { taskPath } from './taskPath.ts';

const at = (state: string, second: number) => ({ state, time: second * 1_000 });

test('each state lasts until the next one, and the terminal state has no duration', () => {
  const steps = [at('ASSIGNED', 2), at('STARTING', 3), at('RUNNING', 9), at('FAILED', 41)];
  expect(taskPath(undefined, steps).map(({ label, tookMs }) => [label, tookMs])).toEqual([
    ['Assigned', 1_000],
    ['Starting', 6_000],
    ['Running', 32_000],
    ['Failed', undefined],
  ]);
});

test('sorts a terminal state last regardless of its timestamp', () => {
  const steps = [at('FAILED', 5), at('RUNNING', 9)];
  expect(taskPath(undefined, steps).map(({ label, tookMs }) => [label, tookMs])).toEqual([
    ['Running', 0],
    ['Failed', undefined],
  ]);
});

test("without a journal, takes the task's states from its table row", () => {
  const row = { state: 'RUNNING', created: 0, started: 5_000, ended: undefined };
  expect(taskPath(row, []).map(({ label }) => label)).toEqual(['Assigned', 'Running']);
  expect(taskPath(undefined, [])).toEqual([]);
  expect(taskPath(row, [at('STARTING', 2)]).map(({ label }) => label)).toEqual([
    'Assigned',
    'Starting',
    'Running',
  ]);
});
