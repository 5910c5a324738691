import { entryOf } from '../../../../common/model/memo.ts';
import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import { createSeededRng } from '../../../../common/model/seededRng.ts';
import { BucketKind, Openness } from './agentTable.ts';
import type { Ledger } from './ledger.ts';
import type { PoolSums } from './poolTable.ts';
import { NONE } from './roleTree.ts';

/** The open agents to which quotas confine a search. `tainted` includes `reserving`. */
export type Reach = 'all' | 'tainted' | 'reserving';

interface Rng {
  int(bound: number): number;
}

interface Lists {
  readonly byReach: Record<Reach, RowSet>;
  readonly byResource: RowSet[];
}

/** Lists, for each pool and resource, the agents that have some free. A search reads no others. */
export class FreeAgents {
  readonly #ledger: Ledger;
  readonly #rng = createSeededRng('free agents');
  /** The default pool has the key undefined, because it may have no sums. */
  readonly #byPool = new Map<PoolSums | undefined, Lists>();
  readonly #ofAgent: Lists[] = [];
  readonly #changed: number[] = [];
  readonly #isChanged: boolean[] = [];

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  /** Call it when the free room of an agent may have changed. */
  touch(agent: number): void {
    if (this.#isChanged[agent] !== true) this.#changed.push(agent);
    this.#isChanged[agent] = true;
  }

  /** Returns, in random order, the agents of the pools that are within reach and may have `size` free. */
  drawFor(
    size: readonly number[],
    reachIn: ReadonlyMap<PoolSums | undefined, Reach>,
  ): Iterable<number> {
    for (const agent of this.#changed.splice(0)) this.#list(agent);
    const shortest = [...reachIn].map(([pool, reach]) => {
      const { byResource, byReach } = this.#listsOf(pool);
      return byResource
        .filter((_rows, k) => (size[k] as number) > 0)
        .reduce((fewest, rows) => (rows.size < fewest.size ? rows : fewest), byReach[reach]);
    });
    return drawFrom(shortest, this.#rng);
  }

  #list(agent: number): void {
    const { agents, headroom, pools } = this.#ledger;
    const [former, lists] = [this.#ofAgent[agent], this.#listsOf(pools.of(agent))];
    if (former !== undefined && former !== lists)
      for (const rows of [...Object.values(former.byReach), ...former.byResource])
        rows.set(agent, false);
    this.#ofAgent[agent] = lists;
    this.#isChanged[agent] = false;
    const isOpen = agents.open[agent] !== Openness.closed;
    const reserves = isOpen && agents.facts[agent]?.reservations.length !== 0;
    lists.byReach.all.set(agent, isOpen);
    lists.byReach.tainted.set(agent, reserves || (isOpen && !headroom.isUntainted(agent)));
    lists.byReach.reserving.set(agent, reserves);
    for (const [k, rows] of lists.byResource.entries())
      rows.set(agent, isOpen && this.amountOn(agent, k, false) > 0);
  }

  #listsOf(pool: PoolSums | undefined): Lists {
    const key = pool?.spec.name === DEFAULT_POOL.name ? undefined : pool;
    const lists = entryOf(this.#byPool, key, () => ({
      byReach: { all: new RowSet(), tainted: new RowSet(), reserving: new RowSet() },
      byResource: [],
    }));
    while (lists.byResource.length < this.#ledger.space.stride) lists.byResource.push(new RowSet());
    return lists;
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

/** Shuffles the sets together, as far as the caller reads. They must not be used meanwhile. */
function* drawFrom(sets: readonly RowSet[], rng: Rng): Generator<number, void> {
  const cursors = sets.map((rows) => ({ rows, at: 0 }));
  for (let left = sets.reduce((sum, { size }) => sum + size, 0); left > 0; left--) {
    let skipped = rng.int(left);
    for (const cursor of cursors) {
      const { rows, at } = cursor;
      if (at + skipped < rows.size) {
        yield rows.swap(cursor.at++, at + skipped);
        break;
      }
      skipped -= rows.size - at;
    }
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

  /** Swaps the rows in two places, and returns the row that is then in the first. */
  swap(place: number, other: number): number {
    const row = this.#rows[other] as number;
    this.#put(this.#rows[place] as number, other);
    this.#put(row, place);
    return row;
  }

  #put(row: number, place: number): void {
    this.#rows[place] = row;
    this.#places.set(row, place);
  }
}
