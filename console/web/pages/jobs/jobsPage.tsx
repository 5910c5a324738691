import { parseJobKey } from '../../../../common/model/keys.ts';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { measuredOf, usedOf, withLent } from '../../../resources.ts';
import { amountText } from '../../../words/amounts.ts';
import { isCronJob, jobName } from '../../../words/jobKey.ts';
import { countText, numberText } from '../../../words/numbers.ts';
import { jobRank, jobReason, jobShown } from '../../../words/states.ts';
import { useFiltered } from '../../data/filtered.ts';
import { tableRevision } from '../../data/live.ts';
import { Bar } from '../../parts/bar.tsx';
import { barAmounts } from '../../parts/decideBar.ts';
import { Chip, FilterBar } from '../../parts/filterBar.tsx';
import { GangTag } from '../../parts/gangTag.tsx';
import { type Column, Grid } from '../../parts/grid/grid.tsx';
import { Head } from '../../parts/layout.tsx';
import { LoadingRows } from '../../parts/loadingRows.tsx';
import { State } from '../../parts/mark.tsx';
import { Partly } from '../../parts/partly.tsx';
import { RowLink } from '../../parts/rowLink.tsx';
import { Empty } from '../../parts/states.tsx';
import { messageText } from '../../parts/text/messageText.tsx';
import { inQuery } from '../../route/navigation.ts';
import { hrefOf } from '../../route/route.ts';
import { Calendar } from './calendar.tsx';
import { isInCalendar } from './decideCalendar.ts';
import { JobsButtons } from './jobsButtons.tsx';

type JobRow = FeedRows['jobs'];

const count = ({ counts }: JobRow, state: string): number => counts?.[state] ?? 0;
const held = ({ allocated, revocable }: JobRow, resource: string): number =>
  (allocated[resource] ?? 0) + (revocable[resource] ?? 0);

const COLUMNS: readonly Column<JobRow>[] = [
  {
    name: 'job',
    title: 'Job',
    sort: ({ job }) => jobName(job),
    cell: (job) => (
      <>
        <RowLink href={hrefOf(`jobs/${job.job}`)}>{jobName(job.job)}</RowLink>
        <GangTag gang={job.gang} />
        <span class="muted reason" title={jobReason(job)}>
          {' '}
          {messageText(jobReason(job))}
        </span>
      </>
    ),
  },
  {
    name: 'state',
    title: 'State',
    width: 170,
    narrow: 140,
    sort: jobRank,
    cell: (job) => <State {...jobShown(job)} />,
  },
  {
    name: 'running',
    title: 'Running',
    width: 100,
    right: true,
    from: 600,
    down: true,
    sort: (job) => count(job, 'running'),
    cell: (job) =>
      isCronJob(job.job) ? (
        numberText(count(job, 'running'))
      ) : job.result !== undefined && count(job, 'running') === 0 ? (
        '–'
      ) : (
        <>
          {numberText(count(job, 'running'))}
          {job.guests?.rollout ? null : (
            <span class="muted"> of {numberText(count(job, 'desired'))}</span>
          )}
        </>
      ),
  },
  {
    name: 'kind',
    title: 'Kind',
    width: 100,
    from: 1100,
    sort: ({ job }) => parseJobKey(job).kind,
    cell: ({ job }) => (
      <span class="muted" title={parseJobKey(job).kind}>
        {parseJobKey(job).kind}
      </span>
    ),
  },
  {
    name: 'role',
    title: 'Role',
    width: 140,
    from: 900,
    sort: ({ role }) => role,
    cell: ({ role, guests }) =>
      guests?.roles === undefined ? (
        <a href={hrefOf(`roles/${role}`)}>{role}</a>
      ) : (
        countText(guests.roles.length, 'role')
      ),
  },
  {
    name: 'cpus',
    title: 'CPU',
    width: 80,
    right: true,
    from: 900,
    down: true,
    sort: (job) => held(job, 'cpus'),
    cell: (job) => amountText('cpus', held(job, 'cpus')),
  },
  {
    name: 'use',
    title: 'Usage',
    width: 120,
    from: 1280,
    open: true,
    down: true,
    sort: (job) => {
      const used = usedOf(job, 'cpus');
      return used === undefined ? undefined : used / Math.max(1, measuredOf(withLent(job), 'cpus'));
    },
    cell: (job) => {
      const cpus = held(job, 'cpus');
      return cpus === 0 ? null : (
        <Bar resource="cpus" total={cpus} {...barAmounts(withLent(job), 'cpus')} />
      );
    },
  },
  {
    name: 'mem',
    title: 'Memory',
    width: 90,
    right: true,
    from: 1100,
    down: true,
    sort: (job) => held(job, 'mem'),
    cell: (job) => amountText('mem', held(job, 'mem')),
  },
];

const NoJobs = ({ hasFilter }: { readonly hasFilter: boolean }) =>
  hasFilter ? (
    <Empty title="No job matches the filter">
      <a class="link" href={hrefOf('jobs')}>
        Show all
      </a>
    </Empty>
  ) : (
    <Empty title="There are no jobs yet, or none that you may see">
      Apply one: <code>kubectl apply -f examples/jobs/checkout.yaml</code>
    </Empty>
  );

export function JobsPage() {
  const { rows, all, faults } = useFiltered('jobs');
  const view = inQuery('view', 'list');
  const isFiltered = rows !== undefined && rows.length !== all;
  return (
    <>
      <Head
        title="Jobs"
        about={
          rows === undefined
            ? undefined
            : isFiltered
              ? `${numberText(rows.length)} of ${numberText(all)}`
              : countText(all, 'job')
        }
      >
        <JobsButtons
          fault={faults[0]}
          rows={rows?.filter((job) => view !== 'calendar' || isInCalendar(job)) ?? []}
        />
      </Head>
      <FilterBar example="role:eng state:pending label:team=shop" faults={faults}>
        <nav class="chips" aria-label="View">
          <Chip name="view" value="list" usual="list">
            List
          </Chip>
          <Chip name="view" value="calendar" usual="list">
            Next starts
          </Chip>
        </nav>
      </FilterBar>
      <Partly table="jobs" />
      {rows === undefined ? (
        <LoadingRows what="Loading jobs" />
      ) : view === 'calendar' ? (
        <Calendar jobs={rows} />
      ) : rows.length === 0 ? (
        <NoJobs hasFilter={inQuery('q') !== ''} />
      ) : (
        <Grid
          label="Jobs"
          rows={rows}
          revision={tableRevision('jobs')}
          keyOf={({ job }) => job}
          columns={COLUMNS}
          usual={{ value: jobRank }}
        />
      )}
    </>
  );
}
