import { amountOf } from '../../../common/model/resources.ts';
import { parentPath, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { changedKeys } from './patchedMap.ts';
import { hasGuarantees } from './poolRoles.ts';
import { hasReclaim, sharingAt } from './sharingAt.ts';
import type { RoleConsumption, RoleSpec } from './types.ts';
import { type GuaranteeFloor, guaranteedRoles, UnmetResource } from './unmetGuarantees.ts';

/** Whether any unused guarantee may be lent. */
export const lendsGuarantees = (roles: readonly RoleSpec[]): boolean =>
  hasReclaim(roles) && guaranteedRoles(roles).resourceNames.size > 0;

/** Sets `isUnlent` for those of the `paths` whose guarantee would be lent. */
export function withUnlent(roles: readonly RoleSpec[], paths: readonly string[]) {
  const isKept = (role: RoleSpec): boolean => paths.includes(role.path) && hasGuarantees([role]);
  return hasReclaim(roles) && roles.some(isKept)
    ? roles.map((role) => (isKept(role) ? { ...role, isUnlent: true } : role))
    : roles;
}

/** The guarantees of one role and its sub-roles, or the sums over the children of a role. */
interface Figures {
  /** The unmet guarantees that no borrower within the role occupies. */
  open: number;
  /** The part of `open` that is lent to no task. */
  unlent: number;
  /** The use of preemptible tasks that can still be reclaimed for other guarantees. */
  spare: number;
}

const NOTHING: Figures = { open: 0, unlent: 0, spare: 0 };

/**
 * How much of one resource must stay free for unmet guarantees.
 *
 * A guarantee is lent up the tree as far as reclaim is on without a gap. There a preemptible task
 * may take it. Any other task must leave it alone, but the room of borrowers counts as free,
 * because the owner can reclaim it.
 */
export class KeptGuarantees {
  readonly unmet: UnmetResource;
  #consumption: RoleConsumption;
  readonly #name: string;
  readonly #ofRole = new Map<string | undefined, Figures>();
  readonly #ofChildren = new Map<string | undefined, Figures>();
  /** The top-level roles seen so far, which include all that have preemptible tasks. */
  readonly #topLevel = new Set<string>();

  constructor(consumption: RoleConsumption, name: string, floorOf?: GuaranteeFloor) {
    this.unmet = new UnmetResource(consumption, name, floorOf);
    this.#consumption = consumption;
    this.#name = name;
    this.refresh([...(consumption.preemptible?.keys() ?? [])]);
  }

  /**
   * Reads the consumption of some roles again, after the caller has changed it in place. `paths`
   * must include their ancestors.
   */
  refresh(paths: readonly string[]): void {
    for (const path of paths) {
      this.#ofRole.delete(path);
      if (!path.includes('/')) this.#topLevel.add(path);
    }
    this.unmet.refresh(this.#consumption.consumed, paths);
    this.#sumChildren(undefined);
  }

  /** Continues with another consumption of the same roles, and reads only those that differ. */
  moveTo(consumption: RoleConsumption): void {
    const before = this.#consumption;
    this.#consumption = consumption;
    const changed = [
      ...changedKeys(before.consumed, consumption.consumed),
      ...changedKeys(before.preemptible, consumption.preemptible),
    ];
    if (consumption !== before) this.refresh(changed.flatMap((path) => pathAndAncestors(path)));
  }

  /**
   * Returns the amount that the children of `path`, other than `except`, keep from a task. `more`
   * counts like the unmet guarantee of one more child.
   */
  below(
    path: string | undefined,
    except: string | undefined,
    isPreemptible: boolean,
    more = 0,
  ): number {
    const all = this.#ofChildren.get(path) ?? NOTHING;
    const own = this.#ofRole.get(except) ?? NOTHING;
    const open = all.open - own.open + more;
    if (!this.#reclaims(path)) return open;
    const unlent = all.unlent - own.unlent;
    return isPreemptible ? unlent : Math.max(unlent, open - all.spare);
  }

  /**
   * Returns a function to call with a task's role, each of its ancestors and `undefined`, in this
   * order. Each call returns what the guarantees below that path keep from the task.
   *
   * A guarantee that no borrower covers at one level may be lent further up, so the borrowers there
   * cover it too. Example: `a/y` has an unused guarantee of 1 CPU, and `b` borrows 1 CPU. Within `a`
   * that CPU is kept from production in `a/x`, but in the whole cluster nothing is.
   */
  upwards(isPreemptible: boolean): (path: string | undefined, more?: number) => number {
    let except: string | undefined;
    let [settled, lent] = [0, 0];
    return (path, more = 0) => {
      const kept = this.below(path, except, isPreemptible, more + lent);
      const isLent = kept > 0 && this.#reclaims(path) && !this.#isUnlent(path);
      lent = isLent ? kept - this.below(path, except, true) : 0;
      settled += kept - lent;
      except = path;
      return settled + lent;
    };
  }

  /** Whether the guarantees of a role add to the amount that its parent's children keep. */
  keeps(role: string, isPreemptible: boolean): boolean {
    const parent = parentPath(role);
    return this.below(parent, role, isPreemptible) < this.below(parent, undefined, isPreemptible);
  }

  #sumChildren(path: string | undefined): Figures {
    const sum = { open: 0, unlent: 0, spare: this.#preemptibleIn(path) };
    for (const child of this.unmet.childrenOf(path)) {
      const { open, unlent, spare } = this.#ofRole.get(child) ?? this.#read(child);
      sum.open += open;
      sum.unlent += unlent;
      sum.spare += spare - this.#preemptibleIn(child);
    }
    this.#ofChildren.set(path, sum);
    return sum;
  }

  #read(path: string): Figures {
    const children = this.#sumChildren(path);
    const unlent = this.#reclaims(path) ? children.unlent : children.open;
    const occupied = Math.min(children.open - unlent, children.spare);
    const guaranteeLeft = this.unmet.guaranteeLeft(path);
    const lacking = Math.max(guaranteeLeft, children.open - occupied);
    const open = Math.max(0, Math.min(lacking, this.unmet.limitLeft(path)));
    const spare = Math.max(0, Math.min(children.spare - occupied, -guaranteeLeft));
    const figures = { open, unlent: this.#isUnlent(path) ? open : Math.min(open, unlent), spare };
    this.#ofRole.set(path, figures);
    return figures;
  }

  #isUnlent(path = ''): boolean {
    return guaranteedRoles(this.#consumption.roles).specs.get(path)?.isUnlent === true;
  }

  #reclaims(path: string | undefined): boolean {
    return sharingAt(this.#consumption.roles, path).reclaim !== 'Never';
  }

  #preemptibleIn(path: string | undefined): number {
    const { preemptible } = this.#consumption;
    if (path !== undefined) return amountOf(preemptible?.get(path) ?? {}, this.#name);
    let sum = 0;
    for (const role of this.#topLevel) sum += this.#preemptibleIn(role);
    return sum;
  }
}
