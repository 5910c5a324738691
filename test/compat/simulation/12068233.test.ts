import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import {
  CONFIG_MAPS,
  CONTROLLER_REVISIONS,
  DISRUPTION_BUDGETS,
  NAMESPACES,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  SERVICES,
} from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type AgentObject,
  API_VERSION,
  FRAMEWORKS,
  POD_SETS,
  QUOTAS,
  SERVICE_JOBS,
  STAGES,
} from '../../../common/schema/mezzoKinds.ts';
import { clusterSteps, keyOf } from '../clusterSteps.ts';
import { storedObjects } from '../release.ts';
import { resubscription, send, usageReport } from '../requests.ts';
import { runCommand } from '../runCommand.ts';
import {
  LONGER_THAN_ANY_TIMEOUT_MS,
  STAGE_BECOMES_MANAGED,
  WITHOUT_MEZZOS_PODS,
} from '../storedChanges.ts';
import { openShortlyBefore, openStoredCluster } from '../storedCluster.ts';
import { eventsIn, type UpgradedCluster, upgradeFrom } from '../upgradedCluster.ts';

// The promises to users of 12068233, numbered as in README.md. Promise 11 is in journal.test.ts.

const RESERVED_NODE = 'mezzo-node-1';
const SPOT_NODE = 'mezzo-node-2';
const HELLO_1 = 'hello-x24n4-1-0';
const BILLING = 'legacy/billing-5855859b74-jgv6p';

let cluster: UpgradedCluster;
let keeper: Response;

async function start(): Promise<void> {
  cluster = await upgradeFrom('12068233');
  // The connected framework follows the new leader. It wants no offers, since it would answer none.
  const request = resubscription('mezzo-1-0000', { name: 'keeper', role: 'batch' }, ['batch']);
  keeper = await cluster.subscribe(request, 'system:serviceaccount:fw:keeper');
}

const { get, statusOf, podsNamed, countPods, jobRow, pass, patch, endPod, removePod } =
  clusterSteps(() => cluster);
const nodesOf = (prefix: string) => podsNamed(prefix).map(({ spec }) => spec.nodeName);
const admittedAs = ({ metadata }: Pod): unknown =>
  JSON.parse(metadata.annotations?.['mezzo.dev/admitted-as'] ?? '{}');
const limitLabInReserved = (cpus: string) =>
  patch(QUOTAS, 'lab', {
    spec: { pools: [{ name: 'reserved', guarantees: { cpus: '50m' }, limits: { cpus } }] },
  });

/** Changes that follow from time, from what this cluster lacks, or from fields of later versions. */
const EXPECTED_CHANGES: readonly RegExp[] = [
  /: status\.\S+: nothing became /,
  ...WITHOUT_MEZZOS_PODS,
  STAGE_BECOMES_MANAGED,
  // The second instance of hello starts.
  /^ServiceJob hello: status\.(conditions|counts|pending|replicas)\b/,
  /^Role legacy: status\.(allocated|consumed|dominantShare|entitlement|pools|tasks)\b/,
  /^(Pool reserved|Agent mezzo-node-1): \S+: ("630m" became "650m"|"560Mi" became "576Mi"|12 became 13)$/,
  /^CronJob report: status\.conditions\.Ready\.message: .* stands for role `legacy`, except /,
  // Reclaim is no longer promised to a gang that its own Quota holds back.
  /^PodSet gang-tune-\w+: status\.\S+: "(.*); role lab is below its fair share [^;]*" became "\1"$/,
  // The reason begins with its cause: this cluster has no node agents.
  /^ServiceJob borrower: status\.\S+: "(.*)(none of 2 .*)" became "\1no node offers idle CPU: .*; \2"$/,
  // The framework has subscribed again, and its role has no demand any more.
  /^Framework mezzo-1-0000: status\.subscribedAt: /,
  /^Role batch: status\.(entitlement\.\w+|pools): /,
  // A task now counts in the pool where it runs, and a limit covers it before a waiting gang.
  /^Role (lab|org|org-ml|research): status\.pools\.\d\.(entitlement\.\w+: |borrowed\.\w+: .* became nothing$)/,
  /^Role lab: status\.entitlement\.\w+: ("490m" became "320m"|"512Mi" became "464Mi")$/,
];

describe('six minutes after the upgrade', () => {
  beforeAll(async () => {
    await start();
    await cluster.clock.advance(LONGER_THAN_ANY_TIMEOUT_MS);
  });
  afterAll(() => cluster.stop());

  test('1 to 10: every stored object is unchanged, including its pool, pin, allowance and records', () => {
    expect(cluster.changesExcept(EXPECTED_CHANGES)).toEqual([]);
    expect(cluster.illegal).toEqual([]);
  });

  test('1, 8: only hello gets a Pod, and no run, revision, PodSet, Service, claim or budget is created', () => {
    expect(cluster.created).toEqual([HELLO_1]);
    const kinds = [ADHOC_JOBS, CONTROLLER_REVISIONS, POD_SETS, SERVICES];
    expect(
      [...kinds, PERSISTENT_VOLUME_CLAIMS, DISRUPTION_BUDGETS].flatMap((ref) => cluster.added(ref)),
    ).toEqual([]);
  });

  test('2 to 6: tasks and guests are charged to the same roles', () => {
    const jobs = [
      'pinned',
      'train-head',
      'train-workers',
      'ranks',
      'store',
      'billing',
      'cache',
      'hello',
    ];
    expect(jobs.map(jobRow)).toMatchObject([
      { role: 'lab', allocated: { cpus: 100 }, gated: { pods: 1 } },
      { role: 'lab', allocated: { cpus: 20 } },
      { role: 'lab', allocated: { cpus: 120 } },
      { role: 'research', tasks: 2 },
      { role: 'lab', tasks: 1 },
      { role: 'legacy', allocated: { cpus: 100 } },
      { role: 'ci', tasks: 1, gated: { pods: 1 } },
      { role: '*', tasks: 2 },
    ]);
  });

  test('10: the framework has subscribed with its id, and has its 2 tasks', async () => {
    expect(await eventsIn(keeper)).toContain('"framework_id":{"value":"mezzo-1-0000"}');
    expect(statusOf(FRAMEWORKS, 'fw/mezzo-1-0000')).toMatchObject({ tasks: { TASK_RUNNING: 2 } });
  });
});

describe('after the upgrade', () => {
  beforeEach(start);
  afterEach(() => cluster.stop());

  /** Replaces a guest as its owner would. The new Pod has no node, pin or record of a release. */
  function replaceGuest(path: string, newPath = path): void {
    const { metadata, spec } = get(PODS, path) as Pod;
    const { nodeName: _node, affinity: _pin, ...ownSpec } = spec;
    const { 'mezzo.dev/admitted': _released, ...labels } = metadata.labels ?? {};
    const {
      'mezzo.dev/admitted-as': _terms,
      'mezzo.dev/agent': _agent,
      ...annotations
    } = metadata.annotations ?? {};
    const { ownerReferences = [] } = metadata;
    patch(PODS, path, { metadata: { finalizers: null } });
    removePod(path);
    const pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { ...keyOf(newPath), labels, annotations, ownerReferences },
      spec: ownSpec,
    };
    cluster.api.create(PODS, pod);
  }

  test('2: the third Pod of pinned starts with the same pin at a limit of 150m in reserved', async () => {
    limitLabInReserved('150m');
    await pass(15);
    const pin = [{ key: 'example.com/capacity', operator: 'In', values: ['reserved'] }];
    expect(nodesOf('lab/pinned')).toEqual([RESERVED_NODE, RESERVED_NODE, RESERVED_NODE]);
    expect(podsNamed('lab/pinned').map(admittedAs)).toMatchObject([{ pin }, { pin }, { pin }]);
  });

  test('3: a new worker of train joins the others in kind/spot, although reserved has room', async () => {
    limitLabInReserved('500m');
    replaceGuest('lab/train-workers-4hrp4', 'lab/train-workers-next');
    await pass(15);
    expect(nodesOf('lab/train')).toEqual([SPOT_NODE, SPOT_NODE, SPOT_NODE]);
  });

  test('2, 7: the next Pods keep the pool, the claim and the revision', async () => {
    const hashOf = (path: string) => get(PODS, path).metadata.labels?.['mezzo.dev/template-hash'];
    const hash = hashOf('shop/site-pibb9-0-1');
    for (const pod of ['lab/flex-jjamy-0-0', 'shop/db-9osjv-0-0', 'shop/site-pibb9-0-1'])
      endPod(pod, { phase: 'Failed', reason: 'Evicted' });
    await pass(20);
    expect(get(PODS, 'lab/flex-jjamy-0-1')).toMatchObject({ spec: { nodeName: SPOT_NODE } });
    expect((get(PODS, 'shop/db-9osjv-0-1') as Pod).spec.volumes).toContainEqual({
      name: 'data',
      persistentVolumeClaim: { claimName: 'data-db-0' },
    });
    expect(hashOf('shop/site-pibb9-0-2')).toBe(hash);
  });

  test('3, 5: tune starts at a limit of 700m for lab, and search at 400m for org', async () => {
    patch(QUOTAS, 'lab', { spec: { limits: { cpus: '700m' } } });
    patch(QUOTAS, 'org', { spec: { limits: { cpus: '400m' } } });
    await pass(15);
    expect(countPods('lab/tune')).toEqual({ running: 3, gated: 0 });
    expect(countPods('data/search')).toEqual({ running: 4, gated: 0 });
    expect(statusOf(POD_SETS, 'data/deployment-search-v4ucgvzx')).toMatchObject({
      preempted: [{ number: 1 }, { number: 2 }],
    });
  });

  test('4: the labels of its namespace make the next Pod of store production in lab', async () => {
    replaceGuest('lab/store-0');
    await pass(15);
    expect(podsNamed('lab/store').map(admittedAs)).toMatchObject([
      { role: 'lab', tier: 'production' },
    ]);
  });

  test('4: billing is not evicted for a production job that needs its room', async () => {
    const before = get(PODS, BILLING);
    const job = {
      apiVersion: API_VERSION,
      kind: SERVICE_JOBS.kind,
      metadata: keyOf('legacy/large'),
      spec: {
        role: 'legacy',
        tier: 'production',
        priority: 100,
        pools: ['kind/spot'],
        template: { image: 'busybox:1.36', resources: { cpus: '1690m', mem: '16Mi' } },
      },
    };
    cluster.api.create(SERVICE_JOBS, job);
    await pass(15);
    expect(get(PODS, BILLING)).toEqual(before);
    expect(cluster.createdFor('large')).toEqual([]);
    removePod(BILLING);
    await pass(15);
    expect(cluster.createdFor('large')).toHaveLength(1);
  });

  test('6: hello grows in legacy; within their allowances, hello and report go on in *', async () => {
    const rolesOf = (job: string) =>
      cluster
        .createdFor(job)
        .map(
          (name) =>
            cluster.api.peek(PODS, keyOf(`legacy/${name}`))?.metadata.annotations?.[
              'mezzo.dev/role-path'
            ],
        );
    await runCommand(cluster, 'job run report -n legacy'.split(' '));
    await pass(20);
    expect([rolesOf('hello'), rolesOf('report')]).toEqual([['legacy'], ['*']]);
    cluster.api.delete(PODS, keyOf('legacy/hello-x24n4-0-0'));
    await pass(20);
    expect(rolesOf('hello').slice(1)).toEqual(['*']);
  });

  test('7: approving "2/1" completes the update of checkout', async () => {
    patch(SERVICE_JOBS, 'shop/checkout', { spec: { update: { approved: '2/1' } } });
    await pass(30);
    expect(cluster.createdFor('checkout')).toHaveLength(2);
    expect(statusOf(SERVICE_JOBS, 'shop/checkout')).toMatchObject({
      update: { state: 'ROLLED_FORWARD', revision: 2 },
    });
  });

  test('8: marking schema as succeeded runs seed', async () => {
    await runCommand(cluster, 'job retry schema -n shop --mark-succeeded'.split(' '));
    await pass(15);
    expect(cluster.created).toEqual([HELLO_1, expect.stringMatching(/^seed-/)]);
    expect(statusOf(ADHOC_JOBS, 'shop/seed')).toMatchObject({ result: 'Succeeded' });
  });

  test('9: new measurements of billing are added to the stored 282 seconds', async () => {
    const { uid = '' } = get(PODS, BILLING).metadata;
    for (let reports = 0; reports < 6; reports++) {
      const response = await send(
        cluster.url,
        undefined,
        usageReport(SPOT_NODE, uid, cluster.clock.nowMs()),
      );
      await response.body?.cancel();
      await pass(5);
    }
    expect(jobRow('billing')?.sizing?.measuredMs).toBeGreaterThan(282_000);
  });
});

test('2: a released Pod whose pool lost its node before the binding is reported as pinned', async () => {
  const objects = (await storedObjects('12068233')).map((object) => {
    if (object.metadata.name === RESERVED_NODE)
      return { ...object, status: { ...(object as AgentObject).status, pool: 'kind/spot' } };
    if (object.metadata.name !== 'pinned-56b9459bbd-vwt7p') return object;
    const { nodeName: _node, ...spec } = (object as Pod).spec;
    return { ...object, spec, status: { phase: 'Pending' } };
  });
  const relabelled = await openStoredCluster(objects);
  relabelled.api.delete(PODS, keyOf('lab/pinned-56b9459bbd-nl9lp'));
  await relabelled.clock.advance(20_000);
  const podSet = relabelled.api.get(POD_SETS, keyOf('lab/deployment-pinned-go9vlnge'));
  await relabelled.stop();
  const summary = expect.stringContaining(
    'pinned it to the nodes with example.com/capacity In reserved',
  );
  expect(podSet).toMatchObject({ status: { pending: { summary } } });
});

test('10: stage-one keeps its aliases and its parameter until it expires', async () => {
  const later = await openShortlyBefore('12068233', Date.parse('2027-01-04T06:46:54Z'));
  const { api, clock } = later;
  expect(api.list(SERVICES, { namespace: 'stage-one' }).items).toHaveLength(2);
  expect(api.get(CONFIG_MAPS, keyOf('stage-one/mezzo-stage'))).toMatchObject({
    data: { CURRENCY: 'francs' },
  });
  await clock.advance(10_000);
  expect([...api.all(STAGES)].map(({ metadata }) => metadata.name)).toEqual(['shop']);
  expect(api.peek(NAMESPACES, keyOf('stage-one'))).toBeUndefined();
  await later.stop();
});
