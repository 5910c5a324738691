import { describe, expect, test } from '@jest/globals';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { JournalBuffer } from './journalBuffer.ts';

const entry = (id: string): JournalEntry => ({
  id,
  timestampMs: 1,
  kind: 'task',
  namespace: 'web',
  subject: id,
  job: '',
  role: 'eng',
  status: 'RUNNING',
  message: '',
  scheduler: 'one',
  details: {},
});

type Answer = 'stored' | 'refused' | 'silent';

function harness(maxEntries = 3) {
  const clock = new FakeClock();
  const state = { answer: 'stored' as Answer, refused: new Set<string>(), lost: 0 };
  const batches: (readonly JournalEntry[])[] = [];
  const buffer = new JournalBuffer({
    clock,
    log: silentLog,
    scheduler: 'one',
    maxEntries,
    onLost: (count) => {
      state.lost += count;
    },
    journal: {
      append: (entries) => {
        if (state.answer === 'refused') return Promise.reject(new Error('disk full'));
        if (state.answer === 'silent') return new Promise(() => undefined);
        batches.push(entries);
        const refused = entries.filter(({ subject }) => state.refused.has(subject));
        return Promise.resolve(refused.map(({ id }) => ({ id, reason: 'too long' })));
      },
    },
  });
  const written = () => batches.flat().map(({ id }) => id);
  return { clock, state, batches, buffer, written };
}

describe('JournalBuffer', () => {
  test('writes the entries of one second in a single batch', async () => {
    const { clock, buffer, batches } = harness();
    buffer.record(entry('a'));
    buffer.record(entry('b'));
    expect(batches).toEqual([]);
    await clock.advance(1_000);
    expect(batches.map((batch) => batch.map(({ id }) => id))).toEqual([['a', 'b']]);
    expect(buffer.waiting()).toBe(0);
  });

  test('puts only one large entry with the hours of jobs in a batch, and does not cut it', async () => {
    const { clock, buffer, batches } = harness();
    const details = { jobs: 'x'.repeat(100_000) };
    for (const id of ['a', 'b']) buffer.record({ ...entry(id), kind: 'jobUse', details });
    await clock.advance(2_000);
    expect(batches.map((batch) => batch.map(({ id }) => id))).toEqual([['a'], ['b']]);
    expect(batches[0]?.[0]?.details).toEqual(details);
  });

  test('cuts a long text, and keeps the longest output of a task whole', async () => {
    const { clock, buffer, batches } = harness();
    const [long, lastLines] = ['😀'.repeat(300_000), 'ä'.repeat(4_096)];
    buffer.record({ ...entry('a'), message: long, details: { reason: long, lastLines, code: 1 } });
    await clock.advance(1_000);
    const cut = `${'😀'.repeat(2_047)}\ufffd…`;
    const { message = '', details = {} } = batches[0]?.[0] ?? {};
    expect([message.length, String(details['reason']).length]).toEqual([4_096, 4_096]);
    expect([message, details]).toEqual([cut, { reason: cut, lastLines, code: 1 }]);
  });

  test('bounds the bytes that wait, leaves room for usage and gaps, and frees what is written', async () => {
    const { clock, state, buffer, written } = harness(50_000);
    const large = (id: string) => ({ ...entry(id), message: '€'.repeat(4_000) });
    for (let at = 0; at < 4_000; at += 1) buffer.record(large(String(at)));
    const { lost } = state;
    expect(lost).toBeGreaterThan(1_000);
    for (const kind of ['use', 'gap'] as const) buffer.record({ ...large(kind), kind });
    await buffer.flush();
    buffer.record(large('later'));
    await clock.advance(1_000);
    expect([written().slice(-3), state.lost]).toEqual([['use', 'gap', 'later'], lost]);
  });

  test.each<Answer>(['refused', 'silent'])(
    'buffers entries up to its limit while the journal is %s, then writes them along with the number of lost entries',
    async (answer) => {
      const { clock, state, buffer, batches, written } = harness();
      state.answer = answer;
      for (const id of ['a', 'b', 'c', 'd', 'e']) buffer.record(entry(id));
      expect(state.lost).toBe(2);
      await clock.advance(2_000);
      expect(buffer.waiting()).toBe(3);
      expect(buffer.behindMs()).toBe(2_000);
      state.answer = 'stored';
      await clock.advance(20_000);
      expect(written().filter((id) => !id.startsWith('gap/'))).toEqual(['a', 'b', 'c']);
      const gaps = batches.flat().filter(({ kind }) => kind === 'gap');
      expect(gaps.map(({ details }) => details['lost'])).toEqual([2]);
      expect(buffer.behindMs()).toBe(0);
    },
  );

  test('drops entries that the database rejects, and reports them once', async () => {
    const { clock, state, buffer, batches } = harness();
    state.refused = new Set(['b', 'one']);
    for (const id of ['a', 'b', 'c']) buffer.record(entry(id));
    await clock.advance(60_000);
    expect(state.lost).toBe(1);
    expect(batches.map((batch) => batch.map(({ message }) => message))).toEqual([
      ['', '', ''],
      ['entries were lost: 1 refused by the database'],
    ]);
  });

  test('reports the entries that would be lost on exit, and none while writes keep up', async () => {
    const { clock, state, buffer } = harness();
    buffer.record(entry('a'));
    expect(buffer.unwritten()).toBeUndefined();
    await clock.advance(1_000);
    state.answer = 'refused';
    for (const id of ['b', 'c', 'd', 'e']) buffer.record(entry(id));
    await buffer.flush();
    expect(buffer.unwritten()).toMatchObject({ scheduler: 'one', lost: 4 });
    state.answer = 'stored';
    await clock.advance(10_000);
    expect(buffer.unwritten()).toBeUndefined();
  });

  test('writes buffered entries when it is stopped', async () => {
    const { buffer, written } = harness();
    buffer.record(entry('a'));
    await buffer.stop();
    expect(written()).toEqual(['a']);
  });

  test.each<Answer>(['refused', 'silent'])(
    'gives up before its Pod is killed when the journal is %s, and counts the unwritten entries',
    async (answer) => {
      const { clock, state, buffer } = harness();
      state.answer = answer;
      buffer.record(entry('a'));
      await Promise.all([buffer.stop(), clock.advance(25_000)]);
      expect(state.lost).toBe(1);
    },
  );

  test('keeps trying while it stops, until the journal is back', async () => {
    const { clock, state, buffer, written } = harness();
    const { answer } = state;
    state.answer = 'refused';
    buffer.record(entry('a'));
    clock.setTimer(20_000, () => Object.assign(state, { answer }));
    await Promise.all([buffer.stop(), clock.advance(21_000)]);
    expect([written(), state.lost]).toEqual([['a'], 0]);
  });
});

test('a loss that the journal reports is counted and shown, and gets no second gap', async () => {
  const clock = new FakeClock();
  const [written, lost]: [string[], number[]] = [[], []];
  const append = (entries: readonly JournalEntry[]) => {
    written.push(...entries.map(({ id }) => id));
    return Promise.resolve([{ id: 'gap', reason: 'its file was removed', lostEarlier: 7 }]);
  };
  const onLost = (count: number) => void lost.push(count);
  const buffer = new JournalBuffer({
    clock,
    log: silentLog,
    scheduler: 'one',
    onLost,
    journal: { append },
  });
  buffer.record(entry('a'));
  expect(buffer.sinceLossMs()).toBeUndefined();
  await clock.advance(5_000);
  expect([written, lost, buffer.sinceLossMs()]).toEqual([['a'], [7], 4_000]);
});
