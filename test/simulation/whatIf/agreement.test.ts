import { expect, test } from '@jest/globals';
import { type Asker, agrees, type Comparison, compareSeed } from './compare.ts';
import { generateCase } from './generate.ts';

const SEEDS = Array.from({ length: 36 }, (_, index) => index + 1);

/** A new Namespace matters if the role that it names has a limit that a Deployment would pass. */
const WITH_NEW_LIMIT = Array.from({ length: 3_000 }, (_, index) => index + 1)
  .filter((seed) => {
    const { newRole, quotas, work } = generateCase(seed).manifest;
    const limit = quotas.find(({ role, kind }) => role === newRole && kind === 'limits')?.cpus;
    return work.some(
      ({ form, role, instances, cpus }) =>
        form === 'Deployment' && role === newRole && instances * cpus > (limit ?? Infinity),
    );
  })
  .slice(0, 6);
/**
 * An order that decides among three workloads; a claim tied by a preemption; victims of two
 * workloads; Pods of a lower priority that are never preempted.
 */
const ONCE_WRONG = [231, 240, 314, 456];

const isWrong = (each: Comparison): boolean => each.uncertain === undefined && !agrees(each);

test('what-if agrees with what then happens, and few of its answers are uncertain', async () => {
  const all: (Comparison & { seed: number })[] = [];
  for (const seed of [...SEEDS, ...ONCE_WRONG])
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
    for (const seed of [...WITH_NEW_LIMIT, ...SEEDS])
      wrong ??= (await compareSeed(seed, ask)).find(isWrong);
    expect(wrong).toBeDefined();
  },
  180_000,
);
