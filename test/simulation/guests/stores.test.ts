import { expect, test } from '@jest/globals';
import { NAMESPACES, PERSISTENT_VOLUME_CLAIMS } from '../../../common/schema/kubeKinds.ts';
import { customKind } from '../../support/fakeApi/kinds.ts';
import { makeVolume } from '../../support/pretendScheduler.ts';
import { pyTorchJob } from '../../support/trainingManifests.ts';
import { BatchJob, Deployment, SparkApplication, StatefulSet } from './controllers.ts';
import { type GuestPlan, withRequests } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';
import { type OwnerOptions, PodOwner } from './podOwner.ts';

const claim = (claimName: string) => ({
  volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }],
});
const running = (image: string): GuestPlan => ({
  podSpec: {
    containers: withRequests({ cpu: '1' }).containers.map((main) => ({ ...main, image })),
  },
});

/** Gives each Pod the claim of a `volumeClaimTemplate`. */
class ClaimingSet extends StatefulSet {
  protected override createPod(...[name, owner, labels]: Parameters<PodOwner['createPod']>): void {
    const spec = { ...this.template.spec, ...claim(`data-${name}`) };
    super.createPod(name, owner, labels, { ...this.template, spec });
  }
}

class PyTorchJob extends PodOwner {
  protected sync(): void {
    const { ref, spec } = pyTorchJob({
      Worker: { replicas: this.replicas, template: this.template },
    });
    if (this.created === 0) this.api.register(customKind(ref));
    const owner = this.publish(ref, this.name, { spec });
    for (let index = 0; index < this.replicas; index += 1) {
      const name = `${this.name}-worker-${index}`;
      if (this.pods.every(({ metadata }) => metadata.name !== name))
        this.createPod(name, owner, {
          'training.kubeflow.org/job-name': this.name,
          'training.kubeflow.org/replica-type': 'worker',
          'training.kubeflow.org/replica-index': String(index),
        });
    }
  }
}

type Owner = new (options: OwnerOptions) => PodOwner;

/** Four Pods fill the cluster, and another role asks for its half. */
async function contest(Kind: Owner, plan: GuestPlan, replicas = 4) {
  const world = await GuestWorld.start({
    nodes: [4],
    config: { sharing: { reclaim: 'FairShare', afterMs: 2000, minRunMs: 0 } },
  });
  for (const name of ['shared', ...[0, 1, 2, 3].map((index) => `data-app-${index}`)]) {
    world.make(PERSISTENT_VOLUME_CLAIMS, `web/${name}`, { accessModes: ['ReadWriteMany'] });
    makeVolume(world.api, { namespace: 'web', name }, 'node-1');
  }
  const owner = world.run(Kind, 'web/app', replicas, plan);
  await world.until(() => owner.running.length === 4, 60);
  const job = world.run(BatchJob, 'batch/crunch', 2);
  await world.pass(60);
  return { world, owner, job };
}

test.each<[string, Owner, GuestPlan]>([
  ['an etcd', StatefulSet, running('etcd:3.5')],
  ['a Deployment of redis', Deployment, running('redis:7')],
  ['a StatefulSet whose Pods have claims of their own', ClaimingSet, {}],
])('a fair share takes no Pod of %s without a waiver, and says so', async (_name, Kind, plan) => {
  const { world, owner, job } = await contest(Kind, plan);
  expect([owner.created, owner.running.length]).toEqual([4, 4]);
  expect(world.podSets('batch')[0]?.pending?.summary).toMatch(
    /another store; allow their eviction with the label mezzo.dev\/tier=preemptible on namespace web/,
  );
  const labels = { 'mezzo.dev/tier': 'preemptible' };
  world.api.patch(NAMESPACES, { name: 'web' }, 'merge', { metadata: { labels } });
  await world.until(() => job.running.length === 2, 60);
});

test('a guarantee takes the Pods of a store', async () => {
  const { world, owner, job } = await contest(Deployment, running('redis:7'));
  expect(job.running).toEqual([]);
  world.quota('batch', { guarantees: { cpus: 2 } });
  await world.pass(60);
  expect([owner.running.length, job.running.length]).toEqual([2, 2]);
});

test.each<[string, Owner, GuestPlan, number]>([
  ['a StatefulSet without claims', StatefulSet, {}, 4],
  ['a StatefulSet whose Pods share a claim', StatefulSet, { podSpec: claim('shared') }, 4],
  ['a Deployment whose Pods share a claim', Deployment, { podSpec: claim('shared') }, 4],
  ['a Job with the image of a database', BatchJob, running('postgres:16'), 4],
  ['Spark executors with a claim', SparkApplication, { podSpec: claim('shared') }, 3],
  ['Spark executors with the image of a store', SparkApplication, running('redis:7'), 3],
  ['a PyTorchJob with a checkpoint volume', PyTorchJob, { podSpec: claim('shared') }, 4],
])('a fair share takes the Pods of %s', async (_name, Kind, plan, replicas) => {
  const { job } = await contest(Kind, plan, replicas);
  expect(job.running).toHaveLength(2);
});
