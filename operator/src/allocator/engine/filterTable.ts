import type { AgentTable, BucketTable } from './agentTable.ts';
import type { ClientTable } from './clientTable.ts';
import { BitTable, grownBytes, grownInts, RowNumbers, type VectorSpace } from './columns.ts';
import { ExpiryQueue } from './expiryQueue.ts';
import type { Pieces } from './pieces.ts';
import { RefusalTable, type RefusedSums, type RefusedVectors } from './refusalTable.ts';
import { NONE } from './roleTree.ts';

/**
 * Decline filters, indexed by client and agent.
 *
 * A filter suppresses any offer that fits within the declined amounts. The `blocked` bit records
 * that a client's filter covers all free resources of an agent. A blocked client is skipped until
 * more resources become free on that agent, so a run is cheap when every client has declined
 * everything.
 * Source: Mesos `RefusedOfferFilter`, `hierarchical.cpp`.
 */
export class FilterTable {
  /** For each agent, the clients with a filter that covers all of the agent's free resources. */
  readonly blocked = new BitTable();
  /** Clients with a filter that may cover less. Each filter has its bit here or in `blocked`. */
  readonly #partial = new BitTable();
  /** Clients with more than one filter on the agent. */
  readonly #several = new BitTable();
  /** 1 for each agent whose `blocked` bits must be computed again. */
  stale = new Uint8Array(16);
  readonly refusals: RefusalTable;
  #client = new Int32Array(16);
  #agent = new Int32Array(16);
  #refusal = new Int32Array(16);
  /**
   * Number of the last run before the filter was added. The filter must not be removed until a
   * later run has applied it.
   */
  #madeAfterRun = new Int32Array(16);
  #nextOfAgent = new Int32Array(16);
  #previousOfAgent = new Int32Array(16);
  #nextOfClient = new Int32Array(16);
  #previousOfClient = new Int32Array(16);
  #firstOfAgent = new Int32Array(16).fill(NONE);
  /** Number of the last run that visited each agent. */
  #lastRun = new Int32Array(16);
  #lastFullRun = 0;
  readonly #rows = new RowNumbers();
  readonly #queue = new ExpiryQueue();
  /** Filters that have expired but are kept because no run has applied them yet. */
  #unseen: number[] = [];
  readonly #space: VectorSpace;
  readonly #agents: AgentTable;
  readonly #buckets: BucketTable;
  readonly #clients: ClientTable;

  constructor(space: VectorSpace, agents: AgentTable, buckets: BucketTable, clients: ClientTable) {
    this.#space = space;
    this.#agents = agents;
    this.#buckets = buckets;
    this.#clients = clients;
    this.refusals = new RefusalTable(space, buckets);
  }

  /** Prepares the row of an agent. */
  openAgent(agent: number): void {
    if (agent >= this.#firstOfAgent.length) {
      this.#firstOfAgent = grownInts(this.#firstOfAgent, agent + 1, NONE);
      this.#lastRun = grownInts(this.#lastRun, agent + 1);
      this.stale = grownBytes(this.stale, agent + 1);
    }
    this.#firstOfAgent[agent] = NONE;
    this.#lastRun[agent] = 0;
    this.stale[agent] = 0;
  }

  hasFilters(agent: number): boolean {
    return this.#firstOfAgent[agent] !== NONE;
  }

  /**
   * Adds a filter that expires at `untilMs`. Removes any older filters that the new filter covers.
   */
  add(client: number, agent: number, refused: RefusedVectors, untilMs: number, run: number): void {
    if (this.#has(client, agent)) {
      this.#dropCovered(client, agent, refused, untilMs);
      if (this.#has(client, agent)) this.#several.set(agent, client);
    }
    const isFirst = !this.hasFilters(agent);
    const row = this.#rows.take();
    this.#growTo(row);
    const refusal = this.refusals.acquire(agent, refused);
    this.#client[row] = client;
    this.#agent[row] = agent;
    this.#refusal[row] = refusal;
    this.#madeAfterRun[row] = run;
    this.#link(row, client, agent);
    this.#queue.add(row, untilMs);
    if (isFirst) this.#judgeUpToFree(agent);
    const bits = this.#blocks(refusal, client, agent) ? this.blocked : this.#partial;
    // Grow the table for all clients in one step; growing it per client would copy it every time.
    bits.ensure(agent, this.#clients.rowCount - 1);
    bits.set(agent, client);
  }

  /** Whether a new refusal blocks the client. Lowers the agent's `judged` amounts if needed. */
  #blocks(refusal: number, client: number, agent: number): boolean {
    if (this.stale[agent] === 1) return false;
    const first = this.#bucketsOf(agent);
    const handles = this.#handlesOf(client);
    if (this.refusals.coversBuckets(refusal, first, handles, this.#buckets.judged)) return true;
    if (!this.refusals.coversBuckets(refusal, first, handles, this.#buckets.free)) return false;
    this.#judgeUpToFree(agent);
    return true;
  }

  #has(client: number, agent: number): boolean {
    return this.blocked.has(agent, client) || this.#partial.has(agent, client);
  }

  /** Clears a client's `blocked` bits and keeps its filters. Call it when its capabilities change. */
  unblock(client: number): void {
    for (
      let row = this.#clients.firstFilter[client] as number;
      row !== NONE;
      row = this.#nextOfClient[row] as number
    ) {
      this.blocked.unset(this.#agent[row] as number, client);
      this.#partial.set(this.#agent[row] as number, client);
    }
  }

  /** Whether an eligible client has not declined all that is free on the agent. */
  someUnblocked(agent: number): boolean {
    const { data, words } = this.blocked;
    const eligible = this.#clients.eligibleBits;
    const from = agent * words;
    for (let word = 0; word < eligible.length; word++) {
      const refused = word < words && from + word < data.length ? (data[from + word] as number) : 0;
      if (((eligible[word] as number) & ~refused) !== 0) return true;
    }
    return false;
  }

  /** True when a filter applies to this offer. */
  isRefused(client: number, agent: number, offer: Pieces): boolean {
    if (!this.#has(client, agent)) return false;
    for (
      let row = this.#firstOfAgent[agent] as number;
      row !== NONE;
      row = this.#nextOfAgent[row] as number
    )
      if (this.#client[row] === client && this.refusals.covers(this.#refusal[row] as number, offer))
        return true;
    return false;
  }

  /** Recomputes an agent's `blocked` bits if they are stale. */
  refresh(agent: number): void {
    if (this.stale[agent] === 0) return;
    this.stale[agent] = 0;
    this.blocked.clearRow(agent);
    this.#partial.clearRow(agent);
    this.#judgeUpToFree(agent);
    const first = this.#bucketsOf(agent);
    let refusal = NONE;
    let handles = NONE;
    let isCovered = false;
    for (
      let row = this.#firstOfAgent[agent] as number;
      row !== NONE;
      row = this.#nextOfAgent[row] as number
    ) {
      const client = this.#client[row] as number;
      if (this.#refusal[row] !== refusal || this.#handlesOf(client) !== handles) {
        refusal = this.#refusal[row] as number;
        handles = this.#handlesOf(client);
        isCovered = this.refusals.coversBuckets(refusal, first, handles, this.#buckets.free);
      }
      (isCovered ? this.blocked : this.#partial).set(agent, client);
    }
  }

  /**
   * Records that an agent's tasks have changed. If less is free than was checked, filters that did
   * not block their clients may do so now.
   */
  maybeShrank(agent: number): void {
    if (this.stale[agent] === 1 || !this.#partial.hasAny(agent)) return;
    const { stride } = this.#space;
    const { free, judged } = this.#buckets;
    const base = this.#bucketsOf(agent) * stride;
    for (let at = base; at < base + stride; at++)
      if ((free.data[at] as number) < (judged.data[at] as number)) this.stale[agent] = 1;
  }

  /** Records that a bucket's free amount has grown. */
  grew(agent: number, bucket: number): void {
    if (this.stale[agent] === 1 || !this.hasFilters(agent)) return;
    const { stride } = this.#space;
    const free = this.#buckets.free.data;
    const judged = this.#buckets.judged.data;
    for (let at = bucket * stride; at < (bucket + 1) * stride; at++)
      if ((free[at] as number) > (judged[at] as number)) {
        this.stale[agent] = 1;
        return;
      }
  }

  /** Records that a run visited an agent. */
  sawAgent(agent: number, run: number): void {
    this.#lastRun[agent] = run;
  }

  /** Records that a run visits every agent. */
  seesAll(run: number): void {
    this.#lastFullRun = run;
  }

  /**
   * Removes each expired filter that at least one run has applied, and calls `freed` with that
   * filter's agent.
   */
  expire(nowMs: number, freed: (agent: number) => void): void {
    const waiting = this.#unseen;
    this.#unseen = [];
    for (const row of waiting) this.#end(row, freed);
    for (let row = this.#queue.first(); row !== NONE; row = this.#queue.first()) {
      if (this.#queue.dueMs(row) > nowMs) return;
      this.#queue.remove(row);
      this.#end(row, freed);
    }
  }

  /**
   * Returns the earliest time at which a run can remove a filter. Ignores expired filters that no
   * run has applied yet.
   */
  nextEndMs(): number | undefined {
    if (this.#unseen.some((row) => this.#isSeen(row))) return 0;
    const row = this.#queue.first();
    return row === NONE ? undefined : this.#queue.dueMs(row);
  }

  /**
   * Returns the time at which a client's last filter expires, or undefined if it has no filters.
   */
  lastEndMs(client: number): number | undefined {
    let lastMs: number | undefined;
    for (
      let row = this.#clients.firstFilter[client] as number;
      row !== NONE;
      row = this.#nextOfClient[row] as number
    )
      lastMs = Math.max(lastMs ?? 0, this.#queue.dueMs(row));
    return lastMs;
  }

  /** Every live filter. */
  *entries(): Generator<
    { readonly client: number; readonly agent: number; readonly untilMs: number } & RefusedSums
  > {
    for (const agent of this.#agents.rows())
      for (
        let row = this.#firstOfAgent[agent] as number;
        row !== NONE;
        row = this.#nextOfAgent[row] as number
      )
        yield {
          client: this.#client[row] as number,
          agent,
          untilMs: this.#queue.dueMs(row),
          ...this.refusals.sumsOf(this.#refusal[row] as number),
        };
  }

  removeOfClient(client: number): void {
    for (
      let row = this.#clients.firstFilter[client] as number;
      row !== NONE;
      row = this.#clients.firstFilter[client] as number
    )
      this.#remove(row);
  }

  /** Removes a client's filters on one agent. Returns false if it has none there. */
  removeOn(client: number, agent: number): boolean {
    if (!this.#has(client, agent)) return false;
    for (let row = this.#firstOfAgent[agent] as number; row !== NONE; ) {
      const next = this.#nextOfAgent[row] as number;
      if (this.#client[row] === client) this.#remove(row);
      row = next;
    }
    return true;
  }

  removeOfAgent(agent: number): void {
    for (
      let row = this.#firstOfAgent[agent] as number;
      row !== NONE;
      row = this.#firstOfAgent[agent] as number
    )
      this.#remove(row);
    this.refusals.forgetAgent(agent);
  }

  #end(row: number, freed: (agent: number) => void): void {
    const agent = this.#agent[row] as number;
    if (!this.#isSeen(row)) {
      this.#unseen.push(row);
      return;
    }
    this.#remove(row);
    freed(agent);
  }

  #isSeen(row: number): boolean {
    const lastRun = Math.max(
      this.#lastFullRun,
      this.#lastRun[this.#agent[row] as number] as number,
    );
    return lastRun > (this.#madeAfterRun[row] as number);
  }

  #dropCovered(client: number, agent: number, refused: RefusedVectors, untilMs: number): void {
    let row = this.#firstOfAgent[agent] as number;
    while (row !== NONE) {
      const next = this.#nextOfAgent[row] as number;
      if (
        this.#client[row] === client &&
        this.#queue.dueMs(row) <= untilMs &&
        this.refusals.isWithin(this.#refusal[row] as number, refused)
      )
        this.#remove(row);
      row = next;
    }
  }

  #judgeUpToFree(agent: number): void {
    const { stride } = this.#space;
    const buckets = this.#buckets;
    for (
      let bucket = this.#bucketsOf(agent);
      bucket !== NONE;
      bucket = buckets.next[bucket] as number
    ) {
      for (let at = bucket * stride; at < (bucket + 1) * stride; at++)
        buckets.judged.data[at] = buckets.free.data[at] as number;
    }
  }

  #bucketsOf(agent: number): number {
    return this.#agents.firstBucket[agent] as number;
  }

  #handlesOf(client: number): number {
    return this.#clients.handles[client] as number;
  }

  #growTo(row: number): void {
    if (row < this.#client.length) return;
    this.#client = grownInts(this.#client, row + 1);
    this.#agent = grownInts(this.#agent, row + 1);
    this.#refusal = grownInts(this.#refusal, row + 1);
    this.#madeAfterRun = grownInts(this.#madeAfterRun, row + 1);
    this.#nextOfAgent = grownInts(this.#nextOfAgent, row + 1);
    this.#previousOfAgent = grownInts(this.#previousOfAgent, row + 1);
    this.#nextOfClient = grownInts(this.#nextOfClient, row + 1);
    this.#previousOfClient = grownInts(this.#previousOfClient, row + 1);
  }

  #link(row: number, client: number, agent: number): void {
    const firstOfAgent = this.#firstOfAgent[agent] as number;
    this.#nextOfAgent[row] = firstOfAgent;
    this.#previousOfAgent[row] = NONE;
    if (firstOfAgent !== NONE) this.#previousOfAgent[firstOfAgent] = row;
    this.#firstOfAgent[agent] = row;
    const firstOfClient = this.#clients.firstFilter[client] as number;
    this.#nextOfClient[row] = firstOfClient;
    this.#previousOfClient[row] = NONE;
    if (firstOfClient !== NONE) this.#previousOfClient[firstOfClient] = row;
    this.#clients.firstFilter[client] = row;
    this.#clients.filters[client] = (this.#clients.filters[client] as number) + 1;
  }

  #remove(row: number): void {
    const client = this.#client[row] as number;
    const agent = this.#agent[row] as number;
    this.#queue.remove(row);
    if (this.#unseen.length > 0)
      this.#unseen = this.#unseen.filter((unseenRow) => unseenRow !== row);
    const next = this.#nextOfAgent[row] as number;
    const previous = this.#previousOfAgent[row] as number;
    if (next !== NONE) this.#previousOfAgent[next] = previous;
    if (previous === NONE) this.#firstOfAgent[agent] = next;
    else this.#nextOfAgent[previous] = next;
    const nextOfClient = this.#nextOfClient[row] as number;
    const previousOfClient = this.#previousOfClient[row] as number;
    if (nextOfClient !== NONE) this.#previousOfClient[nextOfClient] = previousOfClient;
    if (previousOfClient === NONE) this.#clients.firstFilter[client] = nextOfClient;
    else this.#nextOfClient[previousOfClient] = nextOfClient;
    this.#clients.filters[client] = (this.#clients.filters[client] as number) - 1;
    this.refusals.release(this.#refusal[row] as number);
    this.#rows.release(row);
    this.#refreshBits(client, agent);
  }

  /**
   * Updates the bits after a filter is removed. The client's other filters on
   * the agent must be checked again.
   */
  #refreshBits(client: number, agent: number): void {
    this.blocked.unset(agent, client);
    if (this.#several.has(agent, client)) {
      for (
        let row = this.#firstOfAgent[agent] as number;
        row !== NONE;
        row = this.#nextOfAgent[row] as number
      )
        if (this.#client[row] === client) return this.#partial.set(agent, client);
      this.#several.unset(agent, client);
    }
    this.#partial.unset(agent, client);
  }
}
