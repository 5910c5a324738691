import { strict as assert } from 'node:assert';
import type { Walk } from './walks.ts';

/** Walks that start runs of jobs. */
export const RUN_WALKS: readonly Walk[] = [
  {
    name: 'a job on demand asks for its parameters, and starts one run for each form',
    go: async (page, { url }) => {
      await page.goto(`${url}jobs/CronJob/pay/statement`);
      for (const account of ['first', 'second']) {
        await page.click('button:text("Run now")');
        await page.waitForSelector('form :text("parameter ACCOUNT needs a value")');
        assert.ok(await page.isDisabled('form button[type=submit]'));
        await page.getByLabel('ACCOUNT (required)').fill(account);
        await page.keyboard.press('Enter');
        await page.waitForSelector('.panel-form', { state: 'detached' });
      }
      await page.locator('main table a:has-text("statement-")').nth(1).click();
      await page.waitForSelector('.facts :text("Run of")');
      assert.match(await page.innerText('.parameters'), /ACCOUNT\s+(first|second)\s+FORMAT\s+pdf/);
    },
  },
];
