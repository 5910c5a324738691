import { strict as assert } from 'node:assert';
import type { Locator } from 'playwright-core';
import { PHONE, setScreen } from './fit.ts';
import type { Walk } from './walks.ts';

/** Each list, and its column that gets the width that the others leave. */
const FLEXIBLE_COLUMNS = [
  ['tasks', 'Message'],
  ['jobs', 'Job'],
  ['agents?view=table', 'Node'],
] as const;
/** The screen widths at which further columns appear. */
const BREAKPOINTS_PX = [900, 1_100, 1_280, 1_500];
const READABLE_PX = 150;

const isCut = (cell: Locator): Promise<boolean> =>
  cell.evaluate(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth);

export const TABLE_WALKS: readonly Walk[] = [
  {
    name: 'tables keep names and messages readable on small laptops',
    go: async (page, { url }) => {
      const narrow: string[] = [];
      for (const [path, title] of FLEXIBLE_COLUMNS) {
        await page.goto(url + path);
        for (const width of BREAKPOINTS_PX) {
          await page.setViewportSize({ width, height: 900 });
          const box = await page.locator('table.fixed th', { hasText: title }).boundingBox();
          if ((box?.width ?? 0) < READABLE_PX) narrow.push(`${title} at ${width}: ${box?.width}`);
        }
      }
      assert.deepEqual(narrow, []);
    },
  },
  {
    name: 'tables show the whole reason of a job on a phone',
    go: async (page, { url }) => {
      await setScreen(page, PHONE);
      await page.goto(`${url}jobs?q=train-large`);
      await page.waitForSelector('main [data-row]');
      assert.ok(await page.isVisible('.reason'));
      assert.equal(await isCut(page.locator('td:has(.reason)')), false);
    },
  },
  {
    name: 'tables of many rows show a whole row after a click, or when the keyboard reaches it',
    scene: 'large',
    go: async (page, { url }) => {
      await page.goto(`${url}tasks`);
      const rows = page.locator('tr.target');
      // The scene has only short names.
      await rows.first().waitFor();
      await page.locator('tr.target [data-row]').evaluateAll((links) => {
        for (const link of links) link.append(' and more'.repeat(20));
      });
      const cut = () =>
        Promise.all([0, 1, 2].map((at) => isCut(rows.nth(at).locator('td').first())));
      assert.deepEqual(await cut(), [true, true, true]);
      await rows.nth(2).locator('.state').click();
      await page.keyboard.press('j');
      assert.deepEqual(await cut(), [false, true, false]);
    },
  },
  {
    name: 'tables do not count running instances of a job that has ended',
    go: async (page, { url }) => {
      await page.goto(`${url}jobs?q=state:succeeded`);
      assert.equal(await page.innerText('tr:has-text("Succeeded") td:nth-child(3)'), '–');
    },
  },
  {
    name: 'tables show quoted parts of messages as code',
    go: async (page, { url }) => {
      for (const path of ['tasks?q=state:failed', 'jobs/ServiceJob/shop/checkout?tab=timeline']) {
        await page.goto(url + path);
        await page.waitForSelector('main [data-row]');
        assert.doesNotMatch(await page.innerText('main'), /`/);
      }
    },
  },
];
