import { mainResources } from '../../../../common/model/poolShare.ts';
import type { PoolCell } from '../../../../common/schema/http/feed.ts';
import { amountText, resourceName } from '../../../words/amounts.ts';
import { percentText } from '../../../words/numbers.ts';
import { PartBar } from '../../parts/bar.tsx';
import { RowLink } from '../../parts/rowLink.tsx';
import { hrefOf } from '../../route/route.ts';
import { Bound } from '../roles/roleCells.tsx';

/** A role in a pool. */
export interface ShareRow extends PoolCell {
  readonly role: string;
}

const AMOUNTS = [
  { title: 'Allocated', field: 'allocated', class: 'right' },
  { title: 'Fair share', field: 'entitlement', class: 'right' },
  { title: 'Borrowed', field: 'borrowed', class: 'right at-900' },
  { title: 'Guaranteed', field: 'guaranteed', class: 'right at-600' },
] as const;

const Name = ({ row, by }: { readonly row: ShareRow; readonly by: 'Pool' | 'Role' }) =>
  by === 'Pool' ? (
    <RowLink href={hrefOf('pools', { pool: row.pool })}>{row.pool}</RowLink>
  ) : (
    <RowLink href={hrefOf(`roles/${row.role}`)}>{row.role}</RowLink>
  );

const Amounts = ({ row, resource }: { readonly row: ShareRow; readonly resource: string }) => (
  <>
    <td class="muted">{resourceName(resource)}</td>
    {AMOUNTS.map((column) => {
      const amount =
        row[column.field]?.[resource] ?? (column.field === 'allocated' ? 0 : undefined);
      return (
        <td key={column.title} class={column.class}>
          {amount === undefined ? <span class="muted">–</span> : amountText(resource, amount)}
        </td>
      );
    })}
    <td class="right at-600">
      <Bound kind="limit" row={row} resource={resource} />
    </td>
  </>
);

/** The pools of one role, or the roles in one pool. */
export const ShareTable = ({
  rows,
  by,
}: {
  readonly rows: readonly ShareRow[];
  readonly by: 'Pool' | 'Role';
}) => (
  <table>
    <thead>
      <tr>
        <th scope="col">{by}</th>
        <th scope="col">Resource</th>
        {AMOUNTS.map((column) => (
          <th key={column.title} scope="col" class={column.class}>
            {column.title}
          </th>
        ))}
        <th scope="col" class="right at-600">
          Limit in pool
        </th>
        <th scope="col" class="right at-600" title="Its largest share of any resource of the pool">
          Share
        </th>
        <td class="at-900" />
      </tr>
    </thead>
    <tbody>
      {rows.flatMap((row) =>
        mainResources({ ...row, limit: row.bounds }).map((resource, at) => (
          <tr key={`${row.pool} ${row.role} ${resource}`}>
            <td>{at === 0 && <Name row={row} by={by} />}</td>
            <Amounts row={row} resource={resource} />
            <td class="right at-600">{at === 0 && percentText(row.dominantSharePpm / 1e6)}</td>
            <td class="wide at-900">
              {at === 0 && <PartBar part={row.dominantSharePpm} of={1e6} />}
            </td>
          </tr>
        )),
      )}
    </tbody>
  </table>
);
