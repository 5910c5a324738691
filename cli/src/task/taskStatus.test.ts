import { expect, test } from '@jest/globals';
import type { ContainerObject, PodObject } from '../objects.ts';
import { exitCodeOf, stateOf } from './taskStatus.ts';

const pod = (status: PodObject['status'], metadata = {}): PodObject => ({
  kind: 'Pod',
  metadata: { name: 'web-1a2b3c-0-0', ...metadata },
  spec: { nodeName: 'node-1' },
  status: { phase: 'Running', ...status },
});

const container = (
  state: ContainerObject['state'],
  more: Partial<ContainerObject> = {},
): ContainerObject => ({ name: 'task', restartCount: 0, ...(state && { state }), ...more });

const ended = (exitCode: number, reason: string, finishedAt = '2026-01-01T00:00:00Z') => ({
  terminated: { exitCode, reason, finishedAt },
});

test.each<[string, PodObject, string, number | undefined]>([
  ['runs', pod({ containerStatuses: [container({ running: {} })] }), 'Running', undefined],
  [
    'waits for its image',
    pod({
      phase: 'Pending',
      containerStatuses: [container({ waiting: { reason: 'ImagePullBackOff' } })],
    }),
    'ImagePullBackOff',
    undefined,
  ],
  [
    'crashes again and again',
    pod({
      containerStatuses: [
        container({ waiting: { reason: 'CrashLoopBackOff' } }, { lastState: ended(3, 'Error') }),
      ],
    }),
    'CrashLoopBackOff',
    3,
  ],
  [
    'ended, after its init container',
    pod({
      phase: 'Failed',
      initContainerStatuses: [container(ended(0, 'Completed'))],
      containerStatuses: [container(ended(137, 'OOMKilled', '2026-01-01T00:01:00Z'))],
    }),
    'OOMKilled',
    137,
  ],
  [
    'is being stopped',
    pod({}, { deletionTimestamp: '2026-01-01T00:00:00Z' }),
    'Stopping',
    undefined,
  ],
  ['was evicted', pod({ phase: 'Failed', reason: 'Evicted' }), 'Evicted', undefined],
])('reports the state and exit code of a task that %s', (_what, task, state, exitCode) => {
  expect(stateOf(task)).toBe(state);
  expect(exitCodeOf(task)).toBe(exitCode);
});
