import type { ServerResponse } from 'node:http';
import { entryOf } from '../../../../../common/model/memo.ts';
import type { Principal } from '../../../../../common/ports/access.ts';
import type { Clock } from '../../../../../common/ports/clock.ts';
import { Semaphore } from '../../../../../common/system/semaphore.ts';
import { inViewSlices } from '../../../views/gatherViews.ts';
import { tooManyRequests } from '../../routes/guard.ts';

/** Maximum number of requests that wait behind one read. */
export const MAX_WAITING_READS = 100;

export interface Reader {
  readonly principal: Principal;
  readonly response: ServerResponse;
  /** Runs steps without blocking the event loop. The read ends there if the caller has left. */
  readonly run: <T>(steps: Generator<void, T>) => Promise<T>;
}

/**
 * Runs a principal's reads of the same name one at a time, because each holds a view and a reply
 * that grow with the cluster. Reads of other principals, endpoints or calls run concurrently.
 */
export class ReadQueue {
  readonly #clock: Clock;
  /** Has an entry for each read that is under way. */
  readonly #queues = new Map<string, Semaphore>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async answer(
    name: string,
    { principal, response }: Omit<Reader, 'run'>,
    read: (reader: Reader) => Promise<void>,
  ): Promise<void> {
    const key = `${name} ${principal.name}`;
    const queue = entryOf(this.#queues, key, () => new Semaphore(1));
    if (queue.waiting >= MAX_WAITING_READS) return tooManyRequests(response);
    const run: Reader['run'] = (steps) => inViewSlices(whileOpen(response, steps), this.#clock);
    const release = await queue.acquire();
    try {
      await read({ principal, response, run });
    } catch (error) {
      if (!(error instanceof CallerLeft)) throw error;
    } finally {
      if (queue.waiting === 0) this.#queues.delete(key);
      release();
    }
  }
}

class CallerLeft extends Error {}

function* whileOpen<T>(response: ServerResponse, steps: Generator<void, T>): Generator<void, T> {
  while (!response.destroyed) {
    const step = steps.next();
    if (step.done === true) return step.value;
    yield;
  }
  throw new CallerLeft();
}
