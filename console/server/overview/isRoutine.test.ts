import { expect, test } from '@jest/globals';
import { isRoutine } from './isRoutine.ts';

test.each([
  ['cron', 'RunStarted', {}, true],
  ['cron', 'CronMissed', {}, false],
  ['cron', 'CronSkippedCollision', {}, false],
  ['cron', 'Created', { by: 'ann' }, false],
] as const)('%s entry %s %j is routine: %s', (kind, status, details, expected) => {
  expect(isRoutine({ kind, status, details, job: 'CronJob/shop/report' })).toBe(expected);
});
