import { strict as assert } from 'node:assert';
import type { Page, Route } from 'playwright-core';
import type { Overview } from '../../console/wire.ts';
import { GUEST } from './demo/cluster.ts';
import type { Demo, DemoConsole } from './demo/demo.ts';
import { failedTask, fiveLogs, JOB, type Setting } from './views.ts';

/** An end-to-end user scenario. */
export interface Walk extends Setting {
  readonly name: string;
  readonly go: (page: Page, served: DemoConsole & Pick<Demo, 'cluster'>) => Promise<void>;
}

const text = (page: Page, selector: string): Promise<string> =>
  page.locator(selector).first().innerText();

/**
 * Preact runs effects after the next frame, and their changes are drawn in the frame after that.
 */
const afterEffects = (page: Page): Promise<unknown> =>
  page.evaluate(`(async () => {
    for (let frames = 0; frames < 4; frames += 1) await new Promise(requestAnimationFrame);
  })()`);

const LOGINS: readonly Walk[] = [
  {
    name: 'a wrong token shows an error, a good one opens the requested page',
    user: null,
    go: async (page, { url }) => {
      await page.goto(`${url}${JOB}`);
      await page.fill('input[type=password]', 'bad');
      await page.click('button[type=submit]');
      assert.match(await text(page, '[role=alert]'), /does not accept this token/);
      await page.fill('input[type=password]', 'good');
      await page.click('button[type=submit]');
      await page.waitForSelector('h1:has-text("checkout")');
    },
  },
  {
    name: 'the page keeps its state when the user has to log in again',
    user: null,
    go: async (page, { url }) => {
      await page.goto(`${url}${JOB}`);
      await page.fill('input[type=password]', 'good');
      await page.click('button[type=submit]');
      await page.waitForSelector('h1:has-text("checkout")');
      await page.evaluate(async () => {
        await fetch('/console/api/session', { method: 'DELETE' });
      });
      // Dispatch the click directly: the login form may already cover the tab.
      await page.dispatchEvent('.tabs a:has-text("Timeline")', 'click');
      await page.waitForSelector('[role=dialog] h1:has-text("Log in again")');
      await page.fill('input[type=password]', 'good');
      await page.click('[role=dialog] button[type=submit]');
      await page.waitForSelector('[role=dialog]', { state: 'detached' });
      await page.waitForSelector('main table [data-row]');
      assert.match(page.url(), /tab=timeline$/);
    },
  },
  {
    name: 'a late refusal of the former session does not end the new one',
    user: null,
    go: async (page, { url }) => {
      const logIn = async (): Promise<void> => {
        await page.fill('input[type=password]', 'good');
        await page.click('button[type=submit]');
        await page.waitForSelector('input[type=password]', { state: 'detached' });
      };
      const held = new Promise<Route>((hold) => {
        void page.route('**/api/snapshot?*', hold, { times: 1 });
      });
      await page.goto(`${url}${JOB}`);
      await logIn();
      const snapshot = await held;
      await page.waitForSelector('.tabs');
      await page.evaluate(async () => {
        await fetch('/console/api/session', { method: 'DELETE' });
      });
      await page.dispatchEvent('.tabs a:has-text("Timeline")', 'click');
      await logIn();
      const reconnected = page.waitForResponse('**/api/live?*');
      await snapshot.fulfill({ status: 401, json: { error: 'log in' } });
      assert.equal((await reconnected).status(), 200);
      assert.equal(await page.locator('[role=dialog]').count(), 0);
    },
  },
  {
    name: 'the keyboard alone leads from the login to the log of a failed task',
    user: null,
    go: async (page, { url }) => {
      await page.goto(url);
      await page.waitForSelector('input[type=password]:focus');
      await page.keyboard.type('good');
      await page.keyboard.press('Enter');
      await page.waitForSelector('.problems');
      await page.keyboard.press('g');
      await page.keyboard.press('t');
      await page.waitForSelector('table[aria-label=Tasks] [data-row]');
      const wanted = page.locator('[data-row]:focus:has-text("checkout")');
      for (let rows = 0; rows < 10 && (await wanted.count()) === 0; rows += 1)
        await page.keyboard.press('j');
      await page.keyboard.press('Enter');
      await page.waitForSelector('.log .line');
      assert.match(await text(page, '.said'), /cannot reach payments/);
      await page.keyboard.press('l');
      await page.waitForSelector('[role=log]:focus');
    },
  },
];

const CHANGES: readonly Walk[] = [
  {
    name: 'scale, then undo',
    go: async (page, { url }) => {
      await page.goto(`${url}${JOB}`);
      await page.click('button:text-is("Scale")');
      await page.fill('.panel input', '50');
      assert.match(await text(page, '.changes'), /40 → 50/);
      await page.press('.panel input', 'Enter');
      await page.waitForSelector('dt:text-is("Running") + dd:text-matches(" of 50$")');
      await page.click('.toast button:has-text("Undo")');
      await page.waitForSelector('dt:text-is("Running") + dd:text-matches(" of 40$")');
    },
  },
  {
    name: 'a change is not undone if somebody else has changed the object since',
    go: async (page, { url }) => {
      await page.goto(`${url}roles/ops`);
      await page.click('button:has-text("Set limits")');
      await page.fill('.panel input >> nth=0', '9000');
      await page.click('.panel button[type=submit]');
      await page.waitForSelector('.toast:has-text("ops has limits")');
      await page.evaluate(async () => {
        const body = JSON.stringify({ spec: { guarantees: { cpus: '4' } } });
        const path = '/console/api/kube/apis/mezzo.dev/v1alpha1/quotas/ops';
        const headers = { 'content-type': 'application/merge-patch+json' };
        await fetch(path, { method: 'PATCH', headers, body });
      });
      await page.click('.toast button:has-text("Undo")');
      await page.waitForSelector('.toast:has-text("Not undone")');
    },
  },
  {
    name: 'a large scale-down requires typing the new instance count',
    go: async (page, { url }) => {
      await page.goto(`${url}${JOB}`);
      await page.click('button:text-is("Scale")');
      await page.fill('.panel input', '2');
      const button = page.locator('.panel button[type=submit]');
      assert.equal(await button.isDisabled(), true);
      await page.getByLabel('Type 2 to continue').fill('2');
      assert.equal(await button.isDisabled(), false);
    },
  },
  {
    name: 'an update can be paused and resumed',
    go: async (page, { url }) => {
      await page.goto(`${url}${JOB}`);
      await page.click('button:has-text("Pause update")');
      await page.click('.panel button[type=submit]');
      await page.click('button:has-text("Resume update")');
      await page.click('.panel button[type=submit]');
      await page.waitForSelector('button:has-text("Pause update")');
    },
  },
  {
    name: 'an edit shows what changes before it is written',
    go: async (page, { url }) => {
      await page.goto(`${url}${JOB}`);
      await page.waitForSelector('[data-key=edit]');
      await page.keyboard.press('e');
      const field = page.locator('textarea.edit');
      await field.fill((await field.inputValue()).replace('priority: 20', 'priority: 30'));
      await page.click('button:has-text("Show changes")');
      assert.match(await text(page, 'pre.diff'), /− +priority: 20\n\+ +priority: 30/);
      await page.getByLabel('Reason of the change').fill('it waits too long');
      const apply = await page.locator('.panel button:has-text("Apply")').boundingBox();
      assert.ok(apply !== null && apply.y + apply.height <= 900, 'Apply is outside the window');
      await page.click('.panel button:has-text("Apply")');
      await page.click('.toast button:has-text("Undo")');
      await page.waitForSelector('.toast:has-text("Undone")');
    },
  },
  {
    name: 'a new job is validated by a dry run before it is created',
    go: async (page, { url }) => {
      await page.goto(`${url}jobs`);
      await page.click('button:has-text("New job")');
      await page.click('.panel button:has-text("Try")');
      assert.match(await text(page, '.what-if'), /^my-job: \d of 1 instance would start now/);
      await page.click('.panel button:has-text("Create")');
      await page.waitForSelector('h1:has-text("my-job")');
      assert.match(page.url(), /jobs\/ServiceJob\/default\/my-job$/);
    },
  },
  {
    name: 'a forbidden action names the missing permission',
    user: GUEST,
    go: async (page, { url }) => {
      await page.goto(`${url}${JOB}`);
      await page.waitForSelector('button[aria-disabled=true]:has-text("Scale")');
      // The button is marked aria-disabled but can still be clicked.
      await page.click('button:text-is("Scale")', { force: true });
      assert.match(
        await text(page, '.toast'),
        /patch servicejobs\/scale.mezzo.dev "checkout" in namespace "shop"/,
      );
    },
  },
];

const READING: readonly Walk[] = [
  {
    name: 'filter and sort order are stored in the URL and survive a reload',
    go: async (page, { url }) => {
      await page.goto(`${url}jobs`);
      await page.fill('.filter input', 'role:eng checkout');
      await page.click('th button:has-text("CPU")');
      assert.match(page.url(), /q=role:eng\+checkout&sort=-cpus$/);
      const before = await text(page, 'main table');
      await page.reload();
      await page.waitForSelector('main table');
      assert.equal((await text(page, 'main table')).split('\n')[0], before.split('\n')[0]);
      assert.equal(await page.locator('main tbody tr.target').count(), 1);
    },
  },
  {
    name: 'the page reports an unreachable console and reconnects automatically',
    scene: 'calm',
    go: async (page, { url, interrupt }) => {
      await page.goto(`${url}jobs`);
      await page.waitForSelector('main tbody tr.target');
      const restart = await interrupt();
      await page.waitForSelector('[role=alert]:has-text("has not answered")');
      await restart();
      await page.waitForSelector('[role=alert]', { state: 'detached' });
    },
  },
  {
    name: 'a late overview does not hide an outage of the operator',
    scene: 'away',
    go: async (page, { url }) => {
      const outage = page.locator('[role=alert]:has-text("The operator has not answered")');
      await page.route('**/api/overview', async (route) => {
        const overview = (await (await route.fetch()).json()) as Overview;
        await outage.waitFor();
        const counts = { ...overview.counts, jobs: 987 };
        await route.fulfill({
          json: { ...overview, counts, state: { operator: 'live', since: 0 } },
        });
      });
      await page.goto(`${url}jobs`);
      await page.waitForSelector('.rail:has-text("987")');
      await afterEffects(page);
      assert.equal(await outage.count(), 1);
    },
  },
  {
    name: 'the heading of the role bars names no single resource',
    go: async (page, { url }) => {
      await page.goto(url);
      const headings = await text(page, 'thead:has-text("Fair share")');
      assert.match(headings, /Dominant resource/i);
    },
  },
  {
    name: 'markup and control characters in a log are shown as text',
    go: async (page, { url, cluster }) => {
      await page.goto(`${url}${failedTask(cluster)}`);
      await page.waitForSelector('.log .line:has-text("<b>not bold</b>")');
      await page.waitForSelector('.log .control:has-text("U+202E")');
      assert.equal(await page.locator('.log b').count(), 0);
      await page.click('summary:has-text("Last output")');
      await page.waitForSelector('.words .ansi1:has-text("ERROR")');
    },
  },
  {
    name: 'changing an activity filter after an hour moves the time range to the present',
    go: async (page, { url }) => {
      await page.goto(`${url}activity`);
      await page.waitForSelector('main table');
      await page.evaluate(() => {
        const later = Date.now() + 3_600_000;
        Date.now = () => later;
      });
      const asking = page.waitForRequest(/api\/activity\?kind=task/);
      await page.click('nav[aria-label=Kind] a:has-text("Tasks")');
      const since = new URL((await asking).url()).searchParams.get('since') ?? '';
      assert.ok(Date.parse(since) > Date.now() - 600_000);
    },
  },
  {
    name: 'unused resources of frameworks are shown by role, even if no job wastes anything',
    go: async (page, { url }) => {
      const jobs = { rows: [], unused: 0 };
      const roles = { rows: [{ name: 'data', allocated: 9_000, used: 1_000 }], unused: 8_000 };
      await page.route('**/api/waste?*', (route) =>
        route.fulfill({ json: { source: 'console', jobs, roles } }),
      );
      await page.goto(`${url}waste?days=7`);
      await page.waitForSelector('tr:has-text("data"):has-text("89 %")');
    },
  },
  {
    name: 'five logs with 10,000 lines a second can be searched and stopped',
    go: async (page, { url, cluster }) => {
      await page.goto(`${url}${fiveLogs(cluster, 'gateway')}`);
      await page.waitForSelector('.filter span:text-matches("^[0-9]{2},[0-9]{3} lines")');
      await page.getByLabel('Find in the log').fill('refused');
      await page.waitForSelector('.log .line:has-text("accepted")', { state: 'detached' });
      await page.waitForSelector('.log .line:has-text("refused")');
      await page.click('button:has-text("Pause")');
      await page.waitForSelector('button:has-text("Resume")');
    },
  },
  {
    name: '12,000 tasks scroll to their end',
    scene: 'large',
    go: async (page, { url }) => {
      await page.goto(`${url}tasks`);
      await page.waitForSelector('main tbody tr.target');
      const last = Number((await text(page, '.title .muted')).replace(/\D/g, '')) + 1;
      // The remaining tasks load while the first ones are already shown.
      await page.waitForSelector(`table[aria-rowcount="${last}"]`);
      await page.evaluate("document.querySelector('main').scrollTo(0, 9e9)");
      await page.waitForSelector(`tr[aria-rowindex="${last}"] [data-row]`);
      assert.ok((await page.locator('main tbody tr.target').count()) < 120);
    },
  },
];

export const WALKS: readonly Walk[] = [...LOGINS, ...CHANGES, ...READING];
