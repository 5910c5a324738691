import { amountOf, type Resources, subtract } from '../../../../common/model/resources.ts';
import { freeBackingOf, keptOnTainted, untaintedCapacityOf } from '../backing.ts';
import type { ClusterRoom } from '../guaranteeCheck.ts';
import type { AllocatorAgent, Backing } from '../types.ts';
import type { VectorColumn, VectorSpace } from './columns.ts';

/** The row of each group of agents in `Headroom.free`. */
export const BACKING_ROW = {
  untainted: 0,
  tainted: 1,
  none: 2,
} as const satisfies Record<Backing, number>;

/** The columns with a row per agent. All pools share one, since an agent is in only one pool. */
export interface AgentHeadroom {
  readonly counted: VectorColumn;
  readonly rows: number[];
}

/**
 * The free resources that are neither reserved nor held, summed for each group of agents, and the
 * part of them that guarantees keep. In `mesos` mode every agent counts as untainted.
 */
export class Headroom {
  readonly free: VectorColumn;
  /** Grows with each change of `free`. */
  version = 0;
  /** Returns the sum of all guarantees, met or not. Only a search for capacity asks for it. */
  guaranteed = (): Resources => ({});
  /** The amounts of each agent that `free` includes. */
  readonly #counted: VectorColumn;
  readonly #rowOfAgent: number[];
  readonly #untaintedCapacity: VectorColumn;
  readonly #space: VectorSpace;
  readonly #countsAll: boolean;

  constructor(space: VectorSpace, mode: 'mezzo' | 'mesos', ofPools?: AgentHeadroom) {
    this.#space = space;
    this.#countsAll = mode === 'mesos';
    this.free = space.column();
    this.free.ensure(BACKING_ROW.none);
    this.#counted = ofPools?.counted ?? space.column();
    this.#rowOfAgent = ofPools?.rows ?? [];
    this.#untaintedCapacity = space.column();
  }

  /**
   * Records that an agent was added, changed or removed. Call `count` afterwards, because the
   * agent's free amounts are taken out of the sums.
   */
  setAgent(
    agent: number,
    before: AllocatorAgent | undefined,
    now: AllocatorAgent | undefined,
  ): void {
    this.#counted.ensure(agent);
    if (before !== undefined) {
      this.count(agent, undefined);
      this.#addCapacity(before, -1);
    }
    if (now === undefined) return;
    this.#addCapacity(now, 1);
    this.#rowOfAgent[agent] = BACKING_ROW[this.#countsAll ? 'untainted' : freeBackingOf(now)];
  }

  /** Replaces the free amounts of an agent. */
  count(agent: number, amounts: Float64Array | undefined): void {
    const { stride } = this.#space;
    const free = this.free.data;
    const counted = this.#counted.data;
    const base = this.rowOf(agent) * stride;
    this.version++;
    for (let k = 0, at = agent * stride; k < stride; k++, at++) {
      const amount = amounts === undefined ? 0 : (amounts[k] as number);
      free[base + k] = (free[base + k] as number) + amount - (counted[at] as number);
      counted[at] = amount;
    }
  }

  /** Returns the `BACKING_ROW` of an agent's group. */
  rowOf(agent: number): number {
    return this.#rowOfAgent[agent] as number;
  }

  /** Returns the sums in the form that the checks of a single task read. */
  room(): Pick<ClusterRoom, 'free' | 'tainted'> {
    const read = ({ data }: VectorColumn, row = 0) =>
      this.#space.write(data, row * this.#space.stride);
    const excess = subtract(this.guaranteed(), read(this.#untaintedCapacity));
    return {
      free: read(this.free, BACKING_ROW.untainted),
      tainted: { free: read(this.free, BACKING_ROW.tainted), excess },
    };
  }

  isUntainted(agent: number): boolean {
    return this.rowOf(agent) === BACKING_ROW.untainted;
  }

  isTainted(agent: number): boolean {
    return this.rowOf(agent) === BACKING_ROW.tainted;
  }

  /**
   * Computes how much of each resource may be offered in a group in addition to `granted`. On
   * entry, `into` holds the unmet guarantees of other roles. A resource is unlimited if the
   * group keeps none of it.
   */
  leftIn(row: number, granted: Float64Array, into: Float64Array): void {
    const { stride } = this.#space;
    const free = this.free.data;
    for (let k = 0; k < stride; k++) {
      let kept = row === BACKING_ROW.none ? 0 : (into[k] as number);
      if (row === BACKING_ROW.tainted) {
        const guaranteed = amountOf(this.guaranteed(), this.#space.names[k] ?? '');
        const excess = guaranteed - (this.#untaintedCapacity.data[k] as number);
        kept = keptOnTainted(kept, free[BACKING_ROW.untainted * stride + k] as number, excess);
      }
      const left = (free[row * stride + k] as number) - (granted[k] as number) - kept;
      into[k] = kept > 0 ? Math.max(0, left) : Number.POSITIVE_INFINITY;
    }
  }

  #addCapacity(agent: AllocatorAgent, sign: 1 | -1): void {
    const capacity = untaintedCapacityOf(agent);
    const sum = this.#untaintedCapacity.data;
    for (const name in capacity) {
      const k = this.#space.positionOf(name);
      sum[k] = (sum[k] as number) + sign * (capacity[name] ?? 0);
    }
  }
}
