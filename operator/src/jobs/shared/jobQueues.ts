import type { CancelTimer, Clock } from '../../../../common/ports/clock.ts';
import { toOperatorError } from '../../../../common/system/errors.ts';
import { Semaphore } from '../../../../common/system/semaphore.ts';
import type { Controller, Watch } from '../../runtime/controller.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';

/**
 * The causes for which a job is reconciled. Each has its own workers, so that neither a new job nor
 * a stopped instance waits behind updates that are about to stop further instances. A reconcile
 * mostly waits for its writes. With more workers, these could time out in the client's queue.
 */
const CAUSES = {
  /** The job was edited, or an object such as its parent, Service or budget has changed. */
  job: { suffix: '', concurrency: 16 },
  /** One of the job's instances has changed or has something due, or their limits have changed. */
  instances: { suffix: 'Instances', concurrency: 24 },
  /** An update takes its next step. `JobContext.restarts` limits the stops of all these workers. */
  step: { suffix: 'Update', concurrency: 24 },
} as const;

export type Cause = keyof typeof CAUSES;

/** Reconciles the jobs of one kind. Guarantees: no job is reconciled by two workers at once. */
export class JobQueues {
  readonly #clock: Clock;
  readonly #reconcile: (key: string, cause: Cause) => Promise<void>;
  readonly #queues = new Map<Cause, (key: string) => void>();
  /** The jobs that are being reconciled, and the causes that wait for that to end. */
  readonly #running = new Map<string, { lock: Semaphore; waiting: Set<Cause> }>();
  readonly #timers = new Map<string, { readonly dueMs: number; readonly cancel: CancelTimer }>();
  /** When the `Retry-After` of a job ends. It applies to all causes. */
  readonly #barred = new Map<string, number>();

  constructor(clock: Clock, reconcile: (key: string, cause: Cause) => Promise<void>) {
    this.#clock = clock;
    this.#reconcile = reconcile;
  }

  controller(name: string, cause: Cause, watches: readonly Watch[] = []): Controller {
    const { suffix, concurrency } = CAUSES[cause];
    const connect: Watch = (enqueue) => {
      this.#queues.set(cause, enqueue);
      return () => {
        this.#queues.delete(cause);
        for (const key of this.#timers.keys()) this.#cancel(key);
      };
    };
    return {
      name: name + suffix,
      concurrency,
      watches: [connect, ...watches],
      reconcile: (key) => this.#run(key, cause),
    };
  }

  add(key: string, cause: Cause): void {
    const waiting = this.#running.get(key)?.waiting;
    if (waiting === undefined) this.#queues.get(cause)?.(key);
    else waiting.add(cause);
  }

  /** A job has one timer: the earliest that was asked for since its last reconcile began. */
  addAfter(key: string, cause: Cause, delayMs: number): void {
    const dueMs = this.#clock.monotonicMs() + delayMs;
    if (!this.#queues.has(cause) || dueMs >= (this.#timers.get(key)?.dueMs ?? Infinity)) return;
    this.#cancel(key);
    const cancel = this.#clock.setTimer(Math.max(delayMs, 1), () => {
      this.#timers.delete(key);
      this.add(key, cause);
    });
    this.#timers.set(key, { dueMs, cancel });
  }

  #cancel(key: string): void {
    this.#timers.get(key)?.cancel();
    this.#timers.delete(key);
  }

  async #run(key: string, cause: Cause): Promise<WorkResult> {
    const job = this.#running.get(key) ?? { lock: new Semaphore(1), waiting: new Set<Cause>() };
    this.#running.set(key, job);
    const release = await job.lock.acquire();
    return await this.#runUnlessBarred(key, cause, job.waiting).finally(() => {
      if (job.lock.waiting > 0) return release();
      this.#running.delete(key);
      for (const next of job.waiting) this.add(key, next);
    });
  }

  async #runUnlessBarred(key: string, cause: Cause, waiting: Set<Cause>): Promise<WorkResult> {
    const delayMs = Math.ceil((this.#barred.get(key) ?? -Infinity) - this.#clock.monotonicMs());
    if (delayMs > 0) return { kind: 'requeueAfter', delayMs };
    this.#barred.delete(key);
    this.#cancel(key);
    // Every reconcile decides the instances that have changed so far.
    waiting.delete('instances');
    waiting.delete(cause);
    try {
      await this.#reconcile(key, cause);
      return { kind: 'awaitChange' };
    } catch (error) {
      const { retryAfterMs } = toOperatorError(error);
      if (retryAfterMs) this.#barred.set(key, this.#clock.monotonicMs() + retryAfterMs);
      throw error;
    }
  }
}
