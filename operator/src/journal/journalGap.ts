import type { JournalEntry, RefusedEntry } from '../../../common/ports/journal.ts';

/** A period whose entries did not reach the journal. */
export interface JournalGap {
  /** The process that lost the entries. */
  readonly scheduler: string;
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly lost: number;
}

/** Returns the entry about a gap. `recorder` is the process that reports the gap. */
export function gapEntry(
  { scheduler, sinceMs, untilMs, lost }: JournalGap,
  why: string,
  recorder: string = scheduler,
): JournalEntry {
  return {
    id: `gap/${scheduler}/${sinceMs}/${untilMs}/${lost}`,
    timestampMs: untilMs,
    kind: 'gap',
    namespace: '',
    subject: scheduler,
    job: '',
    role: '',
    status: 'LOST',
    message: `entries were lost: ${why}`,
    scheduler: recorder,
    details: { sinceMs, untilMs, lost },
  };
}

/** Returns the entry about a period in which usage may not have been metered. */
export function unmeteredEntry(
  { scheduler, sinceMs, untilMs }: Omit<JournalGap, 'lost'>,
  why: string,
  recorder: string,
): JournalEntry {
  const seconds = Math.ceil((untilMs - sinceMs) / 1000);
  return {
    ...gapEntry({ scheduler, sinceMs, untilMs, lost: 0 }, why, recorder),
    message: `up to ${seconds} s of usage may be missing: ${why}`,
  };
}

/** The name under which the database records its own losses. */
const STORE = 'journal';

/** Returns the entry about a file that was taken from the running journal. */
export function movedFileEntry(
  gap: Omit<JournalGap, 'scheduler'>,
  usage: 'kept' | 'lost',
): JournalEntry {
  const entry = gapEntry({ ...gap, scheduler: STORE }, '');
  const what = usage === 'kept' ? 'earlier entries, but no usage' : 'earlier entries and usage';
  return {
    ...entry,
    message: `the journal may lack ${what}: its file was removed or replaced; restore a backup to get them back`,
    details: { ...entry.details, usage },
  };
}

/** Returns the entry about the deletion of all usage up to a time. */
export const deletedUsageEntry = (untilMs: number, lost: number): JournalEntry => ({
  ...gapEntry({ scheduler: STORE, sinceMs: 0, untilMs, lost }, ''),
  message:
    'the journal has deleted all earlier usage: its volume is full of usage; raise the chart value journal.store.size',
});

/** Returns how the database reports a gap that it has stored. A loss of unknown size counts as one entry. */
export const lossOf = ({ id, message, details }: JournalEntry): RefusedEntry => ({
  id,
  reason: message,
  lostEarlier: Math.max(1, Number(details['lost'])),
});
