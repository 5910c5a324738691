import { expect, test } from '@jest/globals';
import * as fc from '../../../test/support/fastCheck.ts';
import { type ProcessProbation, planOf } from './plan.ts';
import { play } from './play.ts';
import { outcomeOf } from './report.ts';

type ScriptedRun = readonly [seconds: number, exitCode: number];

const ENDLESS: ScriptedRun = [Number.POSITIVE_INFINITY, 0];
const CRASH: ScriptedRun = [1, 1];

const SIDE = { name: 'side', daemon: true };
const MAIN = { name: 'main' };
const FETCH = { name: 'fetch' };

const UNLIMITED = { maxFailures: 0 };
const PROBATION = { processes: ['serve'], watchMs: 20_000, deadlineMs: 600_000 };

const crashes = (length: number): ScriptedRun[] => Array.from({ length }, () => CRASH);

/** Plays a daemon with a high failure limit, whose runs repeat. Of the `others`, only `FETCH` ends. */
function serve(
  runs: readonly ScriptedRun[],
  fields = {},
  others: readonly { name: string }[] = [],
  probation?: ProcessProbation,
) {
  const processes = [{ name: 'serve', daemon: true, maxFailures: 500, ...fields }, ...others];
  const { state, readiness } = play(
    { ...planOf({ processes }), judgesHealth: true, probation },
    {
      untilMs: 1_000_000,
      run({ name }, run) {
        if (name === FETCH.name) return { durationMs: 118_000 };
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
  ['may be waiting for another process', [[CRASH], {}, [MAIN, SIDE]], ''],
  ['works once a slow step has ended', [[...crashes(21), ENDLESS], {}, [FETCH, SIDE]], '136 up'],
  ['is left alone by a slow step', [[...crashes(21), ENDLESS], {}, [FETCH]], '136 up'],
  [
    'still fails a minute after a slow step',
    [[CRASH], {}, [FETCH, SIDE]],
    'process serve failed at each of its 31 starts (exit code 1)',
  ],
  ['has worked before', [[[400, 1], ...crashes(200)]], '10 up, 412 down'],
  ['has worked beside another', [[[400, 1], ...crashes(200)], {}, [SIDE]], '10 up, 412 down'],
  ['is a chore beside a daemon', [[CRASH], { minDurationSeconds: 60 }, [SIDE]], '0 up'],
  ['has no limit', [[CRASH], UNLIMITED], '0 up'],
  ['has no limit, beside another', [[CRASH], UNLIMITED, [SIDE]], '0 up'],
  [
    'never works on probation',
    [[CRASH], UNLIMITED, [SIDE], PROBATION],
    'process serve failed at each of its 11 starts (exit code 1); maxFailures does not apply, because an update must not break what worked before',
  ],
  [
    'reaches its own limit on probation',
    [[CRASH], { maxFailures: 2 }, [SIDE], PROBATION],
    'process serve failed 2 times (exit code 1)',
  ],
  [
    'crashes within its watch',
    [[[15, 1], ENDLESS], UNLIMITED, [], PROBATION],
    '10 up, 15 down, 30 up',
  ],
  ['fails after its probation', [[[40, 1], ...crashes(200)], UNLIMITED, [], PROBATION], '10 up'],
  ['is ephemeral', [[CRASH], { ephemeral: true }, [MAIN]], '0 up'],
  ['is a periodic chore', [[CRASH], { minDurationSeconds: 600 }, [MAIN]], '0 up'],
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

test.each([
  [500, [SIDE]],
  [500, []],
])(
  'a daemon with maxFailures %d that never works fails its task beside %j',
  (maxFailures, others) => {
    expect(serve([[1, 7]], { maxFailures }, others)).toBe(
      'process serve failed at each of its 11 starts (exit code 7)',
    );
  },
);

test('a daemon that succeeds or fails rarely stays ready', () => {
  const good = fc.constantFrom<ScriptedRun>([1, 0], [40, 0], [300, 1]);
  const pairs = fc.array(fc.tuple(good, fc.oneof(good, fc.constant(CRASH))), { minLength: 1 });
  fc.assert(
    fc.property(pairs, (runs) => {
      expect(serve(runs.flat())).toMatch(/^10? up$/);
    }),
  );
});
