import { type ChildProcess, spawn } from 'node:child_process';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { FEED_PATH } from '../../common/schema/http/feed.ts';
import { endWithReader } from '../../common/system/endWithReader.ts';
import type { FeedReaders } from '../../operator/src/api/feed/feedReaders.ts';
import { BusyFeed, type BusySize } from './busyFeed.ts';

// Measures the feed's cost to the operator. Runs the same changes without a reader, and then with a
// reader in a separate process.

const USAGE = `usage: npm run bench:feed -- [--agents N] [--tasks N] [--changes PER_SECOND] [--seconds S] [--json]
`;

/** Warm-up: the operator runs for weeks, so compiled code is measured. */
const WARM_UP_MS = 10_000;

interface Flags extends BusySize {
  readonly seconds: number;
}

interface LoadMeasurement {
  readonly cores: number;
  readonly longestPauseMs: number;
}

async function main(): Promise<number> {
  const { values } = parseArgs({
    args: process.argv.slice(2),
    options: {
      agents: { type: 'string', default: '5000' },
      tasks: { type: 'string', default: '50000' },
      changes: { type: 'string', default: '200' },
      seconds: { type: 'string', default: '30' },
      json: { type: 'boolean', default: false },
    },
  });
  const flags: Flags = {
    agents: Number(values.agents),
    tasks: Number(values.tasks),
    changes: Number(values.changes),
    seconds: Number(values.seconds),
  };
  if (!Object.values(flags).every((size) => Number.isSafeInteger(size) && size > 0)) {
    process.stderr.write(`sizes must be whole numbers above 0\n${USAGE}`);
    return 2;
  }
  const result = await measure(flags);
  const text = values.json ? JSON.stringify(result) : JSON.stringify(result, undefined, 2);
  process.stdout.write(`${text}\n`);
  return 0;
}

async function measure(flags: Flags): Promise<object> {
  const feed = await BusyFeed.start(flags);
  const { readers } = feed;
  await pause(WARM_UP_MS);
  const without = await watch(pause(flags.seconds * 1_000));
  const reader = fileURLToPath(new URL('reader.mjs', import.meta.url));
  const from = `${feed.url}${FEED_PATH}`;
  const child = spawn(process.execPath, [reader, from], { stdio: 'inherit' });
  const start = await watch(hasEverything(readers, child));
  const firstBytes = feed.sentBytes;
  const withReader = await watch(pause(flags.seconds * 1_000));
  const laterBytes = feed.sentBytes - firstBytes;
  const isReading = readers.size === 1;
  child.kill();
  feed.stop();
  if (!isReading) throw new Error('the reader was disconnected');
  return {
    ...flags,
    processorPercent: round((withReader.cores - without.cores) * 100),
    longestPauseMs: {
      without: without.longestPauseMs,
      start: start.longestPauseMs,
      reading: withReader.longestPauseMs,
    },
    coresWithout: round(without.cores),
    firstMb: round(firstBytes / 1e6),
    kbPerSecond: round(laterBytes / 1_000 / flags.seconds),
  };
}

/** Resolves some seconds after the reader got the first snapshot. */
async function hasEverything(readers: FeedReaders, reader: ChildProcess): Promise<void> {
  while (readers.size === 0) {
    if (reader.exitCode !== null)
      throw new Error('the reader got no snapshot; see its error above');
    await pause(100);
  }
  await pause(WARM_UP_MS);
}

/**
 * Measures the CPU usage of all threads and the longest event loop delay, until `until` resolves.
 */
async function watch(until: Promise<void>): Promise<LoadMeasurement> {
  const delays = monitorEventLoopDelay({ resolution: 1 });
  const before = process.cpuUsage();
  const startedMs = performance.now();
  delays.enable();
  await until;
  delays.disable();
  const { user, system } = process.cpuUsage(before);
  const passedMs = performance.now() - startedMs;
  return {
    cores: (user + system) / 1_000 / passedMs,
    longestPauseMs: round(delays.max / 1e6),
  };
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

const round = (value: number): number => Math.round(value * 100) / 100;

endWithReader();
process.exitCode = await main();
process.exit();
