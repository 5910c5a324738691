import { expect, test } from '@jest/globals';
import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { BATCH_JOBS, DEPLOYMENTS } from '../../../common/schema/kubeKinds.ts';
import { KUEUE_RULES, type KueueRuleName } from '../../../common/schema/kueue/kueueRules.ts';
import { UNREAD_KINDS } from '../../../common/schema/queuedKinds.ts';
import { JOB_SET } from '../../../operator/src/tasks/gangKinds/jobSet.ts';
import { BatchJob } from '../guests/controllers.ts';
import { inKueueGroup, JobSet } from '../training/gangOwners.ts';
import { IN_ONE_RACK, type JobFile, kueue, QueueWorld, racksOf, termsOf } from './queueWorld.ts';

type Case = (world: QueueWorld, name: string) => Promise<void>;

const NO_REPORT = { event: undefined, status: undefined, doctor: undefined };

const runs = (world: QueueWorld, job: BatchJob, pods: number) =>
  world.until(() => job.running.length === pods, 20);

/** All three places report the Job while it waits, and the report does not keep it from running. */
async function expectReport(world: QueueWorld, file: JobFile, text: string): Promise<void> {
  await world.limit(0);
  const job = world.submit('reported', file);
  await world.pass(5);
  const says = expect.stringContaining(text);
  expect(await world.reports('reported')).toEqual({ event: says, status: says, doctor: says });
  await world.limit(100);
  await runs(world, job, file.pods ?? 1);
}

/** Runs a Job about which nothing is reported, checks it, and removes it. */
async function expectHonoured(
  world: QueueWorld,
  file: JobFile,
  check: (job: BatchJob) => Promise<void>,
): Promise<void> {
  const job = world.submit('honoured', file);
  await world.pass(8);
  expect(await world.reports('honoured')).toEqual(NO_REPORT);
  await check(job);
  job.remove();
  await world.pass(5);
}

const onObject: Case = (world, name) =>
  expectReport(world, { annotations: kueue({ [name]: '1' }) }, `/${name} (`);
const inTemplate: Case = (world, name) =>
  expectReport(world, { template: { annotations: kueue({ [name]: '1' }) } }, `/${name} (`);

/** Of three Pods, none starts under a limit of two, and all under a limit of three. */
const startsWhole = (world: QueueWorld) => async (job: BatchJob) => {
  expect(job.running).toEqual([]);
  await world.limit(3);
  await runs(world, job, 3);
};

const startsIn = (racks: string, pods: number) => async (job: BatchJob) => {
  expect([racksOf(job.running), job.running.length]).toEqual([racks, pods]);
};

const inGroup = (more: Record<string, string> = {}) => {
  const { labels, annotations } = inKueueGroup('ring', 3);
  return { labels, annotations: { ...annotations, ...kueue(more) } };
};

const CASES: Record<KueueRuleName, Case> = {
  async 'queue-name'(world) {
    const labels = kueue({ 'queue-name': 'fast' });
    await expectHonoured(world, { labels }, async (job) => {
      expect(job.running.map(termsOf)).toEqual(['web 0']);
    });
    const template = { labels: kueue({ 'queue-name': 'main' }) };
    await expectReport(world, { labels, template }, 'the Pod template says `main`');
  },
  async 'priority-class'(world) {
    const labels = kueue({ 'priority-class': 'high' });
    await expectHonoured(world, { labels }, async (job) => {
      expect(job.running.map(termsOf)).toEqual(['batch 1000']);
    });
    world.annotate({ 'priority-classes': null });
    await expectReport(world, { labels }, 'no annotation mezzo.dev/priority-classes');
  },
  async 'max-exec-time-seconds'(world) {
    const labels = kueue({ 'max-exec-time-seconds': '20' });
    await expectHonoured(world, { labels }, async () => {
      const hasFailed = () =>
        JSON.stringify(world.get(BATCH_JOBS, 'batch/honoured')).includes('RanTooLong');
      expect(hasFailed()).toBe(false);
      await world.until(hasFailed, 20);
    });
    await expectReport(world, { template: { labels } }, 'move it from the Pod template to the Job');
  },
  async 'job-min-parallelism'(world) {
    await world.limit(2);
    const annotations = kueue({ 'job-min-parallelism': '3' });
    await expectHonoured(world, { pods: 5, annotations }, startsWhole(world));
    await expectReport(world, { template: { annotations } }, 'an annotation of the object');
  },
  async 'podset-required-topology'(world) {
    await expectHonoured(world, { pods: 4, template: IN_ONE_RACK }, async (job) => {
      expect(job.running).toEqual([]);
      expect(world.events(job.pods[0])).toMatch(/GangTooLarge: Job honoured/);
      job.scale(3);
      await world.until(() => job.running.length === 3, 40);
      expect(racksOf(job.running)).toBe('b');
    });
    await expectReport(world, IN_ONE_RACK, 'it must be in the Pod template');
  },
  async 'podset-preferred-topology'(world) {
    const template = { annotations: kueue({ 'podset-preferred-topology': 'rack' }) };
    const annotations = kueue({ 'job-min-parallelism': '3' });
    await expectHonoured(world, { pods: 3, annotations, template }, startsIn('b', 3));
    await expectReport(world, { pods: 2, template }, 'may start in several domains');
  },
  'podset-unconstrained-topology'(world) {
    const template = { annotations: kueue({ 'podset-unconstrained-topology': 'true' }) };
    const annotations = kueue({ 'job-min-parallelism': '5' });
    return expectHonoured(world, { pods: 5, annotations, template }, startsIn('ab', 5));
  },
  'podset-group-name'(world) {
    const annotations = { ...IN_ONE_RACK.annotations, ...kueue({ 'podset-group-name': 'all' }) };
    return expectHonoured(world, { pods: 3, template: { annotations } }, startsIn('b', 3));
  },
  async 'pod-group-name'(world) {
    await world.limit(2);
    const first = world.submit('first', { template: inGroup() });
    await expectHonoured(world, { pods: 2, template: inGroup() }, async (job) => {
      expect([...first.running, ...job.running]).toEqual([]);
      await world.limit(3);
      await world.until(() => first.running.length + job.running.length === 3);
    });
    const labels = kueue({ 'pod-group-name': 'other' });
    await expectReport(world, { template: { labels } }, 'a group needs both');
  },
  async 'pod-group-total-count'(world) {
    await world.limit(2);
    await expectHonoured(world, { pods: 3, template: inGroup() }, startsWhole(world));
    const { annotations } = inGroup();
    await expectReport(world, { template: { annotations } }, 'a group needs both');
  },
  'pod-group-fast-admission': (world) =>
    expectHonoured(
      world,
      { template: inGroup({ 'pod-group-fast-admission': 'true' }) },
      async (job) => {
        const rival = world.submit('rival', { pods: 4 });
        await world.pass(8);
        expect([job.running.length, rival.running.length]).toEqual([1, 2]);
      },
    ),
  'elastic-job': (world) =>
    expectHonoured(world, { annotations: kueue({ 'elastic-job': 'true' }) }, async (job) => {
      await world.limit(2);
      job.completions = 3;
      job.scale(3);
      await world.pass(70);
      expect([job.running.length, job.gated.length, job.created]).toEqual([2, 1, 3]);
    }),
  'admission-gated-by': onObject,
  'prebuilt-workload-name': onObject,
  'priority-boost': onObject,
  'retriable-in-group': inTemplate,
  'pod-group-serving': inTemplate,
  'job-completions-equal-parallelism': onObject,
  'safe-to-forcefully-delete': inTemplate,
  'podset-slice-required-topology': inTemplate,
  'podset-slice-required-topology-constraints': inTemplate,
  'podset-slice-size': inTemplate,
  'pod-group-pod-index': inTemplate,
  'pod-group-pod-index-label': inTemplate,
  'pod-index-offset': inTemplate,
  'multikueue-origin': onObject,
  'multikueue-origin-uid': onObject,
  'cluster-queue-name': inTemplate,
  'component-workload-index': onObject,
  'is-group-workload': onObject,
  'job-owner-gvk': onObject,
  'job-owner-name': onObject,
  'job-uid': onObject,
  'local-queue-name': inTemplate,
  managed: inTemplate,
  'pod-suspending-parent': inTemplate,
  podset: inTemplate,
  'role-hash': inTemplate,
  stopping: onObject,
  workload: inTemplate,
  'workload-slice-name': inTemplate,
  'workload-slice-replacement-for': onObject,
  'any key of provreq.kueue.x-k8s.io': (world) =>
    expectReport(
      world,
      { annotations: { 'provreq.kueue.x-k8s.io/maxRunDurationSeconds': '600' } },
      'no ProvisioningRequest',
    ),
  'any other key': (world) =>
    expectReport(world, { labels: kueue({ 'priority-clas': 'high' }) }, 'check its spelling'),
  async 'all-or-nothing admission'(world) {
    await world.limit(2);
    const template = { annotations: { 'mezzo.dev/gang-size': '1' } };
    await expectHonoured(world, { pods: 3, template }, (job) => runs(world, job, 2));
    await expectReport(world, { pods: 3 }, 'its 3 Pods start one by one');
    // A Job that is larger than its quota must not begin to wait for ever.
    await world.limit(4);
    await runs(world, world.submit('large', { pods: 10 }), 1);
  },
  async 'the default LocalQueue'(world) {
    const labels = kueue({ 'queue-name': null });
    world.annotate({ queues: 'default=web', role: 'web' });
    await expectHonoured(world, { labels }, async (job) => {
      expect(job.running.map(termsOf)).toEqual(['web 0']);
    });
    world.annotate({ role: 'batch' });
    await expectReport(world, { labels }, 'annotate the namespace with mezzo.dev/role=web');
  },
  'the default WorkloadPriorityClass'(world) {
    world.annotate({ 'priority-classes': 'default=5' });
    return expectReport(world, {}, 'set kueue.x-k8s.io/priority-class=default');
  },
  async 'priority from the PriorityClass'(world) {
    await world.limit(0);
    const older = world.submit('older');
    await world.pass(3);
    await expectHonoured(world, { template: { podSpec: { priority: 50 } } }, async (job) => {
      await world.limit(1);
      await runs(world, job, 1);
      expect(older.running).toEqual([]);
    });
  },
  async 'waiting without suspend'(world) {
    await world.limit(0);
    await expectHonoured(world, {}, async (job) => {
      expect(job.gated).toHaveLength(1);
      await world.limit(1);
      await runs(world, job, 1);
    });
  },
  async 'labels of other kinds'(world) {
    await world.limit(0);
    const operator = {
      'app.kubernetes.io/part-of': 'mezzo',
      'app.kubernetes.io/component': 'operator',
    };
    world.api.create(DEPLOYMENTS, {
      metadata: { namespace: 'web', name: 'operator', labels: operator },
      spec: { template: { spec: { containers: [{ args: ['--gangs-of', 'RayCluster'] }] } } },
    } as KubeObject);
    world.run(JobSet, 'batch/set', 1);
    await world.pass(5);
    world.relabel('set', { labels: kueue({ 'queue-name': 'fast' }) }, JOB_SET.ref);
    const says = expect.stringContaining('does not read the labels of the kind JobSet');
    expect(await world.reports('set-train-0')).toMatchObject({ event: says, status: says });
    expect(await world.reports('set', JOB_SET.ref)).toMatchObject({ doctor: says });
  },
};

test.each(Object.keys(KUEUE_RULES) as KueueRuleName[])('%s', async (name) => {
  expect(CASES[name]).toBeDefined();
  await CASES[name](await QueueWorld.open(), name);
});

test('the Job of an AppWrapper is told that the labels of the wrapper are not read', async () => {
  const world = await QueueWorld.open();
  const ref = UNREAD_KINDS.find(({ kind }) => kind === 'AppWrapper') as ResourceRef;
  world.api.register({ ref });
  const labels = kueue({ 'queue-name': 'fast' });
  const { uid = '' } = world.api.create(ref, {
    metadata: { namespace: 'batch', name: 'outer', labels },
  }).metadata;
  const apiVersion = `${ref.group}/${ref.version}`;
  const ownerReferences = [{ apiVersion, kind: ref.kind, name: 'outer', uid, controller: true }];
  world.api.create(BATCH_JOBS, {
    metadata: { namespace: 'batch', name: 'inner', ownerReferences },
  });
  await world.launch(BatchJob, 'batch/inner', 1);
  const says = expect.stringContaining('does not read the labels of the kind AppWrapper');
  expect(await world.reports('inner')).toMatchObject({ event: says });
  expect(await world.reports('outer', ref)).toMatchObject({ doctor: says });
});

test('a Job with every key at once gets one event that the API server accepts', async () => {
  const names = Object.entries(KUEUE_RULES).filter(
    ([name, { kind }]) => kind === 'reported' && !name.includes(' '),
  );
  const annotations = kueue(Object.fromEntries(names.map(([name]) => [name, '1'])));
  await expectReport(await QueueWorld.open(), { annotations }, 'docs/reference/kueue.md');
});
