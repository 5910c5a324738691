import { type Clock, sleep } from '../../../common/ports/clock.ts';
import type {
  Journal,
  JournalEntry,
  JournalKind,
  JournalPosition,
} from '../../../common/ports/journal.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { CacheReader } from '../runtime/cache.ts';
import { decideMissedEnd, lifeStepOf } from './entries/decideMissedEnd.ts';

interface MissedEndsOptions {
  readonly history: Pick<Journal, 'read'>;
  /** The caches of all kinds that the journal follows. They must be complete. */
  readonly caches: readonly CacheReader<KubeObject>[];
  readonly record: (entry: JournalEntry) => void;
  readonly clock: Clock;
  readonly log: Logger;
  readonly scheduler: string;
  readonly signal: AbortSignal;
}

const KINDS: readonly JournalKind[] = ['cluster', 'job', 'cron', 'agent', 'framework', 'task'];
const PAGE = 500;
/** Maximum number of pages read per kind. */
const MAX_PAGES = 100;
const REST_MS = 100;
/** The wait before each attempt. The first lets the previous leader's last entries arrive. */
const DELAYS_MS = [5_000, 30_000, 120_000, 600_000];

/**
 * Records the end of objects and tasks that exist according to the journal, but were deleted while
 * no operator ran. Never rejects.
 */
export async function recordMissedEnds(options: MissedEndsOptions): Promise<void> {
  const { caches, clock, log, signal } = options;
  // `JournalSource` records the end of every object that this leader sees.
  const seen = new Set<string | undefined>();
  const stops = caches.map((cache) =>
    cache.subscribe(({ object }) => void seen.add(object.metadata.uid)),
  );
  for (const delayMs of DELAYS_MS) {
    try {
      await sleep(clock, delayMs, signal);
      for (const kind of KINDS) recordEnds(await findUnended(kind, seen, options), options);
      break;
    } catch (error) {
      if (signal.aborted) break;
      log.warn('the journal cannot be searched for deletions that no operator saw', { error });
    }
  }
  for (const stop of stops) stop();
}

/** Returns the newest entry of each object or task that has no end and is not among `seen`. */
async function findUnended(
  kind: JournalKind,
  seen: ReadonlySet<string | undefined>,
  { history, clock, signal }: MissedEndsOptions,
): Promise<readonly JournalEntry[]> {
  const found = new Map<string, JournalEntry | 'ended'>();
  let after: JournalPosition | undefined;
  for (let pages = 0; pages < MAX_PAGES; pages += 1) {
    const { entries, next } = await history.read({ kind, after, limit: PAGE });
    for (const entry of entries) {
      const step = lifeStepOf(entry);
      if (step === undefined || seen.has(step.uid)) continue;
      found.set(step.key, step.isEnd ? 'ended' : (found.get(step.key) ?? entry));
    }
    await sleep(clock, REST_MS, signal);
    if (next === undefined) break;
    after = next;
  }
  return [...found.values()].filter((entry) => entry !== 'ended');
}

function recordEnds(
  unended: readonly JournalEntry[],
  { caches, record, clock, scheduler }: MissedEndsOptions,
): void {
  for (const last of unended) {
    const { namespace, subject, details } = last;
    const key = { name: String(details['pod'] ?? subject), ...(namespace && { namespace }) };
    // An object that cannot be decoded exists, although its cache may lack it.
    if (caches.some((cache) => cache.isUnreadable(key))) continue;
    record(decideMissedEnd(last, { nowMs: clock.nowMs(), scheduler }));
  }
}
