import { expect, test } from '@jest/globals';
import { FakeClock } from '../../test/support/fakeClock.ts';
import { ExpiringCache } from './expiringCache.ts';

test('set() evicts expired values even if they are never read again', async () => {
  const clock = new FakeClock();
  const cache = new ExpiringCache<number>(clock, 32);
  cache.set('first', 1, 1_000);
  cache.set('second', 2, 5_000);
  await clock.advance(1_000);
  cache.set('third', 3, 1_000);
  expect([cache.size, cache.get('second')]).toEqual([2, 2]);
});
