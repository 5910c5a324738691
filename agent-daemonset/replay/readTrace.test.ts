import { expect, test } from '@jest/globals';
import * as fc from '../../test/support/fastCheck.ts';
import { POLICIES } from './policies.ts';
import { LIMITS } from './readCsv.ts';
import { readTrace, type Trace, type TraceFormat } from './readTrace.ts';
import { replay, stepOf } from './replay.ts';

function read(rows: readonly string[], format?: TraceFormat): Trace {
  const trace = readTrace(['time,web', ...rows].join('\n'), 4, format);
  if (!trace.ok) throw new Error(trace.refusal);
  return trace.value;
}

test.each([
  { figures: [1, 1, 4.6, 1], unit: 'cores' },
  { figures: [1, 1, 9000, 1], unit: 'cores' },
  { figures: [2, 900, 4600, 3], unit: 'millicores' },
])('reads $figures on 4 CPUs as $unit', ({ figures, unit }) => {
  expect(read(figures.map((figure, at) => `${at},${figure}`)).guessed?.unit).toBe(unit);
});

test.each([
  ['12/03/2026 23:59', '13/03/2026 00:00'],
  ['03/12/2026 11:59 PM', '03/13/2026 12:00 AM'],
  ['04/03/26 23:59', '05/03/26 00:00'],
  ['03/04/2026 23:59', '03/05/2026 00:00'],
  ['Mar 4, 2026, 11:59:00 PM', '2026-03-05 12:00 AM'],
])('reads %s and %s as one minute apart', (...times) => {
  expect(stepOf(read(times.map((time) => `"${time}",1`)))).toBe(60_000);
});

test('guesses nothing that the user gave', () => {
  const { intervals, guessed } = read(['03/04/2026,1', '03/05/2026,1'], {
    unit: 'millicores',
    dates: 'day-first',
  });
  expect(intervals[0]).toMatchObject({ atMs: Date.UTC(2026, 3, 3), pods: [{ cpuMillis: 1 }] });
  expect(guessed).toEqual({});
});

test('counts impossible times and figures as left out', () => {
  const rows = ['1e999,1', '2026-02-30,1', 'web 1,1', '3,1e999', '4,1constructor'];
  expect(read(['1,1', '2,1', ...rows]).leftOut).toBe(rows.length);
});

test.each([
  { row: '13/03/2026,1\n03/14/2026,1', refusal: '13/03/2026 begins with the day, but 03/14/2026' },
  { row: `1,"${'1,'.repeat(LIMITS.cellLength)}`, refusal: 'line 2 has a cell of more than' },
  { row: ','.repeat(LIMITS.lineLength + 1), refusal: 'characters in line 2' },
  { row: `${'\n'.repeat(LIMITS.lines)}1`, refusal: 'more than 2000000 lines' },
])('refuses a trace with "$refusal"', ({ row, refusal }) => {
  expect(() => read([row])).toThrow(refusal);
});

test('refuses the day numbers of a spreadsheet, but reads seconds of the same size', () => {
  expect(() => read(['46095.4236111111,1', '46095.425,1'])).toThrow('day numbers');
  expect(stepOf(read(['46095.4,1', '46096.4,1']))).toBe(1000);
});

test('quotes a title that it took for the header', () => {
  expect(readTrace('CPU report,\ntime,web\n1,1\n2,1', 4)).toMatchObject({
    refusal: expect.stringMatching(/remove the lines above.*"CPU report,"/),
  });
});

test.each([
  { text: 'time,usage,request\n1,1,2\n2,1,2', missing: 'pod' },
  { text: 'time,CPU usage (m),CPU limit (m)\n1,1,2\n2,1,2', missing: 'pod' },
  { text: 'time,pod,usage,request\n1,,1,2\n2,,1,2', missing: 'pod' },
  { text: 'time,usage_seconds_total\n1,10\n1,70\n2,11\n2,71', missing: 'pod' },
  { text: 'time,pod,request\n1,a,2\n2,a,2', missing: 'usage' },
  { text: 'time,pod,memory\n1,a,2\n2,a,2', missing: 'usage' },
])('names the column $missing, which $text lacks', ({ text, missing }) => {
  expect(readTrace(text, 4)).toMatchObject({
    refusal: expect.stringContaining(`a column named ${missing}`),
  });
});

test.each([
  { text: 'time,pod,usage,request\n1,7,1,2\n2,7,1,2', pods: ['7'] },
  { text: 'time,usage-api,request-router\n1,1,2\n2,1,2', pods: ['usage-api', 'request-router'] },
])('finds the Pods $pods, whose names look like figures or headings', ({ text, pods }) => {
  const trace = readTrace(text, 4);
  expect(trace.ok && trace.value.intervals[0]?.pods.map(({ pod }) => pod)).toEqual(pods);
});

test('refuses a list of Pods with their creation times', () => {
  expect(readTrace('name,cpu_milli,creation_time\na,500,1\nb,500,2', 4)).toMatchObject({
    refusal: expect.stringContaining('each Pod occurs only once'),
  });
});

test('any damaged trace is refused, or replays to finite figures', () => {
  const headers = ['time,pod,usage,request', 'time,a,b', 'time,pod,usage_seconds_total', 'time;a'];
  const oddities = [
    '1e999',
    '1e308',
    'Infinity',
    '-1',
    '"',
    ';',
    '\r',
    '',
    'web',
    '250m',
    '1,5',
    '13/03/2026',
    '3/14/26 1:00 PM',
    '0000-00-00',
  ];
  const cell = fc.oneof(
    fc.nat(99).map(String),
    fc.constantFrom(...oddities),
    fc.string({ maxLength: 6 }),
  );
  const rows = fc.array(fc.array(cell, { minLength: 2, maxLength: 5 }), { minLength: 20 });
  fc.assert(
    fc.property(fc.constantFrom(...headers), rows, (header, cells) => {
      const trace = readTrace([header, ...cells.map((row) => row.join(','))].join('\n'), 4);
      if (!trace.ok) return trace.refusal !== '';
      const options = { capacityMillis: 4_000, stepMs: stepOf(trace.value) };
      return Object.values(POLICIES).every((policy) =>
        Object.values(replay(trace.value, options, policy(options))).every(Number.isFinite),
      );
    }),
    { numRuns: 200 },
  );
});
