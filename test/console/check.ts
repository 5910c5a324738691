import type { Browser, Page } from 'playwright-core';
import { faultsOf, launchBrowser } from './browser.ts';
import { type Demo, startDemo } from './demo/demo.ts';
import { SHORT_STORY } from './demo/story.ts';
import { DESKTOP, LARGE_TEXT, misfitsOn, PHONE, setScreen, ZOOMED } from './fit.ts';
import { judgeView, pageForViews, rawCodesOn } from './rules.ts';
import { logIn, seeViews, VIEWS, type View } from './views.ts';
import { loadWalks } from './walkFiles.ts';
import type { Walk } from './walks.ts';

/**
 * Uses the pages as a user would, and checks each page with axe-core in both themes, and
 * on small screens and with large text.
 * Usage: `node test/console/check.ts [NAME …]`. Part of a name is enough. Exits with code 1 if a
 * check fails.
 */

/** Long enough for a slow machine. */
const TIMEOUT_MS = 60_000;

const counts = { passed: 0, failed: 0 };

function report(name: string, faults: readonly string[]): void {
  counts[faults.length === 0 ? 'passed' : 'failed'] += 1;
  const lines = faults.map((fault) => `\n      ${fault.slice(0, 2_000)}`);
  console.log(`${faults.length === 0 ? 'ok  ' : 'FAIL'}  ${name}${lines.join('')}`);
}

async function walk(browser: Browser, demo: Demo, scenario: Walk): Promise<void> {
  const { name, scene = 'normal', go } = scenario;
  const page = await browser.newPage({ viewport: { width: 1_440, height: 900 } });
  page.setDefaultTimeout(TIMEOUT_MS);
  const faults = faultsOf(page);
  await logIn(page, scenario);
  await demo.show(scene, async (served) => {
    const ends = await go(page, { ...served, cluster: demo.cluster }).then(
      () => [],
      (error: unknown) => [String(error)],
    );
    report(name, [...ends, ...faults]);
    await page.close();
  });
}

async function judge(page: Page, url: string, view: View): Promise<void> {
  try {
    await setScreen(page, DESKTOP);
    for (const [theme, broken] of await judgeView(page, url, view))
      report(`${view.name} in ${theme}`, broken);
    report(`${view.name} shows no raw code`, await rawCodesOn(page));
    for (const screen of [DESKTOP, LARGE_TEXT, ZOOMED, PHONE])
      report(`${view.name} fits the screen ${screen.name}`, await misfitsOn(page, screen));
  } catch (error) {
    report(view.name, [String(error)]);
  }
}

const names = process.argv.slice(2);
const isChosen = (scenario: Walk | View): boolean =>
  names.length === 0 || names.some((name) => scenario.name.includes(name));
/** Large views are skipped, because their extra rows add no new kinds of elements. */
const isLarge = ({ scene }: View): boolean => scene === 'large';

const demo = await startDemo(SHORT_STORY);
const browser = await launchBrowser();
const views = VIEWS.filter((view) => isChosen(view) && !isLarge(view));
// Check the views first, because walks change the cluster. Two browser pages share the work, so
// that one can run while the other waits.
await Promise.all(
  [0, 1].map(async (half) => {
    const page = await pageForViews(browser);
    page.setDefaultTimeout(TIMEOUT_MS);
    const own = views.filter((_, index) => index % 2 === half);
    await seeViews(demo, own, (view, url) => judge(page, url, view));
    await page.close();
  }),
);
for (const scenario of (await loadWalks()).filter(isChosen)) await walk(browser, demo, scenario);
await browser.close();
await demo.stop();
console.log(`${counts.passed} passed, ${counts.failed} failed`);
process.exitCode = counts.failed === 0 && counts.passed > 0 ? 0 : 1;
