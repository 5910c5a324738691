import { expect, test } from '@jest/globals';
import { taskPod } from '../../../../test/support/operatorWorld.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { withPerAgent } from './withPerAgent.ts';

test('a waiting instance is held back until the instance that an update replaces has a new task', () => {
  const task = taskViewOf(taskPod({ instance: 1 }));
  const plan = {
    status: { update: { replaced: '1' } },
    demand: [{ task: { instance: 0 } }],
    kills: [],
  } as unknown as Parameters<typeof withPerAgent>[0];
  const facts = {
    perAgent: { numbers: [0, 1], targetAgents: new Set<string>(), surplus: new Set<number>() },
    tasks: [task],
  };
  expect(withPerAgent(plan, { ...facts, templateHash: 'newer' }).demand).toEqual([]);
  expect(withPerAgent(plan, { ...facts, templateHash: task.templateHash }).demand).toHaveLength(1);
});
