import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import {
  MesosHttpClient,
  type PlannedTask,
  type WireOfferView,
} from '../../support/mesosHttpClient.ts';
import { until } from '../until.ts';
import { type FrameworkPod, type HostMezzo, UNTIL_STOPPED } from './hostMezzo.ts';

/**
 * Tests the life cycle of a framework's tasks on real kubelets, and the status updates that the
 * framework receives.
 */

const MINUTE = 60_000;
const TERMINAL = /^TASK_(FINISHED|FAILED|KILLED|ERROR|LOST|GONE|DROPPED)$/;

let mezzo: HostMezzo;
let framework: MesosHttpClient;

const hasEnded = (id: string): boolean => TERMINAL.test(framework.lastOf(id)?.state ?? '');

const scalar = (name: string, value: number): object => ({
  name,
  type: 'SCALAR',
  scalar: { value },
});

const task =
  (id: string, command: string, more: object = {}): PlannedTask =>
  (agent) => ({
    name: id,
    task_id: { value: id },
    agent_id: { value: agent },
    resources: [scalar('cpus', 0.05), scalar('mem', 16)],
    command: { value: command },
    ...more,
  });

const portOf = ({ resources }: WireOfferView): number =>
  resources.find((resource) => resource.name === 'ports')?.ranges?.range[0]?.begin ?? 0;

const WEB = [
  'mkdir files',
  'echo packed > files/inner',
  'tar -czf files.tar.gz files',
  "printf '#!/bin/sh\\necho tool\\n' > tool",
  'echo hello > index.html',
  'echo ok > health',
  'exec httpd -f -p "$WEB_PORT" -h .',
].join(' && ');

/**
 * A task that serves its sandbox on the first offered port, and has a health check on that port.
 */
const web: PlannedTask = (agent, offer) => {
  const port = portOf(offer);
  const variables = [{ name: 'WEB_PORT', value: String(port) }];
  return {
    ...task('Web_1.A', WEB)(agent, offer),
    resources: [
      scalar('cpus', 0.05),
      scalar('mem', 16),
      { name: 'ports', type: 'RANGES', ranges: { range: [{ begin: port, end: port }] } },
    ],
    command: { value: WEB, environment: { variables } },
    health_check: {
      type: 'HTTP',
      http: { port, path: '/health' },
      delay_seconds: 0,
      interval_seconds: 1,
      timeout_seconds: 5,
      consecutive_failures: 3,
      grace_period_seconds: 30,
    },
  };
};

const podOf = async (id: string): Promise<FrameworkPod | undefined> =>
  (await mezzo.frameworkPods()).find(
    ({ metadata }) => metadata.annotations['mezzo.dev/task-id'] === id,
  );
async function nodeAddress(): Promise<string> {
  const [node] = mezzo.cluster.realNodes?.nodes ?? [];
  if (node === undefined) throw new Error('the cluster has no node');
  return node.address;
}

export function tasksSuite(shared: HostMezzo): void {
  mezzo = shared;
  describe('tasks of a framework on a real kubelet', suite);
}

function suite(): void {
  beforeAll(async () => {
    await mezzo.cluster.kubectl([
      'create',
      'secret',
      'generic',
      'db',
      '--from-literal=password=xyzzy',
    ]);
    framework = new MesosHttpClient(mezzo.operator.schedulerUrl, { failoverTimeoutSeconds: 300 });
    await framework.subscribe();
  }, MINUTE);

  afterAll(async () => {
    await framework?.call('TEARDOWN').finally(() => framework.close());
    await mezzo.awaitNoTasks();
  });

  test(
    'each way that a task can end has its own message',
    async () => {
      framework.launch(
        // The kubelet measures disk usage only every minute or two, so this task is checked last.
        task('flood', 'dd if=/dev/zero of=big bs=1M count=40; sleep 3600', {
          resources: [scalar('cpus', 0.05), scalar('mem', 32), scalar('disk', 10)],
        }),
        task('oom', 'x=a; while :; do x=$x$x$x$x; done'),
        task('no-image', 'true', {
          container: { type: 'DOCKER', docker: { image: '127.0.0.1:1/nothing:1' } },
        }),
        task('slow', 'sleep 3600', { max_completion_time: { nanoseconds: 2_000_000_000 } }),
        task('no-file', 'true', {
          command: { value: 'true', uris: [{ value: 'http://127.0.0.1:1/none' }] },
        }),
        task('no-secret', 'true', {
          command: {
            value: 'true',
            environment: {
              variables: [
                { name: 'S', type: 'SECRET', secret: { reference: { name: 'none', key: 'k' } } },
              ],
            },
          },
        }),
        task('nothing', 'true', { resources: [scalar('cpus', 0)] }),
        task('fails', 'exit 3'),
        task('privileged', 'true', {
          container: { type: 'DOCKER', docker: { image: 'x', privileged: true } },
        }),
        task('killed', 'trap "echo bye; exit 0" TERM; sleep 3600 & wait'),
      );
      await until(
        'one to run',
        () => framework.lastOf('killed')?.state === 'TASK_RUNNING',
        2 * MINUTE,
      );
      await framework.call('KILL', { task_id: { value: 'killed' } });
      const ids = [
        'oom',
        'no-image',
        'slow',
        'no-file',
        'no-secret',
        'nothing',
        'fails',
        'privileged',
        'killed',
      ];
      await until('every task to end', () => ids.every(hasEnded), 3 * MINUTE);
      expect(
        ids.map((id) => [id, framework.lastOf(id)?.state, framework.lastOf(id)?.reason]),
      ).toEqual([
        ['oom', 'TASK_FAILED', 'REASON_CONTAINER_LIMITATION_MEMORY'],
        ['no-image', 'TASK_FAILED', 'REASON_CONTAINER_LAUNCH_FAILED'],
        ['slow', 'TASK_FAILED', 'REASON_MAX_COMPLETION_TIME_REACHED'],
        ['no-file', 'TASK_FAILED', 'REASON_CONTAINER_LAUNCH_FAILED'],
        ['no-secret', 'TASK_FAILED', 'REASON_CONTAINER_LAUNCH_FAILED'],
        ['nothing', 'TASK_FINISHED', undefined],
        ['fails', 'TASK_FAILED', undefined],
        ['privileged', 'TASK_ERROR', 'REASON_TASK_INVALID'],
        ['killed', 'TASK_KILLED', undefined],
      ]);
      expect(framework.lastOf('fails')?.message).toBe('Command exited with status 3');
      expect(framework.lastOf('no-file')?.message).toContain(
        'Failed to fetch all URIs: http://127.0.0.1:1',
      );
      expect(framework.lastOf('no-secret')?.message).toContain('secret "none" not found');
      expect(framework.lastOf('oom')?.limitation?.resources).toMatchObject([
        { name: 'mem', scalar: { value: 16 } },
      ]);
      expect(framework.statesOf('oom')).toEqual(['TASK_STARTING', 'TASK_RUNNING', 'TASK_FAILED']);
      expect(framework.statesOf('no-image')).toEqual(['TASK_STARTING', 'TASK_FAILED']);
    },
    4 * MINUTE,
  );

  test(
    "a task's port is reachable on the host, the task receives its files and secret, and failed health checks kill it",
    async () => {
      framework.launch(web);
      await until(
        'it to be healthy',
        () => framework.lastOf('Web_1.A')?.healthy === true,
        2 * MINUTE,
      );
      expect(framework.lastOf('Web_1.A')?.container_status?.container_id?.value).toMatch(
        /^[0-9a-f]{64}$/,
      );
      const pod = await podOf('Web_1.A');
      const port = pod?.spec.containers[0]?.ports?.[0]?.hostPort ?? 0;
      const base = `http://${await nodeAddress()}:${port}`;
      expect(await (await fetch(`${base}/index.html`)).text()).toBe('hello\n');

      const secret = { type: 'REFERENCE', reference: { name: 'db', key: 'password' } };
      const command = {
        value: `cat files/inner && bin/tool && echo "$PASSWORD"; ${UNTIL_STOPPED}`,
        environment: { variables: [{ name: 'PASSWORD', type: 'SECRET', secret }] },
        uris: [
          { value: `${base}/files.tar.gz` },
          { value: `${base}/tool`, executable: true, output_file: 'bin/tool' },
        ],
      };
      framework.launch(task('reader', '', { command }));
      await until(
        'it to run',
        () => framework.statesOf('reader').includes('TASK_RUNNING'),
        2 * MINUTE,
      );
      const reader = (await podOf('reader'))?.metadata.name ?? '';
      await until(
        'its output',
        async () => (await mezzo.cluster.kubectl(['logs', reader])) === 'packed\ntool\nxyzzy\n',
      );
      await mezzo.letEnd(reader);
      await until('it to finish', () => hasEnded('reader'));
      expect(framework.statesOf('reader')).toEqual([
        'TASK_STARTING',
        'TASK_RUNNING',
        'TASK_FINISHED',
      ]);

      await mezzo.cluster.kubectl(['exec', pod?.metadata.name ?? '', '--', 'rm', 'health']);
      await until('it to be killed', () => hasEnded('Web_1.A'), 2 * MINUTE);
      const reported = framework
        .statusesOf('Web_1.A')
        .map((status) => [status.state, status.healthy]);
      expect(reported.slice(0, 3)).toEqual([
        ['TASK_STARTING', undefined],
        ['TASK_RUNNING', undefined],
        ['TASK_RUNNING', true],
      ]);
      // On a busy machine, an earlier health check may also have failed once.
      expect(reported.slice(-2)).toEqual([
        ['TASK_RUNNING', false],
        ['TASK_KILLED', false],
      ]);
    },
    5 * MINUTE,
  );

  test(
    'two tasks of a group share a Pod, and when one fails the other is killed',
    async () => {
      const executor = {
        type: 'DEFAULT',
        executor_id: { value: 'Group.1' },
        resources: [scalar('cpus', 0.05), scalar('mem', 32), scalar('disk', 10)],
      };
      const member = (id: string, command: string): PlannedTask => task(id, command, { executor });
      framework.launchGroup(
        executor,
        member('server', 'echo shared > index.html; httpd -f -p 8080 -h .'),
        member('client', 'until wget -qO- http://127.0.0.1:8080/; do sleep 1; done; exit 3'),
      );
      await until('both to end', () => hasEnded('server') && hasEnded('client'), 2 * MINUTE);
      expect(framework.statesOf('client')).toEqual([
        'TASK_STARTING',
        'TASK_RUNNING',
        'TASK_FAILED',
      ]);
      expect(framework.lastOf('client')?.message).toBe('Command exited with status 3');
      expect(framework.statesOf('server')).toEqual([
        'TASK_STARTING',
        'TASK_RUNNING',
        'TASK_KILLED',
      ]);
      expect(framework.lastOf('server')?.message).toContain("task 'client' of its group ended");
    },
    4 * MINUTE,
  );

  test(
    'a task fails if its sandbox grows beyond the disk space that it requested',
    async () => {
      await until('it to end', () => hasEnded('flood'), 3 * MINUTE);
      expect(framework.lastOf('flood')).toMatchObject({
        state: 'TASK_FAILED',
        reason: 'REASON_CONTAINER_LIMITATION_DISK',
        message: expect.stringContaining('exceeds the limit "10Mi"'),
        limitation: { resources: [{ name: 'disk', scalar: { value: 10 } }] },
      });
      await mezzo.awaitNoTasks();
    },
    4 * MINUTE,
  );
}
