import { expect, test } from '@jest/globals';
import type { Container, Pod } from '../../../../common/schema/kubeObjects.ts';
import { taskPod } from '../../../../test/support/operatorWorld.ts';
import { decideTaskEntry } from '../../journal/entries/decideTaskEntry.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { describeTrouble, describeUnready } from './describeTask.ts';
import { recentFailures } from './recentFailures.ts';

const STARTED = '2026-01-01T00:00:00Z';
const at = (second: number): string => `2026-01-01T00:00:${String(second).padStart(2, '0')}Z`;

interface End {
  readonly exitCode: number;
  readonly reason?: string;
  /** End time, in seconds after the start. */
  readonly endedAt: number;
  /** Time of the last readiness change. If unset, the task was never ready. */
  readonly unreadyAt?: number;
  readonly hasHealth?: boolean;
}

function ended({ exitCode, reason = 'Error', endedAt, unreadyAt, hasHealth = true }: End): Pod {
  const pod = taskPod();
  const probe = { initialDelaySeconds: 15, periodSeconds: 10, failureThreshold: 1 };
  const containers = pod.spec.containers.map(
    (container): Container => (hasHealth ? { ...container, livenessProbe: probe } : container),
  );
  const terminated = { exitCode, reason, startedAt: STARTED, finishedAt: at(endedAt) };
  const lastTransitionTime = unreadyAt === undefined ? STARTED : at(unreadyAt);
  return {
    ...pod,
    spec: { ...pod.spec, containers },
    status: {
      phase: 'Failed',
      conditions: [{ type: 'ContainersReady', status: 'False', lastTransitionTime }],
      containerStatuses: [{ name: 'task', state: { terminated } }],
    },
  };
}

const KILLED = /^instance 0 on node-1: its health check failed and it was killed \(exited with/;
const LIKE_KILLED = /exited with 143, possibly killed after a failed health check/;

test.each<[string, End, RegExp]>([
  ['when it was never ready before the failure threshold', { exitCode: 137, endedAt: 45 }, KILLED],
  [
    'when it became unready long before it ended',
    { exitCode: 137, endedAt: 50, unreadyAt: 20 },
    KILLED,
  ],
  [
    'when it exited on the first signal',
    { exitCode: 143, endedAt: 20, unreadyAt: 20 },
    LIKE_KILLED,
  ],
  [
    'when it exited by itself',
    { exitCode: 3, endedAt: 20, unreadyAt: 20 },
    /: Error: exited with 3$/,
  ],
  ['when it ended before the first check', { exitCode: 3, endedAt: 5 }, /: Error: exited with 3$/],
  [
    'when the kernel killed it',
    { exitCode: 137, reason: 'OOMKilled', endedAt: 20, unreadyAt: 20 },
    /: OOMKilled: exited with 137; it needs more than/,
  ],
  [
    'when it has no health check',
    { exitCode: 137, endedAt: 45, hasHealth: false },
    /: Error: exited with 137$/,
  ],
])('describes the health check of a failed task, %s', (_how, end, text) => {
  expect(describeTrouble(taskViewOf(ended(end)))).toMatch(text);
});

test.each<[End, string]>([
  [{ exitCode: 143, endedAt: 45 }, 'exited with 143; its health check had failed'],
  [{ exitCode: 143, endedAt: 5 }, 'exited with 143'],
  [{ exitCode: 3, endedAt: 45 }, 'exited with 3'],
  [{ exitCode: 137, reason: 'OOMKilled', endedAt: 45 }, 'exited with 137'],
])('the recent failures and the journal record %j as "%s"', (end, message) => {
  const task = taskViewOf(ended(end));
  expect(recentFailures({ status: {}, tasks: [task] })).toMatchObject([{ message }]);
  expect(decideTaskEntry({ task, nowMs: 0, scheduler: 'a' })).toMatchObject({ message });
});

test('lists the required volumes of a task whose container is being created', () => {
  const pod = taskPod();
  const waiting = { reason: 'ContainerCreating' };
  const volumes = [
    { name: 'a', secret: { secretName: 'tls' } },
    { name: 'b', configMap: { name: 'app', optional: true } },
    { name: 'c', persistentVolumeClaim: { claimName: 'data' } },
  ];
  const made: Pod = {
    ...pod,
    spec: { ...pod.spec, volumes },
    status: { phase: 'Pending', containerStatuses: [{ name: 'task', state: { waiting } }] },
  };
  expect(describeUnready([taskViewOf(made)])).toMatch(
    /; it must be able to mount secret tls, claim data \(spec.template.volumes\)$/,
  );
});

test('names a missing secret and the template fields that may refer to it', () => {
  const waiting = { reason: 'CreateContainerConfigError', message: 'secret "db" not found' };
  const status = {
    phase: 'Pending' as const,
    containerStatuses: [{ name: 'task', state: { waiting } }],
  };
  expect(describeTrouble(taskViewOf({ ...taskPod(), status }))).toMatch(
    /: secret "db" not found; create the missing object.*or correct env, envFrom or volumes of spec.template$/,
  );
});

test('advises changing the template if similar agents would also refuse the task', () => {
  const status = {
    phase: 'Failed' as const,
    reason: 'SysctlForbidden',
    message: 'forbidden sysctl: "a"',
  };
  expect(describeTrouble(taskViewOf(taskPod({ status })))).toMatch(
    /^instance 0 on node-1: SysctlForbidden: forbidden sysctl: "a"; correct the template: /,
  );
});
