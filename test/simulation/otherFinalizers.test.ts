import { expect, test } from '@jest/globals';
import { PODS } from '../../common/schema/kubeKinds.ts';
import { Shop } from './shop.ts';

test.each([
  ['under one operator', false],
  ['across a restart', true],
])('a deleted Pod that another finalizer holds is replaced once, %s', async (_when, restarts) => {
  const shop = new Shop({ instances: 1 });
  await shop.untilRolledOut('good:1');
  const { api } = shop.all;
  const name = shop.live[0]?.metadata.name ?? '';
  const key = { name, namespace: 'apps' };
  const names = (): string[] => [...api.all(PODS)].map(({ metadata }) => metadata.name);
  api.patch(PODS, key, 'json', [{ op: 'add', path: '/metadata/finalizers/-', value: 'x.io/y' }]);
  api.delete(PODS, key);
  if (restarts) shop.replaceOperator('two');
  await shop.clock.advance(restarts ? 180_000 : 10_000);
  const successor = name.replace(/0$/, '1');
  expect(names()).toEqual([name, successor]);
  expect(shop.report).toBe('AllInstancesRunning: 1 of 1 instances run');
  expect(api.get(PODS, key)?.metadata.finalizers).toEqual(['x.io/y']);
  api.patch(PODS, key, 'merge', { metadata: { finalizers: null } });
  await shop.clock.advance(10_000);
  expect(names()).toEqual([successor]);
});
