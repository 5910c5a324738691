import type { JobKind } from '../../../../common/model/job.ts';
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
  job: { concurrency: 16 },
  /** One of the job's instances has changed or has something due, or their limits have changed. */
  instances: { concurrency: 24 },
  /** An update watches a successor or takes a step. `JobContext.restarts` limits the stops. */
  step: { concurrency: 24 },
} as const;

export type Cause = keyof typeof CAUSES;

interface Queue {
  readonly enqueue: (key: string) => void;
  readonly timers: Map<string, { readonly dueMs: number; readonly cancel: CancelTimer }>;
}

/** Reconciles the jobs of one kind. Guarantees: no job is reconciled by two workers at once. */
export class JobQueues {
  readonly #clock: Clock;
  readonly #reconcile: (key: string, cause: Cause) => Promise<void>;
  readonly #queues = new Map<Cause, Queue>();
  /** The jobs that are being reconciled, and the causes that wait for that to end. */
  readonly #running = new Map<string, { lock: Semaphore; waiting: Set<Cause> }>();
  /** When the `Retry-After` of a job ends. It applies to all causes. */
  readonly #barred = new Map<string, number>();

  constructor(clock: Clock, reconcile: (key: string, cause: Cause) => Promise<void>) {
    this.#clock = clock;
    this.#reconcile = reconcile;
  }

  controller(name: string, cause: Cause, watches: readonly Watch[] = []): Controller {
    const { concurrency } = CAUSES[cause];
    const connect: Watch = (enqueue) => {
      const queue: Queue = { enqueue, timers: new Map() };
      this.#queues.set(cause, queue);
      return () => {
        this.#queues.delete(cause);
        for (const { cancel } of queue.timers.values()) cancel();
      };
    };
    return {
      name,
      concurrency,
      watches: [connect, ...watches],
      reconcile: (key) => this.#run(key, cause),
    };
  }

  add(key: string, cause: Cause): void {
    const waiting = this.#running.get(key)?.waiting;
    if (waiting === undefined) this.#queues.get(cause)?.enqueue(key);
    else waiting.add(cause);
  }

  /** A job has one timer per cause: the earliest since its last reconcile began. */
  addAfter(key: string, cause: Cause, delayMs: number): void {
    const dueMs = this.#clock.monotonicMs() + delayMs;
    const timers = this.#queues.get(cause)?.timers;
    if (timers === undefined || dueMs >= (timers.get(key)?.dueMs ?? Infinity)) return;
    timers.get(key)?.cancel();
    const cancel = this.#clock.setTimer(Math.max(delayMs, 1), () => {
      timers.delete(key);
      this.add(key, cause);
    });
    timers.set(key, { dueMs, cancel });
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
    for (const { timers } of this.#queues.values()) {
      timers.get(key)?.cancel();
      timers.delete(key);
    }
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

/** The controllers of one kind of job. */
export interface KindControllers {
  readonly instances: Controller;
  readonly others: readonly Controller[];
}

/**
 * Gives the instances of both kinds one queue, with the keys `namespace/name/kind`. In a queue of
 * their own, AdhocJobs would pass the production instances of ServiceJobs.
 */
export function joinKinds(kinds: Record<JobKind, KindControllers>): readonly Controller[] {
  const ownerOf = (key: string) => kinds[key.slice(key.lastIndexOf('/') + 1) as JobKind].instances;
  const withoutKind = (key: string): string => key.slice(0, key.lastIndexOf('/'));
  const joined: Controller = {
    ...kinds.ServiceJob.instances,
    watches: Object.entries(kinds).flatMap(([kind, { instances }]) =>
      instances.watches.map(
        (watch): Watch =>
          (enqueue) =>
            watch((key) => enqueue(`${key}/${kind}`)),
      ),
    ),
    isUrgent: (key) => ownerOf(key).isUrgent?.(withoutKind(key)) === true,
    reconcile: (key) => ownerOf(key).reconcile(withoutKind(key)),
  };
  return [joined, ...Object.values(kinds).flatMap(({ others }) => others)];
}
