import { describe, expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import type { TaskState } from '../../../../common/model/taskState.ts';
import type { ContainerStatus, Pod } from '../../../../common/schema/kubeObjects.ts';
import { ended, PULL_FAILS, RUNNING, taskPod } from '../../../../test/support/operatorWorld.ts';
import { taskStateOf } from './podState.ts';

type Status = NonNullable<Pod['status']>;
type Shape = NonNullable<Parameters<typeof taskPod>[0]>;

const STARTED_AT = '2026-01-01T00:00:01Z';
const ENDED_AT = '2026-01-01T00:10:01Z';

/** Metadata of a Pod that was deleted while running, one second before `ENDED_AT`. */
const DELETED = { deletionTimestamp: '2026-01-01T00:10:30Z', deletionGracePeriodSeconds: 30 };
/** Metadata of a Pod that was deleted long after `ENDED_AT`. */
const RELEASED = { deletionTimestamp: '2026-01-01T01:00:00Z', deletionGracePeriodSeconds: 0 };
const PREEMPTED = { [ANNOTATION.preemptedBy]: 'p-1' };
const LOST = { [ANNOTATION.lost]: 'node-1' };

const exited = (name: string, exitCode: number, more: object = {}): ContainerStatus => ({
  name,
  state: { terminated: { exitCode, startedAt: STARTED_AT, finishedAt: ENDED_AT, ...more } },
});
const failedWith = (exitCode: number, more: object): Status => ({
  phase: 'Failed',
  containerStatuses: [exited('task', exitCode, more)],
});
const failedFor = (reason: string, message = ''): Status => ({ phase: 'Failed', reason, message });
const unreadySince = (lastTransitionTime: string): Status => ({
  ...RUNNING,
  conditions: [{ type: 'Ready', status: 'False', lastTransitionTime }],
});
const disrupted = (status: Status, reason: string): Status => ({
  ...status,
  conditions: [{ type: 'DisruptionTarget', status: 'True', reason }],
});

const OUT_OF_DISK = failedFor(
  'Evicted',
  'Container task exceeded its local ephemeral storage limit "5Mi". ',
);
const INIT_FAILED: Status = { phase: 'Failed', initContainerStatuses: [exited('fetch', 1)] };
const EARLIER = { finishedAt: '2026-01-01T00:05:00Z' };
const FIRST_OF_TWO_FAILED: Status = {
  phase: 'Failed',
  containerStatuses: [exited('a', 3, EARLIER), exited('b', 0)],
};

type Row = readonly [name: string, pod: Shape, state: TaskState, reason: string];

const check = (...[_name, pod, state, reason]: Row): void =>
  expect(taskStateOf(taskPod(pod))).toMatchObject({ state, reason });

describe('the state of a live task', () => {
  test.each<Row>([
    ['bound, nothing started', {}, 'ASSIGNED', 'Assigned'],
    ['an image that cannot be pulled', { status: PULL_FAILS }, 'ASSIGNED', 'ImagePullBackOff'],
    ['started, not ready yet', { status: unreadySince(STARTED_AT) }, 'STARTING', 'Starting'],
    ['ready', { status: RUNNING }, 'RUNNING', 'Ready'],
    ['ready once, its probe fails now', { status: unreadySince(ENDED_AT) }, 'STARTING', 'NotReady'],
    ['node silent', { status: { ...RUNNING, phase: 'Unknown' } }, 'PARTITIONED', 'NodeUnreachable'],
    ['deleted by another client', { status: RUNNING, metadata: DELETED }, 'KILLING', 'Killed'],
    [
      'preempted by kube-scheduler',
      { status: disrupted(RUNNING, 'PreemptionByScheduler'), metadata: DELETED },
      'KILLING',
      'kube-scheduler preempted it',
    ],
    [
      'marked for preemption, not deleted yet',
      { status: RUNNING, annotations: PREEMPTED },
      'PREEMPTING',
      'Preempted',
    ],
    [
      'marked for a restart',
      { status: RUNNING, annotations: { [ANNOTATION.intent]: 'restart' } },
      'RESTARTING',
      'Restarted',
    ],
    [
      'marked for a drain',
      { status: RUNNING, annotations: { [ANNOTATION.intent]: 'drain' } },
      'DRAINING',
      'Drained',
    ],
    [
      'deleted with an unknown intent',
      { status: RUNNING, metadata: DELETED, annotations: { [ANNOTATION.intent]: 'toString' } },
      'KILLING',
      'Killed',
    ],
  ])('%s', check);
});

describe('the state of a task that was not stopped', () => {
  test.each<Row>([
    ['exited with 0', { status: ended(0) }, 'FINISHED', 'Completed'],
    ['exited with 3', { status: ended(3) }, 'FAILED', 'Error'],
    ['out of memory', { status: failedWith(137, { reason: 'OOMKilled' }) }, 'FAILED', 'OOMKilled'],
    ['past its deadline', { status: failedFor('DeadlineExceeded') }, 'FAILED', 'DeadlineExceeded'],
    ['refused by the kubelet', { status: failedFor('OutOfcpu') }, 'LOST', 'OutOfcpu'],
    ['evicted by the kubelet', { status: failedFor('Evicted') }, 'LOST', 'Evicted'],
    ['preempted by the kubelet', { status: failedFor('Preempting') }, 'LOST', 'Preempting'],
    ['exceeded its disk limit', { status: OUT_OF_DISK }, 'FAILED', 'DiskLimitExceeded'],
    ['the first of two containers failed', { status: FIRST_OF_TWO_FAILED }, 'FAILED', 'Error'],
    [
      'succeeded, and then its sidecar was killed',
      { status: { ...ended(0, EARLIER.finishedAt), initContainerStatuses: [exited('log', 137)] } },
      'FINISHED',
      'Completed',
    ],
    [
      'the kubelet lost track of its container',
      { status: failedWith(137, { reason: 'ContainerStatusUnknown' }) },
      'LOST',
      'ContainerStatusUnknown',
    ],
    [
      'declared lost',
      { status: RUNNING, annotations: LOST, metadata: DELETED },
      'LOST',
      'NodeUnreachable',
    ],
    [
      'declared lost, then seen to fail',
      { status: ended(1), annotations: LOST },
      'FAILED',
      'Error',
    ],
    [
      'finished between the intent and the deletion',
      { status: ended(0), annotations: PREEMPTED },
      'FINISHED',
      'Completed',
    ],
  ])('%s', check);

  test.each([
    ['finished', ended(0)],
    ['exceeded its disk limit', OUT_OF_DISK],
    ['was refused by the kubelet', failedFor('OutOfcpu')],
    ['failed in an init container', INIT_FAILED],
  ])('stays the same after the Pod is deleted, if the task %s', (_name, status) => {
    expect(taskStateOf(taskPod({ status, metadata: RELEASED }))).toEqual(
      taskStateOf(taskPod({ status })),
    );
  });

  test('includes the exit code in the message', () => {
    expect(taskStateOf(taskPod({ status: ended(3) })).message).toBe('exited with 3');
  });

  test.each([
    'failed to create containerd task: failed to create shim task: context canceled: unknown',
    'failed to start containerd task "65685cd2": context canceled: unknown',
  ])('is lost, not failed, if its kubelet died during the start: %s', (message) => {
    const status = failedWith(128, {
      reason: 'StartError',
      message,
      startedAt: '1970-01-01T00:00:00Z',
    });
    expect(taskStateOf(taskPod({ status }))).toMatchObject({
      state: 'LOST',
      reason: 'StartInterrupted',
    });
  });

  test("includes the container runtime's message if the program could not be started", () => {
    const message = 'exec: "slep": executable file not found in $PATH';
    expect(
      taskStateOf(taskPod({ status: failedWith(128, { reason: 'StartError', message }) })),
    ).toEqual({
      state: 'FAILED',
      reason: 'StartError',
      message: `could not be started: ${message}`,
    });
  });
});

describe('a task that ends after its Pod was deleted is KILLED', () => {
  test.each<[string, Shape, string]>([
    ['although it exits with 0', { status: ended(0) }, 'Killed'],
    ['although a container had failed before', { status: FIRST_OF_TWO_FAILED }, 'Killed'],
    [
      'by a preemption of Mezzo, which uses the Eviction API',
      { status: disrupted(ended(143), 'EvictionByEvictionAPI'), annotations: PREEMPTED },
      'Preempted',
    ],
    [
      'by kube-scheduler',
      { status: disrupted(ended(143), 'PreemptionByScheduler') },
      'kube-scheduler preempted it',
    ],
    [
      'by the taint manager',
      { status: disrupted(ended(143), 'DeletionByTaintManager') },
      'it does not tolerate a NoExecute taint of its node',
    ],
  ])('%s', (name, pod, reason) => check(name, { ...pod, metadata: DELETED }, 'KILLED', reason));
});
