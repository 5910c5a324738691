import { expect, jest, test } from '@jest/globals';
import { KubeApiError } from '../../../../common/ports/kubeApi.ts';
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
  const warn = jest.fn();
  const stop = repeatPasses({ consider }, clock, { ...silentLog, warn });
  return { clock, stop, warn, passes: () => passes };
}

test.each([
  ['forbidden', 3],
  ['conflict', 0],
] as const)('passes continue after the error %s, with %i warnings', async (code, warnings) => {
  const { clock, passes, warn } = start(() => Promise.reject(new KubeApiError(code, 'refused')));
  await clock.advance(3_000);
  expect([passes(), warn.mock.calls.length]).toEqual([3, warnings]);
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
