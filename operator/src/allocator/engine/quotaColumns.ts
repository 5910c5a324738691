import type { RoleSpec } from '../types.ts';
import type { VectorColumn, VectorSpace } from './columns.ts';
import { NONE, ROOT, type RoleTree } from './roleTree.ts';

/**
 * Returns a function to call with a client's role and then each row above it. It gives, for each
 * resource, the maximum that the guarantees below that row keep from the client. `borrows` is true
 * for a client that may run preemptible tasks.
 */
export type MaxKept = (borrows: boolean) => (row: number) => readonly number[];

/**
 * Guarantees, limits and consumption of each role, updated incrementally.
 *
 * *Consumed* is the sum of a role's reservations (used or not) and its unreserved non-revocable
 * allocations. It includes sub-roles.
 * *Unmet* is the amount still needed to satisfy the guarantees of the role or its sub-roles. It is
 * capped by the role's limit.
 * *Unbacked* offers are those of agents with taints. If such an offer is declined, its guarantee is
 * unmet again, but nothing returns to the untainted agents, which keep the guarantees. So these
 * agents also keep the *pending* amount, by which the unbacked offers have lowered `unmet`.
 * In `mezzo` mode quotas apply at every level. In `mesos` mode they apply only to top-level roles,
 * and the caller sets no quotas on sub-roles.
 * Source: Mesos `hierarchical.cpp` for the top level; the lower levels are a Mezzo extension.
 */
export class QuotaColumns {
  readonly guarantee: VectorColumn;
  readonly limit: VectorColumn;
  readonly consumed: VectorColumn;
  readonly unmet: VectorColumn;
  /** Sum of the `unmet` amounts of the role's children. */
  readonly unmetBelow: VectorColumn;
  /** `guaranteed` holds the roles that have a guarantee, `limited` the roles that have a limit. */
  guaranteed = new Set<number>();
  limited = new Set<number>();
  /** Grows with each change of the consumption. */
  version = 0;
  /** Unset while no guarantee is lent. */
  maxKept: MaxKept | undefined;
  readonly #space: VectorSpace;
  readonly #tree: RoleTree;
  readonly #chainOnly: boolean;
  readonly #room: VectorColumn;
  readonly #unbacked: VectorColumn;
  readonly #pending: VectorColumn;
  /** Sum of the pending amounts of the role's children. */
  readonly #pendingBelow: VectorColumn;

  constructor(space: VectorSpace, tree: RoleTree, mode: 'mezzo' | 'mesos') {
    this.#space = space;
    this.#tree = tree;
    this.#chainOnly = mode === 'mesos';
    this.guarantee = space.column();
    this.limit = space.column(Number.POSITIVE_INFINITY);
    this.consumed = space.column();
    this.unmet = space.column();
    this.unmetBelow = space.column();
    this.#room = space.column();
    this.#unbacked = space.column();
    this.#pending = space.column();
    this.#pendingBelow = space.column();
  }

  /** Prepares the row of a new role. */
  open(role: number): void {
    const amounts = [this.guarantee, this.limit, this.consumed, this.unmet, this.unmetBelow];
    for (const column of [...amounts, this.#unbacked, this.#pending, this.#pendingBelow]) {
      column.ensure(role);
      column.clear(role);
    }
  }

  /** Whether any role has a guarantee or a limit. */
  get isSet(): boolean {
    return this.guaranteed.size + this.limited.size > 0;
  }

  /** Replaces a role's quota. The resource names must already be registered with `admit`. */
  set(
    role: number,
    { guarantees = {}, limits = {} }: Partial<Pick<RoleSpec, 'guarantees' | 'limits'>>,
  ): void {
    const space = this.#space;
    space.read(guarantees, this.guarantee.data, role * space.stride);
    space.read(limits, this.limit.data, role * space.stride, Number.POSITIVE_INFINITY);
    if (this.guarantee.hasAny(role)) this.guaranteed.add(role);
    else this.guaranteed.delete(role);
    if (Object.values(limits).some(Number.isFinite)) this.limited.add(role);
    else this.limited.delete(role);
    this.#refreshUnmet(role);
  }

  /** Charges (or credits) a role and its ancestors. */
  consume(role: number, amounts: Float64Array, base: number, sign: 1 | -1): void {
    this.version++;
    const parent = this.#tree.parent;
    for (let row = role; row !== ROOT; row = parent[row] as number)
      this.consumed.add(row, amounts, base, sign);
    if (this.guaranteed.size > 0) this.#refreshUnmet(role);
  }

  /** Marks a part of a role's consumption as an unbacked offer, or removes the mark. */
  markUnbacked(role: number, amounts: Float64Array, base: number, sign: 1 | -1): void {
    for (let row = role; row !== ROOT; row = this.#tree.parent[row] as number)
      this.#unbacked.add(row, amounts, base, sign);
    if (this.guaranteed.size > 0) this.#refreshUnmet(role);
  }

  hasUnmet(): boolean {
    return this.guaranteed.size > 0 && this.isUnmet(ROOT);
  }

  /** Whether the role or any of its sub-roles has an unmet guarantee. */
  isUnmet(role: number): boolean {
    const { stride } = this.#space;
    const unmet = role === ROOT ? this.unmetBelow.data : this.unmet.data;
    for (let k = 0; k < stride; k++) if ((unmet[role * stride + k] as number) > 0) return true;
    return false;
  }

  /** Returns `limit − consumed` for a role: never negative, and infinite if there is no limit. */
  limitLeft(role: number, k: number): number {
    const at = role * this.#space.stride + k;
    const left = (this.limit.data[at] as number) - (this.consumed.data[at] as number);
    return left > 0 ? left : 0;
  }

  /**
   * Computes the amounts still allowed by the limits of the role and its ancestors. Ignores other
   * roles' guarantees.
   */
  hardRoom(role: number, into: Float64Array): void {
    const { stride } = this.#space;
    fill(into, Number.POSITIVE_INFINITY, stride);
    if (this.limited.size === 0) return;
    for (let row = role; row !== ROOT; row = this.#above(row))
      for (let k = 0; k < stride; k++)
        into[k] = Math.min(into[k] as number, this.limitLeft(row, k));
  }

  /**
   * Like `hardRoom`, but also subtracts the unmet guarantees of other roles that share the same
   * limits.
   */
  roomBesideGuarantees(
    role: number,
    borrows: boolean,
    into: Float64Array,
    held: Float64Array,
  ): void {
    const { stride } = this.#space;
    fill(into, Number.POSITIVE_INFINITY, stride);
    fill(held, 0, stride);
    if (this.limited.size === 0) return;
    const maxKept = this.maxKept?.(borrows);
    let below = NONE;
    for (let row = role; row !== ROOT; row = this.#above(row)) {
      this.#addUnmetOfChildren(held, row, below, maxKept?.(row));
      for (let k = 0; k < stride; k++) {
        const left = Math.max(0, this.limitLeft(row, k) - (held[k] as number));
        if (left < (into[k] as number)) into[k] = left;
      }
      below = row;
    }
  }

  /**
   * Computes the amounts that the role may take under a guarantee. The role may take its own
   * guarantee, or the part of an ancestor's guarantee that sibling roles do not need. Limits
   * between the role and that ancestor still apply. Returns false if the role can take nothing.
   */
  guaranteeRoom(role: number, into: Float64Array, held: Float64Array): boolean {
    const { stride } = this.#space;
    const room = this.#room.data;
    fill(into, 0, stride);
    fill(held, 0, stride);
    fill(room, Number.POSITIVE_INFINITY, stride);
    let isAny = false;
    let below = NONE;
    for (let row = role; row !== ROOT; row = this.#above(row)) {
      this.#addUnmetOfChildren(held, row, below);
      for (let k = 0; k < stride; k++) {
        const at = row * stride + k;
        const guaranteed = this.guarantee.data[at] as number;
        const taken = (this.consumed.data[at] as number) + (held[k] as number);
        const open = Math.min(guaranteed - taken, room[k] as number);
        if (guaranteed > 0 && open > (into[k] as number)) {
          into[k] = open;
          isAny = true;
        }
        const left = (this.limit.data[at] as number) - taken;
        if (left < (room[k] as number)) room[k] = left;
      }
      below = row;
    }
    return isAny;
  }

  /**
   * Computes the amounts that must stay free in the cluster for unmet guarantees when the role is
   * offered more than `granted`. `granted` is the part of the offer that a guarantee covers.
   */
  heldFrom(role: number, borrows: boolean, granted: Float64Array, into: Float64Array): void {
    const { stride } = this.#space;
    fill(into, 0, stride);
    if (this.guaranteed.size === 0) return;
    if (this.#chainOnly) {
      for (let k = 0; k < stride; k++)
        into[k] = Math.max(0, (this.unmetBelow.data[k] as number) - (granted[k] as number));
      return;
    }
    const maxKept = this.maxKept?.(borrows);
    let below = NONE;
    for (let row = role; row !== NONE; row = this.#tree.parent[row] as number) {
      this.#addUnmetOfChildren(into, row, below, maxKept?.(row));
      below = row;
    }
  }

  /** Adds the pending amounts of other roles to the result of `heldFrom`. */
  addPending(role: number, into: Float64Array): void {
    const { stride } = this.#space;
    const pending = this.#pending.data;
    const pendingBelow = this.#pendingBelow.data;
    for (let row = role, below = NONE; row !== NONE; row = this.#tree.parent[row] as number) {
      for (let k = 0; k < stride; k++) {
        const own = below === NONE ? 0 : (pending[below * stride + k] as number);
        into[k] = (into[k] as number) + (pendingBelow[row * stride + k] as number) - own;
      }
      below = row;
    }
  }

  /** Returns the next ancestor whose quota applies. In `mesos` mode, at most one quota applies. */
  #above(row: number): number {
    return this.#chainOnly ? ROOT : (this.#tree.parent[row] as number);
  }

  #addUnmetOfChildren(
    into: Float64Array,
    row: number,
    except: number,
    max?: readonly number[],
  ): void {
    const { stride } = this.#space;
    for (let k = 0; k < stride; k++) {
      let sum = this.unmetBelow.data[row * stride + k] as number;
      if (except !== NONE) sum -= this.unmet.data[except * stride + k] as number;
      sum += into[k] as number;
      into[k] = max === undefined ? sum : Math.min(sum, max[k] ?? 0);
    }
  }

  /** Updates `unmet` for a role and its ancestors. */
  #refreshUnmet(role: number): void {
    const { stride } = this.#space;
    const unmet = this.unmet.data;
    const unmetBelow = this.unmetBelow.data;
    const parent = this.#tree.parent;
    for (let row = role; row !== ROOT; row = parent[row] as number) {
      const above = (parent[row] as number) * stride;
      for (let k = 0; k < stride; k++) {
        const at = row * stride + k;
        const own = (this.guarantee.data[at] as number) - (this.consumed.data[at] as number);
        let lacking = Math.max(own, unmetBelow[at] as number);
        if (this.limit.data[at] !== Number.POSITIVE_INFINITY)
          lacking = Math.min(lacking, this.limitLeft(row, k));
        if (lacking < 0) lacking = 0;
        if (this.#unbacked.data[at] !== 0 || this.#pending.data[at] !== 0)
          this.#refreshPending(at, above + k, lacking);
        const change = lacking - (unmet[at] as number);
        if (change === 0) continue;
        unmet[at] = lacking;
        unmetBelow[above + k] = (unmetBelow[above + k] as number) + change;
      }
    }
  }

  /** Computes what would be unmet without the unbacked offers. `at` and `above` are positions. */
  #refreshPending(at: number, above: number, unmet: number): void {
    const [pending, pendingBelow] = [this.#pending.data, this.#pendingBelow.data];
    const consumed = (this.consumed.data[at] as number) - (this.#unbacked.data[at] as number);
    const below = (this.unmetBelow.data[at] as number) + (pendingBelow[at] as number);
    const wanted = Math.max((this.guarantee.data[at] as number) - consumed, below);
    const lacking = Math.max(0, Math.min(wanted, (this.limit.data[at] as number) - consumed));
    pendingBelow[above] =
      (pendingBelow[above] as number) + lacking - unmet - (pending[at] as number);
    pending[at] = lacking - unmet;
  }
}

/** For vectors this short, a loop is faster than the native `fill`. */
function fill(vector: Float64Array, amount: number, stride: number): void {
  for (let k = 0; k < stride; k++) vector[k] = amount;
}
