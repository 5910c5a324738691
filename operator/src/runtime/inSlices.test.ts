import { expect, test } from '@jest/globals';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { inSlices } from './inSlices.ts';

test("yields to the event loop between slices, and resolves with the generator's result", async () => {
  const clock = new FakeClock();
  const taken: string[] = [];
  function* steps(): Generator<void, string> {
    taken.push('first');
    yield;
    taken.push('second');
    return 'done';
  }
  const result = inSlices(steps(), { clock, sliceMs: 0, restMs: 10 });
  await clock.advance(9);
  expect(taken).toEqual(['first']);
  await clock.advance(1);
  expect(taken).toEqual(['first', 'second']);
  expect(await result).toBe('done');
});
