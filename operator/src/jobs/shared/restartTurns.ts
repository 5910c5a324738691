import { parseJobKey } from '../../../../common/model/keys.ts';
import type { CancelTimer, Clock } from '../../../../common/ports/clock.ts';
import { FairKeys } from '../../runtime/fairKeys.ts';

/**
 * Number of jobs that have a turn at the same time. It is a small part of the workers of the job
 * controller, so that the others can complete replacements faster than these begin new ones.
 */
export const CONCURRENT_TURNS = 4;
/** After this time a turn no longer delays other jobs, such as when a webhook hangs. */
export const MAX_TURN_MS = 1_000;

/**
 * Lets jobs take turns at stopping the instances that their updates replace. A turn covers the wait
 * for the job's reconcile and the writes that stop the instances. So when the operator or the API
 * server is overloaded, instances wait while they still run, and not after they were stopped.
 * Guarantees: namespaces alternate, and the jobs of a namespace are served in order of arrival.
 * Does not: wait for any task to end or start.
 */
export class RestartTurns {
  readonly #clock: Clock;
  readonly #enqueue: (jobKey: string) => void;
  readonly #waiting = new FairKeys((jobKey) => parseJobKey(jobKey).namespace);
  readonly #current = new Map<string, CancelTimer>();
  /** Jobs whose turn took longer than `MAX_TURN_MS`. They may still use it. */
  readonly #overdue = new Set<string>();

  /** `enqueue` is called when the turn of a waiting job begins. */
  constructor(clock: Clock, enqueue: (jobKey: string) => void) {
    this.#clock = clock;
    this.#enqueue = enqueue;
  }

  /** Returns true if it is the job's turn, which the job must `end`. Otherwise the job waits. */
  take(jobKey: string): boolean {
    if (this.#current.has(jobKey) || this.#overdue.has(jobKey)) return true;
    const isFree = this.#current.size < CONCURRENT_TURNS;
    if (isFree) this.#begin(jobKey);
    else this.#waiting.push(jobKey, this.#clock.monotonicMs());
    return isFree;
  }

  /** Passes the job's turn on, if it has one. */
  end(jobKey: string): void {
    this.#overdue.delete(jobKey);
    this.#current.get(jobKey)?.();
    if (this.#current.delete(jobKey)) this.#wakeNext();
  }

  #wakeNext(): void {
    const next = this.#waiting.shift();
    if (next === undefined) return;
    this.#begin(next);
    this.#enqueue(next);
  }

  #begin(jobKey: string): void {
    const cancel = this.#clock.setTimer(MAX_TURN_MS, () => {
      this.#current.delete(jobKey);
      this.#overdue.add(jobKey);
      this.#wakeNext();
    });
    this.#current.set(jobKey, cancel);
  }
}
