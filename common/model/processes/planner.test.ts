import { describe, expect, test } from '@jest/globals';
import * as fc from '../../../test/support/fastCheck.ts';
import { longestStopMs, type ProcessTemplate, planOf } from './plan.ts';
import { play, type Script } from './play.ts';
import { processFaults } from './processFaults.ts';
import { exitCodeOf, outcomeOf, rowsOf, terminationMessage } from './report.ts';
import { finalTable, outcomeIn } from './runnerLog.ts';

const FOREVER = Number.POSITIVE_INFINITY;

/** A process with its behaviour. A run takes `seconds`, and the exit codes repeat. */
type Scripted = NonNullable<ProcessTemplate['processes']>[number] & {
  readonly seconds?: number;
  readonly exits?: readonly number[];
  readonly termSeconds?: number;
};

function run(processes: readonly Scripted[], more: ProcessTemplate & Partial<Script> = {}) {
  const template = { ...more, processes };
  expect(processFaults(template)).toEqual([]);
  const { state, atMs, effects } = play(planOf(template), {
    untilMs: 86_400_000,
    ...more,
    run(spec, number) {
      const {
        seconds = 10,
        exits = [0],
        termSeconds = 0,
      } = processes.find(({ name }) => name === spec.name) ?? {};
      return {
        durationMs: seconds * 1000,
        exitCode: exits[number % exits.length] ?? 0,
        termMs: termSeconds * 1000,
      };
    },
  });
  const story = effects.map((effect) => {
    if (effect.kind === 'start') return `${effect.atMs / 1000} ${effect.spec.name}`;
    return `${effect.atMs / 1000} ${effect.kind === 'call' ? effect.call.path : `${effect.signal} ${effect.name}`}`;
  });
  const { result, problems } = outcomeOf(state);
  return {
    state,
    effects,
    atMs,
    problems,
    story: [...story, `${atMs / 1000} ${result}`].join(', '),
  };
}

describe('order and failures', () => {
  test('in a diamond only the failed process repeats, and the join starts once', () => {
    const { story } = run([
      { name: 'a' },
      { name: 'b', after: ['a'] },
      { name: 'c', after: ['a'], maxFailures: 2, exits: [1, 0] },
      { name: 'd', after: ['b', 'c'] },
    ]);
    expect(story).toBe('0 a, 10 b, 10 c, 25 c, 35 d, 45 Succeeded');
  });

  test('the pause counts from the end of a run', () => {
    const { story, problems, state } = run([{ name: 'a', maxFailures: 3, exits: [7] }]);
    expect(story).toBe('0 a, 15 a, 30 a, 40 Failed');
    expect(problems).toBe('process a failed 3 times (exit code 7)');
    expect(exitCodeOf(state)).toBe(7);
  });

  test('a task below its failure limit, or without one, succeeds and names the failed', () => {
    const a = { name: 'a', exits: [1] };
    expect(run([a, { name: 'b' }], { runner: { maxFailures: 2 } })).toMatchObject({
      story: '0 a, 0 b, 10 Succeeded',
      problems: 'process a failed (exit code 1)',
    });
    expect(run([a, { name: 'b', exits: [2] }], { runner: { maxFailures: 0 } })).toMatchObject({
      story: '0 a, 0 b, 10 Succeeded',
      problems: 'process a failed (exit code 1); process b failed (exit code 2)',
    });
  });

  test('a task in which nothing can run fails below its limit, even beside an ephemeral', () => {
    const { story, state } = run(
      [
        { name: 'a', exits: [1] },
        { name: 'b', after: ['a'] },
        { name: 'c', after: ['b'] },
        { name: 'e', ephemeral: true, seconds: FOREVER },
      ],
      { runner: { maxFailures: 2 } },
    );
    expect(story).toBe('0 a, 0 e, 10 SIGTERM e, 10 Failed');
    expect(rowsOf(state).slice(1, 3)).toEqual(
      ['b', 'c'].map((name) => ({ name, state: 'Skipped', note: 'not started: a failed' })),
    );
  });

  test('a daemon that fails once fails its task', () => {
    expect(run([{ name: 'd', daemon: true, exits: [1] }]).story).toBe('0 d, 10 Failed');
  });

  test('the successes of a daemon do not reset its failures', () => {
    expect(run([{ name: 'd', daemon: true, maxFailures: 3, exits: [1, 0] }]).story).toBe(
      '0 d, 15 d, 30 d, 45 d, 60 d, 70 Failed',
    );
  });

  test('an ephemeral daemon runs all day, and its old runs are pruned', () => {
    const { state } = run([
      { name: 'main', seconds: FOREVER },
      { name: 'rotate', daemon: true, ephemeral: true, minDurationSeconds: 50 },
    ]);
    expect(state.phase.kind).toBe('active');
    expect(rowsOf(state).map((row) => row.run)).toEqual([0, 1436, 1437, 1438, 1439, 1440]);
  });

  test('a failed ephemeral harms neither its follower nor the task', () => {
    const { story } = run([
      { name: 'main', seconds: 60 },
      { name: 'e', ephemeral: true, exits: [1] },
      { name: 'f', ephemeral: true, after: ['e'] },
    ]);
    expect(story).toBe('0 main, 0 e, 10 f, 60 Succeeded');
  });

  test('under a concurrency limit, an ephemeral does not take the place of an ordinary process', () => {
    const processes = [
      { name: 'e', ephemeral: true, seconds: FOREVER },
      { name: 'a' },
      { name: 'b' },
    ];
    expect(run(processes, { runner: { maxConcurrency: 1 } }).story).toBe(
      '0 a, 0 e, 10 b, 20 SIGTERM e, 20 Succeeded',
    );
  });
});

describe('the end of a task', () => {
  const main = { name: 'main', seconds: FOREVER };
  const tidy = { name: 'tidy', final: true };

  test('an ephemeral is stopped, and then the finals run in their order', () => {
    const { story } = run([
      { name: 'a' },
      { name: 'e', ephemeral: true, seconds: FOREVER, termSeconds: 2 },
      tidy,
      { name: 'last', final: true, after: ['tidy'] },
    ]);
    expect(story).toBe('0 a, 0 e, 10 SIGTERM e, 12 tidy, 22 last, 32 Succeeded');
  });

  test.each([
    [4, '5 SIGTERM proxy, 31 SIGKILL proxy, 31 Killed'],
    [FOREVER, '31 SIGKILL main, 31 SIGTERM proxy, 33 SIGKILL proxy, 33 Killed'],
  ])('an ephemeral outlives a program that needs %d s to stop', (termSeconds, rest) => {
    const proxy = { name: 'proxy', ephemeral: true, seconds: FOREVER, termSeconds: FOREVER };
    const { story } = run([{ ...main, termSeconds }, proxy], { stopAtMs: 1000 });
    expect(story).toBe(`0 main, 0 proxy, 1 SIGTERM main, ${rest}`);
  });

  test('a failed final is recorded, and changes neither the result nor other finals', () => {
    expect(
      run([{ name: 'a' }, { ...tidy, exits: [1] }, { name: 'save', final: true, seconds: 20 }]),
    ).toMatchObject({
      story: '0 a, 10 tidy, 10 save, 30 Succeeded',
      problems: 'final process tidy failed (exit code 1)',
    });
  });

  test('a process that ignores SIGTERM leaves the finals their whole time', () => {
    expect(
      run(
        [
          { ...main, termSeconds: FOREVER },
          { ...tidy, seconds: 29 },
        ],
        { stopAtMs: 1000 },
      ),
    ).toMatchObject({
      story: '0 main, 1 SIGTERM main, 31 SIGKILL main, 31 tidy, 60 Killed',
      problems: '',
    });
  });

  test('the finals of a stopped task get 900 s, and no more', () => {
    const more = { stopAtMs: 1000, runner: { finalizationSeconds: 900 } };
    expect(run([main, { ...tidy, seconds: FOREVER }], more)).toMatchObject({
      story: '0 main, 1 SIGTERM main, 1 tidy, 901 SIGKILL tidy, 901 Killed',
      problems: 'final processes ran out of time: tidy',
    });
  });

  test('a stop during the finals changes nothing', () => {
    expect(run([{ name: 'a' }, tidy], { stopAtMs: 12_000 }).story).toBe(
      '0 a, 10 tidy, 20 Succeeded',
    );
  });

  test.each([
    ['refuses connections', false, FOREVER, '1 /abortabortabort, 1 SIGTERM main, 1 Killed'],
    ['answers and goes on', true, FOREVER, '6 /abortabortabort, 11 SIGTERM main, 11 Killed'],
    ['hangs', undefined, FOREVER, '2 /abortabortabort, 3 SIGTERM main, 3 Killed'],
    ['exits', true, 3, '3 Killed'],
  ])('HTTP calls to a program that %s', (_name, isAnswered, seconds, rest) => {
    const { story } = run(
      [
        { name: 'main', seconds },
        { name: 'next', after: ['main'] },
      ],
      {
        ports: [{ name: 'health', containerPort: 80 }],
        runner: { shutdown: { port: 'health' } },
        stopAtMs: 1000,
        answer: () => isAnswered,
      },
    );
    expect(story).toBe(`0 main, 1 /quitquitquit, ${rest}`);
  });

  test('the message that a killed container leaves says that the finals did not run', () => {
    const message = terminationMessage(run([main, tidy]).state, () => []);
    expect(outcomeIn(message)).toEqual({
      result: 'Lost',
      problems: 'the whole container was killed while main ran; final processes did not run: tidy',
    });
    expect(finalTable([], message).map(({ state }) => state)).toEqual(['Lost', 'Skipped']);
  });

  test('a long table gives way to the outcome and to the latest runs', () => {
    const many = Array.from({ length: 20 }, (_, index) => ({
      name: `p${index}`,
      maxFailures: 9,
      exits: [1],
    }));
    const message = terminationMessage(run(many).state, (name) => [`[${name}/8] no space`]);
    expect(message.length).toBeLessThanOrEqual(3072);
    expect(finalTable([], message).filter((row) => row.run === 8)).toHaveLength(20);
    expect(message).toMatch(/\[p0\/8\] no space\n\[mezzo\] Failed: process p0 failed 9 times/);
  });
});

test.each<[string, readonly Scripted[]]>([
  [
    'a cycle keeps b, c from starting',
    [{ name: 'a' }, { name: 'b', after: ['c'] }, { name: 'c', after: ['b'] }],
  ],
  [
    'process a follows a process that is not listed before',
    [{ name: 'a', after: ['b'] }, { name: 'b' }],
  ],
  [
    'process b follows a daemon',
    [
      { name: 'a', daemon: true },
      { name: 'b', after: ['a'] },
    ],
  ],
  [
    'process b follows an ephemeral',
    [
      { name: 'a', ephemeral: true },
      { name: 'b', after: ['a'] },
    ],
  ],
  [
    'process b mixes final and ordinary',
    [
      { name: 'a', final: true },
      { name: 'b', after: ['a'] },
    ],
  ],
  ['process a follows a process that does not exist', [{ name: 'a', after: ['x'] }]],
  ['process start is listed twice', [{ name: 'start' }, { name: 'start' }]],
  [
    'neither ephemeral nor final',
    [
      { name: 'a', ephemeral: true },
      { name: 'b', final: true },
    ],
  ],
  ['above the number of daemons', [{ name: 'a', daemon: true }, { name: 'b' }]],
  ['longer than 120 KiB', ['a', 'b'].map((name) => ({ name, shell: 'é'.repeat(32_000) }))],
])('validation finds: %s', (fault, processes) => {
  expect(processFaults({ processes, runner: { maxConcurrency: 1 } })).toEqual([
    expect.stringContaining(fault),
  ]);
});

test('any valid plan keeps its order and concurrency, and stops in time, its ephemerals last', () => {
  const seconds = fc.constantFrom(1, 7, FOREVER);
  const behaviour = fc.record({
    kind: fc.constantFrom('plain', 'plain', 'daemon', 'ephemeral', 'final'),
    leaders: fc.subarray([0, 1, 2, 3]),
    exits: fc.array(fc.nat(1), { minLength: 1, maxLength: 3 }),
    maxFailures: fc.nat(3),
    termSeconds: seconds,
    seconds,
  });
  const limits = fc.record({ maxFailures: fc.nat(2), maxConcurrency: fc.nat(3) });
  const property = fc.property(fc.array(behaviour, { maxLength: 6 }), limits, (all, runner) => {
    const processes = all.map(({ kind, leaders, ...rest }, index) => ({
      ...rest,
      [kind]: true,
      name: `p${index}`,
      after: leaders.filter((at) => at < index && all[at]?.kind === kind).map((at) => `p${at}`),
    }));
    fc.pre(processFaults({ processes, runner }).length === 0);
    const { state, atMs, effects } = run(processes, { runner, stopAtMs: 20_000 });
    expect(state.phase.kind).toBe('ended');
    expect(atMs).toBeLessThanOrEqual(20_000 + longestStopMs(state.plan));
    const runs = state.processes.flatMap(({ spec, runs: own }) =>
      own.map((it) => ({ ...spec, endedMs: FOREVER, ...it })),
    );
    const ordinary = runs.filter(({ final, ephemeral }) => !final && !ephemeral);
    const programEndMs = Math.max(...ordinary.map(({ endedMs }) => endedMs));
    for (const { name } of runs.filter(({ ephemeral }) => ephemeral)) {
      const first = effects.find((effect) => effect.kind === 'signal' && effect.name === name);
      expect(first?.atMs ?? FOREVER).toBeGreaterThanOrEqual(programEndMs);
      expect(first ?? {}).not.toHaveProperty('signal', 'SIGKILL');
    }
    for (const { startedMs, after, final, ephemeral } of runs) {
      const beside = runs.filter((it) => it.startedMs <= startedMs && it.endedMs > startedMs);
      const done = runs.filter((it) => it.endedMs <= startedMs && (ephemeral || it.exitCode === 0));
      const counted = beside.filter((other) => !other.ephemeral);
      expect(counted.length).toBeLessThanOrEqual(runner.maxConcurrency || FOREVER);
      expect(final && beside.some((it) => !it.final)).toBe(false);
      expect(done.map(({ name }) => name)).toEqual(expect.arrayContaining([...after]));
    }
  });
  fc.assert(property, { numRuns: 300 });
});

test('endless ephemerals start at once under any limit, and delay no step', () => {
  const step = fc.record({ failures: fc.nat(2), follows: fc.boolean() });
  const count = fc.integer({ min: 1, max: 3 });
  const steps = fc.array(step, { minLength: 1, maxLength: 4 });
  const property = fc.property(steps, count, count, (all, helpers, maxConcurrency) => {
    const processes = [
      ...Array.from({ length: helpers }, (_, index) => ({
        name: `helper${index}`,
        ephemeral: true,
        seconds: FOREVER,
      })),
      ...all.map(({ failures, follows }, index) => ({
        name: `p${index}`,
        maxFailures: 3,
        exits: [...Array.from({ length: failures }, () => 1), 0],
        after: follows && index > 0 ? [`p${index - 1}`] : [],
      })),
    ];
    const limited = { runner: { maxConcurrency } };
    const { state } = run(processes, limited);
    expect(state.result).toBe('Succeeded');
    for (const { firstStartedMs } of state.processes.slice(0, helpers))
      expect(firstStartedMs).toBe(0);
    expect(state.processes.slice(helpers)).toEqual(
      run(processes.slice(helpers), limited).state.processes,
    );
  });
  fc.assert(property, { numRuns: 200 });
});
