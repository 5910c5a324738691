import { expect, test } from '@jest/globals';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { silentLog } from '../../../../test/support/frameworkHarness.ts';
import { repeatPasses } from './repeatPasses.ts';

function start(pass: () => Promise<void>) {
  const clock = new FakeClock();
  let passes = 0;
  const consider = (): Promise<void> => {
    passes += 1;
    return pass();
  };
  return { clock, stop: repeatPasses({ consider }, clock, silentLog), passes: () => passes };
}

test('passes continue after one has failed', async () => {
  const { clock, passes } = start(() => Promise.reject(new Error('conflict')));
  await clock.advance(3_000);
  expect(passes()).toBe(3);
});

test('no further pass starts if the loop is stopped during a pass', async () => {
  const running = Promise.withResolvers<void>();
  const { clock, stop, passes } = start(() => running.promise);
  await clock.advance(1_000);
  stop();
  running.resolve();
  await clock.advance(5_000);
  expect(passes()).toBe(1);
});
