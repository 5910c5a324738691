import { expect, test } from '@jest/globals';
import { findKilled, type Outcome } from './findKilled.ts';

const ALL = ['a', 'b', 'c', 'd', 'e'];

test.each<{ name: string; run: (on: readonly string[]) => Outcome; killed: string[] }>([
  {
    name: 'a passing test kills nothing',
    run: () => ({ hasFailed: false, reached: new Set(ALL) }),
    killed: [],
  },
  {
    name: 'only the mutants that fail alone are killed',
    run: (on) => ({ hasFailed: on.includes('b') || on.includes('e'), reached: new Set(ALL) }),
    killed: ['b', 'e'],
  },
  {
    name: 'two mutants that fail only together survive',
    run: (on) => ({ hasFailed: on.includes('a') && on.includes('b'), reached: new Set(ALL) }),
    killed: [],
  },
  {
    name: 'a mutant that another one hides gets its own run',
    run: (on) =>
      on.includes('a')
        ? { hasFailed: false, reached: new Set('a') }
        : { hasFailed: on.includes('c'), reached: new Set(ALL) },
    killed: ['c'],
  },
  {
    name: 'a failure before any mutant has run kills nothing',
    run: () => ({ hasFailed: true, reached: new Set() }),
    killed: [],
  },
])('$name', ({ run, killed }) => {
  const search = findKilled(ALL);
  let step = search.next();
  while (!step.done) step = search.next(run(step.value));
  expect(step.value.toSorted()).toEqual(killed);
});
