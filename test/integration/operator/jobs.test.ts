import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  CRON_JOBS,
  type CronJobObject,
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../common/schema/mezzoKinds.ts';
import { templateOfDeployment } from '../../support/deployment.ts';
import { hasKubernetes } from '../../support/kubernetesVersion.ts';
import {
  eventually,
  NAMESPACE,
  OperatorCluster,
  type OperatorProcess,
  template,
} from './operatorCluster.ts';

let all: OperatorCluster;
let operator: OperatorProcess;

beforeAll(async () => {
  all = await OperatorCluster.start();
  await all.make(ROLES, 'web', { path: 'web' });
  operator = await all.startOperator();
}, 240_000);
afterAll(async () => {
  await all?.stop();
}, 60_000);

const imagesOf = async (job: string): Promise<string[]> =>
  (await all.runningOf(job)).map((pod) => pod.spec.containers[0]?.image ?? '');

describe('a ServiceJob', () => {
  test('runs, replaces a deleted task, follows kubectl scale, and leaves nothing when deleted', async () => {
    await all.make(SERVICE_JOBS, 'shop', { role: 'web', instances: 2, template: template('100m') });
    const [first] = await all.running('shop', 2);
    const condition = await all.condition(SERVICE_JOBS, 'shop', {
      type: 'Ready',
      reason: 'AllInstancesRunning',
    });
    expect(condition).toMatchObject({ status: 'True', message: '2 of 2 instances run' });

    await all.cluster.kubectl([
      '-n',
      NAMESPACE,
      'delete',
      'pod',
      '--wait=false',
      first?.metadata.name ?? '',
    ]);
    await eventually('a replacement', async () => {
      const pods = await all.runningOf('shop');
      const isNew = pods.every((pod) => pod.metadata.uid !== first?.metadata.uid);
      return pods.length === 2 && isNew ? true : undefined;
    });

    await all.cluster.kubectl(['-n', NAMESPACE, 'scale', 'servicejob', 'shop', '--replicas=4']);
    await all.running('shop', 4);
    await all.cluster.kubectl(['-n', NAMESPACE, 'scale', 'servicejob', 'shop', '--replicas=1']);
    const [left] = await all.running('shop', 1);
    expect(left?.metadata.labels?.['mezzo.dev/instance']).toBe('0');

    await all.remove(SERVICE_JOBS, 'shop');
    await eventually('no Pod of the job', async () =>
      (await all.podsOf('shop')).length === 0 ? true : undefined,
    );
  }, 120_000);

  test("runs a Deployment's Pod template, and restarts no task when Kubernetes default values are added to the template", async () => {
    const podTemplate = templateOfDeployment('registry.example/app:1');
    await all.make(SERVICE_JOBS, 'pasted', { role: 'web', podTemplate });
    const [pod] = await all.running('pasted', 1);
    expect(pod?.spec).toMatchObject({
      restartPolicy: 'Always',
      imagePullSecrets: [{ name: 'registry' }],
      initContainers: [{ name: 'prepare' }, { name: 'keeper', restartPolicy: 'Always' }],
      containers: [{ name: 'web', resources: { requests: { cpu: '100m' } } }, { name: 'logs' }],
    });
    // A template with the API server's defaults filled in counts as the same template.
    const filled = (name: 'containers' | 'initContainers') =>
      pod?.spec[name]?.map(({ env, volumeMounts, ...container }) => ({
        ...container,
        env: env?.filter((variable) => !variable.name.startsWith('MEZZO_')),
        volumeMounts: volumeMounts?.filter((mount) => !mount.name.startsWith('kube-api-access')),
        resources: podTemplate.spec[name]?.find((sent) => sent.name === container.name)?.resources,
        // Mezzo adds these two fields. The first keeps an instance running briefly after it leaves
        // its Services. The second makes it report its last log lines.
        lifecycle: undefined,
        terminationMessagePolicy: undefined,
      }));
    await all.change(SERVICE_JOBS, 'pasted', {
      spec: {
        podTemplate: {
          spec: {
            containers: filled('containers'),
            initContainers: filled('initContainers'),
            dnsPolicy: 'ClusterFirst',
          },
        },
      },
    });
    const { metadata } = await all.get<ServiceJobObject>(SERVICE_JOBS, 'pasted');
    await eventually('the change to be seen', async () => {
      const { status } = await all.get<ServiceJobObject>(SERVICE_JOBS, 'pasted');
      return status?.observedGeneration === metadata.generation ? status : undefined;
    });
    const job = await all.get<ServiceJobObject>(SERVICE_JOBS, 'pasted');
    expect(job.metadata.generation).toBe(2);
    expect(job.status?.revisions).toHaveLength(1);
    expect(job.status?.conditions?.map(({ type }) => type)).not.toContain('FieldsDropped');
    expect((await all.running('pasted', 1))[0]?.metadata.uid).toBe(pod?.metadata.uid);
    await all.remove(SERVICE_JOBS, 'pasted');
  }, 120_000);

  test('reports the Pod fields that the API server drops, and counts only the remaining fields against the quota', async () => {
    await all.make(ROLES, 'lossy', { path: 'lossy' });
    await all.make(QUOTAS, 'lossy', { role: 'lossy', limits: { cpus: '200m' } });
    await all.condition(QUOTAS, 'lossy', { type: 'Ready', reason: 'InEffect' });
    const requests = { cpu: '100m' };
    const containers = [{ name: 'web', image: 'registry.example/app:1', resources: { requests } }];
    // Every version drops the misspelt field. Versions before 1.34 also drop `resources`.
    const resources = { requests: { cpu: '300m' } };
    const spec = { terminationGracePeriodSeconds: 1, containers, resources, hostnme: 'web' };
    const keepsResources = hasKubernetes(34);
    await all.make(SERVICE_JOBS, 'lossy', { role: 'lossy', podTemplate: { spec } });

    const reason = keepsResources ? 'QuotaExceeded' : 'AllInstancesRunning';
    await all.condition(SERVICE_JOBS, 'lossy', { type: 'Ready', reason });
    const dropped = { type: 'FieldsDropped', reason: 'FieldsDropped' };
    const { message } = await all.condition(SERVICE_JOBS, 'lossy', dropped);
    expect(message.match(/(?<=spec\.podTemplate\.spec\.)\w+/g)).toEqual(
      keepsResources ? ['hostnme'] : ['hostnme', 'resources'],
    );
    await eventually('the warning', async () => {
      const text = await all.cluster.kubectl(['-n', NAMESPACE, 'describe', 'sj', 'lossy']);
      return /Warning +FieldsDropped/.test(text) ? true : undefined;
    });

    const corrected = { spec: { hostnme: null, resources: null } };
    await all.change(SERVICE_JOBS, 'lossy', { spec: { podTemplate: corrected } });
    await eventually('the condition to be removed', async () => {
      const { status } = await all.get<ServiceJobObject>(SERVICE_JOBS, 'lossy');
      return status?.conditions?.some(({ type }) => type === 'FieldsDropped') ? undefined : true;
    });
    await all.remove(SERVICE_JOBS, 'lossy');
    await all.remove(QUOTAS, 'lossy');
    await all.remove(ROLES, 'lossy');
  }, 120_000);

  test('runs without devices if the cluster drops resource claims, and otherwise waits for the devices', async () => {
    const containers = [{ name: 'web', image: 'registry.example/app:1' }];
    const resourceClaims = [{ name: 'gpu', resourceClaimTemplateName: 'absent' }];
    const spec = { terminationGracePeriodSeconds: 1, containers, resourceClaims };
    await all.make(SERVICE_JOBS, 'trainer', { role: 'web', podTemplate: { spec } });
    const expected = hasKubernetes(34)
      ? 'ResourceClaimTemplate absent does not exist'
      : '1 of 1 instances run';
    await eventually(`the status to have "${expected}"`, async () => {
      const { status } = await all.get<ServiceJobObject>(SERVICE_JOBS, 'trainer');
      return status?.conditions?.find(({ message }) => message.includes(expected));
    });
    expect(await all.podsOf('trainer')).toHaveLength(hasKubernetes(34) ? 0 : 1);
    await all.remove(SERVICE_JOBS, 'trainer');
  }, 120_000);

  test('rolls out a changed template to one instance at a time', async () => {
    await all.make(SERVICE_JOBS, 'roll', {
      role: 'web',
      instances: 3,
      template: template('100m'),
      update: { watchSeconds: 3 },
    });
    await all.running('roll', 3);
    await all.change(SERVICE_JOBS, 'roll', {
      spec: { template: { image: 'registry.example/app:2' } },
    });
    await eventually('every instance on the new template', async () => {
      const images = await imagesOf('roll');
      const isDone = images.length === 3 && images.every((image) => image.endsWith(':2'));
      return isDone ? true : undefined;
    });
    // Polling could miss a moment when too many instances are down, so check the creation times
    // instead.
    const born = (await all.runningOf('roll'))
      .map((pod) => Date.parse(pod.metadata.creationTimestamp ?? ''))
      .toSorted((left, right) => left - right);
    const gapsMs = born.slice(1).map((ms, index) => ms - (born[index] ?? 0));
    expect(Math.min(...gapsMs)).toBeGreaterThanOrEqual(3000);
    const job = await eventually('the update to be recorded', async () => {
      const { status } = await all.get<ServiceJobObject>(SERVICE_JOBS, 'roll');
      return status?.update?.state === 'ROLLED_FORWARD' ? status : undefined;
    });
    expect(job.update).toMatchObject({ updatedInstances: 3 });
    await all.remove(SERVICE_JOBS, 'roll');
  }, 120_000);
});

describe('batch jobs', () => {
  test('an AdhocJob runs each instance once and succeeds', async () => {
    await all.make(ADHOC_JOBS, 'crunch', {
      role: 'web',
      instances: 2,
      template: template('100m'),
    });
    const condition = await all.condition(ADHOC_JOBS, 'crunch', {
      type: 'Succeeded',
      reason: 'AllInstancesFinished',
    });
    expect(condition).toMatchObject({ status: 'True', message: '2 of 2 instances finished' });
    const { status } = await all.get<AdhocJobObject>(ADHOC_JOBS, 'crunch');
    expect(status).toMatchObject({ result: 'Succeeded', finished: '0-1', failures: 0 });
    expect((await all.podsOf('crunch')).length).toBe(2);
    await all.remove(ADHOC_JOBS, 'crunch');
  }, 60_000);

  test('a CronJob starts a run at the next minute and reports its next schedule time', async () => {
    await all.make(CRON_JOBS, 'tick', {
      schedule: '* * * * *',
      jobTemplate: { labels: { team: 'a' }, spec: { role: 'web', template: template('50m') } },
    });
    const cron = await eventually(
      'a run',
      async () => {
        const found = await all.get<CronJobObject>(CRON_JOBS, 'tick');
        return found.status?.lastScheduleTime === undefined ? undefined : found;
      },
      75_000,
    );
    const { items } = await all.kube.list<AdhocJobObject>(ADHOC_JOBS, { namespace: NAMESPACE });
    const runs = items.filter((job) => job.metadata.labels?.['mezzo.dev/cron-job'] === 'tick');
    expect(runs.map((run) => run.metadata.labels?.['team'])).toEqual(['a']);
    const last = Date.parse(cron.status?.lastScheduleTime ?? '');
    expect(runs[0]?.metadata.name).toBe(`tick-${last / 60_000}`);
    expect(cron.status?.nextScheduleTime).toBe(
      new Date(last + 60_000).toISOString().replace('.000Z', 'Z'),
    );
    await all.remove(CRON_JOBS, 'tick');
    await eventually('its runs to be gone', async () =>
      (await all.podsOf(runs[0]?.metadata.name ?? '')).length === 0 ? true : undefined,
    );
  }, 120_000);
});

describe('a job that cannot run reports the reason', () => {
  test('when its role is unknown, and names the field and the fix', async () => {
    await all.make(SERVICE_JOBS, 'lost', { role: 'nowhere', template: template('100m') });
    const condition = await all.condition(SERVICE_JOBS, 'lost', {
      type: 'Ready',
      reason: 'RoleNotFound',
    });
    expect(condition.message).toBe(
      'spec.role `nowhere` does not exist; create a Role object with spec.path `nowhere`, or delete the job and create it again with one of: web',
    );
    await all.make(ROLES, 'nowhere', { path: 'nowhere' });
    await all.running('lost', 1);
    await all.remove(SERVICE_JOBS, 'lost');
  }, 60_000);

  test.each([
    ['a negative amount', { cpus: '-1', mem: '64Mi' }, /resources/],
    [
      'an amount nobody can count',
      { 'example.com/fpga': '9999999999999999P', cpus: '1' },
      /resources/,
    ],
    [
      'too many CPUs for any machine',
      { cpus: '1000000', mem: '64Mi' },
      /cpus must be at most 100000/,
    ],
  ])(
    'when it requests %s, unless the API server has already rejected the job',
    async (_what, resources, expected) => {
      const spec = { role: 'web', template: template('1', { resources }) };
      const name = 'absurd';
      const refusal = await all.make(SERVICE_JOBS, name, spec).then(
        async () =>
          (await all.condition(SERVICE_JOBS, name, { type: 'Ready', reason: 'InvalidQuantity' }))
            .message,
        (error: Error) => error.message,
      );
      expect(refusal).toMatch(expected);
      expect(await all.podsOf(name)).toEqual([]);
      await all.remove(SERVICE_JOBS, name);
    },
    60_000,
  );

  test('when its quota is exceeded, and names the limit, the consumption and the fix', async () => {
    await all.make(ROLES, 'small', { path: 'small' });
    await all.make(QUOTAS, 'small', { role: 'small', limits: { cpus: '250m' } });
    await all.make(SERVICE_JOBS, 'big', {
      role: 'small',
      instances: 3,
      template: template('100m'),
    });
    await all.running('big', 2);
    // Reports use data that may be half a second old, so the first report may be incomplete.
    await all.pending(
      'big',
      /^2 of 3 instances run, 1 waits: role small is at its limit: cpus limit 250m, consumed 200m, one instance needs 100m; raise the Quota or stop other work of the role$/,
    );
    await all.change(QUOTAS, 'small', { spec: { limits: { cpus: '300m' } } });
    await all.running('big', 3);
    await all.remove(SERVICE_JOBS, 'big');
  }, 60_000);

  test('when an instance is larger than the quota, or larger than any agent', async () => {
    await all.make(SERVICE_JOBS, 'huge', { role: 'small', template: template('1') });
    const quota = await all.condition(SERVICE_JOBS, 'huge', {
      type: 'Ready',
      reason: 'QuotaExceeded',
    });
    expect(quota.message).toMatch(
      /^spec\.template\.resources\.cpus: one instance needs 1, the limit of role `small` is 300m/,
    );
    await all.make(SERVICE_JOBS, 'giant', { role: 'web', template: template('5') });
    await all.pending('giant', 'no node has 5 cpus even when empty; the largest has 2');
    await all.remove(SERVICE_JOBS, 'huge');
    await all.remove(SERVICE_JOBS, 'giant');
  }, 60_000);

  test('when its image cannot be pulled, as soon as the kubelet reports the failure', async () => {
    await makeBareNode();
    await all.make(SERVICE_JOBS, 'typo', {
      role: 'web',
      template: template('100m', { image: 'registry.example/tpyo:1' }),
      constraints: [{ attribute: 'hostname', operator: 'In', values: ['bare'] }],
    });
    const pod = await eventually('its Pod', async () => (await all.podsOf('typo'))[0]);
    const waiting = {
      reason: 'ImagePullBackOff',
      message: 'Back-off pulling image "registry.example/tpyo:1"',
    };
    const status = {
      phase: 'Pending',
      containerStatuses: [
        {
          name: 'task',
          image: 'registry.example/tpyo:1',
          imageID: '',
          ready: false,
          restartCount: 0,
          state: { waiting },
        },
      ],
    };
    const { name } = pod.metadata;
    await all.kube.patch(
      PODS,
      { name, namespace: NAMESPACE },
      'merge',
      { status },
      { subresource: 'status' },
    );
    const condition = await all.condition(SERVICE_JOBS, 'typo', {
      type: 'Ready',
      reason: 'ImagePullBackOff',
    });
    expect(condition.message).toBe(
      '0 of 1 instances run; instance 0 on bare: ImagePullBackOff: Back-off pulling image "registry.example/tpyo:1"; check spec.template.image and whether the nodes can pull it',
    );
    await all.remove(SERVICE_JOBS, 'typo');
    await all.cluster.kubectl(['delete', 'node', 'bare', '--wait=false']);
    // Kubernetes checks every 20 s for Pods without a node, and waits 40 s for the node to come
    // back.
    await eventually(
      'the Pod of a node that is gone to go too',
      async () => ((await all.podsOf('typo')).length === 0 ? true : undefined),
      120_000,
    );
  }, 240_000);
});

/** Creates a node without a kubelet, so that the test controls the status of its Pods. */
async function makeBareNode(): Promise<void> {
  const allocatable = { cpu: '2', memory: '4Gi', pods: '10' };
  const node = {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: 'bare' },
    status: {
      allocatable,
      capacity: allocatable,
      conditions: [{ type: 'Ready', status: 'True', reason: 'Test', message: 'as the test says' }],
    },
  };
  await all.cluster.kubectl(['create', '-f', '-'], JSON.stringify(node));
  await all.cluster.kubectl([
    'patch',
    'node',
    'bare',
    '--subresource=status',
    '--type=merge',
    '-p',
    JSON.stringify({ status: node.status }),
  ]);
}

describe('the operator process', () => {
  test('serves the scheduler API and its probes on loopback', async () => {
    const version = await fetch(`${operator.url}/version`);
    expect(version.status).toBe(200);
    expect(await version.json()).toMatchObject({ version: expect.any(String) });
    const ready = await fetch(`${operator.metricsUrl}/readyz`);
    expect(ready.status).toBe(200);
    const live = await fetch(`${operator.metricsUrl}/livez`);
    expect(live.status).toBe(200);
  });

  test('writes nothing while nothing changes', async () => {
    await all.make(SERVICE_JOBS, 'calm', { role: 'web', instances: 2, template: template('100m') });
    await all.condition(SERVICE_JOBS, 'calm', { type: 'Ready', reason: 'AllInstancesRunning' });
    const { status } = await all.get<ServiceJobObject>(SERVICE_JOBS, 'calm');
    expect(status?.counts).toMatchObject({ desired: 2, running: 2, pending: 0 });
    const writes = async (): Promise<number> => {
      const text = await (await fetch(`${operator.metricsUrl}/metrics`)).text();
      const lines = text
        .split('\n')
        .filter(
          (line) =>
            /^mezzo_kube_requests_total\{.*(verb="(create|update|patch|delete)")/.test(line) &&
            !/resource="(leases|events)"/.test(line),
        );
      return lines.reduce((total, line) => total + Number(line.split(' ').at(-1)), 0);
    };
    expect(await writes()).toBeGreaterThan(0);
    // Role statuses settle within one refresh interval. After that, two consecutive readings must
    // be equal.
    let before = -1;
    await eventually('an interval of seven seconds without a write', async () => {
      const now = await writes();
      if (now === before) return true;
      before = now;
      await new Promise((resolve) => setTimeout(resolve, 7_000));
      return (await writes()) === before ? true : undefined;
    });
    await all.remove(SERVICE_JOBS, 'calm');
  }, 90_000);
});
