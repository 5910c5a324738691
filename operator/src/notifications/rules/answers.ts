import { parseTime } from '../../../../common/model/timestamps.ts';
import type { Failure } from '../types.ts';

/** A wrong header must not silence an address for longer than a notification is kept. */
const MAX_PAUSE_MS = 3_600_000;

/** A server or a firewall answers with these statuses if it objects to the content. */
const REFUSALS = new Set([400, 403, 413, 422]);

const LOGIN = 'the address, and the login in the Secret';
const SUSPECTS: Readonly<Record<number, string>> = {
  401: LOGIN,
  403: LOGIN,
  407: "the login of the operator's proxy",
  429: 'the rate limit of the server',
};

/** Returns undefined if the answer accepts the request. */
export function failureOf(
  {
    status,
    retryAfter = '',
  }: { readonly status: number; readonly retryAfter?: string | undefined },
  nowMs: number,
): Failure | undefined {
  if (status >= 200 && status < 300) return undefined;
  const suspect = SUSPECTS[status] ?? (status >= 500 ? 'the server' : 'the address and the format');
  return {
    problem: `the last request got HTTP status ${status}; check ${suspect}`,
    pauseMs: pauseMsOf(retryAfter, nowMs),
    isRefusal: REFUSALS.has(status),
  };
}

/** `Retry-After` has seconds or a date. Source: RFC 9110. */
function pauseMsOf(retryAfter: string, nowMs: number): number {
  const seconds = Number(retryAfter);
  const pauseMs = Number.isNaN(seconds) ? parseTime(retryAfter) - nowMs : seconds * 1000;
  return pauseMs > 0 ? Math.min(pauseMs, MAX_PAUSE_MS) : 0;
}
