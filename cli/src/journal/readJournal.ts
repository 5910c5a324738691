import { type Options, UsageError } from '../command.ts';
import type { Ask } from '../operator/askOperator.ts';

/** An entry of the journal, as the operator sends it. */
export interface JournalEntry {
  readonly id?: string;
  readonly timestamp: string;
  readonly kind?: string;
  readonly namespace?: string;
  readonly subject?: string;
  readonly job: string;
  readonly status: string;
  readonly message: string;
  readonly details: { readonly [name: string]: string | number };
}

interface JournalPage {
  readonly entries: readonly JournalEntry[];
  readonly next?: string;
}

/** Parameters of `/api/journal`. */
export type JournalFilter = { readonly [parameter: string]: string };

const PAGE = 1_000;
const MAX_OPTION_VALUE = 100_000;

export const NO_JOURNAL =
  'the operator has no journal, so ended tasks are not recorded; start it with --journal, or set the chart value ' +
  'journal.store.enabled';

/** Returns the newest `count` entries that match the filter and that `keep` accepts. */
export async function readJournal(
  ask: Ask,
  filter: JournalFilter,
  { count, keep = () => true }: { count: number; keep?: (entry: JournalEntry) => boolean },
): Promise<readonly JournalEntry[]> {
  const found: JournalEntry[] = [];
  const query = new URLSearchParams({ ...filter, limit: String(PAGE) });
  for (;;) {
    const { entries, next } = await ask<JournalPage>(`/api/journal?${query.toString()}`);
    found.push(...entries.filter(keep));
    if (found.length >= count || next === undefined) return found.slice(0, count);
    query.set('after', next);
  }
}

export const newestFirst = (entries: readonly JournalEntry[]): readonly JournalEntry[] =>
  entries.toSorted((left, right) => (left.timestamp < right.timestamp ? 1 : -1));

export const timeOf = ({ timestamp }: JournalEntry): string => timestamp.replace(/\.\d+Z$/, 'Z');

export function numberOf(option: string, text: Options[string], least: number): number | undefined {
  if (typeof text !== 'string') return undefined;
  const value = Number(text);
  if (/^\d+$/.test(text) && value >= least && value <= MAX_OPTION_VALUE) return value;
  throw new UsageError(`--${option} must be a whole number from ${least} to ${MAX_OPTION_VALUE}`);
}
