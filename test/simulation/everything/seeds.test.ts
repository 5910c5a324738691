import { beforeAll, describe, expect, test } from '@jest/globals';
import { SCENARIOS } from '../scenarios.ts';
import type { RunResult } from '../world.ts';

/** Seeds that once found a fault. */
const RARE = [94_000_066, 94_000_887, 94_000_950, 94_001_062, 94_001_071];
const SEEDS = [...Array(40).keys(), ...RARE];

/** Each feature with its effect, as the lines of a story tell it. `[^]*` skips lines. */
const EFFECTS = {
  'an update needs victims':
    /edit (\w+) .*template[^]*for ServiceJob\/apps\/\1 .* is Completed: \[apps/,
  'an update replaces an instance':
    /Pod (\w+-\w+-\d+)-0 is terminating \(restart\)[^]*Pod \1-\d is placed/,
  'a gang gathers room and starts': /gang\S* gathers phase[^]*Pod gang\S+ is placed/,
  'a gang is a victim': /is Evicting: \[.*apps\/gang/,
  'a guest preempts': /for PodSet\S+ .* is Completed/,
  'a guest is a victim': /Pod \S+ is terminating \(evicted\)/,
  'a budget blocks a preemption': /blocked by .*[Bb]udget/,
  'a guarantee is reclaimed': /\(ReclaimGuarantee\).* is Completed/,
  'a fair share is reclaimed': /\(ReclaimFairShare\).* is Completed/,
  'a limit keeps a task waiting': / wait: .*limit/,
  'a task uses a reservation': /; of reservations/,
  'a task waits for one that stops slowly': /Pod legacy\S+ has ended.*\n.*Pod modern\S+ is placed/,
  'a child waits for its parent': /job child[^]*Pod parent\S+ has ended[^]*Pod child\S+ is placed/,
  "a framework's task is reclaimed": /\(Reclaim\w+\).* is Evicting: \[.*tenants\/task/,
  'a framework replaces a task': /Pod task\S+ is terminating[^]*Pod task\S+ is placed/,
  'a framework launches under a new leader': /is killed[^]*Pod task\S+ is placed/,
  'the creation of a Pod is refused': /write is refused: create pods/,
  'the creation of a Pod is applied but not answered':
    /write is unanswered: create pods (\S+)\n(?:.*\n){0,3}.*Pod \1 is placed/,
  'a leader is killed while room is held':
    /for (\S+ #\d+) .* is Held.*\n(?:(?!.*\1 .*(?:Completed|Abandoned)).*\n)*.*is killed/,
  'a leader is killed between an instance and its successor':
    /Pod (\w+-\w+-\d+)-0 is terminating \(restart\).*\n(?:(?!.*\1-\d is placed).*\n)*.*is killed/,
  'the cluster has twelve nodes': /node node-12/,
};

// `npm run sim -- --scenario everything --seed S` prints the story of a seed that fails.
describe(`${SEEDS.length} stories with everything at once`, () => {
  const results: RunResult[] = [];
  beforeAll(async () => {
    for (const seed of SEEDS)
      results.push(await SCENARIOS.everything.run({ seed: String(seed), keepsHistory: true }));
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

  test('can be replayed', async () => {
    const longest = results.reduce((most, result) => (result.events > most.events ? result : most));
    const replayed = await SCENARIOS.everything.run({ seed: longest.seed });
    expect(replayed.hash).toBe(longest.hash);
  });
});
