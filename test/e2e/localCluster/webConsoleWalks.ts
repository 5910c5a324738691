import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Page } from 'playwright-core';
import { Semaphore } from '../../../common/system/semaphore.ts';
import { BUSYBOX_IMAGE } from '../../../local-cluster/images/baseImages.ts';
import type { Kubectl } from '../../../local-cluster/kubectl.ts';
import { until } from '../until.ts';
import { logIn, type WebConsole } from './webConsole.ts';

const MINUTE = 60_000;
const MEZZO = 'mezzo.dev/v1alpha1';
const RBAC = 'rbac.authorization.k8s.io';

/** Ana can read only the namespace `shop`. */
const ANA = { name: 'ana', namespace: 'shop' };
const ACCOUNT = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: ANA };
const PLACES = [
  ...['shop', 'lab'].map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } })),
  ACCOUNT,
  {
    apiVersion: `${RBAC}/v1`,
    kind: 'RoleBinding',
    metadata: ANA,
    roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: 'view' },
    subjects: [{ kind: 'ServiceAccount', ...ANA }],
  },
  { apiVersion: MEZZO, kind: 'Role', metadata: { name: 'small' }, spec: { path: 'small' } },
  {
    apiVersion: MEZZO,
    kind: 'Quota',
    metadata: { name: 'small' },
    spec: { role: 'small', limits: { cpus: '100m' } },
  },
];

const job = (place: string, command: string, spec: object = {}, more: object = {}): object => {
  const [namespace, name] = place.split('/');
  const resources = { cpus: '100m', mem: '16Mi' };
  const run = { image: BUSYBOX_IMAGE, command: ['sh', '-c', command], resources };
  return {
    apiVersion: MEZZO,
    kind: 'ServiceJob',
    metadata: { name, namespace },
    spec: { role: '*', template: { ...run, killGraceSeconds: 1, ...more }, ...spec },
  };
};
const STAYS = 'exec sleep 3600';
/**
 * A health check for versions that exit immediately. Without it, such a version counts as ready
 * until a busy kubelet reports the exit, so the update might succeed.
 */
const WHILE_IT_STAYS = {
  health: {
    command: ['pidof', 'sleep'],
    initialDelaySeconds: 0,
    intervalSeconds: 2,
    timeoutSeconds: 10,
    maxConsecutiveFailures: 100,
  },
};
/** Prints markup, a colour code, and the right-to-left override character. */
const PRINT_TRICKY_TEXT =
  'printf "<b>order</b> accepted\\n\\033[31mrefused\\033[0m invoice \\342\\200\\256fdp.exe\\n"';
/** Settings that keep a job's instances in place while an agent is drained. */
const IMMOVABLE = { instances: 2, sla: { minAvailable: 2 }, update: { maxSurge: 0 } };
/** A busy containerd may drop what a program printed just before it ended. */
const FAILS = 'sleep 3; exit 3';
const JOBS = [
  job('shop/web', `${PRINT_TRICKY_TEXT}; ${STAYS}`, IMMOVABLE),
  job('shop/cart', STAYS, { role: 'small', ...IMMOVABLE }),
  job('shop/search', STAYS),
  job('lab/flaky', `echo cannot reach payments; ${FAILS}`),
  job('lab/huge', STAYS, {}, { resources: { cpus: '999', mem: '16Mi' } }),
  job('lab/front', STAYS, { sla: { minAvailable: 1 }, update: { watchSeconds: 1 } }),
  job(
    'lab/api',
    STAYS,
    { update: { watchSeconds: 1, maxPerInstanceFailures: 100 } },
    WHILE_IT_STAYS,
  ),
  job('lab/broken', `echo no space left; ${FAILS}`),
];

const WEB = 'jobs/ServiceJob/shop/web';
/** Each path is loaded directly, as from a shared link. */
const PATHS = [
  '',
  'jobs',
  'jobs?view=calendar',
  WEB,
  ...['timeline', 'revisions', 'size', 'yaml'].map((tab) => `${WEB}?tab=${tab}`),
  'tasks',
  'roles',
  'roles/small',
  'frameworks',
  'agents',
  'agents?view=table',
  'agents/mezzo-node-1',
  'agents/mezzo-node-1?tab=conditions',
  'activity',
  'waste',
  'maintenance',
  'about',
];

/** More pages than these starve each other on two processors. */
const MAX_WALKS = 3;

export const WEB_CONSOLE = 'the web console';

interface Shared {
  readonly kubectl: () => Kubectl;
  /**
   * Kills the operator with `kill -9`. A new operator becomes leader after `whileAway` resolves.
   */
  readonly replaceOperator: (whileAway: () => Promise<unknown>) => Promise<void>;
}

/** User workflows in the web console of a cluster with two real nodes. */
export function webConsoleSuite(web: WebConsole, shared: Shared): void {
  const kubectl = (...words: readonly string[]): Promise<string> => shared.kubectl()(words);
  const whyWaits = (name: string, namespace: string): Promise<string> => {
    const summary = ['-o', 'jsonpath={.status.pending.summary}'];
    return kubectl('get', `servicejob/${name}`, '-n', namespace, ...summary);
  };

  describe(WEB_CONSOLE, () => {
    const walks = new Map<string, () => Promise<void>>();
    const begun = new Map<string, Promise<void>>();
    /** Walks overlap, because they mostly wait for the cluster. Each test awaits its own walk. */
    const walk = (name: string, go: () => Promise<void>): void => {
      walks.set(name, go);
      test(name, () => begun.get(name) ?? Promise.reject(new Error('not begun')), 6 * MINUTE);
    };

    // The browser may have to be installed.
    beforeAll(async () => {
      await Promise.all([web.apply(...PLACES), web.start()]);
      // Pods are rejected until their namespace has its service account. By this point the accounts
      // exist.
      await web.apply(...JOBS);
      const places = new Semaphore(MAX_WALKS);
      for (const [name, go] of walks) {
        const walking = places.acquire().then((release) => go().finally(release));
        walking.catch(() => undefined);
        begun.set(name, walking);
      }
    }, 12 * MINUTE);

    afterAll(async () => {
      await Promise.all([
        kubectl('delete', 'namespace', 'shop', 'lab', '--wait=false'),
        kubectl('delete', 'maintenancewindows.mezzo.dev', '--all'),
      ]);
    }, MINUTE);

    walk('the link of npm run up logs in, and each page opens without a fault', () =>
      web.open(async (page) => {
        const { link } = await web.start();
        await page.goto(await link());
        await page.waitForSelector('.rail a[href="/console/agents"]:has-text("2")');
        expect(page.url()).not.toContain('code');
        for (const path of PATHS) {
          await page.goto(path);
          await page.waitForSelector('h1');
          await page.waitForSelector('.loading', { state: 'detached' });
          const alerts = await page.locator('[role=alert]').allInnerTexts();
          expect({ path, alerts }).toEqual({ path, alerts: [] });
        }
      }),
    );

    walk('a job that waits says why as kubectl does, and goes on when the limit is raised', () =>
      web.visit('jobs/ServiceJob/shop/cart', async (page) => {
        const title = page.locator('h2', { hasText: 'role small is at its limit' });
        await title.waitFor();
        await until('the page to say what kubectl says', async () => {
          const shown = `${await title.innerText()}: ${await page.innerText('h2 + .note')}`;
          return shown === `1 instance waits: ${await whyWaits('cart', 'shop')}.`;
        });
        await page.click('th a:has-text("small")');
        await page.click('button:has-text("Change limits")');
        await page.fill('.panel input', '200m');
        await page.waitForSelector('.changes:has-text("0.1 → 0.2")');
        await page.click('.panel button[type=submit]');
        await page.waitForSelector('.toast:has-text("the limits of small are changed")');
        await page.goBack();
        await page.waitForSelector('.facts dd:has-text("2 of 2")');
        await title.waitFor({ state: 'detached' });
      }),
    );

    walk('a job that is too large says so as kubectl does, and leads to the nodes', () =>
      web.visit('jobs/ServiceJob/lab/huge', async (page) => {
        const title = page.locator('h2', { hasText: 'instance waits: no node has 999 cpus' });
        const shown = await title.innerText();
        expect(`1 instance waits: ${await whyWaits('huge', 'lab')}`).toContain(shown);
        await page.click('tr:has-text("Too little cpus free") a[title="Show them"]');
        await page.waitForSelector('main [data-row]:has-text("mezzo-node-")');
      }),
    );

    walk('the log of a task is text, whatever its program writes', () =>
      web.visit(WEB, async (page) => {
        await page.click('table[aria-label=Tasks] [data-row]');
        await page.waitForSelector('.log .line:has-text("<b>order</b> accepted")');
        await page.waitForSelector('.log .ansi1:has-text("refused")');
        await page.waitForSelector('.log .control:has-text("U+202E")');
      }),
    );

    walk('scaling shows before and after, and is undone unless somebody has changed the job', () =>
      web.visit('jobs/ServiceJob/shop/search', async (page) => {
        await scale(page, 1, 2);
        await page.click('.toast button:has-text("Undo")');
        await page.waitForSelector('dt:text-is("Running") + dd:text-matches(" of 1$")');
        await scale(page, 1, 3);
        await kubectl('scale', 'servicejob/search', '-n', 'shop', '--replicas=2');
        await page.click('.toast button:has-text("Undo")');
        await page.waitForSelector('.toast:has-text("Not undone: somebody else has changed")');
      }),
    );

    walk(
      'an edit is shown before it is written, and reported when it crashed and was rolled back',
      () =>
        web.visit('jobs/ServiceJob/lab/front', async (page) => {
          // Wait for a good revision, or there is nothing to roll back to.
          const isGood = '--for=jsonpath={.status.revisions[0].good}=true';
          await kubectl('wait', 'servicejob/front', '-n', 'lab', isGood, '--timeout=110s');
          await edit(page, 'front', STAYS, 'exit 3');
          await page.waitForSelector('h2:has-text("rolled back")');
        }),
    );

    walk('an update whose instance fails is paused, corrected, and goes on', () =>
      web.visit('jobs/ServiceJob/lab/api', async (page) => {
        await page.waitForSelector('.facts dd:has-text("1 of 1")');
        await edit(page, 'api', STAYS, 'exit 3');
        await page.waitForSelector('.failures summary');
        await page.click('button:has-text("Pause update")');
        await page.click('.panel button[type=submit]');
        await page.waitForSelector('button:has-text("Resume update")');
        await edit(page, 'api', 'exit 3', 'exec sleep 7200');
        await page.click('button:has-text("Resume update")');
        await page.click('.panel button[type=submit]');
        await page.waitForSelector('h2:has-text("Update to revision")', { state: 'detached' });
        await page.waitForSelector('.facts dd:has-text("1 of 1")');
      }),
    );

    walk('by keys alone from the login to the log of a failed task', () =>
      web.open(async (page) => {
        const { keyboard } = page;
        await page.goto('');
        await page.waitForSelector('input[type=password]:focus');
        await keyboard.insertText((await web.start()).token);
        await keyboard.press('Enter');
        await page.waitForSelector('[data-key=search]');
        await keyboard.press('/');
        await keyboard.type('lab/broken');
        await page.waitForSelector('.found a:has-text("ServiceJob")');
        await keyboard.press('ArrowDown');
        await page.waitForSelector('.found a[aria-selected=true]:has-text("Tasks with")');
        await keyboard.press('Enter');
        await page.waitForSelector('main tr:has-text("Failed") [data-row]');
        await keyboard.press('j');
        await keyboard.press('Enter');
        await page.waitForSelector('.log .line:has-text("no space left")');
        await keyboard.press('l');
        await page.waitForSelector('[role=log]:focus');
      }),
    );

    walk('what a task said last is there after its job and its Pod', () =>
      web.visit('jobs/ServiceJob/lab/flaky', async (page) => {
        await page.click('.failures summary');
        await page.waitForSelector('.failures details[open] .words:has-text("payments")');
        await page.click('.failures details[open] a');
        await page.waitForSelector('.path');
        await kubectl('delete', 'servicejob/flaky', '-n', 'lab');
        await until('its last output', async () => {
          await page.reload();
          await page.waitForSelector('h1');
          const words = 'h2:text-is("Last output") + pre:has-text("cannot reach payments")';
          return (await page.locator(words).count()) > 0;
        });
      }),
    );

    walk('who may read one namespace sees that one, and which right is missing', () =>
      web.open(async (page) => {
        await page.goto('jobs');
        await logIn(page, 'wrong');
        await page.waitForSelector('[role=alert]:has-text("this token")');
        await logIn(page, await web.tokenOf(ANA));
        await page.waitForSelector('main [data-row]:has-text("shop/web")');
        const shown = await page.innerText('main');
        expect(shown).toContain('list servicejobs.mezzo.dev');
        expect(shown).not.toContain('lab/');
        await page.click('main [data-row]:has-text("shop/web")');
        await page.waitForSelector('button[aria-disabled=true]:has-text("Scale")');

        // Deleting Ana's account invalidates her token. The page stays open and asks for a new
        // token.
        await kubectl('delete', 'serviceaccount', ANA.name, '-n', ANA.namespace);
        const asks = page.locator('[role=dialog] h1:text-is("Log in again")');
        await until('the page to ask for another token', async () => {
          // Makes the page read the job again.
          const seen = `seen=${Date.now()}`;
          await kubectl('annotate', 'servicejob/web', '-n', 'shop', '--overwrite', seen);
          return await asks.isVisible();
        });
        await web.apply(ACCOUNT);
        await logIn(page, await web.tokenOf(ANA));
        await asks.waitFor({ state: 'detached' });
        await page.waitForSelector('h1:text-is("web")');
      }),
    );

    test(
      'an agent is emptied as far as its jobs allow, and opened again',
      async () => {
        // A drain deletes the Pods that the walks look at.
        await Promise.allSettled(begun.values());
        await web.visit(WEB, async (page) => {
          await page.waitForSelector('.facts dd:has-text("2 of 2")');
          await page.click('table[aria-label=Tasks] a[href^="/console/agents/"]');
          await page.click('button:has-text("Drain")');
          await page.click('.panel button[type=submit]');
          await page.waitForSelector('.toast:has-text("is being drained")');
          await page.click('.rail a:has-text("Maintenance")');
          await page.waitForSelector('.note:has-text("ServiceJob/shop/web")');
          await page.click('button:has-text("End window")');
          await page.click('.panel button[type=submit]');
          await page.waitForSelector('.toast:has-text("has ended")');
          await page.waitForSelector('button:has-text("End window")', { state: 'detached' });
        });
      },
      3 * MINUTE,
    );

    test(
      'an open page shows an alert when the operator or the console is killed, and recovers without a reload',
      async () => {
        // The other walks need both the operator and the console.
        await Promise.allSettled(begun.values());
        await web.visit('jobs/ServiceJob/shop/search', async (page) => {
          const says = (text: string) => page.waitForSelector(`[role=alert]:has-text("${text}")`);
          const follows = async (instances: number): Promise<void> => {
            await kubectl('scale', 'servicejob/search', '-n', 'shop', `--replicas=${instances}`);
            await page.waitForSelector(
              `dt:text-is("Running") + dd:text-matches(" of ${instances}$")`,
            );
            await page.waitForSelector('[role=alert]', { state: 'detached' });
          };
          await follows(4);
          await page.evaluate('globalThis.isAsOpened = true');
          await shared.replaceOperator(() => says('The operator has not answered since'));
          await follows(5);
          await web.replace(() => says('The console has not answered for'));
          await page.waitForSelector('[role=dialog] h1:text-is("Log in again")');
          await logIn(page, (await web.start()).token);
          await follows(4);
          expect(await page.evaluate('globalThis.isAsOpened')).toBe(true);
        });
      },
      3 * MINUTE,
    );
  });
}

/**
 * Replaces part of a job's YAML in the page's editor, which previews the change before it is saved.
 */
async function edit(page: Page, name: string, former: string, next: string): Promise<void> {
  await page.click('[data-key=edit]');
  const text = page.getByLabel(`YAML of ${name}`);
  await text.fill((await text.inputValue()).replace(former, next));
  await page.click('button:has-text("Show changes")');
  await page.waitForSelector(`.diff .gone:has-text("${former}")`);
  await page.waitForSelector(`.diff .new:has-text("${next}")`);
  await page.click('.panel button:has-text("Apply")');
}

async function scale(page: Page, before: number, after: number): Promise<void> {
  await page.click('button:text-is("Scale")');
  await page.fill('.panel input', String(after));
  await page.waitForSelector(`.changes:has-text("${before} → ${after}")`);
  await page.click('.panel button[type=submit]');
  await page.waitForSelector(`dt:text-is("Running") + dd:text-matches(" of ${after}$")`);
  await page.waitForSelector('.toast button:has-text("Undo")');
}
