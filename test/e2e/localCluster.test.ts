import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import { createKubeApi } from '../../common/kube/createKubeApi.ts';
import { PERSISTENT_VOLUME_CLAIMS, PODS } from '../../common/schema/kubeKinds.ts';
import { AGENTS, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { createSystemClock } from '../../common/system/systemClock.ts';
import { FETCHER_IMAGE } from '../../local-cluster/images/fetcherImage.ts';
import { kubectlFor } from '../../local-cluster/kubectl.ts';
import type { ManagedProcess } from '../../local-cluster/support/managedProcess.ts';
import { waitFor } from '../../local-cluster/support/waitFor.ts';
import { startTestCluster, type TestCluster } from '../../local-cluster/testCluster.ts';
import { OPERATOR_NAMESPACE } from '../../local-cluster/up/apply.ts';
import { type OperatorEndpoints, startOperator } from '../../local-cluster/up/hostProcesses.ts';
import { type Accounts, installRelease } from '../../local-cluster/up/release.ts';
import { silentLog } from '../support/frameworkHarness.ts';
import { Reader } from '../support/reader.ts';
import { LONG_LEASE } from './leases.ts';
import { blueGreenSuite } from './localCluster/blueGreen.ts';
import { exampleJobsSuite } from './localCluster/exampleJobs.ts';
import { ROUTED_BY_ENDPOINTS, startMetricsServer } from './localCluster/metricsServer.ts';
import { taskFilesSuite } from './localCluster/taskFiles.ts';
import { WebConsole } from './localCluster/webConsole.ts';
import { WEB_CONSOLE, webConsoleSuite } from './localCluster/webConsoleWalks.ts';
import { realNodesSuite } from './realNodes.ts';
import { until } from './until.ts';

// Tests the add-ons of an `npm run up` cluster, meaning everything except its nodes and Mezzo. Each
// add-on is tested with a job.

const IMAGE = 'mezzo.local/busybox:1';
const MINUTE = 60_000;
/** Faster autoscaler settings. The defaults are five minutes and half a minute. */
const IMPATIENT = [
  '--horizontal-pod-autoscaler-sync-period=3s',
  '--horizontal-pod-autoscaler-cpu-initialization-period=10s',
  '--horizontal-pod-autoscaler-initial-readiness-delay=5s',
];

let cluster: TestCluster;
let reader: Reader;
let accounts: Accounts;
let operator: OperatorEndpoints;
let metrics: ManagedProcess | undefined;
const web = new WebConsole(() => ({ cluster, schedulerUrl: operator.schedulerUrl }));

const nextOperator = (more: { readonly httpPort?: number } = {}): Promise<OperatorEndpoints> => {
  const { dir } = cluster;
  const { operator: kubeconfigPath } = accounts;
  const operatorArgs = ['--fetcher-image', FETCHER_IMAGE, LONG_LEASE];
  return startOperator({ dir, kubeconfigPath, operatorArgs, lifetime: 'parent', ...more });
};

/**
 * Kills the operator with `kill -9` and starts a new operator. The old lease blocks the new
 * operator from leading, and is deleted after `whileAway` resolves.
 */
async function replaceOperator(whileAway: () => Promise<unknown>): Promise<void> {
  await operator.process.kill('SIGKILL');
  const next = nextOperator({ httpPort: Number(new URL(operator.schedulerUrl).port) });
  next.catch(() => undefined);
  try {
    await whileAway();
  } finally {
    operator = await next;
    await cluster.kubectl(['delete', 'lease', '--all', '-n', OPERATOR_NAMESPACE]);
  }
}

interface ServiceJob {
  readonly spec: { readonly instances: number };
  readonly status?: {
    readonly counts?: { readonly running?: number };
    readonly update?: { readonly state: string; readonly targetHash?: string };
  };
}

const job = (name: string): Promise<ServiceJob> => reader.get(SERVICE_JOBS, name);
const running = async (name: string): Promise<number> =>
  (await job(name)).status?.counts?.running ?? 0;
const apply = (...objects: readonly object[]): Promise<string> =>
  cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }));

const serviceJob = (name: string, spec: object): object => ({
  apiVersion: 'mezzo.dev/v1alpha1',
  kind: 'ServiceJob',
  metadata: { name, namespace: 'default' },
  spec: { role: '*', ...spec },
});
const template = (command: string, more: object = {}): object => ({
  image: IMAGE,
  command: ['sh', '-c', command],
  resources: { cpus: '100m', mem: '16Mi' },
  killGraceSeconds: 1,
  ...more,
});

/** A Pod created without Mezzo. */
const plainPod = (name: string, more: object = {}): object => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default' },
  spec: {
    terminationGracePeriodSeconds: 1,
    containers: [{ name: 'main', image: IMAGE, command: ['sleep', '3600'] }],
    ...more,
  },
});

const claim = (name: string): object => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name, namespace: 'default' },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
});
interface WithPhase {
  readonly status: { readonly phase: string };
}
const phaseOf = async (name: string): Promise<string> =>
  (await reader.get<WithPhase>(PERSISTENT_VOLUME_CLAIMS, name)).status.phase;

interface JobPod extends WithPhase {
  readonly metadata: { readonly name: string; readonly uid: string };
  readonly spec: { readonly nodeName: string };
}

/**
 * Returns the running Pod of a single-instance job. Ignores the Pod `former`, which may have had
 * the same name.
 */
async function runningPod(name: string, former?: JobPod): Promise<JobPod | undefined> {
  const pods = await reader.list<JobPod>(PODS, `mezzo.dev/job=${name}`);
  return pods.find(
    ({ metadata, status }) => status.phase === 'Running' && metadata.uid !== former?.metadata.uid,
  );
}

realNodesSuite('a local cluster', () => {
  beforeAll(async () => {
    cluster = await startTestCluster({
      realNodes: 2,
      dns: true,
      volumes: true,
      scheduler: true,
      apiServerArgs: [ROUTED_BY_ENDPOINTS],
      controllerManagerArgs: IMPATIENT,
    });
    reader = new Reader(cluster);
    accounts = await installRelease(cluster);
    operator = await nextOperator();
  }, 5 * MINUTE);

  /** Clean up, because objects left by a failed test would use the next test's capacity. */
  afterEach(async () => {
    // The web console suite uses its own namespaces.
    if (expect.getState().currentTestName?.includes(WEB_CONSOLE) === true) return;
    const left = 'hpa,servicejobs.mezzo.dev,adhocjobs.mezzo.dev,cronjobs.mezzo.dev,deployments';
    await cluster?.kubectl(['delete', left, '--all', '-n', 'default']);
  }, MINUTE);

  afterAll(async () => {
    await metrics?.stop();
    await web.stop();
    await operator?.process.stop();
    await cluster?.stop();
  }, 2 * MINUTE);

  webConsoleSuite(web, { kubectl: () => cluster.kubectl, replaceOperator });
  taskFilesSuite(() => cluster, web);

  test(
    "a Pod reaches a job's Service and a single instance by their DNS names",
    async () => {
      const serve =
        'mkdir /tmp/w; echo $MEZZO_INSTANCE >/tmp/w/index.html; exec httpd -f -p 8080 -h /tmp/w';
      const ports = [{ name: 'http', containerPort: 8080 }];
      const spec = {
        instances: 2,
        discovery: { enabled: true },
        template: template(serve, { ports }),
      };
      await apply(serviceJob('web', spec), plainPod('caller'));
      await until('both instances to run', async () => (await running('web')) === 2);
      await cluster.kubectl(['wait', '--for=condition=Ready', 'pod/caller', '--timeout=110s']);
      const call = (host: string): Promise<string> =>
        cluster.kubectl(['exec', 'caller', '--', 'wget', '-qO-', `http://${host}:8080/`]);
      for (const instance of [0, 1]) {
        const host = `web-${instance}.web-instances`;
        await until(`${host} to answer`, async () => (await call(host)) !== '');
        expect(await call(host)).toBe(`${instance}\n`);
      }
      await until('the Service to answer', async () => (await call('web')) !== '');
      expect(await call('web.default.svc.cluster.local')).toMatch(/^[01]\n$/);
      await expect(call('example.com')).rejects.toThrow('bad address');
    },
    3 * MINUTE,
  );

  test(
    "a PersistentVolumeClaim waits for the first Pod that uses it, and is then bound on that Pod's node",
    async () => {
      await apply(claim('data'));
      expect(await phaseOf('data')).toBe('Pending');
      const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
      await apply(plainPod('first', { volumes }));
      await cluster.kubectl(['wait', '--for=condition=Ready', 'pod/first', '--timeout=110s']);
      expect(await phaseOf('data')).toBe('Bound');
    },
    2 * MINUTE,
  );

  test.each(['template', 'podTemplate'])(
    "a claim is bound by the first instance of a job's %s, and each replacement uses the same volume",
    async (written) => {
      const name = `keeps-${written.toLowerCase()}`;
      await apply(claim(name));
      expect(await phaseOf(name)).toBe('Pending');
      const write = 'echo started >>/data/log; exec sleep 3600';
      const mount = { name: 'data', mountPath: '/data' };
      const volume = { persistentVolumeClaim: { claimName: name } };
      const main = { name: 'main', image: IMAGE, command: ['sh', '-c', write] };
      const podTemplate = {
        spec: {
          terminationGracePeriodSeconds: 1,
          containers: [{ ...main, volumeMounts: [mount] }],
          volumes: [{ name: 'data', ...volume }],
        },
      };
      const short = template(write, { volumes: [{ ...mount, ...volume }] });
      await apply(serviceJob(name, written === 'template' ? { template: short } : { podTemplate }));
      const next = (former?: JobPod): Promise<JobPod> =>
        waitFor('the next instance', () => runningPod(name, former), { timeoutMs: 2 * MINUTE });
      const logIn = ({ metadata }: JobPod): Promise<string> =>
        cluster.kubectl(['exec', metadata.name, '--', 'cat', '/data/log']);
      const first = await next();
      await until('its line', async () => (await logIn(first)) === 'started\n');
      expect(await phaseOf(name)).toBe('Bound');
      await cluster.kubectl(['delete', 'pod', first.metadata.name, '--wait=false']);
      const second = await next(first);
      expect(second.spec.nodeName).toBe(first.spec.nodeName);
      await until('both lines', async () => (await logIn(second)) === 'started\nstarted\n');
      await cluster.kubectl(['delete', 'sj', name]);
    },
    5 * MINUTE,
  );

  test('the operator and agents have exactly the permissions that the chart grants', async () => {
    const asOperator = await kubectlFor(accounts.operator);
    await expect(asOperator(['delete', 'pod', 'caller'])).rejects.toThrow(
      'the operator may create, change and delete only task Pods',
    );
    const asAgent = createKubeApi({
      source: { kind: 'file', path: await accounts.agentOn('mezzo-node-1') },
      clock: createSystemClock(),
      log: silentLog,
    });
    const report = (name: string): Promise<unknown> =>
      asAgent.patch(AGENTS, { name }, 'merge', { status: {} }, { subresource: 'status' });
    await report('mezzo-node-1');
    await expect(report('mezzo-node-2')).rejects.toThrow(
      'the node agent on node mezzo-node-1 may not write Agent mezzo-node-2',
    );
    await asAgent.close();
  });

  test(
    'a HorizontalPodAutoscaler sets the number of instances, and updates and rollbacks do not change it',
    async () => {
      metrics = await startMetricsServer(cluster);
      const busy = (more: object, env: readonly object[] = []): object =>
        serviceJob('busy', {
          update: { maxSurge: 1, watchSeconds: 10 },
          template: template('while :; do :; done', { env }),
          ...more,
        });
      await apply(busy({ instances: 1 }), autoscaler({ most: 2, percent: 50 }));
      const isAt = async (instances: number): Promise<boolean> =>
        (await job('busy')).spec.instances === instances && (await running('busy')) === instances;
      await until('the autoscaler to ask for a second instance', () => isAt(2), 4 * MINUTE);

      // From here on the autoscaler accepts two instances, or three during an update's surge. Any
      // other count would be caused by the update.
      await apply(autoscaler({ most: 6, percent: 200 }));
      const asked = new Set<number>();
      let before = (await job('busy')).status?.update?.targetHash;
      const nextUpdate = (): Promise<unknown> =>
        until(
          'the next update to end',
          async () => {
            const { spec, status } = await job('busy');
            asked.add(spec.instances);
            const { state, targetHash } = status?.update ?? {};
            if (state?.startsWith('ROLLED_') !== true || targetHash === before) return false;
            before = targetHash;
            return true;
          },
          3 * MINUTE,
        );
      // The manifest omits the instance count, as it should when an autoscaler sets it.
      await apply(busy({}, [{ name: 'VERSION', value: '2' }]));
      await nextUpdate();
      const back = '{"spec":{"update":{"revision":1}}}';
      await cluster.kubectl(['patch', 'sj', 'busy', '--type=merge', '-p', back]);
      await nextUpdate();
      expect([...asked]).toEqual([2]);
    },
    10 * MINUTE,
  );

  exampleJobsSuite(() => ({ cluster, reader }), web);
  blueGreenSuite(() => cluster);
});

const autoscaler = ({ most, percent }: { most: number; percent: number }): object => ({
  apiVersion: 'autoscaling/v2',
  kind: 'HorizontalPodAutoscaler',
  metadata: { name: 'busy', namespace: 'default' },
  spec: {
    scaleTargetRef: { apiVersion: 'mezzo.dev/v1alpha1', kind: 'ServiceJob', name: 'busy' },
    minReplicas: 1,
    maxReplicas: most,
    behavior: { scaleDown: { selectPolicy: 'Disabled' } },
    metrics: [
      {
        type: 'Resource',
        resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: percent } },
      },
    ],
  },
});
