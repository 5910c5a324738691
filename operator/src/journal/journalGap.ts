import type { JournalEntry } from '../../../common/ports/journal.ts';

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
