import { strict as assert } from 'node:assert';
import type { Page } from 'playwright-core';
import { JOB } from './views.ts';
import type { Walk } from './walks.ts';

const API = '/console/api/kube/apis/mezzo.dev/v1alpha1';

/** Makes a colleague's change, or without `body` reads the object. Returns the object as JSON. */
const kube = (page: Page, path: string, method = 'GET', body?: object): Promise<string> =>
  page.evaluate(
    async (call) => {
      const type = call.method === 'PATCH' ? 'merge-patch+json' : 'json';
      const headers = { 'content-type': `application/${type}` };
      return (await fetch(call.path, { method: call.method, headers, body: call.body })).text();
    },
    { path: `${API}/${path}`, method, body: body === undefined ? null : JSON.stringify(body) },
  );

const JOBS = 'namespaces/default/servicejobs';

/** Creates a job, and opens its editor with another priority and another image typed in. */
async function editNewJob(page: Page, url: string, name: string): Promise<string> {
  const template = { image: 'web:1', resources: { cpus: '1', mem: '32Mi' } };
  const spec = { role: 'eng', instances: 0, priority: 1, template };
  await page.goto(`${url}about`);
  const metadata = { name, namespace: 'default', labels: { team: 'red' } };
  await kube(page, JOBS, 'POST', {
    apiVersion: 'mezzo.dev/v1alpha1',
    kind: 'ServiceJob',
    metadata,
    spec,
  });
  await page.goto(`${url}jobs/ServiceJob/default/${name}`);
  await page.click('[data-key=edit]');
  const before = await page.inputValue('textarea.edit');
  const typed = before.replace('priority: 1', 'priority: 2').replace('web:1', 'web:2');
  await page.fill('textarea.edit', typed);
  return typed;
}

export const WRITE_WALKS: readonly Walk[] = [
  {
    name: 'writes: the editor shows both values of a conflict, keeps the text, and can go on',
    go: async (page, { url }) => {
      const typed = await editNewJob(page, url, 'contested');
      await page.click('button:text-is("Show changes")');
      await page.waitForSelector('pre.diff');
      const theirs = { metadata: { labels: { added: 'yes' } }, spec: { priority: 7 } };
      await kube(page, `${JOBS}/contested`, 'PATCH', theirs);
      await page.click('.panel button:text-is("Apply")');
      const shown = await page.innerText('.panel pre:has-text("theirs")');
      assert.match(shown, /spec.priority\s+theirs: 7\s+yours:\s+2/);
      assert.equal(await page.inputValue('textarea.edit'), typed);
      await page.click('button:text-is("Overwrite with my values")');
      await page.waitForSelector('.toast:has-text("contested is changed")');
      assert.match(await kube(page, `${JOBS}/contested`), /"added":"yes".*"priority":2/);
    },
  },
  {
    name: 'writes: typed text outlives the deletion of its job',
    go: async (page, { url }) => {
      const typed = await editNewJob(page, url, 'doomed');
      // The page follows a job through its row in the feed.
      await page.waitForSelector('text=Tier, priority');
      await kube(page, `${JOBS}/doomed`, 'DELETE', {});
      await page.waitForSelector('.panel', { state: 'detached' });
      assert.equal(await page.inputValue('.toast textarea'), typed);
      page.once('dialog', (dialog) => void dialog.accept());
      await page.click('.toast button:text-is("Discard")');
      await page.waitForSelector('.toast textarea', { state: 'detached' });
    },
  },
  {
    name: 'writes: an edit after a rollback shows the change that returns',
    go: async (page, { url }) => {
      await editNewJob(page, url, 'returning');
      const path = `${JOBS}/returning`;
      const change = async (spec: object, awaited: RegExp) => {
        await kube(page, path, 'PATCH', { spec });
        for (let tries = 0; !awaited.test(await kube(page, path)); tries++) {
          assert.ok(tries < 100, `the job never matched ${awaited}`);
          await page.waitForTimeout(100);
        }
      };
      await change({}, /"revision":1/);
      await change({ template: { resources: { cpus: '900m' } } }, /"revision":2/);
      await change({ update: { revision: 1 } }, /"rollback":/);
      page.on('dialog', (dialog) => void dialog.accept());
      await page.reload();
      await page.click('[data-key=edit]');
      const before = await page.inputValue('textarea.edit');
      await page.fill('textarea.edit', before.replace('32Mi', '64Mi'));
      await page.click('button:text-is("Show changes")');
      await page.waitForSelector('.panel .warning:has-text("what was rolled back returns")');
      assert.match(await page.innerText('.panel pre.diff >> nth=1'), /\+ +cpus: 900m/);
    },
  },
  {
    name: 'writes: the changes of an edit name and show every changed field',
    go: async (page, { url }) => {
      const typed = await editNewJob(page, url, 'several');
      await page.fill('textarea.edit', typed.replace('red', 'green').replace('32Mi', '64Mi'));
      await page.click('button:text-is("Show changes")');
      await page.waitForSelector('pre.diff');
      const hiddenPx = await page.evaluate(
        "((diff) => diff.scrollHeight - diff.clientHeight)(document.querySelector('pre.diff'))",
      );
      assert.equal(hiddenPx, 0, 'a part of the changes is hidden');
      const named = await page.innerText('.panel p:has-text("Changes:")');
      for (const field of ['labels.team', 'spec.priority', 'template.image', 'resources.mem'])
        assert.ok(named.includes(field), `${field} is missing in “${named}”`);
    },
  },
  {
    name: 'writes: an open form follows the fields that the user has not touched',
    go: async (page, { url }) => {
      await page.goto(`${url}about`);
      const post = (kind: string, spec: object) =>
        kube(page, `${kind.toLowerCase()}s`, 'POST', {
          apiVersion: 'mezzo.dev/v1alpha1',
          kind,
          metadata: { name: 'forms' },
          spec,
        });
      await post('Role', { path: 'forms' });
      await post('Quota', { role: 'forms', limits: { cpus: '4', mem: '1Gi' } });
      await page.goto(`${url}roles/forms`);
      await page.click('button:text-is("Change limits")');
      await page.fill('.panel input >> nth=0', '5');
      await kube(page, 'quotas/forms', 'PATCH', { spec: { limits: { cpus: '6', mem: '2Gi' } } });
      await page.waitForSelector('.changes:has-text("6 → 5")');
      await page.click('.panel button[type=submit]');
      await page.waitForSelector('.panel pre:has-text("theirs")');
      await page.click('button:text-is("Overwrite with my values")');
      await page.waitForSelector('.toast:has-text("are changed")');
      assert.match(await kube(page, 'quotas/forms'), /"limits":{"cpus":"5","mem":"2Gi"}/);
    },
  },
  {
    name: 'writes: typed work is discarded only after a question',
    go: async (page, { url }) => {
      const asked: string[] = [];
      let agrees = false;
      page.on('dialog', (dialog) => {
        asked.push(dialog.type());
        void (agrees ? dialog.accept() : dialog.dismiss());
      });
      await page.goto(`${url}jobs?q=checkout`);
      await page.click(`main a[href$="${JOB}"]`);
      await page.click('[data-key=edit]');
      await page.waitForSelector('textarea.edit');
      await page.keyboard.press('Escape');
      await page.waitForSelector('.panel', { state: 'detached' });
      await page.click('[data-key=edit]');
      await page.fill('textarea.edit', 'my work');
      const ways = [
        () => page.keyboard.press('Escape'),
        () => page.click('.rail a >> nth=0'),
        () => page.press('.rail a >> nth=0', 'Enter'),
        () => page.click('[data-key=edit]'),
        () => page.click('.panel button:text-is("Cancel")'),
        () => page.evaluate('history.back()'),
        () => page.evaluate('void setTimeout(() => location.reload())'),
      ];
      for (const leave of ways) {
        await Promise.all([page.waitForEvent('dialog'), leave()]);
        assert.equal(await page.inputValue('textarea.edit'), 'my work');
      }
      assert.deepEqual(asked, [...Array<string>(6).fill('confirm'), 'beforeunload']);
      assert.ok(page.url().endsWith(JOB));
      agrees = true;
      await page.keyboard.press('Escape');
      await page.waitForSelector('.panel', { state: 'detached' });
    },
  },
];
