import { AgentTable, BucketKind, BucketTable } from './agentTable.ts';
import { ClientTable, type FrameworkRecord } from './clientTable.ts';
import { grownInts, type VectorColumn, VectorSpace } from './columns.ts';
import { FilterTable } from './filterTable.ts';
import { Headroom } from './headroom.ts';
import { HoldingTable } from './holdingTable.ts';
import { MinimumTable } from './minimumTable.ts';
import type { EngineOptions } from './options.ts';
import { PoolBounds } from './poolBounds.ts';
import { type PoolSums, PoolTable } from './poolTable.ts';
import { PromiseTable } from './promiseTable.ts';
import { QuotaColumns } from './quotaColumns.ts';
import { NONE, ROOT, RoleTree } from './roleTree.ts';
import { ClusterTotals } from './shareTable.ts';
import { TierColumns } from './tierColumns.ts';

/**
 * Owns all columns of the engine, and moves amounts between the states free, offered, used and
 * held.
 *
 * Guarantees: every move charges exactly its amounts to the sorters, the quota and the headroom,
 * both of the cluster and of the agent's pool.
 * Does not: check whether a move is allowed.
 */
export class Ledger {
  readonly options: EngineOptions;
  readonly space = new VectorSpace();
  readonly totals: ClusterTotals;
  readonly agents: AgentTable;
  readonly buckets: BucketTable;
  readonly roles: RoleTree;
  readonly quota: QuotaColumns;
  readonly clients: ClientTable;
  readonly minimums: MinimumTable;
  readonly holdings: HoldingTable;
  readonly filters: FilterTable;
  readonly tiers: TierColumns;
  readonly frameworks = new Map<string, FrameworkRecord>();
  readonly headroom: Headroom;
  readonly pools: PoolTable;
  readonly poolBounds: PoolBounds = new PoolBounds(this);
  readonly promises: PromiseTable = new PromiseTable(this);
  /** Number of allocation runs so far. */
  run = 0;
  /**
   * For each role, a bit mask of the minimum-offer lists that the role or its sub-roles use. Bits
   * are never cleared.
   */
  #minimumMask = new Int32Array(16);
  readonly #maybeClosed = new Set<number>();
  readonly #scratch: VectorColumn;
  readonly #counted: VectorColumn;
  #isHeadroomExact = true;

  constructor(options: EngineOptions) {
    this.options = options;
    this.totals = new ClusterTotals(this.space, options.fairnessExclude);
    this.agents = new AgentTable();
    this.buckets = new BucketTable(this.space);
    this.roles = new RoleTree(this.totals);
    this.quota = new QuotaColumns(this.space, this.roles, options.mode);
    this.clients = new ClientTable(this.totals);
    this.minimums = new MinimumTable(this.space, options.minAllocatable);
    this.holdings = new HoldingTable(this.space);
    this.tiers = new TierColumns(this.space, this.roles, this.holdings, options.mode);
    this.filters = new FilterTable(this.space, this.agents, this.buckets, this.clients);
    this.headroom = new Headroom(this.space, options.mode);
    this.pools = new PoolTable(this);
    this.#scratch = this.space.column();
    this.#counted = this.space.column();
    this.quota.open(ROOT);
  }

  /**
   * Whether any quota is set. With quotas, freeing resources on one agent can let a role receive
   * offers on any other agent.
   */
  get isBoundByQuotas(): boolean {
    return this.quota.isSet || this.tiers.limited.size + this.pools.withQuota.length > 0;
  }

  get hasGuarantees(): boolean {
    return this.quota.guaranteed.size > 0 || this.pools.hasGuarantees;
  }

  /** Returns a role's row, creating it if needed, and increments its reference count. */
  acquireRole(path: string): number {
    const before = this.roles.find(path);
    const row = this.roles.acquire(path);
    if (before === undefined) this.#openRoles(row);
    return row;
  }

  #openRoles(row: number): void {
    // Ancestors may be new as well. A new row has no quota or consumption yet, so it is safe to
    // initialize.
    for (let at = row; at !== ROOT; at = this.roles.parent[at] as number) {
      if (this.#opened[at] === this.roles.paths[at]) return;
      this.#opened[at] = this.roles.paths[at];
      if (at >= this.#minimumMask.length) this.#minimumMask = grownInts(this.#minimumMask, at + 1);
      this.#minimumMask[at] = 0;
      this.quota.open(at);
      for (const pool of this.pools.all) pool.quota.open(at);
      this.tiers.open(at);
    }
  }
  readonly #opened: (string | undefined)[] = [];

  releaseRole(row: number): void {
    this.roles.release(row);
    for (let at = row; at !== ROOT && at !== NONE; at = this.roles.parent[at] as number)
      if (this.roles.find(this.roles.paths[at] as string) !== at) {
        this.#opened[at] = undefined;
        this.quota.guaranteed.delete(at);
        this.quota.limited.delete(at);
        this.tiers.limited.delete(at);
      }
  }

  /** Returns a client's holding in a bucket, creating it if needed. */
  holdingOf(agent: number, client: number, bucket: number): number {
    const known = this.findHolding(agent, client, bucket);
    if (known !== NONE) return known;
    const row = this.holdings.add(client, bucket, this.agents.firstHolding[agent] as number);
    this.agents.firstHolding[agent] = row;
    this.clients.holdings[client] = (this.clients.holdings[client] as number) + 1;
    return row;
  }

  findHolding(agent: number, client: number, bucket: number): number {
    const { holdings } = this;
    let row = this.agents.firstHolding[agent] as number;
    while (row !== NONE && (holdings.client[row] !== client || holdings.bucket[row] !== bucket))
      row = holdings.next[row] as number;
    return row;
  }

  /** Moves amounts from free to offered, taking them from the client's hold first. */
  offer(agent: number, holding: number, amounts: Float64Array, base: number): void {
    const { holdings } = this;
    holdings.offered.add(holding, amounts, base, 1);
    holdings.hasOffer[holding] = 1;
    this.#moveOffer(holding, amounts, base, 1);
    this.#markUnbacked(holding, amounts, base, 1);
    if ((this.agents.holds[agent] as number) > 0) this.#takeFromHold(holding, amounts, base);
  }

  /** Moves all offered amounts of a holding to free. Any part from a hold returns to the hold. */
  withdraw(agent: number, holding: number): void {
    const { holdings } = this;
    const base = holding * this.space.stride;
    this.#moveOffer(holding, holdings.offered.data, base, -1);
    this.#markUnbacked(holding, holdings.offered.data, base, -1);
    holdings.offered.clear(holding);
    holdings.hasOffer[holding] = 0;
    this.filters.grew(agent, holdings.bucket[holding] as number);
    if (this.agents.holds[agent] === 0) return;
    this.#moveHold(holding, holdings.fromHold.data, base, 1);
    this.#markUnbacked(holding, holdings.fromHold.data, base, 1);
    holdings.fromHold.clear(holding);
  }

  /** See `QuotaColumns`. The part of an offer that comes from a hold stays consumed in any case. */
  #markUnbacked(holding: number, amounts: Float64Array, base: number, sign: 1 | -1): void {
    const bucket = this.holdings.bucket[holding] as number;
    const agent = this.buckets.agent[bucket] as number;
    if (this.headroom.isUntainted(agent) || !this.buckets.isConsumed(bucket)) return;
    const [role, pool] = [this.#roleOf(holding), this.pools.of(agent)];
    this.quota.markUnbacked(role, amounts, base, sign);
    pool?.quota.markUnbacked(role, amounts, base, sign);
  }

  #moveOffer(holding: number, amounts: Float64Array, base: number, sign: 1 | -1): void {
    const bucket = this.holdings.bucket[holding] as number;
    this.#draw(bucket, amounts, base, sign);
    this.#charge(this.holdings.client[holding] as number, bucket, amounts, base, sign);
    if (this.buckets.kind[bucket] === BucketKind.revocable)
      this.tiers.offerLent(this.#roleOf(holding), amounts, base, sign);
  }

  #roleOf(holding: number): number {
    return this.clients.role[this.holdings.client[holding] as number] as number;
  }

  /** Ends the part of the client's hold that an offer covers, so that it is charged only once. */
  #takeFromHold(holding: number, amounts: Float64Array, base: number): void {
    const part = this.heldPart(holding, amounts, base);
    this.holdings.fromHold.add(holding, part, 0, 1);
    this.#markUnbacked(holding, part, 0, -1);
    this.#moveHold(holding, part, 0, -1);
  }

  /** Returns the part of the amounts that a holding's hold covers, in a scratch vector. */
  heldPart(holding: number, amounts: Float64Array, base: number): Float64Array {
    const { stride } = this.space;
    const held = this.holdings.held.data;
    const part = this.#scratch.data;
    for (let k = 0; k < stride; k++)
      part[k] = Math.min(held[holding * stride + k] as number, amounts[base + k] as number);
    return part;
  }

  /**
   * Moves amounts from free to used. This is for tasks that were not launched from an offer in this
   * ledger.
   */
  occupy(holding: number, amounts: Float64Array, base: number, tier = 0): void {
    const { holdings } = this;
    this.tiers.take(holding, this.#roleOf(holding), tier, amounts, base);
    holdings.used.add(holding, amounts, base, 1);
    const bucket = holdings.bucket[holding] as number;
    this.#draw(bucket, amounts, base, 1);
    this.#charge(holdings.client[holding] as number, bucket, amounts, base, 1);
  }

  /** Moves amounts from used to free. */
  vacate(holding: number, amounts: Float64Array, base: number, tier?: number): void {
    const { holdings } = this;
    this.tiers.release(holding, this.#roleOf(holding), tier, amounts, base);
    holdings.used.add(holding, amounts, base, -1);
    const bucket = holdings.bucket[holding] as number;
    this.#draw(bucket, amounts, base, -1);
    this.filters.grew(this.buckets.agent[bucket] as number, bucket);
    this.#charge(holdings.client[holding] as number, bucket, amounts, base, -1);
  }

  /**
   * Charges a hold, or ends it if `sign` is −1. Held amounts stay free on the agent, but only the
   * hold's client can be offered them.
   */
  hold(holding: number, amounts: Float64Array, base: number, sign: 1 | -1): void {
    const bucket = this.holdings.bucket[holding] as number;
    this.#moveHold(holding, amounts, base, sign);
    if (sign < 0) this.filters.grew(this.buckets.agent[bucket] as number, bucket);
  }

  #moveHold(holding: number, amounts: Float64Array, base: number, sign: 1 | -1): void {
    const { holdings, buckets } = this;
    const bucket = holdings.bucket[holding] as number;
    holdings.held.add(holding, amounts, base, sign);
    buckets.held.add(bucket, amounts, base, sign);
    this.#charge(holdings.client[holding] as number, bucket, amounts, base, sign);
  }

  /** Changes the capacity of a bucket; reservations count as consumed by their role. */
  resize(bucket: number, amounts: Float64Array, base: number, sign: 1 | -1): void {
    const { buckets } = this;
    buckets.total.add(bucket, amounts, base, sign);
    buckets.free.add(bucket, amounts, base, sign);
    const pool = this.pools.ofBucket(bucket);
    this.totals.add(amounts, base, sign);
    pool?.totals.add(amounts, base, sign);
    const owner = buckets.owner[bucket] as number;
    if (owner !== NONE) this.consume(owner, amounts, base, sign, pool);
    this.filters.grew(buckets.agent[bucket] as number, bucket);
  }

  /** Removes a holding row that is empty. */
  dropIfEmpty(agent: number, holding: number): void {
    const { holdings } = this;
    if (holdings.hasOffer[holding] === 1 || holdings.used.hasAny(holding)) return;
    if ((this.agents.holds[agent] as number) > 0 && holdings.held.hasAny(holding)) return;
    let before = NONE;
    let row = this.agents.firstHolding[agent] as number;
    while (row !== holding) {
      before = row;
      row = holdings.next[row] as number;
    }
    const next = holdings.next[holding] as number;
    if (before === NONE) this.agents.firstHolding[agent] = next;
    else holdings.next[before] = next;
    const client = holdings.client[holding] as number;
    this.clients.holdings[client] = (this.clients.holdings[client] as number) - 1;
    holdings.release(holding);
  }

  /**
   * Like `refreshAgent`, for use after offers are made or returned. Only guarantees need the
   * headroom, so the headroom update is deferred while no role has a guarantee.
   */
  refreshAfterOffers(agent: number): void {
    if (this.hasGuarantees || this.agents.overdrawn[agent] === 1) this.refreshAgent(agent);
    else this.#isHeadroomExact = false;
  }

  /** Recomputes the headroom if its update was deferred. */
  refreshHeadroom(): void {
    if (this.#isHeadroomExact) return;
    for (const agent of this.agents.rows()) this.refreshAgent(agent);
    this.#isHeadroomExact = true;
  }

  /**
   * Updates the values derived from an agent's free amounts. Call it after moving amounts on the
   * agent.
   */
  refreshAgent(agent: number): void {
    const { buckets, agents } = this;
    const { stride } = this.space;
    const amount = this.#counted.data;
    const free = buckets.free.data;
    const held = buckets.held.data;
    let isOverdrawn = false;
    for (let k = 0; k < stride; k++) amount[k] = 0;
    for (let bucket = agents.firstBucket[agent] as number; bucket !== NONE; ) {
      if (buckets.kind[bucket] !== BucketKind.revocable) {
        const isOpen = buckets.owner[bucket] === NONE;
        for (let k = 0, at = bucket * stride; k < stride; k++, at++) {
          const left = free[at] as number;
          if (left < 0) isOverdrawn = true;
          const open = left - (held[at] as number);
          if (isOpen && open > 0) amount[k] = (amount[k] as number) + open;
        }
      }
      bucket = buckets.next[bucket] as number;
    }
    agents.overdrawn[agent] = isOverdrawn ? 1 : 0;
    this.headroom.count(agent, amount);
    this.pools.of(agent)?.headroom.count(agent, amount);
  }

  /**
   * Charges a role's consumption, and queues the role for a check against its limit (see
   * `refreshClosed`).
   */
  consume(role: number, amounts: Float64Array, base: number, sign: 1 | -1, pool?: PoolSums): void {
    this.quota.consume(role, amounts, base, sign);
    pool?.quota.consume(role, amounts, base, sign);
    if (this.quota.limited.size > 0) this.noteLimits(role);
  }

  noteLimits(role: number): void {
    for (let row = role; row !== ROOT; row = this.roles.parent[row] as number)
      if (this.quota.limited.has(row) || this.roles.isClosed(row)) this.#maybeClosed.add(row);
  }

  /** Records that a role uses a minimum-offer list. */
  noteMinimum(role: number, minimum: number): void {
    const bit = this.minimums.bit(minimum);
    for (let row = role; row !== ROOT; row = this.roles.parent[row] as number)
      this.#minimumMask[row] = (this.#minimumMask[row] as number) | bit;
    this.noteLimits(role);
  }

  /**
   * Closes the roles whose limits leave no room for an offer, and reopens the others. Must not be
   * called while a sorter is being iterated.
   */
  refreshClosed(): void {
    if (this.#maybeClosed.size === 0) return;
    const { stride } = this.space;
    const left = this.#scratch.data;
    for (const role of this.#maybeClosed) {
      for (let k = 0; k < stride; k++) left[k] = this.quota.limitLeft(role, k);
      const mask = this.minimums.satisfiedMask(left, 0) & (this.#minimumMask[role] as number);
      const own = this.options.mode === 'mesos' ? (this.roles.leaf[role] as number) : NONE;
      // In Mesos, a limit applies to the role but not to its sub-roles, so only the role's own
      // clients are closed.
      if (own !== NONE) this.roles.setClosed(role, false);
      this.roles.setClosed(own === NONE ? role : own, mask === 0);
    }
    this.#maybeClosed.clear();
  }

  /**
   * Lowers a bucket's free amounts if `sign` is 1, and raises them if it is −1. A shared volume
   * always stays free.
   */
  #draw(bucket: number, amounts: Float64Array, base: number, sign: 1 | -1): void {
    const { buckets } = this;
    if (!buckets.isShared(bucket)) buckets.free.add(bucket, amounts, base, -sign);
  }

  /**
   * Charges the role sorter and the framework sorter. Also charges the quota, if the amounts are
   * unreserved and non-revocable.
   */
  #charge(client: number, bucket: number, amounts: Float64Array, base: number, sign: 1 | -1): void {
    const pool = this.pools.ofBucket(bucket);
    this.chargeClient(client, amounts, base, sign, pool);
    if (this.buckets.isConsumed(bucket))
      this.consume(this.clients.role[client] as number, amounts, base, sign, pool);
  }

  /** Charges (or credits) the role sorter and the framework sorter. */
  chargeClient(
    client: number,
    amounts: Float64Array,
    base: number,
    sign: 1 | -1,
    pool?: PoolSums,
  ): void {
    const { clients } = this;
    const role = clients.role[client] as number;
    clients.shares.charge(client, amounts, base, sign);
    pool?.clients.charge(client, amounts, base, sign);
    if (clients.eligible[client] === 1) clients.groups[role]?.touch(client);
    this.roles.charge(role, amounts, base, sign, pool?.roles);
  }

  /**
   * Increases the allocation count of a client and its role. The sorters use this count to break
   * ties. Each pool counts on its own.
   */
  addCount(client: number, count: number, pool?: PoolSums): void {
    const { clients, roles } = this;
    const role = clients.role[client] as number;
    const ofClients = (pool?.clients ?? clients.shares).count;
    const ofRoles = (pool?.roles ?? roles.shares).count;
    ofClients[client] = (ofClients[client] as number) + count;
    if (clients.eligible[client] === 1) clients.groups[role]?.touch(client);
    const own = roles.leaf[role] as number;
    for (let row = own === NONE ? role : own; row !== ROOT; row = roles.parent[row] as number) {
      ofRoles[row] = (ofRoles[row] as number) + count;
      roles.touch(row);
    }
  }

  resetCounts(client: number): void {
    this.addCount(client, -(this.clients.shares.count[client] as number));
    for (const pool of this.pools.all)
      this.addCount(client, -(pool.clients.count[client] as number), pool);
  }
}
