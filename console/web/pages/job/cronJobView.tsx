import { useEffect, useState } from 'preact/hooks';
import type { CronJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { numberText } from '../../../words/numbers.ts';
import { inZone } from '../../../words/schedule.ts';
import { jobShown } from '../../../words/states.ts';
import { durationText } from '../../../words/times.ts';
import { cronJobActions } from '../../actions/cronJobActions.ts';
import { useRows } from '../../data/live.ts';
import { now } from '../../data/now.ts';
import { Block, Fact } from '../../parts/layout.tsx';
import { State } from '../../parts/mark.tsx';
import { RowLink } from '../../parts/rowLink.tsx';
import { Empty } from '../../parts/states.tsx';
import { suggestReload } from '../../parts/suggestReload.ts';
import { EditButton } from '../../parts/yaml/editButton.tsx';
import { hrefOf } from '../../route/route.ts';
import { JobFacts, JobHead, type JobViewProps } from './jobHead.tsx';
import { JobTabs } from './jobTabs.tsx';
import { RightSize } from './rightSize.tsx';
import { runsOf } from './runsOf.ts';
import { Warnings } from './warnings.tsx';

const STARTS = 5;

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

function Runs({ job, timeZone }: { readonly job: string; readonly timeZone: string }) {
  const jobs = useRows('jobs');
  const runs = jobs === undefined ? [] : runsOf(job, jobs.values());
  if (runs.length === 0)
    return <Empty title="No runs">Ended runs are deleted after spec.historyLimits.</Empty>;
  return (
    <table>
      <thead>
        <tr>
          <th scope="col">Run</th>
          <th scope="col">State</th>
          <th scope="col">Due</th>
        </tr>
      </thead>
      <tbody>
        {runs.map(({ row, name, dueMs }) => (
          <tr key={row.job}>
            <td>
              <RowLink mono href={hrefOf(`jobs/${row.job}`)}>
                {name}
              </RowLink>
            </td>
            <td>
              <State {...jobShown(row)} />
            </td>
            <td class="fill">
              {dueMs === undefined ? 'started manually' : inZone(dueMs, timeZone)}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function CronJobView({ job, object, row }: JobViewProps<CronJobObject>) {
  const { spec, status = {} } = object;
  return (
    <>
      <JobHead job={job} actions={cronJobActions(object, Date.now())}>
        <EditButton object={object} kind="CronJob" />
      </JobHead>
      <JobFacts row={row} role={spec.jobTemplate.spec.role}>
        <Fact name="Schedule">
          <span class="mono">{spec.schedule}</span>
        </Fact>
        <Fact name="Running">{numberText(status.activeCount ?? 0)}</Fact>
        <Fact name="Missed">{numberText(status.missed ?? 0)}</Fact>
      </JobFacts>
      <Warnings of={status.conditions} />
      <NextStarts spec={spec} />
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
