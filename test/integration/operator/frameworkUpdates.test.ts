import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { ContainerStatus, Pod } from '../../../common/schema/kubeObjects.ts';
import { FRAMEWORKS, type FrameworkObject } from '../../../common/schema/mezzoKinds.ts';
import {
  MesosHttpClient,
  type PlannedTask,
  type WireStatus,
} from '../../support/mesosHttpClient.ts';
import { eventually, OperatorCluster, type OperatorProcess } from './operatorCluster.ts';

/**
 * Pending status updates survive an operator crash, because their state is stored on the Pods and
 * nowhere else.
 */

let all: OperatorCluster;
let operator: OperatorProcess;
let framework: MesosHttpClient;
let started = 0;

const scalar = (name: string, value: number): object => ({
  name,
  type: 'SCALAR',
  scalar: { value },
});
const task =
  (id: string, more: object = {}): PlannedTask =>
  (agent) => ({
    name: id,
    task_id: { value: id },
    agent_id: { value: agent },
    resources: [scalar('cpus', 0.05), scalar('mem', 16)],
    command: { value: 'sleep 3600' },
    ...more,
  });
const executor = {
  type: 'DEFAULT',
  executor_id: { value: 'G' },
  resources: [scalar('cpus', 0.05), scalar('mem', 32), scalar('disk', 10)],
};

const update = (id: string, state: string): Promise<WireStatus> =>
  eventually(`${id} to be ${state}`, () =>
    Promise.resolve(framework.statusesOf(id).findLast((status) => status.state === state)),
  );
const pods = async (): Promise<readonly Pod[]> =>
  (await all.kube.list<Pod>(PODS, { labelSelector: 'mezzo.dev/framework' })).items;
const podOf = async (part: string): Promise<Pod | undefined> =>
  (await pods()).find((pod) => JSON.stringify(pod.metadata.annotations).includes(part));

async function acknowledge(status: WireStatus): Promise<void> {
  const { agent_id, task_id, uuid } = status;
  await framework.call('ACKNOWLEDGE', { agent_id, task_id, uuid });
}
/**
 * Acts as the kubelet and marks the containers as terminated with these exit codes. The termination
 * is backdated, so that it cannot be attributed to a later deletion.
 */
async function end(pod: Pod, ...exitCodes: readonly number[]): Promise<void> {
  const at = new Date(Date.now() - 60_000).toISOString().replace(/\.\d+Z$/, 'Z');
  const containerStatuses: ContainerStatus[] = exitCodes.map((exitCode, index) => ({
    name: pod.spec.containers[index]?.name ?? '',
    image: 'x',
    imageID: 'x',
    ready: false,
    restartCount: 0,
    state: { terminated: { exitCode, startedAt: at, finishedAt: at } },
  }));
  const phase = exitCodes.every((code) => code === 0) ? 'Succeeded' : 'Failed';
  await all.kube.patch(
    PODS,
    { name: pod.metadata.name, namespace: pod.metadata.namespace ?? '' },
    'merge',
    { status: { phase, containerStatuses } },
    { subresource: 'status' },
  );
}
async function begin(): Promise<void> {
  started += 1;
  operator = await all.startOperator(`operator-${started}`);
  await eventually('the process to lead', async () =>
    (await operator.isLeading()) ? true : undefined,
  );
  if (framework === undefined) return;
  framework.url = operator.url;
  framework.statuses.length = 0;
  await subscribe();
}
/** Retries SUBSCRIBE, because a new leader returns 503 until its caches are synced. */
const subscribe = (): Promise<true> =>
  eventually('the subscription', () =>
    framework.subscribe().then(
      () => true,
      () => undefined,
    ),
  );
const acknowledgedOn = (id: string, step: string, key = 'mezzo.dev/acknowledged'): Promise<true> =>
  eventually(`${step} of ${id} to be acknowledged on its Pod`, async () =>
    (await podOf(id))?.metadata.annotations?.[key] === step ? true : undefined,
  );
async function killAndRestart(whileDown: () => Promise<void> = async () => {}): Promise<void> {
  await all.kill(operator);
  framework.close();
  await whileDown();
  await begin();
}

beforeAll(async () => {
  all = await OperatorCluster.start({ fakeNodes: 1 });
  await begin();
  framework = new MesosHttpClient(operator.url, { failoverTimeoutSeconds: 600 });
  framework.acknowledges = false;
  await subscribe();
}, 240_000);
afterAll(async () => {
  framework?.close();
  await all?.stop();
}, 60_000);

describe('an operator killed with -9', () => {
  test('sends every unacknowledged update again, in order, with the same uuid', async () => {
    framework.launch(task('Task_1.A'));
    const starting = await update('Task_1.A', 'TASK_STARTING');
    await killAndRestart();
    expect((await update('Task_1.A', 'TASK_STARTING')).uuid).toBe(starting.uuid);
    await acknowledge(starting);
    const running = await update('Task_1.A', 'TASK_RUNNING');
    await acknowledgedOn('Task_1.A', 'starting');
    await killAndRestart();
    expect((await update('Task_1.A', 'TASK_RUNNING')).uuid).toBe(running.uuid);
    expect(framework.statusesOf('Task_1.A').map((status) => status.state)).toEqual([
      'TASK_RUNNING',
    ]);
    await acknowledge(running);
    await acknowledgedOn('Task_1.A', 'running');
  }, 120_000);

  test('reports a task that ended during the downtime, and keeps its Pod until the update is acknowledged', async () => {
    const pod = await podOf('Task_1.A');
    if (pod === undefined) throw new Error('the task has no Pod');
    await killAndRestart(() => end(pod, 3));
    const failed = await update('Task_1.A', 'TASK_FAILED');
    expect(failed.message).toBe('Command exited with status 3');
    await all.cluster.kubectl([
      'delete',
      'pod',
      pod.metadata.name,
      '-n',
      pod.metadata.namespace ?? '',
      '--wait=false',
    ]);
    await killAndRestart();
    // Deleting the Pod after the task has ended does not change its terminal state.
    expect((await update('Task_1.A', 'TASK_FAILED')).uuid).toBe(failed.uuid);
    expect(await podOf('Task_1.A')).toBeDefined();
    await acknowledge(failed);
    await eventually('its Pod to be released', async () =>
      (await podOf('Task_1.A')) === undefined ? true : undefined,
    );
  }, 120_000);

  test('sends the unacknowledged updates of each task of a group', async () => {
    framework.launchGroup(executor, task('g.1', { executor }), task('g_2', { executor }));
    for (const state of ['TASK_STARTING', 'TASK_RUNNING'])
      for (const id of ['g.1', 'g_2']) await acknowledge(await update(id, state));
    const pod = await podOf('g_2');
    if (pod === undefined) throw new Error('the group has no Pod');
    await end(pod, 0, 0);
    await acknowledge(await update('g.1', 'TASK_FINISHED'));
    const second = await update('g_2', 'TASK_FINISHED');
    await acknowledgedOn('g_2', 'ended', 'mezzo.dev/acknowledged.task-0');
    await killAndRestart();
    expect((await update('g_2', 'TASK_FINISHED')).uuid).toBe(second.uuid);
    expect(framework.statusesOf('g.1')).toEqual([]);
    await acknowledge(second);
    await eventually('the Pod to be released', async () =>
      (await podOf('g_2')) === undefined ? true : undefined,
    );
  }, 120_000);

  test('keeps a failed Pod, does not report it again, and gives its name to the next task with its id', async () => {
    const fail = async (): Promise<string | undefined> => {
      framework.launch(task('flaky'));
      for (const state of ['TASK_STARTING', 'TASK_RUNNING'])
        await acknowledge(await update('flaky', state));
      const pod = await eventually('its Pod', () => podOf('flaky'));
      await end(pod, 3);
      await acknowledge(await update('flaky', 'TASK_FAILED'));
      await eventually(
        'the Pod to be kept',
        async () => (await podOf('flaky'))?.metadata.labels?.['mezzo.dev/kept'],
      );
      return pod.metadata.uid;
    };
    const first = await fail();
    await killAndRestart();
    expect((await podOf('flaky'))?.metadata.uid).toBe(first);
    expect(await fail()).not.toBe(first);
    const ends = framework.statusesOf('flaky').filter(({ state }) => state === 'TASK_FAILED');
    expect(new Set(ends.map(({ uuid }) => uuid)).size).toBe(1);
  }, 120_000);

  test('removes all Pods of a framework torn down before the crash, even Pods with unacknowledged updates', async () => {
    framework.launch(task('left-1'), task('left-2'));
    await update('left-1', 'TASK_STARTING');
    const pod = await eventually('its Pod', () => podOf('left-2'));
    await end(pod, 1);
    await framework.call('TEARDOWN');
    // 202 only means that the call was accepted. The call is lost if the master dies before
    // persisting it.
    await eventually('the end to be durable', async () => {
      const { items } = await all.kube.list<FrameworkObject>(FRAMEWORKS, {});
      return items.every(({ status }) => status?.completed === true) ? true : undefined;
    });
    await all.kill(operator);
    framework.close();
    started += 1;
    operator = await all.startOperator(`operator-${started}`);
    await eventually('every Pod to be gone', async () =>
      (await pods()).length === 0 ? true : undefined,
    );
  }, 120_000);
});
