import { parseArgs } from 'node:util';
import { compareSeed } from './compare.ts';

// Compares the preview with the simulation for a range of seeds, and fails below 95 % of matches.

const { values } = parseArgs({
  options: { from: { type: 'string', default: '1' }, seeds: { type: 'string', default: '200' } },
});
const print = (line: string) => process.stdout.write(`${line}\n`);
const total = { matched: 0, missed: 0, extra: 0, errors: 0 };
for (let seed = Number(values.from); seed < Number(values.from) + Number(values.seeds); seed += 1) {
  const result = await compareSeed(seed);
  for (const name of ['matched', 'missed', 'extra', 'errors'] as const)
    total[name] += result[name].length;
  if (result.missed.length + result.extra.length + result.errors.length > 0)
    print(`seed ${seed}: ${JSON.stringify({ ...result, matched: result.matched.length })}`);
}
const { matched, missed, extra, errors } = total;
const percent = (others: number) => (100 * matched) / (matched + others);
print(
  `${matched} of ${matched + missed} real stops were named with their rule: ${percent(missed).toFixed(1)} %`,
);
print(`${matched} of ${matched + extra} named stops happened: ${percent(extra).toFixed(1)} %`);
process.exitCode = errors === 0 && percent(Math.max(missed, extra)) >= 95 ? 0 : 1;
