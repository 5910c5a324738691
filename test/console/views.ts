import type { Page } from 'playwright-core';
import type { Page as PageName } from '../../console/web/route/route.ts';
import { type DemoCluster, GUEST } from './demo/cluster.ts';
import type { Demo, Scene } from './demo/demo.ts';

/** The conditions under which a page is opened. */
export interface Setting {
  /** Default: `normal`. */
  readonly scene?: Scene;
  /** The logged-in user, or null if logged out. Default: a user with every permission. */
  readonly user?: string | null;
}

/** A page in one of its states, for screenshots and checks. */
export interface View extends Setting {
  readonly name: string;
  readonly path: string | ((cluster: DemoCluster) => string);
  /** Selector of an element whose presence confirms that the page is in the intended state. */
  readonly shows?: string;
  /** Selector of the element to click once the page has loaded. */
  readonly press?: string;
  /** Text to type after the click. */
  readonly type?: string;
}

export const JOB = 'jobs/ServiceJob/shop/checkout';
export const failedTask = (cluster: DemoCluster): string =>
  `tasks/${cluster.tasksOf('checkout', 'Failed')[0]}`;
export const runningTask = (cluster: DemoCluster): string =>
  `tasks/${cluster.tasksOf('checkout', 'Running').at(-1)}`;
const filesOfTask = (cluster: DemoCluster): string => `${runningTask(cluster)}?tab=files`;
/**
 * Returns the path of a page that shows one task of the job, with the logs of four other tasks
 * added.
 */
export function fiveLogs(cluster: DemoCluster, job: string): string {
  const [first, ...others] = cluster.tasksOf(job, 'Running').slice(0, 5);
  return `tasks/${first}?with=${others.join(',')}`;
}

/** Views per page. Adding a page without a view is a compile error. */
const OF_PAGES: { readonly [Name in PageName]: readonly View[] } = {
  overview: [
    { name: 'overview', path: '' },
    { name: 'search', path: '', press: '[data-key="search"]', type: 'check' },
    { name: 'empty', path: '', scene: 'empty' },
    { name: 'calm', path: '', scene: 'calm' },
    { name: 'broken', path: '', scene: 'broken' },
  ],
  jobs: [
    { name: 'jobs', path: 'jobs' },
    { name: 'calendar', path: 'jobs?view=calendar' },
    { name: 'empty-jobs', path: 'jobs', scene: 'empty' },
    { name: 'away', path: 'jobs', scene: 'away', shows: '[role=alert]:has-text("operator")' },
  ],
  job: [
    { name: 'job', path: JOB },
    { name: 'job-timeline', path: `${JOB}?tab=timeline` },
    { name: 'job-revisions', path: `${JOB}?tab=revisions&revision=3` },
    { name: 'job-size', path: `${JOB}?tab=size` },
    { name: 'job-yaml', path: `${JOB}?tab=yaml` },
    { name: 'job-scale', path: JOB, press: 'button:text("Scale")' },
    { name: 'job-rollback', path: JOB, press: 'button:text("Roll back")' },
    { name: 'job-new', path: 'jobs', press: 'button:text("New job")' },
    { name: 'job-edit', path: JOB, press: '[data-key="edit"]' },
    { name: 'job-waits', path: 'jobs/AdhocJob/ml/train-large' },
    { name: 'job-ends', path: 'jobs/AdhocJob/data/reindex' },
    {
      name: 'job-preempted',
      path: 'jobs/AdhocJob/ml/finetune',
      shows: 'main a:has-text("ml/chat")',
    },
    { name: 'job-cron', path: 'jobs/CronJob/data/nightly' },
    {
      name: 'job-run',
      path: 'jobs/CronJob/pay/statement',
      press: 'button:text("Run now")',
      type: '48113',
    },
    { name: 'job-graph', path: 'jobs/CronJob/data/load', shows: 'button:text("Run again")' },
    { name: 'job-graph-table', path: 'jobs/CronJob/data/load?steps=table', shows: '.graph-table' },
    { name: 'owner', path: 'jobs/Deployment/tools/wiki', shows: 'a:text("wiki-7d9f-b2x8k")' },
    { name: 'owner-waits', path: 'jobs/Job/reports/yearly', shows: 'table.why' },
    {
      name: 'owner-refused',
      path: 'jobs/StatefulSet/reports/cache',
      shows: 'h2:text("1 Pod is refused")',
    },
    { name: 'job-missing', path: 'jobs/ServiceJob/shop/none' },
    { name: 'forbidden', path: JOB, user: GUEST },
  ],
  tasks: [{ name: 'tasks', path: 'tasks' }],
  task: [
    { name: 'task', path: failedTask, shows: '.log .line' },
    { name: 'task-runs', path: runningTask },
    { name: 'task-command', path: (cluster) => `${runningTask(cluster)}?run=yes` },
    { name: 'task-files', path: filesOfTask, shows: 'td .file-name' },
    {
      name: 'task-files-tail',
      path: (cluster) => `${filesOfTask(cluster)}&path=a.log`,
      shows: '.output',
    },
    {
      name: 'task-files-forbidden',
      path: filesOfTask,
      user: GUEST,
      shows: '.notice:has-text("create pods/exec")',
    },
    {
      name: 'task-files-ended',
      path: (cluster) => `${failedTask(cluster)}?tab=files`,
      shows: '.empty:has-text("only while a task runs")',
    },
    {
      name: 'task-processes',
      path: (cluster) => `tasks/${cluster.tasksOf('metrics', 'Running')[0]}`,
      shows: 'tr:has-text("0.35"):has-text("210 MiB")',
    },
    { name: 'task-add', path: runningTask, press: 'button:text("Add tasks")' },
    { name: 'task-logs', path: (cluster) => fiveLogs(cluster, 'checkout') },
    { name: 'task-missing', path: 'tasks/shop/none' },
  ],
  roles: [
    { name: 'roles', path: 'roles?open=eng,ml' },
    { name: 'roles-figures', path: 'roles?open=eng&view=figures&q=eng' },
  ],
  role: [
    { name: 'role', path: 'roles/eng/web' },
    { name: 'role-past-use', path: 'roles/ml/train', shows: 'figure:has-text("due") canvas' },
  ],
  pools: [
    {
      name: 'pools',
      path: 'pools',
      scene: 'pools',
      shows: 'section:has(h2:text("gpu/T4")) :text("2 of 8")',
    },
    {
      name: 'pools-role',
      path: 'roles/a',
      scene: 'pools',
      shows: 'tr:has-text("gpu/H100"):has-text("100")',
    },
    { name: 'pools-agents', path: 'agents', scene: 'pools', shows: ':text("t4-1")' },
    { name: 'pools-agent', path: 'agents/t4-1', scene: 'pools', shows: 'a:text("pool gpu/T4")' },
    {
      name: 'pools-why',
      path: 'jobs/AdhocJob/apps/infer',
      scene: 'pools',
      shows: 'h2:has-text("limit in pool gpu/T4")',
    },
    { name: 'pools-none', path: 'pools', shows: ':text("No node is in a Pool")' },
  ],
  agents: [
    { name: 'agents', path: 'agents?agent=node-12' },
    { name: 'agents-gpus', path: 'agents?colour=gpus' },
    { name: 'agents-table', path: 'agents?view=table' },
    { name: 'agents-large', path: 'agents', scene: 'large' },
  ],
  agent: [
    { name: 'agent', path: 'agents/gpu-30?tab=hardware' },
    { name: 'agent-silent', path: 'agents/node-07' },
  ],
  frameworks: [{ name: 'frameworks', path: 'frameworks' }],
  framework: [
    { name: 'framework', path: 'frameworks/data/mezzo-1-0000', shows: 'h1:has-text("spark")' },
  ],
  activity: [{ name: 'activity', path: 'activity?span=1h' }],
  waste: [
    { name: 'waste', path: 'waste' },
    { name: 'waste-week', path: 'waste?days=7' },
  ],
  stages: [
    {
      name: 'stages',
      path: 'stages',
      press: 'button:has-text("New environment")',
      shows: 'td:has-text("stage-bob")',
    },
  ],
  maintenance: [{ name: 'maintenance', path: 'maintenance' }],
  about: [{ name: 'about', path: 'about' }],
};

/** Each view waits for a figure or a word that must agree with the scheduler. */
const CONTENDED: readonly View[] = [
  { name: 'contended-overview', path: '', shows: '.problems :text("GPUs: 5 of 4 allocated")' },
  {
    name: 'contended-lending',
    path: '',
    shows: '.facts div:has-text("Revocable tasks hold") dd:text-is("2 CPUs")',
  },
  {
    name: 'contended-roles',
    path: 'roles?open=lab',
    shows: 'tr:has-text("2 revocable"):has-text("0 in lab")',
  },
  { name: 'contended-role', path: 'roles/lab/a', shows: 'tr:has-text("8 in lab")' },
  {
    name: 'contended-agent',
    path: 'agents/lab-1?tab=conditions',
    shows: 'td:has-text("1 over-allocated")',
  },
  { name: 'contended-jobs', path: 'jobs', shows: 'td:has-text("mpi/solve (gang of 2)")' },
  { name: 'contended-gang', path: 'jobs/AdhocJob/ml/train', shows: ':text("5 together or none")' },
  {
    name: 'contended-victim',
    path: 'jobs/AdhocJob/lab/sweep',
    shows: '.notes :text("takes back its fair share")',
  },
].map((view) => ({ ...view, scene: 'contended' }));

export const VIEWS: readonly View[] = [
  ...Object.values(OF_PAGES).flat(),
  ...CONTENDED,
  { name: 'unknown', path: 'nowhere' },
  { name: 'login', path: '', user: null },
];

/** Time to wait for charts to be drawn and panels to open. */
const DRAW_MS = 500;

/**
 * Logs in by setting a header, as an authenticating proxy would. This login survives a restart of
 * the console.
 */
export const logIn = (page: Page, { user = 'ana' }: Setting): Promise<void> =>
  page.setExtraHTTPHeaders(user === null ? {} : { authorization: `Bearer ${user}` });

/** Opens a page, and waits until it has loaded. */
export async function openView(page: Page, url: string, view: View): Promise<void> {
  const { shows, press, type } = view;
  await logIn(page, view);
  await page.goto(url);
  await page.waitForSelector('h1', { state: 'attached' });
  await page.waitForSelector('.loading', { state: 'detached' });
  if (shows !== undefined) await page.waitForSelector(shows);
  if (press !== undefined) await page.click(press);
  if (type !== undefined) await page.keyboard.type(type);
  await page.waitForTimeout(DRAW_MS);
}

/** Calls `see` with each view and its URL. Views of the same scene share one console. */
export async function seeViews(
  demo: Demo,
  views: readonly View[],
  see: (view: View, url: string) => Promise<void>,
): Promise<void> {
  for (const [name, group] of Map.groupBy(views, ({ scene = 'normal' }) => scene))
    await demo.show(name, async ({ url }) => {
      for (const view of group) {
        const { path } = view;
        await see(view, `${url}${typeof path === 'string' ? path : path(demo.cluster)}`);
      }
    });
}
