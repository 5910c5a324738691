import { expect, test } from '@jest/globals';
import { runStory, SEEDS_PER_ROUND } from './runStory.ts';

// `npm run sim -- --scenario wakes --seed S` prints the story of a seed that fails.
test.each([...Array(SEEDS_PER_ROUND).keys()])('the due tasks start in seed %i', async (seed) => {
  expect((await runStory({ seed: String(seed) })).violations).toEqual([]);
});
