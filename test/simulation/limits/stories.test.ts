/** Rare orders of events in which two tasks count on the same quota. */

import { describe, expect, test } from '@jest/globals';
import { kubeError } from '../../support/fakeApi/errors.ts';
import { StoryFramework } from '../everything/framework.ts';
import { setNodeReady } from '../fleet.ts';
import { StatefulSet } from '../guests/controllers.ts';
import { onHost } from '../guests/guestPlan.ts';
import type { GuestWorld } from '../guests/guestWorld.ts';
import { onNode } from '../jobs.ts';
import { livePods } from '../training/moveFixtures.ts';
import {
  PRODUCTION,
  runningCpus,
  setCpus,
  setLimit,
  startWithLimit,
  untilCpus,
  untilLeader,
  untilStopping,
  usedCpus,
  WEB,
  watchPods,
} from './limitFixtures.ts';

const runDatabase = (world: GuestWorld, name: string, replicas: number, node: string) =>
  world.run(StatefulSet, `eng-web/${name}`, replicas, { ...PRODUCTION, ...onHost(node) });

describe('the successor of a guest', () => {
  /**
   * Under a limit of 2, `giver` scales down to 1, `taker` gets the quota, and `giver` scales up
   * again. The leader is then killed. Its standby has seen the vacancy, but not that it has ended.
   */
  async function quotaHasChangedOwner() {
    const world = await startWithLimit('role', 2, { nodes: [4, 4] });
    world.startOperator();
    const giver = runDatabase(world, 'giver', 2, 'node-1');
    await untilCpus(world, 'giver', 2);
    giver.scale(1);
    await world.until(() => giver.pods.length === 1);
    await world.pass(2);
    const taker = runDatabase(world, 'taker', 2, 'node-2');
    await untilCpus(world, 'taker', 1);
    // A successor of another revision may take over the old quota even above the limit.
    for (const owner of [giver, taker]) owner.rollOut();
    giver.scale(2);
    await world.until(() => giver.gated.length === 1);
    await world.pass(2);
    world.leader.clock.kill();
    return { world, taker, seen: watchPods(world) };
  }

  test('inherits no quota that a second ended guest also passes on under a new leader', async () => {
    const { world, taker, seen } = await quotaHasChangedOwner();
    for (const pod of taker.running) taker.deletePod(pod);
    await world.until(() => taker.gated.length === 2);
    await untilLeader(world);
    await world.pass(15);
    expect([seen.peakCpus, usedCpus(world)]).toEqual([2, 2]);
  });

  test('shares its quota with no other hold while its release fails', async () => {
    const { world, taker, seen } = await quotaHasChangedOwner();
    world.network.faultOf = (what) =>
      what.startsWith('patch pods taker') ? 'forbidden' : undefined;
    for (const pod of taker.running) taker.deletePod(pod);
    await world.until(() => taker.gated.length === 2);
    await untilLeader(world);
    await world.pass(3);
    world.network.faultOf = () => undefined;
    await world.pass(15);
    expect([seen.peakCpus, usedCpus(world)]).toEqual([2, 2]);
  });

  test('passes no limit if its Pod is created after another hold has used the quota', async () => {
    const { world, taker, seen } = await quotaHasChangedOwner();
    let isRefused = true;
    world.admitPods((pod) => {
      if (!isRefused || pod.metadata.labels?.['app'] !== 'taker') return pod;
      throw kubeError('forbidden', 'a webhook refuses the Pod');
    });
    for (const pod of taker.running) taker.deletePod(pod);
    await world.until(() => taker.pods.length === 1);
    await untilLeader(world);
    await world.pass(4);
    isRefused = false;
    await world.pass(15);
    expect([seen.peakCpus, usedCpus(world)]).toEqual([2, 2]);
  });

  test('waits if its quota went to other work while the old Pod was lost with its node', async () => {
    const world = await startWithLimit('role', 1, { nodes: [4, 4] });
    const db = world.run(StatefulSet, 'eng-web/db', 1, { ...PRODUCTION, stopSeconds: 10 });
    await untilCpus(world, 'db', 1);
    const name = db.running[0]?.spec.nodeName ?? '';
    // A successor of another revision may take over the old quota even above the limit.
    db.rollOut();
    await untilStopping(world, 'db');
    world.apply({ kind: 'nodeDies', name });
    await world.serve('rival', WEB, 1, PRODUCTION);
    // The node returns without a reboot, so the old Pod is still stopping.
    setNodeReady(world.api, name, 'True', world.clock.nowMs());
    world.kubelets.comeBack(name, false);
    await world.until(() => db.created === 2, 30);
    await world.pass(10);
    expect([db.gated.length, runningCpus(world, 'rival')]).toEqual([1, 1]);
    setLimit(world, 'role', 2);
    await untilCpus(world, 'db', 1);
  });
});

test('a pending instance that grows just before its victim ends passes no limit', async () => {
  // Role `eng/web` uses 1 of its 3 CPUs for `other`. A slow victim runs on node-1, which has 2.
  const world = await startWithLimit('role', 3, { nodes: [2, 4] });
  await world.deploy('batch/victim', 1, {
    tier: 'preemptible',
    cpus: 2,
    stopSeconds: 15,
    ...onHost('node-1'),
  });
  await world.serve('other', WEB, 1, { ...PRODUCTION, spec: onNode('node-2') });
  const seen = watchPods(world);
  world.service('first', WEB, 1, { ...PRODUCTION, spec: onNode('node-1'), cpus: 2 });
  await untilStopping(world, 'victim');
  // The room for 2 CPUs stays held, and the next passes see an instance that fits the new limit.
  setCpus(world, 'first', 1);
  await world.pass(2);
  setLimit(world, 'role', 2);
  await world.pass(2.2);
  setCpus(world, 'first', 2);
  await world.pass(0.2);
  for (const pod of livePods(world.api, 'victim')) world.deletePod(pod, { gracePeriodSeconds: 0 });
  await world.pass(10);
  expect(seen.peakCpus).toBeLessThanOrEqual(2);
  setLimit(world, 'role', 3);
  await untilCpus(world, 'first', 2);
});

/** Each owner keeps two preemptible tasks of 1 CPU, and replaces those that end. */
const OWNERS = {
  job: (world: GuestWorld) => world.service('job', WEB, 2),
  framework(world: GuestWorld) {
    const plan = { name: 'framework', role: WEB, instances: 2, cpus: 1 };
    const framework = new StoryFramework(world.api, plan);
    const poll = (): void => {
      framework.poll(world.leader.operator);
      world.clock.setTimer(1000, poll);
    };
    poll();
  },
};

test.each(['job', 'framework'] as const)(
  'a %s that is preempted for its quota does not take it back while a slower victim stops',
  async (owner) => {
    const world = await startWithLimit('role', 4, { nodes: [4, 4] });
    world.service('slow', 'batch', 2, { cpus: 3, stopSeconds: 25 });
    await untilCpus(world, 'slow', 6);
    OWNERS[owner](world);
    await world.pass(8);
    expect(usedCpus(world)).toBe(2);

    const seen = watchPods(world);
    world.service('urgent', WEB, 1, { ...PRODUCTION, cpus: 4 });
    await untilCpus(world, 'urgent', 4);
    expect(seen.stopped.toSorted()).toEqual([owner, owner, 'slow']);
    expect(seen.peakCpus).toBe(4);
  },
);
