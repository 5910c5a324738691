import type { Capacity, Lending, Overview, RoleShare } from '../../../wire.ts';
import { amountText, resourceName } from '../../../words/amounts.ts';
import { countText, percentText } from '../../../words/numbers.ts';
import { clusterShareText, FAIR_SHARE_HINT } from '../../../words/shares.ts';
import { useOverview } from '../../data/overview.ts';
import { ActivityRows } from '../../parts/activityRows.tsx';
import { Bar, BarLegend } from '../../parts/bar.tsx';
import { Block, Fact, Facts } from '../../parts/layout.tsx';
import { RowLink } from '../../parts/rowLink.tsx';
import { Spark } from '../../parts/spark.tsx';
import { Answer, Empty } from '../../parts/states.tsx';
import { Waits } from '../../parts/waits.tsx';
import { hrefOf } from '../../route/route.ts';
import { Problems } from './problems.tsx';

const amount = (resource: string, value: number | null) =>
  value === null ? <span class="muted">not measured</span> : amountText(resource, value);

/** The figures of a resource, each with the least width of the page at which it is shown. */
const FIGURES = [
  ['total', 'Total', 600],
  ['requested', 'Requested', 600],
  ['outside', 'Outside roles', 900],
  ['used', 'Used by roles', 900],
  ['offered', 'Offered', 1100],
  ['unavailable', 'Unavailable', 600],
  ['idle', 'Idle', 600],
] as const;

const CapacityRow = ({ of }: { readonly of: Capacity }) => {
  const { resource, total, used, requested, idle, lastHour } = of;
  return (
    <tr>
      <th scope="row" class="strong">
        {resourceName(resource)}
      </th>
      {FIGURES.map(([name, , from]) => (
        <td key={name} class={`right at-${from}`}>
          {name === 'used' && used !== null && of.unmeasured !== undefined ? '≥ ' : ''}
          {amount(resource, of[name])}
        </td>
      ))}
      <td class="wide">
        <Bar {...of} used={used ?? undefined} />
        <span class="below-600 muted">
          {amount(resource, requested)} requested, {amount(resource, idle)} idle of{' '}
          {amount(resource, total)}
        </span>
      </td>
      <td class="hour at-1280">
        {lastHour === null ? (
          <span class="muted">not recorded</span>
        ) : (
          <Spark history={lastHour} most={total} />
        )}
      </td>
    </tr>
  );
};

const CapacityTable = ({ data }: { readonly data: Overview }) => (
  <Block title="Capacity">
    <table class="capacity">
      <thead class="at-600">
        <tr>
          <th scope="col">
            <span class="unseen">Resource</span>
          </th>
          {FIGURES.map(([name, title, from]) => (
            <th key={name} scope="col" class={`right at-${from}`}>
              {title}
            </th>
          ))}
          <th scope="col">
            <span class="unseen">Parts of the total</span>
          </th>
          <th scope="col" class="at-1280">
            Last hour
          </th>
        </tr>
      </thead>
      <tbody>
        {data.capacity.map((capacity) => (
          <CapacityRow key={capacity.resource} of={capacity} />
        ))}
      </tbody>
    </table>
    <BarLegend />
  </Block>
);

const cpus = (millis: number | null) =>
  millis === null ? amount('cpus', null) : countText(millis / 1000, 'CPU');

const LentCpu = ({ of: { lent, borrowed, used, unmeasured } }: { readonly of: Lending }) => (
  <Block title="Revocable CPU">
    <Facts>
      <Fact name="Nodes provide">{cpus(lent)}</Fact>
      <Fact name="Revocable tasks hold">{cpus(borrowed)}</Fact>
      <Fact name="These tasks use now">
        {used !== null && unmeasured > 0 ? '≥ ' : ''}
        {cpus(used)}
      </Fact>
    </Facts>
    <p class="note muted">
      Tasks of the tier <code>revocable</code> run on CPU that other tasks have requested but leave
      idle, and give it back when those tasks need it. In the table above, the CPU of revocable
      tasks counts as used, but not as requested.
      {borrowed > lent
        ? ' Revocable tasks hold more than the nodes provide now, so they may slow down.'
        : ''}
    </p>
  </Block>
);

/** Table row for a role. If the role has a limit, its bar is drawn relative to that limit. */
const RoleRow = ({ of }: { readonly of: RoleShare }) => (
  <tr>
    <td>
      <RowLink href={hrefOf(`roles/${of.role}`)}>{of.role}</RowLink>
    </td>
    <td class="right">{percentText(of.share)}</td>
    <td class="right muted at-600">{clusterShareText(of.due)}</td>
    <td class="muted">{resourceName(of.resource)}</td>
    <td class="wide">
      <Bar
        resource={of.resource}
        total={of.total}
        used={of.used ?? undefined}
        unmeasured={of.unmeasured}
        allocated={of.allocated}
        offered={of.offered}
        guaranteed={of.guaranteed}
        limit={of.limit ?? undefined}
      />
    </td>
    <td class="right">
      <Waits count={of.waits} />
    </td>
  </tr>
);

/** Table of the top-level roles. */
const Roles = ({ roles, moreRoles }: Overview) => (
  <Block title="Roles by share">
    <table>
      <thead>
        <tr>
          <th scope="col">Role</th>
          <th scope="col" class="right">
            Share
          </th>
          <th scope="col" class="right at-600" title={FAIR_SHARE_HINT}>
            Fair share
          </th>
          <th scope="col" colSpan={2}>
            Dominant resource
          </th>
          <th scope="col" class="right">
            Pending
          </th>
        </tr>
      </thead>
      <tbody>
        {roles.map((share) => (
          <RoleRow key={share.role} of={share} />
        ))}
      </tbody>
    </table>
    {moreRoles > 0 && (
      <a class="link" href={hrefOf('roles')}>
        {countText(moreRoles, 'more role')}
      </a>
    )}
  </Block>
);

const Events = ({
  events,
  state,
  hasJournal,
}: Pick<Overview, 'events' | 'state' | 'hasJournal'>) => (
  <Block title="Recent activity">
    {events === null ? (
      state.operator === 'away' ? (
        <Empty title="The journal is not available without the operator" />
      ) : hasJournal ? (
        <Empty title="The journal does not answer" />
      ) : (
        <Empty title="There is no journal, or it does not answer">
          With the chart value <code>journal.store.enabled</code> the operator records events beyond
          the life of Pods.
        </Empty>
      )
    ) : events.length === 0 ? (
      <Empty title="No recent activity except task state changes and routine runs" />
    ) : (
      <ActivityRows entries={events} />
    )}
  </Block>
);

const FirstSteps = () => (
  <section class="first-steps">
    <h1>There are no nodes yet</h1>
    <p class="muted">
      A node appears here once Mezzo's node agent runs on it. Check that, then apply a first job:
    </p>
    <pre>{'kubectl get magent\nkubectl apply -f examples/jobs/checkout.yaml'}</pre>
  </section>
);

const isNew = ({ counts, problems }: Overview): boolean =>
  counts.agents === 0 && problems.length === 0;

/**
 * The overview page. Its heading is the problem count, or the page name until the data have loaded.
 */
export function OverviewPage() {
  const overview = useOverview();
  return (
    <>
      {overview.data === undefined ? <h1 class="unseen">Overview</h1> : null}
      <Answer of={overview} what="Loading the overview">
        {(data) =>
          isNew(data) ? (
            <FirstSteps />
          ) : (
            <>
              <Problems data={data} />
              {data.capacity.length === 0 ? null : <CapacityTable data={data} />}
              {data.lending === null ? null : <LentCpu of={data.lending} />}
              <div class="columns">
                {data.roles.length === 0 ? null : <Roles {...data} />}
                <Events {...data} />
              </div>
              {data.isWhole ? null : (
                <p class="muted">
                  You see only what you may list with kubectl. Each page names the missing
                  permission.
                </p>
              )}
            </>
          )
        }
      </Answer>
    </>
  );
}
