import { describe, expect, test } from '@jest/globals';
import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ended, RUNNING, taskPod } from '../../../test/support/operatorWorld.ts';
import { REVOCABLE_CPU, REVOCABLE_MEMORY, taskViewOf } from './taskView.ts';

const view = (pod: Pod) => taskViewOf(pod);
const annotated = (annotations: Record<string, string>) => view(taskPod({ annotations }));

describe('a task', () => {
  test('is read from labels, annotations and requests', () => {
    expect(
      view(
        taskPod({
          instance: 3,
          generation: 2,
          role: 'eng/web',
          tier: 'production',
          status: RUNNING,
        }),
      ),
    ).toMatchObject({
      key: 'apps/shop-3-2',
      agent: 'node-1',
      framework: 'mezzo-jobs',
      role: 'eng/web',
      tier: 'production',
      jobKey: 'ServiceJob/apps/shop',
      instance: 3,
      generation: 2,
      resources: { cpus: 1000, mem: 2 ** 26 },
      revocable: {},
      held: true,
      terminal: false,
      startedAtMs: Date.UTC(2026, 0, 1, 0, 0, 1),
      readySinceMs: Date.UTC(2026, 0, 1, 0, 0, 2),
    });
  });
  test('that is revocable has its borrowed CPU read from an extended resource, and its memory from an annotation', () => {
    const requests = { [REVOCABLE_CPU]: '500', [REVOCABLE_MEMORY]: '1048576' };
    const pod = taskPod({
      tier: 'revocable',
      annotations: { [ANNOTATION.resources]: '{"mem":"1Gi"}' },
    });
    const lent = {
      ...pod,
      spec: { ...pod.spec, containers: [{ name: 'task', image: 'x', resources: { requests } }] },
    };
    expect(view(lent)).toMatchObject({
      tier: 'revocable',
      resources: { mem: 2 ** 30 },
      revocable: { cpus: 500, mem: 2 ** 20 },
    });
  });
  test.each<[string, string]>([
    ['no JSON', 'a lot'],
    ['JSON of another kind', '"1Gi"'],
    ['null', 'null'],
    ['a list', '[1]'],
    ['amounts nobody can read', '{"mem":"-5","cpus":"many"}'],
  ])('ignores an invalid resource annotation (%s)', (_what, text) => {
    expect(annotated({ [ANNOTATION.resources]: text }).resources).toEqual({
      cpus: 1000,
      mem: 2 ** 26,
    });
    expect(annotated({ [ANNOTATION.reserved]: text }).reserved).toEqual({});
  });
  test('treats non-numeric annotations as zero', () => {
    const task = annotated({
      [ANNOTATION.flaps]: 'x',
      [ANNOTATION.failures]: '',
      [ANNOTATION.priority]: 'high',
    });
    expect(task).toMatchObject({ flaps: 0, failures: 0, priority: 0 });
  });
  test('uses its role label if it has no role annotation, and the default role if both are missing', () => {
    const pod = taskPod();
    const bare = (labels: Record<string, string>): Pod => ({
      ...pod,
      metadata: { ...pod.metadata, annotations: {}, labels },
    });
    expect(view(bare({ [LABEL.framework]: 'f', [LABEL.role]: 'web' })).role).toBe('web');
    expect(view(bare({ [LABEL.framework]: 'f' })).role).toBe('*');
  });
  test.each([
    ['before its start: it has never been ready', '2026-01-01T00:00:00Z', 'Starting'],
    ['after it: it is not any more', '2026-01-01T00:05:00Z', 'NotReady'],
  ])(
    'has the right reason when it has been unready since a time %s',
    (_when, lastTransitionTime, reason) => {
      const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime }];
      const task = view(taskPod({ status: { ...RUNNING, conditions } }));
      expect(task.state).toMatchObject({ state: 'STARTING', reason });
    },
  );
  test('reports which init container is still running, and since when', () => {
    const startedAt = '2026-01-01T00:00:02Z';
    const status = {
      phase: 'Pending' as const,
      initContainerStatuses: [{ name: 'wait-for-db', state: { running: { startedAt } } }],
      containerStatuses: [{ name: 'task', state: { waiting: { reason: 'PodInitializing' } } }],
    };
    expect(view(taskPod({ status })).state.message).toBe(
      `init container wait-for-db runs since ${startedAt}`,
    );
  });
  test('treats an unknown tier as preemptible', () => {
    expect(view(taskPod({ tier: 'gold' })).tier).toBe('preemptible');
  });
});

describe("a task's run", () => {
  test('starts when its first container starts', () => {
    expect(view(taskPod({ status: ended(0) })).startedAtMs).toBe(Date.UTC(2026, 0, 1, 0, 0, 1));
  });
  test('has no start time if the kubelet rejected the Pod, even though status.startTime is set', () => {
    const status = {
      phase: 'Failed' as const,
      reason: 'OutOfcpu',
      startTime: '2026-01-01T00:00:05Z',
    };
    expect(view(taskPod({ status }))).toMatchObject({
      state: { state: 'LOST', reason: 'OutOfcpu' },
      startedAtMs: undefined,
      terminal: true,
    });
  });
  test('has no start time while its image is missing', () => {
    const waiting = { reason: 'ErrImagePull', message: 'not found' };
    const status = {
      phase: 'Pending' as const,
      startTime: '2026-01-01T00:00:05Z',
      containerStatuses: [{ name: 'task', state: { waiting } }],
    };
    expect(view(taskPod({ status })).startedAtMs).toBeUndefined();
  });
  test.each([
    ['counts as lost, not failed, if its node was removed while it ran', RUNNING, 'LOST'],
    ['counts as failed if it failed before its node was removed', ended(3), 'FAILED'],
  ])('%s', (_how, before, state) => {
    const gone = { type: 'DisruptionTarget', status: 'True', reason: 'DeletionByPodGC' };
    const status = { ...before, phase: 'Failed' as const, conditions: [gone] };
    expect(view(taskPod({ status })).state.state).toBe(state);
  });
  test("lasts from the Pod's start time until the Pod became unready, if the Pod was evicted", () => {
    const terminated = { exitCode: 137, reason: 'ContainerStatusUnknown' };
    const status = {
      phase: 'Failed' as const,
      reason: 'Evicted',
      startTime: '2026-01-01T00:00:05Z',
      conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: '2026-01-04T00:00:00Z' }],
      containerStatuses: [{ name: 'task', state: { terminated } }],
    };
    expect(view(taskPod({ status }))).toMatchObject({
      startedAtMs: Date.UTC(2026, 0, 1, 0, 0, 5),
      terminalAtMs: Date.UTC(2026, 0, 4),
    });
  });
});
