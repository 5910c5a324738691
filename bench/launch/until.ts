import { setTimeout as sleep } from 'node:timers/promises';
import { report } from '../harness.ts';
import { Progress } from './progress.ts';

const MIN_POLL_MS = 20;
const MAX_POLL_MS = 1_000;
/** Poll interval when the amount of remaining work is unknown. */
const BLIND_POLL_MS = 200;

/**
 * Polls `first` until it returns undefined. `first` returns the name of a remaining item. Throws if
 * the name stays the same for minutes.
 */
export async function untilNone(
  what: string,
  first: () => Promise<string | undefined>,
): Promise<void> {
  const progress = new Progress(what, performance.now());
  for (let left = await first(); left !== undefined; left = await first()) {
    report(progress.note(`waits for ${left}`, performance.now()));
    await sleep(BLIND_POLL_MS);
  }
}

/**
 * Polls until `count` reaches `wanted`. Polling is slow at first, to save work, and faster near the
 * end, to detect completion promptly. Throws if the count stays the same for minutes.
 */
export async function until(
  what: string,
  wanted: number,
  count: () => Promise<number>,
): Promise<void> {
  const startedMs = performance.now();
  const progress = new Progress(what, startedMs);
  for (;;) {
    const current = await count();
    if (current >= wanted) return;
    const nowMs = performance.now();
    report(progress.note(`${current} of ${wanted}`, nowMs));
    const leftMs = current <= 0 ? 0 : ((nowMs - startedMs) * (wanted - current)) / current;
    await sleep(Math.min(MAX_POLL_MS, Math.max(MIN_POLL_MS, leftMs / 3)));
  }
}
