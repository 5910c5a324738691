import { expect, test } from '@jest/globals';
import { describeFailingProcess } from './failingProcess.ts';
import type { Row } from './runnerLog.ts';

const run = (at: number, state: Row['state'] = 'Failed'): Row => ({
  name: 'fetch',
  run: at,
  state,
  startedMs: at * 5_000,
  ...(state !== 'Running' && { endedMs: at * 5_000 + 1_000, exitCode: state === 'Failed' ? 3 : 0 }),
});
const THRICE = [run(0), run(1), run(2)];
const WAITING: Row = { name: 'serve', state: 'Waiting', note: 'follows check, fetch' };
const SKIPPED: Row = { name: 'serve', state: 'Skipped', note: 'not started: fetch failed' };
const FAILS = 'process fetch keeps failing (exit code 3)';

test.each<[string, readonly Row[], string | undefined]>([
  ['two failures', [run(0), run(1), WAITING], undefined],
  ['three failures', THRICE, FAILS],
  ['a process that waits for it', [...THRICE, WAITING], `${FAILS}, so serve has not started`],
  ['a new run', [...THRICE, run(19, 'Running')], FAILS],
  ['a run that lasts', [...THRICE, run(3, 'Running')], undefined],
  ['a success', [...THRICE, run(3, 'Succeeded')], undefined],
  ['failures after a success', [run(0, 'Succeeded'), run(1), run(2), run(3)], FAILS],
  [
    'a final failure',
    [run(0), SKIPPED],
    'process fetch has failed (exit code 3), so serve has not started',
  ],
])('%s', (_name, table, text) => {
  expect(describeFailingProcess(table, [], 100_000)).toBe(text);
});

test('an ignored process may fail', () => {
  expect(describeFailingProcess(THRICE, ['fetch'], 100_000)).toBeUndefined();
});
