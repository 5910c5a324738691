import { describe, expect, test } from '@jest/globals';
import { DEPLOYMENTS, NODES, PODS, REPLICA_SETS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { evictPod } from '../../support/fakeApi/podSubresources.ts';
import { keyOf } from '../jobs.ts';
import { cordon } from '../model/changes.ts';
import { BatchJob, Deployment, StatefulSet } from './controllers.ts';
import { onHost } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';
import { type OwnerOptions, PodOwner } from './podOwner.ts';

/** An operator that Mezzo does not know. It creates a Pod once the former one is gone. */
class Database extends PodOwner {
  protected override readonly restartPolicy = 'Always';

  protected sync(): void {
    const ref = { ...REPLICA_SETS, group: 'example.com', kind: 'Database', plural: 'databases' };
    if (this.created === 0) this.api.register({ ref });
    while (this.pods.length < this.replicas)
      this.createPod(`${this.name}-${this.created}`, this.ownerObject(ref, this.name));
  }
}

/** One revision of an Argo Rollout, with a name such as `web-5f7c9d`. */
class ArgoReplicaSet extends PodOwner {
  protected override readonly restartPolicy = 'Always';

  protected sync(): void {
    const owner = this.ownerObject(REPLICA_SETS, this.name);
    const labels = { 'rollouts-pod-template-hash': this.name.slice('web-'.length) };
    this.keepActive(this.pods, this.replicas, () =>
      this.createPod(`${this.name}-${this.created}`, owner, labels),
    );
  }
}

class FlinkTaskManagers extends PodOwner {
  protected sync(): void {
    const owner = this.ownerObject(DEPLOYMENTS, 'flink');
    this.keepActive(this.pods, this.replicas, () =>
      this.createPod(`${this.name}-${this.created}`, owner),
    );
  }
}

const OWNERS: Record<string, new (options: OwnerOptions) => PodOwner> = {
  Deployment,
  StatefulSet,
  Database,
};
const NODE_SPECS = {
  open: {},
  cordoned: { unschedulable: true },
  tainted: { taints: [{ key: 'karpenter.sh/disrupted', effect: 'NoSchedule' }] },
};

/** Starts a service in the role `web`. Returns a function that lists its running Pods. */
async function serve(world: GuestWorld, kind: string, replicas: number, stopSeconds = 20) {
  const Owner = OWNERS[kind];
  const owner = Owner && (await world.launch(Owner, 'web/web', replicas, { stopSeconds }));
  if (!owner) await world.serve('web', 'web', replicas, { stopSeconds });
  return () => owner?.running ?? world.runningTasks('web');
}

function drain({ api }: GuestWorld, [pod]: readonly Pod[], spec: object): void {
  api.patch(NODES, { name: pod?.spec.nodeName ?? '' }, 'merge', { spec });
  evictPod(api, keyOf(pod as Pod), { by: 'drain' });
}

// A new leader can only presume the vacancies of Pods that wait, so this hold must be stored at once.
test('a deleted replica keeps its room if the leader dies at once, and the successor comes late', async () => {
  const world = await GuestWorld.start({ nodes: [2] });
  const web = await world.launch(ArgoReplicaSet, 'web/web-5f7c9d', 2, { stopSeconds: 1 });
  const backlog = world.run(BatchJob, 'web/backlog', 1);
  await world.pass(5);
  web.isRemoved = true;
  web.deletePod(web.running[0] as Pod);
  await world.pass(0.2);
  world.leader.clock.kill();
  await world.pass(3);
  world.startOperator();
  await world.pass(20);
  web.isRemoved = false;
  web.scale(2);
  await world.pass(10);
  expect([web.running.length, backlog.running.length]).toEqual([2, 0]);
});

describe.each([...Object.keys(OWNERS), 'ServiceJob'])('an evicted Pod of a %s', (kind) => {
  test.each([
    ['open', 'the same'],
    ['open', 'a new'],
    ['cordoned', 'the same'],
    ['cordoned', 'a new'],
    ['tainted', 'the same'],
  ] as const)('keeps its quota from a backlog: %s node, %s leader', async (node, leader) => {
    const world = await GuestWorld.start({ nodes: [8, 8], limits: { web: 3 } });
    const running = await serve(world, kind, 3);
    const backlog = world.run(BatchJob, 'web/backlog', 4);
    await world.pass(5);
    if (leader === 'a new') world.replaceLeader();
    drain(world, running(), NODE_SPECS[node]);
    await world.pass(30);
    expect([running().length, backlog.gated.length, backlog.created]).toEqual([3, 4, 4]);
  });

  test.each(['the same', 'a new'])(
    'returns to a full cluster before a backlog that has waited longer: %s leader',
    async (leader) => {
      const world = await GuestWorld.start({ nodes: [1, 3] });
      const running = await serve(world, kind, 4, 1);
      const backlog = world.run(BatchJob, 'web/backlog', 4);
      await world.pass(5);
      for (const pod of running().filter(({ spec }) => spec.nodeName === 'node-1'))
        drain(world, [pod], NODE_SPECS.cordoned);
      if (leader === 'a new') world.replaceLeader();
      await world.pass(120);
      world.api.patch(NODES, { name: 'node-1' }, 'merge', { spec: { unschedulable: false } });
      await world.pass(15);
      expect([running().length, backlog.running.length]).toEqual([4, 0]);
    },
  );
});

const LOSSES: Record<string, (world: GuestWorld, pod: Pod) => unknown> = {
  'its kubelet evicts': (world, pod) =>
    world.setStatus(PODS, keyOf(pod), { phase: 'Failed', reason: 'Evicted' }),
  'is lost with its node': (world) => world.apply({ kind: 'nodeDies', name: 'node-1' }),
  'a user deletes': ({ api }, pod) => api.delete(PODS, keyOf(pod), { by: 'user' }),
  'is evicted': (world, pod) => drain(world, [pod], NODE_SPECS.open),
  'is drained': (world, pod) => drain(world, [pod], NODE_SPECS.cordoned),
};

describe.each(['Deployment', 'ServiceJob', 'gang'])('a %s keeps the quota of a Pod', (kind) => {
  test.each(Object.keys(LOSSES))('that %s', async (loss) => {
    const world = await GuestWorld.start({ nodes: [3], limits: { web: 3 } });
    if (kind === 'gang') await world.serve('web', 'web', 3, { spec: { gang: { minCount: 2 } } });
    const running =
      kind === 'gang' ? () => world.runningTasks('web') : await serve(world, kind, 3, 2);
    world.apply({ kind: 'node', name: 'node-2', cpus: 8 });
    const backlog = world.run(BatchJob, 'web/backlog', 4);
    await world.pass(5);
    const before = running();
    LOSSES[loss]?.(world, before[0] as Pod);
    await world.pass(40);
    expect(running()).not.toEqual(before);
    expect([running().length, backlog.gated.length, backlog.created]).toEqual([3, 4, 4]);
  });
});

test('the replacement of an evicted Pod uses free room before that Pod has ended', async () => {
  const world = await GuestWorld.start({ nodes: [4] });
  const running = await serve(world, 'Deployment', 1);
  drain(world, running(), NODE_SPECS.open);
  await world.pass(4);
  expect(running()).toHaveLength(1);
});

test('the ReplicaSets of an Argo Rollout pass their room on, and free it after a scale-down', async () => {
  const world = await GuestWorld.start({ nodes: [16], limits: { web: 4 } });
  const stable = await world.launch(ArgoReplicaSet, 'web/web-5f7c9d', 4);
  const backlog = world.run(BatchJob, 'web/backlog', 4);
  const canary = world.run(ArgoReplicaSet, 'web/web-86b4d5', 0);
  await world.pass(5);
  for (const step of [1, 2, 3, 4]) {
    stable.scale(4 - step);
    canary.scale(step);
    await world.until(() => canary.running.length === step);
  }
  expect(backlog.created).toBe(4);
  expect(canary.pods[0]?.metadata.annotations?.['mezzo.dev/admitted-as']).toContain(
    '"replicaset-web-86b4d5-',
  );
  canary.scale(3);
  await world.until(() => backlog.running.length === 1, 40);
});

test('Pods that a Deployment controls directly are no rollout, and reclaim their share', async () => {
  const sharing = { reclaim: 'FairShare', afterMs: 0, minRunMs: 0 } as const;
  const world = await GuestWorld.start({ nodes: [8], config: { sharing } });
  const flink = await world.deploy('web/flink', 2);
  await world.deploy('batch/other', 6);
  const workers = world.run(FlinkTaskManagers, 'web/worker', 2);
  await world.pass(30);
  expect([workers.running.length, flink.created]).toEqual([2, 2]);
});

describe.each(['Deployment', 'StatefulSet', 'ServiceJob'])(
  'a %s whose role is owed room',
  (kind) => {
    const sharing = { reclaim: 'FairShare', afterMs: 30_000, minRunMs: 300_000 } as const;

    async function besideBorrower() {
      const world = await GuestWorld.start({ nodes: [2], config: { sharing } });
      const running = await serve(world, kind, 2, 1);
      world.apply({ kind: 'node', name: 'node-2', cpus: 4 });
      const batch = await world.launch(BatchJob, 'batch/batch', 4);
      return { world, running, batch };
    }

    test('reclaims at once after a drain, but only for its essential Pod', async () => {
      const { world, running, batch } = await besideBorrower();
      for (const pod of running()) drain(world, [pod], NODE_SPECS.cordoned);
      await world.until(() => running().length === 1, 15);
      await world.pass(40);
      expect([running().length, batch.running.length]).toEqual([1, 3]);
    });

    test('still reclaims at once after a change of leader', async () => {
      const { world, running } = await besideBorrower();
      world.apply(cordon('node-2'));
      for (const pod of running()) drain(world, [pod], NODE_SPECS.cordoned);
      await world.pass(90);
      world.replaceLeader();
      await world.pass(20);
      world.apply(cordon('node-2', false));
      await world.until(() => running().length === 1, 15);
    });

    test('waits for the minimum run time after a preemption', async () => {
      const { world, running, batch } = await besideBorrower();
      world.waive('web');
      await world.deploy('batch/urgent', 1, {
        cpus: 2,
        tier: 'production',
        podSpec: onHost('node-1'),
      });
      await world.pass(40);
      expect([running().length, batch.created]).toEqual([0, 4]);
    });
  },
);

test.each(['StatefulSet', 'ServiceJob'])(
  'a gang cannot plan with the room of a %s whose evicted Pod still stops',
  async (kind) => {
    const world = await GuestWorld.start({ nodes: [3] });
    const running = await serve(world, kind, 2);
    const gang = world.run(BatchJob, 'batch/gang', 2, { labels: { 'mezzo.dev/gang-size': '2' } });
    await world.pass(5);
    drain(world, running(), NODE_SPECS.open);
    await world.pass(10);
    expect(world.podSets('batch')[0]?.gathering?.phase).not.toBe('Starting');
    await world.pass(15);
    expect([running().length, gang.running.length]).toEqual([2, 0]);
  },
);
