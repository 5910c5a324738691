import { describe, expect, test } from '@jest/globals';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { guestPod } from '../../../../test/support/guestPod.ts';
import { ended, RUNNING, taskPod } from '../../../../test/support/operatorWorld.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { decideRemovalEntry, decideTaskEntry } from './decideTaskEntry.ts';

const NOW_MS = Date.UTC(2026, 0, 1, 1);
const entryOf = (pod: Pod, previous?: Pod, nowMs = NOW_MS) =>
  decideTaskEntry({
    ...(previous === undefined ? {} : { previous: taskViewOf(previous) }),
    task: taskViewOf(pod),
    nowMs,
    scheduler: 'operator-1',
  });

describe('the journal entry for a task', () => {
  const running = taskPod({ status: RUNNING });

  test('is not recorded between the end of the container and the end of the Pod', () => {
    const pod = taskPod({ status: { ...ended(0), phase: 'Running' } });
    expect(entryOf({ ...pod, spec: { ...pod.spec, restartPolicy: 'Never' } }, running)).toBe(
      undefined,
    );
  });

  test('records how the task ended: time, reason, exit code and last output lines', () => {
    const status = ended(3);
    const containerStatuses = (status.containerStatuses ?? []).map((container) => ({
      ...container,
      state: {
        terminated: {
          exitCode: 3,
          ...container.state?.terminated,
          message: 'no such table: users',
        },
      },
    }));
    expect(entryOf(taskPod({ status: { ...status, containerStatuses } }), running)).toMatchObject({
      id: 'task/uid-shop-0-0/FAILED',
      timestampMs: Date.UTC(2026, 0, 1, 0, 10, 1),
      kind: 'task',
      namespace: 'apps',
      job: 'ServiceJob/apps/shop',
      role: 'web',
      status: 'FAILED',
      scheduler: 'operator-1',
      details: { agent: 'node-1', exitCode: 3, lastLines: 'no such table: users' },
    });
  });

  test("is not recorded while the task's state is unchanged", () => {
    expect(entryOf(taskPod({ status: RUNNING, annotations: { other: 'x' } }), running)).toBe(
      undefined,
    );
  });

  test('is not recorded for a task that already ended, even if deleting its Pod makes the task look killed', () => {
    const metadata = { deletionTimestamp: '2026-01-01T00:10:05Z', deletionGracePeriodSeconds: 0 };
    const status = ended(0);
    expect(entryOf(taskPod({ status, metadata }), taskPod({ status }))).toBe(undefined);
  });

  test.each([
    ['LOST', running],
    ['KILLED', taskPod({ status: RUNNING, annotations: { 'mezzo.dev/intent': 'drain' } })],
    [undefined, taskPod({ status: ended(0) })],
  ])("has status %s when the task's Pod is removed", (status, pod) => {
    const change = { task: taskViewOf(pod), nowMs: NOW_MS, scheduler: 'operator-1' };
    expect(decideRemovalEntry(change)?.status).toBe(status);
  });

  test('has the same id under a new leader that sees the task for the first time', () => {
    const before = entryOf(running, taskPod());
    expect(before?.status).toBe('RUNNING');
    expect(entryOf(running, undefined, NOW_MS + 60_000)).toEqual(before);
  });
});

// biome-ignore format: a table
test.each([
  ['a job that exists', false, {}, 'its Pod was deleted by somebody else'],
  ['a job that was deleted', true, {}, 'its job was deleted'],
  ['a framework', false, { jobKey: undefined }, 'Killed'],
])('a deletion without a recorded reason is explained for a task of %s', (_owner, isJobGone, more, reason) => {
  const pod = taskPod({ status: RUNNING });
  const metadata = { ...pod.metadata, deletionTimestamp: '2026-01-01T00:20:00Z' };
  const task = { ...taskViewOf({ ...pod, metadata }), ...more };
  const change = { task, nowMs: NOW_MS, scheduler: 'operator-1', ...(isJobGone && { isJobGone }) };
  expect(decideTaskEntry(change)).toMatchObject({ status: 'KILLING', details: { reason } });
  expect(decideRemovalEntry(change)).toMatchObject({ status: 'KILLED', details: { reason } });
});

test('the entry for a guest names its Pod, and blames nobody for a deletion', () => {
  const pod = guestPod('web-1', 'leaving');
  const entry = entryOf(pod);
  expect(entry).toMatchObject({ subject: 'web-1', details: { reason: 'its Pod was deleted' } });
  expect(entry?.details).not.toHaveProperty('instance');
});
