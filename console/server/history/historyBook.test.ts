import { beforeEach, expect, test } from '@jest/globals';
import { type Figures, HistoryBook } from './historyBook.ts';

const SECOND = 1_000;
const HOUR = 3_600 * SECOND;
const START = Date.UTC(2026, 0, 1);

let book: HistoryBook;
beforeEach(() => {
  book = new HistoryBook();
});

const figures = (cpus: number | undefined): Figures => ({
  'used.cpus': cpus,
  'used.mem': undefined,
  'allocated.cpus': 4_000,
  'allocated.mem': 2 ** 40,
});

test('returns the last hour in 30-second steps, with gaps where nothing was measured', () => {
  book.add('cluster', START, figures(1_000));
  book.add('cluster', START + 30 * SECOND, figures(undefined));
  book.add('cluster', START + 90 * SECOND, figures(3_000));
  const { from, stepMs, series, knownSince } =
    book.read('cluster', '1h', START + 90 * SECOND) ?? {};
  expect({ stepMs, knownSince }).toEqual({ stepMs: 30 * SECOND, knownSince: START });
  expect(from).toBe(START + 120 * SECOND - HOUR);
  expect(series?.['used.cpus']).toHaveLength(120);
  expect(series?.['used.cpus']?.slice(-5)).toEqual([null, 1_000, null, null, 3_000]);
  expect(series?.['allocated.mem']?.slice(-4)).toEqual([2 ** 40, 2 ** 40, null, 2 ** 40]);
});

test('longer ranges return averages over longer steps', () => {
  book.add('role:eng', START, figures(1_000));
  book.add('role:eng', START + 60 * SECOND, figures(3_000));
  const day = book.read('role:eng', '24h', START + 60 * SECOND);
  expect(day?.stepMs).toBe(300 * SECOND);
  expect(day?.series['used.cpus']?.at(-1)).toBe(2_000);
  expect(book.read('role:eng', '7d', START)?.stepMs).toBe(HOUR);
});

test('overwrites measurements that are older than the retained time range', () => {
  for (let minute = 0; minute <= 120; minute += 1)
    book.add('job:ServiceJob/shop/web', START + minute * 60 * SECOND, figures(minute));
  const { series } = book.read('job:ServiceJob/shop/web', '1h', START + 2 * HOUR) ?? {};
  expect(series?.['used.cpus']).toEqual(Array.from({ length: 60 }, (_, index) => 61 + index));
});

test('returns only one hour of history for an agent, regardless of the requested range', () => {
  book.add('agent:node-1', START, figures(1));
  const week = book.read('agent:node-1', '7d', START);
  expect(week?.stepMs).toBe(60 * SECOND);
  expect(week?.series['used.cpus']).toEqual([...Array<null>(59).fill(null), 1]);
});

test('keeps recording after the clock is set back by hours', () => {
  book.add('cluster', START + 5 * HOUR, figures(1_000));
  book.add('cluster', START, figures(2_000));
  book.add('cluster', START + 30 * SECOND, figures(3_000));
  const { series } = book.read('cluster', '1h', START + 30 * SECOND) ?? {};
  expect(series?.['used.cpus']?.slice(-3)).toEqual([null, 2_000, 3_000]);
});

test('at the series limit, keeps the existing series and drops new ones', () => {
  const measure = (timeMs: number, cpus: number): void => {
    book.add('cluster', timeMs, figures(cpus));
    for (let node = 0; node < 20_000; node += 1) book.add(`agent:n-${node}`, timeMs, figures(1));
  };
  measure(START, 1_000);
  measure(START + 30 * SECOND, 2_000);
  const { series } = book.read('cluster', '1h', START + 30 * SECOND) ?? {};
  expect(series?.['used.cpus']?.slice(-2)).toEqual([1_000, 2_000]);
  expect(book.size).toBe(20_000);
  // Series that are no longer measured are evicted to make room.
  book.add('role:eng', START + HOUR, figures(1));
  expect(book.read('role:eng', '1h', START + HOUR)).toBeDefined();
});

test('counts resource-hours only for the minutes in which usage was measured', () => {
  const run = 'job:AdhocJob/shop/nightly-29712345';
  for (let half = 0; half < 20; half += 1)
    book.add(run, START + (3_000 + half * 30) * SECOND, figures(half < 10 ? 1_200 : undefined));
  const hours = (resource: 'cpus' | 'mem') => book.hours(run, '7d', resource, START + 3 * HOUR);
  expect(hours('cpus')).toEqual({ allocated: 333, used: 100 });
  expect(hours('mem')).toEqual({ allocated: 0, used: 0 });
});

test('lists the names of the measured objects of one kind', () => {
  for (const what of ['role:eng', 'cluster', 'role:eng/web', 'job:ServiceJob/shop/web'])
    book.add(what, START, figures(1));
  expect(book.names('role')).toEqual(['eng', 'eng/web']);
});

test('has no history for unmeasured objects or unknown kinds', () => {
  expect(book.read('role:eng', '1h', START)).toBeUndefined();
  book.add('colour:red', START, figures(1));
  expect(book.size).toBe(0);
});
