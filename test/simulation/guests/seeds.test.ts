import { expect, test } from '@jest/globals';
import { SCENARIOS, type ScenarioName } from '../scenarios.ts';
import { GUEST_PLANTS } from './plants.ts';

const range = (count: number): number[] => [...Array(count).keys()];

// `npm run sim -- --scenario NAME --seed S --verbose` prints the history of a seed that fails.
// The single seeds have found faults.
test.each<{ scenario: ScenarioName; seeds: readonly number[] }>([
  { scenario: 'faults', seeds: [1, 3, 91_026, 64_000_142, 66_000_915, 77_001_399, 77_001_427] },
  // In these seeds statuses wait long: see `statusDelayOf`.
  { scenario: 'faults', seeds: range(10).map((at) => 1_000 + at) },
  {
    scenario: 'untidy-guests',
    seeds: [
      ...range(8),
      231,
      61_001_327,
      61_001_448,
      62_000_277,
      65_000_426,
      65_000_856,
      65_001_238,
      65_001_227,
      65_001_780,
      67_000_068,
      73_001_965,
      94_000_553,
      94_001_249,
    ],
  },
  {
    scenario: 'sharing-guests',
    seeds: [
      ...range(8),
      17,
      40,
      265,
      100_086,
      55_000_066,
      55_000_485,
      56_001_411,
      57_000_992,
      60_000_383,
      60_001_728,
      65_000_882,
      65_001_248,
      73_000_148,
      73_000_186,
    ],
  },
  {
    scenario: 'databases',
    seeds: [0, 1, 64, 98, 142, 202, 5022, 94_000_024, 94_000_351, 94_000_816],
  },
])('all oracles hold in $scenario', async ({ scenario, seeds }) => {
  const failures: string[] = [];
  for (const seed of seeds) {
    const { violations } = await SCENARIOS[scenario].run({ seed: String(seed) });
    failures.push(...violations.map(({ message }) => `seed ${seed}: ${message}`));
  }
  expect(failures).toEqual([]);
});

const MAX_SEEDS = 30;
/** The scenario in which each bug is looked for, and the first seed. */
const SEARCHES = {
  releasesTwice: ['faults', 1],
  holdsGuests: ['faults', 1],
  evictsWaiting: ['faults', 1],
  deletesVictims: ['sharing-guests', 17],
  evictsCounted: ['faults', 1],
  evictsDatabases: ['databases', 0],
  saysNothing: ['sharing-guests', 0],
  blamesMemory: ['sharing-guests', 0],
  tearsGangs: ['sharing-guests', 0],
} as const satisfies Record<keyof typeof GUEST_PLANTS, readonly [ScenarioName, number]>;

test.each(Object.keys(SEARCHES) as (keyof typeof SEARCHES)[])(
  'the bug %s is caught',
  async (name) => {
    const [[scenario, first], { wrap, caughtBy }] = [SEARCHES[name], GUEST_PLANTS[name]];
    const found = new Set<string>();
    for (let seed = first; seed < first + MAX_SEEDS && !found.has(caughtBy[0]); seed += 1) {
      const { violations } = await SCENARIOS[scenario].run({ seed: String(seed), sabotage: wrap });
      for (const { oracle } of violations) found.add(oracle);
    }
    expect(found).toContain(caughtBy[0]);
  },
);
