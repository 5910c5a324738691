import { beforeEach, describe, expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../common/model/labels.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { ended, OperatorWorld, RUNNING, taskPod } from '../../../test/support/operatorWorld.ts';
import { monitorTransitions } from './monitorTransitions.ts';

let all: OperatorWorld;
let refusals: string[];
let illegal: string[];
let logged: unknown[];

beforeEach(() => {
  all = new OperatorWorld(new FakeClock());
  refusals = [];
  illegal = [];
  logged = [];
  monitorTransitions(
    all.world.pods,
    {
      nodeRefusal: (reason) => refusals.push(reason),
      illegalTransition: (from, to) => illegal.push(`${from} ${to}`),
    },
    { error: (_, fields) => logged.push(fields) },
  );
});

describe('a Pod that a kubelet refused', () => {
  test('is counted once, with the reason', () => {
    const pod = all.pod(taskPod());
    const refused = { phase: 'Failed' as const, reason: 'OutOfcpu', message: 'no capacity' };
    all.report(pod.metadata.name, refused);
    all.report(pod.metadata.name, { ...refused, message: 'still no capacity' });
    expect(refusals).toEqual(['OutOfcpu']);
  });
  test('does not count a Pod that ran and then failed as refused', () => {
    const pod = all.pod(taskPod({ status: RUNNING }));
    const terminated = {
      exitCode: 1,
      startedAt: '2026-01-01T00:00:00Z',
      finishedAt: '2026-01-01T00:00:09Z',
    };
    all.report(pod.metadata.name, {
      phase: 'Failed',
      containerStatuses: [{ name: 'task', state: { terminated } }],
    });
    expect(refusals).toEqual([]);
  });
});

describe('an illegal task transition', () => {
  test('is reported when one terminal state changes to another', () => {
    const pod = all.pod(taskPod({ status: ended(0) }));
    all.report(pod.metadata.name, ended(1));
    expect(illegal).toEqual(['FINISHED FAILED']);
    expect(logged).toMatchObject([{ name: pod.metadata.name }]);
  });
  test.each([
    ['the job was scaled down, or no longer needs this extra instance', []],
    ['its framework killed it', ['KILLING RUNNING']],
  ])('is judged by the reason when a kill is taken back: %s', (why, expected) => {
    const { name, namespace = '' } = all.pod(taskPod({ status: RUNNING })).metadata;
    for (const reason of [why, null])
      all.api.patch(PODS, { name, namespace }, 'merge', {
        metadata: { annotations: { [ANNOTATION.killReason]: reason } },
      });
    expect(illegal).toEqual(expected);
  });
  test.each([
    { isDeleted: false, expected: [] },
    { isDeleted: true, expected: ['KILLING PREEMPTING'] },
  ])('is reported for a second reason to stop only after the deletion: %j', (row) => {
    const { name, namespace = '' } = all.pod(taskPod({ status: RUNNING })).metadata;
    for (const intent of ['kill', 'preempt']) {
      all.api.patch(PODS, { name, namespace }, 'merge', {
        metadata: { annotations: { [ANNOTATION.intent]: intent } },
      });
      if (row.isDeleted) all.api.delete(PODS, { name, namespace });
    }
    expect(illegal).toEqual(row.expected);
  });
  test('is not reported when the watch only skipped intermediate states', () => {
    const pod = all.pod(taskPod());
    all.report(pod.metadata.name, ended(0));
    expect(illegal).toEqual([]);
  });
});
