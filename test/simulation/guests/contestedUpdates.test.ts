import { expect, test } from '@jest/globals';
import { leaseOf } from '../../../operator/src/manager/operatorConfig.ts';
import { kubeError } from '../../support/fakeApi/errors.ts';
import { Deployment } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

const JOBS = ['one', 'two', 'three'];
const NEW_IMAGE = { template: { image: 'app:2' } };

/** Three services fill the cluster. By default their Pods end faster than the API server answers. */
async function fullCluster(outsiders = 3, stopSeconds = 0) {
  // On the slow server, a shorter lease would expire behind the lists that check quiet watches.
  const world = await GuestWorld.start({ nodes: [2, 2, 2], config: leaseOf(15_000) });
  for (const name of JOBS) world.service(name, 'web', 2, { tier: 'production', stopSeconds });
  const running = () => JOBS.flatMap((name) => world.runningTasks(name));
  await world.until(() => running().length === 6);
  const backlog = world.run(Deployment, 'plain/backlog', outsiders);
  await world.pass(10);
  world.network.delayMs = 200;
  /** Edits all jobs. Returns how many of their former Pods, new Pods and outsiders run afterwards. */
  const edit = async (spec: object) => {
    const former = new Set(running().map(({ metadata }) => metadata.uid));
    for (const name of JOBS) world.editService(name, spec);
    await world.pass(45 + 2 * stopSeconds);
    const old = running().filter(({ metadata }) => former.has(metadata.uid)).length;
    return { old, replaced: running().length - old, outsiders: backlog.running.length };
  };
  return { world, edit };
}

const ALL_REPLACED = { old: 0, replaced: 6, outsiders: 0 };
const isOfBlockingPod = (what: string): boolean => what.includes('stand-in-');

test.each([
  { what: 'a restart', edits: [{ update: { restart: 'now' } }] },
  { what: 'an update and its rollback', edits: [NEW_IMAGE, { update: { revision: 1 } }] },
])('pending Pods outside Mezzo get no room during $what', async ({ edits }) => {
  const { edit } = await fullCluster();
  for (const spec of edits) expect(await edit(spec)).toEqual(ALL_REPLACED);
});

test('an update keeps the room of Pods that need more than a minute to stop', async () => {
  const { edit } = await fullCluster(3, 70);
  expect(await edit(NEW_IMAGE)).toEqual(ALL_REPLACED);
});

test('an update keeps its room although the first writes of stand-ins are lost', async () => {
  const { world, edit } = await fullCluster();
  let calls = 0;
  world.network.faultOf = (what) =>
    isOfBlockingPod(what) && calls++ < 6 ? 'requestLost' : undefined;
  expect(await edit(NEW_IMAGE)).toEqual(ALL_REPLACED);
});

test.each(['forbidden', 'unavailable'] as const)(
  'an update goes on if every stand-in fails as %s',
  async (code) => {
    const { world, edit } = await fullCluster();
    world.scheduler.isPaused = true;
    world.admitPods((object) => {
      if (isOfBlockingPod(object.metadata.name)) throw kubeError(code, 'not here');
      return object;
    });
    expect(await edit(NEW_IMAGE)).toEqual(ALL_REPLACED);
    expect(world.network.writes.some(isOfBlockingPod)).toBe(true);
  },
);

test('an update writes no stand-in while no Pod waits for kube-scheduler', async () => {
  const { world, edit } = await fullCluster(0);
  expect(await edit(NEW_IMAGE)).toEqual(ALL_REPLACED);
  expect(world.network.writes.filter(isOfBlockingPod)).toEqual([]);
});
