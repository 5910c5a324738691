import { expect, test } from '@jest/globals';
import { FakeClock } from '../../test/support/fakeClock.ts';
import { repeat } from './clock.ts';

test('a repeating timer can be cancelled from inside or outside its callback', async () => {
  const clock = new FakeClock();
  const seen: string[] = [];
  const endFirst = repeat(clock, 10, () => {
    if (seen.push('first') === 3) endFirst();
  });
  const endSecond = repeat(clock, 100, () => seen.push('second'));
  await clock.advance(100);
  expect(seen).toEqual(['first', 'first', 'first', 'second']);
  endSecond();
  await clock.advance(1_000);
  expect(seen).toHaveLength(4);
});
