import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  jest,
  test,
} from '@jest/globals';
import { keyOf } from '../../../common/model/keys.ts';
import { API_VERSION, POOLS, QUOTAS, ROLES } from '../../../common/schema/mezzoKinds.ts';
import { startScheduler } from '../../../local-cluster/controlPlane.ts';
import type { ManagedProcess } from '../../../local-cluster/support/managedProcess.ts';
import { admitNamespace } from '../../../local-cluster/up/gate.ts';
import {
  expectOnNominatedNodes,
  GuestStage,
  nominatedNode,
  resourceOf,
  uids,
  untilPasses,
} from './kubeScheduler/guestStage.ts';
import { limitTests } from './kubeScheduler/limits.ts';
import { podGroupTests } from './kubeScheduler/podGroups.ts';
import { deviceClaimTests, volumeClaimTests } from './kubeScheduler/waitingClaims.ts';
import {
  deployment,
  indexedJob,
  podTemplate,
  statefulSet,
  yearlyCronJob,
} from './kubeScheduler/workloads.ts';
import { NAMESPACE, OperatorCluster, template } from './operatorCluster.ts';

// Tests the Pods that the real kube-scheduler binds. The cluster has two nodes of 2 CPUs, the real
// controller manager, and the chart's RBAC rules, policies and gate.

jest.setTimeout(180_000);

let all: OperatorCluster;
let scheduler: ManagedProcess;

beforeAll(async () => {
  all = await OperatorCluster.start({ chart: true });
  scheduler = await startScheduler(all.cluster);
  for (const path of ['web', 'batch', 'shop'])
    await all.make(ROLES, path, { path, namespaces: [NAMESPACE] });
  await all.make(QUOTAS, 'shop', { role: 'shop', limits: { cpus: '600m' } });
  await all.cluster.kubectl(['annotate', 'namespace', NAMESPACE, 'mezzo.dev/role=web']);
  await all.startOperator();
  await admitNamespace(all.cluster, NAMESPACE);
}, 240_000);
afterAll(async () => {
  await scheduler?.stop();
  await all?.stop();
});

const BRIEF = { annotations: { 'mezzo.dev/fake-run': '100ms' } };
const inRole = (role: string) => ({ annotations: { 'mezzo.dev/role': role } });
const gangOf = (size: number) => ({ annotations: { 'mezzo.dev/gang-size': String(size) } });
const withCondition = (type: string, status: string) => ({
  conditions: expect.arrayContaining([expect.objectContaining({ type, status })]),
});
const COMPLETE = withCondition('Complete', 'True');

function barePod(name: string, cpu: string, more: object) {
  const { metadata, spec } = podTemplate(name, { cpu, spec: more });
  return { apiVersion: 'v1', kind: 'Pod', metadata: { ...metadata, name }, spec };
}

describe('guests', () => {
  let stage: GuestStage;
  beforeEach(() => {
    stage = new GuestStage(all);
  });
  afterEach(() => stage.clear());

  test('a release removes the gate and keeps the spec fields that Mezzo does not know', async () => {
    const unknown = { setHostnameAsFQDN: true, shareProcessNamespace: true };
    const { spec } = await stage.create(barePod('rare', '100m', unknown));
    expect(spec).toMatchObject({ ...unknown, schedulingGates: [{ name: 'mezzo.dev/admission' }] });
    const [pod] = await stage.pods('rare', { Running: 1 });
    expect(pod?.spec).toEqual({
      ...spec,
      schedulingGates: undefined,
      nodeName: nominatedNode(pod),
    });
  });

  test('a release pins a Pod to its pool by narrowing each term of its node affinity', async () => {
    const node = await all.cluster.kubectl([
      'get',
      'nodes',
      '-o=jsonpath={.items[1].metadata.name}',
    ]);
    const key = 'kubernetes.io/hostname';
    const withTerms = (...nodeSelectorTerms: object[]) => ({
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
    });
    const byLabel = { key, operator: 'Exists' };
    const matchFields = [{ key: 'metadata.name', operator: 'NotIn', values: ['other'] }];
    const affinity = withTerms({ matchExpressions: [byLabel] }, { matchFields }, {});
    const asked = barePod('pinned', '100m', { affinity });
    const annotations = { ...asked.metadata.annotations, 'mezzo.dev/pools': `host/${node}` };
    await all.make(POOLS, 'host', { byLabel: key });
    try {
      await stage.create({ ...asked, metadata: { ...asked.metadata, annotations } });
      const [pod] = await stage.pods('pinned', { Running: 1 });
      const pin = { key, operator: 'In', values: [node] };
      expect(pod?.spec.nodeName).toBe(node);
      expect(pod?.spec.affinity).toEqual(
        withTerms(
          { matchExpressions: [byLabel, pin] },
          { matchFields, matchExpressions: [pin] },
          {},
        ),
      );
    } finally {
      await all.cluster.kubectl(['delete', 'pools.mezzo.dev', 'host']);
    }
  });

  test('a Deployment above its limit explains its waiting Pods, and recovers when the limit is raised', async () => {
    const shop = await stage.create(
      deployment(podTemplate('shop', { cpu: '100m', ...inRole('shop') }), 10),
    );
    await stage.change(shop, { progressDeadlineSeconds: 1 });
    const before = await stage.pods('shop', { Running: 6, Gated: 4 });
    for (const pod of before.filter(({ spec }) => spec.nodeName === undefined))
      await stage.described(pod, /Pending .*role shop is at its limit/);
    await stage.status(shop, withCondition('Progressing', 'False'));
    await all.change(QUOTAS, 'shop', { spec: { limits: { cpus: '1' } } });
    const after = await stage.pods('shop', { Running: 10 });
    await stage.status(shop, withCondition('Progressing', 'True'));
    expect(uids(after)).toEqual(uids(before));
    expectOnNominatedNodes(after);
  });

  test('of two indexed Jobs that are gangs one runs, single Pods use the rest, and the other follows', async () => {
    const gang = (name: string) => stage.create(indexedJob(podTemplate(name, gangOf(5)), 5));
    const first = await gang('first');
    expectOnNominatedNodes(await stage.pods('first', { Running: 5 }));
    await gang('second');
    const waiting = await stage.pods('second', { Gated: 5 });
    await stage.described(waiting[0], /Pending /);
    await stage.status(await stage.create(indexedJob(podTemplate('single', BRIEF), 3)), COMPLETE);
    await stage.pods('second', { Gated: 5 });
    await stage.kubectl('annotate', 'pods', '-l=app=first', 'mezzo.dev/fake-run=100ms');
    await stage.status(first, COMPLETE);
    expect(uids(await stage.pods('second', { Running: 5 }))).toEqual(uids(waiting));
  });

  test('a Job outlives its deadline while its Pod waits', async () => {
    const tooLarge = podTemplate('late', { cpu: '2', ...inRole('shop') });
    await stage.create(indexedJob(tooLarge, 1, { activeDeadlineSeconds: 10 }));
    const [pod] = await stage.pods('late', { Gated: 1 });
    const read = (path: string) => stage.kubectl('get', 'job/late', `-o=jsonpath={${path}}`);
    await untilPasses(async () => {
      expect(await stage.kubectl('describe', 'job/late')).toMatch(/DeadlineExtended.*was 10;/);
      expect(Date.now() - Date.parse(await read('.status.startTime'))).toBeGreaterThan(13_000);
    }, 1_000);
    expect(await read('.status.conditions')).toBe('');
    expect(uids(await stage.pods('late', { Gated: 1 }))).toEqual([pod?.metadata.uid]);
    await stage.kubectl('delete', 'pods', '-l=app=late');
    await untilPasses(
      async () => expect(await read('.spec.activeDeadlineSeconds')).toBe('10'),
      1_000,
    );
  });

  test('a Job without retries completes with the same Pod when its nominated node is filled', async () => {
    const job = indexedJob(podTemplate('moved', BRIEF), 1);
    await scheduler.stop();
    const fillNominatedNode = async () => {
      await stage.create(job);
      const [pod] = await stage.pods('moved', { Pending: 1 });
      const nodeName = nominatedNode(pod) ?? 'no node';
      expect(pod?.status?.nominatedNodeName).toBe(nodeName);
      await stage.create(barePod('filler', '2', { nodeName }));
      return pod;
    };
    const filling = fillNominatedNode();
    await Promise.allSettled([filling]);
    scheduler = await startScheduler(all.cluster);
    const released = await filling;
    await stage.status(job, COMPLETE);
    const [ended] = await stage.pods('moved', { Succeeded: 1 });
    expect(ended?.metadata.uid).toBe(released?.metadata.uid);
    expect(ended?.spec.nodeName).not.toBe(nominatedNode(released));
  });

  test("a CronJob's run is admitted in the role of its namespace", async () => {
    const cron = await stage.create(yearlyCronJob(indexedJob(podTemplate('report', BRIEF), 1)));
    // The controller starts a missed run immediately.
    const status = { lastScheduleTime: '2020-01-01T00:00:00Z' };
    await all.kube.patch(
      resourceOf(cron),
      keyOf(cron),
      'merge',
      { status },
      { subresource: 'status' },
    );
    const pods = await stage.pods('report', { Succeeded: 1 });
    expectOnNominatedNodes(pods);
    const terms = pods[0]?.metadata.annotations?.['mezzo.dev/admitted-as'] ?? '{}';
    expect(JSON.parse(terms)).toMatchObject({ role: 'web', tier: 'preemptible' });
  });

  test('a production job evicts one guest, whose replacement waits', async () => {
    await stage.create(deployment(podTemplate('crawler', { cpu: '2' }), 2));
    const before = await stage.pods('crawler', { Running: 2 });
    const spec = { role: 'web', tier: 'production', instances: 1, template: template('1') };
    await stage.create({
      apiVersion: API_VERSION,
      kind: 'ServiceJob',
      metadata: { name: 'urgent' },
      spec,
    });
    await all.running('urgent', 1);
    const after = uids(await stage.pods('crawler', { Running: 1, Gated: 1 }));
    const victims = before.filter(({ metadata }) => !after.includes(metadata.uid));
    expect(victims).toHaveLength(1);
    await untilPasses(async () =>
      expect(await stage.kubectl('get', 'podsets', '-o=jsonpath={..status.preempted}')).toContain(
        'urgent',
      ),
    );
  });

  test('an ordered StatefulSet that is a gang has room held for the members that do not exist yet', async () => {
    const ordered = statefulSet(podTemplate('quorum', { cpu: '1', ...gangOf(3) }), 3);
    // The controller creates the second member only when the first is available.
    await stage.create({ ...ordered, spec: { ...ordered.spec, minReadySeconds: 3_600 } });
    await stage.pods('quorum', { Running: 1 });
    await stage.create(deployment(podTemplate('rival', { cpu: '1', ...inRole('batch') }), 3));
    const rivals = await stage.pods('rival', { Running: 1, Gated: 2 });
    await stage.described(
      rivals.find(({ spec }) => spec.nodeName === undefined),
      /Pending /,
    );
    await stage.change(ordered, { minReadySeconds: 0 });
    expectOnNominatedNodes(await stage.pods('quorum', { Running: 3 }));
    expect(uids(await stage.pods('rival', { Running: 1, Gated: 2 }))).toEqual(uids(rivals));
  });

  test.each([3, 6])(
    'a Deployment that runs 2 of %i replicas rolls out once its budget allows it',
    async (replicas) => {
      const name = `cut-${replicas}`;
      const cut = await stage.create(deployment(podTemplate(name, { cpu: '2' }), replicas));
      await stage.pods(name, { Running: 2, Gated: replicas - 2 });
      const budget = await stage.create({
        apiVersion: 'policy/v1',
        kind: 'PodDisruptionBudget',
        metadata: { name },
        spec: { selector: cut.spec.selector, minAvailable: 2 },
      });
      const reasons = () => stage.kubectl('get', 'podsets', '-o=jsonpath={..pending.summary}');
      const untilReason = (text: RegExp) =>
        untilPasses(async () => expect(await reasons()).toMatch(text), 1_000);
      await stage.change(cut, { template: { metadata: { labels: { version: '2' } } } });
      await untilReason(/the rollout needs the capacity .*PodDisruptionBudget.*relax/);
      await stage.change(budget, { minAvailable: 1 });
      await untilReason(/has replaced all running Pods.*scale the Deployment to 2/);
      const running = () =>
        stage.kubectl(
          'get',
          'pods',
          '-l=version=2',
          '--field-selector=status.phase=Running',
          '-o=name',
        );
      const renewed = await running();
      await stage.change(cut, { replicas: 2 });
      await stage.status(cut, { replicas: 2, updatedReplicas: 2, availableReplicas: 2 });
      expect(await running()).toBe(renewed);
    },
  );

  test('a StatefulSet keeps its room through a rolling update while another role waits', async () => {
    const db = await stage.create(statefulSet(podTemplate('db', { cpu: '1800m' }), 2));
    const before = await stage.pods('db', { Running: 2 });
    await stage.create(deployment(podTemplate('waiter', inRole('batch')), 1));
    const waiting = await stage.pods('waiter', { Gated: 1 });
    await stage.described(waiting[0], /Pending /);
    await stage.change(db, { template: { metadata: { labels: { version: '2' } } } });
    await stage.status(db, { observedGeneration: 2, updatedReplicas: 2, readyReplicas: 2 });
    const after = await stage.pods('db', { Running: 2 });
    expect(new Set(uids([...before, ...after])).size).toBe(4);
    expectOnNominatedNodes(after);
    expect(uids(await stage.pods('waiter', { Gated: 1 }))).toEqual(uids(waiting));
  });
});

describe('PodGroups', () => podGroupTests(() => all));

describe('Pods that avoid the gate or are resized', () => limitTests(() => all));

describe('tasks with claims', () => {
  volumeClaimTests(() => all);
  deviceClaimTests(() => all);
});
