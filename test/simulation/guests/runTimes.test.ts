import { expect, test } from '@jest/globals';
import { KUEUE_LABEL, QUEUE_LABEL } from '../../../common/model/queues.ts';
import { BATCH_JOBS, NAMESPACES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { BatchJob } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

type Limit = 'deadline' | 'label';

/** A Job of at most 1,000 s runs, and a Job that needs the whole node accumulates the rest. */
async function accumulating(limit: Limit, tier = 'preemptible') {
  const world = await GuestWorld.start({ nodes: [2] });
  const annotations = { 'mezzo.dev/queues': 'main=batch' };
  world.api.patch(NAMESPACES, { name: 'batch' }, 'merge', { metadata: { annotations } });
  const submit = (name: string, seconds: number, pods = 1): BatchJob => {
    const labels = { [QUEUE_LABEL]: 'main', [KUEUE_LABEL.maxRunSeconds]: String(seconds) };
    if (limit === 'label')
      world.api.create(BATCH_JOBS, { metadata: { namespace: 'batch', name, labels } });
    const job = world.run(BatchJob, `batch/${name}`, pods, { tier });
    if (limit === 'deadline') job.activeDeadlineSeconds = seconds;
    return job;
  };
  const startMs = world.clock.nowMs();
  submit('first', 1000);
  await world.pass(5);
  world.run(BatchJob, 'batch/large', 1, { cpus: 2, tier });
  await world.pass(40);
  const startsIn = () => {
    const [time = ''] = world.podSets('batch').flatMap((set) => set.gathering?.startsBy ?? []);
    return (Date.parse(time) - startMs) / 1000;
  };
  return { world, submit, startsIn };
}

test.each<[Limit, string]>([
  ['deadline', 'preemptible'],
  ['deadline', 'production'],
  ['label', 'preemptible'],
])('the %s of a %s Job gives a start time, and lets it backfill', async (limit, tier) => {
  const { world, submit, startsIn } = await accumulating(limit, tier);
  expect(startsIn()).toBeCloseTo(1012, -1);
  world.replaceLeader();
  const long = submit('long', 1000);
  await world.pass(30);
  const short = submit('short', 300);
  await world.until(() => short.running.length === 1, 15);
  await world.pass(15);
  expect(long.gated).toHaveLength(1);
  expect(startsIn()).toBeCloseTo(1012, -1);
});

test('a Job does not backfill if the extension of its deadline could delay the gatherer', async () => {
  const { world, submit } = await accumulating('deadline');
  const jobs = [submit('credited', 900), submit('parallel', 100, 2)];
  await world.pass(20);
  expect(jobs.flatMap(({ running }) => running)).toEqual([]);
});

test.each([
  { clock: 'right', skewMs: 0 },
  { clock: 'two minutes behind', skewMs: -120_000 },
  { clock: 'two minutes ahead', skewMs: 120_000 },
])('a Job fails at the limit of its label on a node whose clock is $clock', async ({ skewMs }) => {
  const world = await GuestWorld.start({ nodes: [2] });
  world.kubelets.setSkew('node-1', skewMs);
  const annotations = { 'mezzo.dev/queues': 'main=batch' };
  world.api.patch(NAMESPACES, { name: 'batch' }, 'merge', { metadata: { annotations } });
  const labels = { [QUEUE_LABEL]: 'main', [KUEUE_LABEL.maxRunSeconds]: '30' };
  world.api.create(BATCH_JOBS, { metadata: { namespace: 'batch', name: 'sum', labels } });
  world.run(BatchJob, 'batch/sum', 1);
  const hasFailed = () => JSON.stringify(world.get(BATCH_JOBS, 'batch/sum')).includes('RanTooLong');
  await world.pass(28);
  expect(hasFailed()).toBe(false);
  await world.pass(5);
  expect(hasFailed()).toBe(true);
});

test('restarts of a container do not keep its Pod too young for reclaim, also for a new leader', async () => {
  const sharing = { reclaim: 'Guarantee', afterMs: 0, minRunMs: 100_000 } as const;
  const world = await GuestWorld.start({ nodes: [1], config: { sharing } });
  const [pod] = (await world.deploy('web/crash', 1, { tier: 'preemptible' })).pods as [Pod];
  await world.pass(110);
  const startedAt = new Date(world.clock.nowMs()).toISOString();
  const containerStatuses = pod.status?.containerStatuses?.map((status) => ({
    ...status,
    restartCount: 2,
    state: { running: { startedAt } },
    lastState: { terminated: { exitCode: 1, startedAt, finishedAt: startedAt } },
  }));
  world.setStatus(PODS, { namespace: 'web', name: pod.metadata.name }, { containerStatuses });
  world.replaceLeader();
  world.quota('batch', { guarantees: { cpus: 1 } });
  const own = world.run(BatchJob, 'batch/own', 1);
  await world.until(() => own.running.length === 1, 40);
});
