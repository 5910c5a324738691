import { expect, test } from '@jest/globals';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { AssumedPods } from './assumedPods.ts';

const podOn = (name: string, nodeName: string): Pod => ({
  metadata: { name, namespace: 'apps' },
  spec: { nodeName, containers: [] },
});

test('a Pod that is launched again on another agent counts only on the new agent', () => {
  const pods = new AssumedPods();
  const [first, other, again] = [podOn('a', 'node-1'), podOn('b', 'node-1'), podOn('a', 'node-2')];
  for (const pod of [first, other, again]) pods.add(pod);
  expect([pods.list('node-1'), pods.list('node-2')]).toEqual([[other], [again]]);
  pods.delete(first);
  expect([pods.list(), pods.list('node-2')]).toEqual([[other], []]);
});
