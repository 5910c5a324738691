/** The values last written to the Agent's status, and the monotonic time of that write. */
export interface WrittenFigures {
  readonly cpuMillis: number;
  readonly memoryBytes: number;
  readonly limitsBorrowers?: boolean;
  readonly monotonicMs: number;
}

export type StatusWriteReason = 'first' | 'changed' | 'withdrawn' | 'heartbeat';

const MIN_INTERVAL_MS = 5_000;
const HEARTBEAT_INTERVAL_MS = 30_000;
const SIGNIFICANT_MILLIS = 100;
const SIGNIFICANT_PERCENT = 5;

/**
 * Returns the reason to write the status now, or undefined if no write is needed.
 * Guarantees: at most one write per 5 s and at least one per 30 s; a drop to zero never waits for
 * the heartbeat.
 */
export function decideStatusWrite(
  written: WrittenFigures | undefined,
  figures: Omit<WrittenFigures, 'monotonicMs'>,
  nowMs: number,
): StatusWriteReason | undefined {
  if (written === undefined) return 'first';
  const ageMs = nowMs - written.monotonicMs;
  if (ageMs < MIN_INTERVAL_MS) return undefined;
  if (figures.cpuMillis === 0 && written.cpuMillis > 0) return 'withdrawn';
  if (figures.memoryBytes === 0 && written.memoryBytes > 0) return 'withdrawn';
  if (figures.limitsBorrowers !== written.limitsBorrowers) return 'changed';
  const changeMillis = Math.abs(figures.cpuMillis - written.cpuMillis);
  if (changeMillis >= SIGNIFICANT_MILLIS) return 'changed';
  if (isLarge(figures.cpuMillis, written.cpuMillis)) return 'changed';
  if (isLarge(figures.memoryBytes, written.memoryBytes)) return 'changed';
  return ageMs >= HEARTBEAT_INTERVAL_MS ? 'heartbeat' : undefined;
}

const isLarge = (now: number, before: number): boolean =>
  Math.abs(now - before) * 100 > before * SIGNIFICANT_PERCENT;
