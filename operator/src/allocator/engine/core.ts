import { JOBS_FRAMEWORK } from '../../../../common/model/ids.ts';
import { TIERS } from '../../../../common/model/job.ts';
import type { Resources } from '../../../../common/model/resources.ts';
import { BucketKind, type BucketSpec, Need } from './agentTable.ts';
import type { FrameworkRecord } from './clientTable.ts';
import type { VectorColumn } from './columns.ts';
import { ConstraintTable } from './constraintTable.ts';
import { Cycle } from './cycle.ts';
import { FreeAgents } from './freeAgents.ts';
import { Ledger } from './ledger.ts';
import type { EngineOptions } from './options.ts';
import { PoolOrder } from './poolOrder.ts';
import { QuotaWaits } from './quotaWaits.ts';
import { NONE } from './roleTree.ts';
import { maskOf, REVOCABLE_TIER } from './tierColumns.ts';

/**
 * State shared by updates and allocation runs: the ledger, and the agents that the next run must
 * visit.
 */
export class Core {
  readonly options: EngineOptions;
  readonly ledger: Ledger;
  readonly constraints: ConstraintTable;
  readonly cycle: Cycle;
  readonly freeAgents: FreeAgents;
  readonly poolOrder: PoolOrder;
  readonly quotaWaits: QuotaWaits = new QuotaWaits(this);
  /** Agents that the next run must visit. If `isAllDue` is true, it visits every agent. */
  readonly dueAgents: number[] = [];
  isAllDue = false;
  /** Scratch buffer for amounts being added to the ledger. The next `read` overwrites it. */
  readonly #read: VectorColumn;

  constructor(options: EngineOptions) {
    this.options = options;
    this.ledger = new Ledger(options);
    this.constraints = new ConstraintTable(this.ledger.agents);
    this.cycle = new Cycle(this.ledger, this.constraints);
    this.freeAgents = new FreeAgents(this.ledger);
    this.poolOrder = new PoolOrder(this.ledger.pools);
    this.#read = this.ledger.space.column();
  }

  /**
   * Reads amounts into a scratch vector that the next call overwrites. The resource names must
   * already be registered with `admit`.
   */
  read(amounts: Resources): Float64Array {
    const { data } = this.#read;
    this.ledger.space.read(amounts, data, 0);
    return data;
  }

  /**
   * Copies a row into the scratch vector. The copy is needed because a ledger operation may modify
   * the same row that supplies its amounts.
   */
  copy(column: VectorColumn, row: number): Float64Array {
    const { data } = this.#read;
    const { stride } = this.ledger.space;
    for (let k = 0; k < stride; k++) data[k] = column.data[row * stride + k] as number;
    return data;
  }

  due(agent: number): void {
    const { agents } = this.ledger;
    this.freeAgents.touch(agent);
    if (agents.due[agent] === 1) return;
    agents.due[agent] = 1;
    this.dueAgents.push(agent);
  }

  dueAll(): void {
    this.isAllDue = true;
  }

  /** Returns the client for a framework and role. Creates an ineligible client if there is none. */
  clientOf(id: string, path: string): number {
    const { ledger } = this;
    const framework = ledger.frameworks.get(id) ?? this.openFramework(id);
    const known = framework.clients.get(path);
    if (known !== undefined) return known;
    const role = ledger.acquireRole(path);
    const client = ledger.clients.add(framework, role, path);
    this.refreshHandles(client);
    return client;
  }

  /** Creates a record for a framework that is not known yet. */
  openFramework(id: string): FrameworkRecord {
    const framework: FrameworkRecord = {
      id,
      known: false,
      active: false,
      roles: new Set(),
      suppressed: new Set(),
      capabilities: { revocable: false, gpu: false },
      tiers: TIERS,
      clients: new Map(),
    };
    this.ledger.frameworks.set(id, framework);
    return framework;
  }

  findClient(id: string, path: string): number | undefined {
    return this.ledger.frameworks.get(id)?.clients.get(path);
  }

  refreshHandles(client: number): void {
    const { clients } = this.ledger;
    const { id, capabilities, tiers } = clients.framework[client] as FrameworkRecord;
    const before = clients.handles[client] as number;
    const lacks =
      (capabilities.revocable ? 0 : Need.revocable) |
      (capabilities.shared === true ? 0 : Need.shared) |
      (capabilities.gpu ? 0 : Need.gpu) |
      (id === JOBS_FRAMEWORK ? 0 : Need.windows);
    clients.handles[client] = ~lacks;
    const lends = capabilities.revocable ? REVOCABLE_TIER : 0;
    clients.tiers[client] = maskOf(tiers) & (~REVOCABLE_TIER | lends);
    if (~lacks !== before) this.ledger.filters.unblock(client);
  }

  /**
   * Removes a client if it has no holdings and its framework is no longer subscribed to the role.
   */
  maybeForget(client: number): void {
    const { clients, roles, frameworks, filters } = this.ledger;
    if ((clients.holdings[client] as number) > 0) return;
    const framework = clients.framework[client] as FrameworkRecord;
    const role = clients.role[client] as number;
    const path = roles.paths[role] as string;
    if (framework.known && framework.roles.has(path)) return;
    if (framework.clients.get(path) !== client) return;
    filters.removeOfClient(client);
    this.ledger.resetCounts(client);
    const constraints = clients.constraints[client];
    if (constraints !== undefined) this.constraints.forget(constraints);
    this.ledger.minimums.release(clients.minimum[client] as number);
    clients.remove(client, path);
    this.ledger.releaseRole(role);
    if (!framework.known && framework.clients.size === 0) frameworks.delete(framework.id);
  }

  setEligible(client: number): void {
    const { clients, roles } = this.ledger;
    const framework = clients.framework[client] as FrameworkRecord;
    const role = clients.role[client] as number;
    const path = roles.paths[role] as string;
    const eligible =
      framework.known &&
      framework.active &&
      framework.roles.has(path) &&
      !framework.suppressed.has(path);
    if ((clients.eligible[client] === 1) === eligible) return;
    clients.setEligible(client, eligible);
    roles.addEligible(role, eligible ? 1 : -1);
    if (eligible) this.ledger.noteMinimum(role, clients.minimum[client] as number);
  }

  /**
   * Returns the agent's bucket for a reservation, a volume or revocable capacity. Returns `NONE` if
   * the agent has no such bucket.
   */
  findBucket(agent: number, kind: number, reservationId = ''): number {
    const { agents, buckets } = this.ledger;
    let bucket = agents.firstBucket[agent] as number;
    while (
      bucket !== NONE &&
      (buckets.kind[bucket] !== kind || buckets.spec[bucket]?.reservationId !== reservationId)
    )
      bucket = buckets.next[bucket] as number;
    return bucket;
  }

  addBucket(agent: number, spec: BucketSpec): number {
    const { agents, buckets } = this.ledger;
    const bucket = buckets.add(agent, spec);
    const first = agents.firstBucket[agent] as number;
    if (first === NONE) agents.firstBucket[agent] = bucket;
    else {
      let last = first;
      while (buckets.next[last] !== NONE) last = buckets.next[last] as number;
      buckets.next[last] = bucket;
    }
    return bucket;
  }

  /**
   * Removes a bucket if it has no capacity and no holdings. An agent's first bucket is never removed.
   */
  maybeRemoveBucket(agent: number, bucket: number): void {
    const { agents, buckets, holdings, space } = this.ledger;
    const { stride } = space;
    if (agents.firstBucket[agent] === bucket) return;
    for (let at = bucket * stride; at < (bucket + 1) * stride; at++)
      if (buckets.total.data[at] !== 0) return;
    for (let row = agents.firstHolding[agent] as number; row !== NONE; ) {
      if (holdings.bucket[row] === bucket) return;
      row = holdings.next[row] as number;
    }
    let before = agents.firstBucket[agent] as number;
    while (buckets.next[before] !== bucket) before = buckets.next[before] as number;
    buckets.next[before] = buckets.next[bucket] as number;
    const owner = buckets.owner[bucket] as number;
    buckets.release(bucket);
    if (owner !== NONE) this.ledger.releaseRole(owner);
  }

  revocableBucket(agent: number): number {
    const found = this.findBucket(agent, BucketKind.revocable);
    if (found !== NONE) return found;
    return this.addBucket(agent, {
      kind: BucketKind.revocable,
      owner: NONE,
      needs: Need.revocable,
      reservationId: '',
      isShared: false,
    });
  }
}
