import { expect, test } from '@jest/globals';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { CyclePacer } from './cyclePacer.ts';

test('cycles that trigger each other are one batch interval apart', async () => {
  const apartMs = 10;
  const clock = new FakeClock();
  const startsMs: number[] = [];
  const pacer = new CyclePacer({
    clock,
    batchMs: 10,
    sliceMs: 4,
    *begin(startedMs) {
      startsMs.push(startedMs);
      yield pacer.trigger();
    },
    onDone: () => undefined,
    untilNextMs: () => 1000,
  });
  pacer.start();
  await clock.advance(1 + 2 * apartMs);
  expect(startsMs.map((atMs) => atMs - (startsMs[0] ?? 0))).toEqual([0, apartMs, 2 * apartMs]);
});

test('a slice has the same length after a long pause', () => {
  let nowMs = 0;
  const timers: (() => void)[] = [];
  const setTimer = (_delayMs: number, fire: () => void) => {
    timers.push(fire);
    return () => undefined;
  };
  new CyclePacer({
    clock: { nowMs: () => nowMs, monotonicMs: () => nowMs, setTimer },
    batchMs: 10,
    sliceMs: 4,
    *begin() {
      for (;;) yield void (nowMs += 1);
    },
    onDone: () => undefined,
    untilNextMs: () => 1000,
  }).start();
  const nextSliceMs = (): number => {
    const fromMs = (nowMs += 900);
    timers.shift()?.();
    return nowMs - fromMs;
  };
  expect([nextSliceMs(), nextSliceMs()]).toEqual([4, 4]);
});
