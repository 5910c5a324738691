import { describe, expect, test } from '@jest/globals';
import { RESOURCE_QUOTAS } from '../../../common/schema/kubeKinds.ts';
import { SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { kubeError } from '../../support/fakeApi/errors.ts';
import { BatchJob, Deployment, StatefulSet } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

const gangOf = (size: number) => ({ annotations: { 'mezzo.dev/gang-size': `${size}` } });

describe('a preempted gang', () => {
  test('stops whole if its evictions conflict until the preemptor runs', async () => {
    const world = await GuestWorld.start({ nodes: [6] });
    const train = await world.launch(BatchJob, 'batch/train', 6, gangOf(6));
    const urgent = world.run(Deployment, 'web/urgent', 1, { tier: 'production' });
    world.network.faultOf = (what) => {
      if (what === 'patch pods train-3' && urgent.running.length === 0)
        throw kubeError('conflict', 'the object has been modified');
      return undefined;
    };
    await world.until(() => urgent.running.length === 1, 40);
    await world.pass(30);
    expect([train.running.length, train.created, train.failures]).toEqual([0, 12, 0]);
  });

  test.each(['guests', 'tasks'])(
    'of %s stops whole after the death of the leader',
    async (kind) => {
      const world = await GuestWorld.start({ nodes: [4] });
      if (kind === 'guests') world.run(BatchJob, 'batch/train', 4, gangOf(4));
      else {
        world.service('train', 'batch', 4);
        const spec = { gang: { minCount: 4 } };
        world.api.patch(SERVICE_JOBS, { namespace: 'apps', name: 'train' }, 'merge', { spec });
      }
      const placed = () =>
        world.live.filter(({ metadata, spec }) => metadata.name.includes('train') && spec.nodeName);
      await world.pass(15);
      expect(placed()).toHaveLength(4);
      world.service('urgent', 'web', 1, { tier: 'production' });
      await world.killAfter(({ object }) => object.metadata.deletionTimestamp !== undefined);
      world.api.delete(SERVICE_JOBS, { namespace: 'apps', name: 'urgent' });
      world.cordon('node-1');
      await world.pass(50);
      world.startOperator();
      await world.pass(45);
      expect(placed().length).toBe(0);
    },
  );

  test('that lost only an elastic member replaces a drained one later', async () => {
    const world = await GuestWorld.start({ nodes: [4] });
    const train = await world.deploy('batch/train', 4, gangOf(3));
    await world.pass(5);
    await world.deploy('web/urgent', 1, { tier: 'production' });
    for (const pod of train.running.slice(0, 1)) train.evictPod(pod);
    await world.pass(40);
    expect([train.running.length, train.created]).toEqual([3, 6]);
  });
});

describe('under a ResourceQuota', () => {
  /** Gives the namespace `batch` a ResourceQuota. Each Pod counts as 1 in `entry`. */
  async function limited(entry: string, hard: number) {
    const world = await GuestWorld.start({ nodes: [8] });
    const metadata = { namespace: 'batch', name: 'team' };
    const count = () => world.pods.filter((pod) => pod.metadata.namespace === 'batch').length;
    const allow = (most: number, used = count()) => {
      hard = most;
      const status = { hard: { [entry]: `${most}` }, used: { [entry]: `${used}` } };
      world.api.patch(RESOURCE_QUOTAS, metadata, 'merge', { status });
    };
    world.api.create(RESOURCE_QUOTAS, { apiVersion: 'v1', kind: 'ResourceQuota', metadata });
    world.admitPods((pod) => {
      if (pod.metadata.namespace !== 'batch' || !pod.metadata.ownerReferences?.length) return pod;
      if (count() >= hard) throw kubeError('forbidden', 'exceeded quota');
      allow(hard, count() + 1);
      return pod;
    });
    return { world, allow };
  }

  test.each(['pods', 'requests.cpu'])('a gang starts only once %s admits all', async (entry) => {
    const { world, allow } = await limited(entry, 3);
    const train = world.run(StatefulSet, 'batch/train', 4, gangOf(4));
    await world.pass(45);
    expect(train.running.length).toBe(0);
    expect(world.events(train.gated[0])).toContain(`${entry} of ResourceQuota team`);
    allow(4);
    await world.until(() => train.running.length === 4, 40);
  });

  test('a parent waits until its children would be admitted', async () => {
    const { world, allow } = await limited('requests.cpu', 2);
    const annotations = { 'mezzo.dev/children': '2' };
    const runner = world.run(Deployment, 'batch/runner', 1, { annotations });
    await world.pass(20);
    expect(runner.running.length).toBe(0);
    allow(3);
    await world.until(() => runner.running.length === 1, 20);
  });

  test('two gangs do not count on the same rest', async () => {
    const { world } = await limited('pods', 6);
    const gangs = ['a', 'b'].map((name) => world.run(StatefulSet, `batch/${name}`, 4, gangOf(4)));
    await world.pass(45);
    expect(new Set(gangs.map(({ running }) => running.length))).toEqual(new Set([0, 4]));
  });

  test('a gang gives up its gathered room when the quota no longer admits it', async () => {
    const { world, allow } = await limited('pods', 4);
    const other = await world.launch(BatchJob, 'web/other', 6);
    const train = world.run(StatefulSet, 'batch/train', 4, gangOf(4));
    await world.pass(5);
    other.scale(7);
    await world.until(() => world.podSets('batch').some(({ gathering }) => gathering), 60);
    allow(3);
    await world.pass(30);
    other.remove();
    await world.pass(45);
    expect(train.running.length).toBe(0);
  });
});
