import { amountOf } from '../../../common/model/resources.ts';
import { parentPath, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { hasReclaim, sharingAt } from './sharingAt.ts';
import type { RoleConsumption, RoleSpec } from './types.ts';
import { guaranteedRoles, UnmetResource } from './unmetGuarantees.ts';

/** Whether any unused guarantee may be lent. */
export const lendsGuarantees = (roles: readonly RoleSpec[]): boolean =>
  hasReclaim(roles) && guaranteedRoles(roles).resourceNames.size > 0;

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

  constructor(consumption: RoleConsumption, name: string) {
    this.unmet = new UnmetResource(consumption, name);
    this.#consumption = consumption;
    this.#name = name;
    this.#sumChildren(undefined);
  }

  /**
   * Reads the consumption of some roles again, after the caller has changed it in place. `paths`
   * must include their ancestors.
   */
  refresh(paths: readonly string[]): void {
    for (const path of paths) this.#ofRole.delete(path);
    this.unmet.refresh(this.#consumption.consumed, paths);
    this.#sumChildren(undefined);
  }

  /** Continues with another consumption of the same roles, and reads only those that differ. */
  moveTo(consumption: RoleConsumption): void {
    const before = this.#consumption;
    this.#consumption = consumption;
    const changed = [
      ...differences(before.consumed, consumption.consumed),
      ...differences(before.preemptible, consumption.preemptible),
    ];
    if (consumption !== before) this.refresh(changed.flatMap((path) => pathAndAncestors(path)));
  }

  /** Returns the amount that the children of `path`, other than `except`, keep from a task. */
  below(path: string | undefined, except: string | undefined, isPreemptible: boolean): number {
    const all = this.#ofChildren.get(path) ?? NOTHING;
    const own = this.#ofRole.get(except) ?? NOTHING;
    if (!this.#reclaims(path)) return all.open - own.open;
    const unlent = all.unlent - own.unlent;
    return isPreemptible ? unlent : Math.max(unlent, all.open - own.open - all.spare);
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
    const figures = { open, unlent: Math.min(open, unlent), spare };
    this.#ofRole.set(path, figures);
    return figures;
  }

  #reclaims(path: string | undefined): boolean {
    return sharingAt(this.#consumption.roles, path).reclaim !== 'Never';
  }

  #preemptibleIn(path: string | undefined): number {
    const { preemptible } = this.#consumption;
    if (path !== undefined) return amountOf(preemptible?.get(path) ?? {}, this.#name);
    let sum = 0;
    preemptible?.forEach((amounts, role) => {
      if (!role.includes('/')) sum += amountOf(amounts, this.#name);
    });
    return sum;
  }
}

type ByRole = RoleConsumption['consumed'] | undefined;

function differences(before: ByRole, now: ByRole): readonly string[] {
  const paths: string[] = [];
  if (before === now) return paths;
  for (const [path, amounts] of now ?? []) if (before?.get(path) !== amounts) paths.push(path);
  for (const path of before?.keys() ?? []) if (now?.has(path) !== true) paths.push(path);
  return paths;
}
