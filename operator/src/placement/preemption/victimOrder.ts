import { dominantShare } from '../../../../common/model/dominantShare.ts';
import { type TaskGroup, TIER_RANK } from '../../../../common/model/job.ts';
import {
  add,
  amountOf,
  type Resources,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import { comparePaths, pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { RoleSums } from '../../allocator/roleSums.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Forecast } from './forecast.ts';
import { ruleFor } from './rules.ts';
import type { Standing } from './taskIndex.ts';

/** A waiting task gets other room, if there is any, rather than wait longer for a task to end. */
export const MAX_WAIT_MS = 120_000;

/** The cost of a preemption. The first number that differs decides, and less is better. */
export type Damage = readonly number[];

export function compareDamage(left: Damage, right: Damage): number {
  for (let at = 0; at < Math.max(left.length, right.length); at++) {
    const difference = (left[at] ?? 0) - (right[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** Decides which tasks may be victims, and which of them go first. */
export class VictimOrder {
  readonly #forecast: Forecast;
  readonly #roles: ReadonlyMap<string, RoleSpec>;
  readonly #wasRefused: (uid: string) => boolean;
  readonly standingOf: (task: TaskView) => Standing;
  /** The ready tasks that each job loses in the forecast. */
  readonly #lost = new Map<string | undefined, number>();
  #held: { readonly byRole: Map<string, Resources>; readonly total: Resources } | undefined;
  #places: ReadonlyMap<string, number> | undefined;

  constructor(
    forecast: Forecast,
    roles: readonly RoleSpec[],
    standingOf: (task: TaskView) => Standing,
    wasRefused: (uid: string) => boolean,
  ) {
    this.#wasRefused = wasRefused;
    this.#forecast = forecast;
    this.#roles = new Map(roles.map((role) => [role.path, role]));
    this.standingOf = standingOf;
  }

  mayPreempt(group: TaskGroup, task: TaskView): boolean {
    return (
      !task.deleting &&
      task.jobKey !== group.jobKey &&
      ruleFor(group, this.standingOf(task)) !== undefined &&
      !this.#forecast.isAnchor(task, group)
    );
  }

  /** Whether any task that stays ranks below the group. */
  hasVictimsFor(group: TaskGroup): boolean {
    return this.#forecast.index
      .kinds()
      .some(({ rank, staying }) => staying > 0 && ruleFor(group, rank) !== undefined);
  }

  /** Notes that a task will end (1) or stay after all (-1), for its role's share and its job. */
  noteLoss(task: TaskView, by: 1 | -1): void {
    if (isServing(task)) this.#lost.set(task.jobUid, (this.#lost.get(task.jobUid) ?? 0) + by);
    this.#held ??= this.#sumTasks();
    const { byRole } = this.#held;
    for (const path of pathAndAncestors(task.role))
      byRole.set(path, (by === 1 ? subtract : add)(byRole.get(path) ?? {}, task.resources));
    this.#places = undefined;
  }

  /**
   * Returns the damage of stopping the victims. The criteria are, in this order:
   * 1. the fewest production tasks;
   * 2. the fewest tasks whose eviction was refused before, so that all others are tried first;
   * 3. the lowest tier;
   * 4. the fewest tasks that a job needs for its `sla.minAvailable`;
   * 5. no task that may take longer than `MAX_WAIT_MS` to stop;
   * 6. the fewest tasks;
   * 7. the roles that are furthest above their share;
   * 8. the lowest priorities. Step 7 never ties two roles, so priorities compare within a role;
   * 9. `crowding`, which lets the preempting job spread;
   * 10. the youngest tasks, then the smallest.
   * Guarantees: adding a victim always increases the damage.
   */
  damageOf(victims: readonly TaskView[], crowding = 0): Damage {
    let [production, refused, tier, slow, roles, priorities, size] = [0, 0, 0, 0, 0, 0, 0];
    let oldestMs = Number.MAX_SAFE_INTEGER;
    for (const task of victims) {
      const standing = this.standingOf(task);
      if (standing.tier === 'production') production += 1;
      if (this.#wasRefused(task.pod.metadata.uid ?? '')) refused += 1;
      if ((task.pod.spec.terminationGracePeriodSeconds ?? 0) * 1000 > MAX_WAIT_MS) slow = 1;
      tier = Math.max(tier, TIER_RANK[standing.tier]);
      roles += this.placeOf(task.role);
      priorities += standing.priority;
      oldestMs = Math.min(oldestMs, task.startedAtMs ?? task.createdAtMs);
      size += amountOf(task.resources, 'cpus') * 4 + amountOf(task.resources, 'mem') / 2 ** 20;
    }
    const needed = this.#neededAmong(victims);
    const count = victims.length;
    return [
      production,
      refused,
      tier,
      needed,
      slow,
      count,
      roles,
      priorities,
      crowding,
      -oldestMs,
      size,
    ];
  }

  #neededAmong(victims: readonly TaskView[]): number {
    let needed = 0;
    for (const [at, task] of victims.entries()) {
      const { spare } = this.standingOf(task);
      if (spare === Number.POSITIVE_INFINITY || !isServing(task)) continue;
      const before = victims
        .slice(0, at)
        .filter((it) => it.jobUid === task.jobUid && isServing(it));
      if (before.length + (this.#lost.get(task.jobUid) ?? 0) >= spare) needed += 1;
    }
    return needed;
  }

  /** The position of a role, where 0 is the role furthest above its share. */
  placeOf(role: string): number {
    this.#places ??= this.#orderRoles();
    return this.#places.get(role) ?? 0;
  }

  /**
   * Reverses the allocator's order: siblings compare by weighted share, from the root down. A role
   * within its guarantee comes after all others.
   */
  #orderRoles(): ReadonlyMap<string, number> {
    this.#held ??= this.#sumTasks();
    const { byRole, total } = this.#held;
    const shareOf = (path: string): number => {
      const { weightMilli = 1000, guarantees = {} } = this.#roles.get(path) ?? {};
      const held = byRole.get(path) ?? {};
      const isGuaranteed = Object.keys(guarantees).some(
        (name) => name in held && amountOf(held, name) <= amountOf(guarantees, name),
      );
      return dominantShare(held, total).share / weightMilli - (isGuaranteed ? 1 : 0);
    };
    const roles = [...byRole.keys()]
      .map((role) => ({ role, shares: pathAndAncestors(role).map(shareOf).toReversed() }))
      .toSorted(
        (left, right) =>
          compareDamage(right.shares, left.shares) || comparePaths(left.role, right.role),
      );
    return new Map(roles.map(({ role }, place) => [role, place]));
  }

  #sumTasks() {
    const { index, agents } = this.#forecast;
    const sums = new RoleSums();
    for (const { rank, resources } of index.kinds()) sums.add(rank.role, resources);
    return {
      byRole: new Map(sums.withSubRoles()),
      total: sumOf(Array.from(agents.values(), ({ total }) => total)),
    };
  }
}

/** Whether a task counts towards its job's `sla.minAvailable`. */
export const isServing = (task: TaskView): boolean =>
  task.readySinceMs !== undefined && !task.deleting && !task.terminal;
