import { type Clock, sleep } from '../../../common/ports/clock.ts';
import { type TurnBudget, turnBudgetOf } from './turnBudget.ts';

export interface Slices {
  readonly clock: Clock;
  /**
   * The steps yield to the event loop after about this long. With 0, they yield after every step.
   */
  readonly sliceMs: number;
  /** Pause between slices. By default the `TurnBudget` starts and ends all slices but the first. */
  readonly restMs?: number;
  /** Default: the budget of background work. */
  readonly budget?: TurnBudget;
  /** Decides the part of the budget that the steps get. Default: 1. */
  readonly weight?: number;
}

/** Runs all steps without blocking the event loop; resolves with their result. */
export async function inSlices<T>(
  steps: Generator<void, T>,
  { clock, sliceMs, restMs = 0, budget = turnBudgetOf(clock), weight }: Slices,
): Promise<T> {
  for (let fromMs = clock.monotonicMs(), isShared = false; ; ) {
    const step = steps.next();
    if (step.done === true) return step.value;
    if (isShared ? budget.hasTime() : clock.monotonicMs() - fromMs < sliceMs) continue;
    isShared = restMs === 0 && sliceMs > 0;
    await (isShared
      ? new Promise<void>((resume) => budget.wait(resume, weight))
      : sleep(clock, restMs));
    fromMs = clock.monotonicMs();
  }
}

/** Resolves in a later turn of the event loop, when background work may continue. */
export const nextSlice = (clock: Clock, weight?: number): Promise<void> =>
  new Promise((resolve) => turnBudgetOf(clock).wait(resolve, weight));

/** Runs all steps without a break. */
export function atOnce<T>(steps: Generator<void, T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** Like `Array.from`, with one item per step. */
export function* mapInSteps<Item, T>(
  items: Iterable<Item>,
  map: (item: Item) => T,
): Generator<void, T[]> {
  const results: T[] = [];
  for (const item of items) {
    results.push(map(item));
    yield;
  }
  return results;
}
