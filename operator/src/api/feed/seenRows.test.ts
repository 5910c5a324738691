import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { AccessReviewer } from '../../../../common/access/accessReview.ts';
import type { JournalEntry } from '../../../../common/ports/journal.ts';
import { FEED_PATH } from '../../../../common/schema/http/feed.ts';
import { ApiHarness } from '../../../../test/support/apiHarness.ts';

const entry: JournalEntry = {
  id: 'task/a',
  timestampMs: 1_000,
  kind: 'task',
  namespace: 'apps',
  subject: 'shop-0-0',
  job: 'ServiceJob/apps/shop',
  role: 'eng',
  status: 'FAILED',
  message: 'exit code 3',
  scheduler: 'one',
  details: { lastLines: 'the password is …' },
};
const gap: JournalEntry = { ...entry, id: 'gap/a', kind: 'gap', namespace: '', job: '' };

/**
 * The console's account may `get` the feed path; `viewer` may list objects in the namespace `apps`,
 * and `clerk` in `payroll`.
 */
const access: AccessReviewer = {
  may: ({ name }, question) => {
    const isAllowed =
      'path' in question
        ? name === 'console' && question.path === FEED_PATH
        : (name === 'viewer' && question.namespace === 'apps') ||
          (name === 'clerk' && question.namespace === 'payroll');
    return Promise.resolve(isAllowed ? { kind: 'allowed' } : { kind: 'denied', missing: 'it' });
  },
};

const victim = { pod: 'apps/shop-1-0', role: 'eng', agent: 'node-1', rule: 'ReclaimFairShare' };
const forJob = 'AdhocJob/payroll/salaries';
const forFramework = { ...victim, forJob: 'Framework/apps/spark' };

let api: ApiHarness;
beforeEach(async () => {
  const first = await ApiHarness.start();
  const { operatorApi } = first;
  await first.stop();
  api = await ApiHarness.start({
    journal: {
      read: () => Promise.resolve({ entries: [entry, gap] }),
      sumUsage: () => Promise.resolve({ rows: [], pools: [], missing: [] }),
    },
    whatIf: () => Promise.resolve({ running: 0, wanted: 0, asked: 0, starts: [] }),
    whatIfManifest: ({ workloads, objects }) =>
      Promise.resolve({
        answers: workloads.map(() => ({ running: 0, wanted: 0, asked: 0, starts: [] })),
        notes: objects.map(
          ({ apiVersion, kind, metadata }) => `${apiVersion} ${kind} ${metadata.name}`,
        ),
      }),
    whatIfAdmit: () =>
      Promise.resolve({
        pods: [],
        victims: [{ ...victim, forJob }, forFramework],
        truncated: false,
      }),
    operatorApi: { ...operatorApi, access },
  });
});
afterEach(() => api.stop());

const whatIf = {
  apiVersion: 'mezzo.dev/v1alpha1',
  kind: 'ServiceJob',
  metadata: { name: 'web', namespace: 'apps' },
  spec: { role: 'shop', template: { image: 'web:1', resources: { cpus: '1' } } },
};

test.each([
  ['the console sees the rows', 'console', true],
  ['a user who may list objects in the namespace sees the rows', 'viewer', true],
  ['a service account in the namespace sees the rows', 'system:serviceaccount:apps:default', true],
  [
    'a service account in another namespace does not see the rows',
    'system:serviceaccount:other:default',
    false,
  ],
  ['a user without permissions does not see the rows', 'bob', false],
])('%s', async (_who, token, isSeen) => {
  const headers = { authorization: `Bearer ${token}` };
  const read = async (path: string) => (await (await api.get(path, headers)).json()) as object;
  const rows = (count: number) => Array.from({ length: count }, () => expect.any(Object));
  const list = (name: string, count: number, isListed: boolean) =>
    isListed ? { [name]: rows(count) } : { [name]: [], partial: true };
  expect(await read('/api/tasks')).toEqual(list('tasks', 2, isSeen));
  expect(await read('/api/jobs?namespace=apps')).toEqual(list('jobs', 1, isSeen));
  expect(await read('/api/jobs?namespace=other')).toEqual({ jobs: [] });
  const entries = [entry, gap].map(({ id }) => expect.objectContaining({ id }));
  expect(await read('/api/journal')).toEqual(
    isSeen ? { entries } : { entries: entries.slice(1), partial: true },
  );
  const status = isSeen ? 200 : 403;
  expect((await api.post(whatIf, headers, '/api/what-if')).status).toBe(status);
  expect((await api.get('/api/why-no-offers?framework=waiting', headers)).status).toBe(status);
  for (const name of ['roles', 'agents'])
    expect(await read(`/api/${name}`)).toEqual(list(name, 1, token === 'console'));
});

const askManifest = (body: object, user: string) =>
  api.post(body, { authorization: `Bearer ${user}` }, '/api/what-if/manifest');
const role = (spec: object) => ({ ...whatIf, kind: 'Role', metadata: { name: 'x' }, spec });

test('a manifest is evaluated only as far as the caller may see', async () => {
  const workloads = [{ ...whatIf, metadata: { name: 'web', namespace: 'payroll' } }, whatIf];
  const namespace = (name: string) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
  const body = { workloads, objects: [role({ path: 'x' }), ...['apps', 'payroll'].map(namespace)] };
  const answer = expect.objectContaining({ starts: [] });
  expect(await (await askManifest(body, 'console')).json()).toEqual({
    answers: [answer, answer],
    notes: ['mezzo.dev/v1alpha1 Role x', 'v1 Namespace apps', 'v1 Namespace payroll'],
  });
  expect(await (await askManifest(body, 'viewer')).json()).toEqual({
    answers: [{ refused: 'You may not list servicejobs.mezzo.dev in namespace payroll' }, answer],
    notes: ['undefined Role x (the caller may not list Roles and Quotas)', 'v1 Namespace apps'],
  });
});

test.each([
  [{ workloads: Array.from({ length: 501 }, () => whatIf) }, 'at most 500'],
  [{ workloads: [whatIf, { ...whatIf, spec: {} }] }, 'workload 2 of the manifest: spec.'],
  [{ workloads: [whatIf], objects: [role({})] }, 'Role x: spec.path'],
  [
    {
      workloads: [whatIf],
      objects: [{ ...role({}), apiVersion: 'v1', kind: 'PersistentVolumeClaim', spec: 1 }],
    },
    'PersistentVolumeClaim x: ',
  ],
])('a faulty manifest is refused with 400 (%#)', async (body, text) => {
  const response = await askManifest(body, 'console');
  expect([response.status, await response.text()]).toEqual([400, expect.stringContaining(text)]);
});

test('a framework may query /api/why-no-offers for itself without any permission', async () => {
  const headers = { authorization: 'Bearer alice' };
  expect((await api.get('/api/why-no-offers?framework=waiting', headers)).status).toBe(200);
});

test.each([
  ['console', { victims: [{ ...victim, forJob }, forFramework] }],
  ['viewer', { victims: [victim, forFramework], hiddenVictims: 0, partial: true }],
  ['clerk', { victims: [], hiddenVictims: 2, partial: true }],
])(
  'a preview of an admission names only the tasks and jobs that the %s may list',
  async (user, seen) => {
    const headers = { authorization: `Bearer ${user}` };
    const response = await api.post(
      { namespace: user === 'clerk' ? 'payroll' : 'apps' },
      headers,
      '/api/what-if/admit',
    );
    expect(await response.json()).toEqual({ ...seen, pods: [], truncated: false });
  },
);

test.each([
  ['apps', 200, '"partial":true'],
  ['payroll', 403, 'You may not list pods in namespace payroll'],
  ['', 400, 'question.namespace'],
])(
  'a preview of the admission of "%s" answers the viewer with %d',
  async (namespace, status, text) => {
    const response = await api.post(
      { namespace },
      { authorization: 'Bearer viewer' },
      '/api/what-if/admit',
    );
    const body = await response.text();
    expect([response.status, body]).toEqual([status, expect.stringContaining(text)]);
    expect(body).not.toContain('salaries');
  },
);

test('a preview of several admissions needs the permission in each namespace', async () => {
  const body = { namespace: 'apps', others: ['payroll'] };
  const response = await api.post(body, { authorization: 'Bearer viewer' }, '/api/what-if/admit');
  expect([response.status, await response.text()]).toEqual([
    403,
    expect.stringContaining('in namespace payroll'),
  ]);
});
