import type { ComponentChildren } from 'preact';
import { isOwnerKey } from '../../../../common/model/ownerKey.ts';
import { positionText } from '../../../../common/model/queuePosition.ts';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { usedOf } from '../../../resources.ts';
import { amountText, resourceName } from '../../../words/amounts.ts';
import { capital } from '../../../words/capital.ts';
import { jobName } from '../../../words/jobKey.ts';
import { numberText } from '../../../words/numbers.ts';
import { useRows } from '../../data/live.ts';
import { useOverview } from '../../data/overview.ts';
import { Bar, PartBar } from '../../parts/bar.tsx';
import { Block } from '../../parts/layout.tsx';
import { messageText } from '../../parts/text/messageText.tsx';
import { hrefOf } from '../../route/route.ts';
import { decideLimitSum } from './decideLimitSum.ts';
import { decideWhy, type Pending, type Why } from './decideWhy.ts';
import type { Needs } from './filterFor.ts';
import { largestJobs } from './largestJobs.ts';

const AgentRows = ({ rows, agents }: { readonly rows: Why['rows']; readonly agents: number }) => (
  <table class="why">
    <thead>
      <tr>
        <th scope="col">Reason</th>
        <th scope="col" class="right">
          Nodes
        </th>
        <th scope="col" class="part at-600">
          <span class="unseen">Share of all nodes</span>
        </th>
        <th scope="col">Nearest</th>
        <th scope="col">Shortfall</th>
      </tr>
    </thead>
    <tbody>
      {rows.map(({ text, agents: count, nearest, lacks, filter, fits }) => (
        <tr key={text}>
          <td>{text}</td>
          <td class="right">
            {filter === undefined ? (
              numberText(count)
            ) : (
              <a title="Show them" href={hrefOf('agents', { q: filter, view: 'table' })}>
                {numberText(count)}
              </a>
            )}
          </td>
          <td class="part at-600">
            <PartBar part={count} of={agents} kind={fits ? 'fits' : 'plain'} />
          </td>
          <td class="mono">
            {nearest === undefined ? null : <a href={hrefOf(`agents/${nearest}`)}>{nearest}</a>}
          </td>
          <td>{lacks}</td>
        </tr>
      ))}
    </tbody>
  </table>
);

/** Shows a role's limit and the jobs that consume the most of that limit. */
function RoleLimitUsage({
  limit,
  self,
  causes,
}: {
  readonly limit: NonNullable<Why['limit']>;
  readonly self: string;
  readonly causes: Pending['causes'];
}) {
  const role = useRows('roles')?.get(limit.role);
  const jobs = useRows('jobs');
  const { resource } = limit;
  const limitAmount = role?.limit[resource];
  if (role === undefined || jobs === undefined || limitAmount === undefined) return null;
  const { shown, others } = largestJobs(jobs.values(), limit.role, resource);
  const inJobs = shown.reduce((all, job) => all + (job.allocated[resource] ?? 0), others.amount);
  const sum = decideLimitSum({ causes, resource, inJobs, consumed: role.consumed[resource] ?? 0 });
  const row = (name: string, amount: number, job?: FeedRows['jobs']) => (
    <tr key={`${job?.job ?? name} ${job?.role}`}>
      <td>
        {job === undefined ? name : <a href={hrefOf(`jobs/${job.job}`)}>{name}</a>}
        {job?.job === self ? <span class="muted"> this job</span> : null}
      </td>
      <td class="right">{amountText(resource, amount)}</td>
      <td class="part">
        <PartBar part={Math.max(0, amount)} of={limitAmount} />
      </td>
    </tr>
  );
  return (
    <table class="why">
      {sum.note === undefined ? null : <caption class="note muted">{sum.note}</caption>}
      <thead>
        <tr>
          <th scope="col">
            Largest jobs in <a href={hrefOf(`roles/${limit.role}`)}>{limit.role}</a>
          </th>
          <th scope="col" class="right">
            {resourceName(resource)}
          </th>
          <th scope="col" class="part">
            of {amountText(resource, limitAmount)}
          </th>
        </tr>
      </thead>
      <tbody>
        {shown.map((job) => row(jobName(job.job), job.allocated[resource] ?? 0, job))}
        {others.jobs === 0 ? null : row(`${numberText(others.jobs)} others`, others.amount)}
        {sum.rows.map(({ text, amount }) => row(text, amount))}
        <tr>
          <td class="strong">All</td>
          <td class="right strong">{amountText(resource, sum.all)}</td>
          <td class="part">
            <Bar
              resource={resource}
              total={limitAmount}
              used={usedOf(role, resource)}
              unmeasured={role.unmeasured?.[resource]}
              allocated={sum.all}
            />
          </td>
        </tr>
      </tbody>
    </table>
  );
}

/** Explains why instances are pending. Hidden while none is pending. */
export function WhyBlock(props: {
  readonly pending: Pending | undefined;
  /** Absent for the tasks of a framework. */
  readonly job?: string;
  readonly children?: ComponentChildren;
  /** Requests of one instance. */
  readonly needs: Needs | undefined;
}) {
  const { pending, job, needs, children } = props;
  const agents = useOverview().data?.counts.agents ?? 0;
  if (pending === undefined || pending.instances === 0) return null;
  const held = (pending.heldBack ?? []).reduce((sum, entry) => sum + entry.agents, 0);
  const all = Math.max(agents, held);
  const noun = job === undefined ? 'task' : isOwnerKey(job) ? 'Pod' : 'instance';
  const why = decideWhy({ ...pending, noun }, all, needs);
  return (
    <Block title={messageText(why.title)}>
      {why.text === '' ? null : <p class="note">{messageText(why.text)}.</p>}
      {children}
      {pending.position === undefined ? null : (
        <p class="note">{capital(positionText(pending.position))}.</p>
      )}
      {why.limit === undefined ? (
        why.rows.length === 0 ? null : (
          <AgentRows rows={why.rows} agents={all} />
        )
      ) : (
        <RoleLimitUsage limit={why.limit} self={job ?? ''} causes={pending.causes} />
      )}
    </Block>
  );
}
