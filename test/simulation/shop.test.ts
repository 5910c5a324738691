import { expect, test } from '@jest/globals';
import { Shop } from './shop.ts';

test('a launch above the capacity of its node fails the test', async () => {
  const shop = new Shop({ instances: 9 });
  shop.admitPods((pod) => ({ ...pod, spec: { ...pod.spec, nodeName: 'node-1' } }));
  await expect(shop.clock.advance(5_000)).rejects.toThrow('the oracle "capacity" objects');
});
