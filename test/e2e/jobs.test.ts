import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { PODS, SERVICES } from '../../common/schema/kubeKinds.ts';
import { ADHOC_JOBS, AGENTS, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import type { ManagedProcess } from '../../local-cluster/support/managedProcess.ts';
import { startTestCluster, type TestCluster } from '../../local-cluster/testCluster.ts';
import {
  type OperatorEndpoints,
  startAgents,
  startOperator,
} from '../../local-cluster/up/hostProcesses.ts';
import { type Accounts, installRelease } from '../../local-cluster/up/release.ts';
import { templateOfDeployment } from '../support/deployment.ts';
import { Reader } from '../support/reader.ts';
import { startCallers } from './callers.ts';
import { EXPIRING_LEASE } from './leases.ts';
import { realNodesSuite } from './realNodes.ts';
import { until } from './until.ts';

interface PodObject {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly labels: { readonly [key: string]: string };
    readonly deletionTimestamp?: string;
  };
  readonly spec: { readonly nodeName: string };
  readonly status: {
    readonly phase: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
}
interface JobObject {
  readonly status?: {
    readonly counts?: { readonly running?: number };
    readonly result?: string;
    readonly update?: { readonly state: string };
    readonly revisions?: readonly { readonly good?: boolean }[];
    readonly preemptions?: readonly {
      readonly phase: string;
      readonly victims: readonly { readonly pod: string }[];
    }[];
    readonly preempted?: readonly { readonly by: string }[];
    readonly conditions?: readonly {
      readonly type: string;
      readonly status: string;
      readonly reason: string;
      readonly message: string;
    }[];
  };
}

const IMAGE = 'mezzo.local/busybox:1';
const MINUTE = 60_000;

let cluster: TestCluster;
let reader: Reader;
let accounts: Accounts;
let operator: OperatorEndpoints;
let agents: readonly ManagedProcess[];
let dir: string;

const serviceJob = (name: string): Promise<JobObject> => reader.get(SERVICE_JOBS, name);
const adhocJob = (name: string): Promise<JobObject> => reader.get(ADHOC_JOBS, name);
const podsOf = (job: string): Promise<readonly PodObject[]> =>
  reader.list(PODS, `mezzo.dev/job=${job}`);
const running = async (job: string): Promise<readonly PodObject[]> =>
  (await podsOf(job)).filter(
    (pod) => pod.status.phase === 'Running' && pod.metadata.deletionTimestamp === undefined,
  );
const condition = async (name: string): Promise<string> => {
  const first = (await serviceJob(name)).status?.conditions?.find(
    (entry) => entry.type === 'Ready',
  );
  return `${first?.reason}: ${first?.message}`;
};

const role = (path: string, limits?: string): string => `
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: ${path.replaceAll('/', '-')}}
spec: {path: ${path}}
---
${limits === undefined ? '' : `apiVersion: mezzo.dev/v1alpha1\nkind: Quota\nmetadata: {name: ${path.replaceAll('/', '-')}}\nspec: {role: ${path}, limits: ${limits}}\n---`}
`;
const job = (kind: string, name: string, spec: string): string => `
apiVersion: mezzo.dev/v1alpha1
kind: ${kind}
metadata: {name: ${name}, namespace: default}
spec: ${spec}
---
`;
const template = (command: string, amounts = '{cpus: 100m, mem: 32Mi}', image = IMAGE): string =>
  `{image: "${image}", command: [sh, -c, '${command}'], killGraceSeconds: 1, resources: ${amounts}}`;

realNodesSuite('jobs on real kubelets', () => {
  beforeAll(async () => {
    dir = await mkdtemp(join(tmpdir(), 'mezzo-e2e-jobs-'));
    cluster = await startTestCluster({ realNodes: 2, volumes: true, scheduler: true });
    reader = new Reader(cluster);
    accounts = await installRelease(cluster);
    operator = await start();
    agents = await startAgents({
      dir,
      kubeconfigOn: accounts.agentOn,
      lifetime: 'parent',
      nodes: cluster.realNodes?.nodes ?? [],
      schedulerUrl: operator.schedulerUrl,
    });
    await cluster.apply(role('eng', '{cpus: "3", mem: 4Gi}') + role('eng/web') + role('lab'));
  }, 5 * MINUTE);

  afterAll(async () => {
    for (const agent of agents ?? []) await agent.stop();
    await operator?.process.stop();
    await cluster?.stop();
    if (dir !== undefined) await rm(dir, { recursive: true, force: true });
  }, 2 * MINUTE);

  const start = (): Promise<OperatorEndpoints> =>
    startOperator({
      dir,
      kubeconfigPath: accounts.operator,
      lifetime: 'parent',
      operatorArgs: [EXPIRING_LEASE],
    });

  test(
    'the template of a Deployment runs unchanged: secret, config map, init container and sidecar',
    async () => {
      const podTemplate = JSON.stringify(templateOfDeployment(IMAGE));
      const discovery = '{enabled: true, port: http}';
      await cluster.apply(
        job(
          'ServiceJob',
          'pasted',
          `{role: eng/web, podTemplate: ${podTemplate}, discovery: ${discovery}}`,
        ),
      );
      await until('the job says what its task lacks', async () =>
        /config map web/.test(await condition('pasted')),
      );
      await cluster.kubectl(['create', 'configmap', 'web', '--from-literal=greeting=hello']);
      await cluster.kubectl(['create', 'secret', 'generic', 'db', '--from-literal=password=open']);
      await until('it is ready', async () =>
        (await condition('pasted')).startsWith('AllInstancesRunning'),
      );
      const [pod] = await running('pasted');
      const page = await cluster.kubectl([
        'exec',
        pod?.metadata.name ?? '',
        '-c',
        'web',
        '--',
        'sh',
        '-c',
        'wget -qO- localhost:8080/page; ls /work; id -u',
      ]);
      expect(page).toBe('hellodefault open\nkept\npage\n0\n');
      await cluster.kubectl(['delete', 'sj', 'pasted']);
    },
    3 * MINUTE,
  );

  test(
    'a ServiceJob runs, scales, and rolls out a new template with at most one instance unavailable',
    async () => {
      await cluster.apply(
        job(
          'ServiceJob',
          'web',
          `{role: eng/web, tier: production, instances: 2, update: {watchSeconds: 1}, template: ${template('echo first; sleep 3600')}}`,
        ),
      );
      await until('two instances to run', async () => (await running('web')).length === 2);
      await cluster.kubectl(['scale', 'sj/web', '--replicas=3']);
      await until('three instances to run', async () => (await running('web')).length === 3);
      await cluster.kubectl([
        'patch',
        'sj',
        'web',
        '--type=merge',
        '-p',
        '{"spec":{"template":{"env":[{"name":"V","value":"2"}]}}}',
      ]);
      let fewest = 3;
      await until(
        'the update to finish',
        async () => {
          fewest = Math.min(fewest, (await running('web')).length);
          return (await serviceJob('web')).status?.update?.state === 'ROLLED_FORWARD';
        },
        2 * MINUTE,
      );
      expect(fewest).toBeGreaterThanOrEqual(2);
      expect(
        new Set((await running('web')).map((pod) => pod.metadata.labels['mezzo.dev/template-hash']))
          .size,
      ).toBe(1);
    },
    4 * MINUTE,
  );

  test(
    'callers of a service see no errors during an update or during the rollback of a crashing version',
    async () => {
      const change = (next: object): Promise<string> =>
        cluster.kubectl([
          'patch',
          'sj',
          'front',
          '--type=merge',
          '-p',
          JSON.stringify({ spec: { template: next } }),
        ]);
      const isUpdate = async (state: string): Promise<boolean> =>
        (await serviceJob('front')).status?.update?.state === state;
      const command = [
        'sh',
        '-c',
        'mkdir /tmp/w; echo $VERSION >/tmp/w/index.html; exec httpd -f -p 8080 -h /tmp/w',
      ];
      const httpd = {
        image: IMAGE,
        command,
        env: [{ name: 'VERSION', value: 'old' }],
        ports: [{ name: 'http', containerPort: 8080 }],
        // If one slow health check response could kill an instance, callers would see errors on a
        // busy machine.
        health: {
          http: { path: '/', port: 'http' },
          initialDelaySeconds: 0,
          intervalSeconds: 1,
          timeoutSeconds: 5,
          maxConsecutiveFailures: 5,
        },
        killGraceSeconds: 1,
        resources: { cpus: '50m', mem: '16Mi' },
      };
      const update = { watchSeconds: 1 };
      const discovery = { enabled: true };
      await cluster.apply(
        job(
          'ServiceJob',
          'front',
          JSON.stringify({ role: 'eng/web', instances: 2, update, template: httpd, discovery }),
        ),
      );
      await until('both to run', async () =>
        (await condition('front')).startsWith('AllInstancesRunning'),
      );
      const service = await reader.get<{ readonly spec: { readonly clusterIP: string } }>(
        SERVICES,
        'front',
      );
      const url = `http://${service.spec.clusterIP}:8080/`;
      await until(
        'the address to answer',
        async () => (await fetch(url).catch(() => undefined))?.ok === true,
      );
      const callers = startCallers(url);
      let answers: ReadonlyMap<string, number>;
      try {
        await change({ env: [{ name: 'VERSION', value: 'new' }] });
        await until('the update to finish', () => isUpdate('ROLLED_FORWARD'), 2 * MINUTE);
        await change({ command: ['sh', '-c', 'exit 3'] });
        await until('the rollback', () => isUpdate('ROLLED_BACK'), 2 * MINUTE);
      } finally {
        answers = await callers.stop();
      }
      expect([...answers.keys()].toSorted()).toEqual(['200 new', '200 old']);
      expect(await condition('front')).toMatch(
        /^RolledBack: 2 of 2 instances run; revision 2 runs, since revision 3 failed .*exited with 3/,
      );
      await cluster.kubectl(['delete', 'sj', 'front']);
    },
    5 * MINUTE,
  );

  test.each([
    [
      'whose image cannot be pulled',
      { image: '127.0.0.1:1/nothing:1' },
      'ErrImagePull|ImagePullBackOff',
    ],
    [
      'that never gets ready',
      { health: { command: ['false'], intervalSeconds: 1, maxConsecutiveFailures: 100 } },
      'Starting: its health check .`false`. has not passed yet',
    ],
  ])(
    'a version %s is rolled back automatically, and kubectl describe shows why',
    async (_which, change, why) => {
      const update = { watchSeconds: 1, progressDeadlineSeconds: 40 };
      const atLeast = { instances: 2, sla: { minAvailable: 2 } };
      const good = {
        image: IMAGE,
        command: ['sleep', '3600'],
        killGraceSeconds: 1,
        resources: { cpus: '50m', mem: '16Mi' },
      };
      const spec = { role: 'eng/web', ...atLeast, update, template: good };
      await cluster.apply(job('ServiceJob', 'returns', JSON.stringify(spec)));
      const isGood = async (): Promise<boolean> =>
        (await serviceJob('returns')).status?.revisions?.[0]?.good === true;
      await until('the first version to be known as good', isGood, 2 * MINUTE);
      const patch = JSON.stringify({ spec: { template: change } });
      await cluster.kubectl(['patch', 'sj', 'returns', '--type=merge', '-p', patch]);
      const isReady = ({ metadata, status }: PodObject): boolean =>
        metadata.deletionTimestamp === undefined &&
        status.conditions?.some((entry) => entry.type === 'Ready' && entry.status === 'True') ===
          true;
      let fewest = 2;
      const isBack = async (): Promise<boolean> => {
        fewest = Math.min(fewest, (await podsOf('returns')).filter(isReady).length);
        return (await serviceJob('returns')).status?.update?.state === 'ROLLED_BACK';
      };
      await until('the rollback', isBack, 3 * MINUTE);
      expect(fewest).toBe(2);
      expect(await cluster.kubectl(['describe', 'sj', 'returns'])).toMatch(
        new RegExp(`revision 2 failed \\(not ready within 40 s: instance \\d on \\S+: (${why})`),
      );
      await cluster.kubectl(['delete', 'sj', 'returns']);
    },
    7 * MINUTE,
  );

  test(
    "an AdhocJob runs to completion, and its Pods' logs have the command's output",
    async () => {
      // Under load, containerd can lose what a container prints just before it exits.
      await cluster.apply(
        job(
          'AdhocJob',
          'once',
          `{role: lab, instances: 2, template: ${template('echo piece $MEZZO_INSTANCE; sleep 5')}}`,
        ),
      );
      await until(
        'the job to succeed',
        async () => (await adhocJob('once')).status?.result === 'Succeeded',
      );
      const [pod] = (await podsOf('once')).filter(
        (candidate) => candidate.metadata.labels['mezzo.dev/instance'] === '1',
      );
      expect(await cluster.kubectl(['logs', pod?.metadata.name ?? ''])).toBe('piece 1\n');
    },
    2 * MINUTE,
  );

  test(
    'after kill -9 of the operator, all tasks keep running, none is duplicated, and a lost task is replaced',
    async () => {
      const before = new Set((await running('web')).map((pod) => pod.metadata.uid));
      await operator.process.kill('SIGKILL');
      const victim = (await running('web'))[0]?.metadata.name ?? '';
      operator = await start();
      await until(
        'the new process to lead',
        async () =>
          (await (await fetch(`${operator.metricsUrl}/metrics`)).text()).match(
            /^mezzo_leader 1$/m,
          ) !== null,
        2 * MINUTE,
      );
      expect(new Set((await running('web')).map((pod) => pod.metadata.uid))).toEqual(before);
      await cluster.kubectl(['delete', 'pod', victim, '--wait=false']);
      await until('the deleted instance to be replaced', async () => {
        const now = await running('web');
        return now.length === 3 && now.every((pod) => pod.metadata.name !== victim);
      });
      const instances = (await running('web')).map(
        (pod) => pod.metadata.labels['mezzo.dev/instance'],
      );
      expect(new Set(instances)).toEqual(new Set(['0', '1', '2']));
      expect(instances).toHaveLength(3);
    },
    4 * MINUTE,
  );

  test(
    'a revocable job borrows CPU that other tasks hold but do not use',
    async () => {
      // Request more than the Pods' peak usage at startup, because that peak is not lent out.
      await cluster.apply(
        job(
          'ServiceJob',
          'holder',
          `{role: lab, template: ${template('sleep 3600', '{cpus: 900m, mem: 32Mi}')}}`,
        ),
      );
      await cluster.apply(
        job(
          'AdhocJob',
          'borrow',
          `{role: lab, tier: revocable, template: ${template('echo borrowed; sleep 1')}}`,
        ),
      );
      await until(
        'the revocable job to succeed',
        async () => (await adhocJob('borrow')).status?.result === 'Succeeded',
        3 * MINUTE,
      );
      const [pod] = await podsOf('borrow');
      expect(pod).toHaveProperty('spec.containers.0.resources.requests.cpu', '0');
      const magents = await reader.list<{ status: { hardware?: { cpu?: { threads: number } } } }>(
        AGENTS,
      );
      for (const agent of magents) expect(agent.status.hardware?.cpu?.threads).toBeGreaterThan(0);
      await cluster.kubectl(['delete', 'sj', 'holder']);
      await until('its capacity to be free', async () => (await podsOf('holder')).length === 0);
    },
    4 * MINUTE,
  );

  test(
    'a production job preempts a preemptible job, and both jobs report it',
    async () => {
      await cluster.apply(
        job(
          'ServiceJob',
          'filler',
          `{role: lab, instances: 3, template: ${template('sleep 3600', '{cpus: 900m, mem: 32Mi}')}}`,
        ),
      );
      await until(
        'the filler to hold most of the cluster',
        async () => (await running('filler')).length >= 2,
      );
      await cluster.apply(
        job(
          'ServiceJob',
          'vip',
          `{role: eng, tier: production, template: ${template('sleep 3600', '{cpus: 1200m, mem: 32Mi}')}}`,
        ),
      );
      await until(
        'the production instance to run',
        async () => (await running('vip')).length === 1,
        2 * MINUTE,
      );
      await until(
        'the victim to report it',
        async () => (await serviceJob('filler')).status?.preempted?.[0] !== undefined,
      );
      const vip = await serviceJob('vip');
      const filler = await serviceJob('filler');
      expect(vip.status?.preemptions?.[0]?.victims.length).toBeGreaterThan(0);
      expect(filler.status?.preempted?.[0]?.by).toBe('ServiceJob/default/vip');
      await until(
        'the record to be completed',
        async () => (await serviceJob('vip')).status?.preemptions?.[0]?.phase === 'Completed',
      );
      for (const event of [
        /TaskPreempted\s+servicejob\/filler/,
        /PreemptionCompleted\s+servicejob\/vip/,
      ])
        await until(`the event ${event.source}`, async () =>
          event.test(await cluster.kubectl(['get', 'events.events.k8s.io'])),
        );
      await cluster.kubectl(['delete', 'sj', 'vip', 'filler']);
    },
    4 * MINUTE,
  );

  test(
    'the data of an instance survive a rolling update, a deleted Pod and a preemption',
    async () => {
      const keeper = (version: string): string =>
        job(
          'ServiceJob',
          'keeper',
          `{role: db, update: {watchSeconds: 0}, template: {image: "${IMAGE}", killGraceSeconds: 1,
            command: [sh, -c, 'trap exit TERM; printf "${version} " >> /data/starts; cat /data/starts; echo; sleep 3600 & wait'],
            resources: {cpus: 100m, mem: 32Mi}, volumes: [{name: data, mountPath: /data}]},
            volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}]}`,
        );
      const untilStarts = (expected: string) =>
        until(`the volume to hold ${expected}`, async () => {
          const [pod] = await running('keeper');
          return (
            pod !== undefined &&
            (await cluster.kubectl(['logs', pod.metadata.name])).trim() === expected
          );
        });
      await cluster.apply(role('db', '{cpus: 200m}') + keeper('a'));
      await untilStarts('a');
      await cluster.apply(keeper('b'));
      await untilStarts('a b');
      await cluster.kubectl(['delete', 'pod', '-l', 'mezzo.dev/job=keeper']);
      await untilStarts('a b b');
      const whole = template('true', '{cpus: 200m, mem: 32Mi}');
      await cluster.apply(
        job('AdhocJob', 'urgent', `{role: db, tier: production, template: ${whole}}`),
      );
      await untilStarts('a b b b');
      expect((await serviceJob('keeper')).status?.preempted).toHaveLength(1);
      await cluster.kubectl(['delete', 'sj', 'keeper']);
      expect(await cluster.kubectl(['get', 'pvc', '--no-headers'])).toMatch(/data-keeper-0 +Bound/);
    },
    4 * MINUTE,
  );

  test(
    'a job with invalid input gets a condition that names the field and the fix',
    async () => {
      await cluster.apply(
        job('ServiceJob', 'no-role', `{role: no/such, template: ${template('true')}}`) +
          job(
            'ServiceJob',
            'too-big',
            `{role: eng, template: ${template('true', '{cpus: "50", mem: 32Mi}')}}`,
          ) +
          job(
            'ServiceJob',
            'no-image',
            `{role: lab, template: {image: "127.0.0.1:1/nothing:1", resources: {cpus: 50m, mem: 16Mi}}}`,
          ),
      );
      await until('the unknown role to be reported', async () =>
        (await condition('no-role')).includes('spec.role `no/such` does not exist'),
      );
      await until('the quota to be reported', async () =>
        /QuotaExceeded: spec\.template\.resources\.cpus: .*lower it or raise the Quota/.test(
          await condition('too-big'),
        ),
      );
      await until(
        'the image to be reported',
        async () => /ErrImagePull|ImagePullBackOff/.test(await condition('no-image')),
        2 * MINUTE,
      );
      await cluster.kubectl(['delete', 'sj', 'no-role', 'too-big', 'no-image']);
    },
    4 * MINUTE,
  );

  test(
    'deleting the objects deletes their tasks',
    async () => {
      await cluster.kubectl(['delete', 'sj,aj,mcron', '--all']);
      await until(
        'no Pod of Mezzo to be left',
        async () => (await reader.list(PODS, 'mezzo.dev/framework')).length === 0,
        2 * MINUTE,
      );
    },
    3 * MINUTE,
  );
});
