import type { Browser, Page } from 'playwright-core';
import { faultsOf, launchBrowser } from './browser.ts';
import { buildOwnPages } from './ownPages.ts';
import { judgeView, pageForViews } from './rules.ts';
import { startDevServer } from './server.ts';
import { TASK_WALKS } from './taskWalks.ts';
import { seeViews, VIEWS, type View } from './views.ts';
import { WALKS, type Walk } from './walks.ts';

/**
 * Uses the pages as people do, and checks each of them with axe-core in both themes:
 * `node test/console/check.ts [NAME …]`, where a part of a name is enough. Exit code 1 if something is wrong.
 */

/** Long enough for a slow machine. */
const TIMEOUT_MS = 60_000;

const counts = { passed: 0, failed: 0 };

function report(name: string, faults: readonly string[]): void {
  counts[faults.length === 0 ? 'passed' : 'failed'] += 1;
  const lines = faults.map((fault) => `\n      ${fault.slice(0, 2_000)}`);
  console.log(`${faults.length === 0 ? 'ok  ' : 'FAIL'}  ${name}${lines.join('')}`);
}

async function walk(browser: Browser, { name, of = {}, go }: Walk): Promise<void> {
  const served = await startDevServer(of);
  const page = await browser.newPage({ viewport: { width: 1_440, height: 900 } });
  page.setDefaultTimeout(TIMEOUT_MS);
  const faults = faultsOf(page);
  const ends = await go(page, served).then(
    () => [],
    (error: unknown) => [String(error)],
  );
  report(name, [...ends, ...faults]);
  await page.close();
  await served.stop();
}

async function judge(page: Page, url: string, view: View): Promise<void> {
  try {
    for (const [theme, broken] of await judgeView(page, url, view))
      report(`${view.name} in ${theme}`, broken);
  } catch (error) {
    report(view.name, [String(error)]);
  }
}

const names = process.argv.slice(2);
const isChosen = (scenario: Walk | View): boolean =>
  names.length === 0 || names.some((name) => scenario.name.includes(name));
/** Large views are skipped, because their extra rows add no new kinds of elements. */
const isLarge = ({ of }: View): boolean => of?.size === 'large';

await buildOwnPages();
const browser = await launchBrowser();
for (const scenario of [...WALKS, ...TASK_WALKS].filter(isChosen)) await walk(browser, scenario);
const views = VIEWS.filter((view) => isChosen(view) && !isLarge(view));
const page = await pageForViews(browser);
await seeViews(views, (view, url) => judge(page, url, view));
await browser.close();
console.log(`${counts.passed} passed, ${counts.failed} failed`);
process.exitCode = counts.failed === 0 && counts.passed > 0 ? 0 : 1;
