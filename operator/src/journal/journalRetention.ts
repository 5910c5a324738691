import type { CancelTimer, Clock } from '../../../common/ports/clock.ts';
import type { Journal } from '../../../common/ports/journal.ts';
import type { Logger } from '../../../common/ports/logger.ts';

export interface JournalRetentionOptions {
  readonly journal: Pick<Journal, 'prune' | 'sumOldDay'>;
  readonly clock: Clock;
  readonly log: Logger;
  readonly keepMs: number;
}

/** The jobs' hours of a day are summed when it has been over for this long. */
const JOB_HOURS_MS = 7 * 86_400_000;
const EVERY_MS = 10 * 60_000;
/** Number of entries removed per batch. New entries are written between batches. */
const BATCH_SIZE = 5_000;
const PAUSE_MS = 200;

/**
 * Removes entries older than `keepMs`, except for usage, and sums the old hours of jobs. It works in
 * small batches. Returns a function that stops it.
 */
export function startJournalRetention(options: JournalRetentionOptions): () => void {
  const { journal, clock, log, keepMs } = options;
  let isStopped = false;
  let cancel: CancelTimer = () => undefined;
  const plan = (delayMs: number): void => {
    if (!isStopped) cancel = clock.setTimer(delayMs, () => void removeBatch());
  };
  const removeBatch = async (): Promise<void> => {
    try {
      const removed = await journal.prune(clock.nowMs() - keepMs, BATCH_SIZE);
      const hasSummed = await journal.sumOldDay(clock.nowMs() - JOB_HOURS_MS);
      plan(removed < BATCH_SIZE && !hasSummed ? EVERY_MS : PAUSE_MS);
    } catch (error) {
      log.warn('old entries of the journal cannot be removed', { error });
      plan(EVERY_MS);
    }
  };
  plan(EVERY_MS);
  return () => {
    isStopped = true;
    cancel();
  };
}
