import { expect, test } from '@jest/globals';
import { ANNOTATION, EXECUTOR_TASK_PREFIX, LABEL } from '../../../../common/model/labels.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { taskPod } from '../../../../test/support/operatorWorld.ts';
import { departedTasks } from './departedTasks.ts';

const statesOf = (event: Parameters<typeof departedTasks>[0]): readonly string[] =>
  departedTasks(event).map((task) => task.state);
const gone = (pod: Pod) => ({ kind: 'deleted', object: pod, learntFrom: 'watch' }) as const;

test.each<[string, NonNullable<Pod['status']>, string]>([
  ['that had already ended departs in its final state', { phase: 'Succeeded' }, 'TASK_FINISHED'],
  [
    'that was still running when its Pod was deleted departs as gone',
    { phase: 'Running' },
    'TASK_GONE',
  ],
])('a task %s', (_what, status, state) => {
  expect(statesOf(gone({ ...taskPod(), status }))).toEqual([state]);
});

test('no task is reported as departed when a Pod is added or modified', () => {
  const pod = taskPod();
  expect(statesOf({ kind: 'modified', object: pod, previous: pod })).toEqual([]);
  expect(statesOf({ kind: 'added', object: pod })).toEqual([]);
});

test("an executor's task is reported as departed, with its last state, when its annotation is removed", () => {
  const plain = taskPod();
  const pod = (...states: string[]): Pod => ({
    ...plain,
    metadata: {
      ...plain.metadata,
      labels: { ...plain.metadata.labels, [LABEL.framework]: 'f' },
      annotations: {
        ...plain.metadata.annotations,
        [ANNOTATION.frameworkId]: 'f',
        [ANNOTATION.executorInfo]: JSON.stringify({ executor_id: { value: 'e' }, resources: [] }),
        ...Object.fromEntries(
          states.map((state, at) => [`${EXECUTOR_TASK_PREFIX}${at}`, stored(at, state)]),
        ),
      },
    },
  });
  const previous = pod('TASK_RUNNING', 'TASK_FINISHED');
  expect(departedTasks({ kind: 'modified', previous, object: pod('TASK_RUNNING') })).toMatchObject([
    { id: 't1', state: 'TASK_FINISHED' },
  ]);
});

function stored(at: number, state: string): string {
  const id = { value: `t${at}` };
  const info = { name: id.value, task_id: id, agent_id: { value: 'node-1' }, resources: [] };
  return JSON.stringify({ info, state, updates: [], known: [] });
}

test('a task that departs while it runs gets the message of its end', () => {
  const [task] = departedTasks(gone({ ...taskPod(), status: { phase: 'Running' } }));
  expect(task?.message).toMatch(/deleted|removed/);
});
