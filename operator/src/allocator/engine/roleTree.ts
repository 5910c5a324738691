import { parentPath } from '../../../../common/model/rolePaths.ts';
import { grownBytes, grownInts, RowNumbers } from './columns.ts';
import { OrderedGroup } from './orderedGroup.ts';
import { type ClusterTotals, type Shares, ShareTable } from './shareTable.ts';

/** Row of the root node, the parent of all top-level roles. It has no quota and no share. */
export const ROOT = 0;
/** Sentinel value for a missing row. */
export const NONE = -1;

const ABSENT = 0;
const OPEN = 1;
const CLOSED = 2;

/**
 * The roles as a tree of shares.
 *
 * If a role has both clients and sub-roles, its own clients are placed in a *virtual leaf*: a child
 * named `.` with weight 1.
 * A node belongs to a sorted group only if its subtree has an eligible client. A node is *closed*
 * when its limit leaves no room for any offer of unreserved resources. Closed nodes are in a
 * separate group, which most walks skip.
 * Source: Mesos `sorter/drf/sorter.cpp` for the tree; closed groups are a Mezzo extension.
 */
export class RoleTree {
  /** Grows whenever a role stops being closed. */
  reopenings = 0;
  readonly shares: ShareTable;
  readonly paths: string[] = [];
  /** Parent of each row. The parent of a virtual leaf is its role. */
  parent = new Int32Array(16).fill(NONE);
  /** Row of each role's virtual leaf. */
  leaf = new Int32Array(16).fill(NONE);
  /** 1 for each row that is a virtual leaf. */
  isLeaf = new Int32Array(16);
  /** Number of eligible clients in each role. `below` also counts the clients of sub-roles. */
  eligible = new Int32Array(16);
  below = new Int32Array(16);
  /**
   * 1 for each role whose sub-roles and frameworks are visited in random order. For the root, the
   * engine's `sorter` option sets this.
   */
  isRandom = new Uint8Array(16);
  /** Reference count of each row (from clients, sub-roles, quota, weight and reservations). */
  uses = new Int32Array(16);
  readonly children: Set<number>[] = [];
  readonly open: OrderedGroup[] = [];
  readonly closed: OrderedGroup[] = [];
  #place = new Int32Array(16);
  readonly #rows = new RowNumbers();
  readonly #byPath = new Map<string, number>();

  constructor(totals: ClusterTotals) {
    this.shares = new ShareTable(totals);
    this.#newRow('', '', NONE);
  }

  find(path: string): number | undefined {
    return this.#byPath.get(path);
  }

  /** All roles, in no order. */
  roles(): Iterable<number> {
    return this.#byPath.values();
  }

  /**
   * Returns the row of a path, creating it and its ancestors if needed. Holds one reference until
   * `release`.
   */
  acquire(path: string): number {
    const known = this.#byPath.get(path);
    if (known !== undefined) {
      this.uses[known] = (this.uses[known] as number) + 1;
      return known;
    }
    const above = parentPath(path);
    const parent = above === undefined ? ROOT : this.acquire(above);
    if (parent !== ROOT && this.children[parent]?.size === 0) this.#splitLeaf(parent);
    const row = this.#newRow(
      path,
      above === undefined ? path : path.slice(above.length + 1),
      parent,
    );
    this.#byPath.set(path, row);
    this.children[parent]?.add(row);
    this.uses[row] = 1;
    return row;
  }

  /**
   * Drops one reference to a role. If no references remain, removes the role and any ancestors that
   * become unused.
   */
  release(row: number): void {
    this.uses[row] = (this.uses[row] as number) - 1;
    if (row === ROOT || this.uses[row] > 0) return;
    const parent = this.parent[row] as number;
    this.#byPath.delete(this.paths[row] as string);
    this.children[parent]?.delete(row);
    this.#rows.release(row);
    if (parent === ROOT) return;
    if (this.children[parent]?.size === 0) this.#dropLeaf(parent);
    this.release(parent);
  }

  /** Charges (or, with −1, credits) a role and its ancestors, in the cluster and in a pool. */
  charge(role: number, amounts: Float64Array, base: number, sign: 1 | -1, pool?: Shares): void {
    const own = this.leaf[role] as number;
    for (let row = own === NONE ? role : own; row !== ROOT; row = this.parent[row] as number) {
      this.shares.charge(row, amounts, base, sign);
      pool?.charge(row, amounts, base, sign);
      this.touch(row);
    }
  }

  /** Marks a row whose position among its siblings may have changed. */
  touch(row: number): void {
    const place = this.#place[row] as number;
    if (place === ABSENT) return;
    this.#group(this.parent[row] as number, place).touch(row);
  }

  /** Changes a role's count of eligible clients by `by`. */
  addEligible(role: number, by: number): void {
    this.eligible[role] = (this.eligible[role] as number) + by;
    const own = this.leaf[role] as number;
    if (own !== NONE) this.#setPlace(own, this.eligible[role] > 0 ? OPEN : ABSENT);
    for (let row = role; row !== NONE; row = this.parent[row] as number) {
      this.below[row] = (this.below[row] as number) + by;
      const place = this.#place[row] as number;
      if ((this.below[row] as number) === 0) this.#setPlace(row, ABSENT);
      else if (place === ABSENT) this.#setPlace(row, OPEN);
    }
  }

  /**
   * Moves a role between the open and the closed group; a role without eligible clients is in
   * neither.
   */
  setClosed(role: number, isClosed: boolean): void {
    if (this.#place[role] !== ABSENT) this.#setPlace(role, isClosed ? CLOSED : OPEN);
  }

  isClosed(role: number): boolean {
    return this.#place[role] === CLOSED;
  }

  #group(parent: number, place: number): OrderedGroup {
    return (place === OPEN ? this.open[parent] : this.closed[parent]) as OrderedGroup;
  }

  #setPlace(row: number, place: number): void {
    const before = this.#place[row] as number;
    if (before === place || row === ROOT) return;
    const parent = this.parent[row] as number;
    if (before === CLOSED) this.reopenings++;
    if (before !== ABSENT) this.#group(parent, before).remove(row);
    if (place !== ABSENT) this.#group(parent, place).add(row);
    this.#place[row] = place;
  }

  #newRow(path: string, name: string, parent: number): number {
    const row = this.#rows.take();
    if (row >= this.parent.length) {
      this.parent = grownInts(this.parent, row + 1, NONE);
      this.leaf = grownInts(this.leaf, row + 1, NONE);
      this.isLeaf = grownInts(this.isLeaf, row + 1);
      this.isRandom = grownBytes(this.isRandom, row + 1);
      this.eligible = grownInts(this.eligible, row + 1);
      this.below = grownInts(this.below, row + 1);
      this.uses = grownInts(this.uses, row + 1);
      this.#place = grownInts(this.#place, row + 1);
    }
    this.shares.open(row, name, 1000);
    this.paths[row] = path;
    this.parent[row] = parent;
    this.leaf[row] = NONE;
    this.isLeaf[row] = 0;
    this.isRandom[row] = 0;
    this.eligible[row] = 0;
    this.below[row] = 0;
    this.#place[row] = ABSENT;
    this.children[row] = new Set();
    this.open[row] = new OrderedGroup(this.shares);
    this.closed[row] = new OrderedGroup(this.shares);
    return row;
  }

  /**
   * Called when a role gets its first sub-role. Moves the role's own holdings to a virtual leaf.
   */
  #splitLeaf(role: number): void {
    const leaf = this.#newRow(this.paths[role] as string, '.', role);
    this.isLeaf[leaf] = 1;
    this.leaf[role] = leaf;
    for (const { allocated, count } of this.shares.scopes) {
      allocated.set(leaf, allocated.data, role);
      count[leaf] = count[role] as number;
    }
    if ((this.eligible[role] as number) > 0) this.#setPlace(leaf, OPEN);
  }

  #dropLeaf(role: number): void {
    const leaf = this.leaf[role] as number;
    if (leaf === NONE) return;
    this.#setPlace(leaf, ABSENT);
    this.leaf[role] = NONE;
    this.#rows.release(leaf);
  }
}
