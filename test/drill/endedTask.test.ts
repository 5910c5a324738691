import { expect, test } from '@jest/globals';
import { formatEnds } from '../../cli/src/task/taskHistory.ts';
import { judgeHistory, LAST_LINES, minutesIn } from './endedTask.ts';

const END = {
  timestamp: '2026-01-01T00:10:01.000Z',
  job: 'AdhocJob/default/orders',
  status: 'FAILED',
  message: `exited with 3, last output: \`${LAST_LINES.at(-1)}\``,
  details: {
    instance: 0,
    reason: 'Error',
    agent: 'node-1',
    lastLines: `${LAST_LINES.join('\n')}\n`,
  },
};
const SPAN = {
  fromMs: Date.parse('2026-01-01T00:10:01.500Z'),
  toMs: Date.parse('2026-01-01T00:11Z'),
};

const wrongIn = (text: string): readonly string[] =>
  judgeHistory('a file', text, SPAN).flatMap(({ what, isRight }) => (isRight ? [] : what));

test("the check of a task's history passes if the history has the time, the reason, the exit code and the last log lines", () => {
  expect(wrongIn(formatEnds([END]))).toEqual([]);
});

test.each([
  ['when', { timestamp: '2026-01-01T00:12:00.000Z' }],
  ['why', { status: 'LOST' }],
  ['exit code', { message: 'ended without an exit code' }],
  ['last lines', { details: { ...END.details, lastLines: 'no such table: orders' } }],
])('reports a wrong value for "%s"', (what, change) => {
  expect(wrongIn(formatEnds([{ ...END, ...change }]))).toEqual([`a file: ${what}`]);
});

test("all four checks of a task's history fail if the output is an error message", () => {
  expect(wrongIn('Error: no answer')).toHaveLength(4);
});

test('--minutes must be a non-negative number', () => {
  expect([minutesIn([]), minutesIn(['--minutes', '0.5'])]).toEqual([1, 0.5]);
  for (const text of ['', 'an hour', '-1'])
    expect(() => minutesIn([`--minutes=${text}`])).toThrow('write a number, such as --minutes 60');
});
