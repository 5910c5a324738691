import { expect, test } from '@jest/globals';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { SharedReads } from './sharedReads.ts';

test('callers with the same key share one read, which is cached for ten seconds', async () => {
  const clock = new FakeClock();
  const reads = new SharedReads<number>(clock, 8);
  let count = 0;
  const ask = (): Promise<number> => Promise.resolve((count += 1));
  expect(await Promise.all([reads.read('a', ask), reads.read('a', ask)])).toEqual([1, 1]);
  await clock.advance(9_999);
  expect(await reads.read('a', ask)).toBe(1);
  await clock.advance(1);
  expect(await reads.read('a', ask)).toBe(2);
});

test('readSoon gives up on a slow journal after a second, and a later call gets the result', async () => {
  const clock = new FakeClock();
  const reads = new SharedReads<string>(clock, 8);
  const hanging = Promise.withResolvers<string>();
  const ask = (): Promise<string> => hanging.promise;
  const first = reads.readSoon('a', ask);
  await clock.advance(1_000);
  expect(await first).toBeUndefined();
  await clock.advance(14_000);
  hanging.resolve('what happened');
  await clock.settle();
  expect(await reads.readSoon('a', () => Promise.resolve('another'))).toBe('what happened');
});
