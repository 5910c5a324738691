import type { AgentId, RolePath } from '../../../common/model/ids.ts';
import { type TaskGroup, TIERS } from '../../../common/model/job.ts';
import { type Pool, poolOf } from '../../../common/model/pools.ts';
import {
  add,
  amountOf,
  isEmpty,
  min,
  NO_RESOURCES,
  type Resources,
} from '../../../common/model/resources.ts';
import { isAllocatableTo } from '../../../common/model/rolePaths.ts';
import { type Toleration, tolerates } from '../../../common/model/taints.ts';
import { BucketKind, Openness } from './engine/agentTable.ts';
import { allowanceOf, hasGrown, REVOCABLE_ROW, TIER_ROW } from './engine/allowance.ts';
import type { Core } from './engine/core.ts';
import type { Reach } from './engine/freeAgents.ts';
import { BACKING_ROW } from './engine/headroom.ts';
import type { PoolSums } from './engine/poolTable.ts';
import { ownClient } from './engine/turns.ts';
import type { AllocatorAgent } from './types.ts';

type Size = Pick<TaskGroup, 'resources' | 'revocable'>;

/** What one task of Mezzo's own scheduler asks of the allocator. */
export interface Need extends Size, Pick<TaskGroup, 'role' | 'tier'> {
  /** True if the task may use the guarantees that other roles lend. */
  readonly borrows: boolean;
  readonly tolerations: readonly Toleration[];
  /** The pools whose agents a search reads. Default: all. */
  readonly pools?: ReadonlySet<string> | undefined;
  /** A pool in which the role already pays for the task, through a hold that the task may leave. */
  readonly paidIn?: string | undefined;
  /** A quick test that lets a search skip the agents that can never take the task. */
  readonly maySuit: (agent: AllocatorAgent) => boolean;
}

/** The resources of an agent that are free for a role, or held for its tasks. Quotas are ignored. */
export interface Room extends Size {
  readonly agent: AllocatorAgent;
  readonly role: RolePath;
  /** The part of `resources` that is reserved. */
  readonly reserved: Resources;
  /** The part of `resources` that is neither reserved nor held. Only this part needs quota. */
  readonly open: Resources;
}

/** Answers the questions of Mezzo's own scheduler from the ledger. Offered room is not free. */
export class Rooms {
  readonly #core: Core;

  constructor(core: Core) {
    this.#core = core;
  }

  get agentCount(): number {
    return this.#core.ledger.agents.size;
  }

  /** The pools that have agents, sorted by `byOrder`. The list is replaced when it changes. */
  get pools(): readonly Pool[] {
    return this.#core.ledger.pools.specs;
  }

  /** Returns the names of the pools of these agents. */
  poolsOf(ids: Iterable<AgentId>): ReadonlySet<string> {
    const { facts } = this.#core.ledger.agents;
    return new Set(rowsOf(this.#core, ids).map((row) => poolOf(facts[row]).name));
  }

  /** Returns the most of each resource that one of the agents has free. */
  largestOn(ids: Iterable<AgentId>): Size {
    const { ledger, freeAgents } = this.#core;
    const rows = rowsOf(this.#core, ids);
    const [resources = {}, revocable = {}] = [false, true].map((isRevocable) => {
      const amounts = new Float64Array(ledger.space.stride).map((_zero, k) =>
        rows.reduce((most, row) => Math.max(most, freeAgents.amountOn(row, k, isRevocable)), 0),
      );
      return ledger.space.write(amounts, 0);
    });
    return { resources, revocable };
  }

  /** Begins a search for the room of one task. It is valid until the ledger changes. */
  search(need: Need): RoomSearch {
    return new RoomSearch(this.#core, need);
  }
}

const rowsOf = ({ ledger }: Core, ids: Iterable<AgentId>): readonly number[] =>
  [...ids].map((id) => ledger.agents.find(id)).filter((row) => row !== undefined);

/** A resource that no agent has must not widen the vector. The fit checks find it missing. */
function vectorOf({ ledger: { space } }: Core, amounts: Resources): readonly number[] {
  const vector: number[] = [];
  for (let k = 0; k < space.stride; k++) vector.push(amountOf(amounts, space.names[k] ?? ''));
  return vector;
}

export class RoomSearch {
  /** The number of agents that the search has read. */
  scanned = 0;
  /** True once a quota has kept the task from an agent that may have enough room. */
  isOverQuota = false;
  readonly #core: Core;
  readonly #need: Need;
  readonly #client: number;
  readonly #size: readonly number[];
  readonly #revocable: readonly number[];
  /** The pools without quotas of their own share the key undefined. */
  readonly #allowances = new Map<PoolSums | undefined, readonly number[]>();

  constructor(core: Core, need: Need) {
    this.#core = core;
    this.#need = need;
    this.#client = ownClient(core, need.role);
    this.#size = vectorOf(core, need.resources);
    this.#revocable = vectorOf(core, need.revocable);
  }

  /**
   * How much of the task the quotas allow. Keep it to ask a later search `allowsMoreThan`. It covers
   * all pools, so that searches in different pools can be compared.
   */
  get allowance(): readonly number[] {
    const { all, withQuota } = this.#core.ledger.pools;
    return withQuota.length === 0
      ? this.#allowanceIn()
      : all.flatMap((pool) => this.#allowanceIn(pool));
  }

  #allowanceIn(sums?: PoolSums): readonly number[] {
    const pool = sums?.quota.isSet ? sums : undefined;
    const known = this.#allowances.get(pool);
    if (known !== undefined) return known;
    const { ledger } = this.#core;
    const terms = { borrows: this.#need.borrows, tier: TIERS.indexOf(this.#need.tier), pool };
    const allowance = allowanceOf(ledger, this.#client, terms).map((amount, at) =>
      Math.min(amount, this.#totalOf(at % ledger.space.stride)),
    );
    this.#allowances.set(pool, allowance);
    return allowance;
  }

  allowsMoreThan(former: readonly number[]): boolean {
    return hasGrown(former, this.allowance);
  }

  /** True if the live tasks of the tier leave too little of its limit. */
  get isOverTierLimit(): boolean {
    return !this.#isAllowed(TIER_ROW, (k) => this.#totalOf(k));
  }

  /** Returns the agents that have enough free. The answer is the same for all tasks of this size. */
  largeEnough(among: Iterable<AgentId>): readonly AgentId[] {
    return rowsOf(this.#core, among)
      .filter((row) => this.#mayFitOn(row))
      .map((row) => this.#core.ledger.agents.ids[row] as AgentId);
  }

  /** Yields the rooms that may be enough: on the agents `among`, or on all in random order. */
  *rooms(among?: Iterable<AgentId>, except?: AgentId): Generator<Room, void> {
    const core = this.#core;
    const { ids, facts } = core.ledger.agents;
    const rows = among ? rowsOf(core, among) : core.freeAgents.drawFor(this.#size, this.#reach());
    for (const row of rows) {
      if (this.#need.pools?.has(poolOf(facts[row]).name) === false) continue;
      if (ids[row] === except || !this.#mayStartOn(row)) continue;
      if (this.#need.maySuit(facts[row] as AllocatorAgent)) yield this.#roomOn(row);
    }
  }

  /** Like `rooms` for all agents, but those with reserved room for the task come first. */
  *reservedFirst(except?: AgentId): Generator<Room, void> {
    const { ledger, freeAgents } = this.#core;
    const { role, resources } = this.#need;
    const reach = new Map(Array.from(this.#reach(), ([pool]) => [pool, 'reserving'] as const));
    const first = new Set<AgentId>();
    for (const row of freeAgents.drawFor(this.#size, reach)) {
      const { id, reservations } = ledger.agents.facts[row] as AllocatorAgent;
      if (!reservations.some((each) => isAllocatableTo(each.role, role))) continue;
      const room = this.rooms([id], except).next().value;
      if (!room || isEmpty(min(room.reserved, resources))) continue;
      first.add(id);
      yield room;
    }
    for (const room of this.rooms(undefined, except)) if (!first.has(room.agent.id)) yield room;
  }

  /** Returns the agent's room if it may be enough, even if the agent does not suit the task. */
  on(agent: AgentId): Room | undefined {
    const row = this.#core.ledger.agents.find(agent);
    return row !== undefined && this.#mayStartOn(row) ? this.#roomOn(row) : undefined;
  }

  /** True if the quotas let the task start in the room. It uses reserved and held room first. */
  allows({ agent, resources, open }: Room): boolean {
    const { agents, space, headroom, pools } = this.#core.ledger;
    const row = agents.find(agent.id) as number;
    const paidOf = (name = '') => Math.max(0, amountOf(resources, name) - amountOf(open, name));
    return this.#hasQuotaIn(pools.of(row), headroom.rowOf(row), (k) => paidOf(space.names[k]));
  }

  #reach(): ReadonlyMap<PoolSums | undefined, Reach> {
    const { pools } = this.#core.ledger;
    const reach = new Map<PoolSums | undefined, Reach>();
    for (const { name } of pools.specs)
      if (this.#need.pools?.has(name) !== false)
        reach.set(pools.find(name), this.#reachIn(pools.find(name)));
    return reach;
  }

  /** A task without quota can start only in a reservation, or in its hold, which needs no search. */
  #reachIn(pool: PoolSums | undefined): Reach {
    if (this.#hasQuotaIn(pool, BACKING_ROW.untainted)) return 'all';
    return this.#hasQuotaIn(pool, BACKING_ROW.none) ? 'tainted' : 'reserving';
  }

  #mayFitOn(row: number): boolean {
    const { ledger, freeAgents } = this.#core;
    this.scanned += 1;
    if (ledger.agents.open[row] === Openness.closed) return false;
    const isFree = (size: readonly number[], isRevocable: boolean): boolean =>
      size.every((amount, k) => amount === 0 || amount <= freeAgents.amountOn(row, k, isRevocable));
    return isFree(this.#size, false) && isFree(this.#revocable, true);
  }

  #mayStartOn(row: number): boolean {
    if (!this.#mayFitOn(row)) return false;
    const { ledger } = this.#core;
    const { open, facts, holds } = ledger.agents;
    const { taints = [], reservations } = facts[row] as AllocatorAgent;
    if (open[row] === Openness.toTolerant && !tolerates(this.#need.tolerations, taints))
      return false;
    return (
      holds[row] !== 0 ||
      reservations.length > 0 ||
      this.#hasQuotaIn(ledger.pools.of(row), ledger.headroom.rowOf(row))
    );
  }

  #hasQuotaIn(pool: PoolSums | undefined, backing: number, paidOf = (_k: number) => 0): boolean {
    if (!this.#core.ledger.isBoundByQuotas) return true;
    const { paidIn } = this.#need;
    if (paidIn !== undefined && this.#core.ledger.pools.find(paidIn) === pool) return true;
    const hasQuota =
      this.#isAllowed(backing, (k) => (this.#size[k] as number) - paidOf(k), pool) &&
      this.#isAllowed(REVOCABLE_ROW, (k) => this.#revocable[k] as number, pool);
    this.isOverQuota ||= !hasQuota;
    return hasQuota;
  }

  #isAllowed(row: number, neededOf: (k: number) => number, pool?: PoolSums): boolean {
    const allowance = this.#allowanceIn(pool);
    const base = row * this.#size.length;
    return this.#size.every((_amount, k) => neededOf(k) <= (allowance[base + k] as number));
  }

  #totalOf(k: number): number {
    return (this.#size[k] as number) + (this.#revocable[k] as number);
  }

  #roomOn(row: number): Room {
    const { agents, buckets, space } = this.#core.ledger;
    const { draft } = this.#core.cycle;
    const agent = agents.facts[row] as AllocatorAgent;
    const isVolume = (id?: string): boolean =>
      agent.reservations.some(({ reservationId, volume }) => reservationId === id && volume);
    draft.gather(this.#client, row, 'own and ancestors');
    let [unreserved, reserved, revocable] = [NO_RESOURCES, NO_RESOURCES, NO_RESOURCES];
    for (let at = 0; at < draft.pieces.count; at++) {
      const bucket = draft.pieces.bucket[at] as number;
      const amounts = space.write(draft.pieces.amounts.data, at * space.stride);
      if (buckets.kind[bucket] === BucketKind.unreserved) unreserved = amounts;
      else if (buckets.kind[bucket] === BucketKind.revocable) revocable = amounts;
      else if (!isVolume(buckets.spec[bucket]?.reservationId)) reserved = add(reserved, amounts);
    }
    const resources = reserved === NO_RESOURCES ? unreserved : add(unreserved, reserved);
    const open = space.write(draft.open.data, 0);
    return { agent, role: this.#need.role, resources, revocable, reserved, open };
  }
}
