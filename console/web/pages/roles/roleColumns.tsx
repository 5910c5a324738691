import type { ComponentChildren } from 'preact';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { isPartlyMeasured, usedOf } from '../../../resources.ts';
import { amountText } from '../../../words/amounts.ts';
import { numberText } from '../../../words/numbers.ts';
import { Bar } from '../../parts/bar.tsx';
import { barAmounts } from '../../parts/decideBar.ts';
import { Borrowed, Bound } from './roleCells.tsx';
import type { RoleNode } from './roleTree.ts';

type RoleRow = FeedRows['roles'];

interface RoleColumn {
  readonly title: string;
  readonly class: string;
  readonly cell: (node: RoleNode, resource: string) => ComponentChildren;
}

const amount = (
  title: string,
  from: 0 | 600 | 900 | 1200,
  of: (role: RoleRow, resource: string) => number | undefined,
  none: string,
): RoleColumn => ({
  title,
  class: from === 0 ? 'right' : `right at-${from}`,
  cell: ({ role }, resource) => {
    const value = of(role, resource);
    return value === undefined ? <span class="muted">{none}</span> : amountText(resource, value);
  },
});

const LIMIT: RoleColumn = {
  title: 'Limit',
  class: 'right at-600',
  cell: ({ role }, resource) => <Bound kind="limit" row={role} resource={resource} />,
};
const HEADROOM: RoleColumn = {
  title: 'Headroom',
  class: 'right at-900',
  cell: ({ role }, resource) => <Bound kind="headroom" row={role} resource={resource} />,
};
const BORROWED: RoleColumn = {
  title: 'Borrowed',
  class: 'right at-1200',
  cell: ({ role }, resource) => <Borrowed row={role} resource={resource} />,
};
const MEASURED_USE = amount('Used', 900, usedOf, 'not measured');
const USED: RoleColumn = {
  ...MEASURED_USE,
  cell: (node, resource) => [
    isPartlyMeasured(node.role, resource) ? '≥ ' : '',
    MEASURED_USE.cell(node, resource),
  ],
};
const TASKS: RoleColumn = {
  title: 'Tasks',
  class: 'right at-900',
  cell: ({ role }) => numberText(role.tasks),
};

/**
 * The columns between the shares and the pending instances, for each view. A view shows either a
 * bar or the numbers behind it.
 */
export const ROLE_VIEWS: { readonly [view: string]: readonly RoleColumn[] } = {
  bars: [
    {
      title: 'sibling roles use the same scale',
      class: 'wide',
      cell: ({ role, scale }, resource) => (
        <Bar
          resource={resource}
          total={scale}
          limit={role.bounds[resource]?.limit.amount}
          {...barAmounts(role, resource)}
        />
      ),
    },
    BORROWED,
    HEADROOM,
    TASKS,
  ],
  figures: [
    amount('Guaranteed', 900, ({ guaranteed }, resource) => guaranteed[resource], '–'),
    LIMIT,
    amount('Reserved', 900, ({ reserved }, resource) => reserved[resource], '–'),
    amount('Allocated', 0, ({ allocated }, resource) => allocated[resource] ?? 0, ''),
    amount('Fair amount', 1200, ({ entitlement }, resource) => entitlement?.[resource], '–'),
    BORROWED,
    USED,
    HEADROOM,
    TASKS,
  ],
};
