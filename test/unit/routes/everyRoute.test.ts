import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { AccessReviewer } from '../../../common/access/accessReview.ts';
import { PARTIAL_HEADER } from '../../../common/http/markPartial.ts';
import { parseKey } from '../../../common/model/keys.ts';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import { AGENT_REPORT_PATH } from '../../../common/schema/http/agentReport.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { API_VERSION, ROLES, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { READ_CALLS } from '../../../operator/src/api/mesos/operatorApi/replies.ts';
import { SCHEDULER_PATHS } from '../../../operator/src/api/mesos/scheduler.ts';
import { REPORT_PATHS } from '../../../operator/src/api/routes/agent.ts';
import { createSqlJournal } from '../../../operator/src/journal/store/sqlJournal.ts';
import { send } from '../../compat/requests.ts';
import { until } from '../../support/apiHarness.ts';
import { ConsoleHarness } from '../../support/consoleHarness.ts';
import { MesosHttpClient } from '../../support/mesosHttpClient.ts';
import { usageEntries } from '../../support/usageEntries.ts';
import {
  consoleRoutes,
  type HiddenNames,
  type KnownRoutes,
  mesosRoutes,
  operatorRoutes,
  PAGE_ROUTES,
  type Probe,
} from './knownRoutes.ts';
import { routesOf } from './routesOf.ts';

// Calls every route of a complete operator and its console. The callers are users who may not list
// objects in the namespace `payroll`.

/**
 * Strings that must not leak: the names of the namespace, its job, the framework's task and their
 * role, and a task's CPU usage.
 */
const SECRETS = ['payroll', 'salaries', 'bonuses', 'finance', '777m'];
const NOBODY = 'system:serviceaccount:empty:nobody';
/** A user who may list everything in the namespace `shop`. */
const SHOPPER = 'shopper';
const ADMINS: ReadonlySet<string> = new Set(['admin', 'owner', 'console']);

const access: AccessReviewer = {
  may: ({ name }, question) => {
    const isInShop = 'namespace' in question && question.namespace === 'shop';
    const isAllowed =
      ADMINS.has(name) || (name === SHOPPER && isInShop && question.verb === 'list');
    const missing = JSON.stringify(question);
    return Promise.resolve(isAllowed ? { kind: 'allowed' } : { kind: 'denied', missing });
  },
};

const journal = createSqlJournal({ kind: 'file', path: ':memory:' });
let all: ConsoleHarness;
let framework: MesosHttpClient;
let hidden: HiddenNames;

function makeJob(key: string, role: string, instances: number, cpus: string): void {
  const [namespace, name] = key.split('/');
  const template = { image: 'app:1', resources: { cpus, mem: '64Mi' } };
  const job = { metadata: { name, namespace }, spec: { role, instances, template } };
  all.operator.api.create(SERVICE_JOBS, {
    apiVersion: API_VERSION,
    kind: 'ServiceJob',
    ...job,
  } as never);
}

async function startFramework(): Promise<void> {
  const authorization = 'Bearer system:serviceaccount:payroll:batch';
  const options = { failoverTimeoutSeconds: 600, role: 'finance', authorization };
  framework = new MesosHttpClient(all.operator.url, options);
  await framework.subscribe();
  const scalar = (name: string, value: number) => ({ name, type: 'SCALAR', scalar: { value } });
  framework.launch((agent) => ({
    name: 'bonuses',
    task_id: { value: 'bonuses' },
    agent_id: { value: agent },
    resources: [scalar('cpus', 0.1), scalar('mem', 32)],
    command: { value: 'sleep 3600' },
  }));
}

const cronEntry = (timestampMs: number): JournalEntry => ({
  id: `event/CronJob/payroll/salaries/Started/${timestampMs}`,
  timestampMs,
  kind: 'cron',
  namespace: 'payroll',
  subject: 'salaries',
  job: 'CronJob/payroll/salaries',
  role: '',
  status: 'Started',
  message: 'a run has started',
  scheduler: 'whole',
  details: {},
});

beforeAll(async () => {
  all = await ConsoleHarness.start(
    {
      may: (user, what) => ADMINS.has(user) || (user === SHOPPER && /^list .* in shop$/.test(what)),
    },
    { access, metricsAccess: access, journal },
  );
  all.operator.make(ROLES, 'sales', { path: 'sales' });
  all.operator.make(ROLES, 'finance', { path: 'finance', namespaces: ['payroll'] });
  makeJob('shop/web', 'sales', 1, '100m');
  makeJob('payroll/salaries', 'finance', 2, '3');
  const runs = (count: number) => async () => {
    const headers = { authorization: 'Bearer admin' };
    const page = await (await all.fetch('tasks?q=state:running', { headers })).json();
    return (page as { readonly total: number }).total === count;
  };
  await until('the tasks of the jobs to run', runs(3), 60_000);
  await startFramework();
  await until('the task of the framework to run', runs(4), 60_000);
  // Add more entries than the console reads in one request.
  await journal.append(Array.from({ length: 9 }, (_, index) => cronEntry(Date.now() - index * 10)));
  const salaries = { role: 'finance', job: 'ServiceJob/payroll/salaries', cpus: 3, used: 1 };
  await journal.append(usageEntries(Date.now() - 7_200_000, [salaries]));
  const { items } = all.operator.api.list(PODS, { namespace: 'payroll' });
  const { name, uid = '' } =
    items.find((pod) => pod.metadata.name.startsWith('salaries'))?.metadata ?? {};
  hidden = { task: `payroll/${name}`, uid, framework: framework.id ?? '' };
});
afterAll(async () => {
  framework?.close();
  await all?.stop();
  await journal.close();
});

/** Sends a usage report, which stays valid for a minute. */
async function reportUsage(): Promise<void> {
  const nodeUsage = { cpuMillis: 777, memoryBytes: 2 ** 20 };
  const body = {
    node: (all.operator.api.get(PODS, parseKey(hidden.task)) as Pod).spec.nodeName,
    atMs: Date.now(),
    nodeUsage,
    pods: [{ uid: hidden.uid, ...nodeUsage }],
  };
  await send(all.operator.url, undefined, { method: 'POST', path: AGENT_REPORT_PATH, body });
}

interface Mount {
  readonly url: string;
  readonly routes: KnownRoutes;
}

const mesos = (): KnownRoutes => mesosRoutes(hidden, READ_CALLS);

const mounts = (): readonly Mount[] => [
  { url: all.operator.url, routes: { ...operatorRoutes(hidden), ...mesos() } },
  { url: `${all.operator.url}/master`, routes: mesos() },
  { url: all.url, routes: PAGE_ROUTES },
  { url: `${all.url}/console/api`, routes: consoleRoutes(hidden) },
];

interface Reply {
  readonly request: string;
  readonly probe: Probe;
  readonly status: number;
  readonly text: string;
  /** Secrets in the reply that were not in the request. */
  readonly secrets: readonly string[];
  readonly isMarked: boolean;
}

async function ask(user: string, url: string, route: string, probe: Probe): Promise<Reply> {
  const [verb = '', routePath] = route.split(' ');
  const { path = routePath, body } = probe;
  const isForm = typeof body === 'string';
  const method = verb === 'ALL' ? (body === undefined ? 'GET' : 'POST') : verb;
  const sent = isForm ? body : JSON.stringify(body);
  const response = await fetch(url + path, {
    method,
    redirect: 'manual',
    headers: {
      authorization: `Bearer ${user}`,
      'content-type': isForm ? 'application/x-www-form-urlencoded' : 'application/json',
      'sec-fetch-site': 'same-origin',
    },
    ...(body === undefined ? {} : { body: sent }),
  });
  const text = await textOf(response, probe.until);
  if (response.status === 429) return await sleep(500).then(() => ask(user, url, route, probe));
  const request = `${method} ${new URL(url + path).pathname} ${path} ${sent ?? ''}`;
  const whole = `${JSON.stringify([...response.headers])}${text}`;
  const secrets = SECRETS.filter((secret) => whole.includes(secret) && !request.includes(secret));
  // The console's tables mark partial results with fields that its pages display.
  const isMarked =
    response.headers.has(PARTIAL_HEADER) || /"missing":(\{"|")|"isWhole":false/.test(text);
  return { request, probe, status: response.status, text, secrets, isMarked };
}

async function textOf({ body }: Response, end: string | undefined): Promise<string> {
  let text = '';
  for await (const bytes of body ?? []) {
    text += Buffer.from(bytes).toString('utf8');
    if (end !== undefined && text.includes(end)) break;
  }
  return text;
}

async function walk(user: string, isWanted: (probe: Probe) => boolean): Promise<readonly Reply[]> {
  const replies: Reply[] = [];
  for (const { url, routes } of mounts()) {
    await reportUsage();
    for (const [route, probes] of Object.entries(routes))
      for (const probe of probes.filter(isWanted)) replies.push(await ask(user, url, route, probe));
  }
  return replies;
}

const failing = (replies: readonly Reply[], isWrong: (reply: Reply) => boolean) =>
  replies
    .filter(isWrong)
    .map(
      ({ request, status, secrets, text }) =>
        `${request}: ${status} ${secrets.join()} ${text.slice(0, 200)}`,
    );

test('every route has test requests in knownRoutes.ts', () => {
  const direct = [...SCHEDULER_PATHS, ...REPORT_PATHS].map((path) => `POST ${path}`);
  const underMaster = Object.keys(mesos()).map((route) => route.replace(' ', ' /master'));
  const operator = Object.keys({ ...operatorRoutes(hidden), ...mesos() });
  // Middleware that returns no data: the handler for unknown paths, and the error handler.
  const middleware = ['USE notFound', 'USE <anonymous>'];
  expect([...routesOf(all.operator.app), ...direct].toSorted()).toEqual(
    [...operator, ...underMaster, ...middleware].toSorted(),
  );
  const ofConsole = Object.keys({ ...PAGE_ROUTES, ...consoleRoutes(hidden) });
  // Middleware that returns no data: security headers, static files, and two handlers for unknown
  // paths.
  const unnamed = Array.from({ length: 4 }, () => 'USE <anonymous>');
  expect(routesOf(all.app).toSorted()).toEqual(
    [...ofConsole, ...unnamed, 'USE writeGuard', 'USE onFault'].toSorted(),
  );
});

test('an administrator sees the names that are hidden from other users, and no response is marked as partial', async () => {
  const replies = await walk('admin', ({ reveals, partial }) => (reveals ?? partial) === true);
  const isWrong = ({ probe, status, secrets, isMarked }: Reply): boolean =>
    status !== 200 || isMarked || (probe.reveals === true && secrets.length === 0);
  expect(failing(replies, isWrong)).toEqual([]);
});

test.each([
  ['an account without permissions', NOBODY, []],
  ['a user with permissions in one namespace', SHOPPER, ['/api/jobs', '/api/tasks', '/state']],
])('%s sees no names from another namespace', async (_who, user, showingShop) => {
  const replies = await walk(user, () => true);
  expect(failing(replies, ({ secrets }) => secrets.length > 0)).toEqual([]);
  const isUnmarked = ({ probe, status, isMarked }: Reply): boolean =>
    probe.partial === true && status === 200 && !isMarked;
  expect(failing(replies, isUnmarked)).toEqual([]);
  const hasWrongStatus = ({ probe, status }: Reply): boolean =>
    status >= 500 || status === 401 || status !== (probe.status ?? status);
  expect(failing(replies, hasWrongStatus)).toEqual([]);
  const withShop = replies.filter(({ text }) => text.includes('web'));
  const paths = withShop.map(({ request }) => request.split(' ')[1]);
  if (showingShop.length === 0) expect(paths).toEqual([]);
  else expect(paths).toEqual(expect.arrayContaining(showingShop));
});

test('what-if reports only the number of preemption victims, not their names, if the caller may not list them', async () => {
  const [probe = {}] = operatorRoutes(hidden)['POST /api/what-if'] ?? [];
  const { text } = await ask(SHOPPER, all.operator.url, 'POST /api/what-if', probe);
  expect(JSON.parse(text)).toMatchObject({
    preempts: { victims: [], hiddenVictims: 1 },
    partial: true,
  });
});

test('protected metrics require credentials, and health probes do not', async () => {
  expect((await fetch(`${all.operator.url}/metrics`)).status).toBe(401);
  expect((await fetch(`${all.operator.url}/readyz`)).status).toBe(200);
});

test("the console passes on the operator's rate limit of what-if, and not as a fault", async () => {
  const [{ body } = {}] = consoleRoutes(hidden)['POST /what-if'] ?? [];
  const headers = {
    authorization: 'Bearer admin',
    'content-type': 'application/json',
    'sec-fetch-site': 'same-origin',
  };
  const request = { method: 'POST', headers, body: JSON.stringify(body) };
  let status = 200;
  while (status === 200) {
    const response = await fetch(`${all.url}/console/api/what-if`, request);
    await response.text();
    status = response.status;
  }
  expect(status).toBe(429);
});
