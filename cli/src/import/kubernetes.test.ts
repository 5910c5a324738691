import { describe, expect, test } from '@jest/globals';
import { importKubernetes } from './kubernetes.ts';
import { inNamespace, report } from './report.ts';

const template = {
  metadata: { creationTimestamp: null, labels: { app: 'web' } },
  spec: {
    containers: [{ name: 'web', image: 'web:1', resources: { requests: { cpu: '1' } } }],
    schedulerName: 'default-scheduler',
  },
};
const deployment = (spec: object = {}, metadata: object = {}) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web', uid: 'x', ...metadata },
  spec: { template, ...spec },
  status: { replicas: 3 },
});
const specOf = (object: object): unknown =>
  importKubernetes([object], { role: '*' })[0]?.object?.spec;

test('a Deployment keeps its Pod template and drops cluster-specific metadata', () => {
  expect(importKubernetes([deployment()], { role: 'shop' })[0]?.object).toEqual({
    apiVersion: 'mezzo.dev/v1alpha1',
    kind: 'ServiceJob',
    metadata: { name: 'web' },
    spec: {
      role: 'shop',
      instances: 1,
      podTemplate: {
        metadata: { labels: { app: 'web' } },
        spec: { containers: template.spec.containers },
      },
    },
  });
});

test('keeps resource claims and ephemeral volumes, with a note about their requirements', () => {
  const volumes = [{ name: 'scratch', ephemeral: { volumeClaimTemplate: { spec: {} } } }];
  const resourceClaims = [{ name: 'gpu', resourceClaimTemplateName: 'one-gpu' }];
  const withClaims = { ...template, spec: { ...template.spec, volumes, resourceClaims } };
  const [converted] = importKubernetes([deployment({ template: withClaims })], { role: '*' });
  expect(converted?.object?.spec).toMatchObject({
    podTemplate: { spec: { volumes, resourceClaims } },
  });
  expect(converted?.notes.join()).toContain('must have volumeBindingMode WaitForFirstConsumer');
});

test.each([
  [{ type: 'Recreate' }, { batchSize: 4, maxSurge: 0 }],
  [{ rollingUpdate: { maxSurge: '30%', maxUnavailable: '50%' } }, { batchSize: 2, maxSurge: 2 }],
  [{ rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }, { maxSurge: 1 }],
])('converts the Deployment strategy %j', (strategy, update) => {
  expect(specOf(deployment({ replicas: 4, strategy }))).toMatchObject({ update });
});

test('the strategy Recreate gets a note that two versions may overlap', () => {
  const [converted] = importKubernetes([deployment({ strategy: { type: 'Recreate' } })], {
    role: '*',
  });
  expect(converted?.notes).toEqual([expect.stringMatching(/Recreate.*side by side/)]);
});

test("a CronJob gets an explicit collision policy, because Mezzo's default differs", () => {
  const spec = { schedule: 'TZ=Europe/Rome  0 5 * * *', jobTemplate: { spec: { template } } };
  expect(specOf({ kind: 'CronJob', metadata: { name: 'a' }, spec })).toMatchObject({
    schedule: '0 5 * * *',
    timeZone: 'Europe/Rome',
    collisionPolicy: 'Allow',
    jobTemplate: { spec: { maxRetries: 6 } },
  });
});

test.each([
  ['@midnight', '@daily'],
  ['0 0 ? * *', '0 0 * * *'],
  ['@every 5m', undefined],
])('the schedule %s is written as %s', (schedule, written) => {
  const spec = { schedule, timeZone: 'Etc/UTC', jobTemplate: { spec: { template } } };
  const [converted] = importKubernetes([{ kind: 'CronJob', metadata: { name: 'a' }, spec }], {
    role: '*',
  });
  expect(converted?.object?.spec['schedule']).toBe(written);
  expect(converted?.problems).toHaveLength(written === undefined ? 1 : 0);
});

test('clamps an out-of-range deadline to the maximum, and adds a note', () => {
  const old = deployment({ progressDeadlineSeconds: 2_147_483_647 });
  expect(importKubernetes([old], { role: '*' })[0]).toMatchObject({
    object: { spec: { update: { progressDeadlineSeconds: 86_400 } } },
    notes: ['progressDeadlineSeconds is set to 86400, because 2147483647 is not allowed'],
  });
});

test('adds notes for dropped fields, but not for fields that the cluster generated', () => {
  const annotations = { 'deployment.kubernetes.io/revision': '3', 'keel.sh/policy': 'minor' };
  const podFailurePolicy = { rules: [{ action: 'Ignore' }] };
  const spec = { template, podFailurePolicy, selector: { matchLabels: { a: 'b' } } };
  const job = { kind: 'Job', metadata: { name: 'a', uid: 'x', annotations }, spec };
  expect(importKubernetes([job], { role: '*' })[0]?.notes).toEqual([
    'annotations are left out: keel.sh/policy',
    'spec.podFailurePolicy: every failure counts, up to spec.maxRetries',
  ]);
});

test('an indexed Job gets a note about MEZZO_INSTANCE', () => {
  const spec = { template, completionMode: 'Indexed' };
  const job = { kind: 'Job', metadata: { name: 'a' }, spec };
  const [converted] = importKubernetes([job], { role: '*' });
  expect(converted?.notes).toContainEqual(expect.stringContaining('MEZZO_INSTANCE'));
});

describe('a file with several objects', () => {
  const service = { kind: 'Service', metadata: { name: 'web' } };

  test('skips other kinds and lists them', () => {
    const items = [service, deployment()];
    const { objects, said, failed } = report(importKubernetes(items, { role: '*' }));
    expect(objects).toHaveLength(1);
    expect(said).toContain('stay with Kubernetes: Service web');
    expect(failed).toBe(false);
  });

  test('is rejected if it contains no workload', () => {
    expect(() => importKubernetes([service], {})).toThrow(
      'no Deployment, StatefulSet, Job or CronJob',
    );
    expect(() => importKubernetes([null], {})).toThrow('no Kubernetes object');
  });

  test('fails if two workloads would get the same name', () => {
    const { objects, said, failed } = report(
      importKubernetes([deployment(), deployment()], { role: '*' }),
    );
    expect(objects).toHaveLength(1);
    expect(said).toContain('the job would have the same name as Deployment web');
    expect(failed).toBe(true);
  });
});

describe('privileges that the cluster denies by default', () => {
  const notesOf = (pod: object) => {
    const asking = { ...template, spec: { ...template.spec, ...pod } };
    return importKubernetes([deployment({ template: asking })], { role: '*' })[0]?.notes;
  };
  const container = (securityContext: object) => ({
    containers: [{ ...template.spec.containers[0], securityContext }],
  });

  test.each([
    [
      { volumes: [{ name: 'a', hostPath: { path: '/a' } }], hostNetwork: true },
      'host-path, host-network',
    ],
    [{ hostPID: true, hostNetwork: true }, 'privileged'],
    [container({ privileged: true }), 'privileged'],
    [container({ capabilities: { add: ['NET_ADMIN'] } }), 'capabilities'],
    [{ priorityClassName: 'system-node-critical' }, 'system-priority'],
  ])('a note lists the privileges that the namespace needs: %j', (pod, privileges) => {
    expect(notesOf(pod)).toEqual([
      expect.stringMatching(
        new RegExp(`rbac.taskPrivileges grants their namespace these privileges: ${privileges}$`),
      ),
    ]);
  });

  test('baseline capabilities need no note', () => {
    expect(notesOf(container({ capabilities: { add: ['CHOWN', 'NET_BIND_SERVICE'] } }))).toEqual(
      [],
    );
  });

  test('a workload in a kube-* namespace is not converted', () => {
    const [converted] = importKubernetes([deployment({}, { namespace: 'kube-system' })], {
      role: '*',
    });
    expect(converted).toMatchObject({
      object: undefined,
      problems: [expect.stringContaining('nothing in kube-* namespaces')],
    });
  });
});

test('adds a note for an image name without registry or tag', () => {
  const notesOf = (image: string) => {
    const spec = { containers: [{ ...template.spec.containers[0], image }] };
    return importKubernetes([deployment({ template: { spec } })], { role: '*' })[0]?.notes;
  };
  expect(notesOf('web')).toEqual([expect.stringContaining('image web has neither')]);
  for (const image of ['web:1', 'shop/web', 'web@sha256:0']) expect(notesOf(image)).toEqual([]);
});

const jobsOf = (spec: object, namespace?: string) => {
  return importKubernetes(
    [{ kind: 'Job', metadata: { name: 'a', namespace }, spec: { template, ...spec } }],
    { role: '*' },
  );
};

test('a Job without parallelism runs its Pods in turn', () => {
  expect(jobsOf({ completions: 5 })[0]?.object?.spec).toMatchObject({
    instances: 5,
    parallelism: 1,
  });
});

test('--namespace applies to the jobs that have no namespace', () => {
  const jobs = inNamespace([...jobsOf({}), ...jobsOf({}, 'own')], 'shop');
  expect(jobs.map(({ object }) => object?.metadata.namespace)).toEqual(['shop', 'own']);
  expect(jobs[1]?.notes.join()).toContain('stays in namespace own');
});

describe("Kueue's keys", () => {
  const keys = (all: object) =>
    Object.fromEntries(Object.entries(all).map(([key, value]) => [`kueue.x-k8s.io/${key}`, value]));
  const labels = keys({ 'priority-class': 'low', 'max-exec-time-seconds': '7200' });
  const marked = { ...template, metadata: { annotations: keys({ 'podset-slice-size': '2' }) } };
  const job = (spec = {}) => ({
    metadata: { name: 'a', labels },
    spec: { template: marked, ...spec },
  });
  const cron = { metadata: { name: 'a' }, spec: { schedule: '0 1 * * *', jobTemplate: job() } };

  test.each([
    ['Job', job(), 7200],
    ['Job', job({ activeDeadlineSeconds: 60 }), 60],
    ['CronJob', cron, 7200],
    ['Deployment', job(), undefined],
  ])('of a %s are converted, or named and left out', (kind, object, seconds) => {
    const { object: written, notes = [] } =
      importKubernetes([{ kind, ...object }], { role: '*' })[0] ?? {};
    const text = JSON.stringify(written);
    expect(text).not.toContain('kueue');
    expect(/"maxRunSeconds":(\d+)/.exec(text)?.[1]).toBe(seconds?.toString());
    expect(notes.flatMap((note) => /^kueue\S+\/(\S+) is left out/.exec(note)?.[1] ?? [])).toEqual([
      'priority-class',
      ...(seconds === undefined ? ['max-exec-time-seconds'] : []),
      'podset-slice-size',
    ]);
  });
});
