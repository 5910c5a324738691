import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { type BusySize, SIZE_FLAGS } from '../feed/busyFeed.ts';
import { COUNT, report, runBenchmark } from '../harness.ts';
import { measureConsole } from './measureConsole.ts';

const FEED = fileURLToPath(new URL('../feed/cli.ts', import.meta.url));

async function measure(flags: BusySize & { readonly minutes: number }): Promise<object> {
  report('the feed, without the console …');
  const feedPercent = await measureFeed(flags);
  const folder = await mkdtemp(join(tmpdir(), 'mezzo-bench-console-'));
  try {
    const viewedMs = flags.minutes * 60_000;
    const measured = await measureConsole({ ...flags, viewedMs, folder, say: report });
    return { ...flags, ...measured, feedPercent };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Runs `npm run bench:feed` before everything else. */
async function measureFeed({ agents, tasks, changes }: BusySize): Promise<number> {
  const size = Object.entries({ agents, tasks, changes });
  const flags = size.flatMap(([name, value]) => [`--${name}`, String(value)]);
  const { stdout } = await promisify(execFile)(process.execPath, [FEED, ...flags, '--json']);
  return (JSON.parse(stdout) as { readonly processorPercent: number }).processorPercent;
}

await runBenchmark({
  name: 'console',
  description: 'Measures the web console in Chromium. Use a machine that does nothing else.',
  flags: {
    ...SIZE_FLAGS,
    minutes: {
      type: COUNT,
      default: 5,
      help: 'How long the page with all tasks stays open, beside 50 viewers.',
    },
  },
  measure,
});
