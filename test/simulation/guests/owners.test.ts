import { describe, expect, test } from '@jest/globals';
import { keyOf } from '../../../common/model/keys.ts';
import { BATCH_JOBS, NODES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { OwnerObject } from '../../../operator/src/tasks/ownerKinds.ts';
import { createMetrics } from '../../../operator/src/views/metrics.ts';
import { kubeError } from '../../support/fakeApi/errors.ts';
import { evictPod } from '../../support/fakeApi/podSubresources.ts';
import { BatchJob, Buildbot, Deployment, SparkApplication, StatefulSet } from './controllers.ts';
import { isGuestAdmission } from './guestFacts.ts';
import { guestTemplate } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

describe('controllers with their own clocks and counters', () => {
  async function jobWithDeadline(seconds = 60) {
    const world = await GuestWorld.start({ nodes: [1] });
    const filler = await world.deploy('batch/filler', 1);
    const sum = world.run(BatchJob, 'batch/sum', 1);
    sum.activeDeadlineSeconds = seconds;
    const job = () =>
      world.api.peek(BATCH_JOBS, { namespace: 'batch', name: 'sum' }) as OwnerObject;
    return { world, filler, sum, job };
  }

  test("a Job's deadline does not run out while its Pod waits, and still ends the run", async () => {
    const { world, filler, sum } = await jobWithDeadline();
    await world.pass(100);
    world.replaceLeader();
    await world.pass(100);
    filler.remove();
    await world.until(() => sum.running.length === 1);
    await world.pass(55);
    expect(sum.running).toHaveLength(1);
    await world.until(() => sum.running.length === 0, 130);
  });

  test.each([undefined, 'forbidden'] as const)(
    'a new leader adds an earlier wait when the deadline is near, if the error of a list is %s',
    async (fault) => {
      const { world, filler, sum, job } = await jobWithDeadline(400);
      await world.pass(20);
      filler.remove();
      await world.until(() => sum.running.length === 1);
      world.network.faultOf = (call) => (call.startsWith('list jobs') ? fault : undefined);
      world.replaceLeader();
      await world.pass(60);
      expect(job().spec?.activeDeadlineSeconds).toBe(400);
      await world.pass(30);
      expect(job().spec?.activeDeadlineSeconds).toBeGreaterThan(420);
    },
  );

  test.each([false, true])(
    'a Job that ends without a Pod gets its deadline back (operator killed: %s)',
    async (isKilled) => {
      const { world, sum, job } = await jobWithDeadline();
      await world.until(() => (job()?.spec?.activeDeadlineSeconds ?? 0) > 60);
      if (isKilled) world.leader.clock.kill();
      sum.backoffLimit = -1;
      for (const pod of sum.pods) sum.deletePod(pod);
      await world.pass(5);
      if (isKilled) world.startOperator();
      await world.pass(30);
      expect([job().spec?.activeDeadlineSeconds, job().metadata.annotations ?? {}]).toEqual([
        60,
        {},
      ]);
    },
  );

  test('a preempted Pod extends the deadline before its replacement exists', async () => {
    const world = await GuestWorld.start({ nodes: [1] });
    const sum = world.run(BatchJob, 'batch/sum', 1, { stopSeconds: 25 });
    sum.activeDeadlineSeconds = 20;
    await world.until(() => sum.running.length === 1);
    await world.pass(3);
    sum.waitsForEnds = true;
    const urgent = world.run(Deployment, 'web/urgent', 1, { tier: 'production' });
    await world.until(() => urgent.running.length === 1, 40);
    urgent.remove();
    await world.until(() => sum.running.length === 1, 30);
    expect(sum.created).toBe(2);
  });

  test('a waiting Pod names the end of a deadline that Mezzo may not extend', async () => {
    const { world, sum } = await jobWithDeadline();
    world.api.admissions.add((object) => {
      if (object.kind === 'Job' && object.metadata.annotations) throw kubeError('forbidden', 'no');
      return object;
    });
    await world.untilEvent(() => sum.gated[0], /deadline.*00:01.*Mezzo cannot extend it/);
    expect(sum.gated).toHaveLength(1);
  });

  test('a Deployment above its limit keeps its waiting Pods, which start when the limit is raised', async () => {
    const world = await GuestWorld.start({ nodes: [8, 8], limits: { web: 6 } });
    const shop = world.run(Deployment, 'web/shop', 10);
    await world.pass(610);
    expect([shop.running.length, shop.gated.length]).toEqual([6, 4]);
    for (const pod of shop.gated)
      expect(world.events(pod)).toMatch(/Pending: .*role web is at its limit/);
    expect(world.podSets('web')).toMatchObject([{ pending: { instances: 4 } }]);
    world.quota('web', { limits: { cpus: 10 } });
    await world.until(() => shop.running.length === 10);
    expect(shop.created).toBe(10);
  });

  async function contendedStatefulSet() {
    const world = await GuestWorld.start({ nodes: [2, 1] });
    const db = await world.launch(StatefulSet, 'web/db', 3);
    const rival = world.run(Deployment, 'batch/rival', 2);
    await world.pass(5);
    return { world, db, rival };
  }

  test('a StatefulSet keeps its room through a rolling update while another role waits', async () => {
    const { world, db, rival } = await contendedStatefulSet();
    db.rollOut();
    await world.until(() => db.created === 6 && db.running.length === 3, 30);
    expect(rival.gated).toHaveLength(2);
    db.scale(2);
    await world.until(() => rival.running.length === 1, 70);
  });

  test("an ordered StatefulSet gives a member's room to an earlier member that waits", async () => {
    const { world, db, rival } = await contendedStatefulSet();
    const [first, , last] = db.running as [Pod, Pod, Pod];
    const node = { name: first.spec.nodeName ?? '' };
    world.api.patch(NODES, node, 'merge', { spec: { unschedulable: true } });
    evictPod(world.api, keyOf(first), { by: 'user' });
    await world.pass(20);
    world.api.patch(NODES, node, 'merge', { spec: { unschedulable: false } });
    await world.until(() => rival.running.length === 1 && db.gated.length === 1, 20);
    db.deletePod(last);
    await world.until(() => db.running.some(({ metadata }) => metadata.name === 'db-0'), 15);
    expect(rival.running).toHaveLength(1);
  });

  test.each([
    { what: 'room', limits: {}, rivalIn: 'batch' },
    { what: 'quota', limits: { cpus: 1 }, rivalIn: 'web' },
  ])("a new leader keeps the $what of a StatefulSet's Pod that is gone", async (row) => {
    const world = await GuestWorld.start({ nodes: row.what === 'room' ? [1] : [1, 1] });
    world.quota('web', { limits: row.limits });
    const db = await world.launch(StatefulSet, 'web/db', 1);
    const rival = world.run(Deployment, `${row.rivalIn}/rival`, 1);
    await world.pass(5);
    db.rollOut();
    await world.until(() => db.running.length === 0);
    await world.pass(0.1);
    world.leader.clock.kill();
    await world.until(() => db.gated.length === 1);
    world.startOperator();
    await world.until(() => db.running.length + rival.running.length === 1, 30);
    expect([db.running.length, rival.gated.length]).toEqual([1, 1]);
    await world.until(() => world.podSets('web').every(({ successors }) => !successors), 15);
  });

  describe('a StatefulSet above a forced limit', () => {
    async function aboveLimit() {
      const world = await GuestWorld.start({ nodes: [8] });
      const db = await world.launch(StatefulSet, 'web/db', 3);
      world.quota('web', { limits: { cpus: 1 }, force: true });
      await world.pass(5);
      return { world, db };
    }

    test('rolls out in the quota that it has, also across a change of leader', async () => {
      const { world, db } = await aboveLimit();
      db.rollOut();
      await world.until(() => db.running.length === 2);
      await world.pass(0.1);
      world.replaceLeader();
      await world.until(() => db.created === 6 && db.running.length === 3, 60);
    });

    test('gets no replacement for a Pod that a user deletes', async () => {
      const { world, db } = await aboveLimit();
      for (const pod of db.running.slice(-1)) db.deletePod(pod);
      await world.pass(90);
      expect([db.running.length, db.gated.length]).toEqual([2, 1]);
    });
  });

  test('the stored hold of a StatefulSet whose controller hangs ends under a new leader', async () => {
    const { world, db, rival } = await contendedStatefulSet();
    db.isRemoved = true;
    for (const pod of db.running.slice(-1)) db.deletePod(pod);
    await world.pass(10);
    world.replaceLeader();
    await world.pass(30);
    expect(rival.running).toEqual([]);
    await world.until(() => rival.running.length === 1, 60);
    await world.until(() => world.podSets('web').length === 0, 15);
  });

  test('a successor with the same name is judged by its own labels, and its room waits ten minutes', async () => {
    const { world, db, rival } = await contendedStatefulSet();
    db.rollOut(guestTemplate('db', { role: 'wbe' }));
    await world.untilEvent(() => db.gated[0], /RoleNotFound/, 10);
    await world.pass(590);
    expect(rival.running).toEqual([]);
    await world.until(() => rival.running.length === 1, 20);
  });

  test('a Pod that its maker replaces keeps the place in the queue, and the deletion is counted', async () => {
    const metrics = createMetrics();
    const world = await GuestWorld.start({ nodes: [1], metrics });
    const filler = await world.deploy('web/filler', 1);
    const impatient = world.run(BatchJob, 'batch/ray', 1);
    await world.pass(5);
    const later = world.run(BatchJob, 'batch/later', 1);
    await world.pass(5);
    impatient.scale(0);
    await world.pass(3);
    impatient.scale(1);
    await world.pass(3);
    filler.remove();
    await world.until(() => impatient.running.length === 1);
    expect(later.gated).toHaveLength(1);
    expect(await metrics.render(world.leader.operator.views)).toMatch(
      /^mezzo_gated_pods_deleted_total\{owner_kind="Job"\} 1$/m,
    );
  });

  test.each([
    { Owner: Buildbot, seconds: 120, isReported: true },
    { Owner: Buildbot, seconds: 10, isReported: false },
    { Owner: BatchJob, seconds: 120, isReported: false },
  ])(
    'a gated Pod of $Owner.name is deleted after $seconds s',
    async ({ Owner, seconds, isReported }) => {
      const world = await GuestWorld.start({ nodes: [1] });
      await world.deploy('web/filler', 1, { tier: 'production' });
      const owner = world.run<Buildbot | BatchJob>(Owner, 'batch/step', 1);
      await world.pass(seconds);
      const [pod] = owner.gated;
      owner.remove();
      await world.pass(3);
      expect(world.events(pod).includes('deleted after')).toBe(isReported);
    },
  );

  test('two makers of bare Pods share the nodes by weight', async () => {
    const world = await GuestWorld.start({
      nodes: [4, 4],
      roles: { web: { weight: 3 }, batch: {} },
    });
    const batch = world.run(Buildbot, 'batch/build', 40, { runSeconds: 10 });
    await world.pass(1);
    const web = world.run(Buildbot, 'web/build', 40, { runSeconds: 10 });
    await world.pass(18);
    expect([web.running.length, batch.running.length]).toEqual([6, 2]);
  });
});

describe('gangs', () => {
  const gangOf = (size: number | string, more: object = {}) => ({
    annotations: { 'mezzo.dev/gang-size': String(size), ...more },
  });
  const parentOf = (children: number, more: object = {}) =>
    guestTemplate('parent', {
      annotations: {
        'mezzo.dev/children': String(children),
        'mezzo.dev/child-requests': 'cpu=1,memory=64Mi',
        ...more,
      },
    });

  test('of two gangs of 10 on 15 CPUs one runs, single Pods use the rest, and the other follows', async () => {
    const world = await GuestWorld.start({ nodes: [5, 5, 5] });
    const gangs = ['web/left', 'batch/right'].map((path) =>
      world.run(BatchJob, path, 10, { ...gangOf(10), runSeconds: 60 }),
    );
    await world.pass(10);
    expect(
      gangs.map(({ running, gated }) => `${running.length} run, ${gated.length} wait`).toSorted(),
    ).toEqual(['0 run, 10 wait', '10 run, 0 wait']);
    await world.launch(BatchJob, 'batch/single', 5, { runSeconds: 10 });
    await world.until(() => gangs.every(({ succeeded }) => succeeded === 10), 130);
    expect(gangs.map(({ created }) => created)).toEqual([10, 10]);
  });

  test('a driver starts only with room for its executors, which no other Pod takes', async () => {
    const world = await GuestWorld.start({ nodes: [2, 1] });
    const filler = await world.deploy('web/filler', 1, { tier: 'production' });
    const pi = world.run(SparkApplication, 'batch/pi', 0);
    pi.driverTemplate = parentOf(2);
    await world.untilEvent(() => pi.gated[0], /Pending/);
    filler.remove();
    await world.until(() => pi.running.length === 1, 15);
    const rival = world.run(Deployment, 'web/rival', 2);
    await world.pass(20);
    pi.scale(2);
    await world.until(() => pi.running.length === 3);
    expect(rival.gated).toHaveLength(2);
  });

  test('room for executors that never appear is given up after the timeout, with an event', async () => {
    const world = await GuestWorld.start({ nodes: [3] });
    const pi = world.run(SparkApplication, 'batch/pi', 0);
    pi.driverTemplate = parentOf(2, { 'mezzo.dev/gang-timeout-seconds': '40' });
    await world.until(() => pi.running.length === 1);
    const rival = world.run(Deployment, 'web/rival', 2);
    await world.pass(30);
    expect(rival.gated).toHaveLength(2);
    await world.until(() => rival.running.length === 2, 20);
    expect(world.events(pi.running[0])).toMatch(/Gang\w+: /);
  });

  test('an ordered StatefulSet has room held for its later members, also across a restart', async () => {
    const world = await GuestWorld.start({ nodes: [2, 1] });
    const db = world.run(StatefulSet, 'web/db', 3, gangOf(3));
    await world.killAfter(isGuestAdmission);
    const rival = world.run(Deployment, 'batch/rival', 2);
    world.startOperator();
    await world.until(() => db.running.length === 3, 35);
    expect(rival.gated).toHaveLength(2);
  });

  test('runners that each need a child Pod do not fill the role, so all builds finish', async () => {
    const world = await GuestWorld.start({ nodes: [8, 8], limits: { batch: 10 } });
    const runners = world.run(Buildbot, 'batch/runner', 10);
    runners.template = parentOf(1);
    const steps = new Map<string, Buildbot>();
    await world.until(() => {
      for (const runner of runners.running) {
        const { name } = runner.metadata;
        const plan = { runSeconds: 5, annotations: { 'mezzo.dev/gang': name } };
        if (!steps.has(name)) steps.set(name, world.run(Buildbot, `batch/${name}-step`, 1, plan));
        if (steps.get(name)?.succeeded === 1) runners.deletePod(runner);
      }
      return steps.size === 10 && runners.pods.length === 0;
    }, 90);
  });

  test.each([
    { name: 'a Deployment', plan: {} },
    { name: 'a gang', plan: gangOf(2) },
  ])(
    'the replacement of a hanging Pod of $name names it, is kept, and takes other room',
    async ({ plan }) => {
      const world = await GuestWorld.start({ nodes: [2] });
      const shop = await world.deploy('web/shop', 2, { ...plan, neverStops: true });
      const hanging = shop.pods.slice(0, 1);
      for (const pod of hanging) shop.deletePod(pod);
      await world.untilEvent(
        () => shop.gated[0],
        new RegExp(`Terminating.*${hanging[0]?.metadata.name}`),
        50,
      );
      const uid = shop.gated[0]?.metadata.uid;
      await world.pass(600);
      world.apply({ kind: 'node', name: 'node-2', cpus: 2 });
      await world.until(() => shop.running.length === 2);
      expect(shop.running.map(({ metadata }) => metadata.uid)).toContain(uid);
      expect(shop.created).toBeLessThanOrEqual(4);
    },
  );

  async function tornGang() {
    const world = await GuestWorld.start({ nodes: [10] });
    const train = world.run(BatchJob, 'batch/train', 10, gangOf(10));
    await world.killAfter(isGuestAdmission, 4);
    await world.until(() => train.running.length === 4);
    expect(train.gated).toHaveLength(6);
    return { world, train };
  }

  test('after a kill in the middle of a release, the rest of the gang goes first', async () => {
    const { world, train } = await tornGang();
    const rival = world.run(Deployment, 'web/rival', 6);
    world.startOperator();
    await world.until(() => train.running.length === 10, 25);
    expect([train.created, rival.gated.length]).toEqual([10, 6]);
  });

  test('if the room of the rest is gone for 60 s while other work waits, the released members are evicted together', async () => {
    const { world, train } = await tornGang();
    const [member] = train.running;
    world.apply({ kind: 'foreignPod', name: 'intruder', cpus: 6, node: 'node-1' });
    const rival = world.run(Deployment, 'web/rival', 1);
    world.startOperator();
    await world.until(() => train.running.length < 4, 85);
    await world.until(() => train.gated.length === 10, 2);
    rival.remove();
    await world.untilEvent(() => member, /Gang\w+: /);
    world.apply({ kind: 'delete', of: 'pod', name: 'intruder' });
    await world.until(() => train.running.length === 10, 60);
  });

  test.each([
    { size: 'many', event: /Warning .*gang-size/ },
    { size: '20', event: /even when empty|GangTooLarge/ },
  ])(
    'a gang of size $size holds nothing, and starts once the size is corrected',
    async ({ size, event }) => {
      const world = await GuestWorld.start({ nodes: [3] });
      const train = world.run(BatchJob, 'batch/train', 2, gangOf(size));
      await world.untilEvent(() => train.gated[0], event);
      (await world.deploy('web/shop', 3)).remove();
      for (const pod of train.pods) world.patchPod(pod, { metadata: gangOf(2) });
      await world.until(() => train.running.length === 2, 15);
    },
  );
});

test('production roles divide the room of terminating Pods by weight, while other work waits too', async () => {
  const world = await GuestWorld.start({ nodes: [4, 4], roles: { web: { weight: 3 }, batch: {} } });
  const batch = world.run(Buildbot, 'batch/build', 30, {});
  await world.until(() => batch.running.length === 8, 30);
  const web = world.run(Buildbot, 'web/build', 30, {});
  world.run(Deployment, 'batch/lower', 3);
  world.run(Buildbot, 'web/hopeless', 1, { cpus: 5 });
  await world.pass(5);
  for (let round = 0; round < 3; round += 1) {
    for (const pod of [...batch.running, ...web.running]) web.deletePod(pod);
    await world.pass(40);
    expect([web.running.length, batch.running.length]).toEqual([6, 2]);
  }
});
