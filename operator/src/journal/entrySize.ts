import { isUsage, type JournalEntry } from '../../../common/ports/journal.ts';
import { MAX_OUTPUT_LENGTH } from './entries/decideTaskEntry.ts';

/** A slice would keep the whole text in memory, so this copies the part that stays. */
const cutText = (text: string): string =>
  text.length <= MAX_OUTPUT_LENGTH
    ? text
    : `${Buffer.from(text.slice(0, MAX_OUTPUT_LENGTH - 1)).toString()}…`;

/**
 * Cuts the texts that can quote what users write. A kubelet, for example, repeats an invalid image
 * of any length in its message. Usage stays whole: it is bounded by its number of rows.
 */
export function boundedEntry(entry: JournalEntry): JournalEntry {
  if (isUsage(entry)) return entry;
  const details = Object.entries(entry.details).map(
    ([name, value]) => [name, typeof value === 'string' ? cutText(value) : value] as const,
  );
  return { ...entry, message: cutText(entry.message), details: Object.fromEntries(details) };
}

/** The size of an entry in a request to the journal. */
export const bytesOf = (entry: JournalEntry): number => Buffer.byteLength(JSON.stringify(entry));
