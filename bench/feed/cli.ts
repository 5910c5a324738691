import { type ChildProcess, spawn } from 'node:child_process';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { FEED_PATH } from '../../common/schema/http/feed.ts';
import type { FeedReaders } from '../../operator/src/api/feed/feedReaders.ts';
import { COUNT, runBenchmark } from '../harness.ts';
import { round } from '../statistics.ts';
import { BusyFeed, type BusySize, SIZE_FLAGS } from './busyFeed.ts';

// Measures the feed's cost to the operator. Runs the same changes without a reader, and then with a
// reader in a separate process.

/** Warm-up time. The operator runs for weeks, so the benchmark should measure JIT-compiled code. */
const WARM_UP_MS = 10_000;

interface LoadMeasurement {
  readonly cores: number;
  readonly longestPauseMs: number;
}

async function measure(flags: BusySize & { readonly seconds: number }): Promise<object> {
  const feed = await BusyFeed.start(flags);
  const { readers } = feed;
  await sleep(WARM_UP_MS);
  const without = await watch(sleep(flags.seconds * 1_000));
  const reader = fileURLToPath(new URL('reader.mjs', import.meta.url));
  const from = `${feed.url}${FEED_PATH}`;
  const child = spawn(process.execPath, [reader, from], { stdio: 'inherit' });
  const start = await watch(hasEverything(readers, child));
  const firstBytes = feed.sentBytes;
  const withReader = await watch(sleep(flags.seconds * 1_000));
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
    await sleep(100);
  }
  await sleep(WARM_UP_MS);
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

await runBenchmark({
  name: 'feed',
  description: "Measures what the console's feed costs the operator.",
  flags: {
    ...SIZE_FLAGS,
    seconds: { type: COUNT, default: 30, help: 'Duration of each measurement.' },
  },
  measure,
});
