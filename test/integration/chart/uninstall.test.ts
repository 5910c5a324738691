import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { dump, loadAll } from 'js-yaml';
import { createKubeApi, type KubeApiClient } from '../../../common/kube/createKubeApi.ts';
import { KubeConfig } from '../../../common/kube/kubeConfig.ts';
import { ANNOTATION, LABEL, TASK_FINALIZER } from '../../../common/model/labels.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { createSystemClock } from '../../../common/system/systemClock.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { exec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { startTestCluster, type TestCluster } from '../../../local-cluster/testCluster.ts';
import {
  parseUninstallFlags,
  uninstallCommand,
} from '../../../operator/src/commands/uninstall/command.ts';
import { uninstall } from '../../../operator/src/commands/uninstall/uninstall.ts';
import { flowSchemaOf } from '../../support/installedRelease.ts';

const NAMESPACE = 'mezzo-system';
const OPTIONS = {
  namespace: NAMESPACE,
  deployment: 'mezzo-operator',
  lease: 'mezzo-operator',
  // There is no operator to wait for: its Pods have no node.
  stopTimeoutMs: 600_000,
} as const;

const clock = createSystemClock();
const silent: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  child: () => silent,
};

interface Manifest {
  readonly kind: string;
  readonly spec?: { readonly template?: { readonly spec: { readonly containers: Container[] } } };
  readonly metadata: { readonly labels?: { readonly [key: string]: string } };
}

interface Container {
  readonly args: readonly string[];
  readonly env: readonly { readonly name: string; readonly value: string }[];
}

let cluster: TestCluster;
/** The Job of the uninstall hook, with its arguments. */
let hook: Manifest;
/** A client with exactly the permissions that the chart gives the hook. */
let api: KubeApiClient;

const toYaml = (objects: readonly object[]): string =>
  objects.map((object) => dump(object)).join('---\n');

beforeAll(async () => {
  const { helm } = await ensureAssets(['helm']);
  cluster = await startTestCluster({
    controllerManagerArgs: ['--use-service-account-credentials=true'],
  });
  const chart = join(REPOSITORY, 'charts', 'mezzo');
  const template = ['template', 'mezzo', chart, '-n', NAMESPACE, '--kube-version=1.36.0'];
  const manifests = (loadAll(await exec(helm, template)) as (Manifest | null)[]).filter(
    (manifest) => manifest !== null,
  );
  hook = manifests.find(({ kind }) => kind === 'Job') ?? hook;
  await cluster.kubectl(['create', 'ns', NAMESPACE]);
  const wanted = manifests.filter(
    ({ kind, metadata }) =>
      kind === 'CustomResourceDefinition' ||
      kind === 'PriorityClass' ||
      (kind === 'Deployment' && metadata.labels?.['app.kubernetes.io/component'] === 'operator') ||
      (metadata.labels?.['app.kubernetes.io/component'] === 'uninstall' && kind !== 'Job'),
  );
  await cluster.apply(toYaml(wanted));
  await cluster.apply(toYaml(manifests.filter(({ kind }) => kind === 'ServiceAccount')));
  await cluster.kubectl(['wait', '--for=condition=Established', 'crd', '--all', '--timeout=60s']);
  api = createKubeApi({
    source: { kind: 'kubeConfig', kubeConfig: await kubeConfigOfHook() },
    clock,
    log: silent,
  });
}, 20 * 60_000);

afterAll(async () => {
  await api?.close();
  await cluster?.stop();
});

async function kubeConfigOfHook(): Promise<KubeConfig> {
  const token = await cluster.kubectl(['create', 'token', 'mezzo-uninstall', '-n', NAMESPACE]);
  const kubeConfig = new KubeConfig();
  kubeConfig.loadFromString(cluster.kubeconfig);
  const [server] = kubeConfig.getClusters();
  if (server === undefined) throw new Error('the kubeconfig names no cluster');
  kubeConfig.loadFromClusterAndUser(server, { name: 'hook', token: token.trim() });
  return kubeConfig;
}

const job = (name: string) => ({
  apiVersion: 'mezzo.dev/v1alpha1',
  kind: 'ServiceJob',
  metadata: { name, namespace: 'default', finalizers: ['mezzo.dev/job', 'example.org/theirs'] },
  spec: { role: 'eng', template: { image: 'busybox', resources: { cpus: '1', mem: '64Mi' } } },
});

const task = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {
    name,
    namespace: 'default',
    labels: { [LABEL.framework]: 'mezzo' },
    annotations: { [ANNOTATION.rolePath]: '*' },
    finalizers: [TASK_FINALIZER, 'example.org/theirs'],
  },
  // This scheduler does not exist, so the Pod is never placed and can be deleted without a kubelet.
  spec: { schedulerName: 'nobody', containers: [{ name: 'task', image: 'busybox' }] },
});

async function installSomething(): Promise<void> {
  await cluster.kubectl(['scale', 'deployment', 'mezzo-operator', '-n', NAMESPACE, '--replicas=1']);
  await cluster.apply(
    toYaml([
      job('web'),
      {
        apiVersion: 'mezzo.dev/v1alpha1',
        kind: 'PodSet',
        metadata: { name: 'guests', namespace: 'default' },
        spec: { owner: { kind: 'Job', name: 'a' }, role: 'eng', tier: 'preemptible', priority: 0 },
      },
      task('task-ended'),
      task('task-alive'),
      { apiVersion: 'v1', kind: 'Node', metadata: { name: 'node-a' } },
      {
        apiVersion: 'coordination.k8s.io/v1',
        kind: 'Lease',
        metadata: { name: 'mezzo-operator', namespace: NAMESPACE },
      },
    ]),
  );
  const resources = '{"cpu":"4","mezzo.dev/revocable-cpu":"2"}';
  const patch = `{"status":{"capacity":${resources},"allocatable":${resources}}}`;
  await cluster.kubectl([
    'patch',
    'node',
    'node-a',
    '--subresource=status',
    '--type=merge',
    '-p',
    patch,
  ]);
  await cluster.kubectl(['delete', 'pod', 'task-ended', '--wait=false']);
  await eventually(async () => expect(await names('pods', NAMESPACE)).not.toEqual([]));
}

/** Removes the objects held by third-party finalizers, so that the next test starts clean. */
async function clear(): Promise<void> {
  for (const kind of ['pods', 'servicejobs.mezzo.dev'])
    for (const name of await names(kind, 'default')) {
      const patch = '{"metadata":{"finalizers":null}}';
      await cluster.kubectl(['patch', kind, name, '-n', 'default', '--type=merge', '-p', patch]);
      await cluster.kubectl(['delete', kind, name, '-n', 'default', '--ignore-not-found']);
    }
}

async function names(kind: string, namespace: string): Promise<string[]> {
  const path = '-o=jsonpath={.items[*].metadata.name}';
  const output = await cluster.kubectl(['get', kind, '-n', namespace, path]);
  return output.split(' ').filter((name) => name !== '');
}

async function field(kind: string, name: string, path: string, namespace = 'default') {
  return JSON.parse(
    (await cluster.kubectl(['get', kind, name, '-n', namespace, `-o=jsonpath=${path}`])) || '[]',
  ) as unknown;
}

describe('uninstall', () => {
  test('with `stop`, deletes jobs and tasks, and leaves no Mezzo finalizers', async () => {
    await installSomething();
    const copy = task('copied-label');
    const metadata = { ...copy.metadata, annotations: {}, finalizers: [] };
    await cluster.apply(JSON.stringify({ ...copy, metadata }));
    const report = await uninstall({ api, clock, log: silent }, { ...OPTIONS, tasks: 'stop' });
    // This fails if the Pod, which is no task, was deleted.
    await cluster.kubectl(['delete', 'pod', 'copied-label', '-n', 'default']);
    expect(report).toMatchObject({ jobsDeleted: 1, tasksLeftAfterStop: 2, nodesCleaned: 1 });
    await eventually(async () => expect(await names('pods', NAMESPACE)).toEqual([]));
    expect(await names('leases', NAMESPACE)).toEqual([]);
    // The remaining Pods are held only by a third-party finalizer.
    for (const name of ['task-ended', 'task-alive']) {
      expect(await field('pod', name, '{.metadata.finalizers}')).toEqual(['example.org/theirs']);
      expect(await field('pod', name, '["{.metadata.deletionTimestamp}"]')).not.toEqual(['']);
    }
    expect(await field('servicejob', 'web', '{.metadata.finalizers}')).toEqual([
      'example.org/theirs',
    ]);
    expect(await field('node', 'node-a', '{.status.capacity}')).toEqual({ cpu: '4' });
    expect(await field('node', 'node-a', '{.status.allocatable}')).toEqual({ cpu: '4' });
    await clear();
  }, 120_000);

  test("with `keep`, leaves jobs and tasks running and removes Mezzo's finalizers", async () => {
    await installSomething();
    const report = await uninstall({ api, clock, log: silent }, { ...OPTIONS, tasks: 'keep' });
    expect(report).toEqual({
      jobsDeleted: 0,
      tasksLeftAfterStop: 0,
      finalizersRemoved: 3,
      nodesCleaned: 1,
      gatesRemoved: 0,
    });
    expect(await names('podsets.mezzo.dev', 'default')).toEqual([]);
    expect(await names('pods', NAMESPACE)).toEqual([]);
    expect(await field('pod', 'task-alive', '["{.metadata.deletionTimestamp}"]')).toEqual(['']);
    expect(await field('pod', 'task-alive', '{.metadata.finalizers}')).toEqual([
      'example.org/theirs',
    ]);
    expect(await field('servicejob', 'web', '["{.metadata.deletionTimestamp}"]')).toEqual(['']);
    await clear();
  }, 120_000);

  test.each([
    ['default', []],
    [NAMESPACE, ['mezzo-operator']],
  ])(
    'changes nothing while another Mezzo installation is active in %s',
    async (namespace, leases) => {
      await installSomething();
      const renewTime = new Date(clock.nowMs()).toISOString().replace('Z', '000Z');
      const theirs = {
        apiVersion: 'coordination.k8s.io/v1',
        kind: 'Lease',
        metadata: { name: 'mezzo-operator', namespace },
        spec: { holderIdentity: 'another-operator-1', renewTime },
      };
      await cluster.apply(toYaml([theirs, flowSchemaOf(namespace)]));
      const report = await uninstall({ api, clock, log: silent }, { ...OPTIONS, tasks: 'stop' });
      expect(report).toMatchObject({ jobsDeleted: 0, finalizersRemoved: 0, nodesCleaned: 0 });
      expect(await names('leases', NAMESPACE)).toEqual(leases);
      expect(await names('servicejobs.mezzo.dev', 'default')).toEqual(['web']);
      expect(await field('pod', 'task-alive', '{.metadata.finalizers}')).toContain(TASK_FINALIZER);
      await cluster.kubectl([
        'delete',
        'lease/mezzo-operator',
        `flowschema/${namespace}`,
        '-n',
        namespace,
      ]);
      await clear();
    },
    120_000,
  );

  test('removes no finalizers while an operator may still be running', async () => {
    await installSomething();
    await holdOperatorPods();
    const early = {
      ...clock,
      monotonicMs: () => clock.monotonicMs() * 1000,
      setTimer: clock.setTimer.bind(clock),
      nowMs: clock.nowMs.bind(clock),
    };
    await expect(
      uninstall({ api, clock: early, log: silent }, { ...OPTIONS, tasks: 'keep' }),
    ).rejects.toThrow(/did not stop within 90000 ms; nothing was released/);
    expect(await field('pod', 'task-alive', '{.metadata.finalizers}')).toContain(TASK_FINALIZER);
    await releaseOperatorPods();
    await clear();
  }, 120_000);

  test("runs with the Helm hook's arguments after the Deployment is deleted, and waits for the operator's Pods to end", async () => {
    await installSomething();
    await cluster.apply(toYaml([hook]));
    await holdOperatorPods();
    await cluster.kubectl(['delete', 'deployment', 'mezzo-operator', '-n', NAMESPACE]);
    const { args = [], env = [] } = hook.spec?.template?.spec.containers[0] ?? {};
    const environment = Object.fromEntries(env.map(({ name, value }) => [name, value]));
    let isDone = false;
    const done = uninstallCommand(args, { api, clock, log: silent }, environment).finally(() => {
      isDone = true;
    });
    await eventually(async () =>
      expect(
        await field('job', 'mezzo-uninstall', '{.spec.activeDeadlineSeconds}', NAMESPACE),
      ).toBe(300),
    );
    await new Promise((resolve) => setTimeout(resolve, 1_000));
    expect(isDone).toBe(false);
    expect(await field('pod', 'task-alive', '{.metadata.finalizers}')).toContain(TASK_FINALIZER);
    await releaseOperatorPods();
    expect(await done).toBe(0);
    expect(await field('pod', 'task-alive', '{.metadata.finalizers}')).toEqual([
      'example.org/theirs',
    ]);
    // A second run succeeds when there is nothing left to do.
    expect(await uninstallCommand(args, { api, clock, log: silent }, environment)).toBe(0);
    await clear();
  }, 120_000);

  test.each([
    [[], /--namespace is missing/],
    [['--namespace', 'a', '--deployment', 'b', '--tasks', 'drop'], /one of stop, keep, not "drop"/],
    [['--namespace', 'a', '--deployment', 'b', '--stop-timeout-seconds', 'x'], /whole number/],
    [['--nmaespace', 'a'], /--nmaespace/],
  ])('rejects the flags %j', (args, message) => {
    const parsed = parseUninstallFlags(args);
    expect(parsed.ok ? '' : parsed.refusal).toMatch(message);
  });
});

/** Adds a finalizer that blocks deletion of the operator's Pods, as an unreachable node would. */
const holdOperatorPods = () => setOperatorPodFinalizers('["example.org/theirs"]');
const releaseOperatorPods = () => setOperatorPodFinalizers('null');

async function setOperatorPodFinalizers(finalizers: string): Promise<void> {
  for (const name of await names('pods', NAMESPACE)) {
    const patch = `{"metadata":{"finalizers":${finalizers}}}`;
    await cluster.kubectl(['patch', 'pod', name, '-n', NAMESPACE, '--type=merge', '-p', patch]);
  }
}

/** Retries `attempt` for up to 30 s, until it does not throw. */
async function eventually(attempt: () => Promise<unknown>): Promise<void> {
  const deadlineMs = Date.now() + 30_000;
  for (;;) {
    try {
      await attempt();
      return;
    } catch (error) {
      if (Date.now() > deadlineMs) throw error;
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
  }
}
