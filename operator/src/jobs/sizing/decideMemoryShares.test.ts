import { expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  ended,
  nodeOf,
  RUNNING,
  type TaskShape,
  taskPod,
} from '../../../../test/support/operatorWorld.ts';
import { REVOCABLE_CPU, REVOCABLE_MEMORY } from '../../tasks/taskView.ts';
import { decideMemoryShares } from './decideMemoryShares.ts';

const GIB = 2 ** 30;
const HOUR_MS = 3_600_000;
const NOW_MS = Date.UTC(2026, 0, 9, 12);

const startedBefore = (hours: number): NonNullable<Pod['status']> => ({
  ...RUNNING,
  startTime: isoTime(NOW_MS - hours * HOUR_MS),
});

const task = (hours: number, shape: TaskShape = {}): Pod =>
  taskPod({ mem: '4Gi', ...shape, status: startedBefore(hours) });

const foreign = (hours: number): Pod => ({
  metadata: { name: 'dns', namespace: 'kube-system', uid: 'uid-dns' },
  spec: {
    nodeName: 'node-1',
    containers: [{ name: 'c', image: 'x', resources: { requests: { memory: '4Gi' } } }],
  },
  status: startedBefore(hours),
});

const withRequests = (pod: Pod, requests: { readonly [name: string]: string }): Pod => ({
  ...pod,
  spec: { ...pod.spec, containers: [{ name: 'task', image: 'app:1', resources: { requests } }] },
});

const cpuBorrower = (hours: number): Pod =>
  withRequests(task(hours, { tier: 'revocable' }), {
    cpu: '0',
    memory: '4Gi',
    [REVOCABLE_CPU]: '500',
  });

function bestEffortBorrower(hours: number): Pod {
  const pod = withRequests(task(hours, { tier: 'revocable' }), { [REVOCABLE_CPU]: '500' });
  const annotations = { ...pod.metadata.annotations, [ANNOTATION.resources]: '{"mem":"4Gi"}' };
  return { ...pod, metadata: { ...pod.metadata, annotations } };
}

const sharesOf = (pods: readonly Pod[], peak?: number) =>
  decideMemoryShares({
    node: nodeOf('node-1', { cpu: '8', memory: '16Gi' }),
    pods,
    peakOf: (jobKey) => (jobKey === 'ServiceJob/apps/shop' ? peak : undefined),
    dayMs: 24 * HOUR_MS,
    nowMs: NOW_MS,
  });

test.each<[string, Pod, number | undefined, number]>([
  ['a job that was measured keeps its peak', task(2), GIB, GIB],
  ['a peak above the request is no more than that', task(2), 9 * GIB, 4 * GIB],
  ['in its first hour a Pod keeps all, whatever its job needed', task(0.9), GIB, 4 * GIB],
  ['a job of which no day is known keeps all', task(23), undefined, 4 * GIB],
  ['then what its node sees is enough', task(25), undefined, 0],
  ['a Pod of others keeps all for a day', foreign(23), GIB, 4 * GIB],
  ['and lends after it', foreign(25), GIB, 0],
  ['a borrower of CPU lends from its memory request too', cpuBorrower(25), undefined, 0],
  ['a BestEffort borrower of CPU keeps all', bestEffortBorrower(99), undefined, 4 * GIB],
])('%s', (_sentence, pod, peak, keepsBytes) => {
  expect(sharesOf([pod], peak)).toEqual({
    freeBytes: 12 * GIB,
    owners: [{ uid: pod.metadata.uid, ownsBytes: 4 * GIB, keepsBytes }],
    borrowers: [],
  });
});

test('a Pod that borrows memory is not counted as an owner of memory, and an ended Pod holds no memory', () => {
  const borrowed = { cpu: '0', memory: '0', [REVOCABLE_CPU]: '500', [REVOCABLE_MEMORY]: `${GIB}` };
  const borrower = withRequests(task(2, { job: 'batch', tier: 'revocable' }), borrowed);
  const dead = taskPod({ job: 'dead', mem: '4Gi', status: ended(0) });
  expect(sharesOf([borrower, dead])).toEqual({
    freeBytes: 16 * GIB,
    owners: [],
    borrowers: [{ uid: borrower.metadata.uid, borrowsBytes: GIB }],
  });
});

test("free memory is zero when requests exceed the node's capacity", () => {
  const pods = [0, 1, 2, 3, 4].map((instance) => task(2, { instance }));
  expect(sharesOf(pods).freeBytes).toBe(0);
});
