import type { Page } from 'playwright-core';
import type { Page as PageName } from '../../console/web/route/route.ts';
import type { DevOptions } from './options.ts';
import { startDevServer } from './server.ts';

/** A page in one of its states, for screenshots and checks. */
export interface View {
  readonly name: string;
  readonly path: string;
  readonly of?: DevOptions;
  /** Selector of the element to click once the page has loaded. */
  readonly press?: string;
  /** Text to type after the click. */
  readonly type?: string;
}

export const JOB = 'jobs/ServiceJob/shop/checkout';

/** Views per page. Adding a page without a view is a compile error. */
const OF_PAGES: { readonly [Name in PageName]: readonly View[] } = {
  overview: [
    { name: 'overview', path: '' },
    { name: 'search', path: '', press: '[data-key="search"]', type: 'check' },
    { name: 'empty', path: '', of: { size: 'empty' } },
    { name: 'small', path: '', of: { size: 'small' } },
    { name: 'broken', path: '', of: { mood: 'broken' } },
  ],
  jobs: [
    { name: 'jobs', path: 'jobs' },
    { name: 'calendar', path: 'jobs?view=calendar' },
    { name: 'empty-jobs', path: 'jobs', of: { size: 'empty' } },
    { name: 'away', path: 'jobs', of: { mood: 'away' } },
  ],
  job: [
    { name: 'job', path: JOB },
    { name: 'job-timeline', path: `${JOB}?tab=timeline` },
    { name: 'job-revisions', path: `${JOB}?tab=revisions&revision=14` },
    { name: 'job-size', path: `${JOB}?tab=size` },
    { name: 'job-yaml', path: `${JOB}?tab=yaml` },
    { name: 'job-scale', path: JOB, press: 'button:text("Scale")' },
    { name: 'job-rollback', path: JOB, press: 'button:text("Roll back")' },
    { name: 'job-edit', path: JOB, press: '[data-key="edit"]' },
    { name: 'job-waits', path: 'jobs/AdhocJob/ml/train-large' },
    { name: 'job-ends', path: 'jobs/AdhocJob/data/nightly-29967930' },
    { name: 'job-cron', path: 'jobs/CronJob/data/nightly' },
    { name: 'job-missing', path: 'jobs/ServiceJob/shop/none' },
    { name: 'forbidden', path: JOB, of: { mood: 'forbidden' } },
  ],
  tasks: [{ name: 'tasks', path: 'tasks' }],
  task: [
    { name: 'task', path: 'tasks/shop/checkout-7c1f-131-4' },
    { name: 'task-runs', path: 'tasks/shop/checkout-7c1f-0-0' },
    { name: 'task-command', path: 'tasks/shop/checkout-7c1f-0-0?run=yes' },
    { name: 'task-add', path: 'tasks/shop/checkout-7c1f-0-0', press: 'button:text("Add tasks")' },
    { name: 'task-logs', path: 'tasks/shop/checkout-7c1f-131-4?with=shop/a,shop/b' },
    { name: 'task-missing', path: 'tasks/shop/none' },
  ],
  roles: [
    { name: 'roles', path: 'roles?open=eng,ml' },
    { name: 'roles-figures', path: 'roles?open=eng&view=figures&q=eng' },
  ],
  role: [{ name: 'role', path: 'roles/eng/web' }],
  agents: [
    { name: 'agents', path: 'agents?agent=node-0040' },
    { name: 'agents-table', path: 'agents?view=table' },
    { name: 'agents-5000', path: 'agents', of: { size: 'large' } },
  ],
  agent: [
    { name: 'agent', path: 'agents/gpu-0083?tab=hardware' },
    { name: 'agent-silent', path: 'agents/gpu-0272' },
  ],
  frameworks: [{ name: 'frameworks', path: 'frameworks' }],
  framework: [{ name: 'framework', path: 'frameworks/data/spark' }],
  activity: [{ name: 'activity', path: 'activity?span=24h' }],
  waste: [
    { name: 'waste', path: 'waste' },
    { name: 'waste-week', path: 'waste?days=7' },
  ],
  maintenance: [{ name: 'maintenance', path: 'maintenance' }],
  about: [{ name: 'about', path: 'about' }],
};

export const VIEWS: readonly View[] = [
  ...Object.values(OF_PAGES).flat(),
  { name: 'unknown', path: 'nowhere' },
  { name: 'login', path: '', of: { mood: 'nobody' } },
];

/** Time to wait for charts to be drawn and panels to open. */
const DRAW_MS = 500;

/** Opens a page, and waits until it has loaded. */
export async function openView(
  page: Page,
  url: string,
  { path, press, type }: View,
): Promise<void> {
  await page.goto(`${url}${path}`);
  await page.waitForSelector('h1', { state: 'attached' });
  await page.waitForSelector('.loading', { state: 'detached' });
  if (press !== undefined) await page.click(press);
  if (type !== undefined) await page.keyboard.type(type);
  await page.waitForTimeout(DRAW_MS);
}

/**
 * Visits the views in turn, sharing one server among views with the same options. The data are
 * static.
 */
export async function seeViews(
  views: readonly View[],
  see: (view: View, url: string) => Promise<void>,
): Promise<void> {
  for (const [key, alike] of Map.groupBy(views, ({ of = {} }) => JSON.stringify(of))) {
    const { url, stop } = await startDevServer({ ...(JSON.parse(key) as DevOptions), changes: 0 });
    for (const view of alike) await see(view, url);
    await stop();
  }
}
