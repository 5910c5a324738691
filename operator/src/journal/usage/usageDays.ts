import { poolDetail, poolsInDetails } from '../../../../common/model/poolHours.ts';
import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import type { UsagePeriod } from '../../../../common/model/usageRows.ts';
import type { Journal, JournalEntry, JournalKind } from '../../../../common/ports/journal.ts';
import { pagesOf } from '../copyJournal.ts';
import { HourTable, STORED_FIGURES, UNDIVIDED } from './hourTable.ts';
import { timeCoveredBy } from './jobEntries.ts';

export const DAY_MS = 86_400_000;

/** A range of timestamps. The end is exclusive. */
export interface Dated {
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** What the sums need of a database. */
export interface UsageStore extends Pick<Journal, 'read'> {
  /** Counts the `use` entries. */
  countUse(dated: Dated): Promise<number>;
}

/** Returns the UTC day of an entry. An entry is dated at its end, so midnight ends a day. */
export function dayOf(timestampMs: number): Dated {
  const sinceMs = Math.floor((timestampMs - 1) / DAY_MS) * DAY_MS + 1;
  return { sinceMs, untilMs: sinceMs + DAY_MS };
}

/** Returns the timestamp of the last `use` entry before a time, or minus infinity. */
export const lastUseBefore = async (store: UsageStore, untilMs: number): Promise<number> =>
  (await store.read({ kind: 'use', untilMs, limit: 1 })).entries[0]?.timestampMs ?? -Infinity;

export async function entriesIn(store: UsageStore, kind: JournalKind, dated: Dated) {
  const entries: JournalEntry[] = [];
  for await (const page of pagesOf(store, kind, dated)) entries.push(...page);
  return entries;
}

/** Returns the fraction of a time that lies in a period. */
export function partIn(period: UsagePeriod, { fromMs, toMs }: UsagePeriod): number {
  const overlapMs = Math.min(toMs, period.toMs) - Math.max(fromMs, period.fromMs);
  return overlapMs > 0 ? overlapMs / (toMs - fromMs) : 0;
}

/**
 * Adds up `use` entries: each role's total under `UNDIVIDED`, and its allocation under the name of
 * each pool. An entry that lies partly outside the period counts in proportion, so that adjacent
 * periods charge every hour exactly once.
 */
export function sumRoles(entries: readonly JournalEntry[], period: UsagePeriod) {
  const roles = new HourTable();
  const times = new Map<string, UsagePeriod>();
  for (const entry of entries) {
    const { role, details } = entry;
    const time = timeCoveredBy(entry);
    if (time.fromMs <= time.toMs) times.set(`${time.fromMs} ${time.toMs}`, time);
    const part = partIn(period, time);
    if (part === 0) continue;
    const total = STORED_FIGURES.map((name) => Number(details[name] ?? 0));
    roles.add([role, UNDIVIDED, total], part);
    const pools = poolsInDetails(details);
    if (pools.size === 0) roles.add([role, DEFAULT_POOL.name, total], part);
    for (const pool of pools) {
      const held = STORED_FIGURES.map((name) => Number(details[poolDetail(name, pool)] ?? 0));
      roles.add([role, pool, held], part);
    }
  }
  return { roles: roles.rows(), covered: [...times.values()] };
}
