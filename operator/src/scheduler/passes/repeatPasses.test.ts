import { expect, jest, test } from '@jest/globals';
import { sleep } from '../../../../common/ports/clock.ts';
import { KubeApiError } from '../../../../common/ports/kubeApi.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { silentLog } from '../../../../test/support/frameworkHarness.ts';
import { Channel } from '../../runtime/controller.ts';
import { repeatPasses, type Wake } from './repeatPasses.ts';

/** `passes` has the roles of each pass, or `all`. */
function start(decide: (clock: FakeClock) => Promise<void>) {
  const [clock, wakes, warn] = [new FakeClock(), new Channel<Wake>(), jest.fn()];
  const passes: string[] = [];
  const consider = (roles?: ReadonlySet<string>, onDecided?: () => void): Promise<void> => {
    passes.push(roles ? [...roles].join() : 'all');
    return decide(clock).finally(onDecided);
  };
  const stop = repeatPasses({ consider, wakes }, clock, { ...silentLog, warn });
  const wake = (role: string) => wakes.send({ kind: 'search', role });
  return { clock, stop, warn, passes, wake };
}

test.each([
  ['forbidden', 3],
  ['conflict', 0],
] as const)('passes continue after the error %s, with %i warnings', async (code, warnings) => {
  const { clock, passes, warn } = start(() => Promise.reject(new KubeApiError(code, 'refused')));
  await clock.advance(3_000);
  expect([passes.length, warn.mock.calls.length]).toEqual([3, warnings]);
});

test('no further pass starts if the loop is stopped during a pass', async () => {
  const running = Promise.withResolvers<void>();
  const { clock, stop, passes, wake } = start(() => running.promise);
  await clock.advance(1_000);
  wake('web');
  stop();
  running.resolve();
  await clock.advance(5_000);
  expect(passes).toEqual(['all']);
});

test('wakes share a pass, and one that comes during a pass gets the next', async () => {
  const { clock, passes, wake } = start((each) => sleep(each, 10));
  wake('a');
  wake('b');
  await clock.advance(5);
  wake('a');
  await clock.advance(1_000);
  expect(passes).toEqual(['a,b', 'a', 'all']);
});

test('a flood of wakes takes a fifth of the time, and does not starve the passes for all roles', async () => {
  const { clock, passes, wake } = start((each) => sleep(each, 20));
  for (let ms = 0; ms < 5_000; ms += 5) {
    wake('web');
    await clock.advance(5);
  }
  const { all = [], web = [] } = Object.groupBy(passes, (roles) => roles);
  expect(all).toHaveLength(4);
  expect(web.length).toBeGreaterThan(40);
  expect(web.length * 20).toBeLessThanOrEqual(1_020);
});
