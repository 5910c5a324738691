import { expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup, Tier } from '../../../../common/model/job.ts';
import { RUNNING, taskPod } from '../../../../test/support/operatorWorld.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { evictionCheck } from './gatherPreemption.ts';

const group = (tier: Tier, priority = 0): TaskGroup => ({
  jobKey: 'Batch/apps/vip',
  jobUid: 'uid-vip',
  role: rolePath('web'),
  tier,
  priority,
  resources: { cpus: 1_000 },
  revocable: {},
  constraints: [],
});

test.each<[string, boolean, TaskGroup]>([
  ['a task of a lower tier in any role', true, { ...group('production'), role: rolePath('db') }],
  ['the task with the lowest priority in its role', true, group('preemptible', 2)],
  ['no task of equal priority', false, group('preemptible', 1)],
  ['no task of another role', false, { ...group('preemptible', 9), role: rolePath('db') }],
])('a group may evict %s', (_victim, may, candidate) => {
  const tasks = [3, 1, 2].map((instance) => taskViewOf(taskPod({ instance, status: RUNNING })));
  const rankOf = ({ tier, instance }: TaskView) => ({ tier, priority: instance });
  expect(evictionCheck(tasks, rankOf)(candidate)).toBe(may);
});
