import { JOBS_FRAMEWORK } from '../../../../common/model/ids.ts';
import { memoize } from '../../../../common/model/memo.ts';
import {
  amountOf,
  NO_RESOURCES,
  type Resources,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import type { PromisedQuota } from '../types.ts';
import type { ClientTable } from './clientTable.ts';
import type { VectorSpace } from './columns.ts';
import type { PoolSums, PoolTable, Scope } from './poolTable.ts';
import { ROOT, type RoleTree } from './roleTree.ts';
import { maskOf, type TierColumns } from './tierColumns.ts';

interface Ledger extends Scope {
  readonly space: VectorSpace;
  readonly roles: RoleTree;
  readonly clients: ClientTable;
  readonly tiers: TierColumns;
  readonly pools: PoolTable;
}

/** By role path, with one sum for each limit. */
const sumsByRole = memoize((entries: readonly PromisedQuota[]) => {
  const sums = Array.from(
    Map.groupBy(entries, ({ limit }) => limit),
    ([limit, own]) => ({
      limit,
      promised: sumOf(own.map(({ promised }) => promised)),
      held: sumOf(own.map(({ held }) => held)),
    }),
  );
  return Map.groupBy(sums, ({ limit }) => limit.role);
});

/**
 * Keeps promised quota out of offers. It does not bind Mezzo's own scheduler, which knows to which
 * of its tasks each promise was made.
 */
export class PromiseTable {
  readonly #ledger: Ledger;
  #entries: readonly PromisedQuota[] = [];

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  get isEmpty(): boolean {
    return this.#entries.length === 0;
  }

  /** Each placed task changes the entries, so they are added up only when an offer needs them. */
  set(entries: readonly PromisedQuota[]): void {
    this.#entries = entries;
  }

  /** Returns what a role's limit, in the cluster or in a pool, must leave beyond the held room. */
  beyondHolds(role: string, pool: string | undefined): Resources {
    const sum = sumsByRole(this.#entries)
      .get(role)
      ?.find(({ limit }) => !limit.tier && limit.pool === pool);
    return sum === undefined ? NO_RESOURCES : subtract(sum.promised, sum.held);
  }

  /** Caps the unreserved and the revocable room that a client may be offered in a pool. */
  narrow(
    client: number,
    pool: PoolSums | undefined,
    into: Readonly<Record<'unreserved' | 'revocable', Float64Array>>,
  ): void {
    const { clients, roles, space } = this.#ledger;
    if (this.isEmpty || clients.framework[client]?.id === JOBS_FRAMEWORK) return;
    const applies = ({ limit }: PromisedQuota): boolean =>
      (limit.pool === undefined || limit.pool === pool?.spec.name) &&
      (limit.tier === undefined ||
        (maskOf([limit.tier]) & (clients.tiers[client] as number)) !== 0);
    for (let row = clients.role[client] as number; row !== ROOT; row = roles.parent[row] as number)
      for (const sum of sumsByRole(this.#entries)
        .get(roles.paths[row] as string)
        ?.filter(applies) ?? []) {
        const room = sum.limit.tier === 'revocable' ? into.revocable : into.unreserved;
        for (const k of space.names.keys())
          room[k] = Math.min(room[k] as number, Math.max(0, this.#left(sum, row, k)));
      }
  }

  /** Returns how much of resource `k` the tasks, offers and promises leave of a limit. */
  #left({ limit: { tier, pool }, promised, held }: PromisedQuota, role: number, k: number): number {
    const { tiers, pools, space } = this.#ledger;
    const name = space.names[k] as string;
    const unheld = Math.max(0, amountOf(promised, name) - amountOf(held, name));
    if (tier === 'revocable') return tiers.lendable(role, k) - amountOf(promised, name);
    if (tier !== undefined) return tiers.offerable(role, maskOf([tier]), k) - unheld;
    const { quota } = (pool === undefined ? undefined : pools.find(pool)) ?? this.#ledger;
    return quota.limitLeft(role, k) - unheld;
  }
}
