import { expect, test } from '@jest/globals';
import { NODES } from '../../../common/schema/kubeKinds.ts';
import { DaemonSet, Deployment } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

/** Starts the Pod of a DaemonSet for `node-1`, with the affinity that the real controller gives it. */
function runDaemon(world: GuestWorld, path: string, cpus: number, podSpec: object = {}): DaemonSet {
  const matchFields = [{ key: 'metadata.name', operator: 'In', values: ['node-1'] }];
  const required = { nodeSelectorTerms: [{ matchFields }] };
  const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };
  return world.run(DaemonSet, path, 1, { cpus, podSpec: { affinity, ...podSpec } });
}

test.each(['web', 'plain'])(
  'a waiting Pod of a DaemonSet in namespace %s gets the room of tasks that end',
  async (namespace) => {
    const world = await GuestWorld.start({ nodes: [3] });
    const backlog = world.run(Deployment, 'batch/backlog', 6);
    await world.until(() => backlog.running.length === 3);
    const logs = runDaemon(world, `${namespace}/logs`, 2);
    for (let ended = 0; ended < 2; ended += 1) {
      await world.pass(5);
      for (const pod of backlog.running.slice(0, 1)) backlog.deletePod(pod);
    }
    await world.pass(10);
    expect([logs.running.length, backlog.running.length, backlog.gated.length]).toEqual([1, 1, 5]);
  },
);

test('a backlog does not fill a new node before the Pod of its DaemonSet exists', async () => {
  const world = await GuestWorld.start({ nodes: [3] });
  const taint = (taints: readonly object[]) => world.edit(NODES, 'node-1', { taints });
  taint([{ key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' }]);
  const backlog = world.run(Deployment, 'batch/backlog', 6);
  await world.pass(5);
  taint([]);
  await world.pass(1);
  const logs = runDaemon(world, 'plain/logs', 1);
  await world.pass(5);
  expect([logs.running.length, backlog.running.length, backlog.gated.length]).toEqual([1, 2, 4]);
});

test.each([
  { next: 'is held for its replacement', replicas: 1, backlogRuns: 2 },
  { next: 'goes to others if none comes', replicas: 0, backlogRuns: 3 },
])('the room of a daemon that ends $next', async ({ replicas, backlogRuns }) => {
  const world = await GuestWorld.start({ nodes: [3] });
  const logs = runDaemon(world, 'plain/logs', 1);
  await world.until(() => logs.running.length === 1);
  const backlog = world.run(Deployment, 'batch/backlog', 6);
  await world.until(() => backlog.running.length === 2);
  logs.scale(0);
  await world.until(() => logs.pods.length === 0, 60);
  await world.pass(1);
  logs.scale(replicas);
  await world.pass(15);
  expect([logs.running.length, backlog.running.length]).toEqual([replicas, backlogRuns]);
});

test.each([
  { cause: 'is larger than its node', cpus: 5, podSpec: {} },
  { cause: 'does not fit beside another daemon', cpus: 4, podSpec: {} },
  { cause: 'has a gate', cpus: 3, podSpec: { schedulingGates: [{ name: 'example.com/wait' }] } },
  { cause: 'is refused for a label', cpus: 3, podSpec: { nodeSelector: { disk: 'ssd' } } },
])('the Pod of a DaemonSet that $cause holds no room', async ({ cpus, podSpec }) => {
  const world = await GuestWorld.start({ nodes: [4] });
  const logs = runDaemon(world, 'web/logs', 1);
  await world.until(() => logs.running.length === 1);
  runDaemon(world, 'plain/never', cpus, podSpec);
  await world.pass(2);
  await world.deploy('batch/shop', 3);
});
