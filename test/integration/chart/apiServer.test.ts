import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { dump, loadAll } from 'js-yaml';
import { createKubeApi } from '../../../common/kube/createKubeApi.ts';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { AGENTS } from '../../../common/schema/mezzoKinds.ts';
import { createSystemClock } from '../../../common/system/systemClock.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { chooseKubernetes } from '../../../local-cluster/assets/kubernetesVersions.ts';
import { exec, tryExec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { startTestCluster, type TestCluster } from '../../../local-cluster/testCluster.ts';
import { mutatingPolicyVersion } from '../../../local-cluster/up/apply.ts';
import {
  persistentVolume,
  persistentVolumeClaim,
} from '../../../operator/src/reservations/volumes/claims.ts';
import { folderPod } from '../../../operator/src/reservations/volumes/folderPod.ts';
import { hasKubernetes } from '../../support/kubernetesVersion.ts';
import { createCrds } from '../crds/createCrds.ts';
import { loadExamples } from '../crds/examples.ts';
import { type OpenApi, SCHEMA_LOCATION, writeJsonSchemas } from './jsonSchemas.ts';
import { testMeshPolicy } from './meshPolicy.ts';
import { describeSecretAccess } from './secretAccess.ts';
import { describeStagePolicies } from './stagePolicies.ts';

const CHART = join(REPOSITORY, 'charts', 'mezzo');
const NAMESPACE = 'mezzo-system';
const OPERATOR = 'system:serviceaccount:mezzo-system:mezzo-operator';
const AGENT = 'system:serviceaccount:mezzo-system:mezzo-agent';
/** Each namespace `open-…` grants one of these privileges to the tasks of its jobs. */
const PRIVILEGES = ['privileged', 'host-path', 'host-network', 'capabilities', 'system-priority'];
/** Prometheus Operator kinds, whose CRDs are not installed here. promtool checks their contents. */
const FOREIGN_KINDS = ['ServiceMonitor', 'PodMonitor', 'PrometheusRule'];

const clock = createSystemClock();
const silent: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  child: () => silent,
};

interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly spec?: ManifestSpec;
}

interface ManifestSpec {
  readonly template?: { readonly spec: object };
  readonly containers?: readonly object[];
}

let cluster: TestCluster;
let binaries: Awaited<ReturnType<typeof loadBinaries>>;
let scratch: string;
let manifests: readonly Manifest[];

const loadBinaries = () => ensureAssets(['helm', 'kubeconform', 'kubectl']);

const toYaml = (objects: readonly object[]): string =>
  objects.map((object) => dump(object)).join('---\n');

async function render(...args: string[]): Promise<readonly Manifest[]> {
  const mutating = await mutatingPolicyVersion(cluster.kubectl);
  const text = await exec(binaries.helm, [
    'template',
    'mezzo',
    CHART,
    `--namespace=${NAMESPACE}`,
    `--kube-version=${chooseKubernetes()}`,
    ...(mutating === undefined ? [] : [`--api-versions=${mutating}/MutatingAdmissionPolicy`]),
    ...args,
  ]);
  return (loadAll(text) as (Manifest | null)[]).filter((manifest) => manifest !== null);
}

beforeAll(async () => {
  binaries = await loadBinaries();
  scratch = await mkdtemp(join(tmpdir(), 'mezzo-chart-'));
  cluster = await startTestCluster({
    // The controller that aggregates ClusterRoles needs its own service account, which may escalate
    // permissions.
    controllerManagerArgs: ['--use-service-account-credentials=true'],
  });
  manifests = await render(
    '--set=networkPolicy.enabled=true,dashboard.enabled=true',
    ...PRIVILEGES.map((privilege) => `--set=rbac.taskPrivileges.open-${privilege}={${privilege}}`),
    '--set=admissionPolicy.meshImages={docker.io/istio/proxyv2}',
    '--set=rbac.followConfig.open-config.secrets={db}',
  );
  const open = [...PRIVILEGES, 'config'].map((suffix) => `open-${suffix}`);
  for (const name of [NAMESPACE, 'web', 'kube-extra', ...open])
    await cluster.kubectl(['create', 'ns', name]);
  // kubeconform needs those of crds/: the chart's keep unknown fields (see `laterRelease.ts`).
  await createCrds(cluster);
  // Apply everything except workloads, because there is no kubelet here.
  const idle = ['CustomResourceDefinition', 'Pod', 'Job', 'Deployment', 'DaemonSet'];
  await cluster.apply(toYaml(manifests.filter(({ kind }) => !idle.includes(kind))));
}, 20 * 60_000);

afterAll(async () => {
  await cluster?.stop();
  if (scratch !== undefined) await rm(scratch, { recursive: true });
});

describe('manifests', () => {
  test('are accepted by the API server with strict field validation', async () => {
    const all = await render(
      '--set=networkPolicy.enabled=true,dashboard.enabled=true,journal.store.enabled=true',
      '--set=tls.enabled=true,tls.secretName=mezzo-cert',
      '--set=agent.mesosApi.enabled=true,agent.mesosApi.hostPort=true,rbac.markAgentGone=true',
      '--set=operator.limits.max-streams=10',
      '--set=console.enabled=true,console.tlsSecretName=pages',
    );
    const input = toYaml(all);
    const dryRun = ['apply', '--server-side', '--force-conflicts', '--dry-run=server'];
    await cluster.kubectl([...dryRun, '--validate=strict', '-f', '-'], input);
    // Also check the manifests for two namespaces, with client-side creation as helm 3 uses.
    await cluster.kubectl(
      ['create', '--dry-run=server', '--validate=strict', '-f', '-'],
      toYaml(
        (await render('--set=fullnameOverride=other,operator.watchNamespaces={web}')).filter(
          ({ kind }) => !['CustomResourceDefinition', 'Pod'].includes(kind),
        ),
      ),
    );
  }, 120_000);

  test('pass kubeconform against the schemas of this API server', async () => {
    const schemas = await publishedSchemas();
    const everything = await render(
      '--set=networkPolicy.enabled=true,dashboard.enabled=true,journal.store.enabled=true',
      '--set=serviceMonitor.enabled=true,prometheusRule.enabled=true,console.enabled=true',
    );
    const path = join(scratch, 'manifests.yaml');
    await writeFile(path, toYaml(everything));
    expect(await kubeconform(schemas, path)).toMatch(
      /Valid: ([4-9][0-9]|[1-9][0-9]{2}), Invalid: 0, Errors: 0, Skipped: 3\b/,
    );
  }, 120_000);

  test('kubeconform accepts valid Mezzo objects and rejects misspelt or mistyped fields', async () => {
    const schemas = await publishedSchemas();
    const accepted = loadExamples().filter(({ verdict }) => verdict === 'accepted');
    const good = join(scratch, 'good.yaml');
    await writeFile(good, toYaml(accepted.flatMap(({ objects }) => objects)));
    expect(await kubeconform(schemas, good)).toMatch(
      /Valid: [1-9][0-9]*, Invalid: 0, Errors: 0, Skipped: 0\b/,
    );
    const bad = join(scratch, 'bad.yaml');
    const job = { apiVersion: 'mezzo.dev/v1alpha1', kind: 'ServiceJob', metadata: { name: 'a' } };
    const template = { image: 'busybox', resources: { cpus: '1' } };
    await writeFile(
      bad,
      toYaml([
        { ...job, spec: { role: 'eng', template, instancse: 2 } },
        { ...job, spec: { role: 'eng', template, instances: 'two' } },
      ]),
    );
    const refused = await kubeconform(schemas, bad);
    expect(refused).toContain('instancse');
    expect(refused).toMatch(/Valid: 0, Invalid: 2, Errors: 0, Skipped: 0\b/);
  }, 120_000);
});

describe('Pod security', () => {
  test('all Pods meet the "restricted" level, except the agent, which needs its host mounts', async () => {
    await cluster.kubectl(['create', 'ns', 'strict']);
    const level = 'pod-security.kubernetes.io/enforce=restricted';
    await cluster.kubectl(['label', 'ns', 'strict', level]);
    await eventually(() => cluster.kubectl(['get', 'sa', 'default', '-n', 'strict']));
    const verdicts: Record<string, string> = {};
    for (const manifest of manifests.filter(({ spec }) => podSpecOf(spec) !== undefined)) {
      // The chart's accounts and its PriorityClass are only for its own namespace.
      const elsewhere = { serviceAccountName: 'default', priorityClassName: undefined };
      const spec = { ...podSpecOf(manifest.spec), ...elsewhere };
      const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'probe' }, spec };
      const create = ['--kubeconfig', cluster.kubeconfigPath, 'create', '-n', 'strict'];
      const dryRun = [...create, '--dry-run=server', '-f', '-'];
      const result = await tryExec(binaries.kubectl, dryRun, { input: JSON.stringify(pod) });
      verdicts[manifest.metadata.name] = result.code === 0 ? 'accepted' : result.stderr;
    }
    expect(verdicts).toEqual({
      'mezzo-operator': 'accepted',
      'mezzo-test': 'accepted',
      'mezzo-uninstall': 'accepted',
      'mezzo-watchdog': 'accepted',
      'mezzo-agent': expect.stringMatching(/restricted volume types \(volumes "proc", "sys"/),
    });
  }, 60_000);
});

/** The Pod spec of a Pod, a Deployment, a DaemonSet or a Job. */
function podSpecOf(spec: ManifestSpec | undefined): object | undefined {
  return spec?.template?.spec ?? (spec?.containers === undefined ? undefined : spec);
}

async function publishedSchemas(): Promise<string> {
  const openApi = JSON.parse(await cluster.kubectl(['get', '--raw', '/openapi/v2'])) as OpenApi;
  const folder = join(scratch, 'schemas');
  expect(await writeJsonSchemas(openApi, folder)).toBeGreaterThan(50);
  return join(folder, SCHEMA_LOCATION);
}

async function kubeconform(schemas: string, path: string): Promise<string> {
  const flags = ['-strict', '-summary', `-schema-location=${schemas}`];
  const skip = `-skip=${FOREIGN_KINDS.join(',')}`;
  return (await tryExec(binaries.kubeconform, [...flags, skip, path])).stdout;
}

describe('RBAC', () => {
  const mayNot = 'may not';
  const may = 'may';
  test.each([
    [OPERATOR, may, 'create', 'pods', 'web'],
    [OPERATOR, may, 'deletecollection', 'pods', 'web'],
    [OPERATOR, may, 'create', 'pods/eviction', 'web'],
    [OPERATOR, may, 'get', 'pods/log', 'web'],
    [OPERATOR, may, 'create', 'poddisruptionbudgets.policy', 'web'],
    [OPERATOR, may, 'patch', 'pods/status', 'web'],
    [OPERATOR, may, 'get', 'jobs.batch', 'web'],
    [OPERATOR, may, 'create', 'podsets.mezzo.dev', 'web'],
    [OPERATOR, may, 'list', 'resourcequotas', 'web'],
    [OPERATOR, may, 'list', 'events.events.k8s.io', 'web'],
    [OPERATOR, may, 'list', 'storageclasses.storage.k8s.io', undefined],
    [OPERATOR, may, 'list', 'volumeattachments.storage.k8s.io', undefined],
    [OPERATOR, may, 'list', 'resourceclaims.resource.k8s.io', undefined],
    [OPERATOR, mayNot, 'create', 'resourceclaims.resource.k8s.io', 'web'],
    [OPERATOR, may, 'patch', 'nodes/status', undefined],
    [OPERATOR, may, 'patch', 'servicejobs.mezzo.dev/status', 'web'],
    [OPERATOR, may, 'update', 'frameworks.mezzo.dev/finalizers', 'web'],
    [OPERATOR, may, 'update', 'leases.coordination.k8s.io', NAMESPACE],
    [OPERATOR, may, 'create', 'tokenreviews.authentication.k8s.io', undefined],
    [OPERATOR, may, 'list', 'leases.coordination.k8s.io', undefined],
    [OPERATOR, may, 'watch', 'horizontalpodautoscalers.autoscaling', undefined],
    [OPERATOR, mayNot, 'get', 'configmaps', NAMESPACE],
    [OPERATOR, mayNot, 'get', 'secrets', 'web'],
    [OPERATOR, mayNot, 'get', 'configmaps', 'web'],
    [OPERATOR, mayNot, 'get', 'secrets', NAMESPACE],
    [OPERATOR, mayNot, 'update', 'leases.coordination.k8s.io', 'web'],
    [OPERATOR, mayNot, 'impersonate', 'serviceaccounts', 'web'],
    [OPERATOR, mayNot, 'create', 'pods/exec', 'web'],
    [OPERATOR, mayNot, 'get', 'nodes/proxy', undefined],
    [OPERATOR, mayNot, 'patch', 'nodes', undefined],
    [OPERATOR, mayNot, 'create', 'clusterrolebindings.rbac.authorization.k8s.io', undefined],
    [
      OPERATOR,
      mayNot,
      'delete',
      'validatingadmissionpolicies.admissionregistration.k8s.io',
      undefined,
    ],
    [OPERATOR, mayNot, 'patch', 'deployments.apps', NAMESPACE],
    [AGENT, may, 'get', 'agents.mezzo.dev', undefined],
    [AGENT, may, 'patch', 'agents.mezzo.dev/status', undefined],
    [AGENT, mayNot, 'list', 'agents.mezzo.dev', undefined],
    [AGENT, mayNot, 'patch', 'agents.mezzo.dev', undefined],
    [AGENT, mayNot, 'get', 'nodes', undefined],
    [AGENT, mayNot, 'list', 'pods', 'web'],
    [AGENT, mayNot, 'get', 'servicejobs.mezzo.dev', 'web'],
  ])('%s %s %s %s (namespace %s)', async (user, verdict, verb, resource, namespace) => {
    const [kind = '', subresource] = resource.split('/');
    // Avoid `kubectl auth can-i`, which knows only the resources that this Kubernetes version
    // serves.
    const [plural, ...group] = kind.split('.');
    const resourceAttributes = {
      verb,
      group: group.join('.'),
      resource: plural,
      subresource,
      namespace,
    };
    const review = {
      apiVersion: 'authorization.k8s.io/v1',
      kind: 'SelfSubjectAccessReview',
      spec: { resourceAttributes },
    };
    const path = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';
    const answer = await cluster.kubectl(
      ['create', '--raw', path, '-f', '-', `--as=${user}`],
      JSON.stringify(review),
    );
    expect(JSON.parse(answer)).toMatchObject({ status: { allowed: verdict === may } });
  });

  test('the "edit" role can manage a namespace\'s jobs, the "view" role can read them, and neither can change quotas', async () => {
    for (const role of ['view', 'edit'])
      await cluster.kubectl([
        'create',
        'rolebinding',
        role,
        '-n',
        'web',
        `--clusterrole=${role}`,
        `--user=${role}`,
      ]);
    const canI = async (user: string, verb: string, kind: string): Promise<string> => {
      const question = ['auth', 'can-i', verb, kind, '-n', 'web', `--as=${user}`];
      return (
        await tryExec(binaries.kubectl, ['--kubeconfig', cluster.kubeconfigPath, ...question])
      ).stdout.trim();
    };
    await eventually(async () =>
      expect(await canI('edit', 'create', 'servicejobs.mezzo.dev')).toBe('yes'),
    );
    await eventually(async () =>
      expect(await canI('view', 'list', 'servicejobs.mezzo.dev')).toBe('yes'),
    );
    expect(await canI('view', 'create', 'servicejobs.mezzo.dev')).toBe('no');
    expect(await canI('edit', 'create', 'quotas.mezzo.dev')).toBe('no');
  }, 60_000);
});

describe("the admission policy for the operator's account", () => {
  const task = (name: string, change: (pod: TaskPod) => void = () => undefined): string => {
    const pod: TaskPod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, namespace: 'web', labels: { 'mezzo.dev/framework': 'mezzo' } },
      spec: { containers: [{ name: 'task', image: 'busybox' }] },
    };
    change(pod);
    return JSON.stringify(pod);
  };

  const asOperator = (...args: string[]): readonly string[] => [
    `--kubeconfig=${cluster.kubeconfigPath}`,
    `--as=${OPERATOR}`,
    ...args,
  ];
  const create = (text: string, ...more: readonly string[]) =>
    tryExec(binaries.kubectl, asOperator('create', '-f', '-', ...more), { input: text });

  beforeAll(async () => {
    await eventually(() => cluster.kubectl(['get', 'sa', 'default', '-n', 'web']));
    await eventually(() => cluster.kubectl(['get', 'sa', 'default', '-n', 'kube-extra']));
    // A policy takes a moment to come into effect.
    await eventually(async () => {
      const refused = await create(task('probe', (pod) => delete pod.metadata.labels));
      await cluster.kubectl(['delete', 'pod', 'probe', '-n', 'web', '--ignore-not-found']);
      expect(refused.code).not.toBe(0);
    });
  }, 60_000);

  test('allows a restricted task', async () => {
    const created = await create(
      task('good', ({ spec }) => {
        spec.containers[0]!.securityContext = {
          privileged: false,
          allowPrivilegeEscalation: false,
          capabilities: { drop: ['ALL'], add: ['NET_BIND_SERVICE'] },
        };
        spec.initContainers = [{ name: 'init', image: 'busybox' }];
        spec.volumes = [{ name: 'tmp', emptyDir: {} }];
      }),
    );
    expect(created).toMatchObject({ code: 0 });
    await exec(
      binaries.kubectl,
      asOperator('annotate', 'pod', 'good', '-n', 'web', 'mezzo.dev/epoch=2'),
    );
    await exec(binaries.kubectl, asOperator('delete', 'pod', 'good', '-n', 'web', '--wait=false'));
  });

  test.each<[string, string, (pod: TaskPod) => void]>([
    ['a Pod that is no task', 'only task Pods', ({ metadata }) => delete metadata.labels],
    [
      'hostNetwork',
      "share the node's namespaces",
      ({ spec }) => Object.assign(spec, { hostNetwork: true }),
    ],
    [
      'hostPID',
      "share the node's namespaces",
      ({ spec }) => Object.assign(spec, { hostPID: true }),
    ],
    [
      'hostIPC',
      "share the node's namespaces",
      ({ spec }) => Object.assign(spec, { hostIPC: true }),
    ],
    [
      'hostPath',
      'hostPath',
      ({ spec }) => Object.assign(spec, { volumes: [{ name: 'v', hostPath: { path: '/' } }] }),
    ],
    [
      'a privileged container',
      'privileged',
      ({ spec }) => (spec.containers[0]!.securityContext = { privileged: true }),
    ],
    [
      'a privileged init container',
      'privileged',
      ({ spec }) =>
        (spec.initContainers = [{ name: 'i', image: 'b', securityContext: { privileged: true } }]),
    ],
    [
      'privilege escalation',
      'escalation',
      ({ spec }) => (spec.containers[0]!.securityContext = { allowPrivilegeEscalation: true }),
    ],
    [
      'a capability',
      'NET_BIND_SERVICE',
      ({ spec }) =>
        (spec.containers[0]!.securityContext = { capabilities: { add: ['SYS_ADMIN'] } }),
    ],
    [
      'the namespace of the operator',
      "operator's namespace",
      ({ metadata }) => (metadata.namespace = NAMESPACE),
    ],
    ['a kube namespace', 'kube-*', ({ metadata }) => (metadata.namespace = 'kube-extra')],
  ])('refuses %s', async (_name, message, change) => {
    const result = await create(task('bad', change));
    expect(result.stderr).toContain(message);
    expect(result.stderr).toContain('denied request');
    expect(result.code).not.toBe(0);
  });

  describe('for a job with a podTemplate', () => {
    const ofJob = (name: string, change: (pod: TaskPod) => void = () => undefined): string =>
      task(name, (pod) => {
        const owner = { apiVersion: 'mezzo.dev/v1alpha1', kind: 'ServiceJob', name: 'j', uid: 'u' };
        Object.assign(pod.metadata, { ownerReferences: [{ ...owner, controller: true }] });
        change(pod);
      });
    const secured = (securityContext: object) => (pod: TaskPod) => {
      pod.spec.containers[0]!.securityContext = securityContext;
    };
    const asks = (more: object) => (pod: TaskPod) => void Object.assign(pod.spec, more);
    beforeAll(async () => {
      const account = ['web:root', 'open-privileged:root'];
      for (const qualifiedName of account) {
        const [namespace = '', name = ''] = qualifiedName.split(':');
        await cluster.kubectl(['create', 'serviceaccount', name, '-n', namespace]);
      }
      const binding = ['create', 'clusterrolebinding', 'roots', '--clusterrole=cluster-admin'];
      await cluster.kubectl([
        ...binding,
        ...account.map((qualifiedName) => `--serviceaccount=${qualifiedName}`),
      ]);
      for (const privilege of PRIVILEGES)
        await eventually(() =>
          cluster.kubectl(['get', 'sa', 'default', '-n', `open-${privilege}`]),
        );
    }, 60_000);
    const HOST_PATH = asks({ volumes: [{ name: 'v', hostPath: { path: '/var/log' } }] });

    test('allows the settings that most charts use', async () => {
      const pod = ofJob('chart', (made) => {
        secured({ allowPrivilegeEscalation: true, capabilities: { add: ['CHOWN', 'SETUID'] } })(
          made,
        );
        asks({ serviceAccountName: 'default', securityContext: { runAsUser: 0 } })(made);
      });
      expect(await create(pod)).toMatchObject({ code: 0 });
    });

    type Case = [privilege: string, named: string, change: (pod: TaskPod) => void];
    const unmaskedProc: Case = [
      'privileged',
      '/proc',
      (pod) => {
        secured({ procMount: 'Unmasked' })(pod);
        asks({ hostUsers: false })(pod);
      },
    ];

    test.each<Case>([
      ['host-path', 'hostPath', HOST_PATH],
      ['host-network', 'hostNetwork', asks({ hostNetwork: true })],
      ['capabilities', 'NET_BIND_SERVICE', secured({ capabilities: { add: ['SYS_ADMIN'] } })],
      ['privileged', 'privileged', secured({ privileged: true })],
      ['privileged', 'hostPID', asks({ hostPID: true })],
      ['privileged', 'hostIPC', asks({ hostIPC: true })],
      // Versions before 1.33 drop the field.
      ...(hasKubernetes(33) ? [unmaskedProc] : []),
      ['privileged', 'AppArmor', secured({ appArmorProfile: { type: 'Unconfined' } })],
      ['privileged', 'SELinux', secured({ seLinuxOptions: { type: 'spc_t' } })],
      ['privileged', 'cluster administrator', asks({ serviceAccountName: 'root' })],
      ['system-priority', 'priority class', asks({ priorityClassName: 'system-node-critical' })],
    ])('requires the namespace privilege %s for %s', async (privilege, named, change) => {
      const refused = await create(ofJob('closed', change));
      expect(refused.stderr).toContain(named);
      expect(refused.stderr).toContain(
        `unless the chart value rbac.taskPrivileges gives ${privilege} to the jobs of their namespace`,
      );
      const allowed = ofJob('opened', (pod) => {
        change(pod);
        pod.metadata.namespace = `open-${privilege}`;
      });
      expect(await create(allowed, '--dry-run=server')).toMatchObject({ code: 0 });
    });

    testMeshPolicy(async (pod) => (await create(JSON.stringify(pod), '--dry-run=server')).stderr);

    test("does not extend a namespace's privileges to framework tasks without a template", async () => {
      const owner = { apiVersion: 'mezzo.dev/v1alpha1', kind: 'Framework', name: 'f', uid: 'f' };
      const ownerReferences = [{ ...owner, controller: true }];
      const podWith = (labels: object) =>
        task('spark', (made) => {
          HOST_PATH(made);
          Object.assign(made.metadata, { namespace: 'open-host-path', ownerReferences });
          Object.assign(made.metadata.labels ?? {}, labels);
        });
      expect((await create(podWith({}))).stderr).toContain('hostPath');
      expect((await create(podWith({ 'mezzo.dev/template': 'a' }))).code).toBe(0);
    });

    test('rejects changing the image of a Pod that has a forbidden privilege', async () => {
      const pod = task('victim', HOST_PATH);
      await cluster.kubectl(['create', '-f', '-'], pod);
      const attempt = asOperator('set', 'image', 'pod/victim', '-n', 'web', 'task=mine');
      expect((await tryExec(binaries.kubectl, attempt)).stderr).toContain('hostPath');
      const annotate = ['annotate', 'pod', 'victim', '-n', 'web', 'mezzo.dev/intent=kill'];
      expect(await tryExec(binaries.kubectl, asOperator(...annotate))).toMatchObject({ code: 0 });
    });
  });

  test('rejects changes to Pods that are not tasks', async () => {
    const foreign = task('foreign', ({ metadata }) => delete metadata.labels);
    await cluster.kubectl(['create', '-f', '-'], foreign);
    const attempts = [
      ['label', 'pod', 'foreign', '-n', 'web', 'mezzo.dev/framework=mezzo'],
      ['annotate', 'pod', 'foreign', '-n', 'web', 'x=y'],
      ['delete', 'pod', 'foreign', '-n', 'web', '--wait=false'],
    ];
    for (const attempt of attempts) {
      const result = await tryExec(binaries.kubectl, asOperator(...attempt));
      expect(result.stderr).toMatch(/only task Pods|turn another Pod into a task/);
    }
    await cluster.kubectl(['delete', 'pod', 'foreign', '-n', 'web', '--wait=false']);
  });

  test('allows status writes only for tasks that have no node', async () => {
    const api = createKubeApi({
      source: { kind: 'file', path: cluster.kubeconfigPath },
      clock,
      log: silent,
    });
    const write = async (name: string, status: object): Promise<string> => {
      const how = { subresource: 'status', impersonate: { user: OPERATOR } } as const;
      const patched = api.patch(PODS, { name, namespace: 'web' }, 'merge', { status }, how);
      return await patched.then(() => 'patched', String);
    };
    const gated = (pod: TaskPod) =>
      Object.assign(pod.spec, { schedulingGates: [{ name: 'mezzo.dev/agent' }] });
    await cluster.kubectl(['create', '-f', '-'], task('gated', gated));
    expect(await write('gated', { nominatedNodeName: 'node-1' })).toBe('patched');
    const placed = task('placed', ({ spec }) => Object.assign(spec, { nodeName: 'node-1' }));
    const others = task('unlabelled', ({ metadata }) => delete metadata.labels);
    for (const pod of [placed, others]) await cluster.kubectl(['create', '-f', '-'], pod);
    expect(await write('placed', { podIP: '10.0.0.1' })).toContain('only while it has no node');
    expect(await write('unlabelled', { nominatedNodeName: 'node-1' })).toContain('only task Pods');
    await api.close();
    const made = ['gated', 'placed', 'unlabelled'];
    await cluster.kubectl(['delete', 'pod', ...made, '-n', 'web', '--wait=false']);
  });

  test('allows deleting a collection of Pods only if they are all tasks', async () => {
    const labelled = (name: string, labels: object): string =>
      task(name, ({ metadata }) => Object.assign(metadata, { labels }));
    const tasks = ['many-0', 'many-1'].map((name) =>
      labelled(name, { 'mezzo.dev/framework': 'mezzo', team: 'a' }),
    );
    const others = labelled('many-2', { team: 'b' });
    for (const pod of [...tasks, others]) await cluster.kubectl(['create', '-f', '-'], pod);
    const remove = (team: string) => {
      const path = `/api/v1/namespaces/web/pods?labelSelector=team%3D${team}`;
      return tryExec(binaries.kubectl, asOperator('delete', '--raw', path));
    };
    expect(await remove('a')).toMatchObject({ code: 0 });
    expect((await remove('b')).stderr).toContain('only task Pods');
    const left = await cluster.kubectl(['get', 'pod', '-n', 'web', '-l', 'team', '-o', 'name']);
    expect(left.trim()).toBe('pod/many-2');
    await cluster.kubectl(['delete', 'pod', 'many-2', '-n', 'web', '--wait=false']);
  });

  test('allows evicting only Pods that are tasks', async () => {
    const evict = (name: string) => {
      const path = `/api/v1/namespaces/web/pods/${name}/eviction`;
      const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
      return tryExec(binaries.kubectl, asOperator('create', '--raw', path, '-f', '-'), {
        input: JSON.stringify(body),
      });
    };
    const foreign = task('others', ({ metadata }) => delete metadata.labels);
    for (const pod of [foreign, task('mine')]) await cluster.kubectl(['create', '-f', '-'], pod);
    await eventually(async () =>
      expect((await evict('others')).stderr).toContain('may evict only task Pods'),
    );
    expect(await evict('mine')).toMatchObject({ code: 0 });
    await cluster.kubectl(['delete', 'pod', 'others', '-n', 'web', '--wait=false']);
    expect(await evict('others')).toMatchObject({ code: 1 });
  });

  test('does not restrict other users', async () => {
    const user = task('users', ({ spec }) => Object.assign(spec, { hostNetwork: true }));
    await cluster.kubectl(['create', '-f', '-'], user);
    await cluster.kubectl(['delete', 'pod', 'users', '-n', 'web', '--wait=false']);
  });
});

describe('the fields that a framework sets on its Framework object', () => {
  const patch = (spec: object, ...as: readonly string[]) =>
    tryExec(binaries.kubectl, [
      `--kubeconfig=${cluster.kubeconfigPath}`,
      ...as,
      'patch',
      'mfw',
      'spark',
      '-n',
      'web',
      '--type=merge',
      `--patch=${JSON.stringify({ spec })}`,
    ]);

  test('can be changed only by the operator after the framework subscribes; other fields stay editable', async () => {
    const framework = {
      apiVersion: 'mezzo.dev/v1alpha1',
      kind: 'Framework',
      metadata: { name: 'spark', namespace: 'web' },
      spec: { roles: ['eng'] },
    };
    await cluster.kubectl(['create', '-f', '-'], JSON.stringify(framework));
    expect(await patch({ roles: ['eng', 'ops'] })).toMatchObject({ code: 0 });
    const operator = `--as=${OPERATOR}`;
    expect(await patch({ frameworkId: 'f-1', principal: 'ann' }, operator)).toMatchObject({
      code: 0,
    });
    await eventually(async () =>
      expect((await patch({ roles: ['eng'] })).stderr).toContain(
        'spec.roles is what the framework says when it subscribes',
      ),
    );
    expect((await patch({ principal: 'bob' })).stderr).toContain(
      'delete this Framework, which stops its tasks, then let the scheduler subscribe without a framework id',
    );
    const account = '--as=system:serviceaccount:web:default';
    await cluster.kubectl(
      ['create', 'rolebinding', 'editor', '-n', 'web', '--clusterrole=edit'].concat(
        '--serviceaccount=web:default',
      ),
    );
    await eventually(async () =>
      expect((await patch({ principal: null }, account)).stderr).toContain(
        'spec.principal cannot change',
      ),
    );
    const allowed = {
      failoverTimeoutSeconds: 60,
      podTemplate: { image: 'own:1' },
      principal: 'ann',
    };
    expect(await patch(allowed)).toMatchObject({ code: 0 });
    expect(await patch({ roles: ['eng'] }, operator)).toMatchObject({ code: 0 });
  }, 60_000);
});

describe("the admission policy for the operator's volumes", () => {
  const owner = { apiVersion: 'v1', kind: 'Node', name: 'n', uid: 'u' };
  const volume = { name: 'volume-1', agent: 'n', owner };
  const config = { root: '/var/lib/mezzo/volumes', image: 'busybox:1.36', namespace: NAMESPACE };
  const node = { metadata: { name: 'n' } };
  const claimed = { name: 'volume-1', node, sizeBytes: 2 ** 20, namespace: 'web', owner };
  const path = `${config.root}/volume-1`;

  const create = (object: object) =>
    tryExec(
      binaries.kubectl,
      [
        `--kubeconfig=${cluster.kubeconfigPath}`,
        `--as=${OPERATOR}`,
        'create',
        '--dry-run=server',
        '-f',
        '-',
      ],
      { input: JSON.stringify(object) },
    );

  beforeAll(async () => {
    await eventually(() => cluster.kubectl(['get', 'sa', 'default', '-n', NAMESPACE]));
    await eventually(async () =>
      expect((await create(persistentVolume({ ...claimed, path: '/' }))).code).not.toBe(0),
    );
  }, 60_000);

  test.each<[string, object]>([
    ['a Pod that makes a folder', folderPod('make', volume, config)],
    ['a Pod that removes it', folderPod('remove', volume, config)],
    ['its PersistentVolume', persistentVolume({ ...claimed, path })],
    ['its claim', persistentVolumeClaim({ ...claimed, path })],
  ])('allows %s', async (_what, object) => {
    expect(await create(object)).toMatchObject({ code: 0 });
  });

  const unlabelled = persistentVolumeClaim({ ...claimed, path });
  test.each<[string, object, string]>([
    [
      'such a Pod with another path of the node',
      folderPod('make', volume, { ...config, root: '/var/lib/kubelet' }),
      'hostPath',
    ],
    [
      'such a Pod of another image',
      folderPod('make', volume, { ...config, image: 'own:1' }),
      'operator.volumeImage',
    ],
    [
      'such a Pod elsewhere',
      folderPod('make', volume, { ...config, namespace: 'web' }),
      'only task Pods',
    ],
    [
      'a PersistentVolume elsewhere',
      persistentVolume({ ...claimed, path: '/etc' }),
      'operator.volumeRoot',
    ],
    [
      'a PersistentVolume beside the folder',
      persistentVolume({ ...claimed, path: `${config.root}-2/x` }),
      'operator.volumeRoot',
    ],
    [
      "a claim that is not a volume's",
      { ...unlabelled, metadata: { ...unlabelled.metadata, labels: {} } },
      'mezzo.dev/volume',
    ],
  ])('refuses %s', async (_what, object, message) => {
    const result = await create(object);
    expect(result.stderr).toContain(message);
    expect(result.code).not.toBe(0);
  });
});

describeSecretAccess(() => cluster);
describeStagePolicies(() => cluster);

describe('the admission policy for agents', () => {
  test('an agent can write only the status of its own node', async () => {
    for (const name of ['node-a', 'node-b'])
      await cluster.apply(
        toYaml([
          { apiVersion: 'v1', kind: 'Node', metadata: { name } },
          { apiVersion: 'mezzo.dev/v1alpha1', kind: 'Agent', metadata: { name } },
        ]),
      );
    const asAgent = await kubeconfigOfAgentOn('node-a');
    const status = { agentHeartbeat: '2026-11-21T00:00:00Z' };
    const patch = async (config: string, name: string): Promise<string> => {
      const api = createKubeApi({ source: { kind: 'file', path: config }, clock, log: silent });
      try {
        await api.patch(AGENTS, { name }, 'merge', { status }, { subresource: 'status' });
        return 'patched';
      } catch (error) {
        return errorMessage(error);
      } finally {
        await api.close();
      }
    };
    await eventually(async () =>
      expect(await patch(asAgent, 'node-b')).toContain(
        'the node agent on node node-a may not write Agent node-b',
      ),
    );
    expect(await patch(asAgent, 'node-a')).toBe('patched');
    const unbound = await cluster.kubectl(['create', 'token', 'mezzo-agent', '-n', NAMESPACE]);
    const stray = await patch(await kubeconfigWithToken('unbound', unbound), 'node-a');
    expect(stray).toContain("the node agent's token names no node");
  }, 60_000);
});

/** Returns a kubeconfig with the token that this node's kubelet would give to the agent's Pod. */
async function kubeconfigOfAgentOn(node: string): Promise<string> {
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `agent-${node}`, namespace: NAMESPACE },
    spec: {
      nodeName: node,
      serviceAccountName: 'mezzo-agent',
      containers: [{ name: 'agent', image: 'mezzo' }],
    },
  };
  await cluster.kubectl(['create', '-f', '-'], JSON.stringify(pod));
  const of = ['-n', NAMESPACE];
  const uid = await cluster.kubectl([
    'get',
    'pod',
    pod.metadata.name,
    ...of,
    '-o=jsonpath={.metadata.uid}',
  ]);
  const bound = [
    '--bound-object-kind=Pod',
    `--bound-object-name=${pod.metadata.name}`,
    `--bound-object-uid=${uid}`,
  ];
  const token = await cluster.kubectl(['create', 'token', 'mezzo-agent', ...of, ...bound]);
  return kubeconfigWithToken(node, token);
}

async function kubeconfigWithToken(name: string, token: string): Promise<string> {
  const config = JSON.parse(cluster.kubeconfig) as { users: { user: object }[] };
  config.users[0]!.user = { token: token.trim() };
  const path = join(scratch, `${name}.kubeconfig`);
  await writeFile(path, JSON.stringify(config));
  return path;
}

interface TaskPod {
  readonly apiVersion: 'v1';
  readonly kind: 'Pod';
  readonly metadata: { name: string; namespace: string; labels?: Record<string, string> };
  readonly spec: {
    containers: TaskContainer[];
    initContainers?: TaskContainer[];
    volumes?: object[];
  };
}

interface TaskContainer {
  readonly name: string;
  readonly image: string;
  securityContext?: object;
}

/** Retries an attempt until it stops throwing, for up to 30 s. */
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
