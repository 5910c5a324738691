import { fileURLToPath } from 'node:url';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { waitFor } from '../../local-cluster/support/waitFor.ts';
import { median, quantile, round } from '../statistics.ts';
import { loginOf } from './busyConsole.ts';

/** Script that defines `bench` in each page. */
const IN_PAGE = fileURLToPath(new URL('inPage.mjs', import.meta.url));
const CPU_SLOWDOWN = 4;
/** Number of first visits to measure. The median is reported. */
const VISITS = 5;
const FRAMES = 300;
/**
 * The list counts as fully loaded when it has this fraction of the tasks. An exact count is
 * impossible because tasks come and go during loading.
 */
const NEARLY_ALL = 0.98;
const TIMEOUT_MS = 120_000;
/** Poll rarely, because each poll takes time from the page being measured. */
const SLOW_POLLING = { timeoutMs: TIMEOUT_MS, pollMs: 500 };
/**
 * Duration of the map measurement, long enough for each agent to report its usage several times.
 */
const MAP_MS = 20_000;
const LAYOUT_MS = 3_000;

/** Creates a browser context with an empty cache. */
async function freshContext(browser: Browser): Promise<BrowserContext> {
  const context = await browser.newContext({
    viewport: { width: 1_440, height: 900 },
    extraHTTPHeaders: loginOf('owner'),
  });
  context.setDefaultTimeout(TIMEOUT_MS);
  await context.addInitScript({ path: IN_PAGE });
  return context;
}

/** Milliseconds until the Overview shows the cluster on a slow machine. */
export async function measureOverview(browser: Browser, url: string): Promise<number> {
  const visits: number[] = [];
  for (let visit = 0; visit < VISITS; visit += 1) {
    const context = await freshContext(browser);
    const page = await context.newPage();
    const devtools = await context.newCDPSession(page);
    await devtools.send('Emulation.setCPUThrottlingRate', { rate: CPU_SLOWDOWN });
    await page.goto(url);
    const usefulMs = () => page.evaluate<number | undefined>('bench.usefulMs()');
    visits.push(await waitFor('the capacity on the overview', usefulMs, SLOW_POLLING));
    await context.close();
  }
  return Math.round(median(visits));
}

interface Cells {
  readonly drawn: number;
  readonly same: number;
}

/** Counts the map cells that were redrawn in the same colour while agent usage changed. */
export async function measureMap(browser: Browser, url: string): Promise<number> {
  const context = await freshContext(browser);
  const page = await context.newPage();
  await page.goto(`${url}agents?colour=unused`);
  const drawnSoFar = (): Promise<Cells> => page.evaluate<Cells>('bench.cells');
  await waitFor('the map', async () => ((await drawnSoFar()).drawn > 0 ? true : undefined), {
    timeoutMs: TIMEOUT_MS,
  });
  // The map's width may change once more, which redraws all cells.
  await page.waitForTimeout(LAYOUT_MS);
  const before = await drawnSoFar();
  await page.waitForTimeout(MAP_MS);
  const after = await drawnSoFar();
  await context.close();
  if (after.drawn === before.drawn) throw new Error('no cell of the map has changed');
  return after.same - before.same;
}

/** Opens the task list and waits until it has loaded all tasks. */
export async function openTasks(browser: Browser, url: string, tasks: number): Promise<Page> {
  const context = await freshContext(browser);
  const page = await context.newPage();
  await page.goto(`${url}tasks`);
  const hasAll = async (): Promise<true | undefined> =>
    (await page.evaluate<number>('bench.rows()')) > tasks * NEARLY_ALL ? true : undefined;
  await waitFor('all tasks on their page', hasAll, { timeoutMs: TIMEOUT_MS });
  return page;
}

export async function measureScrolling(
  page: Page,
): Promise<{ readonly frameP95Ms: number; readonly frameLongestMs: number }> {
  const frames = await page.evaluate<readonly number[]>(`bench.scrollThrough(${FRAMES})`);
  return {
    frameP95Ms: round(quantile(frames, 0.95), 1),
    frameLongestMs: round(Math.max(...frames), 1),
  };
}

/** The heap of a page in MB, after a garbage collection. */
export async function heapOf(page: Page): Promise<number> {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send('HeapProfiler.collectGarbage');
  const { usedSize } = await devtools.send('Runtime.getHeapUsage');
  await devtools.detach();
  return Math.round(usedSize / 1e6);
}
