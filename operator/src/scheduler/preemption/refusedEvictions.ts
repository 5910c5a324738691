import type { Clock } from '../../../../common/ports/clock.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/** A task whose eviction was refused is not chosen again for this long. */
const REFUSAL_MS = 15_000;

/** The evictions that the API server has just refused, for example because of a webhook. */
export class RefusedEvictions {
  readonly #clock: Clock;
  readonly #untilMs = new Map<string, number>();
  #answers: ReadonlyMap<string, string> = new Map();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add({ pod }: TaskView, answer: string): void {
    const { uid = '' } = pod.metadata;
    this.#untilMs.set(uid, this.#clock.monotonicMs() + REFUSAL_MS);
    this.#answers = new Map(this.#answers).set(uid, answer);
  }

  /** Returns the answers by Pod uid. The map is replaced whenever it changes. */
  current(): ReadonlyMap<string, string> {
    const nowMs = this.#clock.monotonicMs();
    for (const [uid, untilMs] of this.#untilMs) if (untilMs <= nowMs) this.#untilMs.delete(uid);
    if (this.#untilMs.size < this.#answers.size)
      this.#answers = new Map([...this.#answers].filter(([uid]) => this.#untilMs.has(uid)));
    return this.#answers;
  }
}
