import type { JobFault, PendingTask } from '../../../../common/model/job.ts';
import type { CancelTimer, Clock } from '../../../../common/ports/clock.ts';
import type { JobShares } from '../../placement/jobOrder.ts';
import type { LaunchFailure } from '../../tasks/launchFailure.ts';
import type { Demand, Workload } from '../workload.ts';
import { Backlogs } from './backlogs.ts';
import { type Line, Lines } from './lines.ts';
import type { PoolWaits } from './poolWaits.ts';
import { QueuePositions } from './queuePositions.ts';
import { Rejections } from './rejections.ts';

interface Options {
  readonly clock: Clock;
  readonly poolWaits: PoolWaits;
  /** Returns true if the task is being launched or already has its Pod. */
  readonly isPlaced: (task: PendingTask) => boolean;
  /** Returns the share of each job. A role with `jobOrder: fair` sorts its jobs by share. */
  readonly jobShares: () => JobShares;
  /** Returns a key that equal workloads share, or undefined if this one can join no backlog. */
  readonly backlogKeyOf: (demands: readonly Demand[]) => string | undefined;
  /** The queue calls this function when a back-off ends, or a workload reaches the front of its backlog. */
  readonly onDue: () => void;
}

/**
 * Stores the pending tasks of all workloads, and knows which tasks are ready. A task is *ready* if
 * it is not placed yet and is not in a back-off. A back-off has two possible causes: the workload
 * sets `Demand.notBeforeMs`, or the API server has refused the task's Pod.
 */
export class PendingQueue {
  /** Only the tasks in lines are tried. A workload behind the front of its backlog has no line. */
  readonly lines = new Lines();
  readonly backlogs = new Backlogs({
    keyOf: (demands) => {
      const key = this.#options.backlogKeyOf(demands);
      return key !== undefined && demands.every(this.isReady()) ? key : undefined;
    },
    onMove: ({ key, demands, isBehind }) => {
      this.lines.set(key, isBehind ? [] : demands);
      this.get(key)?.requestReport();
      if (!isBehind) this.#options.onDue();
    },
  });
  readonly rejections = new Rejections();
  readonly positions: QueuePositions;
  readonly #options: Options;
  /** The workloads that have pending tasks, by key. */
  readonly #workloads = new Map<string, Workload>();
  #cancelTimer: CancelTimer | undefined;
  /** The time at which the back-off timer fires, or infinity if no timer is set. */
  #timerAtMs = Number.POSITIVE_INFINITY;

  constructor(options: Options) {
    this.#options = options;
    this.positions = new QueuePositions({
      clock: options.clock,
      queued: this.lines.byWorkload,
      backlogs: this.backlogs,
      nextTask: (key) => this.get(key)?.pending.find(this.isReady())?.task,
      shares: options.jobShares,
    });
  }

  /** Returns the workload as it was queued, or undefined if it has no pending tasks. */
  get(key: string): Workload | undefined {
    return this.#workloads.get(key);
  }

  /** Replaces the pending tasks of a workload. Returns false if they are unchanged. */
  set(key: string, workload: Workload | undefined): boolean {
    const before = this.get(key)?.pending;
    const pending = workload?.pending ?? [];
    // A line without a miss sleeps for lack of ready tasks. A deleted Pod makes one ready again.
    this.lines.wake(this.lines.of(key).filter((line) => !line.hasMissed));
    if (pending === before || (before === undefined && pending.length === 0)) return false;
    if (workload === undefined || pending.length === 0) this.#workloads.delete(key);
    else this.#workloads.set(key, workload);
    this.rejections.retain(key, pending);
    this.#enqueue(key, pending);
    this.#setTimerFor(pending);
    return true;
  }

  /** Queues the workload's tasks again, because their waits or their user may have changed. */
  requeue(key: string): void {
    const workload = this.get(key);
    this.#enqueue(key, workload?.pending ?? []);
    workload?.requestReport();
  }

  requeueRole(path: string): void {
    for (const { key, role } of this.#workloads.values()) if (role === path) this.requeue(key);
  }

  #enqueue(key: string, pending: readonly Demand[]): void {
    // Adds constraints that close the pools and agents which the tasks may not use yet.
    const demands = this.#options.poolWaits.apply(key, pending);
    this.backlogs.set(key, demands);
    this.lines.set(key, this.backlogs.behind(key) ? [] : demands);
  }

  /** Returns the ready tasks of the lines that match, in no particular order. */
  ready(matches: (line: Line) => boolean): readonly PendingTask[] {
    const ready = this.lines
      .all()
      .filter(matches)
      .flatMap(({ demands }) => demands)
      .filter(this.isReady());
    return ready.map(({ task }) => task);
  }

  /** Starts a back-off for a task whose Pod the API server has refused. */
  reject(demand: Demand, failure: LaunchFailure): JobFault {
    const fault = this.rejections.add(demand, failure, this.#options.clock.nowMs());
    this.#setTimerFor([demand]);
    return fault;
  }

  isReady(): (demand: Demand) => boolean {
    const { clock, isPlaced } = this.#options;
    const nowMs = clock.nowMs();
    return (demand) => !isPlaced(demand.task) && this.rejections.dueMs(demand) <= nowMs;
  }

  /** Makes the timer fire no later than the next end of a back-off among these tasks. */
  #setTimerFor(demands: readonly Demand[]): void {
    const { clock, onDue } = this.#options;
    const nowMs = clock.nowMs();
    let nextMs = this.#timerAtMs;
    for (const demand of demands) {
      const dueMs = this.rejections.dueMs(demand);
      if (dueMs > nowMs) nextMs = Math.min(nextMs, dueMs);
    }
    if (nextMs === this.#timerAtMs) return;
    this.#cancelTimer?.();
    this.#timerAtMs = nextMs;
    this.#cancelTimer = clock.setTimer(nextMs - nowMs, () => {
      this.#timerAtMs = Number.POSITIVE_INFINITY;
      const wasDelayed = (demand: Demand): boolean => this.rejections.dueMs(demand) >= nextMs;
      this.lines.wake(this.lines.all().filter((line) => line.demands.some(wasDelayed)));
      onDue();
      this.#setTimerFor([...this.#workloads.values()].flatMap(({ pending }) => pending));
    });
  }
}
