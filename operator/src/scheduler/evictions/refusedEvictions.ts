import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { type EvictionRefusals, refusalCause } from '../../placement/preemption/budgets.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/** After a refused eviction, the task is not chosen as a victim for this long. */
export const REFUSAL_MS = 15_000;
const MAX_REMEMBERED = 10_000;

/** The evictions that the API server has refused, for example because of a webhook. */
export class RefusedEvictions {
  readonly #clock: Clock;
  readonly #untilMs = new Map<string, number>();
  readonly #ever = new BoundedMap<string, string>(MAX_REMEMBERED);
  #current: EvictionRefusals = { answers: new Map(), wasRefused: (uid) => this.#ever.has(uid) };

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add({ pod }: TaskView, answer: string): void {
    const { uid = '' } = pod.metadata;
    this.#untilMs.set(uid, this.#clock.monotonicMs() + REFUSAL_MS);
    this.#ever.set(uid, answer);
    this.#current = { ...this.#current, answers: new Map(this.#current.answers).set(uid, answer) };
  }

  /** Describes the last refusal to evict the task, even if that has expired. */
  lastCause({ pod }: TaskView): string | undefined {
    const answer = this.#ever.get(pod.metadata.uid ?? '');
    return answer && refusalCause(pod, answer);
  }

  /**
   * Returns the unexpired refusals. Returns the same object until a refusal is added or expires.
   */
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
