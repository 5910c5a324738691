import { expect, test } from '@jest/globals';
import { TASK_STATES } from '../../common/model/taskState.ts';
import type { FeedRows } from '../../common/schema/http/feed.ts';
import { jobRank, jobShown, taskRank, taskShown } from './states.ts';

const job = (more: Partial<FeedRows['jobs']>): FeedRows['jobs'] =>
  ({
    job: 'ServiceJob/shop/web',
    paused: false,
    counts: { desired: 3, running: 3 },
    ...more,
  }) as FeedRows['jobs'];

test('every task state has a label and a distinct sort rank', () => {
  expect(new Set(TASK_STATES.map(taskRank)).size).toBe(TASK_STATES.length);
  expect(taskShown('FAILED')).toEqual({ mark: 'failed', label: 'Failed' });
  expect(taskShown('SOMETHING')).toEqual({ mark: 'lost', label: 'Something' });
});

test.each([
  [{}, 'Running'],
  [{ update: 'FAILED', waitingSince: 1 }, 'Update failed'],
  [{ waitingSince: 1, counts: { desired: 9, running: 2, pending: 7 } }, '7 wait'],
  [{ waitingSince: 1, counts: { pending: 1 } }, '1 waits'],
  [{ update: 'ROLLING_FORWARD', updateHeld: true }, 'Update waits'],
  [{ update: 'ROLL_FORWARD_PAUSED' }, 'Update paused'],
  [{ update: 'ROLLED_FORWARD' }, 'Running'],
  [{ counts: { desired: 0 } }, 'Scaled to 0'],
  [{ job: 'CronJob/a/b', paused: true, counts: {} }, 'Suspended'],
  [{ job: 'CronJob/a/b', counts: { running: 0 } }, 'Scheduled'],
  [{ result: 'Succeeded' as const, counts: { desired: 3 } }, 'Succeeded'],
])('%j is shown as %s', (more, label) => {
  expect(jobShown(job(more)).label).toBe(label);
});

test('a job with a failed update sorts before a healthy job', () => {
  expect(jobRank(job({ update: 'FAILED' }))).toBeLessThan(jobRank(job({})));
});
