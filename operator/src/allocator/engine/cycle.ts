import type { Resources } from '../../../../common/model/resources.ts';
import { tolerates } from '../../../../common/model/taints.ts';
import type { PlannedOffer, Stage } from '../types.ts';
import { Openness } from './agentTable.ts';
import type { VectorColumn } from './columns.ts';
import type { ConstraintTable } from './constraintTable.ts';
import { Draft } from './draft.ts';
import type { Ledger } from './ledger.ts';
import { PlanBook } from './planBook.ts';
import type { PoolSums } from './poolTable.ts';
import { QuotaCaps } from './quotaCaps.ts';
import { childrenOf, drawNext, randomOrder } from './randomOrder.ts';
import { NONE, ROOT, type RoleTree } from './roleTree.ts';

/**
 * Visits agents one by one and offers their free resources to clients in sorter order.
 *
 * As in Mesos, roles are sorted again for each agent, and a role's frameworks are sorted when that
 * role's turn comes.
 * Source: Mesos `hierarchical.cpp`, `__generateOffers`.
 */
export class Cycle {
  readonly book: PlanBook;
  readonly draft: Draft;
  readonly caps: QuotaCaps;
  /** The clients to whose drafts the last visit applied the quotas in the stage `rest`. */
  readonly capped: number[] = [];
  readonly #ledger: Ledger;
  readonly #constraints: ConstraintTable;
  readonly #free: VectorColumn;
  #rng: { next(): number } = { next: () => 0 };
  #stage: Stage = 'rest';
  #agent = NONE;
  #pool: PoolSums | undefined;
  /** Set while `first` walks the roles. It ends the walk at a client by returning true. */
  #isChosen: ((client: number) => boolean) | undefined;

  constructor(ledger: Ledger, constraints: ConstraintTable) {
    this.#ledger = ledger;
    this.#constraints = constraints;
    this.book = new PlanBook(ledger);
    this.draft = new Draft(ledger);
    this.#free = ledger.space.column();
    this.caps = new QuotaCaps(ledger, this.draft);
  }

  start(rng: { next(): number }): void {
    this.#rng = rng;
    this.book.clear();
    this.capped.length = 0;
  }

  /** Orders roles and frameworks by their shares of this pool, and serves its guarantees. */
  enterPool(pool: PoolSums | undefined): void {
    if (pool === this.#pool) return;
    this.#pool = pool;
    this.#ledger.roles.shares.sortBy(pool?.roles);
    this.#ledger.clients.shares.sortBy(pool?.clients);
  }

  /** Returns true if the agent may have room left that some client has not declined. */
  visit(agent: number, stage: Stage): boolean {
    const { filters } = this.#ledger;
    this.#stage = stage;
    this.#agent = agent;
    this.#ledger.refreshClosed();
    if (this.isExhausted(agent)) return false;
    filters.refresh(agent);
    if (!filters.someUnblocked(agent)) return false;
    this.enterPool(this.#ledger.pools.of(agent));
    if (this.capped.length > 0) this.capped.length = 0;
    return !this.#visitRoles(this.#hasMoreThanUnreserved());
  }

  /** Returns the candidate that a visit would serve first, or `NONE`. */
  first(stage: Stage, isCandidate: (client: number) => boolean): number {
    let last = NONE;
    this.#stage = stage;
    this.#isChosen = (client) => isCandidate((last = client));
    const isFound = this.#visitRoles(true);
    this.#isChosen = undefined;
    return isFound ? last : NONE;
  }

  /** Returns what guarantees still owe the role of the client that `first` has just returned. */
  guaranteeRoom(): Resources {
    return this.#ledger.space.write(this.caps.guaranteeRoom.data, 0);
  }

  /** Offers an agent of the pool to the client that `first` has just returned, if it can use it. */
  offerTo(
    client: number,
    agent: number,
    isScrap: (resources: Resources) => boolean,
  ): PlannedOffer | undefined {
    this.#agent = agent;
    this.#ledger.filters.refresh(agent);
    if (this.isExhausted(agent) || !this.#fits(client)) return undefined;
    if (isScrap(this.#ledger.space.write(this.draft.sum.data, 0))) return undefined;
    // The book would merge this offer with those of the client's earlier turns on the agent.
    this.book.clear();
    this.#grant(client);
    return this.book.offer(0);
  }

  /** Offers the client all that both stages allow on an agent. It does not count as a turn. */
  offerWhole(client: number, agent: number): PlannedOffer | undefined {
    const { clients, filters, pools } = this.#ledger;
    this.#agent = agent;
    this.#stage = 'guarantees';
    this.enterPool(pools.of(agent));
    this.book.clear();
    filters.refresh(agent);
    const hasGuaranteeRoom = this.caps.readGuaranteeRoom(
      clients.role[client] as number,
      this.#pool,
    );
    if (hasGuaranteeRoom && this.#fits(client)) this.#charge(client);
    this.#stage = 'rest';
    if (this.#fits(client)) this.#charge(client);
    return this.book.count === 0 ? undefined : this.book.offer(0);
  }

  /**
   * Returns the roles in the order that a run would start with. If `path` is given, returns that
   * role's frameworks instead.
   */
  order(path: string | undefined, rng: { next(): number }): readonly string[] {
    const { roles, clients, options } = this.#ledger;
    this.#rng = rng;
    this.#ledger.refreshClosed();
    if (path === undefined) {
      const rows =
        options.sorter === 'drf' ? rolesInOrder(roles, rng) : randomOrder(roles, rng, true);
      return rows.map((row) => roles.paths[row] as string);
    }
    const role = roles.find(path) ?? NONE;
    const group = clients.groups[role];
    group?.reorder();
    if (group === undefined) return [];
    const members = this.#takesTurnsAtRandom(role)
      ? this.#shuffled(group.members())
      : group.members();
    return Array.from(members, (client) => clients.shares.names[client] as string);
  }

  /** Returns true when the agent has nothing left that any client would accept. */
  #visitRoles(includesClosed: boolean): boolean {
    const { options, roles } = this.#ledger;
    if (options.sorter === 'drf') return this.#walk(ROOT, includesClosed);
    for (const role of randomOrder(roles, this.#rng, includesClosed))
      if (this.#visitRole(role)) return true;
    return false;
  }

  /**
   * Walks the role tree in pre-order. Closed roles (those at their limit) are visited only if the
   * agent has resources that are exempt from limits.
   */
  #walk(parent: number, includesClosed: boolean): boolean {
    const { roles } = this.#ledger;
    if (roles.isRandom[parent] === 1) return this.#walkAtRandom(parent, includesClosed);
    const open = roles.open[parent];
    const closed = includesClosed ? roles.closed[parent] : undefined;
    if (open === undefined) return false;
    const closedSize = closed?.size ?? 0;
    if (open.size === 1 && closedSize === 0) return this.#enter(open.at(0), parent, includesClosed);
    open.reorder();
    closed?.reorder();
    let next = 0;
    for (let at = 0; at < open.size || next < closedSize; ) {
      const left = at < open.size ? open.at(at) : NONE;
      const right = next < closedSize ? (closed?.at(next) as number) : NONE;
      const takesLeft = right === NONE || (left !== NONE && roles.shares.compare(left, right) < 0);
      if (takesLeft) at++;
      else next++;
      if (this.#enter(takesLeft ? left : right, parent, includesClosed)) return true;
    }
    return false;
  }

  #walkAtRandom(parent: number, includesClosed: boolean): boolean {
    const { roles } = this.#ledger;
    const rows = childrenOf(roles, parent, includesClosed);
    for (let left = rows.length; left > 0; left--)
      if (this.#enter(drawNext(roles, rows, left, this.#rng), parent, includesClosed)) return true;
    return false;
  }

  #takesTurnsAtRandom(role: number): boolean {
    const { options, roles } = this.#ledger;
    return options.sorter === 'random' || roles.isRandom[role] === 1;
  }

  #enter(row: number, parent: number, includesClosed: boolean): boolean {
    const { roles } = this.#ledger;
    if (roles.isLeaf[row] === 1) return this.#visitRole(parent);
    if (this.#stage === 'guarantees' && parent === ROOT && !this.#isUnmet(row)) return false;
    if (roles.leaf[row] === NONE) return this.#visitRole(row);
    return this.#walk(row, includesClosed);
  }

  #isUnmet(role: number): boolean {
    return this.#ledger.quota.isUnmet(role) || this.#pool?.quota.isUnmet(role) === true;
  }

  /** Offers to the frameworks of one role; returns true when the agent has nothing left. */
  #visitRole(role: number): boolean {
    const { clients } = this.#ledger;
    const group = clients.groups[role];
    if (group === undefined || group.size === 0) return false;
    if (this.#stage === 'guarantees' && !this.caps.readGuaranteeRoom(role, this.#pool))
      return false;
    group.reorder();
    const shuffled = this.#takesTurnsAtRandom(role) ? this.#shuffled(group.members()) : undefined;
    const agent = this.#agent;
    for (let at = 0; at < group.size; at++) {
      const client = shuffled?.[at] ?? group.at(at);
      if (this.#isChosen?.(client)) return true;
      if (this.#isChosen !== undefined || !this.#fits(client)) continue;
      this.#grant(client);
      if (this.isExhausted(agent)) return true;
      if (this.#stage === 'guarantees' && !this.caps.readGuaranteeRoom(role, this.#pool))
        return false;
    }
    return false;
  }

  /** Drafts an offer of the current agent. Returns false if the client cannot be offered it. */
  #fits(client: number): boolean {
    const agent = this.#agent;
    if (this.#ledger.filters.blocked.has(agent, client) || !this.isVisible(client, agent))
      return false;
    return this.#stage === 'guarantees' ? this.#fitGuarantee(client) : this.#fitRest(client);
  }

  /** Frameworks of a role have equal weights, so a plain shuffle is enough. */
  #shuffled(members: Int32Array): Int32Array {
    const order = members.slice();
    for (let last = order.length - 1; last > 0; last--) {
      const other = Math.floor(this.#rng.next() * (last + 1));
      const kept = order[last] as number;
      order[last] = order[other] as number;
      order[other] = kept;
    }
    return order;
  }

  /** Whether the client may be offered the agent at all, regardless of amounts. */
  isVisible(client: number, agent: number): boolean {
    const { clients, agents } = this.#ledger;
    if (((agents.needs[agent] as number) & ~(clients.handles[client] as number)) !== 0)
      return false;
    if (!this.isOpenTo(client, agent)) return false;
    const constraints = clients.constraints[client];
    return constraints === undefined || this.#constraints.admits(constraints, agent);
  }

  /** True when the client tolerates the agent's taints. */
  isOpenTo(client: number, agent: number): boolean {
    const { agents, clients } = this.#ledger;
    if (agents.open[agent] !== Openness.toTolerant) return agents.open[agent] === Openness.open;
    return tolerates(clients.tolerations[client] ?? [], agents.facts[agent]?.taints ?? []);
  }

  /**
   * Second stage: drafts an offer of all resources that the client can see. The offer stays within
   * limits and leaves enough headroom for unmet guarantees.
   */
  #fitRest(client: number): boolean {
    const { clients } = this.#ledger;
    const { draft, caps } = this;
    draft.gather(client, this.#agent, 'own and ancestors');
    const minimum = clients.minimum[client] as number;
    if (!this.accepts(minimum)) return false;
    if (!this.#ledger.isBoundByQuotas) return !this.isRefused(client, this.#agent);
    this.capped.push(client);
    caps.toLimits(this.#ledger, client);
    caps.toLimits(this.#pool, client);
    caps.toTiers(client);
    caps.toPromises(client, this.#pool);
    caps.toHeadroom(this.#ledger, client, this.#agent);
    caps.toHeadroom(this.#pool, client, this.#agent);
    caps.toPoolBounds(client, this.#agent);
    return this.accepts(minimum) && !this.isRefused(client, this.#agent);
  }

  /**
   * First stage: drafts an offer for the unmet part of the role's guarantee. Adds any extra
   * resources that limits and other roles' guarantees allow.
   */
  #fitGuarantee(client: number): boolean {
    this.draft.gather(client, this.#agent, 'own');
    const minimum = this.#ledger.clients.minimum[client] as number;
    if (!this.accepts(minimum) || !this.caps.toGuarantee(client, this.#agent)) return false;
    this.caps.toTiers(client);
    this.caps.toPromises(client, this.#pool);
    return this.accepts(minimum) && !this.isRefused(client, this.#agent);
  }

  /** Whether the draft meets the client's minimum offer size. */
  accepts(minimum: number): boolean {
    return this.#ledger.minimums.accepts(minimum, this.draft.sum.data, 0);
  }

  /** Whether a decline filter blocks the draft. */
  isRefused(client: number, agent: number): boolean {
    return this.#ledger.filters.isRefused(client, agent, this.draft.pieces);
  }

  #grant(client: number): void {
    this.#charge(client);
    this.#ledger.addCount(client, 1, this.#pool);
  }

  /** Enters the draft in the book and in the ledger. */
  #charge(client: number): void {
    const ledger = this.#ledger;
    const { buckets, space } = ledger;
    const { stride } = space;
    const agent = this.#agent;
    const { pieces } = this.draft;
    const grant = this.book.grant(client, agent);
    const hasHolds = (ledger.agents.holds[agent] as number) > 0;
    for (let at = 0; at < pieces.count; at++) {
      if (!pieces.amounts.hasAny(at)) continue;
      const bucket = pieces.bucket[at] as number;
      const holding = ledger.holdingOf(agent, client, bucket);
      const fromHold = hasHolds
        ? ledger.heldPart(holding, pieces.amounts.data, at * stride)
        : undefined;
      this.book.addPiece(grant, pieces, at, fromHold);
      ledger.offer(agent, holding, pieces.amounts.data, at * stride);
      if (buckets.isShared(bucket)) buckets.offeredInRun[bucket] = ledger.run;
    }
    ledger.agents.offeredTo[agent] = client;
    ledger.refreshAfterOffers(agent);
  }

  /** Whether the agent's free resources are below every client's minimum offer size. */
  isExhausted(agent: number): boolean {
    const { agents, buckets, space, minimums } = this.#ledger;
    const { stride } = space;
    const first = agents.firstBucket[agent] as number;
    if (buckets.next[first] === NONE && agents.overdrawn[agent] === 0)
      return minimums.satisfiedMask(buckets.free.data, first * stride) === 0;
    return minimums.satisfiedMask(this.#sumFree(agent), 0) === 0;
  }

  #sumFree(agent: number): Float64Array {
    const { agents, buckets, space } = this.#ledger;
    const { stride } = space;
    const sum = this.#free.data;
    const free = buckets.free.data;
    const first = agents.firstBucket[agent] as number;
    this.#free.clear(0);
    for (let bucket = first; bucket !== NONE; bucket = buckets.next[bucket] as number)
      for (let k = 0; k < stride; k++)
        sum[k] = (sum[k] as number) + Math.max(0, free[bucket * stride + k] as number);
    return sum;
  }

  #hasMoreThanUnreserved(): boolean {
    const { agents, buckets } = this.#ledger;
    if ((agents.holds[this.#agent] as number) > 0) return true;
    return (buckets.next[agents.firstBucket[this.#agent] as number] as number) !== NONE;
  }
}

/**
 * Returns all roles that have eligible clients, in the order in which the tree walk visits them.
 */
function rolesInOrder(roles: RoleTree, rng: { next(): number }): readonly number[] {
  const order: number[] = [];
  const enter = (parent: number): void => {
    const rows = childrenOf(roles, parent, true);
    if (roles.isRandom[parent] === 1)
      for (let left = rows.length; left > 0; left--) drawNext(roles, rows, left, rng);
    else rows.sort((left, right) => roles.shares.compare(right, left));
    for (const row of rows.reverse())
      if (roles.isLeaf[row] === 1) order.push(parent);
      else if (roles.leaf[row] === NONE) order.push(row);
      else enter(row);
  };
  enter(ROOT);
  return order;
}
