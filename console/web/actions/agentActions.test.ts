import { expect, test } from '@jest/globals';
import type { TaskRow } from '../data/taskList.ts';
import { agentActions } from './agentActions.ts';
import type { Plan } from './plan.ts';

const PODS = [
  { task: 'shop/web-0', job: 'ServiceJob/shop/web' },
  { task: 'shop/web-1', job: 'ServiceJob/shop/web', ended: 1 },
  { task: 'data/spark-7' },
  { task: 'tools/wiki-x', job: 'Deployment/tools/wiki' },
] as unknown as readonly TaskRow[];

function planOf(name: string, cells: Partial<Parameters<typeof agentActions>[0]> = {}): Plan {
  const pods = new Map(PODS.map((pod) => [pod.task, pod]));
  const node = { agent: 'node-7', tasks: 42, guests: 1, pods, nowMs: 5_000, ...cells };
  return agentActions(node)
    .find((action) => action.name === name)
    ?.decide({ hours: '2' }) as Plan;
}

test('draining a node creates a time-limited maintenance window', () => {
  const { write, noUndo } = planOf('drain');
  expect(write.path).toBe('apis/mezzo.dev/v1alpha1/maintenancewindows');
  expect(write.body).toMatchObject({
    kind: 'MaintenanceWindow',
    metadata: { name: 'drain-node-7-5', labels: { 'mezzo.dev/agent-drain': 'true' } },
    spec: { agents: ['node-7'], durationSeconds: 7_200, mode: 'Drain' },
  });
  expect(noUndo).toBeUndefined();
});

test('a drain names the Pods that go and those that stay, and counts those that are hidden', () => {
  expect(planOf('drain').warnings).toEqual([
    '41 tasks are evicted: shop/web-0, data/spark-7 and 39 more',
    expect.stringContaining('sla.minAvailable'),
    '1 Pod of another controller is not moved: tools/wiki-x',
    expect.stringContaining('kubectl drain node-7'),
  ]);
  expect(planOf('drain', { pods: undefined }).warnings[0]).toBe('41 tasks are evicted');
});

test('a drain of a node without tasks does not promise an empty node', () => {
  expect(planOf('drain', { tasks: 0, guests: 0, closed: 'InMaintenance' }).warnings).toEqual([
    expect.stringContaining('already closed'),
    'it has no task to evict',
    expect.stringContaining('Pods outside every role stay'),
  ]);
});

test.each([
  [{}, 'Takes tasks', []],
  [{ closed: 'NodeCordoned' }, 'Cordoned', ['already closed']],
  [{ closed: 'AgentFrozen' }, 'Frozen', ['already closed']],
  [{ closed: 'InMaintenance' }, 'In maintenance', ['already closed']],
  [{ closed: 'NodeNotReady', lostAt: 9 }, 'Does not answer', ['already closed', 'declared lost']],
])('a freeze of a node with %j begins at "%s"', (cells, before, notes) => {
  expect(planOf('freeze', cells)).toMatchObject({
    changes: [{ before, after: 'Frozen for 2 hours' }],
    warnings: [...notes, 'evicts no Pod'].map((note) => expect.stringContaining(note)),
  });
});
