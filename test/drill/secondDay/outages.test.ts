import { expect, test } from '@jest/globals';
import { Outages } from './outages.ts';

test.each([
  { name: 'is unknown if the service was never ready', ready: [0, 0], seconds: undefined },
  { name: 'leaves out the first start', ready: [0, 0, 1], seconds: 0 },
  { name: 'is not replaced by a shorter one', ready: [2, 0, 0, 1, 0, 1], seconds: 2 },
  { name: 'may still last', ready: [1, 0, 1, 0, 0, 0], seconds: 3 },
])('the longest outage $name', ({ ready, seconds }) => {
  const outages = new Outages();
  for (const [second, pods] of ready.entries()) outages.note('shop/web', pods, second * 1000);
  expect(outages.longestOf('shop/web', ready.length * 1000)?.seconds).toBe(seconds);
});
