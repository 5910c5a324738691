import { TIERS, type Tier } from '../../../../common/model/job.ts';
import type { VectorColumn, VectorSpace } from './columns.ts';
import type { HoldingTable } from './holdingTable.ts';
import { NONE, ROOT, type RoleTree } from './roleTree.ts';

/** Sets of tiers are bit masks; bit 0 is the first entry of `TIERS`. */
export const ALL_TIERS = 0b111;
export const PREEMPTIBLE_TIER = 0b010;
export const REVOCABLE_TIER = 0b100;

/** Converts a list of tiers to a bit mask. */
export const maskOf = (tiers: readonly Tier[]): number =>
  tiers.reduce((mask, tier) => mask | (1 << TIERS.indexOf(tier)), 0);

/** The part of `used` that belongs to tasks of one tier. */
export interface TierPart {
  readonly tier: number;
  readonly amounts: Float64Array;
}

/**
 * Tracks the resources used by each tier in each role, and the tier limits.
 *
 * A tier limit applies to all resources that tasks use, including reserved and revocable resources.
 * An offer has no tier. It is therefore capped at the sum of the remaining limits of all tiers that
 * its framework uses. The limit of a single tier is checked at launch, when the task's tier is
 * known. Usage without a tier counts as production. In `mezzo` mode limits apply at every level; in
 * `mesos` mode they apply only to top-level roles.
 */
export class TierColumns {
  /** One column per tier and one row per role. A role's row includes its sub-roles. */
  readonly limit: readonly VectorColumn[];
  readonly used: readonly VectorColumn[];
  /** Revocable amounts in each role's offers. Tasks of the revocable tier will use them. */
  readonly offeredLent: VectorColumn;
  /** Roles with a tier limit. */
  readonly limited = new Set<number>();
  readonly #space: VectorSpace;
  readonly #tree: RoleTree;
  readonly #holdings: HoldingTable;
  readonly #topOnly: boolean;
  /**
   * Usage per holding: one column per tier and one row per holding. The production column stays
   * empty, because production usage is computed as the holding's `used` minus the other tiers.
   */
  readonly #ofHolding: readonly VectorColumn[];

  constructor(space: VectorSpace, tree: RoleTree, holdings: HoldingTable, mode: 'mezzo' | 'mesos') {
    this.#space = space;
    this.#tree = tree;
    this.#holdings = holdings;
    this.#topOnly = mode === 'mesos';
    this.limit = TIERS.map(() => space.column(Number.POSITIVE_INFINITY));
    this.used = TIERS.map(() => space.column());
    this.offeredLent = space.column();
    this.#ofHolding = TIERS.map(() => space.column());
    this.open(ROOT);
  }

  /** Prepares the row of a new role. */
  open(role: number): void {
    for (const column of [...this.limit, ...this.used, this.offeredLent]) {
      column.ensure(role);
      column.clear(role);
    }
    this.limited.delete(role);
  }

  /** Sets a role's tier limits. `limits` has one vector per tier, with infinity for no limit. */
  set(role: number, limits: readonly Float64Array[]): void {
    const { stride } = this.#space;
    let isLimited = false;
    limits.forEach((max, tier) => {
      (this.limit[tier] as VectorColumn).data.set(max.subarray(0, stride), role * stride);
      if (max.some((amount) => amount !== Number.POSITIVE_INFINITY)) isLimited = true;
    });
    if (isLimited) this.limited.add(role);
    else this.limited.delete(role);
  }

  /** Charges a tier for a holding. */
  take(holding: number, role: number, tier: number, amounts: Float64Array, base: number): void {
    if (tier > 0) this.#ofHolding[tier]?.ensure(holding);
    this.#move(holding, role, { tier, amounts, base, sign: 1 });
  }

  /**
   * Credits a tier. Call this before reducing the holding's `used`. If no tier is given, `split`
   * divides the amounts.
   */
  release(
    holding: number,
    role: number,
    tier: number | undefined,
    amounts: Float64Array,
    base: number,
  ): void {
    if (tier !== undefined) this.#move(holding, role, { tier, amounts, base, sign: -1 });
    else
      for (const part of this.split(holding, amounts, base))
        this.#move(holding, role, { ...part, base: 0, sign: -1 });
  }

  /**
   * Divides amounts from a holding among the tiers. Takes from production first, and then from each
   * following tier.
   */
  split(holding: number, amounts: Float64Array, base: number): readonly TierPart[] {
    const { stride } = this.#space;
    const left = amounts.slice(base, base + stride);
    const parts: TierPart[] = [];
    for (let tier = 0; tier < TIERS.length; tier++) {
      const part = new Float64Array(stride);
      let isAny = false;
      for (let k = 0; k < stride; k++) {
        const taken = Math.min(left[k] as number, this.usedOf(holding, tier, k));
        if (taken <= 0) continue;
        part[k] = taken;
        left[k] = (left[k] as number) - taken;
        isAny = true;
      }
      if (isAny) parts.push({ tier, amounts: part });
    }
    return parts;
  }

  /** Returns how much of resource `k` in a holding is used by tasks of one tier. */
  usedOf(holding: number, tier: number, k: number): number {
    const at = holding * this.#space.stride + k;
    if (tier > 0) return this.#ofHolding[tier]?.data[at] ?? 0;
    return (
      (this.#holdings.used.data[at] as number) -
      (this.#ofHolding[1]?.data[at] ?? 0) -
      (this.#ofHolding[2]?.data[at] ?? 0)
    );
  }

  /**
   * Caps `into` at the largest unreserved offer that a role's tier limits allow, for a framework
   * that uses the tiers in `mask`.
   */
  narrow(role: number, mask: number, into: Float64Array): void {
    const { stride } = this.#space;
    for (let row = role; row !== ROOT; row = this.#above(row)) {
      if (!this.limited.has(row)) continue;
      for (let k = 0; k < stride; k++)
        into[k] = Math.min(into[k] as number, this.offerable(row, mask, k));
    }
  }

  /** Like `narrow`, for one resource and without the ancestors. */
  offerable(role: number, mask: number, k: number): number {
    const at = role * this.#space.stride + k;
    let open = 0;
    let used = 0;
    for (let tier = 0; tier < TIERS.length; tier++) {
      used += this.used[tier]?.data[at] as number;
      if ((mask & (1 << tier)) !== 0) open += this.left(role, tier, k);
    }
    // Offers and holds count, since they will become tasks of some tier.
    return Math.max(0, open - ((this.#tree.shares.allocated.data[at] as number) - used));
  }

  /** Caps `into` at the largest revocable offer that a role's tier limits allow. */
  narrowLent(role: number, into: Float64Array): void {
    const { stride } = this.#space;
    for (let row = role; row !== ROOT; row = this.#above(row)) {
      if (!this.limited.has(row)) continue;
      for (let k = 0; k < stride; k++) into[k] = Math.min(into[k] as number, this.lendable(row, k));
    }
  }

  /** Like `narrowLent`, for one resource and without the ancestors. */
  lendable(role: number, k: number): number {
    const offered = this.offeredLent.data[role * this.#space.stride + k] as number;
    return Math.max(0, this.left(role, TIERS.indexOf('revocable'), k) - offered);
  }

  /** Caps `into` at what the live tasks of one tier leave of its limits. */
  narrowToTier(role: number, tier: number, into: Float64Array): void {
    for (let row = role; row !== ROOT; row = this.#above(row))
      for (let k = 0; k < this.#space.stride; k++)
        into[k] = Math.min(into[k] as number, this.left(row, tier, k));
  }

  /** Charges (1) or credits (−1) revocable amounts of an offer. */
  offerLent(role: number, amounts: Float64Array, base: number, sign: 1 | -1): void {
    const { stride } = this.#space;
    const part = { amounts, base, sign };
    for (let row = role; row !== NONE; row = this.#tree.parent[row] as number)
      addTo(this.offeredLent.data, row * stride, part, stride);
  }

  /** Returns `limit − used` for a tier in this role, ignoring ancestors. Never negative. */
  left(role: number, tier: number, k: number): number {
    const at = role * this.#space.stride + k;
    const left = (this.limit[tier]?.data[at] as number) - (this.used[tier]?.data[at] as number);
    return left > 0 ? left : 0;
  }

  #above(row: number): number {
    return this.#topOnly ? ROOT : (this.#tree.parent[row] as number);
  }

  #move(
    holding: number,
    role: number,
    part: TierPart & { readonly base: number; readonly sign: 1 | -1 },
  ): void {
    const { stride } = this.#space;
    const { tier } = part;
    if (tier > 0) addTo(this.#ofHolding[tier]?.data, holding * stride, part, stride);
    this.#charge(role, part);
  }

  /** Charges usage on agents that no longer exist. */
  charge(role: number, tier: number, amounts: Float64Array, sign: 1 | -1): void {
    this.#charge(role, { tier, amounts, base: 0, sign });
  }

  #charge(role: number, part: TierPart & { readonly base: number; readonly sign: 1 | -1 }): void {
    const { stride } = this.#space;
    const used = this.used[part.tier]?.data;
    for (let row = role; row !== NONE; row = this.#tree.parent[row] as number)
      addTo(used, row * stride, part, stride);
  }
}

function addTo(
  data: Float64Array | undefined,
  at: number,
  part: { readonly amounts: Float64Array; readonly base: number; readonly sign: 1 | -1 },
  stride: number,
): void {
  if (data === undefined) return;
  for (let k = 0; k < stride; k++)
    data[at + k] = (data[at + k] as number) + part.sign * (part.amounts[part.base + k] as number);
}
