import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { type ConsoleBench, measureConsole } from '../../bench/console/measureConsole.ts';

const MINUTE = 60_000;
const SMALL = { agents: 40, tasks: 400, changes: 40, viewedMs: 2_000 };

/** The benchmark reads the console's memory usage from /proc. */
const onLinux = process.platform === 'linux' ? test : test.skip;

// Checks that the rarely run benchmark still finds the page elements that it measures. The
// measurements themselves are not checked.
onLinux(
  'npm run bench:console finds everything on the pages that it measures (needs Linux)',
  async () => {
    const folder = await mkdtemp(join(tmpdir(), 'mezzo-bench-console-'));
    const steps: string[] = [];
    const bench: ConsoleBench = { ...SMALL, folder, say: (line) => steps.push(line) };
    try {
      const measured = await measureConsole(bench).catch((cause: unknown) => {
        throw new Error(`after “${steps.at(-1)}”: ${String(cause)}`, { cause });
      });
      const missing = Object.entries(measured).filter(([, value]) => !Number.isFinite(value));
      expect(missing).toEqual([]);
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  },
  10 * MINUTE,
);
