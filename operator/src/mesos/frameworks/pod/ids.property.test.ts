import { expect, test } from '@jest/globals';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { ExecutorInfo } from '../../../../../common/schema/mesos/task.ts';
import * as fc from '../../../../../test/support/fastCheck.ts';
import { POD_CONTEXT, parsedTask } from '../../../../../test/support/taskPods.ts';
import { taskGroupToPod } from './groupToPod.ts';
import { podTasks } from './podMetadata.ts';
import { taskToPod } from './taskToPod.ts';

/**
 * Task ids that Mesos accepts, deliberately similar to each other: they differ in case, punctuation
 * or length.
 */
const id = fc.oneof(
  fc.string({
    unit: fc.constantFrom('a', 'A', 'b', '_', '-', '.', ' ', '1', 'é', '"'),
    minLength: 1,
    maxLength: 6,
  }),
  fc.string({ unit: fc.constantFrom('a', 'A', '_'), minLength: 250, maxLength: 255 }),
);
const isValidId = (text: string): boolean => text !== '.' && text !== '..';

const podOf = (task: string): Pod => {
  const translated = taskToPod(parsedTask(task), POD_CONTEXT);
  if (!translated.ok) throw new Error(translated.refusal);
  return translated.value.pod;
};

const LABEL_VALUE = /^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$/;

test("every task id can be read back from its Pod unchanged, and the Pod's name and labels are valid", () => {
  fc.assert(
    fc.property(id.filter(isValidId), (task) => {
      const pod = podOf(task);
      expect(podTasks(pod).map((podTask) => podTask.task)).toEqual([task]);
      expect(pod.metadata.name).toMatch(/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/);
      for (const value of Object.values(pod.metadata.labels ?? {}))
        expect(value).toMatch(LABEL_VALUE);
    }),
    { numRuns: 500 },
  );
});

test('the task ids of a group are read back in order', () => {
  const executor = ExecutorInfo.parse({ executor_id: { value: 'E' } });
  const ids = fc.uniqueArray(id.filter(isValidId), { minLength: 1, maxLength: 5 });
  fc.assert(
    fc.property(ids, (tasks) => {
      const translated = taskGroupToPod(
        tasks.map((taskName) => parsedTask(taskName)),
        executor,
        POD_CONTEXT,
      );
      if (!translated.ok) throw new Error(translated.refusal);
      expect(podTasks(translated.value.pod).map((podTask) => podTask.task)).toEqual(tasks);
    }),
    { numRuns: 200 },
  );
});

test('1,000 similar task ids all get different Pod names', () => {
  const names = new Map<string, string>();
  for (const task of fc.sample(id.filter(isValidId), { numRuns: 1_000, seed: 1 })) {
    const { name } = podOf(task).metadata;
    expect(names.get(name) ?? task).toBe(task);
    names.set(name, task);
  }
});

test.each(['', '.', '..', 'a/b', 'a\\b', 'a\nb', 'x'.repeat(256)])(
  'the id %j is refused',
  (task) => {
    const translated = taskToPod(parsedTask(task), POD_CONTEXT);
    expect(translated).toMatchObject({ ok: false, refusal: expect.stringMatching(/^task_id: /) });
  },
);

test('no tasks are read from a Pod with an invalid annotation', () => {
  const annotated = (text: string): Pod => ({
    ...podOf('a'),
    metadata: { name: 'x', annotations: { 'mezzo.dev/task-group': text } },
  });
  for (const text of ['', '{', '1', '[1]', '[{"id":1,"name":"a"}]', '[{"id":"a"}]'])
    expect(podTasks(annotated(text))).toEqual([]);
});
