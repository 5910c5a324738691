import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { frameworkId } from '../../../../../common/model/ids.ts';
import { LABEL } from '../../../../../common/model/labels.ts';
import type { KubeObject } from '../../../../../common/ports/kubeApi.ts';
import { NODES, PODS } from '../../../../../common/schema/kubeKinds.ts';
import type { ContainerStatus, Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { WireTaskStatus } from '../../../../../common/schema/mesos/event.ts';
import { ExecutorInfo } from '../../../../../common/schema/mesos/task.ts';
import { timestamp } from '../../../../../sandbox/fakeApi/objectRules.ts';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import {
  FrameworkHarness,
  type Subscription,
} from '../../../../../test/support/frameworkHarness.ts';
import { POD_CONTEXT, parsedTask } from '../../../../../test/support/taskPods.ts';
import { taskGroupToPod } from '../pod/groupToPod.ts';
import type { PodContext, Translated } from '../pod/podContext.ts';
import { type TranslatedTask, taskToPod } from '../pod/taskToPod.ts';

let clock: FakeClock;
let all: FrameworkHarness;
let pod: Pod;

beforeEach(() => {
  clock = new FakeClock();
  all = new FrameworkHarness(clock);
});
afterEach(() => all.stop());

const contextOf = (who: Subscription): PodContext => {
  const [object] = all.frameworkObjects();
  if (object === undefined) throw new Error('no Framework object');
  const { name, namespace = '', uid = '' } = object.metadata;
  const place = { id: frameworkId(who.id), namespace, objectName: name, objectUid: uid };
  return { ...POD_CONTEXT, place };
};
function create(translated: Translated<TranslatedTask>): void {
  if (!translated.ok) throw new Error(translated.refusal);
  const { spec, ...rest } = translated.value.pod;
  pod = all.api.create(PODS, { ...rest, spec: { ...spec, nodeName: 'node-1' } } as Pod) as Pod;
}
const stored = (): Pod => all.api.get(PODS, keyOf()) as Pod;
const keyOf = () => ({ name: pod.metadata.name, namespace: pod.metadata.namespace ?? '' });
const report = (status: NonNullable<Pod['status']>): void => {
  all.api.update(PODS, { ...stored(), status } as KubeObject, { subresource: 'status' });
};
const runs = (name: string, ready = false): ContainerStatus => ({
  name,
  ready,
  state: { running: { startedAt: timestamp(clock.nowMs() - 1_000) } },
  containerID: `containerd://${name}`,
});
const exits = (name: string, exitCode: number): ContainerStatus => ({
  name,
  state: {
    terminated: {
      exitCode,
      startedAt: timestamp(clock.nowMs() - 5_000),
      finishedAt: timestamp(clock.nowMs()),
    },
  },
});
/** Acknowledges every pending update until no more updates arrive. */
async function acknowledgeAll(who: Subscription): Promise<void> {
  for (let seen = 0; seen < who.sink.updates().length; ) {
    const updates = who.sink.updates().slice(seen);
    seen += updates.length;
    for (const update of updates) if (update.uuid !== undefined) all.acknowledge(who, update);
    await clock.settle();
  }
}
const statesOf = (who: Subscription, task: string): string[] =>
  who.sink.updates(task).map((update) => update.state);
const lastOf = (who: Subscription, task: string): WireTaskStatus | undefined =>
  who.sink.updates(task).at(-1);

test('a lost container counts as having run, even before the acknowledgement is stored', async () => {
  const who = await all.subscribe({ capabilities: [{ type: 'PARTITION_AWARE' }] });
  create(taskToPod(parsedTask('web', {}), contextOf(who)));
  report({ phase: 'Running', containerStatuses: [runs('task')] });
  await clock.settle();
  await acknowledgeAll(who);
  const terminated = { exitCode: 137, reason: 'ContainerStatusUnknown' };
  report({ phase: 'Failed', containerStatuses: [{ name: 'task', state: { terminated } }] });
  await clock.settle();
  expect(lastOf(who, 'web')?.reason).toBe('REASON_EXECUTOR_TERMINATED');
});

test('a Pod stays for its log if its failure is acknowledged before the kubelet sets the phase', async () => {
  all.keepsPods = true;
  all.restart();
  const who = await all.subscribe();
  create(taskToPod(parsedTask('web', {}), contextOf(who)));
  const containerStatuses = [exits('task', 1)];
  report({ phase: 'Running', containerStatuses });
  await clock.settle();
  await acknowledgeAll(who);
  expect(lastOf(who, 'web')?.state).toBe('TASK_FAILED');
  report({ phase: 'Failed', containerStatuses });
  await clock.settle();
  expect(stored().metadata).toMatchObject({ labels: { [LABEL.kept]: '0' } });
});

describe('health', () => {
  const health_check = { type: 'TCP', tcp: { port: 80 } };
  const is = (ready: boolean): void => {
    const lastTransitionTime = timestamp(clock.nowMs());
    report({
      phase: 'Running',
      conditions: [
        { type: 'ContainersReady', status: ready ? 'True' : 'False', lastTransitionTime },
      ],
      containerStatuses: [runs('task', ready)],
    });
  };

  test('each health change is sent after the previous change is acknowledged, also across a restart', async () => {
    let who = await all.subscribe({ capabilities: [{ type: 'PARTITION_AWARE' }] });
    create(taskToPod(parsedTask('web', { health_check }), contextOf(who)));
    await clock.advance(5_000);
    is(true);
    await acknowledgeAll(who);
    expect(who.sink.updates('web').map((update) => [update.state, update.healthy])).toEqual([
      ['TASK_STARTING', undefined],
      ['TASK_RUNNING', undefined],
      ['TASK_RUNNING', true],
    ]);
    await clock.advance(60_000);
    is(false);
    await clock.settle();
    const failing = lastOf(who, 'web');
    expect(failing).toMatchObject({
      healthy: false,
      reason: 'REASON_TASK_HEALTH_CHECK_STATUS_UPDATED',
      container_status: { container_id: { value: 'task' } },
    });
    // The task recovers before the failure is acknowledged. The recovery is sent after the failure
    // and does not replace it.
    await clock.advance(60_000);
    is(true);
    await clock.settle();
    expect(lastOf(who, 'web')?.healthy).toBe(false);
    all.restart();
    who = await all.subscribe({
      id: { value: who.id },
      capabilities: [{ type: 'PARTITION_AWARE' }],
    });
    await acknowledgeAll(who);
    // After the restart, the unacknowledged update is derived again from the Pod's current state.
    expect(who.sink.updates('web').map((update) => update.healthy)).toEqual([true]);
    await clock.advance(250);
    all.restart();
    who = await all.subscribe({ id: { value: who.id } });
    await clock.advance(60_000);
    expect(who.sink.updates('web')).toEqual([]);
  });
});

describe('task groups', () => {
  const executor = ExecutorInfo.parse({ type: 'DEFAULT', executor_id: { value: 'E' } });
  async function group(): Promise<Subscription> {
    const who = await all.subscribe({ failover_timeout: 600 });
    const infos = [parsedTask('A.1'), parsedTask('b_2')];
    create(taskGroupToPod(infos, executor, contextOf(who)));
    report({ phase: 'Running', containerStatuses: [runs('task-0'), runs('task-1')] });
    await acknowledgeAll(who);
    return who;
  }

  test('each task gets its own updates, and the Pod stays until the last update is acknowledged', async () => {
    const who = await group();
    expect(statesOf(who, 'A.1')).toEqual(['TASK_STARTING', 'TASK_RUNNING']);
    expect(statesOf(who, 'b_2')).toEqual(['TASK_STARTING', 'TASK_RUNNING']);
    expect(new Set(who.sink.updates().map((update) => update.uuid)).size).toBe(4);
    report({ phase: 'Running', containerStatuses: [exits('task-0', 0), runs('task-1')] });
    await acknowledgeAll(who);
    expect(lastOf(who, 'A.1')?.state).toBe('TASK_FINISHED');
    expect(stored().metadata.deletionTimestamp).toBeUndefined();
    expect(stored().metadata.finalizers).toContain('mezzo.dev/task');
    report({ phase: 'Succeeded', containerStatuses: [exits('task-0', 0), exits('task-1', 0)] });
    await acknowledgeAll(who);
    expect(lastOf(who, 'b_2')?.state).toBe('TASK_FINISHED');
    await clock.advance(5_000);
    expect(all.api.peek(PODS, keyOf())).toBeUndefined();
  });

  test('when one task fails the others are killed, and each gets its own final state', async () => {
    const who = await group();
    report({ phase: 'Running', containerStatuses: [exits('task-0', 3), runs('task-1')] });
    await acknowledgeAll(who);
    await clock.settle();
    expect(stored().metadata).toMatchObject({
      annotations: { 'mezzo.dev/killing': 'task-1' },
      deletionTimestamp: expect.any(String),
    });
    await clock.advance(2_000);
    report({ phase: 'Failed', containerStatuses: [exits('task-0', 3), exits('task-1', 0)] });
    await acknowledgeAll(who);
    expect(lastOf(who, 'A.1')).toMatchObject({ state: 'TASK_FAILED' });
    expect(lastOf(who, 'b_2')).toMatchObject({
      state: 'TASK_KILLED',
      message: expect.stringContaining("task 'A.1' of its group ended"),
    });
  });

  test("after a restart, resends only the update that was not acknowledged, not the other task's update", async () => {
    const who = await group();
    report({ phase: 'Succeeded', containerStatuses: [exits('task-0', 0), exits('task-1', 0)] });
    await clock.settle();
    const owed = lastOf(who, 'b_2');
    all.acknowledge(who, lastOf(who, 'A.1') as WireTaskStatus);
    await clock.advance(1_000);
    all.restart();
    const again = await all.subscribe({ id: { value: who.id }, failover_timeout: 600 });
    await clock.settle();
    expect(again.sink.updates('A.1')).toEqual([]);
    expect(again.sink.updates('b_2')).toMatchObject([{ state: 'TASK_FINISHED', uuid: owed?.uuid }]);
  });

  test('killing one task kills the whole group, as the default executor does', async () => {
    const who = await group();
    all.call(who, 'KILL', { task_id: { value: 'b_2' } });
    await clock.settle();
    expect(stored().metadata.annotations?.['mezzo.dev/killing']).toBe('task-0,task-1');
    expect(stored().metadata.deletionTimestamp).toBeDefined();
  });
});

describe('an unreachable agent', () => {
  const node = (status: string): void => {
    const found = all.api.get(NODES, { name: 'node-1' });
    const lastTransitionTime = timestamp(clock.nowMs());
    const conditions = [{ type: 'Ready', status, lastTransitionTime }];
    all.api.update(NODES, { ...found, status: { conditions } } as KubeObject, {
      subresource: 'status',
    });
  };
  async function running(capabilities: readonly object[]): Promise<Subscription> {
    const who = await all.subscribe({ capabilities });
    create(taskToPod(parsedTask('t'), contextOf(who)));
    report({ phase: 'Running', containerStatuses: [runs('task')] });
    await acknowledgeAll(who);
    return who;
  }

  test('a partition-aware framework gets TASK_UNREACHABLE, then TASK_RUNNING when the agent returns', async () => {
    const who = await running([{ type: 'PARTITION_AWARE' }]);
    node('Unknown');
    await clock.settle();
    expect(lastOf(who, 't')).toMatchObject({
      state: 'TASK_UNREACHABLE',
      source: 'SOURCE_MASTER',
      reason: 'REASON_AGENT_REMOVED',
      unreachable_time: { nanoseconds: Math.floor(clock.nowMs() / 1000) * 1e9 },
    });
    expect(lastOf(who, 't')?.uuid).toBeUndefined();
    all.call(who, 'RECONCILE', { tasks: [] });
    expect(lastOf(who, 't')).toMatchObject({
      state: 'TASK_UNREACHABLE',
      reason: 'REASON_RECONCILIATION',
    });
    node('True');
    await clock.settle();
    expect(lastOf(who, 't')).toMatchObject({
      state: 'TASK_RUNNING',
      reason: 'REASON_AGENT_REREGISTERED',
    });
    expect(stored().metadata.deletionTimestamp).toBeUndefined();
  });

  test('a framework that is not partition-aware gets TASK_LOST, and the task is killed', async () => {
    const who = await running([]);
    node('Unknown');
    await clock.settle();
    expect(lastOf(who, 't')).toMatchObject({ state: 'TASK_LOST', reason: 'REASON_AGENT_REMOVED' });
    expect(stored().metadata.deletionTimestamp).toBeDefined();
    const sent = who.sink.updates('t').length;
    node('True');
    await clock.settle();
    expect(who.sink.updates('t')).toHaveLength(sent);
  });

  test('an agent with Ready=False is not treated as unreachable', async () => {
    const who = await running([{ type: 'PARTITION_AWARE' }]);
    node('False');
    await clock.settle();
    expect(lastOf(who, 't')?.state).toBe('TASK_RUNNING');
  });
});

test('a task ends when the image of its fetcher cannot be pulled', async () => {
  const who = await all.subscribe();
  const command = { value: 'x', uris: [{ value: 'http://files.test/a' }] };
  create(taskToPod(parsedTask('t', { command }), contextOf(who)));
  const waiting = { reason: 'ImagePullBackOff', message: 'no such image' };
  report({ phase: 'Pending', initContainerStatuses: [{ name: 'fetch', state: { waiting } }] });
  await clock.settle();
  expect(stored().metadata.deletionGracePeriodSeconds).toBe(0);
  report({ phase: 'Failed' });
  await acknowledgeAll(who);
  expect(lastOf(who, 't')).toMatchObject({
    state: 'TASK_FAILED',
    reason: 'REASON_CONTAINER_LAUNCH_FAILED',
    message: expect.stringContaining('no such image'),
  });
});
