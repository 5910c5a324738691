import type { RequestListener } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { loadAll } from 'js-yaml';
import { type RunningServer, startServer } from '../../../common/http/server.ts';
import type { KubeApiClient } from '../../../common/kube/createKubeApi.ts';
import { BLOCKING_POD_GATE } from '../../../common/model/blockingPod.ts';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import { keyOf } from '../../../common/model/keys.ts';
import { BATCH_JOBS, EVENTS, LEASES, NAMESPACES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { createSystemClock } from '../../../common/system/systemClock.ts';
import { exec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import { startTestCluster, type TestCluster } from '../../../local-cluster/testCluster.ts';
import { mutatingPolicyVersion } from '../../../local-cluster/up/apply.ts';
import { admitNamespace, installGate, webhookArgs } from '../../../local-cluster/up/gate.ts';
import { renderChart } from '../../../local-cluster/up/renderChart.ts';
import { createGateWebhook } from '../../../operator/src/api/gateWebhook.ts';
import { OperatorRescue } from '../../../operator/src/commands/ungate/operatorRescue.ts';
import { isGated, ungatePods } from '../../../operator/src/commands/ungate/ungatePods.ts';
import { runWatchdog, ungateIfRemoved } from '../../../operator/src/commands/ungate/watchdog.ts';
import { uninstallCommand } from '../../../operator/src/commands/uninstall/command.ts';
import { GateProbe } from '../../../operator/src/guests/gateProbe.ts';
import { silentLog as log } from '../../support/frameworkHarness.ts';
import { hasKubernetes, testFrom } from '../../support/kubernetesVersion.ts';
import { clientFor } from '../kube/harness.ts';
import {
  BORROWERS,
  borrower,
  limited,
  QUARTER,
  REVOCABLE,
  resourcesOf,
  withCpuLimits,
} from './borrowCases.ts';
import {
  EXEMPT,
  GATED,
  HOST_NETWORK,
  OF_DAEMON_SET,
  OURS,
  type PodParts,
  podOf,
  RECORD,
  SYSTEM_PODS,
  THEIRS,
} from './gateCases.ts';
import { deadlineTests } from './jobDeadlines.ts';
import { MESHED, PINNED, startPinning } from './pinningWebhook.ts';
import { policiesMet } from './policiesMet.ts';
import { templateFieldTests } from './templateFields.ts';

const SYSTEM = 'mezzo-system';
/** The system's namespaces are listed, so that RBAC does not hide what the policies decide. */
const VALUES = [`--set=operator.watchNamespaces={team,plain,kube-extra,${SYSTEM}}`];
const OPERATOR = `system:serviceaccount:${SYSTEM}:mezzo-operator`;
const WATCHDOG = `system:serviceaccount:${SYSTEM}:mezzo-watchdog`;
const ALLOWED = 'is allowed';
const clock = createSystemClock();

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec: { readonly template: { readonly spec: { readonly containers: Hook[] } } };
}

interface Hook {
  readonly args: readonly string[];
  readonly env: readonly { readonly name: string; readonly value: string }[];
}

let cluster: TestCluster;
let admin: KubeApiClient;
let hook: Hook | undefined;
let pinning: RunningServer | undefined;

const eventually = (check: () => Promise<unknown>) =>
  waitFor('the expectation', () => check().then(() => true), { timeoutMs: 60_000, pollMs: 200 });
const create = (parts: PodParts) => admin.create(PODS, podOf(parts));
const read = (pod: Pod) => admin.get<Pod>(PODS, keyOf(pod));
const dryRunAs = (user: string) => ({ dryRun: true, impersonate: { user } });
const tryCreate = (parts: PodParts) => admin.create(PODS, podOf(parts), dryRunAs('developer'));
/** A developer may not claim that a Pod belongs to a DaemonSet or a kubelet. */
const tryExempt = (parts: PodParts) => admin.create(PODS, podOf(parts), dryRunAs('platform'));
const verdict = (call: Promise<unknown>) => call.then(() => ALLOWED, errorMessage);
const patch = (pod: Pod, body: object, options: object = {}) =>
  admin.patch<Pod>(PODS, keyOf(pod), 'merge', body, {
    ...options,
    ...('status' in body && { subresource: 'status' }),
  });

async function clientAs(account: string): Promise<KubeApiClient> {
  const token = await cluster.kubectl(['create', 'token', account, '-n', SYSTEM]);
  return clientFor(cluster, { token: token.trim() });
}

/** Probes the gate once, with the operator's account. */
async function probe(): Promise<readonly string[]> {
  const kube = await clientAs('mezzo-operator');
  const results: string[] = [];
  const onResult = (result: string) => results.push(result);
  await new GateProbe({ kube, log, onResult, namespace: SYSTEM, image: 'app' }).run();
  await kube.close();
  return results;
}

/** No controller here empties a deleted namespace, so this deletes its RoleBindings for a while. */
async function withoutMezzo(check: () => Promise<unknown>): Promise<void> {
  const bindings = await cluster.kubectl(['get', 'rolebindings', '-n', SYSTEM, '-o', 'json']);
  await cluster.kubectl(['delete', 'rolebindings', '--all', '-n', SYSTEM]);
  try {
    await eventually(check);
  } finally {
    await cluster.kubectl(['create', '-f', '-'], bindings);
  }
}

const isNewPodGated = (expected: boolean) =>
  eventually(async () => expect(isGated(await tryCreate({}))).toBe(expected));

const TRACKING = 'batch.kubernetes.io/job-tracking';
const UNTRACKED = 'mezzo.dev/untracked-at';
const finalize = (finalizers: readonly string[], at: string | null) => ({
  metadata: { finalizers, annotations: { [UNTRACKED]: at } },
});

const TASK = {
  labels: { 'mezzo.dev/framework': 'mezzo' },
  annotations: { 'mezzo.dev/role-path': 'web' },
};

const PODS_BY_STATE = {
  task: { metadata: TASK },
  systemTask: { namespace: 'kube-extra', metadata: TASK },
  gated: { spec: { schedulingGates: [OURS, THEIRS] } },
  released: { namespace: 'plain', metadata: RECORD },
  running: { namespace: 'plain', metadata: RECORD, spec: { nodeName: 'node-1' } },
  older: { spec: { nodeName: 'node-1' } },
  countedBound: { namespace: 'plain', spec: { nodeName: 'node-1' } },
  systemBound: { namespace: 'kube-extra', spec: { nodeName: 'node-1' } },
  plugin: { ...OF_DAEMON_SET, spec: { ...HOST_NETWORK, nodeName: 'node-1' } },
  allowed: {
    metadata: { annotations: { 'mezzo.dev/above-limit': 'true' } },
    spec: { nodeName: 'node-1' },
  },
  counted: { namespace: 'plain' },
  olderOfJob: { metadata: { finalizers: [TRACKING, 'other.dev/x'] }, spec: { nodeName: 'node-1' } },
  countedOfJob: { namespace: 'plain', metadata: { finalizers: [TRACKING] } },
  untracked: { metadata: { annotations: { [UNTRACKED]: 'now' } }, spec: { nodeName: 'node-1' } },
  system: { namespace: 'kube-extra', spec: { schedulingGates: [OURS, THEIRS] } },
  pending: {},
  blockingPod: { namespace: SYSTEM, spec: { schedulingGates: [{ name: BLOCKING_POD_GATE }] } },
  own: { namespace: SYSTEM, metadata: RECORD, spec: { schedulingGates: [OURS, THEIRS] } },
} as const satisfies Record<string, PodParts>;
type State = keyof typeof PODS_BY_STATE;

const UNGATE = { spec: { schedulingGates: [THEIRS] } };
const RELEASE = { ...UNGATE, metadata: RECORD };
const ON_T4 = { matchExpressions: [{ key: 'model', operator: 'In', values: ['t4'] }] };
const PIN = {
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [ON_T4] },
    },
  },
};
const PREFER = {
  affinity: {
    nodeAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference: ON_T4 }],
    },
  },
};
const releaseWith = (spec: object) => ({ ...RELEASE, spec: { ...RELEASE.spec, ...spec } });
const NOMINATE = { status: { nominatedNodeName: 'node-1' } };
const label = (key: string, value: string | null) => ({ metadata: { labels: { [key]: value } } });
const annotate = (key: string) => ({ metadata: { annotations: { [key]: 'forged' } } });

beforeAll(async () => {
  cluster = await startTestCluster({
    controllerManager: false,
    apiServerArgs: ['--disable-admission-plugins=ServiceAccount'],
  });
  admin = clientFor(cluster);
  await admin.create(NAMESPACES, { metadata: { name: 'plain' } });
  for (const name of ['team', 'unwatched', 'kube-extra', SYSTEM])
    await admin.create(NAMESPACES, { metadata: { name, labels: { 'mezzo.dev/admit': 'true' } } });
  const parts = ['rbac', 'policy', 'uninstall'].map((dir) => `--show-only=templates/${dir}/*`);
  const items = (loadAll(await renderChart([...VALUES, ...parts])) as Manifest[]).filter(Boolean);
  hook = items.find(({ kind }) => kind === 'Job')?.spec.template.spec.containers[0];
  await cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const bind = (role: string, ...users: string[]) =>
    cluster.kubectl(['create', 'clusterrolebinding', role, `--clusterrole=${role}`, ...users]);
  await bind('system:aggregate-to-edit', '--user=developer', '--user=platform');
  await bind('mezzo-system-mezzo-editor', '--user=developer');
  await bind('mezzo-system-mezzo-platform-editor', '--user=platform');
}, 20 * 60_000);

afterAll(async () => {
  await pinning?.close(0);
  await admin?.close();
  await cluster?.stop();
});

test.each(['own-pods', 'own-pods-lower'])(
  "only Pods in Mezzo's namespace may have the PriorityClass %s",
  async (name) => {
    const spec = { priorityClassName: `${SYSTEM}-mezzo-${name}` };
    const createIn = (namespace: string) => verdict(tryExempt({ namespace, spec }));
    await eventually(async () =>
      expect(await createIn('team')).toMatch(/only for the Pods of Mezzo/),
    );
    expect(await createIn('plain')).toMatch(/only for the Pods of Mezzo/);
    expect(await createIn(SYSTEM)).toBe(ALLOWED);
  },
);

test('a Pod with a system class may not name its node in a managed namespace', async () => {
  const spec = { priorityClassName: 'system-node-critical', nodeName: 'node-1' };
  await eventually(async () =>
    expect(await verdict(tryCreate({ spec }))).toMatch(/the kubelet would evict/),
  );
  expect(await verdict(tryCreate({ namespace: 'plain', spec }))).toBe(ALLOWED);
  expect(await verdict(tryCreate({ spec: { nodeName: 'node-1' } }))).toBe(ALLOWED);
  expect(await verdict(tryExempt({ spec }))).toBe(ALLOWED);
});

describe('the admission policies', () => {
  /** Policies come into effect one by one, and read the Pods for evictions from a cache. */
  const check = async (state: State, expected: string, act: (pod: Pod) => Promise<unknown>) => {
    const pod = await create(PODS_BY_STATE[state]);
    await eventually(async () => expect(await verdict(act(pod))).toContain(expected));
  };
  const patchesOf =
    (user: string) => (_name: string, state: State, expected: string, body: object) =>
      check(state, expected, (pod) => patch(pod, body, dryRunAs(user)));
  type Row = [string, State, string, object];

  test.each<Row>([
    ['nominates', 'counted', 'only task Pods', NOMINATE],
    ['marks as admitted', 'counted', 'only record', { metadata: RECORD }],
    ['removes all gates of', 'gated', 'only remove the gate', { spec: { schedulingGates: null } }],
    [
      'sets a deadline for',
      'gated',
      'only remove the gate',
      { spec: { activeDeadlineSeconds: 1 } },
    ],
    [
      'makes a task of',
      'gated',
      'only record',
      { ...UNGATE, ...label('mezzo.dev/framework', 'x') },
    ],
    ['annotates', 'gated', 'only record', { ...UNGATE, ...annotate('other') }],
    ['adds a finalizer to', 'gated', 'only record', { metadata: { finalizers: ['mezzo.dev/x'] } }],
    ['changes the record of', 'released', 'only record', annotate('mezzo.dev/admitted-as')],
    ['fails', 'gated', 'only write nominatedNodeName', { status: { phase: 'Failed' } }],
    ['writes the status of', 'running', 'while it has no node', { status: { message: 'x' } }],
    ['releases', 'system', 'may not admit Pods', RELEASE],
    ['releases', 'own', 'may not admit Pods', RELEASE],
    ['untracks', 'olderOfJob', ALLOWED, finalize(['other.dev/x'], 'now')],
    ['tracks', 'untracked', ALLOWED, finalize([TRACKING], null)],
    ['tracks', 'older', "only remove a Job's finalizer", finalize([TRACKING], null)],
    ['untracks', 'countedOfJob', "only remove a Job's finalizer", finalize([], 'now')],
    ['frees', 'olderOfJob', "only remove a Job's finalizer", finalize([], 'now')],
    ['nominates and labels', 'gated', 'only record', { ...NOMINATE, ...label('a', 'b') }],
    ['records but does not release', 'gated', 'only record', { metadata: RECORD }],
    ['unlabels', 'task', 'only task Pods', label('mezzo.dev/framework', null)],
    ['annotates', 'systemTask', 'tasks may not run', annotate('other')],
    ['nominates', 'gated', ALLOWED, NOMINATE],
    ['nominates', 'released', ALLOWED, NOMINATE],
    ['releases', 'gated', ALLOWED, RELEASE],
    ['releases and pins', 'gated', ALLOWED, releaseWith(PIN)],
    ['pins but does not release', 'gated', 'only remove the gate', { spec: PIN }],
    ['releases and adds a preference to', 'gated', 'only remove the gate', releaseWith(PREFER)],
    ['marks as admitted', 'pending', 'only record', { metadata: RECORD }],
    ['nominates', 'blockingPod', ALLOWED, NOMINATE],
    ['ungates', 'blockingPod', 'only task Pods', { spec: { schedulingGates: null } }],
  ])('the operator %s a Pod (%s): %s', patchesOf(OPERATOR));

  test.each<Row>([
    ['records', 'pending', ALLOWED, { metadata: RECORD }],
    ['takes the agent from', 'released', ALLOWED, annotate('mezzo.dev/agent')],
    ['records', 'counted', 'only record', { metadata: RECORD }],
  ])('the operator %s an unschedulable Pod (%s): %s', (_name, state, expected, body) =>
    check(state, expected, async (pod) => {
      const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }];
      return patch(await patch(pod, { status: { conditions } }), body, dryRunAs(OPERATOR));
    }),
  );

  test.each([
    ['raises the deadline of', 'team', ALLOWED, { activeDeadlineSeconds: 90 }],
    ['lowers the deadline of', 'team', 'may only raise', { activeDeadlineSeconds: 30 }],
    ['suspends', 'team', 'may only raise', { suspend: true }],
    ['raises the deadline of', 'plain', 'only in namespaces', { activeDeadlineSeconds: 90 }],
  ])('the operator %s a Job in %s: %s', async (_name, namespace, expected, spec) => {
    const { metadata, spec: podSpec } = podOf({ namespace });
    const template = { spec: { ...podSpec, restartPolicy: 'Never' } };
    const job = { metadata, spec: { activeDeadlineSeconds: 60, template } };
    const key = keyOf(await admin.create(BATCH_JOBS, job));
    const change = () => admin.patch(BATCH_JOBS, key, 'merge', { spec }, dryRunAs(OPERATOR));
    await eventually(async () => expect(await verdict(change())).toContain(expected));
  });

  test.each<State>(['gated', 'running'])(
    'the operator may not delete a %s guest without naming its uid',
    (state) =>
      check(state, 'only task Pods', (pod) => admin.delete(PODS, keyOf(pod), dryRunAs(OPERATOR))),
  );

  test.each<[State, string]>([
    ['running', ALLOWED],
    ['older', ALLOWED],
    ['gated', 'only task Pods'],
    ['countedBound', 'only task Pods'],
    ['plugin', 'only task Pods'],
    ['allowed', 'only task Pods'],
    ['systemBound', 'nor in kube-* namespaces'],
  ])('the operator deletes a Pod (%s) by its uid: %s', (state, expected) =>
    check(state, expected, (pod) =>
      admin.delete(PODS, keyOf(pod), { ...dryRunAs(OPERATOR), uid: pod.metadata.uid ?? '' }),
    ),
  );

  test.each<[State, string]>([
    ['counted', 'may evict only'],
    ['system', 'may not evict'],
    ['own', 'may not evict'],
    ['running', ALLOWED],
    ['older', ALLOWED],
  ])('the operator evicts a Pod (%s): %s', (state, expected) =>
    check(state, expected, (pod) => admin.evict(keyOf(pod), dryRunAs(OPERATOR))),
  );

  test.each<[State, string]>([
    ['counted', 'may bind Pods only'],
    ['system', 'may bind Pods only'],
    ['own', 'may bind Pods only'],
    ['pending', ALLOWED],
  ])('the operator binds a Pod (%s): %s', (state, expected) =>
    check(state, expected, (pod) => admin.bind(keyOf(pod), 'node-1', dryRunAs(OPERATOR))),
  );

  test('the operator may evict nothing outside watchNamespaces, even where RBAC allows it', async () => {
    const pod = await create({ namespace: 'unwatched', metadata: RECORD });
    const impersonate = { user: OPERATOR, groups: ['system:masters'] };
    const eviction = admin.evict(keyOf(pod), { dryRun: true, impersonate });
    expect(await verdict(eviction)).toContain('outside the chart value');
  });

  test.each<Row>([
    ['admits', 'gated', 'the watchdog may only', RELEASE],
    ['nominates', 'gated', 'the watchdog may only', NOMINATE],
    ['labels', 'counted', 'only record', label('a', 'b')],
    ['nominates', 'blockingPod', 'may not admit Pods', NOMINATE],
  ])('the watchdog %s a Pod (%s): %s', patchesOf(WATCHDOG));

  test.each<Row>([
    ['ungates', 'gated', 'platform-editor) may remove the gate', UNGATE],
    ['makes a task of', 'gated', 'or make a task of a Pod', annotate('mezzo.dev/role-path')],
    ['forges the record of', 'counted', 'replace the Pod', annotate('mezzo.dev/admitted-as')],
    ['unlabels', 'running', 'replace the Pod', label('mezzo.dev/admitted', null)],
    ...Object.keys(RECORD.annotations).map(
      (key): Row => [`changes ${key} of`, 'running', 'replace the Pod', annotate(key)],
    ),
    ['removes another gate of', 'gated', ALLOWED, { spec: { schedulingGates: [OURS] } }],
    ['corrects the role of', 'gated', ALLOWED, label('mezzo.dev/role', 'eng')],
    ['annotates', 'running', ALLOWED, annotate('other')],
  ])('a developer %s a Pod (%s): %s', patchesOf('developer'));

  test("the operator may create the gate's probe only as a dry run", async () => {
    const pod = podOf({ metadata: { name: 'mezzo-gate-probe' } });
    await admin.create(PODS, pod, dryRunAs(OPERATOR));
    const stored = admin.create(PODS, pod, { impersonate: { user: OPERATOR } });
    expect(await verdict(stored)).toContain('only task Pods');
  });

  test("a developer may remove the gate once Mezzo's namespace is gone", async () => {
    const pod = await create(PODS_BY_STATE.gated);
    await withoutMezzo(() => patch(pod, UNGATE, dryRunAs('developer')));
  });

  test("three rules for users lapse together, and the operator's account stays confined", async () => {
    const pod = await create(PODS_BY_STATE.gated);
    const annotations = { ...TASK.annotations, 'mezzo.dev/above-limit': 'true' };
    const changeAs = (user: string) =>
      verdict(patch(pod, { ...UNGATE, metadata: { annotations } }, dryRunAs(user)));
    await eventually(async () => expect(await changeAs('developer')).toContain('only Mezzo and'));
    expect(await changeAs('platform')).toBe(ALLOWED);
    await withoutMezzo(async () => {
      expect(await changeAs('developer')).toBe(ALLOWED);
      expect(await changeAs(OPERATOR)).toContain('only record');
    });
  });

  test('the platform team may remove the gate', () =>
    check('gated', ALLOWED, (pod) => patch(pod, UNGATE, dryRunAs('platform'))));
});

describe('a frequent write reaches no validation, which would cost the API server more', () => {
  const REACHED = 'reached the validations';
  const traced = async (state: State) =>
    patch(await create(PODS_BY_STATE[state]), label('traced', 'true'));

  /** Each policy gets a twin that refuses all matching writes to a traced Pod. */
  beforeAll(async () => {
    const apiVersion = 'admissionregistration.k8s.io/v1';
    const kind = 'ValidatingAdmissionPolicy';
    const { items: policies } = JSON.parse(await cluster.kubectl(['get', kind, '-o=json'])) as {
      items: Manifest[];
    };
    const validations = [
      { expression: "!('traced' in oldObject.metadata.?labels.orValue({}))", message: REACHED },
    ];
    const matchResources = { objectSelector: { matchLabels: { traced: 'true' } } };
    const items = policies
      .filter(({ spec }) => !('paramKind' in spec))
      .flatMap(({ metadata, spec }) => {
        const twin = { apiVersion, metadata: { name: `${metadata.name}-twin` } };
        const binding = {
          policyName: twin.metadata.name,
          matchResources,
          validationActions: ['Deny'],
        };
        return [
          { ...twin, kind, spec: { ...spec, validations } },
          { ...twin, kind: `${kind}Binding`, spec: binding },
        ];
      });
    await cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    const task = await traced('task');
    await eventually(async () =>
      expect(await verdict(patch(task, NOMINATE, dryRunAs(OPERATOR)))).toContain(REACHED),
    );
  }, 60_000);

  // The tests of the uninstall hook need a cluster without tasks and traced Pods.
  afterAll(async () => {
    for (const selector of ['traced', 'mezzo.dev/framework'])
      await cluster.kubectl(['delete', 'pods', '--all-namespaces', `--selector=${selector}`]);
  }, 60_000);

  test.each<[string, State, object]>([
    ['the operator annotates a task', 'task', annotate('mezzo.dev/intent')],
    ['the operator nominates a guest', 'gated', NOMINATE],
    ['the operator releases a guest', 'gated', RELEASE],
  ])('%s', async (_name, state, body) => {
    expect(await verdict(patch(await traced(state), body, dryRunAs(OPERATOR)))).toBe(ALLOWED);
  });

  test('the operator deletes a task', async () => {
    const key = keyOf(await traced('task'));
    expect(await verdict(admin.delete(PODS, key, dryRunAs(OPERATOR)))).toBe(ALLOWED);
  });
});

describe('without an operator', () => {
  test("the watchdog's account removes gate, nomination and a forged record, with an event", async () => {
    const pod = await patch(await create({ ...PODS_BY_STATE.gated, metadata: RECORD }), NOMINATE);
    const api = await clientAs('mezzo-watchdog');
    const stop = new AbortController();
    // It makes the watchdog ask where Mezzo is installed.
    await admin.create(LEASES, { metadata: { name: 'mezzo-operator', namespace: 'team' } });
    const options = { afterSeconds: 0.2, namespaces: ['kube-extra', 'team'] };
    const running = runWatchdog({ api, clock, log }, options, stop.signal);
    await eventually(async () => {
      const { items } = await admin.list(EVENTS, {
        fieldSelector: `regarding.name=${pod.metadata.name}`,
      });
      expect(items).toMatchObject([{ type: 'Warning', reason: 'GateRemoved' }]);
    }).finally(() => stop.abort());
    await running;
    await api.close();
    const after = await read(pod);
    expect(after.spec.schedulingGates).toEqual([THEIRS]);
    expect(JSON.stringify(after)).not.toMatch(/mezzo\.dev|nominatedNodeName/);
  });

  testFrom(33)("the watchdog's account changes only the requests of an operator", async () => {
    const resources = { requests: { cpu: '200m', memory: '512Mi' }, limits: { memory: '1Gi' } };
    const waiting = async (component: string) => {
      const labels = { 'app.kubernetes.io/component': component };
      const spec = { containers: [{ name: 'operator', image: 'mezzo', resources }] };
      const pod = await create({ namespace: SYSTEM, metadata: { labels }, spec });
      const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }];
      return await patch(pod, { status: { conditions } });
    };
    const [operator, other] = [await waiting('operator'), await waiting('journal')];
    const api = await clientAs('mezzo-watchdog');
    const rescue = new OperatorRescue({ api, clock, log }, SYSTEM);
    const resize = (pod: Pod, field: string) => {
      const path = `/spec/containers/0/resources/${field}/memory`;
      const body = [{ op: 'add', path, value: '600Mi' }] as const;
      return verdict(api.patch(PODS, keyOf(pod), 'json', body, { subresource: 'resize' }));
    };
    const requests = async () => (await read(operator)).spec.containers[0]?.resources?.requests;
    await rescue.step(true);
    expect(await requests()).toEqual({ cpu: '0', memory: '0' });
    await patch(operator, { status: { phase: 'Running' } });
    await rescue.step(false);
    expect(await resize(operator, 'limits')).toContain('may not admit Pods');
    expect(await resize(other, 'requests')).toContain('may not admit Pods');
    expect(await requests()).toEqual(resources.requests);
    await api.close();
    for (const pod of [operator, other]) await admin.delete(PODS, keyOf(pod));
  });

  test("the watchdog's account frees the room that a stand-in keeps", async () => {
    const pod = await patch(await create(PODS_BY_STATE.blockingPod), NOMINATE);
    const api = await clientAs('mezzo-watchdog');
    await ungatePods({ api, clock, log }, { namespaces: [SYSTEM], cause: 'No operator leads' });
    await api.close();
    const { spec, status } = await read(pod);
    expect([spec.schedulingGates?.length, status?.nominatedNodeName]).toEqual([1, undefined]);
  });

  test("the watchdog's account removes the gates when no other Pod of Mezzo remains", async () => {
    const pod = await create(PODS_BY_STATE.gated);
    const api = await clientAs('mezzo-watchdog');
    await ungateIfRemoved({ api, clock, log }, { releaseNamespace: SYSTEM, namespaces: ['team'] });
    await api.close();
    expect(isGated(await read(pod))).toBe(false);
  });

  test('the command ungate lists and removes the gates of the given namespaces', async () => {
    const pod = await create({ ...PODS_BY_STATE.gated, namespace: 'unwatched' });
    const main = join(REPOSITORY, 'operator/src/commands/ungate/main.ts');
    const flags = [`--kubeconfig=${cluster.kubeconfigPath}`, '--namespaces=unwatched'];
    const run = (action: string) => exec(process.execPath, [main, action, ...flags]);
    expect(await run('--list')).toBe(`unwatched/${pod.metadata.name}\n`);
    expect(await run('--now')).toBe('removed the gate from 1 Pod\n');
    expect(isGated(await read(pod))).toBe(false);
  });
});

/** Installs the gate again, with more flags for the chart. */
type Install = (...flags: string[]) => Promise<unknown>;

function borrowSuite(install: Install): void {
  const expectResources = (parts: PodParts, resources: readonly object[]) =>
    eventually(async () => expect(resourcesOf(await tryCreate(parts))).toEqual(resources));

  describe('with the actuator', () => {
    beforeAll(() => install('--set=agent.actuator.enabled=true'));
    afterAll(() => install());
    test.each(BORROWERS)('in a revocable Pod, %s', (_name, parts, resources) =>
      expectResources(parts, resources),
    );
  });

  test.each(BORROWERS)('by default, in a revocable Pod, %s', (_name, parts, resources, limits) =>
    expectResources(parts, withCpuLimits(resources, limits)),
  );

  test('leaves it to the API server to refuse a fraction of revocable CPU', () =>
    expect(tryCreate(borrower({ limits: { 'mezzo.dev/revocable-cpu': '500m' } }))).rejects.toThrow(
      'must be an integer',
    ));

  test('a revocable Pod borrows the default request of a LimitRange, and not its default limit', async () => {
    const range = { type: 'Container', defaultRequest: { cpu: '200m' }, default: { cpu: '1' } };
    const metadata = { name: 'defaults', namespace: 'team' };
    await cluster.apply(
      JSON.stringify({ apiVersion: 'v1', kind: 'LimitRange', metadata, spec: { limits: [range] } }),
    );
    try {
      await expectResources(borrower({}), [limited('200')]);
    } finally {
      await cluster.kubectl(['delete', 'limitrange', 'defaults', '-n', 'team']);
      await expectResources({}, [{}]);
    }
  });

  test.each([...EXEMPT, ...SYSTEM_PODS])('moves no request of %s', async (_name, parts) => {
    const { labels, ...metadata }: { labels?: object } = parts.metadata ?? {};
    const pod = await tryExempt({
      ...parts,
      ...borrower(QUARTER, parts.spec),
      metadata: { ...metadata, labels: { ...labels, ...REVOCABLE } },
    });
    expect(resourcesOf(pod)).toEqual([QUARTER]);
  });

  test('moves the request of a sidecar that a later webhook adds to a revocable Pod', () =>
    eventually(async () => {
      const pod = await tryCreate({ metadata: { labels: { ...REVOCABLE, ...MESHED } } });
      expect(resourcesOf(pod)).toEqual([limited('100'), limited('100')]);
    }));

  test.each([
    ['borrows CPU', limited('250'), limited('100')],
    ['borrows only memory', QUARTER, { requests: { cpu: '100m' } }],
  ])(
    "adapts the sidecar of Mezzo's revocable task that %s, in any namespace",
    (_what, own, sidecar) =>
      eventually(async () => {
        const metadata = { ...TASK, labels: { ...TASK.labels, ...REVOCABLE, ...MESHED } };
        const task = podOf({ ...borrower(own), namespace: 'plain', metadata });
        expect(resourcesOf(await admin.create(PODS, task, { dryRun: true }))).toEqual([
          own,
          sidecar,
        ]);
      }),
  );

  (hasKubernetes(34) ? test : test.skip)('moves nothing beside a request of the Pod', async () => {
    const pod = await tryCreate(borrower(QUARTER, { resources: { requests: { cpu: '1' } } }));
    expect(resourcesOf(pod)).toEqual([QUARTER]);
  });
}

/** The tests that the policy and the webhook must both pass. The last one removes the gate. */
function gateSuite(install: Install): void {
  borrowSuite(install);
  deadlineTests(() => admin, OPERATOR);

  test.each(GATED)('gates %s', async (_name, parts, gates) => {
    expect((await tryCreate(parts)).spec.schedulingGates).toEqual(gates);
  });

  test.each(SYSTEM_PODS)('gates %s', async (_name, parts) => {
    expect((await tryExempt(parts)).spec.schedulingGates).toEqual([OURS]);
  });

  test.each(EXEMPT)('does not gate %s', async (_name, parts) => {
    expect((await tryExempt(parts)).spec.schedulingGates).toBeUndefined();
  });

  test('is taken off a Pod to which a later webhook gives a node', () =>
    eventually(async () => {
      const { spec } = await tryCreate({ metadata: PINNED });
      expect([spec.nodeName, spec.schedulingGates]).toEqual(['node-1', undefined]);
    }));

  test('each request for a Pod outside Mezzo meets one policy', async () => {
    const pod = podOf({ namespace: 'plain', metadata: { name: 'outside' } });
    const met = async (request: () => Promise<unknown>) =>
      (await policiesMet(cluster, request)).join(' ').replaceAll(`${SYSTEM}-mezzo-`, '');
    expect({
      create: await met(() => admin.create(PODS, pod)),
      bind: await met(() => admin.bind(keyOf(pod), 'node-1')),
      update: await met(() => patch(pod, label('a', 'b'))),
      status: await met(() => patch(pod, { status: { phase: 'Running' } })),
      delete: await met(() => admin.delete(PODS, keyOf(pod), { gracePeriodSeconds: 0 })),
    }).toEqual({
      create: 'pod-rules',
      bind: 'bindings',
      update: 'pod-rules',
      status: 'pod-rules',
      delete: 'pod-rules',
    });
  });

  test("passes the operator's probe", async () => {
    expect(await probe()).toEqual(['gated']);
  });

  test("lapses with Mezzo's namespace, and returns with it", async () => {
    await withoutMezzo(() => isNewPodGated(false));
    await isNewPodGated(true);
  });

  test('is removed by the uninstall hook, which then lets 50 gated Pods through and stops none', async () => {
    const gated = await Promise.all(Array.from({ length: 50 }, () => create({})));
    expect(gated.filter(isGated)).toHaveLength(50);
    await patch(await create({}), NOMINATE);
    await patch(await patch(await create(PODS_BY_STATE.gated), NOMINATE), RELEASE);
    const before = await admin.list<Pod>(PODS, {});
    const api = await clientAs('mezzo-uninstall');
    const environment = Object.fromEntries(hook?.env.map(({ name, value }) => [name, value]) ?? []);
    expect(await uninstallCommand(hook?.args ?? [], { api, clock, log }, environment)).toBe(0);
    await api.close();
    const { items } = await admin.list<Pod>(PODS, {});
    expect(items.filter((pod) => isGated(pod) || pod.status?.nominatedNodeName)).toEqual([]);
    expect(items.filter((pod) => !pod.metadata.deletionTimestamp)).toHaveLength(
      before.items.length,
    );
    await isNewPodGated(false);
    const { spec } = await tryCreate(borrower(QUARTER));
    expect(JSON.stringify(spec)).not.toContain('mezzo.dev/revocable-cpu');
  });
}

describe('the webhook', () => {
  const install = (...flags: string[]) =>
    installGate(cluster, {
      webhook: true,
      helmFlags: [...VALUES, '--set=agent.actuator.enabled=false', ...flags],
    });

  test('while it is away, a Pod starts ungated and its creator is warned', async () => {
    await install();
    const manifest = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', ...podOf({}) });
    const strictly = ['create', '--warnings-as-errors', '--validate=ignore', '-f', '-'];
    await eventually(() =>
      expect(cluster.kubectl(strictly, manifest)).rejects.toThrow(
        /Warning: .*did not gate this Pod/,
      ),
    );
    expect(isGated(await tryCreate({}))).toBe(false);
    expect(await probe()).toEqual(['failed']);
  });

  test('while it is away, releaseAfterSeconds=never refuses all but the exempt Pods', async () => {
    await install('--set=guests.releaseAfterSeconds=never');
    await eventually(() => expect(tryCreate({})).rejects.toThrow('webhook "gate.mezzo.dev"'));
    for (const [, parts] of EXEMPT) await tryExempt(parts);
    expect(await probe()).toEqual(['failed']);
  });

  test("with releaseAfterSeconds=never, it refuses no Pod once Mezzo's namespace is gone", () =>
    withoutMezzo(() => tryCreate({})));

  describe('for the fields of podTemplates', () =>
    templateFieldTests(async () => {
      await install();
      return { cluster, admin, operator: await clientAs('mezzo-operator') };
    }));

  describe('while it is served', () => {
    let server: RunningServer;
    let callsToReset = 0;
    const gate = createGateWebhook(log);
    const app: RequestListener = (request, response) => {
      if (callsToReset === 0) return gate(request, response);
      callsToReset -= 1;
      request.socket.destroy();
    };
    beforeAll(async () => {
      await install();
      const [, tlsDir = '', , port] = webhookArgs(cluster.dir);
      const address = { host: '127.0.0.1', port: Number(port), tlsDir };
      server = await startServer({ app, ...address, clock, log });
      pinning = await startPinning(cluster, tlsDir);
      await admitNamespace(cluster, 'team');
    });
    afterAll(() => server?.close(0));

    test('a Pod gets the gate although its first call meets an operator that stops', async () => {
      callsToReset = 1;
      expect([isGated(await tryCreate({})), callsToReset]).toEqual([true, 0]);
    });

    // A new installation would choose another port, so only the paths change.
    gateSuite(async (...flags) => {
      const only = '--show-only=templates/guests/gate-webhook.yaml';
      const chart = await renderChart([...VALUES, '--set=guests.gate=webhook', only, ...flags]);
      const path = /path: (\/borrow[^}]*)/.exec(chart)?.[1] ?? '';
      const stored = await cluster.kubectl([
        'get',
        'mutatingwebhookconfiguration',
        `${SYSTEM}-mezzo-gate`,
        '-o',
        'json',
      ]);
      await cluster.kubectl(
        ['replace', '-f', '-'],
        stored.replaceAll(/\/borrow(-limited)?(?=")/g, path),
      );
    });
  });
});

(hasKubernetes(34) ? describe : describe.skip)('the mutating policy (from Kubernetes 1.34)', () => {
  const podOfMezzo = (component: string) => {
    const labels = {
      'app.kubernetes.io/name': 'mezzo',
      'app.kubernetes.io/instance': 'mezzo',
      'app.kubernetes.io/component': component,
    };
    return create({ namespace: SYSTEM, metadata: { labels, finalizers: ['example.org/slow'] } });
  };

  const install: Install = async (...flags) => {
    const kind = `--api-versions=${await mutatingPolicyVersion(cluster.kubectl)}/MutatingAdmissionPolicy`;
    const only = '--show-only=templates/guests/gate-policy.yaml';
    await cluster.apply(await renderChart([...VALUES, kind, only, ...flags]));
  };

  beforeAll(() => install());

  test('gates only while the operator or the watchdog has a Pod that is not being deleted', async () => {
    await podOfMezzo('agent');
    for (const component of ['operator', 'watchdog']) {
      const pod = await podOfMezzo(component);
      await isNewPodGated(true);
      await admin.delete(PODS, keyOf(pod));
      await isNewPodGated(false);
      await patch(pod, { metadata: { finalizers: null } });
    }
  });

  describe('with several such Pods', () => {
    beforeAll(async () => {
      await Promise.all(['watchdog', 'watchdog', 'watchdog'].map(podOfMezzo));
      await isNewPodGated(true);
    });
    gateSuite(install);
  });
});
