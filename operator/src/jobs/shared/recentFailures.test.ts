import { expect, test } from '@jest/globals';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { factsOf, NOW_MS } from '../../../../test/support/jobFacts.ts';
import { ended, type TaskShape } from '../../../../test/support/operatorWorld.ts';
import { recentFailures } from './recentFailures.ts';

const failed = (instance: number, secondsAgo: number, message?: string): TaskShape => {
  const status = ended(3, isoTime(NOW_MS - secondsAgo * 1000));
  const [container] = status.containerStatuses ?? [];
  const terminated = { exitCode: 3, ...container?.state?.terminated, ...(message && { message }) };
  return {
    instance,
    status: { ...status, containerStatuses: [{ name: 'task', state: { terminated } }] },
  };
};
const after = (tasks: readonly TaskShape[], status: object = {}) =>
  recentFailures(factsOf({}, status, tasks));

test('reports a failed task with its last output, even after its Pod is gone', () => {
  const first = after([failed(1, 9, 'starting\nno such table: users\n')]);
  expect(first).toEqual([
    {
      pod: 'shop-1-0',
      agent: 'node-1',
      at: '2026-01-01T00:29:51Z',
      reason: 'Error',
      message: 'exited with 3, last output: `no such table: users`',
      lastWords: 'starting\nno such table: users',
    },
  ]);
  expect(after([], { recentFailures: first })).toBe(first);
});

test('keeps the five newest failures, newest first, and picks the same five in every reconcile', () => {
  const tasks = Array.from({ length: 8 }, (_, instance) => failed(instance, instance < 4 ? 5 : 60));
  const kept = after(tasks);
  expect(kept?.map((failure) => failure.pod)).toEqual([
    'shop-0-0',
    'shop-1-0',
    'shop-2-0',
    'shop-3-0',
    'shop-4-0',
  ]);
  expect(after(tasks, { recentFailures: kept })).toEqual(kept);
});

test('does not report tasks that did not fail', () => {
  expect(after([{ instance: 0 }, { instance: 1, status: ended(0) }])).toBeUndefined();
});
