import { expect, test } from '@jest/globals';
import { ANNOTATION, LABEL, TASK_FINALIZER } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isKeptPod, isWorthKeeping, willBeWorthKeeping } from './keptPod.ts';

const failed = ({ metadata = {}, spec = {}, status = {} } = {}): Pod => ({
  metadata: {
    name: 'task',
    labels: { [LABEL.framework]: 'spark', [LABEL.kept]: '0' },
    annotations: { [ANNOTATION.rolePath]: '*' },
    ...metadata,
  },
  spec: { containers: [{ name: 'task', image: 'spark' }], ...spec },
  status: {
    phase: 'Failed',
    containerStatuses: [
      { name: 'task', ready: false, restartCount: 0, state: { terminated: { exitCode: 3 } } },
    ],
    ...status,
  },
});

test.each([
  ['has an ephemeral claim', { spec: { volumes: [{ name: 'scratch', ephemeral: {} }] } }],
  ['has another finalizer', { metadata: { finalizers: ['example.com/address'] } }],
  ['is being deleted', { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } }],
  ['never ran', { status: { containerStatuses: [] } }],
])('a failed Pod is kept unless it %s', (_name, change) => {
  expect([failed(), failed(change)].map(isWorthKeeping)).toEqual([true, false]);
});

test('only a Pod whose container has failed is worth waiting for its final phase', () => {
  const exited = (exitCode: number): Pod =>
    failed({
      spec: { restartPolicy: 'Never' },
      status: {
        phase: 'Running',
        containerStatuses: [{ name: 'task', state: { terminated: { exitCode } } }],
      },
    });
  expect([exited(3), exited(0)].map(willBeWorthKeeping)).toEqual([true, false]);
});

test.each([
  ['runs', { status: { phase: 'Running' } }],
  ['has an unrecorded end', { metadata: { finalizers: [TASK_FINALIZER] } }],
  ['is no task', { metadata: { annotations: {} } }],
])('the label hides no Pod that %s', (_name, change) => {
  expect([failed(), failed(change)].map(isKeptPod)).toEqual([true, false]);
});
