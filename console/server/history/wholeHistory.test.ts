import { beforeEach, expect, test } from '@jest/globals';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { HistoryBook } from './historyBook.ts';
import { historyReader } from './wholeHistory.ts';

const MINUTE = 60_000;
const FIGURES = { 'used.cpus': 1, 'used.mem': 1, 'allocated.cpus': 2, 'allocated.mem': 2 };

let clock: FakeClock;
let history: HistoryBook;
let asked: number;

beforeEach(async () => {
  clock = new FakeClock();
  await clock.advance(10_000 * MINUTE);
  history = new HistoryBook();
  asked = 0;
  for (let minute = 120; minute >= 0; minute -= 1)
    history.add('role:eng', clock.nowMs() - minute * MINUTE, FIGURES);
});

const prometheus = (answer: () => string) => ({
  get: () => {
    asked += 1;
    return Promise.resolve().then(answer);
  },
});
const full = () => {
  const values = [[clock.nowMs() / 1_000 - 7_200, '5']];
  return JSON.stringify({ data: { result: [{ values }] } });
};
const away = () => {
  throw new Error('Prometheus does not answer');
};

test("does not query Prometheus for a time range that the console's own history covers", async () => {
  const read = historyReader({ clock, history, prometheus: prometheus(full) });
  expect((await read('role:eng', '1h'))?.series['used.cpus']).toContain(1);
  expect(asked).toBe(0);
});

test('reads longer ranges from Prometheus and caches the result', async () => {
  const read = historyReader({ clock, history, prometheus: prometheus(full) });
  expect((await read('role:eng', '24h'))?.series['used.cpus']).toContain(5_000);
  await read('role:eng', '24h');
  expect(asked).toBe(4);
});

test("falls back to the console's own history, with the error, while Prometheus is down", async () => {
  const read = historyReader({ clock, history, prometheus: prometheus(away) });
  const shown = await read('role:eng', '30d');
  expect(shown).toMatchObject({ fault: 'Prometheus does not answer' });
  expect(shown?.series['used.cpus']).toContain(1);
  await expect(read('role:new', '30d')).rejects.toThrow('Prometheus does not answer');
});

test("uses only the console's own history when Prometheus is not configured", async () => {
  const read = historyReader({ clock, history });
  expect((await read('role:eng', '30d'))?.fault).toBeUndefined();
  expect(await read('role:new', '1h')).toBeUndefined();
});
