import { expect, test } from '@jest/globals';
import { runOne } from '../runOne.ts';

const SEEDS = 200;
/** Seeds of rare situations: quota, room or a reservation that is taken while victims stop. */
const RARE = [
  1284, 1287, 4677, 5187, 5247, 5339, 8034, 8898, 10444, 10899, 11429, 12544, 13403, 13665, 14591,
  14751, 16107, 16456, 18292, 61000281, 62001075, 63000873, 63001330, 66000021, 66001565,
];

// `npm run sim -- --scenario untidy --seed S` prints the story of a seed that fails.
test(`the oracles find nothing on ${SEEDS + RARE.length} untidy clusters`, async () => {
  const failures: string[] = [];
  for (const seed of [...Array.from({ length: SEEDS }, (_item, at) => at), ...RARE]) {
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
});
