import { expect, test } from '@jest/globals';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import type { Commit } from '../../support/fakeApiServer.ts';
import { MadeUpCluster } from './madeUpCluster.ts';

/** Moves `web-INSTANCE` to node 2 for the job `large`. The new instance has the next number. */
function move(cluster: MadeUpCluster, instance: number): void {
  const { api, safety, clock } = cluster;
  const name = `web-${instance}`;
  const { uid } = api.get(PODS, { namespace: 'apps', name }).metadata;
  const moves = [{ uid, to: 'node-2', instance: instance + 1 }];
  const object: object = {
    ...api.get(SERVICE_JOBS, { namespace: 'apps', name: 'large' }),
    status: { preemptions: [{ id: name, phase: 'Evicting', moves }] },
  };
  safety.books.facts.moves.note({ change: { object } } as Commit, clock.monotonicMs());
  cluster.launch(`web-${instance + 1}`, { node: 'node-2' });
  cluster.stop(name, 'drain');
  cluster.end(name);
}

function afterOneMove(): MadeUpCluster {
  const cluster = new MadeUpCluster();
  cluster.job('web');
  cluster.job('large', { cpus: 4 });
  cluster.launch('web-0');
  move(cluster, 0);
  return cluster;
}

test('finds a move after which the waiting task does not start', async () => {
  const cluster = afterOneMove();
  await cluster.lead(60);
  expect(cluster.found).toEqual(['a move lets no waiting task start']);
});

test.each([
  { minutes: 59, expected: ['a task moves twice within an hour'] },
  { minutes: 61, expected: [] },
])('judges a second move of a task after $minutes minutes', async ({ minutes, expected }) => {
  const cluster = afterOneMove();
  cluster.launch('large-0');
  await cluster.lead(60 * minutes);
  move(cluster, 1);
  expect(cluster.found).toEqual(expected);
});
