import type { RolePath } from '../../../common/model/ids.ts';
import { lazy } from '../../../common/model/memo.ts';
import { amountOf, type Resources, resources } from '../../../common/model/resources.ts';
import { comparePaths, parentPath, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { RoleConsumption, RoleSpec } from './types.ts';

/** The roles that have a guarantee, and their ancestors. */
interface GuaranteedRoles {
  /** The specs of all roles, with or without a guarantee. */
  readonly specs: ReadonlyMap<string, RoleSpec>;
  /** The children of each role, sorted. The key of the top-level roles is undefined. */
  readonly children: ReadonlyMap<string | undefined, readonly string[]>;
  readonly resourceNames: ReadonlySet<string>;
  readonly sum: () => Resources;
}

const trees = new WeakMap<readonly RoleSpec[], GuaranteedRoles>();

/** Returns the tree of guaranteed roles. Lists of roles are immutable, so it is built once. */
export function guaranteedRoles(roles: readonly RoleSpec[]): GuaranteedRoles {
  const known = trees.get(roles);
  if (known !== undefined) return known;
  const guaranteed = roles.filter(({ guarantees }) => Object.keys(guarantees).length > 0);
  const paths = new Set(guaranteed.flatMap(({ path }) => pathAndAncestors(path)));
  const tree = {
    specs: new Map(roles.map((role) => [role.path, role])),
    children: Map.groupBy([...paths].toSorted(comparePaths), (path) => parentPath(path)),
    resourceNames: new Set(guaranteed.flatMap(({ guarantees }) => Object.keys(guarantees))),
    sum: lazy(() => unmetGuarantees(roles, new Map())),
  };
  trees.set(roles, tree);
  return tree;
}

/** Returns the least amount that counts as the guarantee of a role with this consumption. */
export type GuaranteeFloor = (path: string, consumed: number) => number;

/** The unmet guarantees of one resource. `QuotaColumns` keeps the same figures for offers. */
export class UnmetResource {
  readonly #tree: GuaranteedRoles;
  #consumed: RoleConsumption['consumed'];
  readonly #name: string;
  readonly #ofRole = new Map<string, number>();
  readonly #floorOf: GuaranteeFloor | undefined;

  constructor({ roles, consumed }: RoleConsumption, name: string, floorOf?: GuaranteeFloor) {
    this.#floorOf = floorOf;
    this.#tree = guaranteedRoles(roles);
    this.#consumed = consumed;
    this.#name = name;
  }

  /** Returns the role's children that have a guarantee at or below them. */
  childrenOf(path: string | undefined): readonly string[] {
    return this.#tree.children.get(path) ?? [];
  }

  /** Returns `guarantee − consumed`, which may be negative. */
  guaranteeLeft(path: string): number {
    const guarantee = this.#tree.specs.get(path)?.guarantees[this.#name] ?? 0;
    const consumed = this.#consumedBy(path);
    return Math.max(guarantee, this.#floorOf?.(path, consumed) ?? 0) - consumed;
  }

  /** Returns `limit − consumed`, which may be negative, and is infinite without a limit. */
  limitLeft(path: string): number {
    const limit = this.#tree.specs.get(path)?.limits[this.#name] ?? Number.POSITIVE_INFINITY;
    return limit - this.#consumedBy(path);
  }

  /**
   * Returns the amount that the role and its sub-roles still need, within the role's limit. Their
   * guarantees overlap, so only the larger of the two amounts counts.
   */
  of(path: string): number {
    const known = this.#ofRole.get(path);
    if (known !== undefined) return known;
    const lacking = Math.max(this.guaranteeLeft(path), this.below(path));
    const unmet = Math.max(0, Math.min(lacking, this.limitLeft(path)));
    this.#ofRole.set(path, unmet);
    return unmet;
  }

  /** Continues with a consumption that differs only in `paths`, which include their ancestors. */
  refresh(consumed: RoleConsumption['consumed'], paths: readonly string[]): void {
    this.#consumed = consumed;
    for (const path of paths) this.#ofRole.delete(path);
  }

  below(path: string | undefined): number {
    let sum = 0;
    for (const child of this.childrenOf(path)) sum += this.of(child);
    return sum;
  }

  /** Returns the highest role at or below `path` whose own guarantee is unmet. */
  holderIn(path: string): RolePath {
    const child = this.childrenOf(path).find((candidate) => this.of(candidate) > 0);
    const isOwn = this.guaranteeLeft(path) > 0 || child === undefined;
    return isOwn ? (path as RolePath) : this.holderIn(child);
  }

  #consumedBy(path: string): number {
    const consumed = this.#consumed.get(path);
    return consumed === undefined ? 0 : amountOf(consumed, this.#name);
  }
}

/** Returns the sum of the unmet guarantees of all roles. */
export function unmetGuarantees(
  roles: readonly RoleSpec[],
  consumed: RoleConsumption['consumed'],
): Resources {
  const sums = [...guaranteedRoles(roles).resourceNames].map((name) => [
    name,
    new UnmetResource({ roles, consumed }, name).below(undefined),
  ]);
  return resources(Object.fromEntries(sums));
}

/** Returns the sum of the guarantees of all roles, met or not. */
export const sumOfGuarantees = (roles: readonly RoleSpec[]): Resources =>
  guaranteedRoles(roles).sum();
