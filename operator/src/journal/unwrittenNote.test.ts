import { expect, test } from '@jest/globals';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import type { JournalGap } from './journalGap.ts';
import { UnwrittenNote } from './unwrittenNote.ts';

/** Sets up successive leaders that share one lease. */
function setUp() {
  const clock = new FakeClock();
  const annotations = new Map<string, string>();
  const entries: JournalEntry[] = [];
  const lease = {
    note: (name: string, value: string) => void annotations.set(name, value),
    noted: (name: string) => annotations.get(name),
  };
  const lead = (scheduler: string, unwritten: () => JournalGap | undefined): UnwrittenNote => {
    const record = (entry: JournalEntry) => entries.push(entry);
    const note = new UnwrittenNote({ clock, scheduler, lease, record, unwritten, saved: () => 0 });
    note.start();
    return note;
  };
  const lost = (count: number, scheduler: string): JournalGap => ({
    scheduler,
    sinceMs: clock.nowMs() - 60_000,
    untilMs: clock.nowMs(),
    lost: count,
  });
  return { clock, annotations, entries, lead, lost };
}

test('the next leader records a gap for the journal entries that its predecessor could not write', async () => {
  const { clock, annotations, entries, lead, lost } = setUp();
  const first = lead('one', () => lost(12, 'one'));
  await clock.advance(5_000);
  const gap = lost(12, 'one');
  first.stop();
  lead('two', () => undefined);
  expect(entries).toMatchObject([
    {
      kind: 'gap',
      subject: 'one',
      scheduler: 'two',
      message:
        'entries may be missing: up to 12 were still unconfirmed when the previous operator exited',
      details: { sinceMs: gap.sinceMs, untilMs: gap.untilMs, lost: 12 },
    },
  ]);
  await clock.advance(5_000);
  expect([...annotations.values()]).toEqual(['']);
});

test('the third leader records a gap for the entries that the two previous leaders could not write', async () => {
  const { clock, entries, lead, lost } = setUp();
  for (const name of ['one', 'two']) {
    const note = lead(name, () => lost(5, name));
    await clock.advance(5_000);
    note.stop();
  }
  lead('three', () => undefined);
  expect(entries.map(({ details }) => details['lost'])).toEqual([5, 10]);
});

test('does not update the lease while all journal writes succeed', async () => {
  const { clock, annotations, entries, lead } = setUp();
  lead('one', () => undefined);
  await clock.advance(60_000);
  expect([entries, [...annotations]]).toEqual([[], []]);
});

test('ignores a lease annotation that is not in the expected format', () => {
  const { annotations, entries, lead } = setUp();
  annotations.set('mezzo.dev/journal-unwritten', '5 entries of one from today to tomorrow');
  lead('two', () => undefined);
  expect(entries).toEqual([]);
});
