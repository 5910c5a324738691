// The soak loads this file into the operator. It reports the resident size of V8's compiled code,
// which no other process can read.
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getHeapSpaceStatistics } from 'node:v8';
import { isMainThread } from 'node:worker_threads';

const FILE = join(new URL(import.meta.url).searchParams.get('dir'), `code-${process.pid}`);
/** Machine code; and bytecode, with the data to return to it. No object of the program is there. */
const SPACES = new Set(['code_space', 'trusted_space']);

function report() {
  const spaces = getHeapSpaceStatistics().filter((space) => SPACES.has(space.space_name));
  const bytes = spaces.reduce((sum, space) => sum + space.physical_space_size, 0);
  writeFileSync(`${FILE}.new`, String(bytes));
  renameSync(`${FILE}.new`, FILE);
}

if (isMainThread) setInterval(report, 5_000).unref();
