import { expect, test } from '@jest/globals';
import { ANNOTATION, EXECUTOR_TASK_PREFIX, LABEL } from '../../../../common/model/labels.ts';
import type { ContainerState, Pod } from '../../../../common/schema/kubeObjects.ts';
import { ended, RUNNING, taskPod } from '../../../../test/support/operatorWorld.ts';
import { decideSharedPodEntries } from './decideSharedPodEntries.ts';

const NOW_MS = Date.UTC(2026, 0, 1, 1);
const SAID_MS = Date.UTC(2026, 0, 1, 0, 30);

interface TaskRecord {
  readonly acknowledged: string;
  readonly waiting?: readonly string[];
}

/** The Pod of an executor, with the record of its tasks. */
function executorPod(
  tasks: { readonly [task: string]: TaskRecord },
  status: NonNullable<Pod['status']> = RUNNING,
): Pod {
  const records = Object.entries(tasks).map(([task, { acknowledged, waiting = [] }]) => {
    const task_id = { value: task };
    const info = { name: task, task_id, agent_id: { value: 'node-1' }, resources: [] };
    const updates = waiting.map((state) => ({
      task_id,
      state,
      uuid: state,
      source: 'SOURCE_EXECUTOR',
      timestamp: SAID_MS / 1000,
      message: 'as it says',
    }));
    const record = { info, state: acknowledged, updates, known: [] };
    return [`${EXECUTOR_TASK_PREFIX}${task}`, JSON.stringify(record)];
  });
  return frameworkPod(status, {
    [ANNOTATION.executorInfo]: JSON.stringify({ executor_id: { value: 'e' }, resources: [] }),
    ...Object.fromEntries(records),
  });
}

function frameworkPod(
  status: NonNullable<Pod['status']>,
  annotations: { readonly [name: string]: string },
): Pod {
  const pod = taskPod({ status, annotations: { [ANNOTATION.frameworkId]: 'f', ...annotations } });
  const labels = { [LABEL.framework]: 'f', [LABEL.role]: 'web' };
  return { ...pod, metadata: { ...pod.metadata, labels } };
}

const entriesOf = (pod: Pod, previous?: Pod, isGone = false) =>
  decideSharedPodEntries({
    ...(previous === undefined ? {} : { previous }),
    pod,
    isGone,
    nowMs: NOW_MS,
    scheduler: 'one',
  });
const states = (...change: Parameters<typeof entriesOf>): readonly string[] =>
  entriesOf(...change).map(({ subject, status }) => `${subject} ${status}`);

const STAGING: TaskRecord = { acknowledged: 'TASK_STAGING' };
const RUNS: TaskRecord = { acknowledged: 'TASK_RUNNING' };

test('each task of an executor gets its own entries, with its own message and time', () => {
  const before = executorPod({ a: STAGING, b: RUNS });
  expect(states(before)).toEqual(['a ASSIGNED', 'b RUNNING']);
  const updated = { acknowledged: 'TASK_STAGING', waiting: ['TASK_RUNNING', 'TASK_FAILED'] };
  const [running, failed, ...others] = entriesOf(executorPod({ a: updated, b: RUNS }), before);
  expect(others).toEqual([]);
  expect(running?.status).toBe('RUNNING');
  expect(failed).toMatchObject({
    timestampMs: SAID_MS,
    subject: 'a',
    role: 'web',
    status: 'FAILED',
    message: 'as it says',
    details: { framework: 'f', executor: 'e', agent: 'node-1' },
  });
});

test('acknowledging an update adds no entry', () => {
  const updated = { acknowledged: 'TASK_STAGING', waiting: ['TASK_RUNNING'] };
  expect(states(executorPod({ a: RUNS }), executorPod({ a: updated }))).toEqual([]);
});

test('records a task as failed if its executor died without a final update, whether its record or its Pod is removed first', () => {
  const dead = executorPod({ a: RUNS }, ended(1));
  expect(states(executorPod({}, ended(1)), dead)).toEqual(['a FAILED']);
  expect(states(dead, undefined, true)).toEqual(['a FAILED']);
});

test('each task of a group gets its own entries, with exit code and last output lines', () => {
  const group = { [ANNOTATION.taskGroup]: '[{"id":"a","name":"a"},{"id":"b","name":"b"}]' };
  const startedAt = '2026-01-01T00:00:01Z';
  const running = { running: { startedAt } };
  const terminated = { exitCode: 3, startedAt, finishedAt: '2026-01-01T00:30:00Z', message: 'no' };
  const pod = (first: ContainerState): Pod =>
    frameworkPod(
      {
        phase: 'Running',
        containerStatuses: [
          { name: 'task-0', state: first },
          { name: 'task-1', state: running },
        ],
      },
      group,
    );
  const entries = entriesOf(pod({ terminated }), pod(running));
  expect(entries).toMatchObject([
    { subject: 'a', status: 'FAILED', details: { exitCode: 3, lastLines: 'no' } },
  ]);
});

test('a task that runs in its own Pod gets none of the journal entries for tasks that share a Pod', () => {
  expect(entriesOf(taskPod({ status: RUNNING }))).toEqual([]);
});
