import { expect, test } from '@jest/globals';
import type { Ask } from '../operator/askOperator.ts';
import { formatCsv } from './formatCsv.ts';
import { periodOf, usageReport } from './usageCommand.ts';

const now = new Date('2026-03-10T12:00:00Z');
const FEBRUARY = periodOf({ options: { to: '2026-03-01' }, now });

function hour(role: string, since: string) {
  const sinceMs = Date.parse(since);
  return {
    role,
    details: { sinceMs, untilMs: sinceMs + 3_600_000, heldCpuHours: 4, usedCpuHours: 1 },
  };
}
const JANUARY = hour('web', '2026-01-10T00:00Z');
const answering =
  (first: object, second?: object, gaps: readonly object[] = [], earlier = [JANUARY]): Ask =>
  <T>(path: string) => {
    if (!path.includes('since=')) return Promise.resolve({ entries: earlier } as T);
    const page = path.includes('after=') ? second : first;
    return Promise.resolve((path.includes('kind=gap') ? { entries: gaps } : page) as T);
  };

test('sums all pages by role, splits an hour at the end of the period, and states the recorded times', async () => {
  const ask = answering(
    { entries: [hour('late', '2026-03-01T00:30Z'), hour('web', '2026-02-28T23:30Z')], next: '1/a' },
    { entries: [hour('web', '2026-02-10T00:00Z'), hour('batch', '2026-02-10T00:00Z')] },
  );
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
  const gaps = ['01:49', '02:49'].map((at) => {
    const sinceMs = Date.parse(`2026-02-10T${at}Z`);
    return { details: { sinceMs, untilMs: sinceMs + 2_000, lost: 13 } };
  });
  const { text, data } = await usageReport(answering({ entries }, {}, gaps), FEBRUARY, {});
  const [from, to] = ['2026-02-10T01:00:00Z', '2026-02-10T01:50:00Z'];
  expect(data).toMatchObject({ missing: [{ from, to, seconds: 3_000 }] });
  expect(text).toContain(`no usage for 3000 s, from ${from} to ${to}`);
});

const lostAt = (at: string, more = {}) => ({
  details: { sinceMs: Date.parse(at), untilMs: Date.parse(at), ...more },
});
const START = ['2026-02-01T00:00:00Z', '2026-02-10T00:00:00Z'];
const END = ['2026-02-10T01:00:00Z', '2026-03-01T00:00:00Z'];

test.each([
  { what: 'the journal begins later', gaps: [], earlier: [], holes: [START] },
  { what: 'its start is lost', gaps: [lostAt('2026-02-05')], holes: [START] },
  { what: 'its end is lost', gaps: [lostAt('2026-03-01T00:30Z')], holes: [END] },
  { what: 'a gap has no usage', gaps: [lostAt('2026-02-05', { usage: 'kept' })], holes: [] },
])('each format says what a month lacks if $what', async ({ gaps, earlier, holes }) => {
  const ask = answering({ entries: [hour('web', '2026-02-10T00:00Z')] }, {}, gaps, earlier);
  const [table, csv] = [
    await usageReport(ask, FEBRUARY, {}),
    await usageReport(ask, FEBRUARY, 'csv'),
  ];
  const named = [...table.text.matchAll(/no usage for (\d+) s, from (\S+) to (\S+)/g)];
  expect(named.map((match) => match.slice(2))).toEqual(holes);
  expect(csv.text.split(',').at(-1)).toBe(named[0]?.[1] ?? '0');
});

test('the table fits a narrow terminal', async () => {
  const ask = answering({ entries: [hour('web', '2026-02-10T00:00Z')] });
  const { text } = await usageReport(ask, FEBRUARY, { width: 50 });
  expect(text).toContain('-o wide also shows');
  expect(text.split('\n').filter(({ length }) => length > 50)).toEqual([]);
});

test('fails if the caller may not see all roles', async () => {
  await expect(
    usageReport(answering({ entries: [], partial: true }), FEBRUARY, 'csv'),
  ).rejects.toThrow('incomplete');
});

test.each(['2026-02-30', '2026-13-01', '01/02/2026', '2026-02-01T08:00', '2026-04-01'])(
  'rejects --from %s',
  (from) => {
    expect(() => periodOf({ options: { from }, now })).toThrow(/^--from/);
  },
);

test('no CSV cell is a formula', () => {
  expect(formatCsv([['=1+1', '\t@a', 'a;-1', 'a,"b"', 'a-b', 2]])).toBe(
    `'=1+1,' @a,"a;'-1","a,""b""",a-b,2`,
  );
});

test('splits the allocation by pool on request; an hour without pools is in the default pool', async () => {
  const old = hour('web', '2026-02-10T00:00Z');
  const pools = { 'heldCpuHours@default': 1, 'heldCpuHours@gpu/T4': 3, 'heldGpuHours@gpu/T4': 2 };
  const ask = answering({
    entries: [old, { ...old, details: { ...old.details, heldGpuHours: 2, ...pools } }],
  });
  expect((await usageReport(ask, { ...FEBRUARY, isByPool: true }, 'csv')).text.split('\n')).toEqual(
    [
      'role,pool,from,to,allocatedCpuHours,allocatedMemoryGibHours,allocatedGpuHours,missingSeconds',
      'web,default,2026-02-10T00:00:00Z,2026-02-10T01:00:00Z,5,0,0,0',
      'web,gpu/T4,2026-02-10T00:00:00Z,2026-02-10T01:00:00Z,3,0,2,0',
    ],
  );
  expect((await usageReport(ask, FEBRUARY, 'csv')).text).toMatch(/Z,8,2,0,0,0,0,2,0$/);
});
