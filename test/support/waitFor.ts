import type { FakeClock } from './fakeClock.ts';

/**
 * Advances simulated time until the condition holds. After `withinMs` it throws an error with the
 * text of `explain`, which is the source of the condition by default.
 */
export async function waitFor(
  clock: FakeClock,
  condition: () => boolean,
  withinMs: number,
  explain: () => string = () => String(condition),
): Promise<void> {
  if (!(await clock.runUntil(condition, withinMs)))
    throw new Error(`not within ${withinMs / 1000} s: ${explain()}`);
}
