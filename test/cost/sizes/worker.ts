// The child process of `measureParts`. It reads the size from its argument, and prints the result.
import { StepCounter } from '../stepCounter.ts';
import { LARGE_PARTS, type PartName } from './largeParts.ts';
import { GROWTH, type PartRuns } from './measureParts.ts';

const size = Number(process.argv[2]);
const counter = new StepCounter();
await counter.start();
// The operator must be loaded after the counter has started.
const { runPart } = await import('./runPart.ts');

const runs: Partial<Record<PartName, PartRuns>> = {};
for (const name of Object.keys(LARGE_PARTS) as PartName[])
  runs[name] = {
    small: await runPart(name, size, counter),
    large: await runPart(name, GROWTH * size, counter),
  };
process.stdout.write(JSON.stringify(runs));
