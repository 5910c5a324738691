import { createReadStream } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { hasKubernetes } from '../../support/kubernetesVersion.ts';
import { MesosHttpClient, type PlannedTask } from '../../support/mesosHttpClient.ts';
import { type ExecutorAnswer, OwnExecutor } from '../ownExecutor.ts';
import { until } from '../until.ts';
import { type FrameworkPod, type HostMezzo } from './hostMezzo.ts';

/**
 * Tests two custom executors on a real kubelet. Our own executor speaks JSON. The mesos-go executor
 * speaks protobuf and reads its settings from the environment. The agent and the operator are
 * killed while the executors run.
 */

const MINUTE = 60_000;
const OWN = OwnExecutor.id;
const GO = 'Go_1';

let mezzo: HostMezzo;
let framework: MesosHttpClient;
let files: Server;
let own: OwnExecutor;
let goUrl: string;

const isNow = (id: string, state: string) => (): boolean => framework.statesOf(id).at(-1) === state;

const scalar = (name: string, value: number): object => ({
  name,
  type: 'SCALAR',
  scalar: { value },
});

const inOwn = (id: string): PlannedTask => own.task(id);

const inGo =
  (id: string): PlannedTask =>
  (agentId) => ({
    name: id,
    task_id: { value: id },
    agent_id: { value: agentId },
    resources: [scalar('cpus', 0.05), scalar('mem', 16)],
    executor: {
      executor_id: { value: GO },
      resources: [scalar('cpus', 0.1), scalar('mem', 64)],
      command: {
        value: './example-executor',
        uris: [{ value: goUrl, executable: true }],
      },
    },
  });

const ask = (text: string): Promise<ExecutorAnswer> => own.ask(framework, 'mezzo-node-1', text);

const podsOf = async (executor: string): Promise<readonly FrameworkPod[]> =>
  (await mezzo.frameworkPods()).filter(
    ({ metadata }) => metadata.annotations['mezzo.dev/executor-id'] === executor,
  );

/**
 * Serves the executor's program to the fetcher, on the host's address on the nodes' bridge network.
 */
async function serveGo(): Promise<void> {
  const { 'example-executor': program } = await ensureAssets(['example-executor']);
  files = createServer((_request, response) => {
    createReadStream(program).pipe(response);
  });
  await new Promise<void>((resolve) => {
    files.listen(0, mezzo.hostAddress, resolve);
  });
  const { port } = files.address() as AddressInfo;
  goUrl = `http://${mezzo.hostAddress}:${port}/example-executor`;
}

export function executorsSuite(shared: HostMezzo): void {
  mezzo = shared;
  const name = 'custom executors on a real kubelet';
  if (hasKubernetes(33)) describe(name, suite);
  else describe.skip(`${name} (needs Kubernetes 1.33)`, suite);
}

function suite(): void {
  beforeAll(async () => {
    own = await OwnExecutor.in(mezzo.image);
    await serveGo();
    framework = new MesosHttpClient(mezzo.operator.schedulerUrl, { failoverTimeoutSeconds: 300 });
    await framework.subscribe();
  }, MINUTE);

  afterAll(async () => {
    files?.close();
    files?.closeAllConnections();
    await framework?.call('TEARDOWN').finally(() => framework.close());
    await mezzo.awaitNoTasks();
  });

  test(
    'a single executor Pod runs all tasks sent to it, and is resized as tasks are added',
    async () => {
      framework.launch(inOwn('a'), inOwn('b'));
      await until(
        'both tasks to run',
        () => isNow('a', 'TASK_RUNNING')() && isNow('b', 'TASK_RUNNING')(),
      );
      framework.launch(inOwn('c'), inOwn('d'));
      await until(
        'two more to run',
        () => isNow('c', 'TASK_RUNNING')() && isNow('d', 'TASK_RUNNING')(),
      );
      const pods = await podsOf(OWN);
      expect(pods).toHaveLength(1);
      expect(pods[0]?.spec.containers[0]?.resources?.requests).toEqual({
        cpu: '300m',
        memory: '160Mi',
      });
      await framework.call('KILL', { task_id: { value: 'd' } });
      await until('d to be killed', isNow('d', 'TASK_KILLED'));
    },
    3 * MINUTE,
  );

  test(
    'messages are delivered both ways, and nothing is lost when the agent is killed and restarted',
    async () => {
      const before = await ask('hello');
      // The task finishes while its agent is down.
      await ask('finish-offline a');
      await mezzo.agent.kill('SIGKILL');
      await new Promise((resolve) => setTimeout(resolve, 5_000));
      expect(isNow('a', 'TASK_RUNNING')()).toBe(true);
      await mezzo.startAgent();
      await until('a to be reported as finished', isNow('a', 'TASK_FINISHED'));
      const after = await ask('hello again');
      expect(after.started).toBe(before.started);
      expect(after.subscriptions).toBeGreaterThan(before.subscriptions);
    },
    3 * MINUTE,
  );

  test(
    'nothing is lost when the operator is killed',
    async () => {
      const before = await ask('still there');
      await ask('finish b 2000');
      await mezzo.replaceOperator(3_000);
      await framework.subscribe();
      await until('b to be reported as finished', isNow('b', 'TASK_FINISHED'));
      framework.launch(inOwn('e'));
      await until('e to run', isNow('e', 'TASK_RUNNING'));
      expect(await podsOf(OWN)).toHaveLength(1);
      const after = await ask('and now');
      expect(after.started).toBe(before.started);
      // The agent kept its stream.
      expect(after.subscriptions).toBe(before.subscriptions);
      expect(framework.statesOf('b')).toEqual(['TASK_RUNNING', 'TASK_FINISHED']);
    },
    3 * MINUTE,
  );

  test(
    'SHUTDOWN ends the executor, and its remaining tasks are reported as failed',
    async () => {
      await framework.call('SHUTDOWN', {
        executor_id: { value: OWN },
        agent_id: { value: 'mezzo-node-1' },
      });
      await until('e to be reported as failed', isNow('e', 'TASK_FAILED'));
      await until('the end of the executor', () => framework.failures.length > 0);
      expect(framework.failures).toContainEqual({
        agent_id: { value: 'mezzo-node-1' },
        executor_id: { value: OWN },
        status: 0,
      });
      await until('its Pod to go', async () => (await podsOf(OWN)).length === 0);
    },
    3 * MINUTE,
  );

  test(
    "mesos-go's example executor runs two tasks, unmodified",
    async () => {
      framework.launch(inGo('go-1'), inGo('go-2'));
      await until(
        'both to finish',
        () => isNow('go-1', 'TASK_FINISHED')() && isNow('go-2', 'TASK_FINISHED')(),
        2 * MINUTE,
      );
      expect(framework.statesOf('go-1')).toEqual(['TASK_RUNNING', 'TASK_FINISHED']);
      expect(framework.statesOf('go-2')).toEqual(['TASK_RUNNING', 'TASK_FINISHED']);
      expect(await podsOf(GO)).toHaveLength(1);
    },
    3 * MINUTE,
  );
}
