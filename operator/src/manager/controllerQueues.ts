import type { Clock } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { Metrics } from '../../../common/ports/metrics.ts';
import type { Rng } from '../../../common/ports/rng.ts';
import { WorkQueue, type WorkResult } from '../runtime/workQueue.ts';
import { CONTROLLER_NAMES, type ControllerName, type ControllerSet } from './controllerSet.ts';

interface ControllerQueuesOptions {
  readonly clock: Clock;
  readonly rng: Rng;
  readonly log: Logger;
  readonly metrics: Pick<Metrics, 'reconcile'>;
  readonly reconcile: ControllerSet['reconcile'];
}

/** Number of keys that one controller reconciles concurrently. */
const CONCURRENCY = 4;
/**
 * Concurrency of the job controllers. A job reconcile waits for several sequential writes, so with
 * a low limit hundreds of simultaneous updates would delay other jobs. Half of the transport's
 * request slots is enough.
 */
const JOB_CONCURRENCY = 16;

/** One queue per controller; each counts the results of its work. */
export const createControllerQueues = (
  options: ControllerQueuesOptions,
): ReadonlyMap<ControllerName, WorkQueue> =>
  new Map(CONTROLLER_NAMES.map((name) => [name, queueOf(name, options)]));

function queueOf(
  name: ControllerName,
  { clock, rng, log, metrics, reconcile }: ControllerQueuesOptions,
): WorkQueue {
  return new WorkQueue({
    name,
    clock,
    rng,
    log: log.child({ controller: name }),
    concurrency: name === 'serviceJob' || name === 'adhocJob' ? JOB_CONCURRENCY : CONCURRENCY,
    work: async (key): Promise<WorkResult> => {
      const startedMs = clock.monotonicMs();
      try {
        const result = await reconcile[name](key);
        metrics.reconcile(name, 'ok', clock.monotonicMs() - startedMs);
        return result;
      } catch (error) {
        metrics.reconcile(name, 'error', clock.monotonicMs() - startedMs);
        throw error;
      }
    },
  });
}
