import { expect, jest, test } from '@jest/globals';
import { createSeededRng } from '../../../../common/model/seededRng.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { NODES, PODS } from '../../../../common/schema/kubeKinds.ts';
import { ADHOC_JOBS, ROLES, SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { kubeError } from '../../../../test/support/fakeApi/errors.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { silentLog } from '../../../../test/support/frameworkHarness.ts';
import {
  ended,
  NO_METRICS,
  OperatorWorld,
  RUNNING,
} from '../../../../test/support/operatorWorld.ts';
import { ControllerQueues } from '../../manager/controllerQueues.ts';
import { atOnce } from '../../runtime/inSlices.ts';
import { isKeptPod } from '../../tasks/keptPod.ts';
import { JobQueues } from './jobQueues.ts';

const SPEC = { role: '*', template: { image: 'app:1', resources: { cpus: '10m', mem: '16Mi' } } };
const KEY = { namespace: 'apps', name: 'shop' };

/** Leaves out the Pods that stay only for their logs. */
const unreleasedIn = ({ api }: OperatorWorld) =>
  [...api.all(PODS)].filter((pod) => !isKeptPod(pod));

/** Runs the controllers of jobs. The test plays the kubelet. */
function jobWorld(seed: (all: OperatorWorld) => unknown) {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  all.node('node-1', { cpu: '64', memory: '64Gi', pods: '1000' });
  seed(all);
  const { controllers, scheduler, loop } = new ControllersByHand(all, clock).set;
  all.world.pods.subscribeToChanges(() => loop.trigger());
  const decisions = jest.spyOn(scheduler, 'pendingSinceMs');
  const ports = { clock, rng: createSeededRng('jobs'), log: silentLog, metrics: NO_METRICS };
  const queues = new ControllerQueues(
    controllers.filter(({ name }) => /job/i.test(name)),
    ports,
  );
  const reads = jest.spyOn(all.world.pods, 'byIndex');
  atOnce(queues.fill());
  queues.start();
  return {
    clock,
    all,
    /** Called once for each decision, about a whole job or some slots. */
    decisions,
    /** Returns the jobs that were decided as a whole since the last call. Each looks for orphans. */
    decided() {
      const keys = reads.mock.calls.flatMap(([index, key]) => (index === 'job' ? key : []));
      reads.mockClear();
      return keys;
    },
    async reportEach(phase: string, status: typeof RUNNING) {
      await clock.advance(500);
      for (const pod of all.world.pods.list()) {
        if (pod.status?.phase !== phase) continue;
        all.report(pod.metadata.name, status);
        await clock.advance(10);
      }
    },
  };
}

test('an instance is replaced, reported and released without a decision about its whole job', async () => {
  const world = jobWorld((all) => all.make(SERVICE_JOBS, KEY.name, { ...SPEC, instances: 50 }));
  const { all, clock } = world;
  const counts = () => all.world.serviceJobs.get(KEY)?.status?.counts;
  await world.reportEach('Pending', RUNNING);
  await clock.advance(600_000);
  expect(world.decided()).not.toEqual([]);
  for (const { metadata } of all.world.pods.list().slice(10, 20)) {
    all.report(metadata.name, ended(1, isoTime(clock.nowMs())));
    await clock.advance(1_000);
    expect(counts()).toMatchObject({ running: 49, assigned: 1, updated: 50 });
    await world.reportEach('Pending', RUNNING);
    expect(counts()).toMatchObject({ running: 50, assigned: 0 });
  }
  expect(unreleasedIn(all)).toHaveLength(60);
  await clock.advance(120_000);
  expect(unreleasedIn(all)).toHaveLength(50);
  expect(world.decided()).toEqual([]);
});

test('a steady job reports that its role is gone without a decision about the whole job', async () => {
  const { all, clock, ...world } = jobWorld((seeded) => {
    seeded.make(ROLES, 'web', { path: 'web' });
    seeded.make(SERVICE_JOBS, KEY.name, { ...SPEC, role: 'web', instances: 3 });
  });
  await world.reportEach('Pending', RUNNING);
  await clock.advance(20_000);
  world.decided();
  all.api.delete(ROLES, { name: 'web' });
  await clock.advance(31_000);
  expect(all.world.serviceJobs.get(KEY)?.status?.conditions?.at(-1)?.type).toBe('Stalled');
  expect(world.decided()).toEqual([]);
});

test('a job is not decided for each task that starts or finishes, but at once for the last', async () => {
  const world = jobWorld((all) => all.make(ADHOC_JOBS, KEY.name, { ...SPEC, instances: 100 }));
  await world.reportEach('Pending', RUNNING);
  await world.reportEach('Running', ended(0));
  expect(world.all.world.adhocJobs.get(KEY)?.status?.result).toBe('Succeeded');
  expect(world.decisions.mock.calls.length).toBeLessThan(20);
});

test('a new job does not wait for the jobs that a new leader has inherited', async () => {
  const world = jobWorld((all) => {
    for (let at = 0; at < 100; at += 1) {
      const { metadata } = all.make(SERVICE_JOBS, `job-${at}`, { ...SPEC, instances: 0 });
      const status = { observedGeneration: 1 };
      all.api.patch(SERVICE_JOBS, metadata, 'merge', { status }, { subresource: 'status' });
    }
    all.make(SERVICE_JOBS, KEY.name, SPEC);
  });
  await world.clock.advance(0);
  const order = [...new Set(world.decided())];
  expect(order).toHaveLength(101);
  expect(order.slice(0, 25)).toContain('ServiceJob/apps/shop');
});

test.each([
  ['spec.parallelism', { parallelism: 100 }, 100, 80],
  ['room', { template: { image: 'app:1', resources: { cpus: '1', mem: '16Mi' } } }, 64, 20],
])(
  '60 finishes never decide a whole AdhocJob that waits for %s',
  async (_what, more, running, maxDecisions) => {
    const spec = { ...SPEC, instances: 1_000, ...more };
    const { all, clock, ...world } = jobWorld((seeded) => seeded.make(ADHOC_JOBS, KEY.name, spec));
    await world.reportEach('Pending', RUNNING);
    await clock.advance(20_000);
    world.decided();
    world.decisions.mockClear();
    let statuses = 0;
    all.api.onCommit(({ ref }) => void (statuses += ref.kind === 'AdhocJob' ? 1 : 0));
    for (const { metadata } of all.world.pods.list().slice(0, 60)) {
      all.report(metadata.name, ended(0, isoTime(clock.nowMs())));
      await clock.advance(50);
    }
    await world.reportEach('Pending', RUNNING);
    await clock.advance(2_000);
    expect(all.world.adhocJobs.get(KEY)?.status?.counts).toMatchObject({ running, finished: 60 });
    expect(world.decisions.mock.calls.length).toBeLessThan(maxDecisions);
    expect(statuses).toBeLessThan(10);
    await clock.advance(120_000);
    expect(unreleasedIn(all)).toHaveLength(running);
    expect(world.decided()).toEqual([]);
  },
);

test('a steady AdhocJob soon reports why its next instance finds no room', async () => {
  const spec = { ...SPEC, instances: 10, parallelism: 3 };
  const { all, clock, ...world } = jobWorld((seeded) => seeded.make(ADHOC_JOBS, KEY.name, spec));
  await world.reportEach('Pending', RUNNING);
  all.api.patch(NODES, { name: 'node-1' }, 'merge', { spec: { unschedulable: true } });
  await clock.advance(60_000);
  all.report(all.world.pods.list()[0]?.metadata.name ?? '', ended(0, isoTime(clock.nowMs())));
  await clock.advance(3_000);
  expect(all.world.adhocJobs.get(KEY)?.status?.pending?.heldBack).toHaveLength(1);
});

test('Retry-After delays every reconcile of its job, and loses none', async () => {
  const clock = new FakeClock();
  const causes = ['instances', 'job', 'step'] as const;
  const runs: string[] = [];
  const refusal = kubeError('tooManyRequests', 'slow down', { retryAfterMs: 5_000 });
  const jobs = new JobQueues(clock, (_key, cause) =>
    runs.push(cause) === 1 ? Promise.reject(refusal) : Promise.resolve(),
  );
  const queues = new ControllerQueues(
    causes.map((cause) => jobs.controller('job', cause)),
    { clock, rng: createSeededRng('jobs'), log: silentLog, metrics: NO_METRICS },
  );
  atOnce(queues.fill());
  queues.start();
  for (const cause of causes) jobs.add('apps/shop', cause);
  await clock.advance(4_999);
  expect(runs).toHaveLength(1);
  await clock.advance(1);
  expect(runs.slice(1).toSorted()).toEqual(causes);
});
