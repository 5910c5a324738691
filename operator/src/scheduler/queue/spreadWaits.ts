import type { OfferId } from '../../../../common/model/ids.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Placement } from '../../placement/decideMatch.ts';

/** Maximum time that a task skips offers in the hope of spreading its job more evenly. */
const MAX_WAIT_MS = 2_000;

/** Limits how long a task waits for a better agent. Forgets a task once it is no longer pending. */
export class SpreadWaits {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #keyOf: (task: PendingTask) => string;
  #untilMs = new Map<string, number>();

  constructor(clock: Pick<Clock, 'monotonicMs'>, keyOf: (task: PendingTask) => string) {
    this.#clock = clock;
    this.#keyOf = keyOf;
  }

  readonly mayWait = (task: PendingTask): boolean =>
    (this.#untilMs.get(this.#keyOf(task)) ?? Number.POSITIVE_INFINITY) > this.#clock.monotonicMs();

  /** Returns the keys of the tasks that have begun to wait. */
  tasks(): Iterable<string> {
    return this.#untilMs.keys();
  }

  /**
   * Records that the given tasks (`waiting`) skip their offers to wait for a better agent. Returns
   * a filter duration for each skipped offer. While the filter lasts, the allocator offers other
   * agents. If several tasks skip one offer, the shortest remaining wait sets the duration.
   */
  record(
    waiting: readonly Placement[],
    pending: readonly PendingTask[],
    maxWaitMs = MAX_WAIT_MS,
  ): ReadonlyMap<OfferId, number> {
    if (this.#untilMs.size > 0) {
      const keys = new Set(pending.map(this.#keyOf));
      this.#untilMs = new Map([...this.#untilMs].filter(([key]) => keys.has(key)));
    }
    const nowMs = this.#clock.monotonicMs();
    const refuseMs = new Map<OfferId, number>();
    for (const { task, offer } of waiting) {
      const untilMs = this.#untilMs.get(this.#keyOf(task)) ?? nowMs + maxWaitMs;
      this.#untilMs.set(this.#keyOf(task), untilMs);
      refuseMs.set(offer, Math.min(Math.ceil(untilMs - nowMs), refuseMs.get(offer) ?? maxWaitMs));
    }
    return refuseMs;
  }
}
