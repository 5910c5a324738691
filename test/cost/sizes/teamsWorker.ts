// The child process of `measureTeams`. It reads the sizes from its argument, and prints the result.
import { StepCounter } from '../stepCounter.ts';
import type { TeamsRun } from './measureTeams.ts';

const sizes = JSON.parse(process.argv[2] ?? '') as readonly number[];
const counter = new StepCounter();
await counter.start();
// The operator must be loaded after the counter has started.
const { runTeams } = await import('./runTeams.ts');

const runs: TeamsRun[] = [];
for (const teams of sizes) runs.push(await runTeams(teams, counter));
process.stdout.write(JSON.stringify(runs));
