import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { COUNT, report, runBenchmark } from '../harness.ts';
import type { BusySize } from './busyFeed.ts';
import { measureConsole } from './measureConsole.ts';

async function measure(flags: BusySize & { readonly minutes: number }): Promise<object> {
  const folder = await mkdtemp(join(tmpdir(), 'mezzo-bench-console-'));
  try {
    const viewedMs = flags.minutes * 60_000;
    const measured = await measureConsole({ ...flags, viewedMs, folder, say: report });
    return { ...flags, ...measured };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

await runBenchmark({
  name: 'console',
  description: 'Measures the web console in Chromium. Use a machine that does nothing else.',
  flags: {
    agents: { type: COUNT, default: 5000, help: 'Agents.' },
    tasks: { type: COUNT, default: 50_000, help: 'Tasks.' },
    changes: { type: COUNT, default: 200, help: 'Changes of tasks per second.' },
    minutes: {
      type: COUNT,
      default: 5,
      help: 'How long the page with all tasks stays open, beside 50 viewers.',
    },
  },
  measure,
});
