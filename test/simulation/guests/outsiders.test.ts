import { describe, expect, test } from '@jest/globals';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import {
  DISRUPTION_BUDGETS,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
} from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { leaseOf } from '../../../operator/src/manager/operatorConfig.ts';
import { kubeError } from '../../support/fakeApi/errors.ts';
import { makeVolume } from '../../support/pretendScheduler.ts';
import { placeOf } from '../podFacts.ts';
import { BatchJob, Buildbot, DaemonSet, Deployment, StatefulSet } from './controllers.ts';
import { isBlockingPod, wasAdmitted } from './guestFacts.ts';
import { type GuestPlan, onHost } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const AT_ONCE = { reclaim: 'FairShare', afterSeconds: 0, minRunSeconds: 0 };

/** The roles `team/a` and `team/b` take their shares back at once. `plain` is outside Mezzo. */
/** The lease has its default length, because renewals queue behind all other calls on a slow network. */
const sharing = (...nodes: number[]): Promise<GuestWorld> =>
  GuestWorld.start({
    nodes,
    config: leaseOf(15_000),
    roles: { team: { sharing: AT_ONCE }, 'team/a': {}, 'team/b': {} },
  });

const blockingPods = (world: GuestWorld) => world.pods.filter(isBlockingPod);
const counts = (...owners: readonly { running: readonly unknown[] }[]) =>
  owners.map(({ running }) => running.length);

describe('beside a backlog outside Mezzo', () => {
  async function contested() {
    const world = await sharing(6);
    const first = await world.deploy('team-a/first', 6);
    const backlog = world.run(Deployment, 'plain/backlog', 6);
    await world.pass(3);
    return { world, first, backlog };
  }

  test('the room of victims reaches the guests that it was made for', async () => {
    const { world, first, backlog } = await contested();
    const second = world.run(Deployment, 'team-b/second', 6);
    await world.pass(60);
    expect(counts(first, second, backlog)).toEqual([3, 3, 0]);
    expect([first.created, blockingPods(world)]).toEqual([9, []]);
  });

  test('the room of victims reaches a task, although the operator is killed', async () => {
    const { world, first, backlog } = await contested();
    world.service('api', 'team/b', 1, { tier: 'production', cpus: 2 });
    await world.killAfter(({ object }) => object.metadata.deletionTimestamp !== undefined);
    await world.pass(40);
    world.startOperator();
    await world.until(() => world.runningTasks('api').length === 1, 60);
    await world.pass(5);
    expect([counts(first, backlog), blockingPods(world)]).toEqual([[4, 0], []]);
  });

  test('no Pod is tried while a stand-in duplicates another', async () => {
    const { world, first, backlog } = await contested();
    const refused: string[] = [];
    world.api.onCommit(({ change: { object }, by }) => {
      const pod = object as Pod;
      if (by === 'kube-scheduler' && wasAdmitted(pod) && !pod.spec.nodeName) refused.push(by);
    });
    for (const pod of first.pods) first.deletePod(pod);
    await world.pass(0.05);
    let calls = 0;
    world.network.faultOf = () => {
      world.network.delayMs = (calls++ % 4) * 100;
      return undefined;
    };
    await world.pass(30);
    expect([counts(first, backlog), refused]).toEqual([[6, 0], []]);
  });

  test('a rollout keeps its room', async () => {
    const { world, first, backlog } = await contested();
    first.rollOut();
    await world.pass(90);
    expect([first.created, counts(first, backlog)]).toEqual([12, [6, 0]]);
  });

  test('a new leader deletes the stand-in of a preemption that is no longer needed', async () => {
    const { world, backlog } = await contested();
    world.service('api', 'team/b', 1, { tier: 'production' });
    await world.killAfter(({ object }) => object.metadata.deletionTimestamp !== undefined);
    world.apply({ kind: 'delete', of: 'service', name: 'api' });
    await world.pass(40);
    expect([backlog.running.length, blockingPods(world).length]).toEqual([0, 1]);
    world.startOperator();
    await world.until(() => blockingPods(world).length === 0, 30);
  });

  test('preemption goes on in a cluster that refuses stand-ins', async () => {
    const { world, first } = await contested();
    world.admitPods((object) => {
      if (object.metadata.name.startsWith('stand-in-')) throw kubeError('forbidden', 'not here');
      return object;
    });
    world.service('api', 'team/b', 1, { tier: 'production' });
    await world.until(() => first.created > 6);
    expect(blockingPods(world)).toEqual([]);
  });
});

describe('Pods that were pending before their namespace was admitted', () => {
  test.each([
    { kind: 'a Deployment', Owner: Deployment },
    { kind: 'a Job', Owner: BatchJob },
    { kind: 'no controller', Owner: Buildbot },
  ])('get their share, if they have $kind', async ({ Owner }) => {
    const world = await sharing(4);
    const first = await world.deploy('team-a/first', 4);
    world.namespace('early', undefined, 'counted');
    const early = world.run<Deployment | BatchJob | Buildbot>(Owner, 'early/work', 4);
    await world.pass(5);
    world.namespace('early', 'team/b', 'admitted');
    await world.pass(60);
    expect([counts(first, early), early.created]).toEqual([[2, 2], 4]);
  });

  /** Pods of another node end all the time, so kube-scheduler keeps retrying the pending Pods. */
  async function beside(plan: GuestPlan = {}) {
    const world = await sharing(4, 0.5);
    const first = await world.deploy('team-a/first', 4);
    const backlog = world.run(Deployment, 'plain/backlog', 2);
    const podSpec = onHost('node-2');
    const churn = world.run(Deployment, 'plain/churn', 1, { cpus: 0.1, podSpec });
    await world.pass(2);
    world.namespace('early', undefined, 'counted');
    const claim = { namespace: 'early', name: 'data' };
    const spec = { accessModes: ['ReadWriteMany'] };
    world.api.create(PERSISTENT_VOLUME_CLAIMS, { metadata: claim, spec } as KubeObject);
    makeVolume(world.api, claim, 'node-1');
    const early = world.run(Deployment, 'early/work', 2, plan);
    await world.pass(5);
    const binders = new Set<string | undefined>();
    world.api.onCommit(({ ref, change, by }) => {
      if (ref.plural !== PODS.plural) return;
      const [before, after] = [change.previous, change.object] as (Pod | undefined)[];
      if (after?.metadata.namespace === 'early' && after.spec.nodeName && !before?.spec.nodeName)
        binders.add(by);
    });
    world.network.delayMs = 300;
    world.namespace('early', 'team/b', 'admitted');
    for (let round = 0; round < 300; round += 1) {
      for (const pod of churn.pods) world.deletePod(pod, { gracePeriodSeconds: 0 });
      await world.pass(0.2);
    }
    return { counts: counts(first, early, backlog), victims: first.created - 4, binders };
  }

  test('get the room of victims, although kube-scheduler keeps trying them and outsiders', async () => {
    expect(await beside()).toMatchObject({ counts: [2, 2, 0], victims: 2 });
  });

  test('are nominated if the operator may not bind them', async () => {
    const world = await sharing(4);
    const first = await world.deploy('team-a/first', 4);
    world.network.faultOf = (what) => (what.startsWith('bind') ? 'forbidden' : undefined);
    world.namespace('early', undefined, 'counted');
    const early = world.run(Deployment, 'early/work', 2);
    await world.pass(5);
    world.namespace('early', 'team/b', 'admitted');
    await world.pass(30);
    expect([counts(first, early), first.created]).toEqual([[2, 2], 6]);
    expect(world.network.writes).toContainEqual(expect.stringMatching(/^bind/));
  });

  test('are bound by kube-scheduler if they have a claim', async () => {
    const { binders } = await beside({
      podSpec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
    });
    expect([...binders]).toEqual(['kube-scheduler']);
  });
});

test('a Pod that was pending before the label is replaced if it is bound above a limit', async () => {
  const world = await sharing(3);
  const first = await world.deploy('plain/first', 3);
  world.namespace('early', undefined, 'counted');
  const early = world.run(BatchJob, 'early/work', 3);
  world.quota('team/b', { limits: { cpus: 1 } });
  await world.pass(5);
  world.namespace('early', 'team/b', 'admitted');
  await world.pass(5);
  first.remove();
  await world.pass(30);
  expect([early.running.length, early.gated.length, early.failures]).toEqual([1, 2, 0]);
});

describe('a released Pod that is not bound', () => {
  test('gets other room if another Pod has taken its own', async () => {
    const world = await sharing(2, 1);
    await world.deploy('team-a/first', 2, onHost('node-1'));
    world.scheduler.isPaused = true;
    const second = world.run(Deployment, 'team-b/second', 1);
    await world.until(() => second.pods.some(wasAdmitted));
    world.run(DaemonSet, 'plain/logs', 1, { podSpec: { nodeName: 'node-2' } });
    world.scheduler.isPaused = false;
    await world.until(() => second.running.length === 1, 60);
    expect([second.created, second.pods.map(placeOf)]).toEqual([1, ['node-1']]);
    expect(world.events(second.pods[0])).toContain('RoomLost: its capacity on node-2 was lost');
  });

  test('gives up its room after 30 s if Mezzo does not know the obstacle', async () => {
    const world = await sharing(1);
    world.scheduler.refuses = ({ metadata }) => metadata.namespace === 'team-a';
    const stuck = world.run(Deployment, 'team-a/stuck', 1);
    await world.pass(2);
    const other = world.run(Deployment, 'team-b/other', 1);
    await world.pass(25);
    expect(other.running).toEqual([]);
    await world.until(() => other.running.length === 1, 10);
    await world.untilEvent(() => stuck.pods[0], /NotBound: .* has given up its capacity/, 30);
    await world.untilAllocated('team/a', 1);
  });

  test('holds no node if it names another scheduler, and waits only for quota', async () => {
    const world = await sharing(2);
    world.quota('team/a', { limits: { cpus: 3 } });
    await world.pass(2);
    const train = world.run(Deployment, 'team-a/train', 4, {
      podSpec: { schedulerName: 'volcano' },
    });
    await world.pass(2);
    await world.deploy('team-b/web', 2);
    expect([train.pods.filter(wasAdmitted).length, train.gated.length]).toEqual([3, 1]);
    await world.untilEvent(() => train.gated[0], /names another scheduler/);
    await world.untilEvent(() => train.pods.find(wasAdmitted), /scheduler volcano has not/, 15);
  });
});

describe('a guarantee', () => {
  async function lending(budget: object) {
    const world = await sharing(8);
    world.quota('team', { guarantees: { cpus: 8 } });
    world.quota('team/b', { guarantees: { cpus: 6 } });
    for (const path of ['team-a/web', 'apps/web']) world.budget(path, budget);
    await world.pass(3);
    return world;
  }

  test('is not lent to Pods under a budget, which are told so', async () => {
    const world = await lending({ maxUnavailable: 1 });
    const web = world.run(Deployment, 'team-a/web', 8);
    await world.pass(10);
    expect(web.running).toHaveLength(2);
    await world.untilEvent(() => web.gated[0], /PodDisruptionBudget web protects these/);
    world.api.delete(DISRUPTION_BUDGETS, { namespace: 'team-a', name: 'web' });
    await world.until(() => web.running.length === 8, 20);
  });

  test('is not lent to the tasks of a job under a budget', async () => {
    const world = await lending({ maxUnavailable: 1 });
    world.service('web', 'team/a', 8);
    await world.pass(10);
    expect(world.runningTasks('web')).toHaveLength(2);
    await world.deploy('team-b/owner', 6);
  });

  test('is lent under a budget that refuses nothing', async () => {
    const world = await lending({ minAvailable: 0 });
    expect((await world.deploy('team-a/web', 8)).running).toHaveLength(8);
  });
});

test.each([
  { when: 'before a guest is released there', pauseSeconds: 0 },
  { when: 'while guests are released there', pauseSeconds: 2.4 },
])(
  'a successor keeps its room if an outsider takes the free room beside it $when',
  async ({ pauseSeconds }) => {
    const world = await GuestWorld.start({ nodes: [6] });
    const db = await world.launch(StatefulSet, 'web/db', 3, { cpus: 2, stopSeconds: 2 });
    const backlog = world.run(Deployment, 'batch/backlog', 3);
    const outside = world.run(Deployment, 'plain/outside', 1);
    await world.pass(5);
    db.scale(2);
    await world.pass(1);
    db.deletePod(db.pods[1] as Pod);
    world.scheduler.isPaused = true;
    await world.pass(pauseSeconds);
    world.scheduler.isPaused = false;
    await world.pass(30);
    expect(counts(db, backlog, outside)).toEqual([2, 1, 1]);
  },
);
