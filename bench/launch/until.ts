import { Progress } from './progress.ts';

const SHORTEST_POLL_MS = 20;
const MAX_POLL_MS = 1_000;
/** The pause where nothing says how much is left. */
const BLIND_POLL_MS = 200;

export const rest = (ms: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, ms));

/** Prints a line to stderr, since stdout is for the figures. */
export function report(line: string | undefined): void {
  if (line !== undefined) process.stderr.write(`${line}\n`);
}

/** Polls until none is left. `first` returns the name of one that is. Throws when it stays the same for minutes. */
export async function untilNone(
  what: string,
  first: () => Promise<string | undefined>,
): Promise<void> {
  const progress = new Progress(what, performance.now());
  for (let left = await first(); left !== undefined; left = await first()) {
    report(progress.note(`waits for ${left}`, performance.now()));
    await rest(BLIND_POLL_MS);
  }
}

/**
 * Polls until so many are there, at first seldom and often towards the end: this costs little, and the end is seen in time.
 * Throws when their number stays the same for minutes.
 */
export async function until(
  what: string,
  wanted: number,
  count: () => Promise<number>,
): Promise<void> {
  const startedMs = performance.now();
  const progress = new Progress(what, startedMs);
  for (;;) {
    const there = await count();
    if (there >= wanted) return;
    const nowMs = performance.now();
    report(progress.note(`${there} of ${wanted}`, nowMs));
    const leftMs = there <= 0 ? 0 : ((nowMs - startedMs) * (wanted - there)) / there;
    await rest(Math.min(MAX_POLL_MS, Math.max(SHORTEST_POLL_MS, leftMs / 3)));
  }
}
