import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { Client } from 'pg';
import type { Browser, Page } from 'playwright-core';
import type { History } from '../../console/wire.ts';
import { faultsOf, launchBrowser } from '../console/browser.ts';
import { CONSOLE_NAME, type FullConsole, startFullConsole } from './chart/fullConsole.ts';
import { listOf, roleOf, sleepers } from './chart/manifests.ts';
import { realNodesSuite } from './realNodes.ts';
import { until } from './until.ts';

const JOB = 'jobs/ServiceJob/default/web';
const WEB = {
  name: 'web',
  role: 'shop',
  instances: 2,
  cpus: '150m',
  script: 'trap "exit 3" USR1; sleep 86400 & wait',
};
const ALLOCATED = 'mezzo_job_allocated_cpu_cores{job="web"}';
const USER = 'system:serviceaccount:default:ana';

let full: FullConsole;
let browser: Browser;
let page: Page;
let faults: readonly string[];
/** A Pod that failed and was deleted before the console started. */
let failedPod: string;

async function storedEntries(): Promise<string> {
  const client = new Client(`${full.database}?sslmode=no-verify`);
  await client.connect();
  const { rows } = await client.query('SELECT * FROM journal');
  await client.end();
  return JSON.stringify(rows);
}

realNodesSuite('the console with TLS, Prometheus and a PostgreSQL journal', () => {
  beforeAll(async () => {
    // The job holds 0.3 CPUs for a while, but only 0.15 by the time the console starts.
    full = await startFullConsole(async ({ cluster, prometheus }) => {
      const run = (command: string) => cluster.kubectl(command.split(' '));
      const pods = async (phase: string) =>
        (await run(`get pods -o=name --field-selector=status.phase=${phase}`)).match(/web-\S+/g);
      await run('create serviceaccount ana');
      await run(`create clusterrolebinding ana --clusterrole=cluster-admin --user=${USER}`);
      await cluster.apply(listOf(roleOf('shop'), sleepers('ServiceJob', WEB)));
      await until('two Pods', async () => (await pods('Running'))?.length === 2);
      await until(
        'history',
        async () => (await prometheus.valueOf(`${ALLOCATED} offset 30s`)) === 0.3,
      );
      await run('scale servicejob/web --replicas=1');
      failedPod = (await pods('Running'))?.[0] ?? '';
      await run(`exec ${failedPod} -- kill -USR1 1`).catch(() => 'the command ends with its Pod');
      await until(
        'the next attempt',
        async () => (await pods('Running'))?.includes(failedPod.replace(/0$/, '1')) === true,
      );
      await run(`delete pod ${failedPod} --ignore-not-found`);
    });
    browser = await launchBrowser();
    page = await browser.newPage({ ignoreHTTPSErrors: true, baseURL: full.url });
    page.setDefaultTimeout(60_000);
    faults = faultsOf(page);
  }, 15 * 60_000);

  afterAll(async () => {
    await browser?.close();
    await full?.stop();
  }, 2 * 60_000);

  test('a login over https outlasts a reload', async () => {
    const response = await page.goto('');
    expect(await response?.securityDetails()).toMatchObject({ subjectName: CONSOLE_NAME });
    await page.fill('.login input', await full.cluster.kubectl(['create', 'token', 'ana']));
    await page.click('button:text("Log in")');
    await page.waitForSelector('.rail');
    await page.reload();
    expect(await page.innerText('.who')).toBe('default:ana');
  }, 120_000);

  test('a chart shows what Prometheus recorded before the console started', async () => {
    // A minute's mean changes until the minute is over.
    await until(
      'the first minute to end',
      async () => (await full.prometheus.valueOf(`${ALLOCATED} offset 1m`)) > 0,
      90_000,
    );
    const answer = page.waitForResponse(/api\/history/);
    await page.goto(`${JOB}?tab=size`);
    const { knownSince, stepMs, series } = (await (await answer).json()) as History;
    const mean = `avg_over_time(max(${ALLOCATED})[1m:5s] @ ${(knownSince + stepMs) / 1_000})`;
    const first = series['allocated.cpus']?.find((value) => value !== null);
    expect(first).toBe(Math.round(1_000 * (await full.prometheus.valueOf(mean))));
    const chart = page.locator('figure:has-text("CPU"):has(canvas)');
    await chart.getByText('Figures').click();
    const shown = await chart.locator('td:last-child').allInnerTexts();
    expect(Math.max(...shown.map(Number).filter(Number.isFinite))).toBeGreaterThan(0.15);
  }, 180_000);

  test("Activity and a task's attempts show a Pod that only the database remembers", async () => {
    expect(await storedEntries()).toContain(failedPod);
    await page.goto('activity');
    await page.waitForSelector(`tr:has-text("Task failed"):has-text("${failedPod}")`);
    await page.goto(`tasks/default/${failedPod.replace(/0$/, '1')}`);
    await page.waitForSelector(`tr:has-text("Failed") a[href$="${failedPod}"]`);
  }, 120_000);

  test("a change in the console is recorded under the user's name", async () => {
    await page.goto(JOB);
    await page.click('button:text-is("Scale")');
    await page.fill('.panel input', '3');
    await page.press('.panel input', 'Enter');
    await until('the entry', async () => (await storedEntries()).includes(USER));
    await page.goto('activity');
    await page.waitForSelector(`td:has-text("from 1 to 3"):has-text("(by ${USER})")`);
  }, 120_000);

  test('the page Waste names the idle job, now and from the journal', async () => {
    const row = page.locator('main tr:has-text("default/web")');
    await page.goto('waste');
    await row.waitFor();
    // Usage is sampled once a minute.
    await until(
      'a sample',
      async () => {
        await page.goto('waste?days=1');
        await page.waitForSelector('.note:has-text("From the journal")');
        return await row.isVisible();
      },
      120_000,
    );
    expect(faults).toEqual([]);
  }, 240_000);
});
