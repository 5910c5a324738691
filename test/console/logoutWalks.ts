import { strict as assert } from 'node:assert';
import type { Page } from 'playwright-core';
import { failedTask, JOB } from './views.ts';
import type { Walk } from './walks.ts';

const FORM = 'input[type=password]';

async function logIn(tab: Page, token = 'ana'): Promise<void> {
  await tab.fill(FORM, token);
  await tab.click('.login button[type=submit]');
  await tab.waitForSelector(FORM, { state: 'detached' });
}

/** Returns a walk through two tabs that share a login. The second has typed text in an editor. */
const withTwoTabs = (
  name: string,
  go: (first: Page, second: Page, served: Parameters<Walk['go']>[1]) => Promise<void>,
): Walk => ({
  name,
  user: null,
  go: async (page, served) => {
    const context = await page.context().browser()?.newContext();
    assert.ok(context !== undefined);
    try {
      const [first, second] = [await context.newPage(), await context.newPage()];
      // A user may answer every question with “stay on the page”.
      second.on('dialog', (question) => void question.dismiss());
      await first.goto(`${served.url}jobs`);
      await logIn(first);
      await first.waitForSelector('main [data-row]');
      await second.goto(`${served.url}${JOB}`);
      await second.click('[data-key=edit]');
      await second.locator('textarea.edit').pressSequentially('# mine');
      await go(first, second, served);
    } finally {
      await context.close();
    }
  },
});

async function expectNoData(tab: Page, where: 'textContent' | 'innerText'): Promise<void> {
  await tab.waitForSelector(FORM);
  assert.doesNotMatch((await tab[where]('body')) ?? '', /checkout|shop|prod-eu1/);
}

/** Ends the session on the server without a word to the tabs, as when its token expires. */
const endSession = (tab: Page): Promise<unknown> =>
  tab.evaluate("fetch('/console/api/session', { method: 'DELETE' }).then(() => true)");

export const LOGOUT_WALKS: readonly Walk[] = [
  withTwoTabs(
    'session: after logout no tab has data, nor has the page before it',
    async (first, second, { url, cluster }) => {
      await first.goto(`${url}${failedTask(cluster)}`);
      await first.waitForSelector('.log .line');
      await first.click('.top button:has-text("ana")');
      await first.click('button:text-is("Log out")');
      await expectNoData(first, 'textContent');
      await expectNoData(second, 'textContent');
      await first.goBack();
      await expectNoData(first, 'textContent');
      const stored = 'JSON.stringify([localStorage, sessionStorage, history.state])';
      assert.equal(await second.evaluate(stored), '[{},{},null]');
    },
  ),
  withTwoTabs(
    'session: its end hides every tab, and one login brings them back with their typed text',
    async (first, second) => {
      await endSession(first);
      await expectNoData(first, 'innerText');
      await expectNoData(second, 'innerText');
      await second.click(FORM);
      await logIn(first);
      await first.waitForSelector('main [data-row]');
      await second.waitForSelector('textarea.edit');
      assert.match(await second.inputValue('textarea.edit'), /# mine/);
    },
  ),
  withTwoTabs('session: another user finds nothing of the former one', async (first, second) => {
    await endSession(first);
    await logIn(first, 'bob');
    await second.waitForSelector('.top button:has-text("bob")');
    assert.equal(await second.locator('textarea.edit').count(), 0);
  }),
];
