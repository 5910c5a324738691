import { expect, test } from '@jest/globals';
import { type Asker, agrees, type Comparison, compareSeed } from './compare.ts';

const SEEDS = Array.from({ length: 36 }, (_, index) => index + 1);

const isWrong = (each: Comparison): boolean => each.uncertain === undefined && !agrees(each);

test('what-if agrees with what then happens, and few of its answers are uncertain', async () => {
  const all: (Comparison & { seed: number })[] = [];
  for (const seed of SEEDS)
    all.push(...(await compareSeed(seed)).map((each) => ({ ...each, seed })));
  expect(all.filter(isWrong)).toEqual([]);
  expect(all.filter(({ uncertain }) => uncertain).length).toBeLessThan(all.length / 5);
  expect(all.filter(({ happened }) => happened.victims > 0).length).toBeGreaterThan(10);
}, 180_000);

test.each<{ fault: string; ask: Asker }>([
  {
    fault: 'judges each workload alone',
    ask: async (operator, { workloads, objects }) => {
      const alone = workloads.map((one) => operator.whatIfManifest({ workloads: [one], objects }));
      return (await Promise.all(alone)).flatMap(({ answers }) => answers);
    },
  },
  ...['Quota', 'Role', 'Namespace', 'PersistentVolumeClaim'].map((ignored) => ({
    fault: `ignores each ${ignored}`,
    ask: (async (operator, { workloads, objects }) => {
      const rest = objects.filter(({ kind }) => kind !== ignored);
      return (await operator.whatIfManifest({ workloads, objects: rest })).answers;
    }) satisfies Asker,
  })),
])(
  'the comparison objects to an answer that $fault',
  async ({ ask }) => {
    let wrong: Comparison | undefined;
    for (const seed of SEEDS) wrong ??= (await compareSeed(seed, ask)).find(isWrong);
    expect(wrong).toBeDefined();
  },
  180_000,
);
