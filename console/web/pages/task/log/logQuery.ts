import { TABLE_WITHIN_LINES } from '../../../../../common/model/processes/runnerLog.ts';
import { timeOf } from '../../../../words/times.ts';
import { MAX_LINES } from './logBuffer.ts';

const MINUTE = 60_000;
const DEFAULT_LINES = TABLE_WITHIN_LINES;

/** Options for where a log starts, keyed by their value in the URL. */
export const BEGINNINGS = {
  '': { text: `last ${DEFAULT_LINES.toLocaleString('en')} lines` },
  '10m': { text: 'last 10 minutes', ms: 10 * MINUTE },
  '1h': { text: 'last hour', ms: 60 * MINUTE },
  all: { text: 'entire log' },
} as const;

const beginningOf = (given: string) =>
  Object.hasOwn(BEGINNINGS, given) ? BEGINNINGS[given as keyof typeof BEGINNINGS] : undefined;

/**
 * Returns the URL value for an option. A relative time such as `10m` becomes absolute, so that a
 * link shows the same lines later.
 */
export function beginningFor(chosen: string, nowMs: number): string {
  const beginning = beginningOf(chosen);
  return beginning !== undefined && 'ms' in beginning
    ? new Date(nowMs - beginning.ms).toISOString()
    : chosen;
}

/** Returns the log's start time, if the URL specifies one. */
export function sinceOf(given: string, nowMs: number): number | undefined {
  const beginning = beginningOf(given);
  if (beginning === undefined) return timeOf(given);
  return 'ms' in beginning ? nowMs - beginning.ms : undefined;
}

/** The query of `api/logs`. Requests no more lines than the browser keeps. */
export function logQuery(pods: readonly string[], given: string, nowMs: number): string {
  const since = sinceOf(given, nowMs);
  const isWhole = since !== undefined || given === 'all';
  return new URLSearchParams([
    ...pods.map((pod) => ['pod', pod] as [string, string]),
    ...(since === undefined ? [] : [['since', String(since)] as [string, string]]),
    ['tail', String(isWhole ? MAX_LINES : DEFAULT_LINES)],
  ]).toString();
}
