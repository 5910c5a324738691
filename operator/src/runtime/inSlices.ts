import { type Clock, sleep } from '../../../common/ports/clock.ts';

export interface Slices {
  readonly clock: Clock;
  /**
   * The steps yield to the event loop after about this long. With 0, they yield after every step.
   */
  readonly sliceMs: number;
  /** Pause between slices. Defaults to one turn of the event loop. */
  readonly restMs?: number;
}

/** Runs all steps without blocking the event loop; resolves with their result. */
export async function inSlices<T>(
  steps: Generator<void, T>,
  { clock, sliceMs, restMs = 0 }: Slices,
): Promise<T> {
  for (let fromMs = clock.monotonicMs(); ; ) {
    const step = steps.next();
    if (step.done === true) return step.value;
    if (clock.monotonicMs() - fromMs < sliceMs) continue;
    await sleep(clock, restMs);
    fromMs = clock.monotonicMs();
  }
}
