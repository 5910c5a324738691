import { expect, test } from '@jest/globals';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { POOLS, ROLES, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import type { Commit } from '../../support/fakeApiServer.ts';
import { MadeUpCluster } from './madeUpCluster.ts';

/** Announces that `web-INSTANCE` moves to node 2 for the job `large`. The new instance has the next number. */
function announce(cluster: MadeUpCluster, instance: number): void {
  const { api, safety, clock } = cluster;
  const name = `web-${instance}`;
  const { uid } = api.get(PODS, { namespace: 'apps', name }).metadata;
  const moves = [{ uid, from: 'node-1', to: 'node-2', instance: instance + 1 }];
  const object: object = {
    ...api.get(SERVICE_JOBS, { namespace: 'apps', name: 'large' }),
    status: { preemptions: [{ id: name, phase: 'Evicting', moves }] },
  };
  safety.books.facts.moves.note({ change: { object } } as Commit, clock.monotonicMs());
}

function move(cluster: MadeUpCluster, instance: number, node = 'node-2'): void {
  const name = `web-${instance}`;
  announce(cluster, instance);
  cluster.launch(`web-${instance + 1}`, { node });
  cluster.stop(name, 'drain');
  cluster.end(name);
}

function afterOneMove(cluster = new MadeUpCluster(), node?: string): MadeUpCluster {
  cluster.job('web');
  cluster.job('large', { cpus: 4 });
  cluster.launch('web-0');
  move(cluster, 0, node);
  return cluster;
}

test.each([
  ['ops', ['a move lets no waiting task start']],
  ['eng', []],
])('judges a useless move after an edit of the role %s', async (role, expected) => {
  const cluster = afterOneMove();
  await cluster.lead(1);
  cluster.edit(ROLES, role, { weight: 2 });
  await cluster.lead(60);
  expect(cluster.found).toEqual(expected);
});

const IN_VAIN = ['a move lets no waiting task start'];

test.each([
  { when: 'may reclaim it', expected: [] },
  { when: 'may not reclaim', reclaim: 'Never', expected: IN_VAIN },
  { when: 'would have the higher share', weight: 0.1, expected: IN_VAIN },
  { when: 'finds too little freed for the waiter', isBlocked: true, expected: IN_VAIN },
])(
  'judges a move whose room goes to another role that $when',
  async ({ reclaim = 'FairShare', weight = 1, isBlocked, expected }) => {
    const cluster = new MadeUpCluster();
    cluster.safety.books.facts.topLevelReclaim = reclaim;
    cluster.edit(ROLES, 'ops', { weight });
    cluster.job('blocker', { cpus: 1 });
    if (isBlocked) cluster.launch('blocker-0');
    cluster.job('rival', { role: 'ops', cpus: 3 });
    await afterOneMove(cluster).lead(1);
    cluster.launch('rival-0');
    await cluster.lead(60);
    expect(cluster.found).toEqual(expected);
  },
);

test('finds a held place in another pool, and a new task that ignores it', async () => {
  const cluster = new MadeUpCluster();
  cluster.create(POOLS, 'zone', { byLabel: 'zone' });
  await cluster.lead(5);
  afterOneMove(cluster, 'node-1').launch('large-0', { node: 'node-2' });
  await cluster.lead(60);
  expect(cluster.found).toEqual([
    'a move leaves its pool',
    'a moved task starts outside its held place',
  ]);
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

const NO_PLACE = ['a moved task gets no place'];

test.each([
  { taker: 'outranks it', spec: {}, expected: [] },
  { taker: 'has the same rank', spec: { tier: 'preemptible' }, expected: NO_PLACE },
  { taker: 'leaves enough room', spec: { cpus: 2 }, expected: NO_PLACE },
  { taker: 'completes a gang', spec: { gang: { minCount: 2 } }, expected: NO_PLACE },
  { taker: 'joins a complete gang', spec: { gang: { minCount: 1 } }, expected: [] },
])(
  'judges a moved task whose place goes to another waiting instance that $taker',
  async ({ spec, expected }) => {
    const cluster = new MadeUpCluster();
    cluster.job('web', { movable: true, strictNumbers: true });
    cluster.job('large', { cpus: 3, instances: 2, tier: 'production', ...spec });
    cluster.launch('web-0');
    await cluster.lead(5);
    announce(cluster, 0);
    cluster.stop('web-0', 'drain');
    cluster.end('web-0');
    cluster.launch('large-0');
    await cluster.lead(1);
    cluster.launch('large-1', { node: 'node-2' });
    await cluster.lead(60);
    expect(cluster.found).toEqual(expected);
  },
);

test.each([
  { instances: 2, minAvailable: 1, expected: [] },
  { instances: 2, minAvailable: 0, expected: NO_PLACE },
  { instances: 1, minAvailable: 1, expected: NO_PLACE },
])(
  'judges a moved task of $instances whose place goes to a peer with minAvailable $minAvailable',
  async ({ instances, minAvailable, expected }) => {
    const cluster = new MadeUpCluster();
    cluster.job('web', { instances, movable: true, strictNumbers: true });
    cluster.job('large', { cpus: 3, instances: 2, sla: { minAvailable } });
    for (let at = 0; at < instances; at += 1) cluster.launch(`web-${at}`, { cpus: at ? 1 : 2 });
    await cluster.lead(5);
    announce(cluster, 0);
    cluster.stop('web-0', 'drain');
    cluster.end('web-0');
    cluster.launch('large-0');
    await cluster.lead(1);
    cluster.launch('large-1', { node: 'node-2' });
    await cluster.lead(60);
    expect(cluster.found).toEqual(expected);
  },
);
