import type { UsagePeriod } from '../../../common/model/usageRows.ts';
import { type Call, type Options, UsageError } from '../command.ts';
import { durationMsIn } from '../journal/durationMsIn.ts';

const DAY_MS = 86_400_000;
const TIME = /^([12]\d{3}-\d\d-\d\d)(T\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d))?$/;
const DAYS_AGO = ['today', 'yesterday'];

export const iso = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z');

function parseTime(option: string, text: Options[string], nowMs: number): number | undefined {
  if (typeof text !== 'string') return undefined;
  const [daysAgo, agoMs] = [DAYS_AGO.indexOf(text), durationMsIn(text)];
  if (daysAgo >= 0) return (Math.floor(nowMs / DAY_MS) - daysAgo) * DAY_MS;
  if (!Number.isNaN(agoMs)) return nowMs - agoMs;
  const day = TIME.exec(text)?.[1];
  const ms = Date.parse(text);
  // `Date.parse` reads February 30 as a day in March.
  if (day !== undefined && !Number.isNaN(ms) && iso(Date.parse(day)).startsWith(day)) return ms;
  throw new UsageError(
    `--${option} is "${text}"; use a day such as 2026-01-31 or yesterday, a time such as 2026-01-31T08:00+01:00, or a duration before now such as 7d`,
  );
}

/** Reads `--from` and `--to`. The default is the current month in UTC, until now. */
export function periodOf({ options, now }: Pick<Call, 'options' | 'now'>): UsagePeriod {
  const toMs = parseTime('to', options['to'], now.getTime()) ?? now.getTime();
  const last = new Date(toMs - 1);
  const fromMs =
    parseTime('from', options['from'], now.getTime()) ??
    Date.UTC(last.getUTCFullYear(), last.getUTCMonth());
  if (fromMs < toMs) return { fromMs, toMs };
  throw new UsageError(
    `--from (${iso(fromMs)}) must be before --to (${iso(toMs)}), which is exclusive`,
  );
}
