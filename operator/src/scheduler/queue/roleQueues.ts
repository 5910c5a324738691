import type { RolePath } from '../../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import type { RoleDemand, RoleDemands } from '../../allocator/types.ts';
import type { Demand } from '../workload.ts';
import { decideRoleDemand } from './decideRoleDemand.ts';
import { tolerationsOf } from './tolerationsOf.ts';

/**
 * If a role has more pending tasks than this number, it asks for offers from all agents. With so
 * many tasks, declining useless offers is cheaper than recomputing the usable agents after each
 * launch.
 */
const MAX_DESCRIBED = 1_000;
const ANY_OFFER: RoleDemand = { smallest: {} };

/** Indexes the pending tasks by role, and tells the allocator which offers each role can use. */
export class RoleQueues {
  /** Maps a role to its workloads' keys, and each key to that workload's pending tasks. */
  readonly #byRole = new Map<RolePath, Map<string, readonly Demand[]>>();
  /** The task groups of each workload. Tasks with the same template share a group. */
  readonly #groupsByWorkload = new Map<string, readonly TaskGroup[]>();
  /** The keys of the workloads that tolerate a taint. */
  readonly #tolerant = new Set<string>();
  /** The roles whose entry in `#demands` is out of date. */
  readonly #touched = new Set<RolePath>();
  #demands: RoleDemands = new Map();

  /** Replaces the tasks of a workload. */
  set(key: string, pending: readonly Demand[]): void {
    for (const { role } of this.groupsOf(key)) {
      this.#byRole.get(role)?.delete(key);
      if (this.#byRole.get(role)?.size === 0) this.#byRole.delete(role);
      this.touch(role);
    }
    for (const [role, own] of Map.groupBy(pending, ({ task }) => task.group.role)) {
      this.#byRole.set(role, (this.#byRole.get(role) ?? new Map()).set(key, own));
      this.touch(role);
    }
    if (pending.length === 0) this.#groupsByWorkload.delete(key);
    else this.#groupsByWorkload.set(key, [...new Set(pending.map(({ task }) => task.group))]);
    if (tolerationsOf(this.groupsOf(key)).size > 0) this.#tolerant.add(key);
    else this.#tolerant.delete(key);
  }

  /**
   * Marks the role's demand as out of date. Call it when a task of the role gets or loses an agent.
   */
  touch(role: RolePath): void {
    this.#touched.add(role);
  }

  /** Returns the roles that have pending tasks. */
  roles(): readonly RolePath[] {
    return [...this.#byRole.keys()];
  }

  has(role: RolePath): boolean {
    return this.#byRole.has(role);
  }

  groupsOf(key: string): readonly TaskGroup[] {
    return this.#groupsByWorkload.get(key) ?? [];
  }

  /** Returns the task groups of all workloads that have pending tasks in one of the roles. */
  groupsIn(roles: readonly RolePath[]): readonly TaskGroup[] {
    const keys = roles.flatMap((role) => [...(this.#byRole.get(role)?.keys() ?? [])]);
    return keys.flatMap((key) => this.groupsOf(key));
  }

  tolerations(): ReturnType<typeof tolerationsOf> {
    return tolerationsOf([...this.#tolerant].flatMap((key) => this.groupsOf(key)));
  }

  /**
   * Returns which offers each role can use. Only the roles that `touch` has marked are computed
   * again; every other role keeps the same `RoleDemand` object.
   */
  demands(
    isPlaced: (task: PendingTask) => boolean,
    choicesFor: (tasks: readonly PendingTask[]) => number | undefined,
  ): RoleDemands {
    if (this.#touched.size === 0) return this.#demands;
    const demands = new Map(this.#demands);
    for (const role of this.#touched) {
      const tasks = this.#firstTasks(role);
      if (tasks.length === 0) demands.delete(role);
      else if (tasks.length > MAX_DESCRIBED) demands.set(role, ANY_OFFER);
      else {
        const unplaced = tasks.filter((task) => !isPlaced(task));
        demands.set(role, decideRoleDemand(unplaced, choicesFor(unplaced)));
      }
    }
    this.#touched.clear();
    this.#demands = demands;
    return demands;
  }

  #firstTasks(role: RolePath): readonly PendingTask[] {
    const tasks: PendingTask[] = [];
    for (const pending of this.#byRole.get(role)?.values() ?? [])
      for (const { task } of pending) if (tasks.push(task) > MAX_DESCRIBED) return tasks;
    return tasks;
  }
}
