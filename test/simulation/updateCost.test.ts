import { expect, test } from '@jest/globals';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { rollbackQuotasIn } from '../../operator/src/capacity/rollbackQuota.ts';
import type { Cache } from '../../operator/src/runtime/cache.ts';
import { ended } from '../support/operatorWorld.ts';
import { plainWorld } from './exampleWorld.ts';

/** Three jobs with a node each. Two are being updated, and their old tasks stop very slowly. */
async function twoSlowUpdates() {
  const cluster = plainWorld([], {
    startMs: 5,
    stepsOf: () => [{ afterMs: 0, ready: true }],
    stopMsOf: ({ metadata }) => (metadata.name.startsWith('quick') ? 1_000 : 25_000),
  });
  cluster.role('eng');
  cluster.quota('eng', { limits: { cpus: '3' } });
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  for (const name of ['quick', 'slow-a', 'slow-b']) {
    cluster.addNode(`node-${name}`, { cpu: '1', memory: '1Gi', pods: '10' });
    cluster.make(SERVICE_JOBS, name, { role: 'eng', instances: 1, template });
  }
  const { world, controllers } = (await cluster.startLeader()).parts();
  const { clock } = cluster;
  await clock.advance(20_000);
  const update = (name: string) => cluster.editService(name, { template: { image: 'app:2' } });
  for (const name of ['slow-a', 'slow-b']) update(name);
  await clock.advance(12_000);
  const holds = () => controllers.loop.state.unspent(controllers.holds.list());
  return { clock, world, update, holds };
}

test("the steps of one update leave the other updates' holds untouched", async () => {
  const { clock, world, update, holds } = await twoSlowUpdates();
  const before = holds();
  update('quick');
  await clock.advance(5_000);
  expect(world.pods.list().map(({ spec }) => spec.containers[0]?.image)).toContain('app:2');
  expect(holds().map((hold) => before.includes(hold))).toEqual([true, true]);
});

test('a hold takes the room of the old task in the step in which that task ends', async () => {
  const { world, holds } = await twoSlowUpdates();
  const heldCpus = () => holds().map(({ resources }) => resources['cpus'] ?? 0);
  expect(heldCpus()).toEqual([0, 0]);
  const [old] = world.pods.byIndex('job', 'ServiceJob/apps/slow-a') as [Pod];
  // Change the cache directly, so that neither a cycle nor a reconcile runs first.
  (world.pods as Cache<Pod>).revise(old.metadata, (pod) => ({ ...pod, status: ended(0) }));
  expect(heldCpus()).toEqual([1000, 0]);
});

test('the holds and rollback quotas of running updates are listed without reading a Pod', async () => {
  const { world, holds } = await twoSlowUpdates();
  holds();
  const refuse = () => {
    throw new Error('Pods were read');
  };
  Object.assign(world.pods, { get: refuse, list: refuse, byIndex: refuse });
  expect([holds().length, rollbackQuotasIn(world)]).toEqual([2, []]);
});
