import { type Clock, sleep } from '../../../common/ports/clock.ts';
import { sliceBudgetOf } from './sliceBudget.ts';

export interface Slices {
  readonly clock: Clock;
  /**
   * The steps yield to the event loop after about this long. With 0, they yield after every step.
   */
  readonly sliceMs: number;
  /** Pause between slices. By default the `SliceBudget` starts and ends all slices but the first. */
  readonly restMs?: number;
}

/** Runs all steps without blocking the event loop; resolves with their result. */
export async function inSlices<T>(
  steps: Generator<void, T>,
  { clock, sliceMs, restMs = 0 }: Slices,
): Promise<T> {
  const budget = sliceBudgetOf(clock);
  for (let fromMs = clock.monotonicMs(), isShared = false; ; ) {
    const step = steps.next();
    if (step.done === true) return step.value;
    if (isShared ? budget.hasTime() : clock.monotonicMs() - fromMs < sliceMs) continue;
    isShared = restMs === 0 && sliceMs > 0;
    await (isShared ? nextSlice(clock) : sleep(clock, restMs));
    fromMs = clock.monotonicMs();
  }
}

/** Resolves in a later turn of the event loop, when background work may continue. */
export const nextSlice = (clock: Clock): Promise<void> =>
  new Promise((resolve) => sliceBudgetOf(clock).wait(resolve));

const TURN_SLICE_MS = 10;
const LONGEST_SLICE_MS = 50;

/**
 * Like `inSlices`, but does not queue with background work. Use it for the console, which is needed
 * most when the controllers are behind.
 */
export const inEveryTurn = <T>(steps: Generator<void, T>, clock: Clock): Promise<T> =>
  inSlices(steps, { clock, sliceMs: TURN_SLICE_MS, restMs: 1 });

/**
 * Like `inEveryTurn`, but a slice grows to the length of the pause before it. Use it for a scrape,
 * which has a deadline. With fixed slices, 200 ms of steps would take 2 s once a turn takes 100 ms.
 */
export async function inHalfOfEachTurn<T>(steps: Generator<void, T>, clock: Clock): Promise<T> {
  for (let endMs = clock.monotonicMs() + TURN_SLICE_MS; ; ) {
    const step = steps.next();
    if (step.done === true) return step.value;
    const pausedMs = clock.monotonicMs();
    if (pausedMs < endMs) continue;
    await sleep(clock, 1);
    const nowMs = clock.monotonicMs();
    endMs = nowMs + Math.min(Math.max(TURN_SLICE_MS, nowMs - pausedMs), LONGEST_SLICE_MS);
  }
}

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

const ITEMS_PER_BATCH = 200;

/** Splits a list whose items take too little time to be a step each. */
export function* inBatches<T>(items: readonly T[]): Generator<readonly T[]> {
  for (let at = 0; at < items.length; at += ITEMS_PER_BATCH)
    yield items.slice(at, at + ITEMS_PER_BATCH);
}

/** Like `forEach`, with one batch per step. */
export function* forEachInSteps<T>(
  items: readonly T[],
  act: (item: T) => unknown,
): Generator<void> {
  for (const batch of inBatches(items)) {
    for (const item of batch) act(item);
    yield;
  }
}

/** Like `filter`, with one batch per step. */
export function* filterInSteps<T>(
  items: readonly T[],
  isKept: (item: T) => boolean,
): Generator<void, T[]> {
  const kept: T[] = [];
  yield* forEachInSteps(items, (item) => isKept(item) && kept.push(item));
  return kept;
}
