import { setTimeout as sleep } from 'node:timers/promises';
import { scaledTimeout } from './scaledTimeout.ts';

export interface WaitOptions {
  readonly timeoutMs: number;
  readonly pollMs?: number;
  /** Aborts the wait by returning a reason, for example that a process died. */
  readonly giveUp?: () => string | undefined;
}

const MAX_PAUSE_MS = 1_000;

/**
 * Repeats a check until it returns a value other than undefined. The timeout error includes the
 * last error that the check threw.
 */
export async function waitFor<T>(
  what: string,
  check: () => Promise<T | undefined> | T | undefined,
  options: WaitOptions,
): Promise<T> {
  const timeoutMs = scaledTimeout(options.timeoutMs);
  const deadline = Date.now() + timeoutMs;
  let lastError: unknown;
  while (true) {
    const askedMs = Date.now();
    try {
      const value = await check();
      if (value !== undefined) return value;
      lastError = undefined;
    } catch (error) {
      lastError = error;
    }
    const reason = options.giveUp?.();
    if (reason !== undefined) throw new Error(`${what}: ${reason}`, { cause: lastError });
    if (Date.now() > deadline) {
      const last = lastError instanceof Error ? ` (last error: ${lastError.message})` : '';
      throw new Error(`${what}: not within ${timeoutMs / 1000} s${last}`, {
        cause: lastError,
      });
    }
    // A slow check takes CPU time from the process we are waiting for, so pause as long as the
    // check took, up to a limit.
    const tookMs = Math.min(Date.now() - askedMs, MAX_PAUSE_MS);
    await sleep(Math.max(options.pollMs ?? 100, tookMs));
  }
}
