import { expect, test } from '@jest/globals';
import { SCENARIOS } from '../scenarios.ts';

/** These seeds have found faults. */
const REGRESSIONS = [
  96_000_255, 96_000_364, 96_000_554, 96_000_683, 96_000_924, 96_001_403, 96_001_539, 98_000_150,
  98_000_226, 98_001_083, 98_001_361, 98_001_365, 98_001_629, 98_001_636, 98_001_738, 72_010_488,
  72_010_506, 72_011_682,
];
const SEEDS = [...Array(40).keys(), ...REGRESSIONS];

// `npm run sim -- --scenario pools --seed S` prints the story of a seed that fails.
test(`quotas, shares and the order of pools hold in ${SEEDS.length} clusters`, async () => {
  const failures: string[] = [];
  for (const seed of SEEDS) {
    const { violations } = await SCENARIOS.pools.run({ seed: String(seed) });
    failures.push(...violations.map(({ message }) => `seed ${seed}: ${message}`));
  }
  expect(failures).toEqual([]);
});
