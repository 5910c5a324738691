import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import {
  CONFIG_MAPS,
  CONTROLLER_REVISIONS,
  DISRUPTION_BUDGETS,
  NODES,
  SERVICES,
} from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { SUBSCRIBE_HEADERS } from '../../../common/schema/mesos/subscribeHeaders.ts';
import {
  AGENTS,
  FRAMEWORKS,
  POD_SETS,
  QUOTAS,
  RESERVATIONS,
  ROLES,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { nodeOf } from '../../support/operatorWorld.ts';
import { clusterSteps } from '../clusterSteps.ts';
import { storedObjects } from '../release.ts';
import { resubscription } from '../requests.ts';
import { LONGER_THAN_ANY_TIMEOUT_MS, WITHOUT_MEZZOS_PODS } from '../storedChanges.ts';
import { eventsIn, type UpgradedCluster, upgradeFrom } from '../upgradedCluster.ts';

// The promises to users of 3f15454a6, numbered as in README.md. Promise 10 is in journal.test.ts.

/** Changes that follow from time, from what this cluster lacks, or from fields of later versions. */
const EXPECTED_CHANGES: readonly RegExp[] = [
  /: status\.\S+: nothing became /,
  ...WITHOUT_MEZZOS_PODS,
  /^Role \S+: status\.unmeasured\./,
  /^Agent mezzo-fake-1: status\.(agentHeartbeat|revocable\.observedAt): /,
  // The cron job goes on, and keeps its newest runs only.
  /^CronJob tick: status\.(active|last|nextScheduleTime|conditions\.Ready\.message)/,
  /^(AdhocJob|Pod) tick-\d+/,
  // The usage history goes on.
  /^Role org-(large|small): status\.pastUse\.0\.(used|factor): /,
  /^ConfigMap mezzo-past-use: (data\.levels|binaryData\.journal): /,
  // The namespaces may come in another order. Test 8 compares them.
  /^ConfigMap mezzo-checked: data\.namespaces: /,
  // The simulated node has the stored capacity, from which `ops/debug` was subtracted already.
  /^Agent mezzo-fake-4: status\.capacity\.(cpus|mem): /,
  // The new leader counts the tasks and the answers for a window that has not begun.
  /^MaintenanceWindow kernel: status\.agents\.0\.(tasksLeft|answers): /,
  // Each framework subscribes again, as a new process.
  /^Framework \S+: status\.subscribedAt: /,
  /^Framework \S+: status\.schedulers: 1 became 2$/,
];

const FRAMEWORK_IDS = [
  { id: 'mezzo-1-0000', name: 'tick-tock', role: '*', failover_timeout: 60 },
  { id: 'mezzo-1-0001', name: 'workers', role: 'ci' },
  { id: 'mezzo-1-0002', name: 'keeper', role: 'legacy' },
  { id: 'mezzo-1-0003', name: 'spark', role: 'ci' },
  { id: 'mezzo-1-0004', name: 'spark', role: 'ci' },
];

let cluster: UpgradedCluster;
const { get, statusOf, countPods, pass, patch } = clusterSteps(() => cluster);

/** Does what the node agent of the node with idle CPU would do. */
function reportIdleCpu(): void {
  const now = new Date(cluster.clock.nowMs()).toISOString();
  const changes = { status: { agentHeartbeat: now, revocable: { observedAt: now } } };
  cluster.api.patch(AGENTS, { name: 'mezzo-fake-1' }, 'merge', changes, { subresource: 'status' });
}

const checkedTimesIn = (map: object | undefined): unknown =>
  JSON.parse((map as { readonly data: { readonly namespaces: string } }).data.namespaces);

describe('six minutes after the upgrade', () => {
  beforeAll(async () => {
    cluster = await upgradeFrom('3f15454a6');
    for (const { id, ...info } of FRAMEWORK_IDS)
      await cluster.subscribe(resubscription(id, info, [info.role]));
    for (let ms = 0; ms < LONGER_THAN_ANY_TIMEOUT_MS; ms += 10_000) {
      reportIdleCpu();
      await pass(10);
    }
  });
  afterAll(() => cluster.stop());

  test('1 to 9: every stored object is unchanged, including allowances, the burst and refused tasks', () => {
    expect(cluster.changesExcept(EXPECTED_CHANGES)).toEqual([]);
    expect(cluster.illegal).toEqual([]);
  });

  test('1: only the runs of tick get Pods, and no revision, PodSet, Service or budget is created', () => {
    expect(cluster.created).toEqual(cluster.createdFor('tick'));
    expect(cluster.created).not.toEqual([]);
    const kinds = [CONTROLLER_REVISIONS, POD_SETS, SERVICES, FRAMEWORKS, DISRUPTION_BUDGETS];
    expect(kinds.flatMap((ref) => cluster.added(ref))).toEqual([]);
  });

  test('4: backlog gets none of the quota of the drained jobs', () => {
    expect(cluster.createdFor('backlog')).toEqual([]);
  });

  test('8: each managed namespace keeps the times of its checks', async () => {
    const stored = await storedObjects('3f15454a6');
    const before = stored.find(({ metadata }) => metadata.name === 'mezzo-checked');
    expect(checkedTimesIn(get(CONFIG_MAPS, 'mezzo-system/mezzo-checked'))).toEqual(
      checkedTimesIn(before),
    );
  });
});

/** Gives the gated Pod of `data/search` the shape of one that started while no operator ran. */
function asStartedInOutage(object: KubeObject): KubeObject {
  if (object.metadata.name !== 'search-84d5c4c4c-j88vv') return object;
  const { schedulingGates: _gates, ...spec } = (object as Pod).spec;
  const conditions = [
    { type: 'PodScheduled', status: 'True', lastTransitionTime: '2027-01-10T00:01:23Z' },
  ];
  const status = { phase: 'Running', conditions };
  return { ...object, spec: { ...spec, nodeName: 'mezzo-fake-2' }, status } as Pod;
}

describe('after the upgrade', () => {
  afterEach(() => cluster.stop());

  test('2: ledger and billing replace a Pod in the closed role, and ledger cannot grow', async () => {
    cluster = await upgradeFrom('3f15454a6', {
      // With these Pods lost, only the stored allowances say how many the workloads may have.
      adapt: (object) =>
        /^(ledger-vy69b-0-0|billing-77f4dd7844-dv7c2)$/.test(object.metadata.name)
          ? ({ ...object, status: { phase: 'Failed' } } as Pod)
          : object,
    });
    patch(SERVICE_JOBS, 'old/ledger', { spec: { instances: 2 } });
    await pass(60);
    expect(countPods('old/ledger').running).toBe(1);
    expect(countPods('old/billing')).toEqual({ running: 2, gated: 0 });
    expect(statusOf(ROLES, 'legacy')).toMatchObject({ allocated: { cpus: '200m' } });
  });

  test('3: the gated Pod of archive starts in the deleted role when its limit is raised', async () => {
    cluster = await upgradeFrom('3f15454a6');
    patch(QUOTAS, 'attic', { spec: { limits: { cpus: '200m' } } });
    await pass(30);
    expect(countPods('attic/archive')).toEqual({ running: 2, gated: 0 });
    expect(statusOf(QUOTAS, 'attic')).toMatchObject({ consumed: { cpus: '200m' } });
  });

  test('5: ci-desk goes back to its node when that returns', async () => {
    cluster = await upgradeFrom('3f15454a6');
    await pass(10);
    const node = nodeOf('mezzo-fake-5', { cpu: '2', memory: '6Gi', pods: '110' });
    const metadata = { name: 'mezzo-fake-5', labels: { 'example.com/desk': 'true' } };
    cluster.api.restore(NODES, { ...node, metadata: { ...node.metadata, ...metadata } });
    await pass(20);
    expect(statusOf(RESERVATIONS, 'ci-desk')).toMatchObject({ agents: ['mezzo-fake-5'] });
  });

  test('6: the next losses of model belong to the stored contest', async () => {
    cluster = await upgradeFrom('3f15454a6');
    patch(ROLES, 'sci-a', { spec: { weight: 1 } });
    await pass(60);
    const { preempted } = statusOf(SERVICE_JOBS, 'sci/model') as { preempted: readonly object[] };
    expect(preempted.at(-1)).toMatchObject({ number: 7, contestSince: '2027-01-09T23:57:45Z' });
  });

  test('7: workers inherits its id although it asks for a new one, and spark gets a new id', async () => {
    cluster = await upgradeFrom('3f15454a6');
    const withoutId = (name: string) => resubscription(undefined, { name, role: 'ci' }, ['ci']);
    const headers = { [SUBSCRIBE_HEADERS.newIdKey]: 'restarted' };
    const workers = await cluster.subscribe({ ...withoutId('workers'), headers });
    const spark = await cluster.subscribe(withoutId('spark'));
    await pass(40);
    expect(await eventsIn(workers)).toContain('"framework_id":{"value":"mezzo-1-0001"}');
    expect(await eventsIn(spark)).toContain('"framework_id":{"value":"mezzo-2-0000"}');
  });

  test("8: a Pod that has passed its role's limit since the last check is evicted", async () => {
    cluster = await upgradeFrom('3f15454a6', { adapt: asStartedInOutage });
    await pass(60);
    expect(statusOf(QUOTAS, 'data')).toMatchObject({ consumed: { cpus: '200m' } });
    expect(countPods('data/search').running).toBe(2);
  });
});
