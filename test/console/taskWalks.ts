import { strict as assert } from 'node:assert';
import { GUEST } from './demo/cluster.ts';
import { failedTask, JOB, runningTask } from './views.ts';
import type { Walk } from './walks.ts';

/** User scenarios for single tasks and their templates. */
export const TASK_WALKS: readonly Walk[] = [
  {
    name: 'a command runs in a task, and its output is text',
    go: async (page, { url, cluster }) => {
      await page.goto(`${url}${runningTask(cluster)}`);
      await page.click('button:has-text("Run a command")');
      assert.match(page.url(), /run=yes$/);
      await page.getByLabel('Command', { exact: true }).fill('ls <b>here</b>');
      await page.keyboard.press('Enter');
      await page.waitForSelector('.output:has-text("ls <b>here</b>")');
      await page.waitForSelector('.output .fault .ansi1:has-text("not found")');
      await page.waitForSelector('p[role=status]:has-text("Exit code 127")');
    },
  },
  {
    name: 'a user who may not run commands is told which permission is missing',
    user: GUEST,
    go: async (page, { url, cluster }) => {
      await page.goto(`${url}${runningTask(cluster)}`);
      await page.waitForSelector('button[aria-disabled=true]:has-text("Run a command")');
      await page.click('button:has-text("Run a command")', { force: true });
      await page.waitForSelector('.toast:has-text("create pods/exec")');
    },
  },
  {
    name: 'the files of a task are text, and a followed one is read again',
    go: async (page, { url, cluster }) => {
      await page.goto(`${url}${runningTask(cluster)}`);
      await page.click('.tabs a:text("Files")');
      await page.getByRole('link', { name: '<b>\\x0a.log' }).click();
      await page.click('button:text-is("Follow")');
      for (let reads = 0; reads < 2; reads += 1) {
        const shown = (await page.innerText('.output')).trim();
        assert.match(shown, /^<i>/);
        await page.locator('.output', { hasNotText: shown }).waitFor();
      }
      await page.getByLabel('Go to a path').fill('control');
      await page.keyboard.press('Enter');
      await page.waitForSelector('.notice:has-text("/app/control is a pipe")');
      await page.goBack();
      await page.waitForSelector('td .file-name');
    },
  },
  {
    name: 'an ended task has a button for the log store, and none for kubectl exec',
    go: async (page, { url, cluster }) => {
      const copy = page.locator('button:has-text("Copy kubectl exec")');
      await page.goto(`${url}${runningTask(cluster)}`);
      await copy.waitFor();
      await page.goto(`${url}${failedTask(cluster)}`);
      await page.waitForSelector('.log .line');
      await page.waitForSelector('a.button:text-is("Log store")');
      assert.equal(await copy.count(), 0);
    },
  },
  {
    name: 'logs of other tasks can be added to the log of a task',
    go: async (page, { url, cluster }) => {
      await page.goto(`${url}${runningTask(cluster)}`);
      await page.click('button:has-text("Add tasks")');
      await page.locator('.panel input[type=checkbox]').first().check();
      await page.waitForSelector('.log-names li:nth-child(2)');
      assert.match(page.url(), /with=shop\/checkout/);
    },
  },
  {
    name: 'each run of a process links to its own log',
    go: async (page, { url, cluster }) => {
      await page.goto(`${url}tasks/${cluster.tasksOf('metrics', 'Running')[0]}`);
      await page.waitForSelector('.log .line:has-text("fetched")');
      await page.click('tr:has-text("Failed") a:has-text("run 0")');
      await page.waitForSelector('.log .line:only-child:has-text("no route")');
    },
  },
  {
    name: 'the task list shows the usage of visible tasks',
    go: async (page, { url }) => {
      await page.goto(`${url}tasks?q=state:running`);
      await page.waitForSelector('td:text-matches("^[0-9.]+ of [0-9.]+$")');
    },
  },
  {
    name: 'a rollback shows what changes in the template',
    go: async (page, { url }) => {
      await page.goto(`${url}${JOB}`);
      await page.click('button:has-text("Roll back")');
      await page.waitForSelector('.panel .diff .new:has-text("4.13.0")');
    },
  },
  {
    name: 'a filter finds roles under collapsed parents',
    go: async (page, { url }) => {
      await page.goto(`${url}roles`);
      await page.getByLabel('Filter', { exact: true }).fill('web');
      await page.click('main [data-row]:has-text("web")');
      await page.waitForSelector('h1:has-text("eng/web")');
    },
  },
];
