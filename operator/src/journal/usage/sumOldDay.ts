import type { JournalEntry } from '../../../../common/ports/journal.ts';
import { HourTable, rounded } from './hourTable.ts';
import {
  countedEntries,
  DAY_SUM,
  jobsEntry,
  listIn,
  storedRows,
  timeCoveredBy,
} from './jobEntries.ts';
import {
  DAY_MS,
  type Dated,
  dayOf,
  entriesIn,
  lastUseBefore,
  sumRoles,
  type UsageStore,
} from './usageDays.ts';

export interface SummingStore extends UsageStore {
  /** Lists the `jobUse` entries without their rows. */
  listJobUse(untilMs: number): Promise<readonly Pick<JournalEntry, 'id' | 'timestampMs'>[]>;
  /** Stores `sum` unless its id is stored, and only then deletes the others. */
  replace(ids: readonly string[], sum: JournalEntry): Promise<void>;
}

const EVER = { fromMs: -Infinity, toMs: Infinity };

/**
 * Replaces the jobs' hours of one day that ended before `beforeMs` with their sum. Returns false if
 * no such day is left.
 *
 * This needs neither a lock nor a transaction. A sum is one entry, and names the hours that it
 * contains, so readers skip those hours if a crash has left them, or a backup has brought them back.
 * Two processes that sum the same hours write the same id. An hour that arrives later counts beside
 * the sum, until a sum with one more hour replaces both.
 *
 * The `use` entries stay, because teams are charged by them. The sum has a copy of their total, so
 * that a report on a year need not read them.
 */
export async function sumOldDay(store: SummingStore, beforeMs: number): Promise<boolean> {
  const day = await findOpenDay(store, dayOf(beforeMs).sinceMs);
  if (day === undefined) return false;
  const entries = await entriesIn(store, 'jobUse', day);
  const sum = decideDaySum(day, entries, await entriesIn(store, 'use', day));
  await store.replace(
    entries.map(({ id }) => id).filter((id) => id !== sum.id),
    sum,
  );
  return true;
}

/** Returns the last day that has usage, and anything else than one sum of it. */
async function findOpenDay(store: SummingStore, beforeMs: number): Promise<Dated | undefined> {
  const entries = await store.listJobUse(beforeMs);
  const days = Map.groupBy(entries, ({ timestampMs }) => dayOf(timestampMs).untilMs);
  const isSummed = (untilMs: number): boolean => {
    const [first, ...others] = days.get(untilMs) ?? [];
    return first?.id.startsWith(DAY_SUM) === true && others.length === 0;
  };
  for (let untilMs = beforeMs; ; ) {
    while (isSummed(untilMs)) untilMs -= DAY_MS;
    const lastMs = await lastUseBefore(store, untilMs);
    if (lastMs === -Infinity) return undefined;
    untilMs = dayOf(lastMs).untilMs;
    if (!isSummed(untilMs)) return dayOf(lastMs);
  }
}

function decideDaySum(day: Dated, entries: readonly JournalEntry[], uses: readonly JournalEntry[]) {
  const { sum, hours } = countedEntries(entries);
  const ids = [...listIn(sum, 'hours'), ...hours.map(({ id }) => id)];
  const parts = sum === undefined ? hours : [sum, ...hours];
  const jobs = new HourTable(parts.flatMap((part) => listIn(part, 'jobs')));
  const times = parts.map(timeCoveredBy);
  const toMs = Math.max(day.sinceMs, ...times.map((time) => time.toMs));
  const fromMs = Math.min(day.untilMs, ...times.map((time) => time.fromMs));
  const id = `${DAY_SUM}${day.sinceMs}/${ids.length}`;
  const entry = jobsEntry({ id, scheduler: 'journal', fromMs, toMs }, storedRows(jobs.rows()));
  const { roles, covered } = sumRoles(uses, EVER);
  const details = {
    ...entry.details,
    hours: JSON.stringify(ids),
    useEntries: uses.length,
    roles: JSON.stringify(rounded(roles)),
    covered: JSON.stringify(covered),
  };
  return { ...entry, details };
}
