import type { BackOff } from '../../../../common/model/backOff.ts';
import { REQUEUE_RULES } from '../../../../common/system/errors.ts';
import { WorkQueue, type WorkQueueOptions } from '../../runtime/workQueue.ts';

export interface WriteQueueOptions
  extends Pick<WorkQueueOptions, 'name' | 'concurrency' | 'clock' | 'rng' | 'log'> {
  /** Writes the latest desired state of this key; throws to be retried later. */
  readonly write: (key: string) => Promise<void>;
}

const RETRY: BackOff = { firstMs: 200, longestMs: 30_000, jitter: [0.5, 1] };

/**
 * Creates a queue that retries each write until it succeeds, because nothing else would repeat it.
 * Retries stop only when the lease is lost.
 */
export function writeQueue({ write, ...options }: WriteQueueOptions): WorkQueue {
  const queue = new WorkQueue({
    ...options,
    retry: RETRY,
    keepsDelay: true,
    onFailure: ({ code }) =>
      REQUEUE_RULES[code].kind === 'drop' ? { kind: 'drop' } : { kind: 'backOff' },
    work: async (key) => {
      await write(key);
      return { kind: 'awaitChange' };
    },
  });
  queue.start();
  return queue;
}
