import { poolOf } from '../../../../common/model/pools.ts';
import { lendsGuarantees } from '../keptGuarantees.ts';
import { rolesIn } from '../poolRoles.ts';
import { countsPreemptible } from '../quotaCheck.ts';
import type { AgentFacts, RoleSpec } from '../types.ts';
import type { Ledger } from './ledger.ts';
import { Loans } from './loans.ts';
import type { PoolSums } from './poolTable.ts';

const NOTHING: AgentFacts = { agent: undefined, allocations: [] };

/** The `Loans` of the cluster, and of each pool in which guarantees are lent. */
export class LoanBook {
  readonly #ledger: Ledger;
  /** The facts of the ledger's agents. The allocator changes this list in place. */
  readonly #facts: readonly AgentFacts[];
  #roles: readonly RoleSpec[] = [];
  #ofCluster: Loans | undefined;
  #ofPools = new Map<string, Loans>();
  #pools: readonly PoolSums[] = [];

  constructor(ledger: Ledger, facts: readonly AgentFacts[]) {
    this.#ledger = ledger;
    this.#facts = facts;
  }

  setRoles(roles: readonly RoleSpec[]): void {
    this.#roles = roles;
    this.#ofCluster = countsPreemptible(roles) ? (this.#ofCluster ?? this.#count()) : undefined;
    this.#ofCluster?.setRoles(roles);
    this.#readPools();
    this.renewBounds();
  }

  /** Replaces the allocations of an agent. */
  replace(before: AgentFacts, now: AgentFacts): void {
    this.#ofCluster?.replace(before, now);
    if (this.#ofPools.size === 0) return;
    for (const name of new Set([poolOf(before.agent).name, poolOf(now.agent).name]))
      this.#ofPools.get(name)?.replace(factsIn(name, before), factsIn(name, now));
  }

  /** Makes the next quota check read the loans again. Call it after each change of the ledger. */
  renewBounds(): void {
    const { quota, pools, poolBounds } = this.#ledger;
    quota.maxKept = this.#ofCluster?.maxKept();
    if (this.#pools !== pools.withQuota) this.#readPools();
    for (const pool of this.#pools)
      pool.quota.maxKept = this.#ofPools.get(pool.spec.name)?.maxKept();
    poolBounds.renew(
      this.#roles,
      (pool) => (pool === undefined ? this.#ofCluster : this.#ofPools.get(pool))?.preemptible,
    );
  }

  #readPools(): void {
    const former = this.#ofPools;
    for (const { quota } of this.#pools) quota.maxKept = undefined;
    this.#pools = this.#ledger.pools.withQuota;
    this.#ofPools = new Map();
    for (const pool of this.#pools) {
      const roles = rolesIn(this.#roles, pool.spec.name);
      if (!lendsGuarantees(roles)) continue;
      const loans = former.get(pool.spec.name) ?? this.#count(pool);
      loans.setRoles(roles);
      this.#ofPools.set(pool.spec.name, loans);
    }
  }

  #count(pool?: PoolSums): Loans {
    const { space, roles } = this.#ledger;
    const loans = new Loans({ space, roles, quota: (pool ?? this.#ledger).quota });
    for (const facts of this.#facts)
      loans.replace(NOTHING, pool ? factsIn(pool.spec.name, facts) : facts);
    return loans;
  }
}

const factsIn = (pool: string, facts: AgentFacts): AgentFacts =>
  poolOf(facts.agent).name === pool ? facts : NOTHING;
