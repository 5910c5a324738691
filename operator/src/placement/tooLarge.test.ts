import { expect, test } from '@jest/globals';
import { wordsOf } from '../../../test/support/waits.ts';
import { largerThanAll, moreThanEverLent } from './tooLarge.ts';

const [WIDE, DEEP] = [
  { cpus: 4000, gpus: 1000 },
  { cpus: 1000, gpus: 4000 },
];

test.each([
  [[], WIDE, undefined],
  [[WIDE, DEEP], WIDE, undefined],
  [
    [WIDE, DEEP],
    { cpus: 4000, gpus: 5000 },
    'no node has 5 gpus even when empty; the largest has 4;',
  ],
  [[WIDE, DEEP], { cpus: 4000, gpus: 4000 }, 'no node has all of 4 cpus, 4 gpus even'],
])('among the agents %j, a task of %j is too large: %s', (capacities, size, text) => {
  expect(wordsOf(largerThanAll(capacities, size))).toEqual(text && expect.stringContaining(text));
});

test.each([
  [[], undefined],
  [[0, undefined], undefined],
  [[0, 2000], undefined],
  [[0, 0], 'oversubscription is turned off on every node'],
  [[1500, 500], 'the most is 1500m'],
])('if agents lend at most %j, a borrower of 2 CPUs is too large: %s', (most, text) => {
  const agents = most.map((mostLentCpu) => (mostLentCpu === undefined ? {} : { mostLentCpu }));
  expect(wordsOf(moreThanEverLent(agents, { cpus: 2000 }))).toEqual(
    text && expect.stringContaining(text),
  );
});
