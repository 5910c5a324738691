import { expect, test } from '@jest/globals';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { CyclePacer } from './cyclePacer.ts';

test.each([
  { queued: 0, apartMs: 10 },
  { queued: 20, apartMs: 10 },
  { queued: 200, apartMs: 100 },
  { queued: 50_000, apartMs: 250 },
])('cycles are $apartMs ms apart while $queued Pods are queued', async ({ queued, apartMs }) => {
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
    queuedPods: () => queued,
  });
  pacer.start();
  await clock.advance(1 + 2 * apartMs);
  expect(startsMs.map((atMs) => atMs - (startsMs[0] ?? 0))).toEqual([0, apartMs, 2 * apartMs]);
});

test.each([
  { otherMs: 6, sliceMs: 4 },
  { otherMs: 24, sliceMs: 8 },
  { otherMs: 900, sliceMs: 12 },
])('after $otherMs ms of other work, a slice lasts $sliceMs ms', ({ otherMs, sliceMs }) => {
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
    queuedPods: () => 0,
  }).start();
  const nextSliceMs = (): number => {
    const fromMs = (nowMs += otherMs);
    timers.shift()?.();
    return nowMs - fromMs;
  };
  expect([nextSliceMs(), nextSliceMs()]).toEqual([4, sliceMs]);
});
