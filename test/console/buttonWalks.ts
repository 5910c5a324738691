import { strict as assert } from 'node:assert';
import type { Page } from 'playwright-core';
import type { Walk } from './walks.ts';

/** Fills in the form for a new job, and presses Try. */
async function tryJob(page: Page, url: string, job: { kind: string; name: string; cpus: string }) {
  await page.goto(`${url}jobs`);
  await page.click('button:text-is("New job")');
  await page.selectOption('.panel select', job.kind);
  await page.getByLabel('Name', { exact: true }).fill(job.name);
  await page.getByLabel('Role', { exact: true }).fill('*');
  await page.getByLabel('CPU', { exact: true }).fill(job.cpus);
  await page.click('.panel button:text-is("Try")');
  await page.waitForSelector('.what-if');
}

async function editImage(page: Page, image: string): Promise<void> {
  await page.click('[data-key="edit"]');
  const text = await page.inputValue('.panel textarea');
  await page.fill('.panel textarea', text.replace(/image: .*/, `image: ${image}`));
  await page.click('.panel button:text-is("Show changes")');
  await page.click('.panel button:text-is("Apply")');
  await page.waitForSelector(`main table td:has-text("${image}")`);
}

export const BUTTON_WALKS: readonly Walk[] = [
  {
    name: 'Try warns of a CronJob whose runs can never fit',
    go: async (page, { url }) => {
      await tryJob(page, url, { kind: 'CronJob', name: 'huge', cpus: '999' });
      assert.match(await page.innerText('.what-if'), /^a run of huge: 0 of 1 .*\n.*999 cpus/);
      assert.ok(await page.isVisible('.what-if.warning'));
    },
  },
  {
    name: 'a corrected copy of an AdhocJob that cannot start is started',
    go: async (page, { url }) => {
      await tryJob(page, url, { kind: 'AdhocJob', name: 'too-large', cpus: '999' });
      await page.click('.panel button:has-text("Create")');
      await page.waitForSelector('h1:has-text("too-large")');
      await page.click('button:text-is("Start a copy")');
      const text = await page.inputValue('.panel textarea');
      await page.fill('.panel textarea', text.replace(/cpus: .*/, 'cpus: 10m'));
      await page.click('.panel button:text-is("Try")');
      await page.waitForSelector('.what-if:has-text("1 of 1 instance would start")');
      assert.equal(await page.isVisible('.what-if.warning'), false);
      await page.click('.panel button:text-is("Create")');
      await page.waitForSelector('h1:has-text("too-large-2")');
      await page.waitForSelector('.facts dt:text-is("Began")');
    },
  },
  {
    name: 'a selected revision is compared with the current one, and rolled back to',
    go: async (page, { url }) => {
      await tryJob(page, url, { kind: 'ServiceJob', name: 'thrice', cpus: '10m' });
      await page.click('.panel button:has-text("Create")');
      await page.waitForSelector('h1:has-text("thrice")');
      await page.click('.tabs a:text-is("Revisions")');
      await page.waitForSelector('main table td:has-text("busybox:1.36")');
      for (const image of ['second:2', 'third:3']) await editImage(page, image);
      await page.click('main table td:has-text("busybox:1.36")');
      const block = page.locator('.block .block', { hasText: 'From the current revision 3 to 1' });
      await block.getByText('image: third:3').waitFor();
      await block.getByText('image: busybox:1.36').waitFor();
      await block.getByRole('button', { name: 'Roll back' }).click();
      assert.equal(await page.inputValue('.panel select'), '1');
      await page.click('.panel button[type=submit]');
      await page.waitForSelector('main tr:has-text("busybox:1.36"):has-text("current")');
    },
  },
];
