import { type BackOff, backOffMs } from '../../../common/model/backOff.ts';
import { type Clock, sleep } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { RelayedCall, RelayReply } from '../../../common/schema/http/executorRelay.ts';
import type { OperatorLink } from '../ports/operatorLink.ts';

export interface UpdateQueueOptions {
  /** Uid of the executor's Pod. */
  readonly pod: string;
  readonly link: Pick<OperatorLink, 'call'>;
  readonly clock: Clock;
  readonly log: Logger;
  readonly onEvents: (events: RelayReply['events']) => void;
  /** Whether the executor is still connected. */
  readonly isConnected: () => boolean;
  readonly onEmpty: () => void;
}

/**
 * Maximum number of queued updates per executor. Further updates are rejected until there is room.
 */
const MAX_WAITING = 1_000;
const RETRY: BackOff = { firstMs: 200, longestMs: 2_000 };
/** Status codes after which a retry is useless. */
const FINAL: ReadonlySet<number> = new Set([400, 401]);

/**
 * Delivers the updates of one executor to the operator in order; retries each until the operator
 * accepts it.
 */
export class UpdateQueue {
  readonly pod: string;
  readonly #options: UpdateQueueOptions;
  readonly #waiting: RelayedCall[] = [];
  readonly #stopped = new AbortController();
  #isRunning = false;

  constructor(options: UpdateQueueOptions) {
    this.#options = options;
    this.pod = options.pod;
  }

  /** Queues an update. Returns false if the queue is full. */
  push(update: RelayedCall): boolean {
    if (this.#waiting.length >= MAX_WAITING) return false;
    this.#waiting.push(update);
    if (!this.#isRunning) void this.#run();
    return true;
  }

  stop(): void {
    this.#stopped.abort(new Error('the queue is stopped'));
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    const { clock, link, log, onEvents } = this.#options;
    let failures = 0;
    for (;;) {
      const [update] = this.#waiting;
      if (update === undefined || this.#stopped.signal.aborted) break;
      const answer = await link.call(update);
      if (answer?.status === 202) {
        this.#waiting.shift();
        failures = 0;
        onEvents(answer.events);
      } else if (answer !== undefined && this.#isFinal(answer)) {
        this.#waiting.shift();
        log.warn('the operator refused a status update from an executor', {
          pod: this.pod,
          reason: answer.message,
        });
      } else {
        failures += 1;
        await sleep(clock, backOffMs(RETRY, failures), this.#stopped.signal).catch(() => undefined);
      }
    }
    this.#isRunning = false;
    this.#options.onEmpty();
  }

  /**
   * Whether to stop retrying. A 403 ("not subscribed") is retried while the executor is connected.
   * That error goes away when the operator receives this agent's list of executors again.
   */
  #isFinal({ status }: RelayReply): boolean {
    return FINAL.has(status) || (status === 403 && !this.#options.isConnected());
  }
}
