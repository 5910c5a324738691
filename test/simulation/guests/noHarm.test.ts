import { describe, expect, test } from '@jest/globals';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { kubeError } from '../../support/fakeApi/errors.ts';
import { BatchJob, Buildbot, Deployment, SparkApplication } from './controllers.ts';
import { isTracked } from './guestFacts.ts';
import { guestTemplate } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const gangOf = (size: number) => ({ annotations: { 'mezzo.dev/gang-size': `${size}` } });
const ofClass = (priority: number, more = {}) => ({ podSpec: { priority, ...more } });

/** The roles `team/a` and `team/b` take their fair shares back at once. */
const sharing = (cpus: number): Promise<GuestWorld> =>
  GuestWorld.start({
    nodes: [cpus],
    roles: {
      team: { sharing: { reclaim: 'FairShare', afterSeconds: 0, minRunSeconds: 0 } },
      'team/a': {},
      'team/b': {},
    },
  });

describe('a Job', () => {
  test('counts no failure when half of its Pods are reclaimed', async () => {
    const world = await sharing(16);
    const report = world.run(BatchJob, 'team-a/report', 16);
    report.backoffLimit = 6;
    await world.until(() => report.running.length === 16);
    const other = world.run(Deployment, 'team-b/other', 8);
    await world.until(() => other.running.length === 8, 150);
    expect([report.running.length, report.failures]).toEqual([8, 0]);
  });

  test.each([false, true])(
    'without retries goes after an older one (new leader: %s)',
    async (changesLeader) => {
      const world = await GuestWorld.start({ nodes: [4] });
      const report = await world.launch(BatchJob, 'batch/report', 2);
      await world.pass(5);
      const reads: string[] = [];
      world.network.faultOf = (what) => void (what === 'get jobs migrate' && reads.push(what));
      const migrate = world.run(BatchJob, 'batch/migrate', 2);
      migrate.backoffLimit = 0;
      await world.pass(60);
      if (changesLeader) world.replaceLeader();
      const urgent = world.run(Deployment, 'web/urgent', 2, { tier: 'production' });
      await world.until(() => urgent.running.length === 2, 60);
      expect([report.created, migrate.created, reads.length]).toEqual([
        4,
        2,
        changesLeader ? 2 : 1,
      ]);
    },
  );

  const IGNORE = { action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget' }] };
  const failOn = (operator: string, ...values: number[]) => ({
    action: 'FailJob',
    onExitCodes: { operator, values },
  });

  test.each([
    { what: 'on any exit code', rules: [failOn('NotIn', 0)], evictions: 0 },
    { what: 'on SIGKILL', rules: [failOn('In', 137)], evictions: 0 },
    { what: 'on a code of its own', rules: [failOn('In', 1)], evictions: 0 },
    { what: 'on all but signals', rules: [failOn('NotIn', 137, 143)], evictions: 0 },
    { what: 'unless it is disrupted', rules: [IGNORE, failOn('NotIn', 0)], evictions: 1 },
  ])('that fails $what has $evictions evictions', async ({ rules, evictions }) => {
    const world = await GuestWorld.start({ nodes: [1] });
    const report = world.run(BatchJob, 'batch/report', 1);
    report.podFailurePolicy = { rules };
    await world.until(() => report.running.length === 1);
    const urgent = world.run(Deployment, 'web/urgent', 1, { tier: 'production' });
    await world.pass(20);
    const isTold = world.events(urgent.pods[0]).includes('a rule FailJob');
    expect([report.created - 1, isTold]).toEqual([evictions, evictions === 0]);
  });

  test('counts its Pod again if the operator is killed just before the eviction', async () => {
    const world = await GuestWorld.start({ nodes: [1] });
    const report = await world.launch(BatchJob, 'batch/report', 1);
    const urgent = world.run(Deployment, 'web/urgent', 1, { tier: 'production' });
    await world.killAfter(({ object }) => object.metadata.name === 'report-0');
    urgent.remove();
    expect(report.running.map(isTracked)).toEqual([false]);
    world.startOperator();
    await world.pass(30);
    expect([report.created, report.running.map(isTracked)]).toEqual([1, [true]]);
  });
});

describe('a gang', () => {
  async function training() {
    const world = await GuestWorld.start({ nodes: [2, 2] });
    const train = world.run(BatchJob, 'batch/train', 4, gangOf(4));
    train.backOffMs = 80_000;
    await world.until(() => train.running.length === 4);
    const other = world.run(BatchJob, 'web/other', 1);
    await world.pass(5);
    const { metadata } = train.running[0] as Pod;
    const crash = () => world.setStatus(PODS, metadata, { phase: 'Failed' });
    return { world, train, other, crash };
  }

  test.each([false, true])(
    "keeps the room of a crashed member during its Job's back-off (new leader: %s)",
    async (changesLeader) => {
      const { world, train, other, crash } = await training();
      crash();
      await world.pass(5);
      if (changesLeader) world.replaceLeader();
      await world.until(() => train.running.length === 4, 90);
      expect([train.created, other.gated.length]).toEqual([5, 1]);
    },
  );

  test('keeps no room once its Job has failed', async () => {
    const { world, train, crash } = await training();
    train.backoffLimit = 0;
    crash();
    await world.deploy('web/next', 3);
    expect(train.hasFailed).toBe(true);
  });

  test('starts no replacement while it is being preempted', async () => {
    const world = await GuestWorld.start({ nodes: [4, 4, 4] });
    const serve = await world.deploy('batch/serve', 12, gangOf(12));
    world.apply({ kind: 'node', name: 'spare', cpus: 2 });
    world.network.delayMs = 50;
    const urgent = world.run(Deployment, 'web/urgent', 1, { tier: 'production', cpus: 4 });
    await world.until(() => urgent.running.length === 1, 90);
    await world.pass(30);
    expect([serve.created, serve.gated.length]).toEqual([24, 12]);
  });

  test('waits while a ResourceQuota refuses one of its Pods, and starts when that ends', async () => {
    const world = await GuestWorld.start({ nodes: [8] });
    let most = 3;
    world.admitPods((pod) => {
      if (world.pods.length >= most) throw kubeError('forbidden', 'exceeded quota');
      return pod;
    });
    const train = world.run(BatchJob, 'batch/train', 4, gangOf(4));
    await world.pass(30);
    expect(train.gated).toHaveLength(3);
    expect(world.events(train.gated[0])).toMatch(/needs 4 Pods, and Job train has created 3/);
    most = 100;
    await world.until(() => train.running.length === 4);
  });
});

describe('the choice of victims', () => {
  test('takes two executors, and not the larger driver that owns them', async () => {
    const world = await GuestWorld.start({ nodes: [8] });
    const spark = world.run(SparkApplication, 'batch/sum', 6);
    spark.driverTemplate = guestTemplate('sum', { cpus: 2, tier: 'preemptible' });
    await world.until(() => spark.running.length === 7);
    await world.deploy('web/urgent', 1, { cpus: 2, tier: 'production' });
    expect(spark.running.map(({ metadata }) => metadata.name)).toContain('sum-driver');
    expect(spark.running).toHaveLength(5);
  });

  test('leaves each Deployment a replica', async () => {
    const world = await sharing(8);
    const web = await world.deploy('team-a/web', 6);
    await world.pass(2);
    const login = await world.deploy('team-a/login', 2);
    const report = world.run(BatchJob, 'team-b/report', 8);
    await world.until(() => report.running.length === 4, 90);
    expect([web.running.length, login.running.length]).toEqual([3, 1]);
  });
});

describe('Pods without a controller and without a tier', () => {
  test.each([2, 4])('leave a Deployment of %i its fair share, and get theirs', async (replicas) => {
    const world = await sharing(4);
    const web = await world.deploy('team-a/web', replicas);
    const builds = world.run(Buildbot, 'team-b/build', 4);
    await world.pass(90);
    expect([web.running.length, builds.running.length]).toEqual([2, 2]);
  });

  test('evict nothing while reclaim is off', async () => {
    const world = await GuestWorld.start({ nodes: [2] });
    const db = await world.deploy('web/db', 2);
    world.run(Buildbot, 'batch/build', 2);
    await world.pass(60);
    expect(db.created).toBe(2);
  });
});

describe('a PriorityClass', () => {
  test.each([
    { what: 'preempts a lower one', low: ofClass(10), high: ofClass(1e9), runs: 2 },
    { what: 'of 0 preempts a negative one', low: ofClass(-10), high: {}, runs: 2 },
    {
      what: 'yields to the label',
      low: ofClass(10),
      high: { ...ofClass(99), priority: 0 },
      runs: 0,
    },
    { what: 'preempts in no other role', low: { role: 'web' }, high: ofClass(99), runs: 0 },
  ])('$what', async ({ low, high, runs }) => {
    const world = await GuestWorld.start({ nodes: [4] });
    world.role('web', { namespaces: ['web', 'batch'] });
    await world.deploy('batch/low', 4, low);
    const serving = world.run(Deployment, 'batch/high', 2, high);
    await world.pass(30);
    expect(serving.running).toHaveLength(runs);
  });

  test('with preemptionPolicy Never evicts nothing, says so, and starts first', async () => {
    const world = await GuestWorld.start({ nodes: [2] });
    const low = await world.deploy('batch/low', 2);
    world.run(BatchJob, 'batch/earlier', 1);
    await world.pass(5);
    const plan = { ...ofClass(99, { preemptionPolicy: 'Never' }) };
    const patient = world.run(Deployment, 'batch/patient', 1, plan);
    await world.pass(30);
    expect(low.created).toBe(2);
    expect(world.events(patient.gated[0])).toMatch(
      /might free capacity, but .*preemptionPolicy Never/,
    );
    low.scale(1);
    await world.until(() => patient.running.length === 1);
  });
});
