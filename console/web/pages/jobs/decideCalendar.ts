import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { isCronJob } from '../../../words/jobKey.ts';

type JobRow = FeedRows['jobs'];

const HOUR = 3_600_000;

export interface CalendarHour {
  readonly startMs: number;
  readonly jobs: readonly JobRow[];
}

export const isInCalendar = ({ job, trigger = 'schedule', next, paused }: JobRow): boolean =>
  isCronJob(job) && trigger === 'schedule' && (paused || next !== undefined);

/**
 * Groups scheduled jobs by the hour of their next start, earliest first, and lists suspended ones
 * separately.
 */
export function decideCalendar(jobs: Iterable<JobRow>): {
  readonly hours: readonly CalendarHour[];
  readonly suspended: readonly JobRow[];
} {
  const crons = [...jobs].filter(isInCalendar);
  const due = crons
    .filter(({ paused }) => !paused)
    .toSorted(
      (left, right) => (left.next ?? 0) - (right.next ?? 0) || (left.job < right.job ? -1 : 1),
    );
  const byHour = Map.groupBy(due, ({ next = 0 }) => Math.floor(next / HOUR) * HOUR);
  return {
    hours: [...byHour].map(([startMs, of]) => ({ startMs, jobs: of })),
    suspended: crons.filter(({ paused }) => paused),
  };
}
