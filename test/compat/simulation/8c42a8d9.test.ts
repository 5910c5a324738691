import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import type { ResourceRef } from '../../../common/ports/kubeApi.ts';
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
  API_VERSION,
  FRAMEWORKS,
  POD_SETS,
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
  STAGES,
} from '../../../common/schema/mezzoKinds.ts';
import { isRunning } from '../../simulation/guests/guestFacts.ts';
import { clusterSteps, keyOf } from '../clusterSteps.ts';
import { resubscription } from '../requests.ts';
import { runCommand } from '../runCommand.ts';
import {
  LONGER_THAN_ANY_TIMEOUT_MS,
  STAGE_BECOMES_MANAGED,
  WITHOUT_MEZZOS_PODS,
} from '../storedChanges.ts';
import { openShortlyBefore } from '../storedCluster.ts';
import { eventsIn, type UpgradedCluster, upgradeFrom } from '../upgradedCluster.ts';

// The promises to users of 8c42a8d9, numbered as in README.md. Promise 11 is in journal.test.ts.

const SEARCH = 'data/deployment-search-qte31125';
const BILLING = 'legacy/billing-787bbf6f8c-2bkb8';
const PLATFORM = 'system:serviceaccount:default:platform';

let cluster: UpgradedCluster;
let keeper: Response;

async function start(): Promise<void> {
  cluster = await upgradeFrom('8c42a8d9');
  // The connected framework follows the new leader. It wants no offers, since it would answer none.
  const request = resubscription('mezzo-1-0000', { name: 'keeper', role: 'eng/batch' }, [
    'eng/batch',
  ]);
  keeper = await cluster.subscribe(request, 'system:serviceaccount:default:keeper');
}

const { get, statusOf, countPods, jobRow, pass, patch, endPod, removePod } = clusterSteps(
  () => cluster,
);
const searchPods = () => countPods('data/search');

/** Changes that follow from time, from the stand-ins of this cluster, or from fields of later versions. */
const EXPECTED_CHANGES: readonly RegExp[] = [
  /: status\.\S+: nothing became /,
  // It waits as before. The reason is now that its 64 CPUs exceed the limit of its namespace's role.
  /^ServiceJob giant: status\.(conditions\.(Ready|Reconciling)|pending\.(summary|heldBack|position))/,
  // The Pod of an ended task is kept for its log.
  /^Pod ((extract|orders|report)-\S+|pages-pysl4-0-0): metadata\.(finalizers: \S+ became nothing|labels\.mezzo\.dev\/kept: nothing became "0")$/,
  ...WITHOUT_MEZZOS_PODS,
  STAGE_BECOMES_MANAGED,
  // A job whose victim is stopping gets no advice to raise its Quota.
  /^ServiceJob rush: status\.\S+: "(.*); raise the Quota or stop other work of the role(.*)" became "\1\2"$/,
  // Work beyond its role's share now says why it reclaims nothing.
  /^\w+ (embed|deployment-search-\w+): status\.\S+: "(.*)" became "\2; role [^;]* its share of cpus \(see mezzo role tree\); eviction rule \\"fair share\\" gives it no capacity"$/,
  // The same; the 160m that are accumulated for this job no longer count as lacking, and a counted
  // Pod is named.
  /^AdhocJob tuning: status\.\S+: "(.*)lacks 230m cpus\)(.*)" became "\1lacks 70m cpus\); on mezzo-node-1, 1 counted Pod [^;]*; Mezzo evicts no Pod that is only counted\2; role [^;]* its share of cpus \(see mezzo role tree\); eviction rule \\"fair share\\" gives it no capacity"$/,
  /^AdhocJob tuning: status\.pending\.heldBack\.1\.shortfall\.cpus: "230m" became "70m"$/,
  // The framework has subscribed again, and its role has no demand any more.
  /^Framework mezzo-1-0000: (status\.subscribedAt|spec\.suppressedRoles): /,
  /^Role (eng|eng-batch|research): status\.entitlement\./,
  /^Role legacy: status\.conditions\.UnlimitedProduction/,
  /^MaintenanceWindow \S+: status\.agents\.\d\.(tasksLeft|answers): /,
];

describe('six minutes after the upgrade', () => {
  beforeAll(async () => {
    await start();
    await cluster.clock.advance(LONGER_THAN_ANY_TIMEOUT_MS);
  });
  afterAll(() => cluster.stop());

  test('1 to 10: every stored object is unchanged, including its records', () => {
    expect(cluster.changesExcept(EXPECTED_CHANGES)).toEqual([]);
    expect(cluster.illegal).toEqual([]);
  });

  test('1, 7: no Pod, run, revision, PodSet, Service, claim or budget is created', () => {
    expect(cluster.created).toEqual([]);
    const kinds = [ADHOC_JOBS, CONTROLLER_REVISIONS, POD_SETS, SERVICES];
    expect(
      [...kinds, PERSISTENT_VOLUME_CLAIMS, DISRUPTION_BUDGETS].flatMap((ref) => cluster.added(ref)),
    ).toEqual([]);
  });

  test('2: checkout stays paused with its budget, and pages stays rolled back', () => {
    expect(statusOf(SERVICE_JOBS, 'shop/checkout')).toMatchObject({
      update: { state: 'ROLL_FORWARD_PAUSED', revision: 2, approval: '2/1', updatedInstances: 1 },
    });
    expect(cluster.versionsOf('checkout')).toEqual(['one', 'one', 'two']);
    expect(get(DISRUPTION_BUDGETS, 'shop/checkout-mezzo-sla')).toMatchObject({
      spec: { minAvailable: 2 },
    });
    expect(statusOf(SERVICE_JOBS, 'shop/pages')).toMatchObject({
      update: { state: 'ROLLED_BACK', revision: 2 },
    });
  });

  test('4: rush is still evicting slow, and filler and giant wait', () => {
    expect(statusOf(SERVICE_JOBS, 'default/rush')).toMatchObject({
      preemptions: [
        { id: 'rush-qsscg-0-0.1', phase: 'Evicting', graceDeadline: '2026-12-30T10:05:44Z' },
      ],
    });
    expect(statusOf(SERVICE_JOBS, 'default/urgent')).toMatchObject({
      preemptions: [{ id: 'urgent-q75kj-0-0.1', phase: 'Completed' }],
    });
    expect(statusOf(SERVICE_JOBS, 'default/filler')).toMatchObject({
      counts: { running: 2, pending: 1 },
    });
    expect(statusOf(SERVICE_JOBS, 'default/giant')).toMatchObject({
      role: 'shop',
      pending: { summary: expect.stringContaining('the limit of role `shop` is 1500m') },
      counts: { running: 0, pending: 1 },
    });
  });

  test('5: search and embed stay at 2 and 2, and keep their records', () => {
    const records = [{ id: 'embed-xsbbb-0-0.1' }, { id: 'embed-xsbbb-1-0.1' }];
    expect(searchPods()).toEqual({ running: 2, gated: 2 });
    expect(statusOf(POD_SETS, SEARCH)).toMatchObject({
      pending: { instances: 2, since: '2026-12-30T09:05:48Z' },
      preempted: records,
    });
    expect(statusOf(SERVICE_JOBS, 'default/embed')).toMatchObject({
      counts: { running: 2 },
      preemptions: records,
    });
  });

  test('6: tuning is still gathering, since the same time', () => {
    expect(statusOf(ADHOC_JOBS, 'default/tuning')).toMatchObject({
      gathering: { phase: 'Gathering', since: '2026-12-30T09:06:16Z' },
    });
  });

  test('5, 6, 9: tasks and guests are charged to the same roles, and r1 and r2 as revocable', () => {
    expect(['search', 'billing', 'ranks', 'training', 'r1', 'r2'].map(jobRow)).toMatchObject([
      { role: 'org/data', allocated: { cpus: 100 }, gated: { pods: 2 } },
      { role: 'legacy', allocated: { cpus: 1_100 } },
      { role: 'research', tasks: 2 },
      { role: 'research', tasks: 3 },
      { role: 'lend', revocable: { cpus: 100 } },
      { role: 'lend', revocable: { cpus: 100 } },
    ]);
  });
});

describe('after the upgrade', () => {
  beforeEach(start);
  afterEach(() => cluster.stop());

  const exited = (exitCode: number) => ({
    phase: exitCode === 0 ? 'Succeeded' : 'Failed',
    containerStatuses: [
      { name: 'task', ready: false, restartCount: 0, state: { terminated: { exitCode } } },
    ],
  });

  test('2: approving "2/1" completes the update of checkout', async () => {
    patch(SERVICE_JOBS, 'shop/checkout', { spec: { update: { approved: '2/1' } } });
    await pass(30);
    expect(cluster.versionsOf('checkout')).toEqual(['two', 'two', 'two']);
    expect(cluster.created).toHaveLength(2);
    expect(statusOf(SERVICE_JOBS, 'shop/checkout')).toMatchObject({
      update: { state: 'ROLLED_FORWARD' },
    });
  });

  test('2, 3: the next Pods keep the revision, claim, processes and agent', async () => {
    for (const pod of ['pages-pysl4-0-1', 'db-anqp5-0-0', 'site-1pxol-0-0', 'probe-il0cd-1-0'])
      endPod(`shop/${pod}`, { phase: 'Failed', reason: 'Evicted' });
    await pass(20);
    expect(cluster.created).toHaveLength(4);
    expect(get(PODS, 'shop/pages-pysl4-0-2').metadata.labels).toMatchObject({
      'mezzo.dev/template-hash': 'wamllgix2b',
    });
    expect((get(PODS, 'shop/db-anqp5-0-1') as Pod).spec.volumes).toContainEqual({
      name: 'data',
      persistentVolumeClaim: { claimName: 'data-db-0' },
    });
    expect(get(PODS, 'shop/site-1pxol-0-1').metadata.annotations).toMatchObject({
      'mezzo.dev/processes': 'fetch,serve,tidy',
    });
    const probes = cluster.podsOf('probe').filter(isRunning);
    expect(probes.map(({ spec }) => spec.nodeName ?? '').toSorted()).toEqual([
      'mezzo-node-1',
      'mezzo-node-2',
    ]);
  });

  test('4: when the Pod of slow is gone, rush gets the quota and slow waits', async () => {
    endPod('default/slow-94jem-0-0', exited(137));
    removePod('default/slow-94jem-0-0');
    await pass(20);
    expect(cluster.created).toEqual(['rush-qsscg-0-0']);
    expect(statusOf(SERVICE_JOBS, 'default/rush')).toMatchObject({
      preemptions: [{ id: 'rush-qsscg-0-0.1', phase: 'Completed' }],
    });
    expect(statusOf(SERVICE_JOBS, 'default/slow')).toMatchObject({
      counts: { running: 0, pending: 1 },
    });
  });

  test('5: the gated Pods of search wait for the limit of org, and are released at 400m', async () => {
    // The room that tuning accumulates would leave enough for one Pod only.
    cluster.api.delete(ADHOC_JOBS, keyOf('default/tuning'));
    await pass(10);
    expect(searchPods()).toEqual({ running: 2, gated: 2 });
    patch(QUOTAS, 'org', { spec: { limits: { cpus: '400m' } } });
    await pass(15);
    expect(searchPods()).toEqual({ running: 4, gated: 0 });
    expect(statusOf(POD_SETS, SEARCH)).toMatchObject({ preempted: [{ number: 1 }, { number: 2 }] });
  });

  test('5: released Pods keep their role when their namespace gets another', async () => {
    patch(NAMESPACES, 'sim', { metadata: { annotations: { 'mezzo.dev/role': 'legacy' } } });
    await pass(15);
    expect(statusOf(ROLES, 'research')).toMatchObject({ allocated: { cpus: '100m' } });
    expect(statusOf(ROLES, 'legacy')).toMatchObject({ allocated: { cpus: '1100m' } });
  });

  test('5: billing is not evicted for a production job that needs its room', async () => {
    const before = get(PODS, BILLING);
    const job = {
      apiVersion: API_VERSION,
      kind: SERVICE_JOBS.kind,
      metadata: keyOf('legacy/large'),
      spec: {
        role: 'legacy',
        tier: 'production',
        priority: 100,
        constraints: [{ attribute: 'hostname', operator: 'In', values: ['mezzo-node-1'] }],
        template: { image: 'busybox:1.36', resources: { cpus: '600m', mem: '16Mi' } },
      },
    };
    cluster.api.create(SERVICE_JOBS, job);
    await pass(15);
    expect(get(PODS, BILLING)).toEqual(before);
    expect(statusOf(SERVICE_JOBS, 'legacy/large')).toMatchObject({ counts: { pending: 1 } });
  });

  test('6: tuning starts with 3 Pods once there is room', async () => {
    removePod(BILLING);
    await pass(15);
    expect(cluster.createdFor('tuning')).toHaveLength(3);
  });

  test('7: publish runs once when stock has succeeded', async () => {
    endPod('default/stock-29977027-a4qhe-0-0', exited(0));
    await pass(30);
    expect(cluster.added(ADHOC_JOBS)).toEqual(['publish-29977027']);
    expect(cluster.created).toEqual([expect.stringMatching(/^publish-29977027-/)]);
    expect(statusOf(ADHOC_JOBS, 'default/publish-29977027')).toMatchObject({ result: 'Succeeded' });
  });

  test('7: marking schema as succeeded runs seed', async () => {
    await runCommand(cluster, 'job retry schema -n shop --mark-succeeded'.split(' '));
    await pass(15);
    expect(cluster.created).toEqual([expect.stringMatching(/^seed-/)]);
    expect(statusOf(ADHOC_JOBS, 'shop/seed')).toMatchObject({ result: 'Succeeded' });
  });

  test('10: two frameworks subscribe with their ids, and the completed one cannot', async () => {
    const capabilities = [{ type: 'MULTI_ROLE' }, { type: 'RESERVATION_REFINEMENT' }];
    const info = { name: 'persistent-counter', roles: ['eng/batch'], capabilities };
    const counter = await cluster.subscribe(resubscription('mezzo-2-0000', info), PLATFORM);
    const hello = await cluster.subscribe(
      resubscription('mezzo-2-0001', { name: 'hello' }),
      PLATFORM,
    );
    await pass(15);
    expect(statusOf(FRAMEWORKS, 'default/mezzo-1-0000')).toMatchObject({
      connected: true,
      tasks: { TASK_RUNNING: 2 },
    });
    expect(statusOf(FRAMEWORKS, 'default/mezzo-2-0001')).toMatchObject({ completed: true });
    expect(await eventsIn(keeper)).toContain('"framework_id":{"value":"mezzo-1-0000"}');
    const events = await eventsIn(counter);
    expect(events).toContain('"framework_id":{"value":"mezzo-2-0000"}');
    expect(events).toContain('"persistence":{"id":"counter"');
    expect(await eventsIn(hello)).toContain('Framework has been removed');
  });
});

test('8: stage-one keeps its parameter until it expires, and shared stays', async () => {
  const expiresMs = Date.parse('2027-01-02T09:05:47Z');
  const later = await openShortlyBefore('8c42a8d9', expiresMs);
  const { api, clock } = later;
  const namesOf = (ref: ResourceRef) => [...api.all(ref)].map(({ metadata }) => metadata.name);

  expect(namesOf(STAGES)).toEqual(['shared', 'stage-one']);
  expect(api.get(CONFIG_MAPS, keyOf('stage-one/mezzo-stage'))).toMatchObject({
    data: { CURRENCY: 'francs' },
  });
  await clock.advance(10_000);
  expect(namesOf(STAGES)).toEqual(['shared']);
  expect(namesOf(NAMESPACES)).not.toContain('stage-one');
  expect(namesOf(NAMESPACES)).toContain('shared');
  await later.stop();
});
