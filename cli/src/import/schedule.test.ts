import { expect, test } from '@jest/globals';
import { cronLineOf, timeZoneOf } from './schedule.ts';
import { Findings } from './types.ts';

test.each([
  ['@midnight', '@daily'],
  ['0 0 ? * *', '0 0 * * *'],
  [' */5  * * * mon-Fri', '*/5 * * * mon-Fri'],
  ['0 12 L * *', '0 12 L * *'],
  ['1-59/2 0,12 1 jan,JUL 7', '1-59/2 0,12 1 jan,JUL 7'],
])('%s is written as %s', (text, line) => {
  const findings = new Findings();
  expect(cronLineOf(text, findings)).toBe(line);
  expect(findings.problems).toEqual([]);
});

test.each([
  ['@every 5m', 'write the times, such as */5 * * * *'],
  ['@reboot', 'must be five fields'],
  ['0 0 0 * * *', 'must be five fields'],
  ['0 25 * * *', 'hour (second field) must be'],
  ['50-10 * * * *', 'a range must begin with the smaller value'],
  ['H * * * *', 'minute (first field) must be'],
])('rejects the schedule %s', (text, said) => {
  const findings = new Findings();
  cronLineOf(text, findings);
  expect(findings.problems).toEqual([expect.stringContaining(`schedule ${text}: ${said}`)]);
});

test.each([
  ['Europe/Rome', 0],
  ['Etc/UTC', 0],
  ['Mars/Base', 1],
  ['+02:00', 1],
])('validates the time zone %s (expected errors: %d)', (zone, problems) => {
  const findings = new Findings();
  expect(timeZoneOf(zone, findings)).toBe(zone);
  expect(findings.problems).toHaveLength(problems);
});
