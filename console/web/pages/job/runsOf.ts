import { parseJobKey } from '../../../../common/model/keys.ts';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';

export interface Run {
  readonly row: FeedRows['jobs'];
  readonly name: string;
  /** Scheduled start time; undefined for a manual run. */
  readonly dueMs: number | undefined;
}

const MINUTE = 60_000;
/**
 * Smallest name suffix of a manual run. The name of a scheduled run ends in minutes since 1970, and
 * the name of a manual run ends in seconds since 1970.
 */
const SECONDS_FROM = 1e9;

/**
 * Returns the runs of a CronJob, newest first. A run's name is the CronJob's name followed by the
 * due time.
 */
export function runsOf(cronJob: string, jobs: Iterable<FeedRows['jobs']>): readonly Run[] {
  const { namespace, name } = parseJobKey(cronJob);
  const prefix = `AdhocJob/${namespace}/${name}-`;
  const runs = [...jobs].flatMap((row) => {
    const digits = row.job.startsWith(prefix) ? row.job.slice(prefix.length) : '';
    if (!/^\d{7,10}$/.test(digits)) return [];
    const stamp = Number(digits);
    const isByHand = stamp >= SECONDS_FROM;
    return [
      {
        row,
        name: `${name}-${digits}`,
        dueMs: isByHand ? undefined : stamp * MINUTE,
        at: isByHand ? stamp * 1_000 : stamp * MINUTE,
      },
    ];
  });
  return runs
    .toSorted((left, right) => right.at - left.at)
    .map(({ row, name: run, dueMs }) => ({ row, name: run, dueMs }));
}
