/** A new leader decides from `status.successors` as the former one did from memory. */

import { expect, test } from '@jest/globals';
import { NODES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { evictPod } from '../../support/fakeApi/podSubresources.ts';
import { keyOf } from '../jobs.ts';
import { untilLeader } from '../limits/limitFixtures.ts';
import { BatchJob, Deployment } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

async function changeLeader(world: GuestWorld): Promise<void> {
  world.replaceLeader();
  await untilLeader(world);
  await world.pass(3);
}

test.each([
  { isDeleted: true, started: 2 },
  { isDeleted: false, started: 0 },
])('the nodes of a Job that backs off are free only if it is deleted: %j', async (row) => {
  const world = await GuestWorld.start({ nodes: [4, 4] });
  const plan = { cpus: 4, stopSeconds: 1, annotations: { 'mezzo.dev/gang-size': '2' } };
  const job = await world.launch(BatchJob, 'batch/train', 2, plan);
  job.backOffMs = 80_000;
  const web = world.run(Deployment, 'web/web', 2, { cpus: 4 });
  for (const pod of job.running) world.deletePod(pod);
  await world.pass(5);
  await changeLeader(world);
  if (row.isDeleted) job.remove();
  await world.pass(10);
  expect(web.running.length).toBe(row.started);
});

test.each([
  { how: 'drained', started: 0 },
  { how: 'deleted', started: 1 },
])('a replica without room keeps its quota for long only after a drain: %j', async (row) => {
  const world = await GuestWorld.start({ nodes: [2, 1], limits: { web: 2 } });
  const web = await world.deploy('web/web', 1, { cpus: 2, stopSeconds: 1 });
  const backlog = world.run(BatchJob, 'web/backlog', 1);
  world.api.patch(NODES, { name: 'node-1' }, 'merge', { spec: { unschedulable: true } });
  const pod = web.running[0] as Pod;
  if (row.how === 'drained') evictPod(world.api, keyOf(pod), { by: 'drain' });
  else world.deletePod(pod);
  await world.pass(3);
  await changeLeader(world);
  await world.pass(70);
  expect(backlog.running.length).toBe(row.started);
});
