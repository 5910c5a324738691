import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import { type EvictionRefusals, refusalCause } from '../../placement/preemption/budgets.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { MAX_DECISION_AGE_MS } from '../records/decideStep.ts';

/** After a refused eviction, the task is not chosen as a victim for this long. */
export const REFUSAL_MS = 15_000;
const MAX_REMEMBERED = 10_000;

/**
 * Remembers the API server's answers to evictions, by the uid of the Pod. After a refusal, for example
 * by a webhook, searches choose other victims for a while. A dry run that has just passed is not repeated.
 */
export class RefusedEvictions {
  readonly #clock: Clock;
  readonly #untilMs = new Map<string, number>();
  readonly #lastRefusal = new BoundedMap<string, string>(MAX_REMEMBERED);
  readonly #allowed: ExpiringCache<true>;
  #current: EvictionRefusals = {
    answers: new Map(),
    wasRefused: (uid) => this.#lastRefusal.has(uid),
  };

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#allowed = new ExpiringCache(clock, MAX_REMEMBERED);
  }

  /** Notes a dry run that has passed. It counts for as long as a plan counts as fresh. */
  allow({ pod: { metadata } }: TaskView): void {
    if (metadata.uid !== undefined) this.#allowed.set(metadata.uid, true, MAX_DECISION_AGE_MS);
  }

  isAllowed({ pod }: TaskView): boolean {
    return this.#allowed.get(pod.metadata.uid ?? '') === true;
  }

  add({ pod }: TaskView, answer: string): void {
    const { uid = '' } = pod.metadata;
    this.#untilMs.set(uid, this.#clock.monotonicMs() + REFUSAL_MS);
    this.#lastRefusal.set(uid, answer);
    this.#allowed.delete(uid);
    this.#current = { ...this.#current, answers: new Map(this.#current.answers).set(uid, answer) };
  }

  /** Describes the last refusal to evict the task, even if that has expired. */
  lastCause({ pod }: TaskView): string | undefined {
    const answer = this.#lastRefusal.get(pod.metadata.uid ?? '');
    return answer && refusalCause(pod, answer);
  }

  /** Returns the unexpired refusals, as the same object until a refusal is added or expires. */
  current(): EvictionRefusals {
    const nowMs = this.#clock.monotonicMs();
    for (const [uid, untilMs] of this.#untilMs) if (untilMs <= nowMs) this.#untilMs.delete(uid);
    const { answers } = this.#current;
    if (this.#untilMs.size < answers.size)
      this.#current = {
        ...this.#current,
        answers: new Map([...answers].filter(([uid]) => this.#untilMs.has(uid))),
      };
    return this.#current;
  }
}
