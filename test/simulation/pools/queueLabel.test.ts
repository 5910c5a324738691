import { expect, test } from '@jest/globals';
import { BATCH_JOBS, DEPLOYMENTS, EVENTS, NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { QUOTAS } from '../../../common/schema/mezzoKinds.ts';
import { BatchJob } from '../guests/controllers.ts';
import type { GuestPlan } from '../guests/guestPlan.ts';
import { GuestWorld } from '../guests/guestWorld.ts';

const inQueue = (queue: string) => ({ labels: { 'kueue.x-k8s.io/queue-name': queue } });

const recordedAs = ({ metadata }: Pod): string | undefined =>
  (JSON.parse(metadata.annotations?.['mezzo.dev/admitted-as'] ?? '{}') as { role?: string }).role;

async function start(queues: string | null, mode: 'counted' | 'admitted' = 'admitted') {
  const roles = { web: {}, batch: {}, closed: { namespaces: ['closed'] } };
  const world = await GuestWorld.start({ nodes: [8], roles });
  world.namespace('team', '*', mode);
  const annotations = { 'mezzo.dev/queues': queues };
  world.api.patch(NAMESPACES, { name: 'team' }, 'merge', { metadata: { annotations } });
  return world;
}

function runJob(world: GuestWorld, name: string, queue: string, plan: GuestPlan = {}): BatchJob {
  world.api.create(BATCH_JOBS, { metadata: { name, namespace: 'team', ...inQueue(queue) } });
  return world.run(BatchJob, `team/${name}`, 1, plan);
}

test("the role comes from the Pod's setting, its queue, its owner's queue or its namespace", async () => {
  const world = await start('fast=web, slow=batch');
  const jobs = [
    runJob(world, 'own-role', 'fast', { role: 'batch', ...inQueue('fast') }),
    runJob(world, 'own-queue', 'fast', inQueue('slow')),
    runJob(world, 'fast', 'fast'),
    runJob(world, 'slow', 'slow'),
    world.run(BatchJob, 'team/no-queue', 1),
  ];
  await world.until(() => jobs.every(({ running }) => running.length === 1));
  const pods = jobs.flatMap(({ running }) => running);
  expect(pods.map(recordedAs)).toEqual(['batch', 'batch', 'web', 'batch', '*']);
  expect(pods.map((pod) => world.events(pod)).join()).not.toContain('queue-name');
});

test('a namespace without the annotation ignores the label, and no release waits for a read of the owner', async () => {
  const world = await start(null);
  const calls: string[] = [];
  world.network.faultOf = (call) => void calls.push(call);
  const jobs = [runJob(world, 'a', 'web'), runJob(world, 'b', 'web', inQueue('web'))];
  await world.until(() => jobs.every(({ running }) => running.length === 1));
  expect(world.pods.map(recordedAs)).toEqual(['*', '*']);
  for (const name of ['a', 'b']) {
    const reads = calls.flatMap((call, at) => (call === `get jobs ${name}` ? at : []));
    const admission = calls.lastIndexOf(`patch pods ${name}-0`);
    // The one read is for the Job's retries.
    expect([admission >= 0, ...reads.map((at) => at > admission)]).toEqual([true, true]);
  }
});

test('a Pod with a wrong queue waits, says why, and starts once that is corrected', async () => {
  const world = await start('fast=web,foreign=closed,early=later');
  const jobs = ['fsat', 'foreign', 'early'].map((queue) => runJob(world, queue, queue));
  await world.pass(5);
  expect(jobs.map(({ pods }) => world.events(pods[0]))).toEqual([
    expect.stringMatching(/QueueNotFound: .*`fsat` .* of Job fsat .* has fast, foreign, early/),
    expect.stringContaining('NamespaceNotAllowed'),
    expect.stringContaining('role `later` in mezzo.dev/queues of the namespace does not exist'),
  ]);
  const roles = () => jobs.flatMap(({ pods }) => pods.map(recordedAs));
  world.role('later');
  await world.pass(2);
  expect(roles()).toEqual([undefined, undefined, 'later']);
  const key = { name: 'fsat', namespace: 'team' };
  world.api.patch(BATCH_JOBS, key, 'merge', { metadata: inQueue('fast') });
  await world.pass(30);
  expect(roles()).toEqual(['web', undefined, 'later']);
});

test('a Pod stays gated while its owner cannot be read', async () => {
  const world = await start('fast=web');
  world.network.faultOf = (call) => (call.startsWith('get jobs') ? 'forbidden' : undefined);
  const job = runJob(world, 'a', 'fast');
  await world.untilEvent(() => job.pods[0], /waits until the operator has read the label/);
  world.network.faultOf = () => undefined;
  await world.until(() => job.running.length === 1, 40);
  expect(job.running.map(recordedAs)).toEqual(['web']);
});

test("a Pod that ran before counts in its queue's limit, also for a new leader", async () => {
  const world = await start('fast=web', 'counted');
  world.quota('web', { limits: { cpus: '1' } });
  const old = runJob(world, 'old', 'fast');
  await world.untilAllocated('web', 1);
  world.namespace('team', '*', 'admitted');
  const next = runJob(world, 'next', 'fast', inQueue('fast'));
  world.leader.clock.kill();
  world.network.webhook = { calls: /^get jobs/, delayMs: 20_000, fails: false };
  world.startOperator();
  await world.untilEvent(() => next.pods[0], /limit/, 60);
  expect([old.running.length, next.running.length]).toEqual([1, 0]);
});

test("a Deployment at its queue's limit keeps its quota in a rollout", async () => {
  const world = await start('fast=web');
  world.quota('web', { limits: { cpus: '2' } });
  world.api.create(DEPLOYMENTS, {
    metadata: { name: 'shop', namespace: 'team', ...inQueue('fast') },
  });
  const shop = await world.deploy('team/shop', 2);
  const rival = runJob(world, 'rival', 'fast');
  await world.pass(2);
  shop.rollOut();
  await world.until(() => shop.renewed.length === 2, 120);
  expect([shop.renewed.map(recordedAs), rival.running]).toEqual([['web', 'web'], []]);
});

function labelledJob(world: GuestWorld, name: string, key: string, value: string): BatchJob {
  const labels = { ...inQueue('fast').labels, [`kueue.x-k8s.io/${key}`]: value };
  world.api.create(BATCH_JOBS, { metadata: { name, namespace: 'team', labels } });
  return world.run(BatchJob, `team/${name}`, 1, inQueue('fast'));
}

test("Kueue's priority class orders the Jobs of a queue, and an unknown class is reported", async () => {
  const world = await start('fast=web');
  const annotations = { 'mezzo.dev/priority-classes': 'low=10,high=100' };
  world.api.patch(NAMESPACES, { name: 'team' }, 'merge', { metadata: { annotations } });
  world.quota('web', { limits: { cpus: '0' } });
  const jobs: BatchJob[] = [];
  for (const name of ['hihg', 'low', 'high']) {
    await world.pass(3);
    jobs.push(labelledJob(world, name, 'priority-class', name));
  }
  await world.pass(3);
  world.api.patch(QUOTAS, { name: 'web' }, 'merge', { spec: { limits: { cpus: '1' } } });
  await world.pass(10);
  expect(jobs.map(({ running }) => running.length)).toEqual([0, 0, 1]);
  expect(world.events(jobs[0]?.pods[0])).toContain('`hihg`, which has no value');
});

test("a Job is stopped at Kueue's limit on run time, which counts earlier Pods under another leader, and no wait", async () => {
  const world = await start('fast=web');
  const job = labelledJob(world, 'a', 'max-exec-time-seconds', '100');
  await world.until(() => job.running.length === 1);
  await world.pass(58);
  world.quota('web', { limits: { cpus: '0' }, force: true });
  await world.pass(2);
  for (const pod of job.running) job.deletePod(pod);
  await world.pass(60);
  world.leader.clock.kill();
  world.startOperator();
  await world.pass(60);
  world.api.patch(QUOTAS, { name: 'web' }, 'merge', { spec: { limits: { cpus: '1' } } });
  await world.until(() => job.running.length === 1);
  // The integration test checks what this write does to a real Job.
  const calls: string[] = [];
  world.network.faultOf = (call) => void calls.push(call);
  await world.pass(35);
  expect(calls).not.toContain('patch jobs a');
  await world.pass(10);
  expect(calls).toContain('patch jobs a');
});

test('a limit on run time with a unit is reported', async () => {
  const world = await start('fast=web');
  labelledJob(world, 'a', 'max-exec-time-seconds', '10s');
  await world.pass(15);
  expect(JSON.stringify([...world.api.all(EVENTS)])).toContain('a positive number without a unit');
});
