import { expect, test } from '@jest/globals';
import { BATCH_JOBS, DEPLOYMENTS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { POD_SETS, type PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { JOB_SET } from '../../../operator/src/tasks/gangKinds/jobSet.ts';
import { Deployment } from '../guests/controllers.ts';
import { JobSet } from '../training/gangOwners.ts';
import { IN_ONE_RACK, kueue, QueueWorld, racksOf, termsOf } from './queueWorld.ts';

const LOW = kueue({ 'priority-class': 'low' });
const HIGH = kueue({ 'priority-class': 'high' });
const FAST_AND_HIGH = { ...HIGH, ...kueue({ 'queue-name': 'fast' }) };

const uidsOf = (pods: readonly Pod[]) => pods.map(({ metadata }) => metadata.uid);
const prioritiesIn = ({ api }: QueueWorld) =>
  ([...api.all(POD_SETS)] as PodSetObject[]).map(({ spec }) => spec.priority);

test.each([
  ['Job', {}],
  ['gang', IN_ONE_RACK],
])('a waiting %s that gets a higher class overtakes an older one', async (_what, template) => {
  const world = await QueueWorld.open();
  await world.limit(2);
  const blocker = world.submit('blocker', { pods: 2, template: { tier: 'production' } });
  await world.pass(3);
  const older = world.submit('older', { pods: 2, labels: LOW, template });
  await world.pass(3);
  const urgent = world.submit('urgent', { pods: 2, labels: LOW, template });
  await world.pass(5);
  world.relabel('urgent', { labels: HIGH });
  await world.until(() => prioritiesIn(world).includes(1000), 3);
  blocker.remove();
  await world.until(() => urgent.running.length === 2, 20);
  expect([urgent.running.map(termsOf), older.running]).toEqual([['batch 1000', 'batch 1000'], []]);
});

test('the waiting Pod of a Deployment follows its new queue, and the running one stays', async () => {
  const world = await QueueWorld.open();
  await world.limit(1);
  const labels = kueue({ 'queue-name': 'main' });
  world.api.create(DEPLOYMENTS, { metadata: { namespace: 'batch', name: 'shop', labels } });
  const shop = world.run(Deployment, 'batch/shop', 2);
  await world.pass(5);
  world.relabel('shop', { labels: FAST_AND_HIGH }, DEPLOYMENTS);
  await world.until(() => shop.running.length === 2, 5);
  expect(shop.running.map(termsOf).sort()).toEqual(['batch 0', 'web 1000']);
});

test('a relabelled gang keeps its terms, also for a late member and under a new leader', async () => {
  const world = await QueueWorld.open();
  const job = world.submit('ring', { pods: 3, labels: LOW, template: IN_ONE_RACK });
  await world.until(() => job.running.length === 3);
  const [lost, ...kept] = job.running as [Pod, ...Pod[]];
  world.relabel('ring', { labels: FAST_AND_HIGH });
  world.replaceLeader();
  await world.pass(30);
  job.deletePod(lost);
  await world.pass(100);
  expect(job.running.map(termsOf)).toEqual(['batch 10', 'batch 10', 'batch 10']);
  expect([racksOf(job.running), uidsOf(job.running.slice(0, 2))]).toEqual(['b', uidsOf(kept)]);
});

test('the late member of a relabelled JobSet joins the members that run', async () => {
  const world = await QueueWorld.open(['JobSet']);
  const set = await world.launch(JobSet, 'batch/set', 3);
  world.relabel('set', { labels: FAST_AND_HIGH }, JOB_SET.ref);
  set.deletePod(set.running[0] as Pod);
  await world.pass(20);
  expect(set.running.map(termsOf)).toEqual(['batch 0', 'batch 0', 'batch 0']);
});

test('a higher minimum evicts no member of a Job that started with fewer', async () => {
  const world = await QueueWorld.open();
  await world.limit(2);
  const job = world.submit('sum', { pods: 4, annotations: kueue({ 'job-min-parallelism': '2' }) });
  await world.until(() => job.running.length === 2);
  const before = uidsOf(job.running);
  world.relabel('sum', { annotations: kueue({ 'job-min-parallelism': '4' }) });
  world.replaceLeader();
  await world.pass(150);
  expect(uidsOf(job.running)).toEqual(before);
});

test('a new limit on run time stops no Pod that was admitted without one', async () => {
  const world = await QueueWorld.open();
  const job = world.submit('sum');
  await world.until(() => job.running.length === 1);
  world.relabel('sum', { labels: kueue({ 'max-exec-time-seconds': '5' }) });
  world.replaceLeader();
  await world.pass(90);
  expect(JSON.stringify(world.get(BATCH_JOBS, 'batch/sum'))).not.toContain('RanTooLong');
});

test('a Job that began Pod by Pod, as before an upgrade, keeps its Pods and starts the others', async () => {
  const world = await QueueWorld.open();
  // Without queues, the Pods are admitted as 0.5.0 did it: alone, and without the new records.
  world.annotate({ queues: null, 'priority-classes': null });
  await world.limit(2);
  const template = { ...IN_ONE_RACK, runSeconds: 180 };
  const job = world.submit('old', { pods: 4, completions: 8, template });
  await world.until(() => job.running.length === 2);
  const before = job.running;
  world.leader.clock.kill();
  world.annotate({ queues: 'main=batch' });
  world.startOperator();
  await world.pass(120);
  expect(job.running).toEqual(before);
  const says = expect.stringContaining('may start in several domains');
  expect(await world.reports('old')).toEqual({ event: says, status: says, doctor: says });
  // Both running Pods end while no other may start. Four would never fit in one rack.
  await world.limit(0);
  await world.until(() => job.succeeded === 2, 100);
  await world.pass(5);
  await world.limit(4);
  await world.until(() => job.running.length === 4);
});

test('the Pods of a Job with more completions than parallelism always share a rack', async () => {
  const world = await QueueWorld.open();
  const template = { ...IN_ONE_RACK, runSeconds: 20 };
  const job = world.submit('waves', { pods: 3, completions: 11, template });
  const seen = new Set<string>();
  await world.until(() => {
    seen.add(racksOf(job.running));
    return job.succeeded === 11;
  }, 300);
  expect(seen).not.toContain('ab');
});

test('a Pod with its own queue starts in the end if its Job cannot be read', async () => {
  const world = await QueueWorld.open();
  world.annotate({ 'priority-classes': null });
  world.network.faultOf = (call) => (call.startsWith('get jobs') ? 'forbidden' : undefined);
  const job = world.submit('sum', { template: { labels: kueue({ 'queue-name': 'main' }) } });
  await world.until(() => job.running.length === 1, 180);
});

test('a Job that gets a higher class does not preempt its own running Pods', async () => {
  const world = await QueueWorld.open();
  const job = world.submit('wide', { pods: 7, labels: LOW });
  await world.until(() => job.running.length === 5);
  const before = uidsOf(job.running);
  world.relabel('wide', { labels: HIGH });
  await world.pass(30);
  expect([prioritiesIn(world).includes(1000), uidsOf(job.running)]).toEqual([true, before]);
});
