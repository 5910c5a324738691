// The child process of `unrelatedRoles.test.ts`. It reads numbers of departments from its argument.
import { StepCounter } from '../stepCounter.ts';

const counter = new StepCounter();
await counter.start();
// The operator must be loaded after the counter has started.
const { runDepartments } = await import('./runDepartments.ts');

const runs = [];
for (const departments of JSON.parse(process.argv[2] ?? '') as number[])
  runs.push(await runDepartments(departments, counter));
process.stdout.write(JSON.stringify(runs));
