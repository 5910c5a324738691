import { GRADE, isEssential } from '../../../../common/model/grade.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import { TIER_RANK } from '../../../../common/model/job.ts';
import { entryOf, lazy } from '../../../../common/model/memo.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { amountOf, fits } from '../../../../common/model/resources.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { EVICTION_RULES, ruleFor } from '../../sharing/rank.ts';
import { isStore } from '../../tasks/essential.ts';
import { hasLostFirstStart, timeOf } from '../../tasks/podTimes.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { spareAmong } from '../gangParts.ts';
import type { Damage } from './damage.ts';
import { Essentials } from './essentials.ts';
import type { Forecast } from './forecast.ts';
import { RoleShares } from './roleShares.ts';
import { lowestGradeIn, type RunningClass, type Standing } from './taskIndex.ts';

/** A task that may take longer than this to stop is slow. Preemption prefers other victims. */
export const MAX_WAIT_MS = 120_000;

/**
 * Ranks possible victims by the damage that their eviction causes. `damageOf` lists the criteria.
 * The damage depends on the victims that the pass has chosen before, which `noteLoss` records.
 */
export class VictimOrder {
  readonly #forecast: Forecast;
  readonly #roles: readonly RoleSpec[];
  readonly #wasRefused: (uid: string) => boolean;
  /** Returns a task's current role, tier, priority and gang. */
  readonly standingOf: (task: TaskView) => Standing;
  /** Counts only chosen victims as removed, while the forecast also counts those being tried. */
  readonly #essentials: Essentials;
  /** How many members of each gang are victims in the forecast, by job uid. */
  readonly #lostMembers = new Map<string | undefined, number>();
  /** How many more members each gang can lose, by `#minimumKey`. */
  readonly #spare = new Map<string, number>();
  readonly #gangs = new Map<string | undefined, { members: number; sinceMs: number }>();
  readonly #passesOn = new Map<RunningClass, boolean>();
  readonly #kindsByRole = lazy(() =>
    Map.groupBy(this.#forecast.index.kinds(), ({ rank }) => rank.role),
  );
  /** The shares in each pool. The key of the whole cluster is undefined. */
  readonly #shares = new Map<string | undefined, RoleShares>();

  constructor(
    forecast: Forecast,
    roles: readonly RoleSpec[],
    standingOf: (task: TaskView) => Standing,
    wasRefused: (uid: string) => boolean,
  ) {
    this.#wasRefused = wasRefused;
    this.#forecast = forecast;
    this.#roles = roles;
    this.#essentials = new Essentials(forecast.index.quorums);
    this.standingOf = standingOf;
  }

  /** Returns when a task started, or when its gang reached its minimum size if that was later. */
  runsSinceMs(task: TaskView): number {
    const isMember = this.standingOf(task).gang !== undefined;
    return Math.max(startOf(task), isMember ? this.#gangOf(task).sinceMs : 0);
  }

  /** Returns how many members of the task's gang remain once the chosen victims have ended. */
  membersLeft(task: TaskView): number {
    return this.#gangOf(task).members - (this.#lostMembers.get(task.jobUid) ?? 0);
  }

  /** Returns how many more members like this one its gang can lose. It is negative once it breaks. */
  spareMembers(task: TaskView): number {
    return entryOf(this.#spare, this.#minimumKey(task), () => {
      const { gang = { minCount: 0 } } = this.standingOf(task);
      return spareAmong(gang, this.#membersOf(task));
    });
  }

  /** Returns a key for the members that count towards the same minimum: a gang, or one of its parts. */
  #minimumKey(task: TaskView): string {
    const { gang } = this.standingOf(task);
    return `${task.jobUid} ${gang?.needsEachPart && gang.part}`;
  }

  #membersOf({ jobUid }: TaskView): readonly TaskView[] {
    return this.#forecast.index.tasksOfJob(jobUid).filter(({ deleting }) => !deleting);
  }

  #gangOf(task: TaskView) {
    return entryOf(this.#gangs, task.jobUid, () => {
      const members = this.#membersOf(task);
      const starts = members.map(startOf).sort((left, right) => left - right);
      const startsOfMinimum = starts.slice(0, this.standingOf(task).gang?.minCount);
      const sinceMs = startsOfMinimum.at(-1) ?? 0;
      return { members: members.length, sinceMs };
    });
  }

  /** Records that a task will end (1), or will stay after all (-1). */
  noteLoss(task: TaskView, by: 1 | -1): void {
    this.#essentials.setRemoved(task, by === 1);
    this.#sharesIn(undefined).noteLoss(task, by);
    const pool = this.#poolAt(task.agent);
    if (pool !== undefined) this.#sharesIn(pool).noteLoss(task, by);
    if (task.deleting || this.standingOf(task).gang === undefined) return;
    this.#spare.set(this.#minimumKey(task), this.spareMembers(task) - by);
    this.#lostMembers.set(task.jobUid, (this.#lostMembers.get(task.jobUid) ?? 0) + by);
  }

  /**
   * Returns the damage of stopping the victims. A set of victims is better if it has, in this
   * order:
   * 1. fewer production tasks;
   * 2. fewer tasks whose eviction was refused before, so that all other tasks are tried first;
   * 3. a lower tier (the highest tier among the victims counts);
   * 4. fewer essential tasks. Each Pod that a victim owns, or that its replacement would preempt, counts too;
   * 5. fewer essential members of databases and other stores, then fewer tasks that only a drain or a
   *    rollout needs (`margin`), and then fewer tasks that get no retry;
   * 6. fewer members of gangs that fall below their minimum size;
   * 7. no task that may take longer than `MAX_WAIT_MS` to stop;
   * 8. fewer tasks. If a gang falls below its minimum size, each of its members counts once;
   * 9. roles that are further above their share;
   * 10. lower priorities. Step 9 adds up the positions of the victims' roles. Such sums can tie,
   *     so this step may compare the priorities of different roles;
   * 11. a greater `gain`: the freed room also fits other waiting tasks (`Candidates.#gainOn`);
   * 12. fewer tasks from agents that have less than their part of a service, so that it stays spread;
   * 13. less `crowding`: the agent has fewer tasks of the preempting job, so that the job spreads;
   * 14. younger tasks, then smaller tasks.
   *
   * Adding a victim usually increases the damage. It can lower it for a gang with `needsEachPart`,
   * if the added victim is in a part that is already broken (see `#gangsAmong`).
   */
  damageOf(victims: readonly TaskView[], crowding = 0, gain = 0): Damage {
    let production = 0;
    let refused = 0;
    let tier = 0;
    let slow = 0;
    let rolePlaces = 0;
    let priorities = 0;
    let size = 0;
    let oldestMs = Number.MAX_SAFE_INTEGER;
    for (const task of victims) {
      const standing = this.standingOf(task);
      if (standing.tier === 'production') production += 1;
      if (this.#wasRefused(task.pod.metadata.uid ?? '')) refused += 1;
      if ((task.pod.spec.terminationGracePeriodSeconds ?? 0) * 1000 > MAX_WAIT_MS) slow = 1;
      tier = Math.max(tier, TIER_RANK[standing.tier]);
      rolePlaces += this.placeOf(task.role, task.agent);
      priorities += standing.priority;
      oldestMs = Math.min(oldestMs, task.startedAtMs ?? task.createdAtMs);
      // CPU is in thousandths of a core and memory in bytes, so one core counts about as much as 4 GiB.
      size += amountOf(task.resources, 'cpus') * 4 + amountOf(task.resources, 'mem') / 2 ** 20;
    }
    const gangs = this.#gangsAmong(victims);
    const { essential, stores, margin, withoutRetries, sparse } = this.#lossesAmong(victims);
    const count = victims.length + gangs.extraVictims;
    return [
      production,
      refused,
      tier,
      essential,
      stores,
      margin,
      withoutRetries,
      gangs.stopped,
      slow,
      count,
      rolePlaces,
      priorities,
      -gain,
      sparse,
      crowding,
      -oldestMs,
      size,
    ];
  }

  /**
   * Returns the cost of the gangs that these victims take below their minimum. `stopped` counts all
   * members of such gangs, and `extraVictims` is what that adds to the number of victims. A gang
   * that earlier victims have already broken costs nothing, so `extraVictims` may be negative.
   * With `needsEachPart`, only the parts of these victims are checked. If none of those is broken
   * yet, the gang counts as unbroken, even if earlier victims have broken another part.
   */
  #gangsAmong(victims: readonly TaskView[]): { stopped: number; extraVictims: number } {
    const cost = { stopped: 0, extraVictims: 0 };
    const members = victims.filter((task) => this.standingOf(task).gang !== undefined);
    if (members.length === 0) return cost;
    for (const ofGang of Map.groupBy(members, ({ jobUid }) => jobUid).values()) {
      const task = ofGang[0] as TaskView;
      const byMinimum = Map.groupBy(ofGang, (member) => this.#minimumKey(member));
      const survives = [...byMinimum.values()].every(
        (alike) => this.spareMembers(alike[0] as TaskView) >= alike.length,
      );
      if (survives) continue;
      const left = this.membersLeft(task);
      const isAlreadyBroken =
        ofGang.some((member) => this.spareMembers(member) < 0) &&
        (this.#lostMembers.get(task.jobUid) ?? 0) > 0;
      const stopped = isAlreadyBroken ? 0 : left;
      cost.stopped += stopped;
      cost.extraVictims += stopped - ofGang.length;
    }
    return cost;
  }

  /** Counts the victims for the criteria 4, 5 and 12 of `damageOf`. */
  #lossesAmong(victims: readonly TaskView[]) {
    const losses = { essential: 0, stores: 0, margin: 0, withoutRetries: 0, sparse: 0 };
    const before: TaskView[] = [];
    for (const task of victims) {
      const { grade, isMargin } = this.#essentials.judge(task, before);
      if (isEssential(grade)) losses[isMargin ? 'margin' : 'essential'] += 1;
      else if (this.#passesLossOn(task)) losses.essential += 1;
      if (isEssential(grade) && task.pod.guest && isStore(task.pod)) losses.stores += 1;
      if (grade === GRADE.withoutRetries) losses.withoutRetries += 1;
      if (task.pod.guest?.ownsPods) losses.essential += this.standingOf(task).dependants ?? 0;
      if (this.#essentials.isOnSparseAgent(task, before)) losses.sparse += 1;
      before.push(task);
    }
    return losses;
  }

  /**
   * True if the task's replacement would in turn preempt an essential task. That is expected if all
   * tasks of a lower priority in its role are essential, and one of them is large enough.
   */
  #passesLossOn(task: TaskView): boolean {
    const { index } = this.#forecast;
    const own = index.classOf(task);
    return entryOf(this.#passesOn, own, () => {
      const lower = (this.#kindsByRole().get(own.role) ?? [])
        .filter(({ rank }) => ruleFor(own, rank) === EVICTION_RULES.higherPriority)
        .flatMap(({ classes }) => [...classes.values()].filter(({ staying }) => staying > 0));
      return (
        lower.every((each) => isEssential(lowestGradeIn(each))) &&
        lower.some(({ resources }) => fits(own.resources, resources))
      );
    });
  }

  /** Returns the role's position by share in the agent's pool. The highest share has position 0. */
  placeOf(role: string, agent: AgentId): number {
    return this.#sharesIn(this.#poolAt(agent)).placeOf(role);
  }

  /** Compares two roles by their shares in the pool, or without a pool in the whole cluster. */
  compareShares(left: string, right: string, pool?: string): number {
    const scope = this.#forecast.pools.length > 1 ? pool : undefined;
    return this.#sharesIn(scope).compareShares(left, right);
  }

  #poolAt(agent: AgentId): string | undefined {
    return this.#forecast.pools.length > 1
      ? poolOf(this.#forecast.agents.get(agent)).name
      : undefined;
  }

  #sharesIn(pool: string | undefined): RoleShares {
    return entryOf(this.#shares, pool, () => {
      const part = pool === undefined ? undefined : { pool, cluster: this.#sharesIn(undefined) };
      return new RoleShares(this.#forecast, this.#roles, part);
    });
  }
}

/**
 * Returns when a task started, by the API server's clock. A node's clock may be wrong. So this
 * function takes only the duration of the Pod's startup from the node, and adds it to the Pod's
 * creation time. If restarts have hidden that duration, it counts as 0.
 */
function startOf({ pod, createdAtMs, startedAtMs }: TaskView): number {
  if (hasLostFirstStart(pod)) return createdAtMs;
  const arrivedMs = timeOf(pod.status?.startTime) ?? createdAtMs;
  return createdAtMs + Math.max(0, (startedAtMs ?? arrivedMs) - arrivedMs);
}
