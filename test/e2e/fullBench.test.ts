import { expect, test } from '@jest/globals';
import { tryExec } from '../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';

const TIMEOUT_MS = 900_000;
const SMALL = '--agents 100 --changes 8 --skip-tenth --skip-restart --json';
const COUNTS = [
  'threadMs',
  'agentsScanned',
  'reconciles',
  'statuses',
  'allocatedMb',
  'offers',
  'writes',
  'longestStepMs',
  'heapKbPerTask',
];

// Whether the operator keeps up depends on the machine, so faults are allowed.
test(
  'npm run bench:full prints its counts, and fails exactly if it names a fault',
  async () => {
    const command = ['bench/full/cli.ts', ...SMALL.split(' ')];
    const options = { cwd: REPOSITORY, timeoutMs: TIMEOUT_MS };
    const { code, stdout, stderr } = await tryExec(process.execPath, command, options);
    if (stdout === '') throw new Error(stderr);
    const summary = JSON.parse(stdout.trim().split('\n').at(-1) ?? '') as {
      readonly [name: string]: unknown;
      readonly faults: readonly string[];
    };
    expect(COUNTS.filter((name) => !(Number(summary[name]) > 0))).toEqual([]);
    expect(code).toBe(summary.faults.length > 0 ? 1 : 0);
  },
  TIMEOUT_MS,
);
