import type { RolePath } from '../../../../common/model/ids.ts';
import type { JobFault, PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import type { CancelTimer, Clock } from '../../../../common/ports/clock.ts';
import type { JobShares } from '../../placement/jobOrder.ts';
import type { LaunchFailure } from '../../tasks/launchFailure.ts';
import type { Demand, Workload } from '../workload.ts';
import { addedTo } from './addedTo.ts';
import { QueuePositions } from './queuePositions.ts';
import { smallerGroups } from './refuseMs.ts';
import { Rejections } from './rejections.ts';
import { RoleQueues } from './roleQueues.ts';

interface Options {
  readonly clock: Clock;
  /** Returns true if the task is being launched or already has its Pod. */
  readonly isPlaced: (task: PendingTask) => boolean;
  /** Returns the share of each job. A role with `jobOrder: fair` sorts its jobs by share. */
  readonly jobShares: () => JobShares;
  /** The queue calls this function when the back-off of a task ends. */
  readonly onBackOffEnd: () => void;
}

/** Describes how the pending tasks of one workload have changed. */
interface QueueChange {
  /** The tasks that are new, or whose requirements have changed. */
  readonly added: readonly Demand[];
  /** True if tasks were added, or if the number of tasks has changed. */
  readonly hasOtherTasks: boolean;
  /** The roles in which the workload had tasks before the change. */
  readonly formerRoles: readonly RolePath[];
}

/**
 * Stores the pending tasks of all workloads, and knows which tasks are ready. A task is *ready* if
 * it is not placed yet and is not in a back-off. A back-off has two possible causes: the workload
 * sets `Demand.notBeforeMs`, or the API server has refused the task's Pod.
 */
export class PendingQueue {
  readonly byRole = new RoleQueues();
  readonly #options: Options;
  /** The workloads that have pending tasks, by key. */
  readonly #workloads = new Map<string, Workload>();
  readonly #rejections = new Rejections();
  readonly #positions: QueuePositions;
  #cancelTimer: CancelTimer | undefined;
  /** The time at which the back-off timer fires, or infinity if no timer is set. */
  #timerAtMs = Number.POSITIVE_INFINITY;

  constructor(options: Options) {
    this.#options = options;
    this.#positions = new QueuePositions({
      clock: options.clock,
      queued: this.#workloads,
      nextTask: (key) => this.get(key)?.pending.find(this.#isReady())?.task,
      shares: options.jobShares,
    });
  }

  /** Returns the workload as it was queued, or undefined if it has no pending tasks. */
  get(key: string): Workload | undefined {
    return this.#workloads.get(key);
  }

  /** Replaces the pending tasks of a workload. Returns undefined if they are unchanged. */
  set(key: string, workload: Workload | undefined): QueueChange | undefined {
    const before = this.get(key)?.pending;
    const pending = workload?.pending ?? [];
    const formerGroups = this.byRole.groupsOf(key);
    // Mark the roles' demand as out of date even if no task has changed. A task needs an agent
    // again if its Pod was deleted.
    for (const { role } of formerGroups) this.byRole.touch(role);
    if (pending === before || (before === undefined && pending.length === 0)) return undefined;
    if (workload === undefined || pending.length === 0) this.#workloads.delete(key);
    else this.#workloads.set(key, workload);
    this.byRole.set(key, pending);
    this.#rejections.retain(key, pending);
    this.#setTimerFor(pending);
    const smaller = new Set(smallerGroups(this.byRole.groupsOf(key), formerGroups));
    const added = addedTo(pending, before ?? [], smaller);
    const hasOtherTasks = added.length > 0 || pending.length !== before?.length;
    return { added, hasOtherTasks, formerRoles: formerGroups.map(({ role }) => role) };
  }

  /** Returns all ready tasks, in no particular order. */
  ready(): readonly PendingTask[] {
    const ready = this.#all().filter(this.#isReady());
    return ready.map(({ task }) => task);
  }

  /**
   * Returns the first ready task of each workload. If `needsAll` returns true for a workload, all
   * its ready tasks are included.
   */
  readySample(
    needsAll: (key: string, groups: readonly TaskGroup[]) => boolean,
  ): readonly PendingTask[] {
    const isReady = this.#isReady();
    const tasks: PendingTask[] = [];
    for (const [key, { pending }] of this.#workloads) {
      const takesAll = needsAll(key, this.byRole.groupsOf(key));
      for (const demand of pending) {
        if (!isReady(demand)) continue;
        tasks.push(demand.task);
        if (!takesAll) break;
      }
    }
    return tasks;
  }

  positionOf(key: string): number | undefined {
    return this.#positions.of(key);
  }

  /** Starts a back-off for a task whose Pod the API server has refused. */
  reject(demand: Demand, failure: LaunchFailure): JobFault {
    const fault = this.#rejections.add(demand, failure, this.#options.clock.nowMs());
    this.#setTimerFor([demand]);
    return fault;
  }

  rejectionOf(key: string): JobFault | undefined {
    return this.#rejections.faultOf(key);
  }

  /**
   * Call this method when a task has started. If the API server had refused that task's Pod before,
   * the method forgets all rejections of the workload and returns true.
   */
  endRejectionsWith(startedTask: string): boolean {
    return this.#rejections.endWith(startedTask);
  }

  #all(): readonly Demand[] {
    return [...this.#workloads.values()].flatMap((workload) => workload.pending);
  }

  #isReady(): (demand: Demand) => boolean {
    const { clock, isPlaced } = this.#options;
    const nowMs = clock.nowMs();
    return (demand) => !isPlaced(demand.task) && this.#rejections.dueMs(demand) <= nowMs;
  }

  /**
   * Makes sure that the back-off timer fires no later than the next end of a back-off among the
   * given tasks.
   */
  #setTimerFor(demands: readonly Demand[]): void {
    const { clock, onBackOffEnd } = this.#options;
    const nowMs = clock.nowMs();
    let nextMs = this.#timerAtMs;
    for (const demand of demands) {
      const dueMs = this.#rejections.dueMs(demand);
      if (dueMs > nowMs) nextMs = Math.min(nextMs, dueMs);
    }
    if (nextMs === this.#timerAtMs) return;
    this.#cancelTimer?.();
    this.#timerAtMs = nextMs;
    this.#cancelTimer = clock.setTimer(nextMs - nowMs, () => {
      this.#timerAtMs = Number.POSITIVE_INFINITY;
      onBackOffEnd();
      this.#setTimerFor(this.#all());
    });
  }
}
