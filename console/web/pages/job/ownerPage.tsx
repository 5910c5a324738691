import { parseJobKey } from '../../../../common/model/keys.ts';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import type { PodSetObject } from '../../../../common/schema/mezzoKinds.ts';
import { capital } from '../../../words/capital.ts';
import { countText } from '../../../words/numbers.ts';
import { isRefused } from '../../../words/states.ts';
import { useObject } from '../../data/kube.ts';
import { useRows } from '../../data/live.ts';
import { useOwnTasks } from '../../data/ownTasks.ts';
import { HistoryChart } from '../../parts/chart/historyChart.tsx';
import { Block, Fact } from '../../parts/layout.tsx';
import { Empty, Loading } from '../../parts/states.tsx';
import { Tabs } from '../../parts/tabs.tsx';
import { JobFacts, JobHead } from './jobHead.tsx';
import { LogsLink, tasksPart } from './jobTasks.tsx';
import { pageOf } from './preemptionNotes.ts';
import { Preemptions } from './preemptions.tsx';
import { RightSize } from './rightSize.tsx';
import { Timeline } from './timeline.tsx';
import { Warnings } from './warnings.tsx';
import { WhyBlock } from './whyBlock.tsx';

type JobRow = FeedRows['jobs'];

/** Why the Pods of one PodSet wait, and their preemptions. */
function PodSetBlocks({ row, name }: { readonly row: JobRow; readonly name: string }) {
  const place = { kind: 'PodSet', namespace: parseJobKey(row.job).namespace, name } as const;
  const { data, error } = useObject<PodSetObject>(place, { version: row.version });
  // A user who may not read PodSets still gets the reason from the row.
  if (error !== undefined) return name === row.guests?.sets[0] ? <WhyOfRow row={row} /> : null;
  return (
    <>
      <WhyBlock
        pending={waitingIn(row) === 0 ? undefined : data?.status?.pending}
        job={row.job}
        needs={undefined}
      />
      <Preemptions status={data?.status ?? {}} />
    </>
  );
}

/** The number of gated Pods that are not refused. */
const waitingIn = ({ counts, guests }: JobRow): number =>
  (counts?.['pending'] ?? 0) - (guests?.fault?.gated ?? 0);

const WhyOfRow = ({ row }: { readonly row: JobRow }) =>
  row.why === undefined || isRefused(row) ? null : (
    <Block title={countText(waitingIn(row), 'Pod waits', 'Pods wait')}>
      <p class="note">{capital(row.why)}.</p>
    </Block>
  );

function Obstacles({ row }: { readonly row: JobRow }) {
  const { fault } = row.guests ?? {};
  const unscheduled = row.counts?.['unscheduled'] ?? 0;
  return (
    <>
      {fault === undefined ? null : (
        <Block
          title={
            fault.gated === 0
              ? 'A setting is ignored'
              : `${countText(fault.gated, 'Pod is', 'Pods are')} refused`
          }
        >
          <p class="note">{capital(fault.message)}.</p>
        </Block>
      )}
      {unscheduled === 0 ? null : (
        <Block title={`${countText(unscheduled, 'Pod waits', 'Pods wait')} for kube-scheduler`}>
          <p class="note">
            <code>kubectl describe pod</code> shows the reason.
          </p>
        </Block>
      )}
    </>
  );
}

const Size = ({ row }: { readonly row: JobRow }) => (
  <>
    {row.guests?.sizing === undefined ? (
      <Empty title="Not measured">
        Sizes are measured for running Deployments, StatefulSets, DaemonSets, ReplicaSets, Jobs and
        Spark executors, unless they are revocable.
      </Empty>
    ) : (
      <RightSize sizing={row.guests.sizing} />
    )}
    <HistoryChart of={`job:${row.job}`} />
  </>
);

function OwnerView({ row }: { readonly row: JobRow }) {
  const { job, guests } = row;
  const own = useOwnTasks('job', job);
  return (
    <>
      <JobFacts
        row={row}
        role={row.role}
        {...(!guests?.rollout && { wanted: row.counts?.['desired'] ?? 0 })}
      >
        {guests?.rollout && (
          <Fact name="Running">{countText(row.counts?.['running'] ?? 0, 'Pod')}, in a rollout</Fact>
        )}
        <Fact name="Mezzo">{guests?.isAdmitted ? 'manages its Pods' : 'only counts its Pods'}</Fact>
      </JobFacts>
      <Obstacles row={row} />
      <Warnings row={row} shown={[guests?.fault?.message]} />
      {guests?.sets.length === 0 ? <WhyOfRow row={row} /> : null}
      {guests?.sets.map((name) => (
        <PodSetBlocks key={name} row={row} name={name} />
      ))}
      <Tabs
        of={[
          tasksPart(job, own, undefined),
          { name: 'timeline', title: 'Timeline', show: () => <Timeline job={job} /> },
          { name: 'size', title: 'Right size', show: () => <Size row={row} /> },
        ]}
      >
        <LogsLink tasks={own.tasks} />
      </Tabs>
    </>
  );
}

/** The guests of one owner, such as a Deployment. Mezzo does not manage it, so it has no actions. */
export function OwnerPage({ job }: { readonly job: string }) {
  const rows = useRows('jobs');
  const row = rows?.get(pageOf(job, rows.values()) ?? job);
  return (
    <>
      <JobHead job={row?.job ?? job} actions={{ shown: [], more: [] }} />
      {rows === undefined ? (
        <Loading />
      ) : row === undefined ? (
        <Block title="It has no Pods that count in a role, or none that you may see">
          <Timeline job={job} />
        </Block>
      ) : (
        <OwnerView row={row} />
      )}
    </>
  );
}
