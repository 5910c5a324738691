import { entryOf } from '../../../../common/model/memo.ts';
import { add, max, type Resources, subtract, sumOf } from '../../../../common/model/resources.ts';
import { parentPath, pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import type { QuotaValues } from '../../capacity/quotaValues.ts';

/**
 * Guarantees across the role tree. A role is owed its own guarantee or the sum of its sub-roles'
 * guarantees, whichever is larger.
 */
export class GuaranteeTree {
  readonly #values: Map<string, QuotaValues>;
  readonly #below = new Map<string, Resources>();

  constructor(values: ReadonlyMap<string, QuotaValues>) {
    this.#values = new Map(values);
    const paths = new Set([...values.keys()].flatMap((path) => pathAndAncestors(path)));
    const childrenFirst = [...paths].toSorted((left, right) => right.length - left.length);
    for (const path of childrenFirst) {
      const own = values.get(path)?.guarantees ?? {};
      const owed = max(own, this.ofChildren(path));
      const parent = parentPath(path) ?? '';
      this.#below.set(parent, add(this.#below.get(parent) ?? {}, owed));
    }
  }

  get values(): ReadonlyMap<string, QuotaValues> {
    return this.#values;
  }

  /** Replaces the values of one role, and corrects the sums of its ancestors. */
  set(path: string, values: QuotaValues): void {
    const before = pathAndAncestors(path).map((role) => [role, this.owedTo(role)] as const);
    this.#values.set(path, values);
    for (const [role, owed] of before) {
      const parent = parentPath(role) ?? '';
      this.#below.set(parent, subtract(add(this.ofChildren(parent), this.owedTo(role)), owed));
    }
  }

  limitsOf(path: string): Resources {
    return this.#values.get(path)?.limits ?? {};
  }

  owedTo(path: string): Resources {
    return max(this.#values.get(path)?.guarantees ?? {}, this.ofChildren(path));
  }

  ofChildren(path: string): Resources {
    return this.#below.get(path) ?? {};
  }

  ofAll(): Resources {
    return this.ofChildren('');
  }

  /**
   * Returns the upper bound for the guarantees of a role's sub-roles. The bound is the role's own
   * guarantee for the resource, or its limit if it has no guarantee.
   */
  boundOf(
    path: string,
    name: string,
  ): { readonly field: 'guarantees' | 'limits'; readonly amount: number } | undefined {
    const { guarantees, limits } = this.#values.get(path) ?? { guarantees: {}, limits: {} };
    const guarantee = guarantees[name];
    if (guarantee !== undefined) return { field: 'guarantees', amount: guarantee };
    const limit = limits[name];
    return limit === undefined ? undefined : { field: 'limits', amount: limit };
  }
}

/** Returns the amounts that a quota sets in one pool. */
export const quotaIn = ({ pools }: QuotaValues, pool: string): QuotaValues =>
  pools?.find(({ name }) => name === pool) ?? { guarantees: {}, limits: {} };

/** The guarantees for the whole cluster, those of each pool, and both together. */
export class GuaranteeTrees {
  readonly cluster: GuaranteeTree;
  readonly #pools = new Map<string, GuaranteeTree>();
  /** Until a quota names a pool, it would equal the tree of the cluster. */
  #together: GuaranteeTree | undefined;
  readonly #isLive: (pool: string) => boolean;

  /** The guarantees of a pool that is not live take nothing from the cluster. */
  constructor(values: ReadonlyMap<string, QuotaValues>, isLive: (pool: string) => boolean) {
    this.cluster = new GuaranteeTree(values);
    this.#isLive = isLive;
    for (const [path, quota] of values) if (quota.pools !== undefined) this.set(path, quota);
  }

  set(path: string, values: QuotaValues): void {
    this.cluster.set(path, values);
    if (values.pools !== undefined) this.#together ??= new GuaranteeTree(this.cluster.values);
    if (this.#together === undefined) return;
    for (const { name } of values.pools ?? []) this.inPool(name);
    for (const [pool, tree] of this.#pools) tree.set(path, quotaIn(values, pool));
    for (const role of pathAndAncestors(path)) {
      const guarantees = max(this.cluster.owedTo(role), this.owedInPools(role, this.#isLive));
      this.#together.set(role, { guarantees, limits: {} });
    }
  }

  inPool(pool: string): GuaranteeTree {
    return entryOf(this.#pools, pool, () => new GuaranteeTree(new Map()));
  }

  /** Adds up what a role and its sub-roles are guaranteed in single pools. */
  owedInPools(path: string, counts: (pool: string) => boolean = () => true): Resources {
    return sumOf([...this.#pools].map(([pool, tree]) => (counts(pool) ? tree.owedTo(path) : {})));
  }

  /** Returns what all guarantees need. Use in a pool also counts towards a cluster guarantee. */
  ofAll(): Resources {
    return (this.#together ?? this.cluster).ofAll();
  }
}
