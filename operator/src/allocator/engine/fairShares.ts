import type { Ledger } from './ledger.ts';
import { ROOT } from './roleTree.ts';

/**
 * Computes how much more a client may be offered before it reaches its fair share of the cluster.
 * At each level of the role tree, the parent's share is divided by weight among the child roles
 * that are eligible for offers.
 */
export class FairShares {
  readonly #ledger: Ledger;
  /**
   * Maps a role to the fraction of the cluster that each of its clients is entitled to. Cached for
   * one run.
   */
  readonly #fractions = new Map<number, number>();

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  clear(): void {
    this.#fractions.clear();
  }

  /**
   * Writes into `into` the maximum amounts that the client may still be offered. Returns false if
   * the client may be offered nothing.
   */
  due(client: number, into: Float64Array): boolean {
    const { clients, totals, space } = this.#ledger;
    const role = clients.role[client] as number;
    const due = this.#fraction(role) - clients.shares.fraction(client);
    if (due <= 0) return false;
    for (let k = 0; k < space.stride; k++)
      into[k] = Math.ceil((totals.column.data[k] as number) * due);
    return true;
  }

  #fraction(role: number): number {
    const known = this.#fractions.get(role);
    if (known !== undefined) return known;
    const { roles } = this.#ledger;
    let fraction = 1 / Math.max(1, roles.eligible[role] as number);
    const leaf = roles.leaf[role] as number;
    for (let row = leaf < 0 ? role : leaf; row !== ROOT; row = roles.parent[row] as number)
      fraction *= this.#partAmongSiblings(row);
    this.#fractions.set(role, fraction);
    return fraction;
  }

  #partAmongSiblings(row: number): number {
    const { roles } = this.#ledger;
    const weights = roles.shares.weightMilli;
    const parent = roles.parent[row] as number;
    let sum = 0;
    for (const group of [roles.open[parent], roles.closed[parent]])
      for (let at = 0; at < (group?.size ?? 0); at++)
        sum += weights[group?.members[at] as number] as number;
    return sum === 0 ? 1 : (weights[row] as number) / sum;
  }
}
