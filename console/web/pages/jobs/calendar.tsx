import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { jobName } from '../../../words/jobKey.ts';
import { countText } from '../../../words/numbers.ts';
import { jobShown } from '../../../words/states.ts';
import { durationText } from '../../../words/times.ts';
import { now } from '../../data/now.ts';
import { zonedText } from '../../data/timeZone.ts';
import { State } from '../../parts/mark.tsx';
import { RowLink } from '../../parts/rowLink.tsx';
import { Empty } from '../../parts/states.tsx';
import { Clock } from '../../parts/time.tsx';
import { hrefOf } from '../../route/route.ts';
import { decideCalendar } from './decideCalendar.ts';

type JobRow = FeedRows['jobs'];

const Start = ({ job }: { readonly job: JobRow }) => (
  <tr>
    <td class="mono">{job.next === undefined ? '' : <Clock at={job.next} short />}</td>
    <td>
      <RowLink href={hrefOf(`jobs/${job.job}`)}>{jobName(job.job)}</RowLink>
    </td>
    <td class="muted at-600">
      {job.next === undefined ? '' : `in ${durationText(job.next - now.value)}`}
    </td>
    <td class="fill">
      <State {...jobShown(job)} />
    </td>
  </tr>
);

/** Shows the next start of each cron job, grouped by hour. */
export function Calendar({ jobs }: { readonly jobs: readonly JobRow[] }) {
  const { hours, suspended } = decideCalendar(jobs);
  if (hours.length === 0 && suspended.length === 0)
    return (
      <Empty title="No job has a schedule, or none that you may see">
        <code>kubectl apply -f examples/jobs/nightly.yaml</code> creates a first CronJob.
      </Empty>
    );
  return (
    <table class="calendar">
      {hours.map(({ startMs, jobs: due }) => (
        <tbody key={startMs}>
          <tr>
            <th scope="rowgroup" colSpan={4}>
              {zonedText(startMs, now.value, false)} · {countText(due.length, 'start')}
            </th>
          </tr>
          {due.map((job) => (
            <Start key={job.job} job={job} />
          ))}
        </tbody>
      ))}
      {suspended.length === 0 ? null : (
        <tbody>
          <tr>
            <th scope="rowgroup" colSpan={4}>
              Suspended
            </th>
          </tr>
          {suspended.map((job) => (
            <Start key={job.job} job={{ ...job, next: undefined }} />
          ))}
        </tbody>
      )}
    </table>
  );
}
