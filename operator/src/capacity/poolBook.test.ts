import { expect, test } from '@jest/globals';
import { MAX_POOLS, poolOf } from '../../../common/model/pools.ts';
import { NODES } from '../../../common/schema/kubeKinds.ts';
import { POOLS } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../test/support/operatorWorld.ts';
import { correctionOf } from './poolNames.ts';

function clusterWith(models: readonly string[], spec = {}) {
  const cluster = new OperatorWorld(new FakeClock());
  cluster.make(POOLS, 'gpu', { byLabel: 'model', ...spec });
  for (const model of models)
    cluster.api.create(NODES, { metadata: { name: model, labels: { model } } });
  return { cluster, poolOn: (name: string) => poolOf(cluster.world.nodes.get({ name })?.status) };
}

test('a value has the order of its Pool, unless it has its own', () => {
  const models = ['t4', 'h100', 'constructor'];
  const { poolOn } = clusterWith(models, { order: 5, orderByValue: { h100: 20 } });
  expect(models.map((model) => poolOn(model).order)).toEqual([5, 20, 5]);
});

test('a Pool with a selector takes the nodes of a value, and is named in its place', () => {
  const { cluster, poolOn } = clusterWith(['h100']);
  const correction = () => correctionOf('gpu/h100', cluster.world.pools.list(), []);
  expect([poolOn('h100').name, correction()]).toEqual(['gpu/h100', undefined]);
  cluster.make(POOLS, 'dear', { selector: { model: 'h100' } });
  expect([poolOn('h100').name, correction()]).toEqual([
    'dear',
    'pool dear takes all its nodes, so write dear',
  ]);
});

test('a pool beyond the limit gets its nodes once another has none', () => {
  const { cluster, poolOn } = clusterWith([
    ...Array.from({ length: MAX_POOLS }, (_none, at) => `m${at}`),
    'z',
  ]);
  expect(poolOn('z').name).toBe('default');
  cluster.api.delete(NODES, { name: 'm0' }, {});
  expect(poolOn('z').name).toBe('gpu/z');
});
