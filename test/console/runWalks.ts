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
  {
    name: 'a job that is stopped ends as failed, and can be run again',
    go: async (page, { url }) => {
      await page.goto(`${url}jobs/AdhocJob/ml/train-large`);
      await page.click('button:text-is("Stop")');
      await page.waitForSelector('form :text("will end as failed")');
      await page.click('form button[type=submit]');
      await page.waitForSelector('main :text("stopped on request")');
      await page.click('button:text-is("Run again")');
      await page.click('form button[type=submit]');
      await page.waitForSelector('button:text-is("Stop")');
    },
  },
  {
    name: 'the graph explains a skipped step, and repairs the failed step of the chosen time only',
    go: async (page, { url }) => {
      const step = (name: string): string => `.graph button:has(.strong:text-is("${name}"))`;
      const repair = async (title: string): Promise<void> => {
        await page.click(`.graph-step button:text("${title}")`);
        await page.getByLabel('Reason of the change').fill('the input was corrected');
        await page.keyboard.press('Enter');
      };
      await page.goto(`${url}jobs/CronJob/data/load`);
      await page.getByLabel('Scheduled time').selectOption({ index: 2 });
      await page.press(step('publish'), 'Enter');
      await page.waitForSelector('.graph-step:has-text("Skipped"):has-text("convert")');
      await page.press(step('convert'), 'Enter');
      const retried = page.waitForResponse(
        async (response) =>
          response.url().includes('/adhocjobs/convert-') &&
          (await response.text().catch(() => '')).includes('"retry":{'),
      );
      await repair('Run again');
      await retried;
      await page.getByLabel('Scheduled time').selectOption({ index: 1 });
      await repair('Mark as succeeded');
      await page.waitForSelector('h2:text("Dependencies: 6 succeeded")');
      await page.getByLabel('Scheduled time').selectOption({ index: 2 });
      await page.waitForSelector('h2:text("Dependencies: 1 failed, 2 skipped, 3 succeeded")');
    },
  },
];
