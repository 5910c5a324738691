import { afterEach, expect, test } from '@jest/globals';
import type { Options } from '../../cli/src/command.ts';
import { type Ask, asking } from '../../cli/src/operator/askOperator.ts';
import { formatCsv } from '../../cli/src/usage/formatCsv.ts';
import { questionOf, usageReport } from '../../cli/src/usage/usageCommand.ts';
import type { AccessReviewer } from '../../common/access/accessReview.ts';
import type { JournalEntry } from '../../common/ports/journal.ts';
import type { Waste } from '../../console/wire.ts';
import { createSqlJournal } from '../../operator/src/journal/store/sqlJournal.ts';
import { entry } from '../contract/journal.contract.ts';
import { ConsoleHarness } from '../support/consoleHarness.ts';
import { usageEntries } from '../support/usageEntries.ts';
import { startWholeOperator } from '../support/wholeOperator.ts';

// `mezzo usage` and the console, against the operator's API and a journal.

const now = new Date('2026-03-10T12:00:00Z');
const FEBRUARY = questionOf({ options: { to: '2026-03-01' }, now });
const february = (options: Options) =>
  questionOf({ options: { to: '2026-03-01', ...options }, now });

/** `tenant` may list the Pods of `shop`, and `billing` only Roles. */
const may = (user: string, what: string): boolean =>
  ({ tenant: what === 'list pods in shop', billing: what.startsWith('list roles') })[user] ?? true;
const access: AccessReviewer = {
  may: ({ name }, question) => {
    const where = 'namespace' in question && question.namespace ? ` in ${question.namespace}` : '';
    const what =
      'path' in question ? question.path : `${question.verb} ${question.resource}${where}`;
    return Promise.resolve(
      may(name, what) ? { kind: 'allowed' } : { kind: 'denied', missing: what },
    );
  },
};

const stops: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const stop of stops.splice(0).toReversed()) await stop();
});

async function journalOf(entries: readonly JournalEntry[]) {
  const journal = createSqlJournal({ kind: 'file', path: ':memory:' });
  stops.push(() => journal.close());
  await journal.append(entries);
  return journal;
}

/** Asks as `asking` does, but prints nothing about a partial answer. */
const askAs =
  (url: string, user: string): Ask =>
  async <T>(path: string) =>
    (await (await fetch(url + path, { headers: { authorization: `Bearer ${user}` } })).json()) as T;

async function answering(entries: readonly JournalEntry[], user = 'admin'): Promise<Ask> {
  const operator = await startWholeOperator({
    nodes: 0,
    access,
    journal: await journalOf(entries),
  });
  stops.push(() => operator.stop());
  return askAs(operator.url, user);
}

/** An hour as release 0.6.0 records it. */
function hour(role: string, since: string, more = {}): JournalEntry {
  const [sinceMs, untilMs] = [Date.parse(since), Date.parse(since) + 3_600_000];
  const details = { sinceMs, untilMs, heldCpuHours: 4, usedCpuHours: 1, ...more };
  return entry(`${role}/${since}`, untilMs, { kind: 'use', role, details });
}
const JANUARY = hour('web', '2026-01-10T00:00Z');

function lostAt(at: string, more = {}, forMs = 0): JournalEntry {
  const [sinceMs, untilMs] = [Date.parse(at), Date.parse(at) + forMs];
  return entry(`gap/${at}`, untilMs, { kind: 'gap', details: { sinceMs, untilMs, ...more } });
}

test('sums by role, splits an hour at the end of the period, and states the recorded times', async () => {
  const ask = await answering([
    JANUARY,
    hour('late', '2026-03-01T00:30Z'),
    hour('web', '2026-02-28T23:30Z'),
    hour('web', '2026-02-10T00:00Z'),
    hour('batch', '2026-02-10T00:00Z'),
  ]);
  expect((await usageReport(ask, FEBRUARY, 'csv')).text.split('\n')).toEqual([
    expect.stringMatching(/^role,from,to,allocatedCpuHours,usedCpuHours,/),
    'batch,2026-02-10T00:00:00Z,2026-03-01T00:00:00Z,4,1,0,0,0,0,0,0',
    'web,2026-02-10T00:00:00Z,2026-03-01T00:00:00Z,6,1.5,0,0,0,0,0,0',
  ]);
});

test('names the whole time without usage around a gap, but no idle time and no gap that was filled', async () => {
  const entries = ['00:00', '01:50', '02:50', '08:00'].map((at) =>
    hour('web', `2026-02-10T${at}Z`),
  );
  const gaps = ['01:49', '02:49'].map((at) => lostAt(`2026-02-10T${at}Z`, { lost: 13 }, 2_000));
  const ask = await answering([JANUARY, ...entries, ...gaps]);
  const { text, data } = await usageReport(ask, FEBRUARY, {});
  const [from, to] = ['2026-02-10T01:00:00Z', '2026-02-10T01:50:00Z'];
  expect(data).toMatchObject({ missing: [{ from, to, seconds: 3_000 }] });
  expect(text).toContain(`no usage for 50m, from ${from} to ${to}`);
});

const START = ['2026-02-01T00:00:00Z', '2026-02-10T00:00:00Z'];
const END = ['2026-02-10T01:00:00Z', '2026-03-01T00:00:00Z'];

test.each([
  { what: 'the journal begins later', gaps: [], earlier: [], holes: [START] },
  { what: 'its start is lost', gaps: [lostAt('2026-02-05')], holes: [START] },
  { what: 'its end is lost', gaps: [lostAt('2026-03-01T00:30Z')], holes: [END] },
  { what: 'a gap has no usage', gaps: [lostAt('2026-02-05', { usage: 'kept' })], holes: [] },
])('each format says what a month lacks if $what', async ({ gaps, earlier = [JANUARY], holes }) => {
  const ask = await answering([...earlier, hour('web', '2026-02-10T00:00Z'), ...gaps]);
  const [table, csv] = [
    await usageReport(ask, FEBRUARY, {}),
    await usageReport(ask, FEBRUARY, 'csv'),
  ];
  const named = [...table.text.matchAll(/no usage for \d+[dhms], from (\S+) to (\S+)/g)];
  expect(named.map((match) => match.slice(1))).toEqual(holes);
  const [fromMs = 0, toMs = 0] = (holes[0] ?? []).map((at) => Date.parse(at));
  expect(csv.text.split(',').at(-1)).toBe(`${(toMs - fromMs) / 1000}`);
});

test('the table fits a narrow terminal', async () => {
  const ask = await answering([hour('web', '2026-02-10T00:00Z')]);
  const { text } = await usageReport(ask, FEBRUARY, { width: 50 });
  expect(text).toContain('-o wide also shows');
  expect(text.split('\n').filter(({ length }) => length > 50)).toEqual([]);
});

test('fails if the caller may not see all roles', async () => {
  await expect(usageReport(await answering([], 'tenant'), FEBRUARY, 'csv')).rejects.toThrow(
    'incomplete',
  );
});

test.each(['2026-02-30', '2026-13-01', '01/02/2026', '2026-02-01T08:00', '2026-04-01'])(
  'rejects --from %s',
  (from) => {
    expect(() => questionOf({ options: { from }, now })).toThrow(/^--from/);
  },
);

test('no CSV cell is a formula', () => {
  expect(formatCsv([['=1+1', '\t@a', 'a;-1', 'a,"b"', 'a-b', 2]])).toBe(
    `'=1+1,' @a,"a;'-1","a,""b""",a-b,2`,
  );
});

test('splits the allocation by pool on request; an hour without pools is in the default pool', async () => {
  const pools = { 'heldCpuHours@default': 1, 'heldCpuHours@gpu/T4': 3, 'heldGpuHours@gpu/T4': 2 };
  const inPools = hour('web', '2026-02-10T00:00:00Z', { heldGpuHours: 2, ...pools });
  const ask = await answering([JANUARY, hour('web', '2026-02-10T00:00Z'), inPools]);
  expect((await usageReport(ask, february({ byPool: true }), 'csv')).text.split('\n')).toEqual([
    'role,pool,from,to,allocatedCpuHours,allocatedMemoryGibHours,allocatedGpuHours,missingSeconds',
    'web,default,2026-02-10T00:00:00Z,2026-02-10T01:00:00Z,5,0,0,0',
    'web,gpu/T4,2026-02-10T00:00:00Z,2026-02-10T01:00:00Z,3,0,2,0',
  ]);
  expect((await usageReport(ask, FEBRUARY, 'csv')).text).toMatch(/Z,8,2,0,0,0,0,2,0$/);
});

test.each([
  ['yesterday', '2026-03-09T00:00:00Z'],
  ['today', '2026-03-10T00:00:00Z'],
  ['7d', '2026-03-03T12:00:00Z'],
])('--from %s is %s', (from, time) => {
  expect(questionOf({ options: { from }, now }).fromMs).toBe(Date.parse(time));
});

test.each([{ by: 'team' }, { by: 'job', byPool: true }])('rejects %j', (options) => {
  expect(() => february(options)).toThrow('--by-pool');
});

const JOBS = [
  { role: 'web', job: 'Deployment/shop/busy', cpus: 2, used: 5 },
  { role: 'web', job: 'Deployment/shop/idle', cpus: 4, used: 0.5 },
  { role: 'web', job: 'ServiceJob/payroll/blind', cpus: 9 },
  { role: 'data', job: 'Framework/payroll/spark', cpus: 8, used: 2 },
];
const MIXED = [
  JANUARY,
  hour('web', '2026-02-09T00:00Z'),
  ...usageEntries(Date.parse('2026-02-10'), JOBS),
];

/** Returns the first cell of each row, with its allocated and its unused CPU hours. */
async function cpuHours(ask: Ask, options: Options): Promise<readonly string[]> {
  const { text } = await usageReport(ask, february(options), {});
  const [titles = [], ...rows] = (text.split('\n\n')[0] ?? '')
    .split('\n')
    .map((row) => row.split(/ {2,}/));
  const cells = ['CPU', 'CPU UNUSED'].map((title) => titles.indexOf(title));
  return rows.map((row) => [row[0], ...cells.map((at) => Number(row[at]))].join(' '));
}

test('lists the most waste first; a busy job hides none, and an unmeasured one has none', async () => {
  const ask = await answering(MIXED);
  expect(await cpuHours(ask, { by: 'job' })).toEqual([
    'spark 8 6',
    'idle 4 3.5',
    '(not divided) 4 3',
    'blind 9 0',
    'busy 2 0',
  ]);
  expect(await cpuHours(ask, { by: 'namespace' })).toEqual([
    'payroll 17 6',
    'shop 6 3.5',
    '(not divided) 4 3',
  ]);
  expect(await cpuHours(ask, { by: 'role' })).toEqual(['web 19 6.5', 'data 8 6']);
  expect(await cpuHours(ask, { by: 'job', role: 'data' })).toEqual(['spark 8 6']);
  expect(await cpuHours(ask, { by: 'role', namespace: 'shop' })).toEqual(['web 6 3.5']);
});

test.each([
  { from: '2026-02-10T00:30:00Z', to: '2026-03-01', isEstimate: true },
  { from: '2026-02-10', to: '2026-02-10T00:30:00Z', isEstimate: true },
  { from: '2026-02-10', to: '2026-02-10T01:00:00Z', isEstimate: false },
  { from: '2026-02-09T23:30:00Z', to: '2026-02-10T05:30:00Z', isEstimate: false },
])('says whether a report from $from to $to has an estimate', async ({ isEstimate, ...period }) => {
  const { text } = await usageReport(
    await answering(MIXED),
    february({ by: 'job', ...period }),
    {},
  );
  expect(text.includes('in proportion')).toBe(isEstimate);
});

test.each([
  { user: 'tenant', job: ['idle 4 3.5', 'busy 2 0'], role: ['web 6 3.5'] },
  {
    user: 'billing',
    job: ['(not divided) 19 6.5', '(not divided) 8 6'],
    role: ['web 19 6.5', 'data 8 6'],
  },
])('$user sees no job of a namespace whose Pods it may not list', async ({ user, job, role }) => {
  const ask = await answering(MIXED, user);
  expect(await cpuHours(ask, { by: 'job' })).toEqual(job);
  expect(await cpuHours(ask, { by: 'role' })).toEqual(role);
  expect(JSON.stringify(await ask('/api/journal'))).not.toContain('payroll');
});

test("the journal's API leaves out the hours of jobs", async () => {
  const ask = await answering(MIXED);
  expect(JSON.stringify(await ask('/api/journal'))).not.toContain('jobUse');
});

test('says what to do if the operator has no journal', async () => {
  const operator = await startWholeOperator({ nodes: 0 });
  stops.push(() => operator.stop());
  const ask = asking({ url: operator.url, token: 'admin', absent: 'too old' });
  await expect(usageReport(ask, FEBRUARY, {})).rejects.toThrow(/journal.store.enabled.*mezzo top/);
});

test('the console shows the figures of the command, to each user its own', async () => {
  const journal = await journalOf(usageEntries(Date.now() - 7_200_000, JOBS));
  const all = await ConsoleHarness.start({ may }, { journal });
  stops.push(() => all.stop());
  const unused = async (token: string) => {
    const { jobs, roles } = await (await all.login({ token })).get<Waste>('waste?days=1');
    return [...jobs.rows, ...roles.rows].map((row) => `${row.name} ${row.unused}`);
  };
  expect(await unused('admin')).toEqual([
    'Framework/payroll/spark 6000',
    'Deployment/shop/idle 3500',
    'data 6000',
    'web 3500',
  ]);
  expect(await unused('tenant')).toEqual(['Deployment/shop/idle 3500', 'web 3500']);
});
