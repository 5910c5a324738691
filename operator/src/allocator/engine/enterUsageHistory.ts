import { JOBS_FRAMEWORK } from '../../../../common/model/ids.ts';
import { isEmpty, type Resources } from '../../../../common/model/resources.ts';
import { pastShareOf } from '../effectiveWeight.ts';
import type { AverageUse, RoleSpec } from '../types.ts';
import type { Ledger } from './ledger.ts';
import { NONE } from './roleTree.ts';
import type { Shares } from './shareTable.ts';

/**
 * Sets the factors of weights, and the usage history by which the sorter orders roles with equal
 * shares.
 */
export function enterUsageHistory(
  ledger: Ledger,
  use: AverageUse,
  specs: readonly RoleSpec[],
): void {
  const { roles, pools } = ledger;
  const byCount = aboveExternalClients(ledger);
  const enter = (shares: Shares, row: number, average: Resources, factor = 0): void => {
    const isZero = isEmpty(average) || byCount.has(roles.parent[row] as number);
    const past = isZero ? 0 : fractionOf(shares, average);
    if (past === shares.past[row] && factor === shares.factor[row]) return;
    shares.factor[row] = factor;
    shares.past[row] = past;
    roles.touch(row);
  };
  for (const { name } of pools.specs) {
    const shares = pools.find(name)?.roles ?? roles.shares;
    const factorOf = (path: string) => pastShareOf(specs, path, name)?.factor;
    for (const role of roles.roles()) {
      const [path, leaf] = [roles.paths[role] as string, roles.leaf[role] as number];
      enter(shares, role, use.subtrees.average(path, name), factorOf(path));
      if (leaf !== NONE) enter(shares, leaf, use.roles.average(path, name), factorOf(`${path}/.`));
    }
  }
}

/**
 * Returns the rows below which an external framework wants offers. Their children keep Mesos's
 * order by number of offers: a framework that always declines has no usage history, and would win
 * every tie.
 */
function aboveExternalClients({ frameworks, clients, roles }: Ledger): ReadonlySet<number> {
  const rows = new Set<number>();
  for (const [id, framework] of frameworks)
    for (const client of id === JOBS_FRAMEWORK ? [] : framework.clients.values()) {
      if (clients.eligible[client] !== 1) continue;
      for (
        let row = clients.role[client] as number;
        row !== NONE;
        row = roles.parent[row] as number
      )
        rows.add(row);
    }
  return rows;
}

const fractionOf = ({ totals }: Shares, amounts: Resources): number =>
  totals.space.names.reduce((dominant, name, k) => {
    const total = totals.counts(k) ? (totals.column.data[k] as number) : 0;
    return total > 0 ? Math.max(dominant, (amounts[name] ?? 0) / total) : dominant;
  }, 0);
