import { beforeAll, describe, expect, test } from '@jest/globals';
import { SCENARIOS } from '../scenarios.ts';
import type { RunResult } from '../world.ts';

/** Seeds that have a rare event, or once found a fault. */
const RARE = [97_000_042, 97_000_044, 97_000_120, 97_000_460, 97_001_134, 99_000_054, 99_000_994];
const SEEDS = [...Array.from({ length: 40 }, (_, index) => 97_000_000 + index), ...RARE];

const KINDS = ['labels', 'kueue', 'children', 'jobset', 'leaderworkerset', 'raycluster', 'mpijob'];

/** Each feature with its effect, as the lines of a story tell it. `[^]*` skips lines. */
const EFFECTS = {
  'an instance of a ServiceJob moves': /Pod web\S+ is terminating \(drain\)/,
  'a Pod of a Deployment moves': /\(Move\).* is Completed: .*web\d-7d9c/,
  'a batch task moves': /\(Move\).* is Completed: .*batch/,
  'a task moves for a gang': /\(Move\) for PodSet(?!\S*large).* is Completed/,
  'a move is abandoned': /\(Move\).* is Abandoned/,
  'the new instance of a move never becomes ready': /\(Move\).* is Abandoned: .*not ready/,
  'the operator is killed in a move':
    /\(Move\).* is Intended[^]*is killed[^]*\(Move\).* is Completed/,
  'late workers follow their head': /name:(\w+) role.*worker:.*isLate[^]*Pod \1-0-1 is placed/,
  'a late launcher follows its workers': /name:(\w+) role.*isLate.*worker:[^]*Pod \1-0 is placed/,
  'an elastic worker starts': /name:(\w+) role.*count:[23] minCount:1 [^]*Pod \1-0-2 is placed/,
  'a head needs other nodes than its workers': /name:(\w+) role.*type:cpu[^]*Pod \1-0 is placed/,
  'a crashed member is replaced':
    /kind:crash app:\w+-\w+\n.*Pod (\S+) has ended[^]*Pod \1 is placed/,
  ...Object.fromEntries(
    KINDS.map((kind) => [`a gang of ${kind} starts`, new RegExp(`Pod ${kind}\\d-0-1 is placed`)]),
  ),
};

// `npm run sim -- --scenario training --seed S` prints the story of a seed that fails.
describe(`${SEEDS.length} stories with parts and moves`, () => {
  const results: RunResult[] = [];
  beforeAll(async () => {
    for (const seed of SEEDS)
      results.push(await SCENARIOS.training.run({ seed: String(seed), keepsHistory: true }));
  });

  test('pass all checks', () => {
    const failures = results.flatMap(({ seed, violations }) =>
      violations.map(({ message }) => `seed ${seed}: ${message}`),
    );
    expect(failures).toEqual([]);
  });

  test.each(Object.entries(EFFECTS))('include one in which %s', (_effect, pattern) => {
    const stories = results.filter(({ history }) => pattern.test(history.join('\n')));
    expect(stories.length).toBeGreaterThan(0);
  });
});
