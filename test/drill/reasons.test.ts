import { expect, test } from '@jest/globals';
import { judgeReason, lineWith } from './reasons.ts';

const CASE = { why: 'over its quota', cause: /at its limit/ };
const WHY = '0 of 1 instances run, 1 wait: role small is at its limit';
const DESCRIBED = `Status:\n  Conditions:\n    Message:  ${WHY}\n    Reason:   InstancesPending\n`;

test.each([
  ['one sentence in both', WHY, DESCRIBED, 'one sentence, the same in both'],
  [
    'another cause',
    'waiting for its turn',
    'Message: waiting for its turn',
    /^does not name the cause/,
  ],
  ['two lines', `${WHY}\nand more`, `${WHY}\nand more`, /^is several lines$/],
  ['another sentence in kubectl', WHY, 'Message: all instances run', /^kubectl describe says/],
])('%s', (_what, mezzo, kubectl, seen) => {
  const finding = judgeReason(CASE, { mezzo, kubectl });
  expect(finding.seen).toMatch(seen);
  expect(finding.isRight).toBe(finding.seen === finding.right);
});

test("lineWith finds the line of kubectl's output that contains the expected message", () => {
  expect(lineWith(WHY, DESCRIBED)).toBe(`Message:  ${WHY}`);
  expect(lineWith('all instances run', DESCRIBED)).toBe('another sentence');
});
