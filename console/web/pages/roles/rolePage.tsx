import { dominantShare } from '../../../../common/model/dominantShare.ts';
import { problemOf } from '../../../../common/model/problems/problemOf.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import { isShareWarning } from '../../../../common/model/sharing.ts';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import type {
  QuotaObject,
  ReservationObject,
  RoleObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { isPartlyMeasured, usedOf } from '../../../resources.ts';
import { byRole, waitsByRole } from '../../../roleShares.ts';
import {
  amountText,
  orderedResources,
  resourceName,
  resourcesText,
} from '../../../words/amounts.ts';
import { jobName } from '../../../words/jobKey.ts';
import { numberText, percentText } from '../../../words/numbers.ts';
import { clusterShareText } from '../../../words/shares.ts';
import { jobShown } from '../../../words/states.ts';
import { ActionButton } from '../../actions/actionButton.tsx';
import { limitAction, weightAction } from '../../actions/roleActions.ts';
import { withManagerWarning } from '../../actions/withManagerWarning.ts';
import { useClusterTotal } from '../../data/clusterTotal.ts';
import { keptOnEach } from '../../data/keptOnEach.ts';
import { useObjects } from '../../data/kube.ts';
import { useRows } from '../../data/live.ts';
import { Bar, BarLegend, PartBar } from '../../parts/bar.tsx';
import { HistoryChart } from '../../parts/chart/historyChart.tsx';
import { barAmounts } from '../../parts/decideBar.ts';
import { GangTag } from '../../parts/gangTag.tsx';
import { Block, Fact, Facts, Head } from '../../parts/layout.tsx';
import { LoadingRows } from '../../parts/loadingRows.tsx';
import { State } from '../../parts/mark.tsx';
import { OwnerKind } from '../../parts/ownerKind.tsx';
import { RowLink } from '../../parts/rowLink.tsx';
import { Empty, Loading } from '../../parts/states.tsx';
import { TableHead } from '../../parts/tableHead.tsx';
import { WarningList } from '../../parts/warningList.tsx';
import { EditButton } from '../../parts/yaml/editButton.tsx';
import { hrefOf, type PageProps } from '../../route/route.ts';
import { ShareTable } from '../pools/shareTable.tsx';
import { Preemptions } from './preemptions.tsx';
import { Borrowed, Bound } from './roleCells.tsx';
import { UsageHistory } from './usageHistory.tsx';

type RoleRow = FeedRows['roles'];

/** The limits in effect, including inherited ones. */
const limitsOf = ({ bounds }: RoleRow) =>
  Object.fromEntries(Object.entries(bounds).map(([name, { limit }]) => [name, limit.amount]));

const AMOUNT_COLUMNS = {
  '': '',
  Used: 'right at-900',
  Allocated: 'right',
  'Fair share': 'right at-600',
  Borrowed: 'right at-600',
  Reserved: 'right at-900',
  Guaranteed: 'right at-600',
  Limit: 'right at-600',
  Headroom: 'right at-900',
  'Share of limit or cluster': '',
};

/**
 * Shows the role's amount of each resource, relative to its limit. A resource without a limit is
 * shown relative to the whole cluster.
 */
const Amounts = ({
  row,
  total,
}: {
  readonly row: RoleRow;
  readonly total: Readonly<Record<string, number>>;
}) => (
  <Block title="Resources">
    <table>
      <TableHead of={AMOUNT_COLUMNS} />
      <tbody>
        {orderedResources(
          row.allocated,
          row.revocable,
          row.guaranteed,
          limitsOf(row),
          row.entitlement,
        ).map((name) => {
          const text = (amount: number | undefined, none: string) =>
            amount === undefined ? <span class="muted">{none}</span> : amountText(name, amount);
          return (
            <tr key={name}>
              <td class="strong">{resourceName(name)}</td>
              <td class="right at-900">
                {isPartlyMeasured(row, name) ? '≥ ' : ''}
                {text(usedOf(row, name), 'not measured')}
              </td>
              <td class="right">{text(row.allocated[name] ?? 0, '')}</td>
              <td class="right at-600">{text(row.entitlement?.[name], '–')}</td>
              <td class="right at-600">
                <Borrowed row={row} resource={name} />
              </td>
              <td class="right at-900">{text(row.reserved[name], '–')}</td>
              <td class="right at-600">{text(row.guaranteed[name], '–')}</td>
              <td class="right at-600">
                <Bound kind="limit" row={row} resource={name} />
              </td>
              <td class="right at-900">
                <Bound kind="headroom" row={row} resource={name} />
              </td>
              <td class="wide">
                <Bar
                  resource={name}
                  total={limitsOf(row)[name] ?? total[name] ?? 0}
                  {...barAmounts(row, name)}
                />
              </td>
            </tr>
          );
        })}
      </tbody>
    </table>
    <BarLegend marks />
  </Block>
);

function Jobs({
  role,
  total,
}: {
  readonly role: string;
  readonly total: Readonly<Record<string, number>>;
}) {
  const jobs = useRows('jobs');
  if (jobs === undefined) return <Loading />;
  const own = [...jobs.values()]
    .flatMap(byRole)
    .filter((job) => isWithin(job.role, role))
    .map((job) => ({ job, share: dominantShare(job.allocated, total).share }))
    .toSorted((left, right) => right.share - left.share || (left.job.job < right.job.job ? -1 : 1));
  const most = own[0]?.share ?? 0;
  if (own.length === 0)
    return <Empty title="No job uses this role">Set spec.role of a job to {role}.</Empty>;
  return (
    <Block title="Jobs by share">
      <table>
        <tbody>
          {own.slice(0, 30).map(({ job, share }) => (
            <tr key={`${job.job} ${job.role}`}>
              <td>
                <RowLink href={hrefOf(`jobs/${job.job}`)}>{jobName(job.job)}</RowLink>
                <OwnerKind job={job.job} />
                <GangTag gang={job.gang} />
              </td>
              <td>
                <State {...jobShown(job)} />
              </td>
              <td class="muted at-900">{job.role === role ? '' : job.role}</td>
              <td class="right">{Object.keys(total).length === 0 ? '' : percentText(share)}</td>
              <td class="wide at-600">
                <PartBar part={share} of={most} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {own.length <= 30 ? null : (
        <a class="link" href={hrefOf('jobs', { q: `role:${role}`, sort: '-cpus' })}>
          All {numberText(own.length)}
        </a>
      )}
    </Block>
  );
}

const Pools = ({ row: { role, pools } }: { readonly row: RoleRow }) =>
  pools?.length ? (
    <Block title="Pools">
      <ShareTable rows={pools.map((cell) => ({ ...cell, role }))} by="Pool" />
    </Block>
  ) : null;

const Tiers = ({ quota }: { readonly quota: QuotaObject | undefined }) => {
  const tiers = quota?.status?.tiers ?? [];
  return tiers.length === 0 ? null : (
    <Block title="Limits by tier">
      <table>
        <tbody>
          {tiers.map(({ tier, consumed, headroom }) => (
            <tr key={tier}>
              <td class="strong">{tier}</td>
              <td>{resourcesText(parseResources(consumed))} held</td>
              <td class="fill">{resourcesText(parseResources(headroom))} left</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Block>
  );
};

const Reservations = ({ of }: { readonly of: readonly ReservationObject[] }) =>
  of.length === 0 ? null : (
    <Block title="Reservations">
      <table>
        <tbody>
          {of.map((reservation) => (
            <tr key={reservation.metadata.name}>
              <td class="strong">{reservation.metadata.name}</td>
              <td>{resourcesText(keptOnEach(reservation))} on each node</td>
              <td class="right">
                {numberText(reservation.status?.boundCount ?? 0)} of{' '}
                {numberText(reservation.status?.wanted ?? 1)} nodes
              </td>
              <td class="fill muted">
                {resourcesText(parseResources(reservation.status?.allocated))} of it in use
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </Block>
  );

const isWarning = (condition: Parameters<typeof problemOf>[1]): boolean =>
  isShareWarning(condition) || problemOf('Quota', condition) !== undefined;

const Warnings = ({ of }: { readonly of: readonly (RoleObject | QuotaObject | undefined)[] }) => (
  <WarningList
    warnings={of.flatMap((object) => object?.status?.conditions ?? []).filter(isWarning)}
  />
);

const Parents = ({ role }: { readonly role: string }) => (
  <>
    <a href={hrefOf('roles')}>Roles</a>
    {role
      .split('/')
      .slice(0, -1)
      .map((name, index, names) => (
        <>
          {' / '}
          <a href={hrefOf(`roles/${names.slice(0, index + 1).join('/')}`)}>{name}</a>
        </>
      ))}
  </>
);

export function RolePage({ params }: PageProps) {
  const { role = '' } = params;
  const rows = useRows('roles');
  const jobs = useRows('jobs');
  const total = useClusterTotal();
  const row = rows?.get(role);
  const selector = `spec.role=${role}`;
  // Reload immediately when the row's weight or quota changes. Other changes are picked up by
  // polling.
  const when = {
    version: JSON.stringify([row?.weight, row?.limit, row?.overCommitted]),
    everyMs: 30_000,
  };
  const objects = useObjects<RoleObject>(
    { kind: 'Role' },
    { ...when, selector: `spec.path=${role}` },
  );
  const quotas = useObjects<QuotaObject>({ kind: 'Quota' }, { ...when, selector });
  const reservations = useObjects<ReservationObject>(
    { kind: 'Reservation' },
    { ...when, selector },
  );
  if (rows === undefined)
    return (
      <>
        <Head title={role} place={<Parents role={role} />} />
        <LoadingRows what="Loading the role" />
      </>
    );
  if (row === undefined)
    return (
      <Empty isPage title={`There is no role ${role}, or you may not see it`}>
        <a class="link" href={hrefOf('roles')}>
          All roles
        </a>
      </Empty>
    );
  const object = objects.data?.items[0];
  const quota = quotas.data?.items[0];
  const roles = [...rows.values()];
  const limit = limitAction({ row, quota, roles, total });
  const waits = waitsByRole(jobs?.values() ?? []).get(role) ?? 0;
  return (
    <>
      <Head title={role} place={<Parents role={role} />}>
        {object === undefined ? null : (
          <ActionButton action={withManagerWarning(object, weightAction(object, roles))} />
        )}
        {quotas.data === undefined ? null : (
          <ActionButton action={quota ? withManagerWarning(quota, limit) : limit} />
        )}
        {quota === undefined ? null : <EditButton object={quota} kind="Quota" title="Edit quota" />}
      </Head>
      <Facts>
        <Fact name="Share">{clusterShareText(row.shares?.held)}</Fact>
        <Fact name="Fair share">{clusterShareText(row.shares?.entitled)}</Fact>
        {row.shares && <Fact name="Dominant resource">{resourceName(row.shares.resource)}</Fact>}
        <Fact name="Weight">{numberText(row.weight)}</Fact>
        <Fact name="Tasks">
          <a href={hrefOf('tasks', { q: `role:${role}` })}>{numberText(row.tasks)}</a>
        </Fact>
        <Fact name="Pending">{numberText(waits)}</Fact>
      </Facts>
      <Warnings of={[object, quota]} />
      <Amounts row={row} total={total} />
      <Pools row={row} />
      {row.factor === undefined ? null : <UsageHistory role={role} />}
      <Tiers quota={quota} />
      <HistoryChart of={`role:${role}`} limit={limitsOf(row)} />
      <Jobs role={role} total={total} />
      <Preemptions role={role} />
      <Reservations of={reservations.data?.items ?? []} />
    </>
  );
}
