import { afterEach, describe, expect, test } from '@jest/globals';
import { FRAMEWORKS } from '../../../common/schema/mezzoKinds.ts';
import { clientVersion, MesosFrameworkClient } from '../../support/mesosFrameworkClient.ts';
import { MesosHttpClient, type WireStatus } from '../../support/mesosHttpClient.ts';
import { until } from '../until.ts';
import { type FrameworkPod, type HostMezzo, UNTIL_STOPPED } from './hostMezzo.ts';

interface FrameworkObject {
  readonly metadata: { readonly name: string };
  readonly status?: { readonly connected?: boolean; readonly completed?: boolean };
}

const MINUTE = 60_000;

let mezzo: HostMezzo;
let npm: MesosFrameworkClient | undefined;
let framework: MesosHttpClient | undefined;

const taskPods = (): Promise<readonly FrameworkPod[]> => mezzo.frameworkPods();

/** A new leader returns 503 until it has reloaded all state. */
const subscribe = (client: MesosHttpClient): Promise<unknown> =>
  until('the subscription', () => client.subscribe().then(() => true));

/** Builds a task for the plain HTTP client, in wire format. */
const task =
  (id: string, command: string, more: object = {}) =>
  (agent: string) => ({
    name: id,
    task_id: { value: id },
    agent_id: { value: agent },
    resources: [
      { name: 'cpus', type: 'SCALAR', scalar: { value: 0.05 } },
      { name: 'mem', type: 'SCALAR', scalar: { value: 16 } },
    ],
    command: { value: command },
    ...more,
  });
const endOf = (id: string): WireStatus | undefined => framework?.lastOf(id);

export function npmClientSuite(shared: HostMezzo): void {
  mezzo = shared;
  describe('external frameworks on real kubelets', suite);
}

function suite(): void {
  afterEach(async () => {
    await npm?.stop();
    framework?.close();
  });

  test(
    "unmodified npm mesos-framework runs a command to TASK_FINISHED, and the Pod's log has the command's output",
    async () => {
      expect(clientVersion()).toBe('0.5.3');
      const client = new MesosFrameworkClient(
        mezzo.operator.schedulerUrl,
        `echo "six times seven is $((6*7))"; ${UNTIL_STOPPED}`,
      );
      npm = client;
      await until('TASK_RUNNING', () => client.states().includes('TASK_RUNNING'), 2 * MINUTE);
      const [pod] = await taskPods();
      expect(pod?.metadata.annotations['mezzo.dev/task-id']).toMatch(
        /^npm-mesos-framework\.hello-1\./,
      );
      await until('its output', async () => {
        const log = await mezzo.cluster.kubectl(['logs', pod?.metadata.name ?? '']);
        return log === 'six times seven is 42\n';
      });
      await mezzo.letEnd(pod?.metadata.name ?? '');
      expect(await client.exited).toBe(0);
      expect(client.states()).toEqual(['TASK_STARTING', 'TASK_RUNNING', 'TASK_FINISHED']);
      await mezzo.awaitNoTasks();
      await until('its Framework to be completed', async () => {
        const all = await mezzo.reader.list<FrameworkObject>(FRAMEWORKS);
        return all.every((item) => item.status?.completed === true);
      });
    },
    4 * MINUTE,
  );

  test(
    'after kill -9 of the operator, the task keeps running, unacknowledged updates are resent, and nothing is duplicated',
    async () => {
      framework = new MesosHttpClient(mezzo.operator.schedulerUrl, { failoverTimeoutSeconds: 300 });
      await subscribe(framework);
      framework.launch(task('survivor', `${UNTIL_STOPPED}; echo done`));
      await until('the task to run', () => endOf('survivor')?.state === 'TASK_RUNNING', 2 * MINUTE);
      const [before] = await taskPods();
      const uuids = framework.statusesOf('survivor').map((status) => status.uuid);
      framework.acknowledges = false;
      framework.launch(task('owed', 'exit 5'));
      await until('its first update', () => endOf('owed')?.state === 'TASK_STARTING', MINUTE);
      const owed = endOf('owed');
      await mezzo.replaceOperator();
      framework.close();
      framework.statuses.length = 0;
      framework.acknowledges = true;
      await subscribe(framework);
      await until('the task to have failed', () => endOf('owed')?.state === 'TASK_FAILED', MINUTE);
      const states = framework.statusesOf('owed');
      expect(states.map((status) => status.state)).toEqual([
        'TASK_STARTING',
        'TASK_RUNNING',
        'TASK_FAILED',
      ]);
      expect(states[0]?.uuid).toBe(owed?.uuid);
      const survivors = await taskPods();
      expect(
        survivors.filter((pod) => pod.metadata.annotations['mezzo.dev/task-id'] === 'survivor'),
      ).toMatchObject([{ metadata: { uid: before?.metadata.uid }, status: { phase: 'Running' } }]);
      await framework.call('RECONCILE', { tasks: [] });
      const ofSurvivor = () => framework?.statusesOf('survivor') ?? [];
      await until('the survivor to be known', () =>
        ofSurvivor().some((status) => status.state === 'TASK_RUNNING' && status.uuid === undefined),
      );
      // If the operator died before storing acknowledgements, only those same updates are resent.
      const again = ofSurvivor().filter((status) => status.uuid !== undefined);
      expect(again.every((status) => uuids.includes(status.uuid))).toBe(true);
      await mezzo.letEnd(before?.metadata.name ?? '');
      await until('the survivor to finish', () => endOf('survivor')?.state === 'TASK_FINISHED');
      await framework.call('TEARDOWN');
      await mezzo.awaitNoTasks();
    },
    6 * MINUTE,
  );

  test(
    'both TEARDOWN and kubectl delete of the Framework end its tasks',
    async () => {
      for (const how of ['call', 'kubectl'] as const) {
        framework = new MesosHttpClient(mezzo.operator.schedulerUrl, {
          failoverTimeoutSeconds: 300,
        });
        await subscribe(framework);
        framework.launch(task(`ends-by-${how}`, 'sleep 3600'));
        await until(
          'the task to run',
          () => endOf(`ends-by-${how}`)?.state === 'TASK_RUNNING',
          2 * MINUTE,
        );
        if (how === 'call') await framework.call('TEARDOWN');
        else await mezzo.cluster.kubectl(['delete', 'mfw', framework.id ?? '', '--wait=false']);
        await until('its stream to end', () => framework?.ended === true);
        await mezzo.awaitNoTasks();
      }
    },
    5 * MINUTE,
  );
}
