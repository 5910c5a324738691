import { equalJson } from '../../../../common/model/hash.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { byOrder, DEFAULT_POOL, type Pool, poolOf } from '../../../../common/model/pools.ts';
import { rolesIn } from '../poolRoles.ts';
import type { AllocatorAgent, PoolQuota, RoleSpec } from '../types.ts';
import { sumOfGuarantees } from '../unmetGuarantees.ts';
import type { AgentTable, BucketTable } from './agentTable.ts';
import type { ClientTable } from './clientTable.ts';
import type { VectorSpace } from './columns.ts';
import { type AgentHeadroom, Headroom } from './headroom.ts';
import type { HoldingTable } from './holdingTable.ts';
import type { EngineOptions } from './options.ts';
import { QuotaColumns } from './quotaColumns.ts';
import { NONE, ROOT, type RoleTree } from './roleTree.ts';
import { ClusterTotals, type Shares } from './shareTable.ts';

/** The cluster or one pool: the agents to which one set of quotas applies. */
export interface Scope {
  readonly totals: ClusterTotals;
  readonly quota: QuotaColumns;
  readonly headroom: Headroom;
}

/** The sums of one pool. Its rows of roles and clients have the same numbers as the cluster's. */
export interface PoolSums extends Scope {
  spec: Pool;
  agentCount: number;
  readonly roles: Shares;
  readonly clients: Shares;
}

interface Ledger extends Scope {
  readonly options: EngineOptions;
  readonly space: VectorSpace;
  readonly agents: AgentTable;
  readonly buckets: BucketTable;
  readonly holdings: HoldingTable;
  readonly roles: RoleTree;
  readonly clients: ClientTable;
  refreshAgent(agent: number): void;
}

/**
 * The sums of each pool. There are none until an agent is in a Pool or a quota names the default
 * pool, so a cluster without Pools charges only the cluster's sums.
 */
export class PoolTable {
  /** The default pool comes first. The sums of another pool are reused when it has no agent left. */
  readonly all: PoolSums[] = [];
  /** The pools that have agents, sorted by `byOrder`. A cluster without agents has the default pool. */
  specs: readonly Pool[] = [DEFAULT_POOL];
  /** The pools in which some role has a guarantee or a limit. The list is never modified. */
  withQuota: readonly PoolSums[] = [];
  hasGuarantees = false;
  readonly #ledger: Ledger;
  readonly #byName = new Map<string, PoolSums>();
  readonly #ofAgent: (PoolSums | undefined)[] = [];
  readonly #quotasOfRole = new Map<number, readonly PoolQuota[]>();
  readonly #agentHeadroom: AgentHeadroom;
  #roles: readonly RoleSpec[] = [];

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
    this.#agentHeadroom = { counted: ledger.space.column(), rows: [] };
  }

  find(name = DEFAULT_POOL.name): PoolSums | undefined {
    return this.#byName.get(name);
  }

  of(agent: number): PoolSums | undefined {
    return this.all.length === 0 ? undefined : this.#ofAgent[agent];
  }

  ofBucket(bucket: number): PoolSums | undefined {
    if (this.all.length === 0) return undefined;
    return this.#ofAgent[this.#ledger.buckets.agent[bucket] as number];
  }

  /** Replaces a role's quotas. The quota of a pool without agents applies once it has one. */
  setQuotas(role: number, quotas: readonly PoolQuota[] = []): void {
    if (quotas.length === 0 && !this.#quotasOfRole.has(role)) return;
    if (quotas.some(({ name }) => name === DEFAULT_POOL.name)) this.#maybeOpenDefault();
    for (const { name } of this.#quotasOfRole.get(role) ?? []) this.find(name)?.quota.set(role, {});
    for (const quota of quotas) this.find(quota.name)?.quota.set(role, quota);
    if (quotas.length === 0) this.#quotasOfRole.delete(role);
    else this.#quotasOfRole.set(role, quotas);
    this.#listQuotas();
  }

  /** Gives the headroom of the cluster and of each pool the sum of its guarantees. */
  sumGuarantees(roles: readonly RoleSpec[]): void {
    this.#roles = roles;
    this.#ledger.headroom.guaranteed = lazy(() => sumOfGuarantees(roles));
    for (const pool of this.#byName.values()) this.#sumGuaranteesIn(pool);
  }

  #sumGuaranteesIn({ headroom, spec }: PoolSums): void {
    headroom.guaranteed = lazy(() => sumOfGuarantees(rolesIn(this.#roles, spec.name)));
  }

  /**
   * Records that an agent was added, changed or removed.
   * Assumes: the ledger still has its former facts; it has no holdings if its pool changes.
   */
  setAgent(agent: number, now: AllocatorAgent | undefined): void {
    if (now?.pool !== undefined) this.#maybeOpenDefault();
    if (this.all.length === 0) return;
    const from = this.#ofAgent[agent];
    const to = now && (this.find(now.pool?.name) ?? this.#open(poolOf(now)));
    from?.headroom.setAgent(agent, this.#ledger.agents.facts[agent], undefined);
    to?.headroom.setAgent(agent, undefined, now);
    this.#ofAgent[agent] = to;
    if (from === to && equalJson(to?.spec, poolOf(now))) return;
    if (to !== undefined) {
      to.spec = poolOf(now);
      this.#count(agent, to, 1);
    }
    if (from !== undefined) this.#count(agent, from, -1);
    if (from?.agentCount === 0 && from !== this.all[0]) this.#close(from);
    this.#listSpecs();
  }

  /** Adds an agent's capacity and reservations to a pool, or subtracts them. */
  #count(agent: number, pool: PoolSums, sign: 1 | -1): void {
    const { agents, buckets, space, totals } = this.#ledger;
    pool.agentCount += sign;
    totals.version++;
    for (let bucket = agents.firstBucket[agent] as number; bucket !== NONE; ) {
      const [owner, base] = [buckets.owner[bucket] as number, bucket * space.stride];
      pool.totals.add(buckets.total.data, base, sign);
      if (owner !== NONE) pool.quota.consume(owner, buckets.total.data, base, sign);
      bucket = buckets.next[bucket] as number;
    }
  }

  /** Everything so far is in the default pool, so its sums begin as a copy of the cluster's. */
  #maybeOpenDefault(): void {
    if (this.all.length > 0) return;
    const { agents, roles, clients, quota, totals } = this.#ledger;
    const pool = this.#open(DEFAULT_POOL);
    pool.totals.add(totals.column.data, 0, 1);
    pool.roles.copy(roles.shares);
    pool.clients.copy(clients.shares);
    for (const role of roles.roles()) pool.quota.consumed.set(role, quota.consumed.data, role);
    for (const agent of agents.rows()) {
      if (agents.facts[agent] === undefined) continue;
      this.#ofAgent[agent] = pool;
      pool.agentCount++;
      pool.headroom.setAgent(agent, undefined, agents.facts[agent]);
      this.#ledger.refreshAgent(agent);
      if (!pool.headroom.isUntainted(agent)) this.#markUnbacked(agent, pool);
    }
  }

  #markUnbacked(agent: number, { quota }: PoolSums): void {
    const { agents, buckets, holdings, clients, space } = this.#ledger;
    const first = agents.firstHolding[agent] as number;
    for (let row = first; row !== NONE; row = holdings.next[row] as number) {
      if (!buckets.isConsumed(holdings.bucket[row] as number)) continue;
      const role = clients.role[holdings.client[row] as number] as number;
      quota.markUnbacked(role, holdings.offered.data, row * space.stride, 1);
      quota.markUnbacked(role, holdings.fromHold.data, row * space.stride, -1);
    }
  }

  #open(spec: Pool): PoolSums {
    const pool = this.all.slice(1).find(({ agentCount }) => agentCount === 0) ?? this.#add();
    pool.spec = spec;
    this.#byName.set(spec.name, pool);
    for (const [role, quotas] of this.#quotasOfRole)
      for (const quota of quotas) if (quota.name === spec.name) pool.quota.set(role, quota);
    this.#sumGuaranteesIn(pool);
    this.#listQuotas();
    return pool;
  }

  #close(pool: PoolSums): void {
    pool.roles.forgetHistory();
    pool.clients.forgetHistory();
    this.#byName.delete(pool.spec.name);
    for (const role of this.#quotasOfRole.keys()) pool.quota.set(role, {});
    this.#listQuotas();
  }

  #add(): PoolSums {
    const { space, options, roles, clients } = this.#ledger;
    const totals = new ClusterTotals(space, options.fairnessExclude);
    const pool = {
      spec: DEFAULT_POOL,
      agentCount: 0,
      totals,
      quota: new QuotaColumns(space, roles, options.mode),
      headroom: new Headroom(space, options.mode, this.#agentHeadroom),
      roles: roles.shares.addPool(totals),
      clients: clients.shares.addPool(totals),
    };
    for (const role of [ROOT, ...roles.roles()]) pool.quota.open(role);
    this.all.push(pool);
    return pool;
  }

  #listQuotas(): void {
    this.withQuota = this.all.filter(({ quota }) => quota.isSet);
    this.hasGuarantees = this.withQuota.some(({ quota }) => quota.guaranteed.size > 0);
  }

  #listSpecs(): void {
    const used = this.all.filter(({ agentCount }) => agentCount > 0).map(({ spec }) => spec);
    const specs = used.length === 0 ? [DEFAULT_POOL] : used.sort(byOrder);
    if (!equalJson(specs, this.specs)) this.specs = specs;
  }
}
