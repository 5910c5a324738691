import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { launchBrowser } from './browser.ts';
import { startDemo } from './demo/demo.ts';
import { openView, seeViews, VIEWS } from './views.ts';

/** Takes the screenshots of the guide: `npm run console:shots [NAME …]`. */

const FOLDER = fileURLToPath(new URL('../../docs/guide/console/', import.meta.url));
/** Views to capture. Each file is named after its view. */
const SHOWN = [
  'overview',
  'job',
  'job-graph',
  'task',
  'task-processes',
  'roles',
  'agents',
  'activity',
];
const chosen = process.argv.length > 2 ? process.argv.slice(2) : SHOWN;
const QUALITY = 82;

await mkdir(FOLDER, { recursive: true });
const demo = await startDemo();
const browser = await launchBrowser();
const context = await browser.newContext({
  viewport: { width: 1_280, height: 800 },
  colorScheme: 'light',
  // Fixed, so that screenshots are identical on every machine.
  timezoneId: 'UTC',
  locale: 'en-GB',
});
await seeViews(
  demo,
  VIEWS.filter(({ name }) => chosen.includes(name)),
  async (view, url) => {
    const page = await context.newPage();
    await openView(page, url, view);
    // Use the DevTools protocol, because Playwright cannot write WebP. WebP files are a third of
    // the size.
    const devtools = await context.newCDPSession(page);
    const quality = { format: 'webp', quality: QUALITY } as const;
    const { data } = await devtools.send('Page.captureScreenshot', quality);
    const picture = Buffer.from(data, 'base64');
    await writeFile(join(FOLDER, `${view.name}.webp`), picture);
    console.log(`${Math.round(picture.length / 1024)} KiB  ${view.name}.webp`);
    await page.close();
  },
);
await browser.close();
await demo.stop();
