import { expect, test } from '@jest/globals';
import { roundOf } from '../../../common/model/dependencies/round.ts';
import type { FeedRows } from '../../../common/schema/http/feed.ts';
import { pendingFor, roleLimit } from '../../../test/support/waits.ts';
import { decideProblems, type ProblemFacts } from './decideProblems.ts';

const NOW = 1_000_000_000;
const MINUTE = 60_000;
const SUMS = { tasks: 0, allocated: {}, revocable: {}, offered: {} };

const job = (name: string, more: Partial<FeedRows['jobs']> = {}): FeedRows['jobs'] => ({
  ...SUMS,
  job: `ServiceJob/shop/${name}`,
  role: 'eng/web',
  tier: 'production',
  priority: 0,
  paused: false,
  ...more,
});
const waiting = (name: string, pending: number, minutes: number, more = {}) =>
  job(name, { counts: { pending }, waitingSince: NOW - minutes * MINUTE, ...more });
const role = (path: string, more: Partial<FeedRows['roles']> = {}): FeedRows['roles'] => ({
  ...SUMS,
  role: path,
  weight: 1,
  guaranteed: {},
  limit: {},
  reserved: {},
  consumed: {},
  bounds: {},
  ...more,
});
const agent = (name: string, closed?: string, tasks = 0): FeedRows['agents'] => ({
  ...SUMS,
  agent: name,
  capacity: {},
  lent: {},
  closed,
  tasks,
});
const framework = (name: string, connected: boolean, completed: boolean, tasks = 0) => ({
  ...SUMS,
  framework: name,
  namespace: 'ml',
  object: name,
  name,
  roles: [],
  connected,
  completed,
  tasks,
});

const problems = (facts: Partial<ProblemFacts>) =>
  decideProblems({
    state: { operator: 'live', since: 0 },
    jobs: [],
    roles: [],
    agents: [],
    frameworks: [],
    objects: [],
    nowMs: NOW,
    ...facts,
  });
const shown = (facts: Partial<ProblemFacts>) =>
  problems(facts).map(({ title, about, text, link }) => [title, about, text, link.path]);

test('reports no problems for a healthy cluster', () => {
  expect(
    problems({
      jobs: [
        job('fine', { counts: { running: 3 }, update: 'ROLLED_FORWARD' }),
        waiting('new', 2, 1),
      ],
      roles: [role('eng', { limit: { cpus: 1_000 }, consumed: { cpus: 1_000 } })],
      agents: [agent('node-1'), agent('node-2', 'InMaintenance', 3)],
      frameworks: [framework('spark', true, false), framework('old', false, true)],
    }),
  ).toEqual([]);
});

test('reports a framework whose requested tasks have waited five minutes', () => {
  const frameworks = [4, 5].map((minutes) => ({
    ...framework(`for-${minutes}`, true, false),
    waiting: 3,
    waitingSince: NOW - minutes * MINUTE,
  }));
  expect(shown({ frameworks })).toEqual([
    ['Waits', 'for-5', '3 requested tasks without a node', 'frameworks/ml/for-5'],
  ]);
});

test('reports an operator that does not respond', () => {
  const state = { operator: 'away', since: 5, cause: 'connect ECONNREFUSED' } as const;
  expect(problems({ state })).toMatchObject([{ title: 'Operator silent', since: 5, mark: 'lost' }]);
});

test.each([
  ['FAILED', 'Update failed'],
  ['ERROR', 'Update failed'],
])('reports an update that ended in the state %s', (update, title) => {
  const jobs = [job('web', { update, counts: { updated: 3, desired: 40 } })];
  expect(shown({ jobs })).toEqual([
    [title, 'shop/web', expect.stringMatching(/^3 of 40 instances/), 'jobs/ServiceJob/shop/web'],
  ]);
});

test('does not claim that instances have the new template after a rollback', () => {
  const jobs = [job('web', { update: 'ROLLED_BACK', counts: { updated: 6, desired: 6 } })];
  expect(shown({ jobs })).toEqual([
    [
      'Update rolled back',
      'shop/web',
      'instances run the previous template again',
      expect.any(String),
    ],
  ]);
});

test('reports an update that waits for approval', () => {
  const jobs = [job('web', { approval: '3/1', counts: { updated: 1, desired: 6 } })];
  expect(problems({ jobs })).toMatchObject([
    {
      title: 'Waits for approval',
      text: expect.stringContaining('1 of 6 instances have revision 3'),
    },
  ]);
});

test.each([
  ['PodInvalid', 'Stalled'],
  ['RolledBack', 'Update rolled back'],
])('reports a job that is stalled with the reason %s once, as "%s"', (reason, title) => {
  const jobs = [job('web', { update: 'ROLLED_BACK', stalled: { reason, message: 'why' } })];
  expect(problems({ jobs })).toMatchObject([{ title }]);
});

test('gives the fault of a stalled job the name that its page gives it', () => {
  const stalled = { reason: 'QuotaExceeded', message: 'why' };
  const jobs = [job('web', { stalled, problems: [{ name: 'WorkRefused', message: 'why' }] })];
  expect(problems({ jobs })).toMatchObject([{ title: 'Refused', text: 'why' }]);
});

test('reports all unresponsive agents as one problem', () => {
  expect(shown({ agents: [agent('a', 'NodeNotReady', 1)] })).toEqual([
    ['Node silent', 'a', '1 task there may be lost', 'agents/a'],
  ]);
  const agents = ['a', 'b', 'c', 'd', 'e'].map((name) => agent(name, 'NodeNotReady', 2));
  expect(shown({ agents })).toEqual([
    ['5 nodes silent', 'a, b, c and 2 more', '10 tasks there may be lost', expect.anything()],
  ]);
});

test('shows when the tasks on unresponsive agents will be replaced', () => {
  const silent = (minutes: number) => ({
    ...agent('a', 'NodeNotReady', 2),
    lostAt: NOW + minutes * MINUTE,
  });
  const textOf = (...agents: FeedRows['agents'][]) => problems({ agents })[0]?.text;
  expect(textOf(silent(3.5))).toBe('2 tasks there, replaced in 3 min 30 s unless it answers');
  expect(textOf(silent(4), silent(1))).toMatch(/^4 tasks .* in 1 min unless they answer$/);
  expect(textOf(silent(-1))).toBe('2 tasks there, being replaced');
});

test('reports a job that has been pending for five minutes, unless it is paused', () => {
  const jobs = [waiting('a', 7, 5), waiting('b', 1, 22), waiting('c', 1, 22, { paused: true })];
  expect(shown({ jobs })).toEqual([
    ['Waits', 'shop/b', '1 instance without a node', 'jobs/ServiceJob/shop/b'],
    ['Waits', 'shop/a', '7 instances without a node', 'jobs/ServiceJob/shop/a'],
  ]);
});

test('shows the reason from the status of a pending job', () => {
  const why = 'none of 3 nodes has 2 gpus';
  expect(problems({ jobs: [waiting('a', 1, 9, { why })] })).toMatchObject([{ text: why }]);
});

test.each(['cpus', 'gpus', 'example.com/fpga'])(
  'reports an agent with too many %s allocated, although another has room',
  (name) => {
    const holding = (id: string, amount: number) => ({
      ...agent(id),
      figures: {
        total: { [name]: 4_000 },
        requested: { [name]: amount },
        outside: {},
        unavailable: {},
        idle: {},
      },
    });
    expect(shown({ agents: [holding('a', 5_000), holding('b', 0), holding('c', 4_000)] })).toEqual([
      ['Node over-allocated', 'a', expect.stringContaining(': 5 of 4 allocated'), 'agents/a'],
    ]);
  },
);

test('reports an owner once, although its Pods wait in two roles', () => {
  const roles = ['a', 'b'].map((path) => ({ role: path, allocated: {}, counts: { pending: 1 } }));
  const guests = { isAdmitted: true, sets: [], roles };
  expect(problems({ jobs: [waiting('web', 2, 9, { why: 'no node fits', guests })] })).toHaveLength(
    1,
  );
});

test('reports Quotas that are over-committed for the same cause as one problem', () => {
  const roles = [
    role('a', { overCommitted: 'why' }),
    role('b', { overCommitted: 'why' }),
    role('c'),
  ];
  expect(shown({ roles })).toEqual([['Quota over-committed', 'a, b', 'why', 'roles/a']]);
});

test('groups jobs by the limit that the scheduler names, however full their roles are', () => {
  const { summary: why, causes } = pendingFor(
    roleLimit('eng', { limit: 1000, consumed: 500, requested: 600 }),
  );
  const jobs = [
    waiting('a', 7, 6, { why, causes }),
    waiting('b', 1, 9, { why, causes }),
    waiting('c', 1, 7, { role: 'ops', why: 'none of 3 nodes fits' }),
  ];
  const roles = [
    role('eng', { limit: { cpus: 1_000 }, consumed: { cpus: 500 } }),
    role('ops', { limit: { gpus: 0 } }),
  ];
  expect(problems({ jobs, roles })).toMatchObject([
    {
      title: 'Role at its limit',
      about: 'eng',
      text: '8 instances of shop/a, shop/b wait; not enough cpus left',
      since: NOW - 9 * MINUTE,
      link: { path: 'roles/eng' },
    },
    { title: 'Waits', about: 'shop/c' },
  ]);
});

test('reports a job whose instances fail repeatedly', () => {
  expect(shown({ jobs: [job('web', { counts: { throttled: 2 } })] })).toEqual([
    [
      'Throttled',
      'shop/web',
      '2 instances failed repeatedly, so the next start is delayed',
      expect.anything(),
    ],
  ]);
});

test('reports a disconnected framework', () => {
  expect(shown({ frameworks: [framework('spark', false, false, 4)] })).toEqual([
    [
      'Framework disconnected',
      'spark',
      '4 tasks have no connected scheduler',
      'frameworks/ml/spark',
    ],
  ]);
});

test('sorts the most severe problems first', () => {
  const titles = problems({
    jobs: [
      job('d', { counts: { throttled: 1 } }),
      waiting('c', 1, 600),
      job('a', { update: 'FAILED' }),
    ],
    agents: [agent('node-1', 'NodeNotReady')],
  }).map(({ title }) => title);
  expect(titles).toEqual(['Update failed', 'Node silent', 'Waits', 'Throttled']);
});

test.each<[string, object, object, boolean]>([
  ['is the newest', {}, {}, true],
  ['is followed by an active run', { lastRun: { name: 'report-2' } }, {}, true],
  ['began before an earlier run succeeded', { lastSuccess: NOW }, {}, true],
  ['is followed by a success', { lastRun: { name: 'report-2', result: 'Succeeded' } }, {}, false],
  [
    'is older than a deleted success',
    { lastRun: { name: 'report-3' }, lastSuccess: NOW },
    {},
    false,
  ],
  ['was skipped', {}, { after: 'Skipped' }, false],
  ['belongs to a suspended CronJob', { paused: true }, {}, false],
])('a failed run that %s', (_what, ofCron, ofRun, isShown) => {
  const of = 'CronJob/shop/report';
  const run = { of, created: NOW - MINUTE, round: roundOf({ metadata: { name: 'report-1' } }) };
  const jobs = [
    job('', { job: of, lastRun: { name: 'report-1', result: 'Failed' }, ...ofCron }),
    job('', { job: 'AdhocJob/shop/report-1', result: 'Failed', why: 'exit code 3', run, ...ofRun }),
  ];
  const problem = ['Run failed', 'shop/report', 'run report-1: exit code 3', `jobs/${of}`];
  expect(shown({ jobs })).toEqual(isShown ? [problem] : []);
});

test('names the pool whose limit a role has reached', () => {
  const { summary: why, causes } = pendingFor({
    ...roleLimit('eng', { resource: 'gpus' }),
    pool: 'gpu/T4',
  });
  expect(problems({ jobs: [waiting('a', 7, 6, { why, causes })] })).toMatchObject([
    { about: 'eng', text: '7 instances of shop/a wait; not enough gpus of pool gpu/T4 left' },
  ]);
});

test.each([
  [NOW + 1, {}, []],
  [NOW, {}, [['Rollout stuck', 'a Pod does not become ready']]],
  [
    NOW,
    { why: 'no capacity', waitingSince: 0, counts: { pending: 1 } },
    [['Rollout stuck', 'no capacity']],
  ],
])('reports a rollout once, when it is stuck (row %#)', (stuckAt, more, expected) => {
  const guests = { isAdmitted: true, sets: [], rollout: { stuckAt } };
  const found = problems({ jobs: [job('web', { guests, ...more })] });
  expect(found.map(({ title, text }) => [title, text])).toEqual(expected);
});
