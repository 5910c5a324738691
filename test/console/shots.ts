import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { faultsOf, launchBrowser } from './browser.ts';
import { startDemo } from './demo/demo.ts';
import { openView, seeViews, VIEWS, type View } from './views.ts';

/**
 * Takes screenshots of the pages, and prints any page errors:
 * `node test/console/shots.ts OUT [--quick] [NAME …]`.
 */

const WIDTHS = [
  [1_440, 900],
  [400, 860],
] as const;
const THEMES = ['dark', 'light'] as const;

const [out = 'shots', ...given] = process.argv.slice(2);
/** Two pictures of each page instead of four. */
const isQuick = given.includes('--quick');
const names = given.filter((name) => !name.startsWith('--'));

async function take(browser: Browser, url: string, view: View): Promise<void> {
  for (const [width, height] of WIDTHS)
    for (const colorScheme of THEMES) {
      if (isQuick && width > 900 !== (colorScheme === 'dark')) continue;
      const context = await browser.newContext({ viewport: { width, height }, colorScheme });
      const page = await context.newPage();
      const faults = faultsOf(page);
      await openView(page, url, view);
      await page.screenshot({ path: join(out, `${view.name}-${width}-${colorScheme}.png`) });
      for (const fault of faults) console.log(`${view.name}: ${fault}`);
      await context.close();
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
