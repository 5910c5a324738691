import type { UsagePeriod, UsageSums } from '../model/usageRows.ts';

/**
 * Kinds of journal entries. `framework` includes the calls of frameworks, `cluster` is a role,
 * quota, pool or reservation, `use` is a role's hourly allocation, `jobUse` divides that among jobs,
 * and `gap` is a period whose entries were lost.
 */
export const JOURNAL_KINDS = [
  'task',
  'job',
  'preemption',
  'cron',
  'agent',
  'framework',
  'cluster',
  'use',
  'jobUse',
  'gap',
] as const;
export type JournalKind = (typeof JOURNAL_KINDS)[number];

/** Teams are charged by usage, so it does not expire. Neither do the gaps, which say where it is missing. */
export const KEPT_KINDS = ['use', 'jobUse', 'gap'] as const satisfies readonly JournalKind[];

export const isKept = ({ kind }: JournalEntry): boolean => KEPT_KINDS.some((kept) => kept === kind);

export const isUsage = ({ kind }: JournalEntry): boolean => kind === 'use' || kind === 'jobUse';

/** One recorded event. */
export interface JournalEntry {
  /** Derived from the event, so an entry that is written twice is stored once. */
  readonly id: string;
  readonly timestampMs: number;
  readonly kind: JournalKind;
  /** Empty if the subject belongs to no namespace. */
  readonly namespace: string;
  /** Name of the object or task. */
  readonly subject: string;
  /** `kind/namespace/name` of the job; empty if there is no job. */
  readonly job: string;
  /** Empty if there is no role. */
  readonly role: string;
  readonly status: string;
  /** Human-readable description. */
  readonly message: string;
  /** The process that recorded it. */
  readonly scheduler: string;
  readonly details: { readonly [name: string]: string | number };
}

/** Pagination cursor: the next page begins after this entry. */
export type JournalPosition = Pick<JournalEntry, 'timestampMs' | 'id'>;

/** Absent filters match everything. */
export interface JournalQuery {
  readonly kind?: JournalKind | undefined;
  readonly namespace?: string | undefined;
  readonly subject?: string | undefined;
  readonly job?: string | undefined;
  readonly role?: string | undefined;
  /** Inclusive start of the time range. */
  readonly sinceMs?: number | undefined;
  /** Exclusive end of the time range. */
  readonly untilMs?: number | undefined;
  readonly after?: JournalPosition | undefined;
  readonly limit: number;
}

export interface JournalPage {
  /** Newest first. */
  readonly entries: readonly JournalEntry[];
  /** Absent on the last page. */
  readonly next?: JournalPosition;
}

export interface UsageQuery extends UsagePeriod {
  /** Entries that count as if they were stored, such as those of the running hour. */
  readonly unwritten: readonly JournalEntry[];
  /** Gives each role one row, which is much faster. Its unused hours are not those of its jobs. */
  readonly withoutJobs?: boolean | undefined;
}

export interface RefusedEntry {
  readonly id: string;
  readonly reason: string;
  /**
   * Set if nothing was refused, but the journal has lost this many stored entries. `id` then names
   * the entry about the gap, which the journal has stored itself.
   */
  readonly lostEarlier?: number;
}

/**
 * A history of events and their reasons that outlives Pods. The operator makes no decisions from
 * it.
 */
export interface Journal {
  /**
   * Stores entries, skipping ids that are already stored. Resolves with the entries that the
   * database refused because of their content or size, and with the losses that it has not reported yet.
   * *Errors*: if the call fails, some entries may not be stored; repeating the call stores the
   * rest.
   */
  append(entries: readonly JournalEntry[]): Promise<readonly RefusedEntry[]>;
  read(query: JournalQuery): Promise<JournalPage>;
  /**
   * Removes at most `limit` entries older than `beforeMs`, and resolves with the number removed.
   * It removes none of `KEPT_KINDS`.
   */
  prune(beforeMs: number, limit: number): Promise<number>;
  /** Guarantees: the rows of each role add up to its `use` entries in the period. */
  sumUsage(query: UsageQuery): Promise<UsageSums>;
  /**
   * Replaces the `jobUse` entries of one day that ended before `beforeMs` with their sum. Resolves
   * with false if no such day is left. Several processes may call it at once.
   */
  sumOldDay(beforeMs: number): Promise<boolean>;
  close(): Promise<void>;
}
