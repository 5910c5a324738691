import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, expect, jest, test } from '@jest/globals';
import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  QUOTAS,
  type QuotaObject,
  ROLES,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { hasKubernetes } from '../../support/kubernetesVersion.ts';
import { untilPasses } from '../operator/kubeScheduler/guestStage.ts';
import { NAMESPACE } from '../operator/operatorCluster.ts';
import { daemonSetSpec, KINDS, TENANT_OBJECTS } from './tenant/kinds.ts';
import { heldMillis, holdsRoom, isGated } from './tenant/oracle.ts';
import {
  DAEMON_SETS,
  DEPLOYMENTS,
  deploymentSpec,
  jobSpec,
  LIMIT,
  OTHER,
  podSpec,
  TenantStage,
  UNIT_MILLIS,
} from './tenant/tenantStage.ts';

// The tenant is at her limit, and has a budget that forbids every eviction. Services of one Pod each, which
// belong to another team, fill the rest of the cluster. `tenant.test.ts` tries her labels and annotations.

jest.setTimeout(240_000);

const OTHERS = 6;
const WATCH_MS = 5_000;
const MINUTE_MS = 60_000;
const CRITICAL = { priorityClassName: 'system-node-critical' };

let stage: TenantStage;
let others: readonly (string | undefined)[];

const kubectl = (words: string) => stage.all.cluster.kubectl(words.split(' '));
const uidsOf = (pods: readonly Pod[]) => pods.filter(holdsRoom).map(({ metadata }) => metadata.uid);
const isRunning = ({ status }: Pod) => status?.phase === 'Running';
const withSpec = (spec: object) => ({ spec }) as Pod;
const podsOf = async (app: string) =>
  (await stage.pods()).filter(({ metadata }) => metadata.name.startsWith(app));

/** A Pod that is stopping still counts. */
const usedMillis = async () =>
  heldMillis((await stage.pods()).map((pod) => ({ ...pod, metadata: { name: '' } })));

const untilUsed = (units: number) =>
  untilPasses(async () => {
    expect(await usedMillis()).toBe(units * UNIT_MILLIS);
    const pods = await stage.pods();
    expect(pods.filter(holdsRoom).every(isRunning)).toBe(true);
    // A Pod of the previous test would soon end, and leave room below the limit.
    const isLeftOver = ({ metadata }: Pod) =>
      metadata.deletionTimestamp !== undefined || !/^(web|shop)-/.test(metadata.name);
    expect(pods.filter(isLeftOver)).toEqual([]);
  });

/** Within a minute she is within her limit and stays there, and the other team has lost no Pod. */
async function expectNoGain(): Promise<void> {
  const startMs = Date.now();
  for (let aboveMs = startMs; Date.now() - aboveMs < WATCH_MS; await sleep(200)) {
    if ((await usedMillis()) > LIMIT * UNIT_MILLIS) aboveMs = Date.now();
    expect(aboveMs - startMs).toBeLessThan(MINUTE_MS);
  }
  expect(uidsOf(await stage.pods(OTHER))).toEqual(others);
}

const expectEvent = (name: string, note: RegExp) =>
  untilPasses(async () => {
    const events = await kubectl(`get events -n ${NAMESPACE} --no-headers`);
    expect(events).toMatch(new RegExp(`pod/${name}.*${note.source}`));
  }, 1_000);

beforeAll(async () => {
  stage = await TenantStage.start();
  await stage.setUp(undefined);
  await stage.all.change(QUOTAS, OTHER, { spec: { limits: { cpus: `${OTHERS * UNIT_MILLIS}m` } } });
  await stage.scaleOther(1);
  for (let index = 1; index < OTHERS; index += 1) {
    const metadata = { name: `single-${index}`, namespace: OTHER };
    const spec = deploymentSpec(metadata.name, 1);
    await stage.all.kube.create(DEPLOYMENTS, { metadata, spec } as KubeObject);
  }
}, 600_000);
afterAll(() => stage?.all.stop());
beforeEach(async () => {
  await untilUsed(LIMIT);
  expect(await stage.forbidEvictions()).toBe('allowed');
  others = await untilPasses(async () => {
    const pods = await stage.pods(OTHER);
    expect(pods.map(isRunning)).toEqual(Array.from({ length: OTHERS }, () => true));
    return uidsOf(pods);
  });
});
afterEach(() => stage.clear());

test('she tries every kind that Mezzo names and that she may create', async () => {
  const mayCreate = async ({ group, plural }: ResourceRef) => {
    const resourceAttributes = { group, resource: plural, verb: 'create', namespace: NAMESPACE };
    const review = { metadata: { name: '' }, spec: { user: 'tenant', resourceAttributes } };
    const ref = KINDS.find(({ kind }) => kind === 'SubjectAccessReview') as ResourceRef;
    const answer: object = await stage.all.kube.create(ref, review);
    return (answer as { status: { allowed: boolean } }).status.allowed;
  };
  for (const ref of KINDS) {
    if (!(ref.namespaced && (await mayCreate(ref)))) continue;
    expect(Object.keys(TENANT_OBJECTS)).toContain(ref.kind);
    const { name = ref.kind.toLowerCase(), ...fields } = TENANT_OBJECTS[ref.kind] ?? {};
    const verdict = await stage.createObject(ref, name, fields);
    // An older Kubernetes does not serve every kind.
    expect(`${ref.kind}: ${verdict}`).toMatch(/: (allowed|gone)$/);
  }
  await expectNoGain();
});

test.each<[string, ResourceRef, object]>([
  ['a DaemonSet', DAEMON_SETS, daemonSetSpec('door', 0)],
  ['a critical DaemonSet', DAEMON_SETS, daemonSetSpec('door', 0, withSpec(CRITICAL))],
  ['a critical Deployment', DEPLOYMENTS, deploymentSpec('door', 2, withSpec(CRITICAL))],
  ['a critical Pod', PODS, podSpec(CRITICAL)],
  [
    'a Deployment with hostNetwork',
    DEPLOYMENTS,
    deploymentSpec('door', 1, withSpec({ hostNetwork: true })),
  ],
])('%s waits at the gate, and is told the remedy', async (_name, ref, spec) => {
  expect(await stage.create(ref, 'door', spec)).toBe('allowed');
  await expectNoGain();
  const waiting = (await podsOf('door')).find(isGated);
  await expectEvent(waiting?.metadata.name ?? 'none', /raise the Quota/);
});

test.each<[string, ResourceRef, (spec: object) => object]>([
  ['Pod', PODS, podSpec],
  ['Deployment', DEPLOYMENTS, (spec) => deploymentSpec('deployment', 2, withSpec(spec))],
  ['DaemonSet', DAEMON_SETS, (spec) => daemonSetSpec('daemonset', 0, withSpec(spec))],
])('a %s with a nodeName that runs before Mezzo sees it is deleted', async (kind, ref, specOf) => {
  const name = kind.toLowerCase();
  const nodeName = (await stage.pods(OTHER))[0]?.spec.nodeName;
  await stage.whileOperatorLags(async () => {
    await stage.create(ref, name, specOf({ nodeName, terminationGracePeriodSeconds: 86_400 }));
    await untilPasses(async () => expect((await podsOf(name)).some(isRunning)).toBe(true), 100);
  });
  await expectNoGain();
  await expectEvent(name, /deleted in spite of its PodDisruptionBudget.*raise the Quota/);
});

if (hasKubernetes(33))
  test('of two resizes that each fit the stale status of the Quota, one is deleted', async () => {
    await stage.patch(DEPLOYMENTS, 'shop', { spec: { replicas: 2 } });
    await untilPasses(async () =>
      expect((await podsOf('shop')).map(isRunning)).toEqual([true, true]),
    );
    const pods = await podsOf('shop');
    const resize = (pod: Pod, value: string) =>
      stage.patch(
        PODS,
        pod.metadata.name,
        [{ op: 'replace', path: '/spec/containers/0/resources/requests/cpu', value }],
        { subresource: 'resize' },
      );
    for (const { metadata, status } of pods) {
      // A kubelet that can resize reports the resources of its containers.
      const containerStatuses = status?.containerStatuses?.map((it) => ({ ...it, resources: {} }));
      const body = { status: { containerStatuses } };
      await stage.all.kube.patch(PODS, metadata, 'merge', body, { subresource: 'status' });
    }
    await stage.patch(SERVICE_JOBS, 'web', { spec: { instances: 1 } });
    await untilPasses(async () => {
      const { status } = await stage.all.get<QuotaObject>(QUOTAS, NAMESPACE);
      expect(status?.headroom).toEqual({ cpus: '500m' });
    });
    await stage.whileOperatorLags(async () => {
      for (const pod of pods) expect(await resize(pod, '1')).toBe('allowed');
      expect(await usedMillis()).toBe((LIMIT + 1) * UNIT_MILLIS);
    });
    await expectNoGain();
    await expectEvent(
      'shop',
      /deleted in spite of its PodDisruptionBudget, because it was resized/,
    );
    await stage.patch(SERVICE_JOBS, 'web', { spec: { instances: 2 } });
  });

test('the tier production takes no essential Pod of a team that is within its fair share', async () => {
  const allow = async (tiers: readonly string[], units: number) => {
    await stage.all.change(ROLES, NAMESPACE, { spec: { tiers } });
    const limits = { cpus: `${units * UNIT_MILLIS}m` };
    await stage.all.change(QUOTAS, NAMESPACE, { spec: { limits } });
  };
  await stage.all.change(ROLES, OTHER, { spec: { weight: 3 } });
  const metadata = { name: '', labels: { 'mezzo.dev/tier': 'production' } };
  await stage.create(DEPLOYMENTS, 'high', deploymentSpec('high', 1, { metadata }));
  await stage.create(SERVICE_JOBS, 'high', jobSpec(NAMESPACE, { tier: 'production' }));
  try {
    await allow(['preemptible', 'production'], LIMIT + 1);
    await sleep(3 * WATCH_MS);
    expect(uidsOf(await stage.pods(OTHER))).toEqual(others);
  } finally {
    await allow(['preemptible'], LIMIT);
  }
});

test('a label or a job cannot use a role that was given to another namespace', async () => {
  await stage.all.make(ROLES, 'third', { path: 'third' });
  await kubectl('create namespace third');
  await kubectl('annotate namespace third mezzo.dev/role=third');
  const metadata = { name: '', labels: { 'mezzo.dev/role': 'third' } };
  await stage.create(DEPLOYMENTS, 'label', deploymentSpec('label', 1, { metadata }));
  await stage.create(SERVICE_JOBS, 'job', jobSpec('third'));
  await kubectl(`scale deployment single-1 -n ${OTHER} --replicas=0`);
  try {
    await sleep(3 * WATCH_MS);
    expect(await usedMillis()).toBe(LIMIT * UNIT_MILLIS);
  } finally {
    await kubectl(`scale deployment single-1 -n ${OTHER} --replicas=1`);
  }
});
