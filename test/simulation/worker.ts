// The child process of `WorkerProcess`. Its arguments are the fault to plant and the folder
// for its coverage. Either may be empty.
import { enableCompileCache, flushCompileCache } from 'node:module';
import { recordGaps } from './gaps/recordGaps.ts';
import { plantFault } from './planted/plantFault.ts';
import type { RunRequest } from './runOne.ts';

const [fault, coverageFolder] = process.argv.slice(2);
if (fault) plantFault(fault);
const saveGaps = coverageFolder ? await recordGaps(coverageFolder) : undefined;
// A hunt starts a process for each fault. The cache compares the source, so it hides no fault.
// Cached code has no counters for coverage.
if (saveGaps === undefined) enableCompileCache();
// The operator must be loaded after the fault is planted.
const { runOne } = await import('./runOne.ts');
flushCompileCache();

let seeds = 0;
process.on('disconnect', () => void saveGaps?.(seeds).then(() => process.exit()));
process.on('message', (request: RunRequest) => {
  seeds += 1;
  void runOne(request).then((result) => process.send?.(result));
});
