import { comparePaths } from '../../../../common/model/rolePaths.ts';
import { createSeededRng } from '../../../../common/model/seededRng.ts';
import type { PlannedOffer, RunOptions, Stage } from '../types.ts';
import { Openness } from './agentTable.ts';
import { filterRows } from './columns.ts';
import type { Core } from './core.ts';
import type { PoolSums } from './poolTable.ts';
import { PREFETCH_BATCH, prefetch } from './prefetch.ts';

/**
 * The phases of a run, in order. Each step runs one preparation phase, visits one agent or makes
 * one offer.
 */
type Phase = 'candidates' | 'names' | 'order' | Stage | 'offers' | 'done';

const NEXT_PHASE = {
  candidates: 'names',
  names: 'order',
  order: 'guarantees',
  guarantees: 'rest',
  rest: 'offers',
  offers: 'done',
  done: 'done',
} as const satisfies Record<Phase, Phase>;

/**
 * One allocation run over the agents that are due, executed in small steps.
 *
 * Agents are sorted by ID and then shuffled once per stage, so that the same history and seed give
 * the same offers.
 */
export class Run {
  readonly #core: Core;
  readonly #rng: ReturnType<typeof createSeededRng>;
  readonly #deliver: (offer: PlannedOffer) => void;
  #candidates: Int32Array = new Int32Array(0);
  readonly #seesAll: boolean;
  #order: Int32Array = new Int32Array(0);
  #phase: Phase = 'candidates';
  #at = 0;

  /** The run calls `deliver` with each offer, after all offers have been decided. */
  constructor(core: Core, options: RunOptions, deliver: (offer: PlannedOffer) => void) {
    this.#core = core;
    this.#deliver = deliver;
    this.#rng = createSeededRng(String(options.seed));
    core.ledger.run++;
    findDue(core, options.nowMs);
    this.#seesAll = core.isAllDue;
    core.cycle.start(this.#rng);
  }

  /** Processes about `agents` agents or offers. Returns true when the run is complete. */
  step(agents: number): boolean {
    for (let left = agents; left > 0 && this.#phase !== 'done'; left--) this.#advance();
    return this.#phase === 'done';
  }

  #advance(): void {
    const { cycle, ledger } = this.#core;
    if (this.#phase === 'candidates' || this.#phase === 'names' || this.#phase === 'order') {
      this.#prepare(this.#phase);
      return;
    }
    const at = this.#at++;
    if (this.#phase === 'offers') {
      if (at >= cycle.book.count) return this.#endPhase();
      this.#deliver(cycle.book.offer(at));
      return;
    }
    if (at >= this.#order.length || this.#phase === 'done') return this.#endPhase();
    if (at % PREFETCH_BATCH === 0) prefetch(ledger, this.#order, at);
    const agent = this.#order[at] as number;
    const grants = cycle.book.count;
    const hasRoomLeft = cycle.visit(agent, this.#phase);
    if (cycle.book.count > grants) this.#core.freeAgents.touch(agent);
    if (this.#phase !== 'rest') return;
    if (hasRoomLeft && ledger.isBoundByQuotas) this.#core.quotaWaits.note(agent);
    if (!this.#seesAll) ledger.filters.sawAgent(agent, ledger.run);
  }

  /**
   * Runs one preparation phase. Each phase is a separate step, because with tens of thousands of
   * agents it takes milliseconds.
   */
  #prepare(phase: 'candidates' | 'names' | 'order'): void {
    const core = this.#core;
    const { ledger } = core;
    switch (phase) {
      case 'candidates':
        this.#candidates = takeDue(core);
        // Record this only after expiry: a filter may be removed only if an earlier run has applied
        // it.
        if (this.#seesAll) ledger.filters.seesAll(ledger.run);
        break;
      case 'names':
        ledger.clients.shares.rankNames();
        ledger.roles.shares.rankNames();
        break;
      case 'order':
        this.#order = inSeededOrder(this.#core, this.#candidates, this.#rng);
    }
    this.#endPhase();
    if (this.#phase !== 'guarantees') return;
    const { quota, pools } = ledger;
    if (quota.hasUnmet()) this.#order = untaintedFirst(core, this.#order);
    else if (pools.hasGuarantees) {
      const hasUnmet = (agent: number) => pools.of(agent)?.quota.hasUnmet() === true;
      this.#order = untaintedFirst(core, filterRows(this.#order, hasUnmet));
    } else this.#endPhase();
  }

  #endPhase(): void {
    this.#phase = NEXT_PHASE[this.#phase];
    this.#at = 0;
    if (this.#phase === 'rest')
      this.#order = inSeededOrder(this.#core, this.#candidates, this.#rng);
    if (this.#phase === 'offers' && this.#candidates.length > 0) this.#core.quotaWaits.read();
  }
}

/** Makes the agents due whose filters have expired, and those that a quota no longer withholds. */
export function findDue(core: Core, nowMs: number, pool?: PoolSums): void {
  const { ledger } = core;
  ledger.filters.expire(nowMs, (agent) => {
    // Mesos does not reallocate when a filter expires; it waits for its allocation timer.
    if (core.options.mode === 'mezzo') core.due(agent);
  });
  if (ledger.hasGuarantees) ledger.refreshHeadroom();
  ledger.refreshClosed();
  core.quotaWaits.wake(pool);
}

export function inSeededOrder(
  core: Core,
  rows: Int32Array,
  rng: { int(bound: number): number },
): Int32Array {
  const order = rows.slice();
  for (let last = order.length - 1; last > 0; last--) {
    const other = rng.int(last + 1);
    const kept = order[last] as number;
    order[last] = order[other] as number;
    order[other] = kept;
  }
  if (core.options.agentOrder === 'bestFit') orderByFree(core, order);
  return core.poolOrder.sort(order);
}

/** Returns the rows of all due agents, in order of id. */
export function dueRows({ ledger: { agents }, isAllDue, dueAgents }: Core): Int32Array {
  const isOpen = (agent: number): boolean => agents.open[agent] !== Openness.closed;
  if (isAllDue) return filterRows(agents.inOrder(), isOpen);
  const due = dueAgents.filter((agent) => agents.due[agent] === 1 && isOpen(agent));
  due.sort((left, right) => comparePaths(agents.ids[left] as string, agents.ids[right] as string));
  // A row is listed twice if its agent was removed, and another agent got the row.
  return Int32Array.from(due.filter((agent, at) => agent !== due[at - 1]));
}

function takeDue(core: Core): Int32Array {
  const { agents } = core.ledger;
  const rows = dueRows(core);
  for (const agent of core.dueAgents) agents.due[agent] = 0;
  core.dueAgents.length = 0;
  core.isAllDue = false;
  return rows;
}

/**
 * Moves the tainted agents to the end. An offer counts towards a guarantee, so a role that was
 * offered a tainted agent first could not get the untainted capacity that its other tasks need.
 */
export function untaintedFirst({ ledger: { headroom } }: Core, order: Int32Array): Int32Array {
  const tainted = order.filter((agent) => headroom.isTainted(agent));
  if (tainted.length === 0) return order;
  order.set(order.filter((agent) => !headroom.isTainted(agent)));
  order.set(tainted, order.length - tainted.length);
  return order;
}

/**
 * Sorts agents from fullest to emptiest, because a full agent's remaining capacity is the best fit
 * for a small offer. Ties keep the seeded order.
 */
function orderByFree(core: Core, order: Int32Array): void {
  const { agents, buckets, totals, space } = core.ledger;
  const free = new Map<number, number>();
  for (const agent of order) {
    let sum = 0;
    const bucket = agents.firstBucket[agent] as number;
    for (let k = 0; k < space.names.length; k++) {
      const total = totals.column.data[k] as number;
      if (total > 0)
        sum += Math.max(0, buckets.free.data[bucket * space.stride + k] as number) / total;
    }
    free.set(agent, sum);
  }
  order.sort((left, right) => (free.get(left) ?? 0) - (free.get(right) ?? 0));
}
