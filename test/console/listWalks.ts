import { strict as assert } from 'node:assert';
import type { Page } from 'playwright-core';
import type { Walk } from './walks.ts';

const JOBS = '/console/api/kube/apis/mezzo.dev/v1alpha1/namespaces/default';

async function write(page: Page, method: 'POST' | 'PATCH' | 'DELETE', path: string, object = {}) {
  const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
  const request = { method, headers: { 'content-type': type }, body: JSON.stringify(object) };
  const url = `${JOBS}/${path}`;
  const isDone = await page.evaluate(async (given) => (await fetch(given.url, given.request)).ok, {
    url,
    request,
  });
  assert.ok(isDone, `${method} ${path} was refused`);
}

const createJob = (page: Page, name: string, team = 'green') =>
  write(page, 'POST', 'servicejobs', {
    apiVersion: 'mezzo.dev/v1alpha1',
    kind: 'ServiceJob',
    metadata: { name, namespace: 'default', labels: { team } },
    spec: {
      role: 'eng',
      instances: 0,
      template: { image: 'web:1', resources: { cpus: '1', mem: '32Mi' } },
    },
  });

const UNREADABLE = ['rolle:eng', 'state:', '-', '-state:faild', '"'];

export const LIST_WALKS: readonly Walk[] = [
  {
    name: 'lists: a filter that cannot be read selects nothing, and says why',
    go: async (page, { url }) => {
      for (const list of ['tasks', 'agents?view=table', 'roles', 'frameworks', 'jobs']) {
        await page.goto(url + list);
        await page.waitForSelector('main [data-row]');
        for (const text of UNREADABLE) {
          await page.getByLabel('Filter', { exact: true }).fill(text);
          await page.waitForSelector('.filter .fault');
          await page.waitForSelector('.empty:has-text("matches the filter")');
          assert.equal(await page.locator('main [data-row]').count(), 0, `${list} ${text}`);
        }
      }
      await page.click('button:text-is("Change several")', { force: true });
      await page.waitForSelector('.toast:has-text("closing quote")');
      assert.equal(await page.locator('.panel').count(), 0);
    },
  },
  {
    name: 'lists: a change of several jobs leaves out those that enter or leave the list meanwhile',
    go: async (page, { url }) => {
      await page.goto(`${url}jobs?q=label:team=green`);
      for (const name of ['stays', 'leaves']) await createJob(page, name);
      await page.waitForSelector('.head :text-matches("^2 of")');
      await page.click('button:text-is("Change several")');
      await page.selectOption('.panel select', 'Delete');
      await page.getByLabel('to continue').fill('delete 2');
      await write(page, 'PATCH', 'servicejobs/leaves', { metadata: { labels: { team: 'red' } } });
      await createJob(page, 'enters');
      await page.waitForSelector('table a:text-is("default/enters")');
      await page.waitForSelector('.panel label:has-text("leaves"):has-text("no longer in the")');
      assert.equal(await page.isDisabled('.panel .risky'), true);
      await page.getByLabel('to continue').fill('delete 1');
      await page.click('.panel .risky');
      await page.waitForSelector('table a:text-is("default/stays")', { state: 'detached' });
      await page.waitForSelector('.panel label:has-text("stays"):has-text("Done")');
      await page.goto(`${url}jobs?q=label:team=green,team=red`);
      await page.waitForSelector('.head :text-matches("^2 of")');
    },
  },
  {
    name: 'lists: a CronJob whose run fits no node says so, in the list and on its page',
    go: async (page, { url }) => {
      await page.goto(`${url}jobs`);
      const template = { image: 'web:1', resources: { cpus: '100', mem: '32Mi' } };
      await write(page, 'POST', 'cronjobs', {
        apiVersion: 'mezzo.dev/v1alpha1',
        kind: 'CronJob',
        metadata: { name: 'huge', namespace: 'default' },
        spec: { schedule: '0 0 1 1 *', jobTemplate: { spec: { role: 'eng', template } } },
      });
      await page.goto(`${url}jobs/CronJob/default/huge`);
      await page.click('button:text("Run now")');
      await page.click('form button[type=submit]');
      await page.waitForSelector('.facts :text("Run waits")');
      await page.waitForSelector('.note:text-matches("^Run huge-[0-9]+: .+")');
      await page.goto(`${url}jobs?q=state:run-waits`);
      await page.waitForSelector('tr:has-text("default/huge") .reason:has-text("run huge-")');
      await page.click('main a:has-text("default/huge")');
      await page.click('main table a:has-text("huge-")');
      await page.click('button:text-is("Stop")');
      await page.click('form button[type=submit]');
      await page.waitForSelector('.facts :text-is("Stopped")');
      await page.goto(`${url}jobs?q=state:stopped`);
      await page.waitForSelector('tr:has-text("default/huge-")');
      await write(page, 'PATCH', 'cronjobs/huge', { spec: { suspend: true } });
      await page.goto(`${url}jobs?q=state:suspended`);
      await page.waitForSelector('tr:has-text("default/huge")');
      await write(page, 'DELETE', 'cronjobs/huge');
    },
  },
  {
    name: 'lists: Activity finds the entries of a node and of a role, also new ones',
    go: async (page, { url }) => {
      await page.goto(`${url}activity?about=node-12`);
      await page.waitForSelector('main tr:has-text("Task running")');
      await page.goto(`${url}activity?about=role:`);
      await page.waitForSelector('[role=alert]:has-text("role:eng/web")');
      assert.doesNotMatch(await page.innerText('[role=alert]'), /400/);
      await page.goto(`${url}activity?about=eng`);
      await page.waitForSelector('main tr:has-text("shop/checkout")');
      await createJob(page, 'latest', 'grey');
      await page.waitForSelector('main tr:has-text("default/latest")');
    },
  },
];
