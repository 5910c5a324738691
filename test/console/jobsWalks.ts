import { strict as assert } from 'node:assert';
import { GUEST } from './demo/cluster.ts';
import type { Walk } from './walks.ts';

const job = (name: string, labels = {}) => ({
  apiVersion: 'mezzo.dev/v1alpha1',
  kind: 'ServiceJob',
  metadata: { name, namespace: 'default', labels },
  spec: {
    role: 'eng',
    instances: 0,
    template: { image: 'web:1', resources: { cpus: '1', mem: '32Mi' } },
  },
});

/** Runs in the page, and returns the status of the response. */
async function post({ path, body }: { readonly path: string; readonly body: object }) {
  const headers = { 'content-type': 'application/json' };
  return (
    await fetch(`/console/api/${path}`, { method: 'POST', headers, body: JSON.stringify(body) })
  ).status;
}

export const JOBS_WALKS: readonly Walk[] = [
  {
    name: 'several jobs are found by a label, and only the chosen ones are deleted',
    go: async (page, { url }) => {
      await page.goto(`${url}jobs?q=label:team=blue`);
      const path = 'kube/apis/mezzo.dev/v1alpha1/namespaces/default/servicejobs';
      for (const name of ['one', 'two', 'three'])
        await page.evaluate(post, { path, body: job(name, { team: 'blue' }) });
      await page.waitForSelector('.head :text-matches("^3 of")');
      await page.click('button:text-is("Change several")');
      await page.selectOption('.panel select', 'Delete');
      await page.getByLabel('default/two').uncheck();
      assert.equal(await page.isDisabled('.panel .risky'), true);
      await page.getByLabel('to continue').fill('delete 2');
      await page.click('.panel .risky');
      await page.waitForSelector('.head :text-matches("^1 of")');
      await page.waitForSelector('table a:text-is("default/two")');
    },
  },
  {
    name: 'what-if is refused in a namespace whose jobs the user may not list',
    user: GUEST,
    go: async (page, { url }) => {
      await page.goto(`${url}about`);
      assert.equal(await page.evaluate(post, { path: 'what-if', body: job('one') }), 403);
    },
  },
];
