import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { amountText } from '../../../words/amounts.ts';

interface CellProps {
  readonly row: FeedRows['roles'];
  readonly resource: string;
}

/** A role's limit or headroom. Names the ancestor if its limit causes the amount. */
export function Bound({
  row,
  resource,
  kind,
}: {
  readonly row: Pick<CellProps['row'], 'role' | 'bounds'>;
  readonly resource: string;
  readonly kind: 'limit' | 'headroom';
}) {
  const bound = row.bounds[resource]?.[kind];
  if (bound === undefined) return <span class="muted">no limit</span>;
  return (
    <>
      {amountText(resource, bound.amount)}
      {bound.role === row.role ? null : (
        <span class="muted" title={`All roles in ${bound.role} share its limit`}>
          {' '}
          in {bound.role}
        </span>
      )}
    </>
  );
}

/** The amount that a role holds beyond its entitlement, and the amount that agents lend to it. */
export function Borrowed({ row, resource }: CellProps) {
  const [beyond, lent] = [row.borrowed?.[resource], row.revocable[resource]];
  if (beyond === undefined && lent === undefined) return <span class="muted">–</span>;
  return (
    <>
      {beyond === undefined ? null : (
        <span title="Held beyond the fair share">{amountText(resource, beyond)}</span>
      )}
      {beyond === undefined || lent === undefined ? null : ' + '}
      {lent === undefined ? null : (
        <span title="Idle capacity that the role's revocable tasks hold">
          {amountText(resource, lent)} <span class="muted">revocable</span>
        </span>
      )}
    </>
  );
}
