import { expect, test } from '@jest/globals';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { guestPod } from '../../../../test/support/guestPod.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { usageJobOf } from './usageJobOf.ts';

const createdMs = Date.parse('2026-01-31T08:00:05Z');
const minute = Math.floor(createdMs / 60_000);

test.each([
  [`Job/nightly-report-${minute}`, 'CronJob.batch/apps/nightly-report'],
  ['Job/backup-20260131', 'Job/apps/backup-20260131'],
  ['Job/build-83920114', 'Job/apps/build-83920114'],
  [`StatefulSet/db-${minute}`, `StatefulSet/apps/db-${minute}`],
  ['Deployment/web', 'Deployment/apps/web'],
])('a Pod of %s counts as %s', (owner, job) => {
  const { world } = new OperatorWorld(new FakeClock());
  expect(usageJobOf(world, taskViewOf(guestPod('a', 'ready', { owner, createdMs })))).toBe(job);
});
