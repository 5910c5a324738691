import {
  commonAncestor,
  parentPath,
  pathAndAncestors,
  roleLabel,
} from '../../../common/model/rolePaths.ts';
import type { ReclaimPolicy } from '../../../common/model/sharing.ts';
import { parseQuantity } from '../../../common/schema/quantity.ts';
import { type ClusterFacts, objectsOf, type Role } from './facts.ts';

type Amounts = { readonly [resource: string]: string } | undefined;

const exceeds = (amounts: Amounts, others?: Amounts): boolean =>
  Object.entries(amounts ?? {}).some(
    ([name, text]) =>
      (parseQuantity(name, text) ?? 0) > (parseQuantity(name, others?.[name] ?? 0) ?? 0),
  );

/** What the Roles say about reclaim. Where a figure is missing, each answer is the one that warns. */
export class RoleShares {
  readonly #roles: readonly Role[];
  readonly #byName: ReadonlyMap<string, Role>;
  readonly #topLevel: ReclaimPolicy;

  constructor(facts: ClusterFacts) {
    this.#roles = objectsOf(facts, 'Role');
    const names = [roleLabel, String].flatMap((nameOf) =>
      this.#roles.map((role) => [nameOf(role.spec.path), role] as const),
    );
    this.#byName = new Map(names);
    this.#topLevel = facts.topLevelReclaim ?? 'FairShare';
  }

  /** Returns the path of a role that may be written as in a label. */
  pathOf(name: string): string {
    return this.#byName.get(name)?.spec.path ?? name;
  }

  mayPreempt(path: string): boolean {
    return this.#byName.get(path)?.spec.preemption?.enabled !== false;
  }

  #reclaimAt(level: string | undefined): ReclaimPolicy {
    if (level === undefined) return this.#topLevel;
    return this.#byName.get(level)?.spec.sharing?.reclaim ?? 'Never';
  }

  /** Returns the policy between two roles, or the strongest that applies to the first one. */
  reclaimBetween(path: string, other?: string): ReclaimPolicy {
    if (other !== undefined) return this.#reclaimAt(commonAncestor(path, other));
    const policies = [...pathAndAncestors(path), undefined].map((level) => this.#reclaimAt(level));
    return (['FairShare', 'Guarantee'] as const).find((it) => policies.includes(it)) ?? 'Never';
  }

  /** The figures of a role for the whole cluster, and for each pool. */
  #figuresOf(path: string) {
    const status = this.#byName.get(path)?.status;
    return status === undefined ? [] : [status, ...(status.pools ?? [])];
  }

  /** True if the role's share has room in each resource that a task `needs`, as far as that is known. */
  isBelowShare(path: string, needs: readonly string[]): boolean {
    const figures = this.#figuresOf(path);
    const hasRoom = (entitlement: Amounts, allocated: Amounts): boolean =>
      exceeds(entitlement, allocated) &&
      Object.entries(entitlement ?? {})
        .filter(([name]) => needs.includes(name))
        .every(([name, amount]) => exceeds({ [name]: amount }, allocated));
    return (
      figures.every(({ entitlement }) => entitlement === undefined) ||
      figures.some(({ entitlement, allocated }) => hasRoom(entitlement, allocated))
    );
  }

  isBelowGuarantee(path: string): boolean {
    return pathAndAncestors(path)
      .flatMap((each) => this.#figuresOf(each))
      .some(({ guaranteed, allocated }) => exceeds(guaranteed, allocated));
  }

  /** True if the role holds more than it would if all its siblings wanted everything. */
  isAboveBaseShare(path: string): boolean {
    const percent = pathAndAncestors(path).reduce((part, each) => part * this.#partOf(each), 100);
    const figures = this.#figuresOf(path);
    return (
      figures.length === 0 ||
      figures.some(
        ({ borrowed, dominantShare = '' }) =>
          exceeds(borrowed) || Number.parseFloat(dominantShare) > percent,
      )
    );
  }

  #partOf(path: string): number {
    const weightOf = (role: Role | undefined): number => role?.spec.weight ?? 1;
    const others = this.#roles.filter(
      ({ spec }) => spec.path !== path && parentPath(spec.path) === parentPath(path),
    );
    const own = weightOf(this.#byName.get(path));
    return own / others.reduce((sum, role) => sum + weightOf(role), own);
  }

  hasUsageHistory(path: string): boolean {
    return pathAndAncestors(path).some((each) => this.#byName.get(each)?.status?.pastUse?.length);
  }

  /** True if the role runs in several pools, and beyond its share in one. */
  borrowsInOnePool(path: string): boolean {
    const pools = this.#byName.get(path)?.status?.pools ?? [];
    return pools.length > 1 && pools.some(({ borrowed }) => exceeds(borrowed));
  }
}
