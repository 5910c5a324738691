import { expect, test } from '@jest/globals';
import { frameworkId } from '../../../../../common/model/ids.ts';
import { ExecutorInfo, TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import { executorTaskFault } from './executorFaults.ts';
import { newTask, recordBytes } from './executorRecord.ts';

const resources = [
  { name: 'cpus', type: 'SCALAR', scalar: { value: 1 } },
  { name: 'mem', type: 'SCALAR', scalar: { value: 64 } },
];
const executorWith = (value: string): ExecutorInfo =>
  ExecutorInfo.parse({ executor_id: { value: 'e' }, command: { value }, resources });
const taskWith = (value: string): TaskInfo =>
  TaskInfo.parse({
    name: 't',
    task_id: { value: 't' },
    agent_id: { value: 'node-1' },
    resources,
    labels: { labels: [{ key: 'note', value }] },
  });

test('the size of a record is measured in UTF-8 bytes', () => {
  const bytesWith = (text: string): number =>
    recordBytes(executorWith(text), [newTask(taskWith(text))]);
  // The character takes three bytes, and occurs once in the executor and once in the task.
  expect(bytesWith('語') - bytesWith('a')).toBe(4);
});

test('a task is refused if it exceeds the maximum size in UTF-8 bytes', () => {
  const faultWith = (text: string): string | undefined =>
    executorTaskFault(taskWith(text), executorWith(text), frameworkId('f'));
  expect(faultWith('a'.repeat(12_000))).toBeUndefined();
  expect(faultWith('語'.repeat(12_000))).toMatch(/are 72\d{3} bytes long as JSON/);
});
