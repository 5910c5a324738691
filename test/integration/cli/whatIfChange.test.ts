import { delimiter, dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import type { ChangePreview } from '../../../common/schema/changePreview.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  API_VERSION,
  POD_SETS,
  type PodSetObject,
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { tryExec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { admitNamespace } from '../../../local-cluster/up/gate.ts';
import { deployment, podTemplate } from '../operator/kubeScheduler/workloads.ts';
import { eventually, NAMESPACE, OperatorCluster, template } from '../operator/operatorCluster.ts';
import { type PodWebhook, startPodWebhook } from '../operator/podWebhook.ts';

// Previews changes, applies them, and compares. The cluster has three nodes of 2 CPUs and the real
// controllers. Each Pod asks for 500m and gets a sidecar of 400m, so two fit on a node, and not four.

jest.setTimeout(240_000);

const SIDECAR = {
  name: 'proxy',
  image: 'registry.example/proxy:1',
  resources: { requests: { cpu: '400m' } },
};
const MESHED = { mesh: 'on' };
let all: OperatorCluster;
let mesh: PodWebhook;
let PATH: string;

const object = (kind: string, name: string, spec: object) => ({
  apiVersion: API_VERSION,
  kind,
  metadata: { name },
  spec,
});
const GUARANTEE = object('Quota', 'shop', { role: 'shop', guarantees: { cpus: '1800m' } });

function workload(name: string, role: string, replicas: number) {
  const annotations = { 'mezzo.dev/role': role, 'mezzo.dev/tier': 'preemptible' };
  const { metadata, spec } = podTemplate(name, { annotations });
  const { spec: whole, ...rest } = deployment(
    { metadata: { ...metadata, labels: { ...metadata.labels, ...MESHED } }, spec },
    replicas,
  );
  return { ...rest, metadata: { name, namespace: NAMESPACE }, spec: whole };
}

async function running(): Promise<ReadonlyMap<string | undefined, Pod>> {
  const { items } = await all.kube.list<Pod>(PODS, { namespace: NAMESPACE });
  const pods = items.filter(
    ({ metadata, status }) => status?.phase === 'Running' && !metadata.deletionTimestamp,
  );
  return new Map(pods.map((pod) => [pod.metadata.uid, pod]));
}

const untilRunning = (count: number) =>
  eventually(`${count} running Pods`, async () => (await running()).size === count || undefined);

beforeAll(async () => {
  all = await OperatorCluster.start({ chart: true, scheduler: true, fakeNodes: 3 });
  PATH = `${dirname((await ensureAssets(['kubectl'])).kubectl)}${delimiter}${process.env['PATH']}`;
  mesh = await startPodWebhook(all.cluster, MESHED, [
    { op: 'add', path: '/spec/containers/-', value: SIDECAR },
  ]);
  for (const path of ['batch', 'shop'])
    await all.make(ROLES, path, { path, namespaces: [NAMESPACE] });
  await all.cluster.kubectl(['annotate', 'namespace', NAMESPACE, 'mezzo.dev/role=batch']);
  await all.startOperator('operator', [
    '--reclaim=Guarantee',
    '--reclaim-after-seconds=2',
    '--reclaim-min-run-seconds=5',
  ]);
  await admitNamespace(all.cluster, NAMESPACE);
  await all.make(SERVICE_JOBS, 'api', {
    role: 'batch',
    tier: 'production',
    instances: 2,
    template: template('500m', { labels: MESHED }),
  });
  await all.cluster.apply(JSON.stringify(workload('crunch', 'batch', 4)));
  await untilRunning(6);
  await all.cluster.apply(JSON.stringify(workload('web', 'shop', 2)));
  await eventually('web to wait', async () =>
    (await all.kube.list(POD_SETS, {})).items.find(({ metadata }) => metadata.name.includes('web')),
  );
}, 400_000);
afterAll(async () => {
  await all?.stop();
  mesh?.stop();
});

const whatIf = (objects: readonly object[], ...args: readonly string[]) =>
  tryExec(
    process.execPath,
    [join(REPOSITORY, 'cli/mezzo.mjs'), 'what-if', ...(objects[0] ? ['-f', '-'] : []), ...args],
    {
      env: { ...process.env, KUBECONFIG: all.cluster.kubeconfigPath, PATH },
      input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }),
      timeoutMs: 120_000,
    },
  );

/** Previews a change and makes it. The same Pods must stop, and as many start. Returns the victims. */
async function compare(
  objects: readonly object[],
  args: readonly string[],
  apply: () => Promise<unknown>,
) {
  const { code, stdout, stderr } = await whatIf(objects, ...args, '--exit-code', '-o', 'json');
  expect({ code, stderr }).toEqual({ code: 1, stderr: '' });
  const { victims = [], starts = [], notSimulated } = JSON.parse(stdout) as ChangePreview;
  expect(notSimulated.filter(({ mayEvict }) => mayEvict)).toEqual([]);
  const before = await running();
  await apply();
  const expected = { stopped: victims.map(({ pod }) => pod).toSorted(), started: starts.length };
  const outcome = async () => {
    const now = await running();
    const gone = [...before].filter(([uid]) => !now.has(uid));
    const stopped = gone.map(([, { metadata }]) => `${NAMESPACE}/${metadata.name}`).toSorted();
    return { stopped, started: now.size - before.size + gone.length };
  };
  await eventually(
    'the predicted outcome',
    async () => {
      expect(await outcome()).toEqual(expected);
      return true;
    },
    120_000,
  );
  // Both delays of reclaim pass once more.
  await new Promise((resolve) => setTimeout(resolve, 8_000));
  expect(await outcome()).toEqual(expected);
  return victims;
}

test('a harmless change exits with 0, and writes nothing', async () => {
  const { code, stdout } = await whatIf(
    [object('Quota', 'shop', { role: 'shop', limits: { cpus: '4' } })],
    '--exit-code',
  );
  expect([code, stdout]).toEqual([0, expect.stringMatching(/^No Pod would be evicted\./)]);
  expect((await all.kube.list(QUOTAS, {})).items).toEqual([]);
});

test.each([
  [
    'the API server',
    [object('Role', 'shop', { path: 'other' })],
    [],
    /dry run of the manifest fails.*path/s,
  ],
  [
    'the operator',
    [object('Quota', 'batch', { role: 'batch', limits: { cpus: '1' } })],
    [],
    /would refuse Quota batch \(LimitBelowConsumption\)/,
  ],
  ['the command', [], ['--no-such-flag'], /unknown option/],
])('a change that %s refuses exits with 3', async (_who, objects, args, message) => {
  const { code, stdout, stderr } = await whatIf(objects, ...args, '--exit-code');
  expect([code, stdout + stderr]).toEqual([3, expect.stringMatching(message)]);
});

async function bind(user: string, rules: readonly object[]): Promise<void> {
  const [apiVersion, metadata] = ['rbac.authorization.k8s.io/v1', { name: user }];
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: user };
  const items = [
    { apiVersion, kind: 'ClusterRole', metadata, rules },
    {
      apiVersion,
      kind: 'ClusterRoleBinding',
      metadata,
      roleRef,
      subjects: [{ kind: 'User', name: user }],
    },
  ];
  await all.cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
}

test("the manual's account, which only reads, gets an answer", async () => {
  await all.cluster.kubectl(['apply', '-f', join(REPOSITORY, 'gitops/what-if-reader.yaml')]);
  const { code, stdout, stderr } = await whatIf(
    [GUARANTEE],
    '--as=system:serviceaccount:mezzo-system:what-if',
  );
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(stdout).toMatch(/^2 Pods would be evicted:.*Deployment\/crunch.*may not make a dry run/s);
});

test('a tenant learns which permissions it lacks, and gets the answer for its workloads', async () => {
  await bind('ann', [
    { apiGroups: ['coordination.k8s.io'], resources: ['leases'], verbs: ['get'] },
    { apiGroups: ['', 'apps'], resources: ['pods', 'deployments'], verbs: ['get', 'create'] },
  ]);
  const alone = await whatIf([GUARANTEE], '--as=ann');
  expect([alone.code, alone.stderr]).toEqual([
    1,
    expect.stringMatching(/permission to list .*nodes.*pods/),
  ]);
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE } };
  const mixed = await whatIf([namespace, workload('more', 'shop', 1)], '--as=ann');
  expect([mixed.code, mixed.stdout]).toEqual([
    0,
    expect.stringMatching(/^deployment\/more: .*permission to list/s),
  ]);
});

test('a manifest with a workload and a Quota gets both answers', async () => {
  const { stdout } = await whatIf([GUARANTEE, workload('more', 'batch', 1)], '-o', 'json');
  expect(JSON.parse(stdout)).toMatchObject([
    { job: 'deployment/more', change: { victims: [{}, {}] } },
  ]);
});

test('a Quota', async () => {
  const victims = await compare([GUARANTEE], [], () =>
    all.cluster.apply(JSON.stringify(GUARANTEE)),
  );
  const { items } = await all.kube.list<PodSetObject>(POD_SETS, {});
  const real = items.flatMap(({ status }) => status?.preempted ?? []);
  const named = (stops: readonly { pod: string; rule: string }[]) =>
    stops.map(({ pod, rule }) => `${pod} ${rule}`).toSorted();
  expect([victims.length, named(victims)]).toEqual([2, named(real)]);
});

const nodeOfApi = async () => (await all.runningOf('api'))[0]?.spec.nodeName ?? '';

test('a drain', async () => {
  const spec = {
    agents: [await nodeOfApi()],
    start: new Date().toISOString(),
    durationSeconds: 3_600,
  };
  const window = object('MaintenanceWindow', 'repair', spec);
  const victims = await compare([window], [], () => all.cluster.apply(JSON.stringify(window)));
  expect(victims.filter(({ rule }) => rule === 'Drain')).not.toEqual([]);
  await all.cluster.kubectl(['delete', 'maintenancewindow', 'repair']);
  await untilRunning(6);
});

test('a removed node', async () => {
  const node = await nodeOfApi();
  const victims = await compare([], ['--remove-node', node], () =>
    all.cluster.kubectl(['delete', 'node', node]),
  );
  expect(victims.filter(({ rule }) => rule === 'NodeRemoved')).toHaveLength(2);
});
