import { parseArgs } from 'node:util';
import { agrees, type Comparison, compareSeed } from './compare.ts';
import { generateCase } from './generate.ts';

// Compares `what-if` with the simulation for a range of seeds, and fails if a certain answer is wrong.

const { values } = parseArgs({
  options: { from: { type: 'string', default: '1' }, seeds: { type: 'string', default: '200' } },
});
const print = (line: string) => process.stdout.write(`${line}\n`);
const isWrong = (each: Comparison): boolean => each.uncertain === undefined && !agrees(each);

const manifests: Comparison[][] = [];
for (let seed = Number(values.from); manifests.length < Number(values.seeds); seed += 1) {
  const comparisons = await compareSeed(seed).catch((cause: unknown) => {
    throw new Error(`seed ${seed} failed: ${JSON.stringify(generateCase(seed))}`, { cause });
  });
  manifests.push(comparisons);
  if (!comparisons.some(isWrong)) continue;
  print(`seed ${seed}: ${JSON.stringify(generateCase(seed))}`);
  for (const each of comparisons)
    print(`  ${isWrong(each) ? 'WRONG ' : ''}${JSON.stringify(each)}`);
}

const all = manifests.flat();
const doubted = all.filter(({ uncertain }) => uncertain !== undefined);
const count = (matches: (each: Comparison) => unknown): number =>
  manifests.filter((comparisons) => comparisons.some(matches)).length;
print(`${manifests.length} manifests with ${all.length} workloads`);
print(`wrong: ${count(isWrong)} manifests, ${all.filter(isWrong).length} workloads`);
print(`cannot know: ${count(({ uncertain }) => uncertain)} manifests, ${doubted.length} workloads`);
const reasonOf = ({ uncertain = '' }: Comparison): string =>
  (uncertain.split('; ')[0] ?? '').replace(
    /new\d[^ ]*( new\d[^ ]*)*( and \d+ more,?)?|web|batch|lab/g,
    '…',
  );
for (const [reason, some] of Map.groupBy(doubted, reasonOf))
  print(
    `  ${some.length}, of which ${some.filter((each) => !agrees(each)).length} did differ: ${reason}`,
  );
const certain = all.filter((each) => !doubted.includes(each));
print(
  `among the certain answers, ${certain.filter(({ predicted }) => predicted.victims > 0).length} have victims, and ${certain.filter(({ predicted }) => predicted.runs === 0).length} start nothing`,
);
process.exitCode = all.some(isWrong) ? 1 : 0;
