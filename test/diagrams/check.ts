// Renders the Mermaid diagrams of the Markdown pages in Chromium, as GitHub does.
// Usage: `node test/diagrams/check.ts [--shots FOLDER] [PAGE …]`. Exits with code 1 if a diagram
// does not render, or is too wide to read.

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import type { Page } from 'playwright-core';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { launchBrowser } from '../console/browser.ts';
import { codeBlocksIn } from '../support/codeBlocks.ts';
import { pagesIn } from '../support/pages.ts';

/** The width of the text column on GitHub. A wider diagram is scaled down to fit. */
const COLUMN_PX = 830;
/** At this width, the labels of a diagram shrink to 60 % of their size. */
const WIDEST_PX = Math.round(COLUMN_PX / 0.6);

/** Shows a diagram in the browser's tab. Resolves to its fault, if it has one. */
async function faultOf(tab: Page, source: string): Promise<string | undefined> {
  try {
    const widthPx = await tab.evaluate<number>(`
      mermaid.render('diagram', ${JSON.stringify(source)}).then(({ svg }) => {
        document.querySelector('main').innerHTML = svg;
        return Math.round(document.querySelector('main svg').viewBox.baseVal.width);
      })`);
    return widthPx > WIDEST_PX
      ? `it is ${widthPx} pixels wide, and unreadable above ${WIDEST_PX}; shorten its labels, or draw it from top to bottom`
      : undefined;
  } catch (error) {
    return String(error).split('\n    at ')[0];
  }
}

const { values, positionals } = parseArgs({
  options: { shots: { type: 'string' } },
  allowPositionals: true,
});
const diagrams = (positionals.length > 0 ? positionals : pagesIn(REPOSITORY)).flatMap((page) =>
  codeBlocksIn(page, 'mermaid').map((source, index) => ({ name: `${page} ${index + 1}`, source })),
);

const browser = await launchBrowser();
const tab = await browser.newPage();
await tab.setContent(`<main style="width: ${COLUMN_PX}px"></main>`);
await tab.addScriptTag({ path: fileURLToPath(import.meta.resolve('@mermaid-js/tiny')) });
let failed = 0;
for (const { name, source } of diagrams) {
  const fault = await faultOf(tab, source);
  console.log(fault === undefined ? `ok    ${name}` : `FAIL  ${name}: ${fault}`);
  if (fault !== undefined) failed += 1;
  else if (values.shots !== undefined)
    await tab
      .locator('main')
      .screenshot({ path: join(values.shots, `${name.replaceAll(/\W+/g, '-')}.png`) });
}
await browser.close();
console.log(`${diagrams.length - failed} passed, ${failed} failed`);
process.exitCode = failed === 0 && diagrams.length > 0 ? 0 : 1;
