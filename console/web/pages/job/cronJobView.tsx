import { useEffect, useState } from 'preact/hooks';
import { triggerText } from '../../../../common/model/cronTrigger.ts';
import { jobWarnings } from '../../../../common/model/jobWarnings.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { reportedRoleOf } from '../../../../common/model/reportedRole.ts';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import type { CronJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { capital } from '../../../words/capital.ts';
import { numberText } from '../../../words/numbers.ts';
import { inZone } from '../../../words/schedule.ts';
import { jobShown } from '../../../words/states.ts';
import { durationText } from '../../../words/times.ts';
import { cronJobActions } from '../../actions/cronJobActions.ts';
import { useRows } from '../../data/live.ts';
import { now } from '../../data/now.ts';
import { Block, Fact } from '../../parts/layout.tsx';
import { State } from '../../parts/mark.tsx';
import { ProgramFacts } from '../../parts/programFacts.tsx';
import { programOfJob } from '../../parts/programOf.ts';
import { RowLink } from '../../parts/rowLink.tsx';
import { Empty } from '../../parts/states.tsx';
import { suggestReload } from '../../parts/suggestReload.ts';
import { TableHead } from '../../parts/tableHead.tsx';
import { messageText } from '../../parts/text/messageText.tsx';
import { Clock } from '../../parts/time.tsx';
import { WarningList } from '../../parts/warningList.tsx';
import { EditButton } from '../../parts/yaml/editButton.tsx';
import { hrefOf } from '../../route/route.ts';
import { Dependencies } from './graph/dependencies.tsx';
import { JobFacts, JobHead, type JobViewProps } from './jobHead.tsx';
import { JobTabs } from './jobTabs.tsx';
import { WhatIf } from './lazyWhatIf.ts';
import { RightSize } from './rightSize.tsx';
import { runsOf } from './runsOf.ts';

const STARTS = 5;
const MAX_RUNS = 300;

function NextStarts({ spec }: Pick<CronJobObject, 'spec'>) {
  const { schedule, timeZone = 'Etc/UTC', suspend } = spec;
  const nowMs = now.value;
  const [loaded, setLoaded] = useState<typeof import('../../../words/nextStarts.ts')>();
  // Load this module on demand, because cron-parser would make every page's first load a third
  // larger.
  useEffect(() => {
    import('../../../words/nextStarts.ts').then(setLoaded).catch(suggestReload);
  }, []);
  if (suspend === true)
    return (
      <Empty title="Suspended">Nothing starts until it is resumed; running runs continue.</Empty>
    );
  if (schedule === undefined) return null;
  const starts = loaded?.nextStarts(schedule, timeZone, nowMs, STARTS) ?? [];
  return (
    <Block title={`Next starts, in ${timeZone}`}>
      <ol class="starts">
        {starts.map((at) => (
          <li key={at}>
            <span class="mono">{inZone(at, timeZone)}</span>
            <span class="muted">in {durationText(at - nowMs)}</span>
          </li>
        ))}
      </ol>
    </Block>
  );
}

function dueText({ job, run }: FeedRows['jobs'], timeZone: string): string {
  if (run === undefined) return '';
  const { round } = run;
  if (round.kind === 'scheduled') return inZone(round.atMs, timeZone);
  return round.run === parseJobKey(job).name ? 'started manually' : `follows ${round.run}`;
}

function Runs({ job, timeZone }: { readonly job: string; readonly timeZone: string }) {
  const jobs = useRows('jobs');
  const runs = jobs === undefined ? [] : runsOf(job, jobs.values());
  if (runs.length === 0)
    return <Empty title="No runs">Ended runs are deleted after spec.historyLimits.</Empty>;
  return (
    <table>
      {runs.length > MAX_RUNS ? (
        <caption class="muted">
          The newest {MAX_RUNS} of {numberText(runs.length)} runs
        </caption>
      ) : null}
      <TableHead of={{ Run: '', State: '', Created: '', 'Scheduled for': 'at-600' }} />
      <tbody>
        {runs.slice(0, MAX_RUNS).map((row) => (
          <tr key={row.job}>
            <td>
              <RowLink mono href={hrefOf(`jobs/${row.job}`)}>
                {parseJobKey(row.job).name}
              </RowLink>
            </td>
            <td>
              <State {...jobShown(row)} />
            </td>
            <td>{row.run === undefined ? null : <Clock at={row.run.created} />}</td>
            <td class="fill at-600">{dueText(row, timeZone)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function CronJobView({ job, object, row }: JobViewProps<CronJobObject>) {
  const { spec, status = {} } = object;
  const notReady = (status.conditions ?? []).filter(
    (condition) => condition.type === 'Ready' && condition.status === 'False',
  );
  return (
    <>
      <JobHead job={job} actions={cronJobActions(object)}>
        <EditButton object={object} kind="CronJob" WhatIf={WhatIf} />
      </JobHead>
      <JobFacts row={row} role={reportedRoleOf(object)}>
        {spec.schedule === undefined ? (
          <Fact name="Starts">{triggerText(spec)}</Fact>
        ) : (
          <Fact name="Schedule">
            <span class="mono">{spec.schedule}</span>
          </Fact>
        )}
        <Fact name="Active runs">{numberText(status.activeCount ?? 0)}</Fact>
        {spec.onDemand === true ? null : (
          <Fact name="Missed">
            {numberText((spec.schedule === undefined ? status.skipped : status.missed) ?? 0)}
          </Fact>
        )}
      </JobFacts>
      <ProgramFacts {...programOfJob(spec.jobTemplate.spec)} />
      <WarningList warnings={[...notReady, ...jobWarnings(status.conditions)]} />
      {row?.why ? <p class="note">{messageText(capital(row.why))}</p> : null}
      <Dependencies job={job} />
      {row?.stalled === undefined ? <NextStarts spec={spec} /> : null}
      <JobTabs
        job={job}
        object={object}
        status={{}}
        first={{
          name: 'runs',
          title: 'Runs',
          show: () => <Runs job={job} timeZone={spec.timeZone ?? 'Etc/UTC'} />,
        }}
        more={[
          { name: 'size', title: 'Right size', show: () => <RightSize sizing={status.sizing} /> },
        ]}
      />
    </>
  );
}
