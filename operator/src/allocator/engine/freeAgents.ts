import { createSeededRng } from '../../../../common/model/seededRng.ts';
import { BucketKind, Openness } from './agentTable.ts';
import type { Ledger } from './ledger.ts';
import { NONE } from './roleTree.ts';

/** The open agents to which quotas confine a search. `tainted` includes `reserving`. */
export type Reach = 'all' | 'tainted' | 'reserving';

/** Lists, for each resource, the agents that have some of it free. A search reads no other agent. */
export class FreeAgents {
  readonly #ledger: Ledger;
  readonly #rng = createSeededRng('free agents');
  readonly #byReach = { all: new RowSet(), tainted: new RowSet(), reserving: new RowSet() };
  readonly #byResource: RowSet[] = [];
  readonly #changed: number[] = [];
  readonly #isChanged: boolean[] = [];

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  /** Call it when an agent may have gained room. */
  touch(agent: number): void {
    if (this.#isChanged[agent] !== true) this.#changed.push(agent);
    this.#isChanged[agent] = true;
  }

  /** Returns the shortest list that has every agent within reach with `size` free, in random order. */
  drawFor(size: readonly number[], reach: Reach): Iterable<number> {
    const { agents, space, headroom } = this.#ledger;
    while (this.#byResource.length < space.stride) this.#byResource.push(new RowSet());
    for (const agent of this.#changed.splice(0)) {
      this.#isChanged[agent] = false;
      const isOpen = agents.open[agent] !== Openness.closed;
      const reserves = isOpen && agents.facts[agent]?.reservations.length !== 0;
      this.#byReach.all.set(agent, isOpen);
      this.#byReach.tainted.set(agent, reserves || (isOpen && !headroom.isUntainted(agent)));
      this.#byReach.reserving.set(agent, reserves);
      for (const [k, rows] of this.#byResource.entries())
        rows.set(agent, isOpen && this.amountOn(agent, k, false) > 0);
    }
    return this.#byResource
      .filter((_rows, k) => (size[k] as number) > 0)
      .reduce((fewest, rows) => (rows.size < fewest.size ? rows : fewest), this.#byReach[reach])
      .draw(this.#rng);
  }

  /** Returns an agent's free amount of resource `k`, including reserved and held room. */
  amountOn(agent: number, k: number, isRevocable: boolean): number {
    const { agents, buckets, space } = this.#ledger;
    let sum = 0;
    for (let bucket = agents.firstBucket[agent] as number; bucket !== NONE; ) {
      if ((buckets.kind[bucket] === BucketKind.revocable) === isRevocable)
        sum += Math.max(0, buckets.free.data[bucket * space.stride + k] as number);
      bucket = buckets.next[bucket] as number;
    }
    return sum;
  }
}

/** A set of rows from which a random sample costs only as much as the sample is large. */
class RowSet {
  readonly #rows: number[] = [];
  readonly #places = new Map<number, number>();

  get size(): number {
    return this.#rows.length;
  }

  set(row: number, isMember: boolean): void {
    const place = this.#places.get(row);
    if (isMember && place === undefined) this.#put(row, this.size);
    if (isMember || place === undefined) return;
    this.#put(this.#rows.at(-1) as number, place);
    this.#rows.pop();
    this.#places.delete(row);
  }

  /** Shuffles as far as the caller reads. The set must not be used otherwise meanwhile. */
  *draw(rng: { int(bound: number): number }): Generator<number, void> {
    for (let at = 0; at < this.size; at++) {
      const other = at + rng.int(this.size - at);
      const drawn = this.#rows[other] as number;
      this.#put(this.#rows[at] as number, other);
      this.#put(drawn, at);
      yield drawn;
    }
  }

  #put(row: number, place: number): void {
    this.#rows[place] = row;
    this.#places.set(row, place);
  }
}
