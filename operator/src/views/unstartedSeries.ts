import type { ClusterHealth } from './gatherHealth.ts';

/** The order puts the series that make `CronRunsMissed` fire first. */
const GAUGES = [
  { name: 'mezzo_missed_run_age_seconds', field: 'missedSeconds', order: 1 },
  { name: 'mezzo_overdue_run_seconds', field: 'overdueSeconds', order: -1 },
] as const;

/** Returns at most `limit` series of each gauge about the runs that have not started. */
export const unstartedSeries = (crons: ClusterHealth['missedRuns'], limit: number) =>
  GAUGES.flatMap(({ name, field, order }) =>
    crons
      .flatMap(({ namespace, cronJob, [field]: seconds }) =>
        seconds === undefined ? [] : { name, labels: { namespace, cron_job: cronJob }, seconds },
      )
      .toSorted((left, right) => order * (left.seconds - right.seconds))
      .slice(0, limit),
  );
