import { formatShare } from '../../common/model/dominantShare.ts';
import type { Call } from './command.ts';
import type { RoleObject } from './objects.ts';
import { OLD_OPERATOR, withOperator } from './operator/askOperator.ts';

type Status = NonNullable<RoleObject['status']>;
type InPool = NonNullable<Status['pools']>[number];

/** A row of the operator's `/api/roles`. */
interface Row extends Status {
  readonly role: string;
  readonly dominantSharePpm: number;
  readonly pools?: readonly (InPool & {
    readonly pool: string;
    readonly dominantSharePpm: number;
  })[];
}

const withShare = <T extends Pick<Row, 'dominantSharePpm'>>(row: T) => ({
  ...row,
  dominantShare: formatShare(row.dominantSharePpm / 1e6),
});

export const describeAmounts = (amounts: Readonly<Record<string, string>> = {}): string[] =>
  Object.entries(amounts).map((entry) => entry.join(' '));

/** Returns the role `*` as if it had a Role, or nothing while no task runs in it. Only the operator has its figures. */
export async function gatherDefaultRole(call: Call): Promise<readonly RoleObject[]> {
  const { roles } = await withOperator(call, {
    work: (ask) => ask<{ readonly roles: readonly Row[] }>('/api/roles'),
    absent: OLD_OPERATOR,
  });
  return roles
    .filter(({ role, tasks }) => role === '*' && tasks)
    .map(({ pools = [], ...row }) => ({
      kind: 'Role',
      metadata: { name: '*' },
      spec: { path: '*' },
      status: {
        ...withShare(row),
        pools: pools.map((it) => ({ ...withShare(it), name: it.pool })),
      },
    }));
}
