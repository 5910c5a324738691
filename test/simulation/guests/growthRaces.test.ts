import { expect, test } from '@jest/globals';
import { podRequests } from '../../../common/schema/podRequests.ts';
import { Deployment } from './controllers.ts';
import { isActive } from './guestFacts.ts';
import { onHost } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';
import { resize } from './resize.ts';

/** The role `web` has one Pod of one CPU, and may have two CPUs. Cycles pause after every step. */
async function halfFull(nodes: readonly number[]) {
  const world = await GuestWorld.start({ nodes, config: { sliceMs: 0 } });
  world.quota('web', { limits: { cpus: 2 } });
  const [pod] = (await world.deploy('web/grows', 1, { tier: 'production' })).pods;
  await world.pass(3);
  const cpusOfWeb = () =>
    world.pods
      .filter((each) => each.metadata.namespace === 'web' && each.spec.nodeName && isActive(each))
      .reduce((sum, each) => sum + (podRequests(each)['cpus'] ?? 0) / 1000, 0);
  return { world, cpusOfWeb, grow: () => resize(world.api, pod, '2') };
}

test.each([0, 1, 2, 4])(
  'a role keeps its limit if a guest grows in pause %d of the cycle that places another',
  async (pause) => {
    const { world, cpusOfWeb, grow } = await halfFull([16]);
    const growAfter = (left: number) => (): unknown =>
      left > 0 ? world.clock.setTimer(0, growAfter(left - 1)) : grow();
    world.run(Deployment, 'web/next', 1);
    // The Deployment creates its Pod after 20 ms.
    world.clock.setTimer(21, growAfter(pause));
    await world.pass(15);
    expect(cpusOfWeb()).toBe(2);
  },
);

test('a role keeps its limit if a guest grows just before the victim of another has ended', async () => {
  const { world, cpusOfWeb, grow } = await halfFull([2]);
  world.apply({ kind: 'node', name: 'node-2', cpus: 1 });
  const podSpec = onHost('node-2');
  const victims = await world.deploy('batch/victim', 1, { podSpec, tier: 'preemptible' });
  world.kubelets.cutOff('node-2');
  world.run(Deployment, 'web/next', 1, { podSpec, tier: 'production' });
  await world.until(() => !victims.pods.every(isActive));
  await world.pass(2.2);
  grow();
  await world.pass(0.2);
  for (const pod of victims.pods.filter((each) => !isActive(each)))
    world.deletePod(pod, { gracePeriodSeconds: 0 });
  await world.pass(15);
  expect(cpusOfWeb()).toBe(2);
});

test.each([{ limits: { cpus: 2 } }, { tierLimits: [{ tier: 'production', limits: { cpus: 2 } }] }])(
  'a role keeps %j if a task grows while the room of a successor is empty',
  async (quota) => {
    const world = await GuestWorld.start({ nodes: [16] });
    world.quota('web', quota);
    world.service('grows', 'web', 1, { tier: 'production' });
    const next = await world.deploy('web/next', 1, { tier: 'production' });
    world.network.faultOf = (what) =>
      what.startsWith('patch pods next') ? 'forbidden' : undefined;
    next.rollOut();
    await world.pass(3);
    expect(next.running).toEqual([]);
    resize(world.api, world.runningTasks('grows')[0], '2');
    await world.pass(0.2);
    world.network.faultOf = () => undefined;
    await world.pass(20);
    const running = [...world.runningTasks('grows'), ...next.running];
    expect(running.map((pod) => podRequests(pod)['cpus'])).toEqual([1000, 1000]);
  },
);
