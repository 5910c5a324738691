import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Browser } from 'playwright-core';
import { describeEnd } from '../../local-cluster/support/managedProcess.ts';
import { launchBrowser } from '../../test/console/browser.ts';
import { round } from '../statistics.ts';
import { BusyConsole } from './busyConsole.ts';
import type { BusySize } from './busyFeed.ts';
import {
  heapOf,
  measureMap,
  measureOverview,
  measureScrolling,
  openTasks,
} from './measurePages.ts';
import { browse } from './viewers.ts';

const VIEWERS = 50;

export interface ConsoleBench extends BusySize {
  /** How long the page with all tasks stays open while the simulated viewers browse. */
  readonly viewedMs: number;
  /** Folder for all of the console's files. */
  readonly folder: string;
  /** Receives a progress message before each measurement. */
  readonly say: (line: string) => void;
}

type ConsoleFigures = Readonly<Record<string, number>>;

/**
 * Measures the console against a busy in-memory cluster. If the console exits, throws an error with
 * the end of its log.
 */
export async function measureConsole(bench: ConsoleBench): Promise<ConsoleFigures> {
  bench.say('a cluster in memory, and the console …');
  const busy = await BusyConsole.start(bench, bench.folder);
  let browser: Browser | undefined;
  try {
    browser = await launchBrowser();
    return await measure(busy, browser, bench);
  } catch (cause) {
    if (busy.process.ended() === undefined) throw cause;
    throw new Error(await describeEnd(busy.process), { cause });
  } finally {
    await browser?.close();
    await busy.stop();
  }
}

const kibOf = (files: BusyConsole['files']): number =>
  round(files.reduce((sum, { gzipBytes }) => sum + gzipBytes, 0) / 1024, 1);

async function measure(
  { url, files, process }: BusyConsole,
  browser: Browser,
  { tasks: count, viewedMs, say }: ConsoleBench,
): Promise<ConsoleFigures> {
  say('the overview, on a slow machine …');
  const overviewMs = await measureOverview(browser, url);
  say('the map …');
  const sameCells = await measureMap(browser, url);
  say('all tasks, and scrolling through them …');
  const tasks = await openTasks(browser, url, count);
  const frames = await measureScrolling(tasks);
  say(`${viewedMs / 1_000} s with ${VIEWERS} viewers …`);
  const closing = new AbortController();
  try {
    await Promise.race([
      browse(url, VIEWERS, closing.signal),
      sleep(viewedMs, undefined, { signal: closing.signal }),
    ]);
    return {
      firstLoadKib: kibOf(files.filter(({ isFirst }) => isFirst)),
      everythingKib: kibOf(files),
      overviewMs,
      ...frames,
      sameCells,
      heapMb: await heapOf(tasks),
      consoleMb: peakMbOf(process.pid),
    };
  } finally {
    closing.abort();
  }
}

function peakMbOf(pid: number): number {
  const [, kib] = /^VmHWM:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
  return Math.round((Number(kib) * 1024) / 1e6);
}
