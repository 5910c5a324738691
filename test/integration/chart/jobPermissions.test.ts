import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { KubeApiClient } from '../../../common/kube/createKubeApi.ts';
import type { KubeObject, PatchOptions, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { CONTROLLER_REVISIONS } from '../../../common/schema/kubeKinds.ts';
import {
  ADHOC_JOBS,
  API_VERSION,
  CRON_JOBS,
  FRAMEWORKS,
  ROLES,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { exec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { startTestCluster, type TestCluster } from '../../../local-cluster/testCluster.ts';
import { createCrds } from '../crds/createCrds.ts';
import { clientFor } from '../kube/harness.ts';
import { eventually } from '../operator/operatorCluster.ts';

/**
 * A user who may write jobs but not create Pods must not be able to use a job to read Secrets, or
 * to get anything else that requires creating a Pod.
 */

const namespace = 'web';
/** A user who may write jobs and all related objects. */
const ANN = { impersonate: { user: 'ann' } };
/** A user with ann's permissions who may also create Pods and Services. */
const BOB = { impersonate: { user: 'bob' } };
const OPERATOR = { impersonate: { user: 'system:serviceaccount:mezzo-system:mezzo-operator' } };
const REFUSED = /permission to create pods: ann does not have it in namespace web/;

const PERMISSIONS = `
apiVersion: v1
kind: Namespace
metadata: {name: ${namespace}}
---
apiVersion: v1
kind: Namespace
metadata: {name: mezzo-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: jobs, namespace: ${namespace}}
rules:
  - {apiGroups: [mezzo.dev], resources: ["*"], verbs: ["*"]}
  - {apiGroups: [apps], resources: [controllerrevisions], verbs: ["*"]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: pods, namespace: ${namespace}}
rules: [{apiGroups: [""], resources: [pods, services], verbs: [create]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: jobs, namespace: ${namespace}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: jobs}
subjects:
  - {apiGroup: rbac.authorization.k8s.io, kind: User, name: ann}
  - {apiGroup: rbac.authorization.k8s.io, kind: User, name: bob}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: pods, namespace: ${namespace}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pods}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: bob}]
`;

let cluster: TestCluster;
let kube: KubeApiClient;

beforeAll(async () => {
  const { helm } = await ensureAssets(['helm']);
  cluster = await startTestCluster({ controllerManager: false });
  kube = clientFor(cluster);
  await createCrds(cluster);
  const parts = ['policy/notices', 'policy/jobs', 'rbac/operator'].map(
    (name) => `-s=templates/${name}.yaml`,
  );
  const chart = join(REPOSITORY, 'charts/mezzo');
  const rendered = await exec(helm, [
    'template',
    'mezzo',
    chart,
    '--namespace=mezzo-system',
    ...parts,
  ]);
  await cluster.apply(`${PERMISSIONS}---\n${rendered}`);
  await eventually('the policies to be in force', async () => {
    const jobs = await create(SERVICE_JOBS, 'probe', READS_A_SECRET, ANN).then(
      () => kube.delete(SERVICE_JOBS, { namespace, name: 'probe' }),
      () => true,
    );
    const revisions = await revision('probe').then(
      () => kube.delete(CONTROLLER_REVISIONS, { namespace, name: 'probe' }),
      () => true,
    );
    return jobs === true && revisions === true ? true : undefined;
  });
}, 600_000);

afterAll(async () => {
  await kube?.close();
  await cluster?.stop();
}, 60_000);

const PLAIN = { image: 'busybox', resources: { cpus: '1' }, env: [{ name: 'A', value: 'b' }] };
const PASSWORD = { name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'db', key: 'password' } } };
const READS_A_SECRET = { ...PLAIN, env: [PASSWORD] };
const MOUNTS = (source: object): object => ({
  ...PLAIN,
  volumes: [{ name: 'v', mountPath: '/v', ...source }],
});

const create = async (
  ref: ResourceRef,
  name: string,
  template: object,
  as: PatchOptions,
): Promise<KubeObject> => {
  const spec = { role: '*', ...('spec' in template ? { podTemplate: template } : { template }) };
  return await kube.create<KubeObject & { spec: object }>(
    ref,
    {
      apiVersion: API_VERSION,
      kind: ref.kind,
      metadata: { name, namespace },
      spec: ref === CRON_JOBS ? { schedule: '@daily', jobTemplate: { spec } } : spec,
    },
    as,
  );
};

const revision = async (name: string, label = 'mezzo.dev/job-uid'): Promise<KubeObject> =>
  await kube.create<KubeObject & { revision: number; data: object }>(
    CONTROLLER_REVISIONS,
    {
      metadata: { name, namespace, labels: { [label]: 'u' } },
      revision: 1,
      data: { template: READS_A_SECRET },
    },
    ANN,
  );

const patch = (ref: ResourceRef, name: string, spec: object, as: PatchOptions) =>
  kube.patch(ref, { name, namespace }, 'merge', { spec }, as);

describe.each([SERVICE_JOBS, ADHOC_JOBS, CRON_JOBS])('$kind:', (ref) => {
  test.each<[string, object]>([
    ['a variable of a secret', READS_A_SECRET],
    ['all of a config map', { ...PLAIN, envFrom: [{ configMapRef: { name: 'app' } }] }],
    ['a pull secret', { ...PLAIN, imagePullSecrets: [{ name: 'registry' }] }],
    ['a claim', MOUNTS({ persistentVolumeClaim: { claimName: 'data' } })],
    ['a mounted secret', MOUNTS({ secret: { secretName: 'db' } })],
  ])('a template that reads %s requires permission to create Pods', async (_what, template) => {
    await expect(create(ref, 'reader', template, ANN)).rejects.toThrow(REFUSED);
    await create(ref, 'reader', template, { ...BOB, dryRun: true });
  });

  test('a template that references no Secret, ConfigMap or claim needs no permission to create Pods', async () => {
    for (const template of [PLAIN, MOUNTS({ emptyDir: {} })])
      await create(ref, 'plain', template, { ...ANN, dryRun: true });
  });
});

describe('volumeClaimTemplates', () => {
  const templates = (name: string, storage = '1Gi') => [
    {
      metadata: { name },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } } },
    },
  ];
  const spec = { role: '*', template: MOUNTS({}), volumeClaimTemplates: templates('v') };
  const job = {
    apiVersion: API_VERSION,
    kind: 'ServiceJob',
    metadata: { name: 'db', namespace },
    spec,
  };

  test('creating, expanding and deleting claims through a job require the permissions for claims', async () => {
    const refused = /create pods and persistentvolumeclaims: bob does not have both/;
    await expect(kube.create(SERVICE_JOBS, job, BOB)).rejects.toThrow(refused);
    await kube.create(SERVICE_JOBS, job);
    await patch(SERVICE_JOBS, 'db', { instances: 3 }, ANN);
    const larger = { volumeClaimTemplates: templates('v', '2Gi') };
    await expect(patch(SERVICE_JOBS, 'db', larger, BOB)).rejects.toThrow(refused);
    await patch(SERVICE_JOBS, 'db', larger, {});
    for (const when of ['whenDeleted', 'whenScaled']) {
      const deleting = { persistentVolumeClaimRetentionPolicy: { [when]: 'Delete' } };
      await expect(patch(SERVICE_JOBS, 'db', deleting, BOB)).rejects.toThrow(
        'permission to delete persistentvolumeclaims: bob',
      );
    }
  });

  test('a template cannot be renamed or removed', async () => {
    await kube.create(SERVICE_JOBS, { ...job, metadata: { name: 'fixed', namespace } });
    for (const volumeClaimTemplates of [templates('other'), null])
      await expect(patch(SERVICE_JOBS, 'fixed', { volumeClaimTemplates }, {})).rejects.toThrow(
        'may not be added, removed, renamed or reordered',
      );
  });
});

describe('changes to existing jobs', () => {
  test('a user who may not create Pods cannot patch or update a job so that it reads a Secret', async () => {
    const plain = await create(SERVICE_JOBS, 'later', PLAIN, ANN);
    const spec = { role: '*', template: READS_A_SECRET };
    await expect(patch(SERVICE_JOBS, 'later', spec, ANN)).rejects.toThrow(REFUSED);
    const changed = { ...plain, spec } as KubeObject;
    await expect(kube.update(SERVICE_JOBS, changed, ANN)).rejects.toThrow(REFUSED);
    const applied = { apiVersion: API_VERSION, kind: 'ServiceJob', metadata: plain.metadata, spec };
    const { managedFields: _fields, ...metadata } = plain.metadata as { managedFields?: unknown };
    await expect(
      kube.patch(
        SERVICE_JOBS,
        { name: 'later', namespace },
        'apply',
        { ...applied, metadata },
        {
          ...ANN,
          fieldManager: 'ann',
          force: true,
        },
      ),
    ).rejects.toThrow(REFUSED);
    await create(CRON_JOBS, 'later', PLAIN, ANN);
    const jobTemplate = { spec: { template: READS_A_SECRET } };
    await expect(patch(CRON_JOBS, 'later', { jobTemplate }, ANN)).rejects.toThrow(REFUSED);
  });

  test("a user may scale another user's job that reads a Secret, but not change its command or parameters", async () => {
    await create(SERVICE_JOBS, 'theirs', READS_A_SECRET, BOB);
    await patch(SERVICE_JOBS, 'theirs', { instances: 3 }, ANN);
    const template = { command: ['sh', '-c', 'echo $PASSWORD'] };
    await expect(patch(SERVICE_JOBS, 'theirs', { template }, ANN)).rejects.toThrow(REFUSED);
    await create(ADHOC_JOBS, 'theirs', READS_A_SECRET, BOB);
    const parameters = [{ name: 'LD_PRELOAD', value: '/tmp/mine.so' }];
    await expect(patch(ADHOC_JOBS, 'theirs', { parameters }, ANN)).rejects.toThrow(REFUSED);
    await create(CRON_JOBS, 'theirs', READS_A_SECRET, BOB);
    const declared = { parameters: [{ name: 'LD_PRELOAD', default: '/tmp/mine.so' }] };
    await expect(patch(CRON_JOBS, 'theirs', declared, ANN)).rejects.toThrow(REFUSED);
    await patch(CRON_JOBS, 'theirs', declared, BOB);
    await patch(CRON_JOBS, 'theirs', { suspend: true }, ANN);
  });

  test('a user cannot forge a revision for a job to roll back to', async () => {
    await expect(revision('forged')).rejects.toThrow(REFUSED);
    // The operator would adopt a revision that has the expected name.
    await expect(revision('early', 'mezzo.dev/template-hash')).rejects.toThrow(REFUSED);
  });

  test('the operator can start runs of a CronJob that reads a Secret', async () => {
    await create(CRON_JOBS, 'nightly', READS_A_SECRET, BOB);
    await create(ADHOC_JOBS, 'nightly-1', READS_A_SECRET, OPERATOR);
  });
});

describe('the Service of a job', () => {
  const NO_SERVICES = /permission to create services: ann does not have it in namespace web/;
  const http = { name: 'http', containerPort: 80 };

  test.each<[string, object]>([
    ['node-port', { type: 'NodePort' }],
    ['load-balancer', { type: 'LoadBalancer' }],
    ['annotated', { annotations: { 'dns.test/hostname': 'shop.test' } }],
  ])('as %s requires permission to create Services', async (name, settings) => {
    await create(SERVICE_JOBS, name, { ...PLAIN, ports: [http] }, ANN);
    const discovery = { enabled: true, ...settings };
    await expect(patch(SERVICE_JOBS, name, { discovery }, ANN)).rejects.toThrow(NO_SERVICES);
    await patch(SERVICE_JOBS, name, { discovery }, BOB);
    await patch(SERVICE_JOBS, name, { instances: 2, template: { image: 'other' } }, ANN);
    await patch(SERVICE_JOBS, name, { discovery: { enabled: false } }, ANN);
    await expect(patch(SERVICE_JOBS, name, { discovery }, ANN)).rejects.toThrow(NO_SERVICES);
  });

  test('needs no permission inside the cluster, but a port added to an exposed Service does', async () => {
    await create(SERVICE_JOBS, 'inside', { ...PLAIN, ports: [http] }, ANN);
    const discovery = { enabled: true, type: 'ClusterIP', labels: { team: 'a' } };
    await patch(SERVICE_JOBS, 'inside', { discovery }, ANN);
    await patch(SERVICE_JOBS, 'inside', { discovery: { type: 'NodePort' } }, BOB);
    const template = { ports: [http, { name: 'admin', containerPort: 81 }] };
    await expect(patch(SERVICE_JOBS, 'inside', { template }, ANN)).rejects.toThrow(NO_SERVICES);
  });
});

/** An unrestricted Pod template, as in a Deployment. */
const anyPod = (): object => ({
  spec: { containers: [{ name: 'main', image: 'busybox', command: ['date'] }] },
});

describe('a podTemplate', () => {
  test.each([SERVICE_JOBS, ADHOC_JOBS, CRON_JOBS])(
    'in a $kind requires permission to create Pods, even if it references no Secret, ConfigMap or claim',
    async (ref) => {
      await expect(create(ref, 'any', anyPod(), ANN)).rejects.toThrow(REFUSED);
      await create(ref, 'any', anyPod(), { ...BOB, dryRun: true });
    },
  );

  test('cannot replace a plain template unless the user may create Pods', async () => {
    const spec = { template: null, podTemplate: anyPod() };
    await create(SERVICE_JOBS, 'turned', PLAIN, ANN);
    await expect(patch(SERVICE_JOBS, 'turned', spec, ANN)).rejects.toThrow(REFUSED);
    await create(CRON_JOBS, 'turned', PLAIN, ANN);
    const jobTemplate = { spec };
    await expect(patch(CRON_JOBS, 'turned', { jobTemplate }, ANN)).rejects.toThrow(REFUSED);
  });

  test('cannot be changed by another user through the job, its scale, its status or its parameters', async () => {
    const key = { namespace, name: 'pods' };
    await create(SERVICE_JOBS, 'pods', anyPod(), BOB);
    await patch(SERVICE_JOBS, 'pods', { instances: 2 }, ANN);
    const podTemplate = { spec: { containers: [{ name: 'main', image: 'mine' }] } };
    await expect(patch(SERVICE_JOBS, 'pods', { podTemplate }, ANN)).rejects.toThrow(REFUSED);
    await expect(
      patch(SERVICE_JOBS, 'pods', { podTemplate: { metadata: { labels: { a: 'b' } } } }, ANN),
    ).rejects.toThrow(REFUSED);
    const spec = { replicas: 3, podTemplate };
    await kube.patch(SERVICE_JOBS, key, 'merge', { spec }, { ...ANN, subresource: 'scale' });
    await kube.patch(SERVICE_JOBS, key, 'merge', { spec }, { ...ANN, subresource: 'status' });
    expect(await kube.get(SERVICE_JOBS, key)).toMatchObject({
      spec: { instances: 3, podTemplate: anyPod() },
    });
    await create(ADHOC_JOBS, 'pods', anyPod(), BOB);
    const parameters = [{ name: 'LD_PRELOAD', value: '/tmp/mine.so' }];
    await expect(patch(ADHOC_JOBS, 'pods', { parameters }, ANN)).rejects.toThrow(REFUSED);
  });

  test("may be copied by the operator from a CronJob to the CronJob's runs", async () => {
    await create(CRON_JOBS, 'pods', anyPod(), BOB);
    await create(ADHOC_JOBS, 'pods-1', anyPod(), OPERATOR);
  });

  test("in a Framework also requires permission to create Pods, because the framework's tasks run the template's image", async () => {
    const framework = {
      apiVersion: API_VERSION,
      kind: 'Framework',
      metadata: { name: 'spark', namespace },
      spec: { roles: ['*'] },
    };
    await kube.create<KubeObject>(FRAMEWORKS, framework, ANN);
    const podTemplate = { image: 'mine' };
    await expect(patch(FRAMEWORKS, 'spark', { podTemplate }, ANN)).rejects.toThrow(REFUSED);
    await patch(FRAMEWORKS, 'spark', { podTemplate }, BOB);
    await patch(FRAMEWORKS, 'spark', { failoverTimeoutSeconds: 60 }, ANN);
  });

  test("in a Framework's templates requires that permission, and so does naming another principal", async () => {
    const templates = [{ name: 'worker', podTemplate: anyPod() }];
    const metadata = { name: 'workers', namespace };
    const framework = { metadata, spec: { principal: 'bob', templates } };
    await expect(kube.create<KubeObject>(FRAMEWORKS, framework, ANN)).rejects.toThrow(REFUSED);
    await kube.create<KubeObject>(FRAMEWORKS, framework, BOB);
    const renamed = [{ ...templates[0], name: 'other' }];
    for (const change of [{ principal: 'ann' }, { templates: renamed }])
      await expect(patch(FRAMEWORKS, 'workers', change, ANN)).rejects.toThrow(REFUSED);
    await patch(FRAMEWORKS, 'workers', { failoverTimeoutSeconds: 60 }, ANN);
    await patch(FRAMEWORKS, 'workers', { frameworkId: 'f-1' }, OPERATOR);
  });
});

test('a receiver of a Role takes the permission to list the workloads of all namespaces', async () => {
  await cluster.kubectl([
    'create',
    'clusterrole',
    'roles',
    '--verb=patch',
    '--resource=roles.mezzo.dev',
  ]);
  await cluster.kubectl([
    'create',
    'clusterrolebinding',
    'roles',
    '--clusterrole=roles',
    '--user=ann',
  ]);
  const metadata = { name: 'notified' };
  const notify = [{ name: 'team', url: 'https://hooks.test/team' }];
  const role = {
    apiVersion: API_VERSION,
    kind: 'Role',
    metadata,
    spec: { path: 'notified', notify },
  };
  await kube.create(ROLES, role);
  const edit = (spec: object) => kube.patch(ROLES, metadata, 'merge', { spec }, ANN);
  await eventually('ann to change another field', () => edit({ weight: 2 }));
  await expect(edit({ notify: [{ name: 'team', url: 'https://hooks.test/ann' }] })).rejects.toThrow(
    /permission to list servicejobs in all namespaces: ann does not have it/,
  );
  await edit({ notify: null });
});
