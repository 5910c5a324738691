import type { Tier } from '../../../common/model/job.ts';
import { add, amountOf, type Resources } from '../../../common/model/resources.ts';
import { comparePaths, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { RoleSpec, TierAmounts } from './types.ts';

/**
 * A task's data for tier limits. These limits count all of a task's resources, including reserved
 * and revocable resources.
 */
export interface TierTask {
  readonly role: string;
  readonly tier: Tier;
  readonly resources: Resources;
  readonly revocable: Resources;
}

/** Maps each role to the resources that its tasks use in each tier. Sub-roles are included. */
export type TierUse = ReadonlyMap<string, TierAmounts>;

export interface TierExcess {
  /**
   * The role whose limit would be exceeded: the task's role or one of its ancestors. If there are
   * several, this is the nearest.
   */
  readonly role: string;
  readonly tier: Tier;
  readonly resource: string;
  readonly limit: number;
  readonly consumed: number;
  readonly requested: number;
}

export const hasTierLimits = (roles: readonly RoleSpec[]): boolean =>
  roles.some((role) => role.tierLimits !== undefined);

export function tierUseOf(tasks: Iterable<TierTask>): TierUse {
  const use = new Map<string, { [One in Tier]?: Resources }>();
  for (const task of tasks) charge(use, task);
  return use;
}

function charge(use: Map<string, { [One in Tier]?: Resources }>, task: TierTask): void {
  for (const path of pathAndAncestors(task.role)) {
    const tiers = use.get(path) ?? {};
    use.set(path, tiers);
    tiers[task.tier] = add(tiers[task.tier] ?? {}, held(task));
  }
}

const held = (task: Pick<TierTask, 'resources' | 'revocable'>): Resources =>
  add(task.resources, task.revocable);

/** Returns the tier limits that starting `task` would exceed, starting with the nearest role. */
export function tierExcesses(
  roles: readonly RoleSpec[],
  use: TierUse,
  task: TierTask,
): readonly TierExcess[] {
  const excesses: TierExcess[] = [];
  const specs = new Map<string, RoleSpec>(roles.map((spec) => [spec.path, spec]));
  const asked = held(task);
  for (const path of pathAndAncestors(task.role)) {
    const limits = specs.get(path)?.tierLimits?.[task.tier] ?? {};
    for (const resource of Object.keys(limits).toSorted(comparePaths)) {
      const limit = amountOf(limits, resource);
      const consumed = amountOf(use.get(path)?.[task.tier] ?? {}, resource);
      const requested = amountOf(asked, resource);
      if (requested > 0 && consumed + requested > limit)
        excesses.push({ role: path, tier: task.tier, resource, limit, consumed, requested });
    }
  }
  return excesses;
}

/**
 * Checks a sequence of new tasks against tier limits, counting the live tasks and the tasks
 * accepted so far.
 */
export class TierMeter {
  readonly roles: readonly RoleSpec[];
  readonly use = new Map<string, { [One in Tier]?: Resources }>();

  constructor(roles: readonly RoleSpec[], live: Iterable<TierTask>) {
    this.roles = roles.filter((role) => role.tierLimits !== undefined);
    for (const task of live) charge(this.use, task);
  }

  excess(task: TierTask): TierExcess | null {
    return tierExcesses(this.roles, this.use, task)[0] ?? null;
  }

  take(task: TierTask): void {
    charge(this.use, task);
  }
}
