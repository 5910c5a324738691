import { expect, test } from '@jest/globals';
import { SCENARIOS } from '../scenarios.ts';
import { EVERYTHING_PLANTS } from './plants.ts';

const MAX_SEEDS = 30;

test.each(Object.entries(EVERYTHING_PLANTS))('the bug %s is caught', async (_name, plant) => {
  const found = new Set<string>();
  for (let seed = 0; seed < MAX_SEEDS && !found.has(plant.caughtBy[0]); seed += 1) {
    const options = { seed: String(seed), sabotage: plant.wrap };
    for (const { oracle } of (await SCENARIOS.everything.run(options)).violations)
      found.add(oracle);
  }
  expect(found).toContain(plant.caughtBy[0]);
});
