import { afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { keyOf } from '../../../../common/model/keys.ts';
import { NODES, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { QUOTAS, ROLES, SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import { hasKubernetes } from '../../../support/kubernetesVersion.ts';
import { NAMESPACE, type OperatorCluster } from '../operatorCluster.ts';
import { GuestStage, uids, untilPasses } from './guestStage.ts';
import { deployment, podTemplate, statefulSet } from './workloads.ts';

const ALLOWED = 'is allowed';
const ROLE = { 'mezzo.dev/role': 'capped/app' };
const ABOVE_LIMIT = { annotations: { 'mezzo.dev/above-limit': 'true' } };
const MIRROR = { annotations: { 'kubernetes.io/config.mirror': 'x' } };
const OF_DAEMON_SET = {
  ownerReferences: [{ apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'logs', uid: 'u' }],
};
const TENANT = { user: 'tenant' };
const ADMINISTRATOR = { user: 'root', groups: ['system:masters'] };

let all: OperatorCluster;
let stage: GuestStage;
let nodeName: string;

const verdict = (call: Promise<unknown>) => call.then(() => ALLOWED, errorMessage);
const template = (app: string, spec: object = {}) =>
  podTemplate(app, { cpu: '200m', annotations: ROLE, spec });

/** Tests the chart's policies `exemptions`, `over-limit` and `resize` together with the operator. */
export function limitTests(cluster: () => OperatorCluster): void {
  beforeAll(async () => {
    all = cluster();
    nodeName = (await all.kube.list(NODES, {})).items[0]?.metadata.name ?? '';
    for (const path of ['capped', 'capped/app'])
      await all.make(ROLES, path.replace('/', '.'), { path, namespaces: [NAMESPACE] });
    await all.make(QUOTAS, 'capped', { role: 'capped', limits: { cpus: '500m' } });
    const subjects = [`--user=${TENANT.user}`, '--group=system:nodes'];
    await new GuestStage(all).kubectl(
      'create',
      'rolebinding',
      'edit',
      '--clusterrole=edit',
      ...subjects,
    );
  });
  beforeEach(() => {
    stage = new GuestStage(all);
  });
  afterEach(() => stage.clear());
  exemptionTests();
  takeBackTests();
  if (hasKubernetes(33)) resizeTests();
}

function exemptionTests(): void {
  test.each([
    ['a tenant', 'the annotation above-limit', 'permission admit', TENANT, ABOVE_LIMIT],
    [
      'a tenant',
      'a DaemonSet as owner',
      'only the controller of DaemonSets',
      TENANT,
      OF_DAEMON_SET,
    ],
    ['a tenant', 'the mirror annotation', 'only a kubelet', TENANT, MIRROR],
    ['an administrator', 'the annotation above-limit', ALLOWED, ADMINISTRATOR, ABOVE_LIMIT],
  ])('%s creates a Pod with %s: %s', async (_who, _what, expected, impersonate, metadata) => {
    const pod = {
      metadata: { name: 'exempt', namespace: NAMESPACE, ...metadata },
      spec: template('exempt', { nodeName }).spec,
    };
    const create = () => verdict(all.kube.create(PODS, pod, { dryRun: true, impersonate }));
    await untilPasses(async () => expect(await create()).toContain(expected));
  });

  test('a kubelet creates a mirror Pod', async () => {
    const { uid = '' } = (await all.get(NODES, nodeName)).metadata;
    const ownerReferences = [
      { apiVersion: 'v1', kind: 'Node', name: nodeName, uid, controller: true },
    ];
    const pod = {
      metadata: { name: 'static', namespace: NAMESPACE, ownerReferences, ...MIRROR },
      spec: template('static', { nodeName }).spec,
    };
    const impersonate = { user: `system:node:${nodeName}`, groups: ['system:nodes'] };
    expect(await verdict(all.kube.create(PODS, pod, { dryRun: true, impersonate }))).toBe(ALLOWED);
  });

  test('a DaemonSet goes first in its role, is updated at the limit, and a tenant cannot give it another Pod', async () => {
    const daemons = deployment(podTemplate('logs', { cpu: '200m', annotations: ROLE }), 1);
    const { replicas: _replicas, ...spec } = daemons.spec;
    await stage.create(deployment(podTemplate('other', { cpu: '100m', annotations: ROLE }), 6));
    await stage.pods('other', { Running: 5, Gated: 1 });
    await stage.kubectl('cordon', nodeName);
    const logs = await stage.create({ ...daemons, kind: 'DaemonSet', spec });
    await stage.pods('logs', { Running: 2 });
    await stage.kubectl('uncordon', nodeName);
    const before = await stage.pods('other', { Running: 1, Gated: 5 });
    await stage.change(logs, { template: { metadata: { labels: { version: '2' } } } });
    await stage.status(logs, { observedGeneration: 2, updatedNumberScheduled: 2, numberReady: 2 });
    expect(uids(await stage.pods('other', { Running: 1, Gated: 5 }))).toEqual(uids(before));
    const [other] = before as [Pod];
    const body = { metadata: OF_DAEMON_SET };
    const adoption = all.kube.patch(PODS, keyOf(other), 'merge', body, { impersonate: TENANT });
    expect(await verdict(adoption)).toContain('only the controller of DaemonSets');
  });
}

function takeBackTests(): void {
  test('a Deployment with a nodeName is refused its Pod above the limit until that fits', async () => {
    const app = 'pinned';
    const rival = await stage.create(deployment(template('rival'), 1));
    await stage.pods('rival', { Running: 1 });
    const pinned = await stage.create(deployment(template(app, { nodeName }), 2));
    const refused = expect.stringMatching(
      /denied request: Mezzo refuses .* role `capped` to cpus 600m/,
    );
    await stage.status(pinned, {
      conditions: expect.arrayContaining([expect.objectContaining({ message: refused })]),
    });
    const before = await stage.pods(app, { Running: 1 });
    await stage.change(rival, { replicas: 0 });
    expect(uids(await stage.pods(app, { Running: 2 }))).toContain(uids(before)[0]);
  });
}

const resize = (pod: Pod, requests: object) => {
  const containers = pod.spec.containers.map((container) => ({
    ...container,
    resources: { requests: { ...container.resources?.requests, ...requests } },
  }));
  const options = { subresource: 'resize', dryRun: true } as const;
  return verdict(all.kube.patch(PODS, keyOf(pod), 'merge', { spec: { containers } }, options));
};

async function expectResizesUpToLimits(): Promise<void> {
  const tierLimits = [{ tier: 'production', limits: { mem: '48Mi' } }];
  await all.change(QUOTAS, 'capped', { spec: { tierLimits } });
  const [running] = (await stage.pods('sized', { Running: 1 })) as [Pod];
  // A kubelet that can resize reports the resources of its containers.
  const containerStatuses = running.status?.containerStatuses?.map((it) => ({
    ...it,
    resources: {},
  }));
  await all.kube.patch(
    PODS,
    keyOf(running),
    'merge',
    { status: { containerStatuses } },
    { subresource: 'status' },
  );
  await untilPasses(async () => {
    expect(await resize(running, { cpu: '501m' })).toContain(
      'Quota capped has only cpus 300m left',
    );
    expect(await resize(running, { memory: '49Mi' })).toContain('has only mem 16Mi left');
  });
  expect(await resize(running, { cpu: '500m', memory: '48Mi' })).toBe(ALLOWED);
}

function resizeTests(): void {
  const production = (spec?: object) =>
    podTemplate('sized', {
      cpu: '200m',
      annotations: { ...ROLE, 'mezzo.dev/tier': 'production' },
      ...(spec && { spec }),
    });
  const job = () => ({
    apiVersion: `${SERVICE_JOBS.group}/${SERVICE_JOBS.version}`,
    kind: SERVICE_JOBS.kind,
    metadata: { name: 'sized' },
    spec: {
      role: 'capped/app',
      tier: 'production',
      instances: 1,
      podTemplate: podTemplate('sized', { cpu: '200m' }),
    },
  });

  test.each([
    ['a released guest', () => deployment(production(), 1)],
    ['a guest with a nodeName', () => deployment(production({ nodeName }), 1)],
    ['a task', job],
  ])('%s may be resized up to the limits of its role and tier', async (_name, manifest) => {
    await stage.create(manifest());
    await expectResizesUpToLimits();
  });

  test('a database that ran before the labels of `mezzo survey --plan` is resized as production of its role', async () => {
    const change = (verb: string, settings: string) =>
      stage.kubectl(verb, 'namespace', NAMESPACE, '--overwrite', ...settings.split(' '));
    try {
      await change('label', 'mezzo.dev/admit-');
      await change('annotate', 'mezzo.dev/role-');
      await stage.create(statefulSet(podTemplate('sized', { cpu: '200m' }), 1));
      const [pod] = await stage.pods('sized', { Running: 1 });
      expect(pod?.metadata.annotations?.['mezzo.dev/admitted-as']).toBeUndefined();
      await change(
        'label',
        'mezzo.dev/role=capped.app mezzo.dev/protect-stateful=true mezzo.dev/admit=true',
      );
      await expectResizesUpToLimits();
    } finally {
      await change('annotate', 'mezzo.dev/role=web');
      await change('label', 'mezzo.dev/role- mezzo.dev/protect-stateful- mezzo.dev/admit=true');
    }
  });
}
