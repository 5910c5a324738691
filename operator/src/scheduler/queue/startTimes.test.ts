import { expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { ended, PULL_FAILS, RUNNING, taskPod } from '../../../../test/support/operatorWorld.ts';
import { StartTimes } from './startTimes.ts';

const SHOP = 'Batch/apps/shop';
const TASK: PendingTask = {
  group: {
    jobKey: SHOP,
    jobUid: 'uid-shop',
    role: rolePath('web'),
    tier: 'production',
    priority: 0,
    resources: {},
    revocable: {},
    constraints: [],
  },
  instance: 0,
  generation: 0,
  podName: 'shop-0-0',
  sinceMs: 0,
};

function harness() {
  const clock = new FakeClock();
  const measured: string[] = [];
  const starts = new StartTimes({
    clock,
    metrics: {
      taskAssigned: (tier, ms) => measured.push(`${tier} assigned after ${ms / 1000} s`),
      taskRunning: (tier, ms) => measured.push(`${tier} running after ${ms / 1000} s`),
    },
  });
  const see = (status: Pod['status'], kind = 'modified'): void =>
    starts.see({ kind, object: taskPod({ tier: 'production', status }) });
  return { clock, measured, starts, see };
}

test("records a task's time to assignment and time to running once each, measured from its earliest allowed start", async () => {
  const { clock, measured, starts, see } = harness();
  starts.want(SHOP, [{ task: TASK, notBeforeMs: clock.nowMs() + 10_000 }]);
  await clock.advance(12_000);
  starts.assign(TASK, starts.sinceOf(TASK) ?? 0);
  starts.want(SHOP, []);
  see(PULL_FAILS);
  await clock.advance(60_000);
  see(RUNNING);
  see(RUNNING);
  expect(measured).toEqual(['production assigned after 2 s', 'production running after 62 s']);
  expect(starts.sinceOf(TASK)).toBeUndefined();
});

test.each<[string, Pod['status'], string]>([
  ['ends first', ended(1), 'modified'],
  ['is deleted first', PULL_FAILS, 'deleted'],
])('records no running time for a task that %s', (_what, status, kind) => {
  const { clock, measured, starts, see } = harness();
  starts.assign(TASK, clock.nowMs());
  see(status, kind);
  see(RUNNING);
  expect(measured).toEqual(['production assigned after 0 s']);
});
