import type { UsagePeriod } from '../../../../common/model/usageRows.ts';
import type { JournalEntry } from '../../../../common/ports/journal.ts';
import { folded, type HourRow, rounded } from './hourTable.ts';

/**
 * The number of jobs that keep a row of their own in the entry of an hour or a day. With the sums
 * of the other jobs, an entry has at most twice this many rows, plus one for each role.
 */
export const MAX_JOBS = 2_000;

/** Returns the rows as an entry stores them. */
export const storedRows = (rows: readonly HourRow[]): HourRow[] => rounded(folded(rows, MAX_JOBS));

/**
 * Returns the entry that divides the usage of all roles in one period among their jobs. It is not of
 * the kind `use`, so that release 0.6.0 counts no hour twice.
 */
export const jobsEntry = (
  { id, scheduler, fromMs, toMs }: UsagePeriod & Pick<JournalEntry, 'id' | 'scheduler'>,
  rows: readonly HourRow[],
): JournalEntry => ({
  id,
  timestampMs: toMs,
  kind: 'jobUse',
  namespace: '',
  subject: 'jobs',
  // Release 0.6.0 then shows the entry only to those who may list the Pods of all namespaces.
  job: 'Pod//',
  role: '',
  status: 'MEASURED',
  message: 'the usage of each job',
  scheduler,
  details: { sinceMs: fromMs, untilMs: toMs, jobs: JSON.stringify(rows) },
});

/** What the details of a `jobUse` entry hold as JSON. Only the sum of a day has more than `jobs`. */
interface Lists {
  readonly jobs: readonly HourRow[];
  /** The ids of the entries whose jobs the sum contains. */
  readonly hours: readonly string[];
  /** The sum of the day's `use` entries, from `sumRoles`. */
  readonly roles: readonly HourRow[];
  readonly covered: readonly UsagePeriod[];
}

export const listIn = <Name extends keyof Lists>(entry: JournalEntry | undefined, name: Name) =>
  JSON.parse(String(entry?.details[name] ?? '[]')) as Lists[Name];

/** Returns the time that an entry of usage or about a gap covers. */
export const timeCoveredBy = ({ details }: JournalEntry): UsagePeriod => ({
  fromMs: Number(details['sinceMs']),
  toMs: Number(details['untilMs']),
});

export const DAY_SUM = 'jobUse/day/';

/**
 * Sorts out the `jobUse` entries of one day: the sum that contains the most hours, and the hours
 * that it does not contain. The other entries are about to be deleted, and do not count.
 */
export function countedEntries(entries: readonly JournalEntry[]): {
  readonly sum: JournalEntry | undefined;
  readonly hours: readonly JournalEntry[];
} {
  const [sum] = entries
    .filter(({ id }) => id.startsWith(DAY_SUM))
    .sort((left, right) => listIn(right, 'hours').length - listIn(left, 'hours').length);
  const summed = new Set(listIn(sum, 'hours'));
  return { sum, hours: entries.filter(({ id }) => !id.startsWith(DAY_SUM) && !summed.has(id)) };
}
