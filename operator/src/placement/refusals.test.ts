import { expect, test } from '@jest/globals';
import type { PendingSlot } from '../../../common/model/job.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import { SHOP_OWNER, taskPod } from '../../../test/support/operatorWorld.ts';
import { type TaskView, taskViewOf } from '../tasks/taskView.ts';
import { refusalsOf, withoutHopeless } from './refusals.ts';

const MADE_MS = Date.parse('2026-01-01T00:00:00Z');
const dead = (agent: string, reason: string, generation = 0): TaskView =>
  taskViewOf(
    taskPod({
      agent,
      generation,
      metadata: { creationTimestamp: '2026-01-01T00:00:00Z' },
      status: { phase: 'Failed', reason, message: 'Pod was rejected' },
    }),
  );

test('an agent that refused a task is skipped for 45 seconds, but an agent whose task failed is not', () => {
  const tasks = [dead('node-1', 'OutOfcpu'), dead('node-2', 'DeadlineExceeded')];
  const after = (ms: number) => [...refusalsOf(tasks, MADE_MS + ms)];
  expect(after(44_000)).toEqual([['node-1', { reason: 'OutOfcpu', isFresh: true }]]);
  expect(after(45_000)).toEqual([['node-1', { reason: 'OutOfcpu', isFresh: false }]]);
});

test('an agent is skipped after a task could not be bound to it, counting from when the task was abandoned', () => {
  const killedAt = '2026-01-01T00:11:00Z';
  const pod = taskPod({
    metadata: { ownerReferences: [SHOP_OWNER], deletionTimestamp: killedAt },
    annotations: {
      [ANNOTATION.agent]: 'node-1',
      [ANNOTATION.notBound]: 'true',
      [ANNOTATION.killedAt]: killedAt,
    },
  });
  const task = taskViewOf({ ...pod, spec: { containers: pod.spec.containers } });
  const after = (ms: number) => [...refusalsOf([task], Date.parse(killedAt) + ms)];
  expect(after(44_000)).toEqual([['node-1', { reason: 'NotBound', isFresh: true }]]);
  expect(after(45_000)).toEqual([['node-1', { reason: 'NotBound', isFresh: false }]]);
});

const slot = (flaps: number): PendingSlot => ({ instance: 0, generation: 3, flaps, failures: 0 });

test.each<[string, string, number, boolean]>([
  ['because of its template', 'SysctlForbidden', 3, false],
  ['because of its template, below the refusal limit', 'SysctlForbidden', 2, true],
  ['for lack of resources', 'OutOfcpu', 3, true],
])(
  'a task that was refused %s (reason %s, %i times) is restarted: %s',
  (_why, reason, flaps, starts) => {
    const slots = [slot(flaps)];
    expect(withoutHopeless(slots, [dead('node-1', reason, 2)])).toEqual(starts ? slots : []);
  },
);
