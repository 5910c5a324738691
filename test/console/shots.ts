import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { faultsOf, launchBrowser } from './browser.ts';
import { startDemo } from './demo/demo.ts';
import { DESKTOP, LARGE_TEXT, PHONE, setScreen } from './fit.ts';
import { openView, seeViews, VIEWS, type View } from './views.ts';

/**
 * Takes screenshots of the pages, and prints any page errors:
 * `node test/console/shots.ts OUT [--quick] [NAME …]`.
 */

const SCREENS = [DESKTOP, PHONE, LARGE_TEXT];
const THEMES = ['dark', 'light'] as const;

const [out = 'shots', ...given] = process.argv.slice(2);
/** Only one theme. */
const isQuick = given.includes('--quick');
const names = given.filter((name) => !name.startsWith('--'));

async function take(browser: Browser, url: string, view: View): Promise<void> {
  for (const screen of SCREENS) {
    const page = await browser.newPage();
    const faults = faultsOf(page);
    await setScreen(page, screen);
    for (const colorScheme of isQuick ? THEMES.slice(0, 1) : THEMES) {
      await page.emulateMedia({ colorScheme });
      await openView(page, url, view);
      await page.screenshot({ path: join(out, `${view.name}-${screen.name}-${colorScheme}.png`) });
    }
    for (const fault of faults) console.log(`${view.name}: ${fault}`);
    await page.close();
  }
}

await mkdir(out, { recursive: true });
const demo = await startDemo();
const browser = await launchBrowser();
const chosen = VIEWS.filter(({ name }) => names.length === 0 || names.includes(name));
await seeViews(demo, chosen, (view, url) =>
  take(browser, url, view).catch((error: unknown) => console.log(`${view.name}: ${String(error)}`)),
);
await browser.close();
await demo.stop();
