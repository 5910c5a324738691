import { expect, test } from '@jest/globals';
import { SCENARIOS } from '../scenarios.ts';

/** These seeds have found faults. */
const REGRESSIONS = [
  84, 152, 261, 1477, 1596, 1896, 5507, 6423, 7555, 8351, 19498, 55_000_398, 56_001_256, 61_000_446,
  61_000_644, 61_000_969, 63_000_184, 63_001_697, 94_000_502, 94_001_755,
];
const SEEDS = [...Array(50).keys(), ...REGRESSIONS];

// `npm run sim -- --scenario sharing --seed S` prints the story of a seed that fails.
test(`the six invariants hold in ${SEEDS.length} shared clusters`, async () => {
  const failures: string[] = [];
  for (const seed of SEEDS) {
    const { violations } = await SCENARIOS.sharing.run({ seed: String(seed) });
    failures.push(...violations.map(({ message }) => `seed ${seed}: ${message}`));
  }
  expect(failures).toEqual([]);
});
