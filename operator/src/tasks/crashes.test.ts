import { expect, test } from '@jest/globals';
import type { ContainerStatus, Pod } from '../../../common/schema/kubeObjects.ts';
import { lastCrashOf } from './crashes.ts';

const at = (second: number): string => `2026-01-01T00:00:${String(second).padStart(2, '0')}Z`;
const end = (exitCode: number, finished: number, reason = 'Error') => ({
  terminated: {
    exitCode,
    reason,
    startedAt: at(finished - 2),
    finishedAt: at(finished),
    message: 'starting\nno such table\n',
  },
});
const WAITS = { waiting: { reason: 'CrashLoopBackOff' } };
const RUNS = { running: { startedAt: at(30) } };

interface Statuses {
  readonly web?: Partial<ContainerStatus>;
  readonly init?: Partial<ContainerStatus>;
  readonly sidecar?: Partial<ContainerStatus>;
}

const crash = ({ web, init, sidecar }: Statuses, spec: Partial<Pod['spec']> = {}) => {
  const named = (name: string, status: Partial<ContainerStatus> | undefined) =>
    status === undefined ? [] : [{ name, ...status }];
  return lastCrashOf({
    metadata: { name: 'p' },
    spec: {
      restartPolicy: 'Always',
      containers: [{ name: 'web', image: 'x' }],
      initContainers: [
        { name: 'init', image: 'x' },
        { name: 'sidecar', image: 'x', restartPolicy: 'Always' },
      ],
      ...spec,
    },
    status: {
      phase: 'Running',
      containerStatuses: named('web', web),
      initContainerStatuses: [...named('init', init), ...named('sidecar', sidecar)],
    },
  });
};

test.each<[string, Statuses, string, number]>([
  [
    'waits to be started again',
    { web: { restartCount: 2, state: WAITS, lastState: end(3, 9) } },
    'container web exited with 3, last output: `no such table`',
    3,
  ],
  [
    'runs again',
    { web: { restartCount: 2, state: RUNS, lastState: end(0, 9) } },
    'container web exited with 0, last output: `no such table`',
    2,
  ],
  [
    'is an init container',
    { init: { restartCount: 0, state: end(1, 9) }, web: { state: WAITS } },
    'init container init exited with 1, last output: `no such table`',
    1,
  ],
  [
    'is a sidecar, and not the first that ended',
    {
      sidecar: { restartCount: 1, state: RUNS, lastState: end(2, 20) },
      web: { restartCount: 1, state: RUNS, lastState: end(3, 9) },
    },
    'container sidecar exited with 2, last output: `no such table`',
    2,
  ],
])('a container that crashed is reported when it %s', (_when, statuses, message, count) => {
  expect(crash(statuses)).toMatchObject({ message, count, ranMs: 2000 });
});

test.each<[string, Statuses, Partial<Pod['spec']>]>([
  ['a Pod that runs', { web: { restartCount: 0, state: RUNS } }, {}],
  ['an init container that is done', { init: { restartCount: 0, state: end(0, 9) } }, {}],
  [
    'a node that was restarted',
    { web: { restartCount: 1, state: RUNS, lastState: end(255, 9, 'Unknown') } },
    {},
  ],
  [
    'a container that nobody starts again',
    { web: { state: end(3, 9) } },
    { restartPolicy: 'Never' },
  ],
])('reports no crash for %s', (_what, statuses, spec) => {
  expect(crash(statuses, spec)).toBeUndefined();
});
