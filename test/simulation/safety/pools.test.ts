import { expect, test } from '@jest/globals';
import { NODES } from '../../../common/schema/kubeKinds.ts';
import { POOLS, ROLES } from '../../../common/schema/mezzoKinds.ts';
import { MadeUpCluster } from './madeUpCluster.ts';

const PASSED = ['a role passes its limit in a pool'];
const ON_NODE_2 = { node: 'node-2' };

/** Node 1 is in the pool `fast`, where `eng` may run one task. Node 2 is in `zone/node-2`. */
async function twoPools(lagMs = 0): Promise<MadeUpCluster> {
  const cluster = new MadeUpCluster({ lagMs });
  cluster.create(POOLS, 'zone', { byLabel: 'zone' });
  cluster.create(POOLS, 'fast', { selector: { zone: 'node-1' } });
  cluster.quota('eng', { pools: [{ name: 'fast', limits: { cpus: 2 } }] });
  await cluster.lead(100);
  return cluster;
}

test("an ancestor's limit in a pool counts only the tasks in that pool", async () => {
  const cluster = await twoPools();
  cluster.job('web', { instances: 3 });
  cluster.launch('web-0', ON_NODE_2);
  cluster.launch('web-1');
  expect(cluster.found).toEqual([]);
  cluster.launch('web-2');
  expect(cluster.found).toEqual(PASSED);
});

test.each([
  { limit: 1, expected: [] },
  { limit: 2, expected: ['a gang spans several pools'] },
])('judges a gang of two in two pools, if a zone may have $limit members', async (row) => {
  const cluster = await twoPools();
  const constraints = [{ attribute: 'zone', operator: 'MaxPerValue', limit: row.limit }];
  cluster.job('web', { instances: 2, gang: { minCount: 2 }, constraints });
  cluster.launch('web-0', ON_NODE_2);
  cluster.launch('web-1');
  expect(cluster.found).toEqual(row.expected);
});

test.each([
  { name: 'count in its new pool', lagMs: 0, expected: PASSED },
  { name: 'may count in its old pool while a watch is late', lagMs: 60_000, expected: [] },
])('the tasks of a relabelled node $name', async ({ lagMs, expected }) => {
  const cluster = await twoPools(lagMs);
  cluster.job('web', { instances: 2 });
  cluster.launch('web-0', ON_NODE_2);
  const patch = { metadata: { labels: { zone: 'node-1' } } };
  cluster.api.patch(NODES, { name: 'node-2' }, 'merge', patch);
  await cluster.lead(5);
  cluster.launch('web-1');
  expect(cluster.found).toEqual(expected);
});

test.each([
  { spec: { pools: ['zone/node-2'] }, kind: 'a task starts outside its list of pools' },
  { spec: { gang: { minCount: 2 } }, kind: 'a gang spans several pools' },
])('finds that $kind', async ({ spec, kind }) => {
  const cluster = await twoPools();
  cluster.job('web', { instances: 3, ...spec });
  for (const name of ['web-0', 'web-1']) cluster.launch(name, ON_NODE_2);
  expect(cluster.found).toEqual([]);
  cluster.launch('web-2');
  expect(cluster.found).toEqual([kind]);
});

test('finds a victim of the same role and priority, even if it can run in another pool', async () => {
  const cluster = await twoPools();
  cluster.edit(ROLES, 'eng', { sharing: { reclaim: 'FairShare' } });
  cluster.job('old');
  cluster.launch('old-0');
  cluster.job('new', { pools: ['fast'] });
  await cluster.lead(30);
  cluster.stop('old-0', 'preempt');
  expect(cluster.found).toEqual(['a victim has no beneficiary']);
});
