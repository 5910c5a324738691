import { beforeEach, expect, test } from '@jest/globals';
import { ADMISSION_GATE } from '../../../../common/model/guest.ts';
import { keyOf } from '../../../../common/model/keys.ts';
import { LABEL } from '../../../../common/model/labels.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { FEED_COLUMNS, type FeedTable } from '../../../../common/schema/http/feed.ts';
import { NAMESPACES, NODES, PODS } from '../../../../common/schema/kubeKinds.ts';
import {
  ADHOC_JOBS,
  CRON_JOBS,
  POD_SETS,
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
} from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import {
  ended,
  nodeOf,
  OperatorWorld,
  RUNNING,
  taskPod,
} from '../../../../test/support/operatorWorld.ts';
import { namespaceIn, ownedPod } from '../../../../test/support/ownedPod.ts';
import { DEFAULT_CONFIG } from '../../manager/operatorConfig.ts';
import { REVOCABLE_CPU } from '../../tasks/taskView.ts';
import type { FeedRun } from './feedRun.ts';

const TASK = { name: 'shop-0-0', namespace: 'apps' };
const LONG_REASON = `${'no node fits; '.repeat(30)}the role has its share`;
const HELD = { cpus: 1000, mem: 64 * 2 ** 20 };
/** The allocation loop runs at least this often. */
const LOOP_MS = 7_000;

let clock: FakeClock;
let all: OperatorWorld;
let operator: ControllersByHand;

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  operator = new ControllersByHand(all, clock);
  all.make(ROLES, 'eng', { path: 'eng', weight: 2 });
  all.node('node-1', { cpu: '4', memory: '4Gi', pods: '10' });
});

/** Returns a row as an object keyed by column name. */
function rowOf({ tables }: FeedRun, table: FeedTable, key: string): object | undefined {
  const text = tables.row(table, key)?.text;
  if (text === undefined) return undefined;
  const values = JSON.parse(text) as readonly unknown[];
  return Object.fromEntries(FEED_COLUMNS[table].map((column, index) => [column, values[index]]));
}

async function follow(): Promise<{ readonly run: FeedRun; readonly heard: number[] }> {
  const heard: number[] = [];
  const { run } = operator.set.feed.follow(({ size }) => heard.push(size));
  await clock.advance(LOOP_MS);
  await run.ready;
  return { run, heard };
}

test('a task has its own row and is included in the totals of its agent, job, role and parent roles', async () => {
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  all.make(SERVICE_JOBS, 'shop', { role: 'eng/web', instances: 1, template });
  all.pod(taskPod({ role: 'eng/web', status: RUNNING, metadata: { finalizers: [] } }));
  const { run } = await follow();
  expect(rowOf(run, 'tasks', 'apps/shop-0-0')).toMatchObject({
    state: 'RUNNING',
    job: 'ServiceJob/apps/shop',
    agent: 'node-1',
    resources: HELD,
  });
  const sums = { tasks: 1, allocated: HELD, used: null };
  expect(rowOf(run, 'agents', 'node-1')).toMatchObject({ ...sums, closed: null });
  expect(rowOf(run, 'jobs', 'ServiceJob/apps/shop')).toMatchObject(sums);
  expect(rowOf(run, 'roles', 'eng')).toMatchObject({ ...sums, weight: 2 });
  expect(rowOf(run, 'roles', 'eng/web')).toMatchObject({ ...sums, weight: 1 });
  expect(rowOf(run, 'frameworks', 'mezzo-jobs')).toMatchObject(sums);

  all.report(TASK.name, ended(3));
  await clock.advance(LOOP_MS);
  expect(rowOf(run, 'tasks', 'apps/shop-0-0')).toMatchObject({ state: 'FAILED' });
  expect(rowOf(run, 'agents', 'node-1')).toHaveProperty('allocated', {});
  expect(rowOf(run, 'jobs', 'ServiceJob/apps/shop')).toHaveProperty('allocated', {});
  expect(rowOf(run, 'roles', 'eng')).toHaveProperty('allocated', {});
  expect(rowOf(run, 'roles', 'eng/web')).toBeUndefined();

  all.api.delete(PODS, TASK, { gracePeriodSeconds: 0 });
  all.api.delete(SERVICE_JOBS, { name: 'shop', namespace: 'apps' });
  await clock.advance(LOOP_MS);
  expect(rowOf(run, 'tasks', 'apps/shop-0-0')).toBeUndefined();
  expect(rowOf(run, 'jobs', 'ServiceJob/apps/shop')).toBeUndefined();
});

test("an agent's row tells the use of its borrowers apart from that of the owners", async () => {
  const owner = all.pod(taskPod({ status: RUNNING }));
  const { run } = await follow();
  expect(rowOf(run, 'agents', 'node-1')).toHaveProperty('borrowers', null);

  const pod = taskPod({ job: 'spare', tier: 'revocable', status: RUNNING });
  const requests = { cpu: '0', [REVOCABLE_CPU]: '500' };
  const containers = [{ name: 'task', image: 'app:1', resources: { requests } }];
  const borrower = all.pod({ ...pod, spec: { ...pod.spec, containers } });
  await clock.advance(LOOP_MS);
  expect(rowOf(run, 'agents', 'node-1')).toHaveProperty('borrowers', { unmeasured: { cpus: 500 } });

  operator.usage.report('node-1', [
    { uid: owner.metadata.uid ?? '', cpuMillis: 128, memoryBytes: 0 },
    { uid: borrower.metadata.uid ?? '', cpuMillis: 384, memoryBytes: 0 },
  ]);
  await clock.advance(LOOP_MS);
  expect(rowOf(run, 'agents', 'node-1')).toMatchObject({
    used: { cpus: 512 },
    revocable: { cpus: 500 },
    borrowers: { used: { cpus: 384 } },
  });
});

test('the fair share is the entitlement and not the weight, also without a Role object', async () => {
  all.pod(taskPod({ role: 'eng', status: RUNNING }));
  for (const job of ['a', 'b']) all.pod(taskPod({ job, role: 'ops', status: RUNNING }));
  const { run } = await follow();
  expect(rowOf(run, 'roles', 'eng')).toMatchObject({ shares: { held: 0.25, entitled: 0.25 } });
  expect(rowOf(run, 'roles', 'ops')).toMatchObject({ shares: { held: 0.5, entitled: 0.5 } });
});

test('a role says whether reclaim is on at it or above it', async () => {
  all.make(ROLES, 'org', { path: 'org', sharing: { reclaim: 'FairShare' } });
  all.make(ROLES, 'train', { path: 'org/ml/train' });
  const { run } = await follow();
  for (const [role, reclaims] of Object.entries({ eng: false, org: true, 'org/ml/train': true }))
    expect(rowOf(run, 'roles', role)).toMatchObject({ reclaims });
});

test("a role has no headroom once a sibling has used up their parent's limit", async () => {
  all.make(ROLES, 'web', { path: 'eng/web' });
  all.make(QUOTAS, 'eng', { role: 'eng', limits: { cpus: '2', gpus: '0' } });
  all.make(QUOTAS, 'web', { role: 'eng/web', limits: { cpus: '1' } });
  for (const name of ['eng', 'web']) await operator.reconcile('quota', name);
  const { run } = await follow();
  const [own, none] = [
    { amount: 1000, role: 'eng/web' },
    { amount: 0, role: 'eng' },
  ];
  expect(rowOf(run, 'roles', 'eng/web')).toHaveProperty('bounds', {
    cpus: { limit: own, headroom: own },
    gpus: { limit: none, headroom: none },
  });
  for (const job of ['a', 'b']) all.pod(taskPod({ job, role: 'eng/db', status: RUNNING }));
  await clock.advance(2 * LOOP_MS);
  expect(rowOf(run, 'roles', 'eng/web')).toHaveProperty('bounds.cpus', {
    limit: own,
    headroom: none,
  });
  expect(rowOf(run, 'roles', 'eng')).toHaveProperty('overCommitted', null);

  all.pod(taskPod({ job: 'c', role: 'eng/db', status: RUNNING }));
  await clock.advance(LOOP_MS);
  await operator.reconcile('quota', 'eng');
  await clock.advance(LOOP_MS);
  expect(rowOf(run, 'roles', 'eng')).toHaveProperty('overCommitted', expect.stringMatching(/cpus/));
});

test('an offer has a row until it is accepted or declined', async () => {
  const offer = await operator.hoard(clock, 'eng');
  const { run } = await follow();
  const offered = { cpus: 4000, mem: 4 * 2 ** 30 };
  expect(rowOf(run, 'offers', offer.id)).toMatchObject({ agent: 'node-1', resources: offered });
  expect(rowOf(run, 'agents', 'node-1')).toMatchObject({ offered });
  expect(rowOf(run, 'roles', 'eng')).toMatchObject({ offered, tasks: 0 });
  operator.set.scheduling.decline(offer.framework, [offer.id], 600_000);
  await clock.advance(LOOP_MS);
  expect(rowOf(run, 'offers', offer.id)).toBeUndefined();
  expect(rowOf(run, 'agents', 'node-1')).toHaveProperty('offered', {});
  expect(rowOf(run, 'roles', 'eng')).toHaveProperty('offered', {});
});

test('the row of an unreachable agent shows when its tasks will be replaced', async () => {
  const sinceMs = clock.nowMs() - 60_000;
  const silent = { type: 'Ready', status: 'Unknown', lastTransitionTime: isoTime(sinceMs) };
  all.api.create(NODES, nodeOf('node-2', {}, { status: { conditions: [silent] } }));
  const { run } = await follow();
  const lostAt = sinceMs + DEFAULT_CONFIG.lostAfterMs;
  expect(rowOf(run, 'agents', 'node-2')).toMatchObject({ closed: 'NodeNotReady', lostAt });
  expect(rowOf(run, 'agents', 'node-1')).toHaveProperty('lostAt', null);
});

test('a change that affects no row is not published', async () => {
  all.pod(taskPod({ role: 'eng', status: RUNNING }));
  const { heard } = await follow();
  heard.length = 0;
  all.api.patch(PODS, TASK, 'merge', { metadata: { annotations: { note: 'seen' } } });
  await clock.advance(LOOP_MS);
  expect(heard).toEqual([]);
  all.report(TASK.name, ended(0));
  await clock.advance(LOOP_MS);
  expect(heard).not.toEqual([]);
});

test('a cron job shows when it runs next', async () => {
  all.make(CRON_JOBS, 'tick', {
    schedule: '0 * * * *',
    suspend: true,
    jobTemplate: { spec: { role: 'eng', template: { image: 'app:1', resources: { cpus: '1' } } } },
  });
  const { run } = await follow();
  const expected = { role: 'eng', tier: 'preemptible', paused: true, next: null };
  expect(rowOf(run, 'jobs', 'CronJob/apps/tick')).toMatchObject(expected);
});

test('the row of a cron job changes when its run begins to wait', async () => {
  const spec = { role: 'eng', template: { image: 'app:1', resources: { cpus: '9' } } };
  all.make(CRON_JOBS, 'tick', { schedule: '0 * * * *', jobTemplate: { spec } });
  const { run } = await follow();
  const metadata = { name: 'tick-7', namespace: 'apps', labels: { [LABEL.cronJob]: 'tick' } };
  const made = all.api.create(ADHOC_JOBS, { ...all.make(ADHOC_JOBS, 'other', spec), metadata });
  const said = { type: 'Succeeded', status: 'Unknown', reason: 'Pending', message: 'full' };
  const conditions = [{ ...said, lastTransitionTime: isoTime(clock.nowMs()) }];
  const status = { counts: { pending: 1 }, conditions };
  all.api.update(ADHOC_JOBS, { ...made, status } as typeof made, { subresource: 'status' });
  await clock.advance(LOOP_MS);
  expect(rowOf(run, 'jobs', 'CronJob/apps/tick')).toMatchObject({
    counts: { waiting: 1 },
    why: 'run tick-7: full',
  });
});

test('the feed keeps running for two minutes without a reader, then stops', async () => {
  const { feed } = operator.set;
  const first = feed.follow(() => undefined);
  await clock.advance(2_000);
  first.stop();
  await clock.advance(110_000);
  const second = feed.follow(() => undefined);
  expect(second.run).toBe(first.run);
  second.stop();
  await clock.advance(121_000);
  expect(feed.follow(() => undefined).run.id).not.toBe(first.run.id);
});

test('the row of an owner follows its Pods, and is guarded as they are', async () => {
  const [web, role] = ['Deployment/apps/web', 'eng'];
  all.api.create(NAMESPACES, namespaceIn(role));
  all.pod(ownedPod('web-a'));
  all.pod(ownedPod('db-0', { owner: 'StatefulSet/db', gates: [] }));
  const { run } = await follow();
  expect(rowOf(run, 'jobs', web)).toMatchObject({
    role,
    allocated: { cpus: 1000 },
    guests: { isAdmitted: false },
  });
  expect(rowOf(run, 'jobs', 'StatefulSet/apps/db')).toMatchObject({ counts: { unscheduled: 1 } });
  expect(run.tables.row('jobs', web)?.access).toEqual({ ref: PODS, namespace: 'apps' });
  expect(rowOf(run, 'tasks', 'apps/web-a')).toMatchObject({ job: web, instance: null });
  expect(rowOf(run, 'agents', 'node-1')).toMatchObject({ tasks: 1, guests: 1 });

  all.pod(ownedPod('web-b', { gates: [ADMISSION_GATE], requests: { cpu: '9' } }));
  await clock.advance(LOOP_MS);
  const { set = '', owner } = all.world.pods.get({ namespace: 'apps', name: 'web-b' })?.guest ?? {};
  const made = all.make(POD_SETS, set, { owner, role, tier: 'preemptible', priority: 0 });
  const status = { pending: { instances: 1, summary: LONG_REASON } };
  all.api.patch(POD_SETS, keyOf(made), 'merge', { status }, { subresource: 'status' });
  await clock.advance(1_000);
  expect(rowOf(run, 'jobs', web)).toMatchObject({
    counts: { running: 1, pending: 1, desired: 2 },
    why: LONG_REASON,
    guests: { sets: [set] },
  });

  all.api.patch(NAMESPACES, { name: 'apps' }, 'merge', { metadata: { annotations: null } });
  await clock.advance(LOOP_MS);
  expect(rowOf(run, 'jobs', 'StatefulSet/apps/db')).toBeUndefined();
  expect(rowOf(run, 'jobs', web)).toMatchObject({ tasks: 0, counts: { desired: 1 } });
});

test('the row of an owner says from when its rollout counts as stuck', async () => {
  all.api.create(NAMESPACES, namespaceIn('eng', { admits: true }));
  all.pod(ownedPod('web-a'));
  all.pod(ownedPod('web-b', { gates: [ADMISSION_GATE] }));
  const { run } = await follow();
  const row = () => rowOf(run, 'jobs', 'Deployment/apps/web');
  expect(row()).not.toHaveProperty('guests.rollout');
  const labels = { 'pod-template-hash': 'new' };
  const { metadata } = all.pod(
    ownedPod('web-c', { owner: 'ReplicaSet/web-new', labels, gates: [ADMISSION_GATE] }),
  );
  await clock.advance(LOOP_MS);
  expect(row()).toHaveProperty('guests.rollout', {
    stuckAt: Date.parse(metadata.creationTimestamp ?? '') + 120_000,
  });
});

test('the usage and the sizing of an owner follow the reports, although no Pod changes', async () => {
  all.api.create(NAMESPACES, namespaceIn('eng'));
  const { uid = '' } = all.pod(ownedPod('web-a')).metadata;
  const { run } = await follow();
  const pods = [{ uid, cpuMillis: 512, memoryBytes: 0 }];
  operator.set.viewInput().usage.report('node-1', pods);
  operator.set.sizing.observe('node-1', pods);
  await clock.advance(LOOP_MS);
  expect(rowOf(run, 'jobs', 'Deployment/apps/web')).toMatchObject({
    used: { cpus: 512 },
    guests: { sizing: { requested: { cpus: '1' } } },
  });
});
