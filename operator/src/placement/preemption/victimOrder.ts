import { dominantShare } from '../../../../common/model/dominantShare.ts';
import { TIER_RANK } from '../../../../common/model/job.ts';
import { memoize } from '../../../../common/model/memo.ts';
import {
  add,
  amountOf,
  isEmpty,
  type Resources,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import { comparePaths, pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { ownPath } from '../../sharing/decideEntitlements.ts';
import { ownerKindOf } from '../../tasks/ownerKinds.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Forecast } from './forecast.ts';
import type { Standing, TaskKind } from './taskIndex.ts';

/**
 * A task that may take longer than this to stop counts as slow. Preemption avoids waiting for slow
 * tasks if it can find room elsewhere.
 */
export const MAX_WAIT_MS = 120_000;

/**
 * The cost of a preemption, as a list of criteria that `VictimOrder.damageOf` describes. Two lists
 * are compared at the first number that differs, and less is better.
 */
export type Damage = readonly number[];

export function compareDamage(left: Damage, right: Damage): number {
  for (let at = 0; at < Math.max(left.length, right.length); at++) {
    const difference = (left[at] ?? 0) - (right[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

/**
 * Limits how often the roles are sorted by share. With up to this many roles, they are sorted after
 * every victim. With twice as many, they are sorted after every second victim, and so on. The cost
 * of sorting per victim thus stays about the same.
 */
const ROLES_PER_LOSS = 20;

/** Ranks possible victims by the damage that their eviction causes. */
export class VictimOrder {
  readonly #forecast: Forecast;
  readonly #roles: ReadonlyMap<string, RoleSpec>;
  readonly #wasRefused: (uid: string) => boolean;
  readonly standingOf: (task: TaskView) => Standing;
  /** The number of ready tasks that each job loses in the forecast, by job uid. */
  readonly #lost = new Map<string | undefined, number>();
  /** How many members of each gang are victims in the forecast, by job uid. */
  readonly #lostMembers = new Map<string | undefined, number>();
  readonly #gangs = new Map<string | undefined, { members: number; sinceMs: number }>();
  /** The number of ready Pods in each PodSet of a Deployment or StatefulSet, by job uid. */
  readonly #replicas = new Map<string | undefined, number>();
  readonly #shares = new Map<string, readonly number[]>();
  readonly #held = new Map<string, Resources>();
  /** The calls of `noteLoss` that are not yet applied to the sums in `#held`. */
  #unsummed: (readonly [TaskView, 1 | -1])[] = [];
  #unsortedLosses = 0;
  #places: ReadonlyMap<string, number> | undefined;

  constructor(
    forecast: Forecast,
    roles: readonly RoleSpec[],
    standingOf: (task: TaskView) => Standing,
    wasRefused: (uid: string) => boolean,
  ) {
    this.#wasRefused = wasRefused;
    this.#forecast = forecast;
    this.#roles = specsByPath(roles);
    this.standingOf = standingOf;
  }

  /**
   * Returns when a task started. For a member of a gang, returns the later of two times: when the
   * member started, and when the gang reached its minimum size.
   */
  runsSinceMs(task: TaskView): number {
    const isMember = this.standingOf(task).gang !== undefined;
    return Math.max(startOf(task), isMember ? this.#gangOf(task).sinceMs : 0);
  }

  /** Returns how many members of the task's gang remain once the chosen victims have ended. */
  membersLeft(task: TaskView): number {
    return this.#gangOf(task).members - (this.#lostMembers.get(task.jobUid) ?? 0);
  }

  #gangOf(task: TaskView) {
    const known = this.#gangs.get(task.jobUid);
    if (known !== undefined) return known;
    const members = this.#forecast.index
      .tasksOfJob(task.jobUid)
      .filter((member) => !member.deleting);
    const starts = members.map(startOf).sort((left, right) => left - right);
    const sinceMs = starts.slice(0, this.standingOf(task).gang?.minCount).at(-1) ?? 0;
    const gang = { members: members.length, sinceMs };
    this.#gangs.set(task.jobUid, gang);
    return gang;
  }

  /**
   * Records that a task will end (1), or will stay after all (-1). That changes its role's share,
   * and the number of tasks that its job can still lose.
   */
  noteLoss(task: TaskView, by: 1 | -1): void {
    if (isServing(task)) this.#lost.set(task.jobUid, (this.#lost.get(task.jobUid) ?? 0) + by);
    this.#unsummed.push([task, by]);
    this.#unsortedLosses += 1;
    if (this.#unsortedLosses * ROLES_PER_LOSS >= (this.#places?.size ?? 0)) {
      [this.#places, this.#unsortedLosses] = [undefined, 0];
      this.#shares.clear();
    }
    if (!task.deleting && this.standingOf(task).gang !== undefined)
      this.#lostMembers.set(task.jobUid, (this.#lostMembers.get(task.jobUid) ?? 0) + by);
  }

  /**
   * Returns the damage of stopping the victims. A set of victims is better if it has, in this
   * order:
   * 1. fewer production tasks;
   * 2. fewer tasks whose eviction was refused before, so that all other tasks are tried first;
   * 3. a lower tier (the highest tier among the victims counts);
   * 4. fewer losses of needed tasks. A job needs its `sla.minAvailable`, a gang needs its minimum
   *    size, and a service needs its last ready Pod. Each Pod owned by a victim counts too;
   * 5. no task that may take longer than `MAX_WAIT_MS` to stop;
   * 6. fewer tasks. If a gang falls below its minimum size, each of its members counts once;
   * 7. roles that are further above their share;
   * 8. lower priorities. Two roles never tie in step 7, so this compares priorities within a role;
   * 9. a greater `gain`: the freed room also fits other waiting tasks (`Candidates.#gainOn`);
   * 10. less `crowding`: the agent has fewer tasks of the preempting job, so that the job spreads;
   * 11. younger tasks, then smaller tasks.
   * Guarantees: adding a victim always increases the damage.
   */
  damageOf(victims: readonly TaskView[], crowding = 0, gain = 0): Damage {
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
    const gangs = this.#gangsAmong(victims);
    const needed = this.#neededAmong(victims) + gangs.needed;
    const count = victims.length + gangs.further;
    return [
      production,
      refused,
      tier,
      needed,
      slow,
      count,
      roles,
      priorities,
      -gain,
      crowding,
      -oldestMs,
      size,
    ];
  }

  #gangsAmong(victims: readonly TaskView[]): { needed: number; further: number } {
    const cost = { needed: 0, further: 0 };
    const members = victims.filter((task) => this.standingOf(task).gang !== undefined);
    if (members.length === 0) return cost;
    for (const ofGang of Map.groupBy(members, ({ jobUid }) => jobUid).values()) {
      const task = ofGang[0] as TaskView;
      const [left, minCount] = [this.membersLeft(task), this.standingOf(task).gang?.minCount ?? 0];
      if (left - ofGang.length >= minCount) continue;
      const isBroken = left < minCount && (this.#lostMembers.get(task.jobUid) ?? 0) > 0;
      cost.needed += isBroken ? 0 : left;
      cost.further += (isBroken ? 0 : left) - ofGang.length;
    }
    return cost;
  }

  #neededAmong(victims: readonly TaskView[]): number {
    let needed = 0;
    for (const [at, task] of victims.entries()) {
      const { spare: ofJob, dependants = 0 } = this.standingOf(task);
      const spare = Math.min(ofJob, this.#spareReplicas(task));
      needed += dependants;
      if (spare === Number.POSITIVE_INFINITY || !isServing(task)) continue;
      const before = victims
        .slice(0, at)
        .filter((victim) => victim.jobUid === task.jobUid && isServing(victim));
      if (before.length + (this.#lost.get(task.jobUid) ?? 0) >= spare) needed += 1;
    }
    return needed;
  }

  /** Returns how many ready Pods a Deployment or StatefulSet can lose and still serve. */
  #spareReplicas({ pod, jobUid }: TaskView): number {
    if (!ownerKindOf(pod.guest?.owner).isService) return Number.POSITIVE_INFINITY;
    const ready =
      this.#replicas.get(jobUid) ??
      this.#forecast.index.tasksOfJob(jobUid).filter(isServing).length;
    this.#replicas.set(jobUid, ready);
    return ready - 1;
  }

  /**
   * Returns a role's position when the roles are sorted by share, highest first. Victims are
   * preferably taken from the role at position 0.
   */
  placeOf(role: string): number {
    this.#places ??= this.#orderRoles();
    return this.#places.get(role) ?? 0;
  }

  /**
   * Compares the weighted shares of two roles, as the allocator does. The result is positive if
   * `left` has the higher share. The comparison descends the role tree from the root. At each
   * level, a role within its guarantee ranks below a role that is not.
   */
  compareShares(left: string, right: string): number {
    return compareDamage(this.#sharesOf(left), this.#sharesOf(right));
  }

  #sharesOf(role: string): readonly number[] {
    const shares = this.#shares.get(role) ?? this.#pathsOf(role).map((path) => this.#shareOf(path));
    this.#shares.set(role, shares);
    return shares;
  }

  #pathsOf(role: string): readonly string[] {
    return pathsByRole(this.#forecast.index.kinds()).get(role) ?? pathsDownTo(role);
  }

  #shareOf(path: string): number {
    const { weightMilli = 1000, guarantees = {} } = this.#roles.get(path) ?? {};
    const held = this.#heldNow().get(path) ?? {};
    let isGuaranteed = false;
    for (const name in guarantees)
      isGuaranteed ||=
        (name in held || isEmpty(held)) && amountOf(held, name) <= amountOf(guarantees, name);
    return (
      dominantShare(held, totalOf(this.#forecast.agents)).share / weightMilli -
      (isGuaranteed ? 1 : 0)
    );
  }

  #orderRoles(): ReadonlyMap<string, number> {
    const roles = Array.from(pathsByRole(this.#forecast.index.kinds()).keys(), (role) => ({
      role,
      shares: this.#sharesOf(role),
    })).sort(
      (left, right) =>
        compareDamage(right.shares, left.shares) || comparePaths(left.role, right.role),
    );
    return new Map(roles.map(({ role }, place) => [role, place]));
  }

  /**
   * Returns the resources that each role uses once the victims have ended. The entry for a role
   * includes its sub-roles, and the entry for `ownPath(role)` does not.
   */
  #heldNow(): ReadonlyMap<string, Resources> {
    if (this.#held.size === 0)
      for (const { rank, resources } of this.#forecast.index.kinds())
        this.#charge(rank.role, resources, add);
    for (const [{ role, resources }, by] of this.#unsummed)
      this.#charge(role, resources, by === 1 ? subtract : add);
    this.#unsummed = [];
    return this.#held;
  }

  #charge(role: string, resources: Resources, adjust: typeof add): void {
    for (const path of this.#pathsOf(role))
      this.#held.set(path, adjust(this.#held.get(path) ?? {}, resources));
  }
}

const pathsDownTo = (role: string) => pathAndAncestors(ownPath(role)).toReversed();
const pathsByRole = memoize(
  (kinds: readonly TaskKind[]) =>
    new Map<string, readonly string[]>(
      kinds.map(({ rank: { role } }) => [role, pathsDownTo(role)]),
    ),
);
const specsByPath = memoize(
  (roles: readonly RoleSpec[]) => new Map(roles.map((role) => [role.path, role])),
);
const totalOf = memoize((agents: Forecast['agents']) =>
  sumOf(Array.from(agents.values(), ({ total }) => total)),
);

/**
 * Returns when a task started, by the API server's clock. A node's clock may be wrong. So this
 * function takes only the duration of the Pod's startup from the node, and adds it to the Pod's
 * creation time.
 */
function startOf({ pod, createdAtMs, startedAtMs }: TaskView): number {
  const arrivedMs = timeOf(pod.status?.startTime) ?? createdAtMs;
  return createdAtMs + Math.max(0, (startedAtMs ?? arrivedMs) - arrivedMs);
}

/** Whether a task counts towards its job's `sla.minAvailable`. */
export const isServing = (task: TaskView): boolean =>
  task.readySinceMs !== undefined && !task.deleting && !task.terminal;
