import { expect, test } from '@jest/globals';
import * as fc from '../../../test/support/fastCheck.ts';
import { planOf } from './plan.ts';
import { play } from './play.ts';
import { outcomeOf } from './report.ts';

type ScriptedRun = readonly [seconds: number, exitCode: number];

const ENDLESS: ScriptedRun = [Number.POSITIVE_INFINITY, 0];
const CRASH: ScriptedRun = [1, 1];

/** Plays a daemon without a failure limit, whose runs repeat. The `others` never end. */
function serve(runs: readonly ScriptedRun[], fields = {}, others: readonly string[] = []) {
  const processes = [
    { name: 'serve', daemon: true, maxFailures: 0, ...fields },
    ...others.map((name) => ({ name })),
  ];
  const { state, readiness } = play(
    { ...planOf({ processes }), judgesHealth: true },
    {
      untilMs: 1_000_000,
      run({ name }, run) {
        const [seconds, exitCode] = (name === 'serve' && runs[run % runs.length]) || ENDLESS;
        return { durationMs: seconds * 1000, exitCode };
      },
    },
  );
  const changes = readiness.map(({ atMs, isReady }) => `${atMs / 1000} ${isReady ? 'up' : 'down'}`);
  return [...changes, ...(state.result ? [outcomeOf(state).problems] : [])].join(', ');
}

test.each<[string, Parameters<typeof serve>, string]>([
  ['recovers from a bad start', [[CRASH, CRASH, ENDLESS]], '22 up'],
  ['crashes twice in a row', [[[400, 1], CRASH, CRASH, ENDLESS]], '10 up, 412 down, 427 up'],
  ['may be waiting for another process', [[CRASH], {}, ['db']], ''],
  ['has a limit of its own', [[CRASH], { maxFailures: 500 }], ''],
  ['is ephemeral', [[CRASH], { ephemeral: true }, ['main']], '0 up'],
  ['is a periodic chore', [[CRASH], { minDurationSeconds: 600 }, ['main']], '0 up'],
])('readiness with a daemon that %s', (_name, script, expected) => {
  expect(serve(...script)).toBe(expected);
});

test('a daemon that fails at every start is never ready, and fails its task by name', () => {
  const crash = fc.tuple(fc.integer({ min: 1, max: 9 }), fc.constant(7));
  fc.assert(
    fc.property(fc.array(crash, { minLength: 1 }), fc.nat(90), (runs, minDurationSeconds) => {
      expect(serve(runs, { minDurationSeconds })).toMatch(
        /^process serve failed at each of its \d+ starts \(exit code 7\)$/,
      );
    }),
  );
});

test('a daemon that succeeds or fails rarely stays ready', () => {
  const good = fc.constantFrom<ScriptedRun>([1, 0], [40, 0], [300, 1]);
  const pairs = fc.array(fc.tuple(good, fc.oneof(good, fc.constant(CRASH))), { minLength: 1 });
  fc.assert(
    fc.property(pairs, (runs) => {
      expect(serve(runs.flat())).toMatch(/^10? up$/);
    }),
  );
});
