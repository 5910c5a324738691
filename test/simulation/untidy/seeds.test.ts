import { expect, test } from '@jest/globals';
import { runOne } from '../runOne.ts';

const SEEDS = 200;

// `npm run sim -- --scenario untidy --seed S` prints the story of a seed that fails.
test(`the oracles find nothing on ${SEEDS} untidy clusters`, async () => {
  const failures: string[] = [];
  for (let seed = 0; seed < SEEDS; seed += 1) {
    const { violations } = await runOne({
      scenario: 'untidy',
      seed,
      plant: undefined,
      keepsHistory: false,
      checkDeterminism: false,
    });
    failures.push(...violations.map(({ message }) => `seed ${seed}: ${message}`));
  }
  expect(failures).toEqual([]);
}, 120_000);
