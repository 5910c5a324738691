import { type AgentId, taskId } from '../../../../common/model/ids.ts';
import {
  isWritten,
  type PendingTask,
  type TaskGroup,
  TIER_RANK,
} from '../../../../common/model/job.ts';
import { isEmpty, subtract } from '../../../../common/model/resources.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { LaunchRequest } from '../../offers/types.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { taskKey } from '../taskKey.ts';
import { NodeNames } from './nodeNames.ts';
import type { StartTimes } from './startTimes.ts';

export interface LaunchOptions {
  readonly clock: Clock;
  readonly starts: StartTimes;
}

interface Launch {
  readonly task: PendingTask;
  readonly agent: AgentId;
  /** When the task became ready to start. `succeed()` measures the task's wait from this time. */
  readonly sinceMs: number | undefined;
}

/**
 * Maximum number of launches in flight (begun, but without a Pod in the cache yet). With a higher
 * limit, many workloads would start slowly side by side, each would update its status many times,
 * and an urgent task would wait behind all of them.
 */
const MAX_IN_FLIGHT = 500;
/** The scheduler tries all tasks again when only this many launches are still in flight. */
const RESUME_AT = MAX_IN_FLIGHT / 2;
/** It waits no longer for that, because the launches of one namespace may hang. */
const MAX_WAIT_MS = 2_000;

/**
 * Tracks the launches in flight. A launch is *in flight* from the moment its task is placed
 * until its Pod is in the cache or the launch has failed.
 */
export class Launches {
  readonly nodeNames: NodeNames;
  readonly #options: LaunchOptions;
  readonly #inFlight = new Map<string, Launch>();
  /** The group of the task that reached `MAX_IN_FLIGHT`. It is unset again at `RESUME_AT`. */
  #cutOff: TaskGroup | undefined;
  #fullAtMs = 0;

  constructor(options: LaunchOptions) {
    this.#options = options;
    this.nodeNames = new NodeNames(options.clock);
  }

  /** The launches in flight, by `taskKey`. */
  get inFlight(): ReadonlyMap<string, Launch> {
    return this.#inFlight;
  }

  /** The number of further launches that may begin now. */
  get capacity(): number {
    return MAX_IN_FLIGHT - this.#inFlight.size;
  }

  /** True if the tasks that are cut off have waited long enough, and may use the free capacity. */
  get isOverdue(): boolean {
    return this.#options.clock.monotonicMs() - this.#fullAtMs >= MAX_WAIT_MS;
  }

  /** True if the group's tasks must wait for launches to end. A higher rank need not wait long. */
  isCutOff({ tier, priority }: TaskGroup): boolean {
    const last = this.#cutOff;
    return (
      last !== undefined &&
      (TIER_RANK[tier] - TIER_RANK[last.tier] || priority - last.priority) <= 0
    );
  }

  /** Begins the launch of a placed task, and returns the request for it. */
  begin(task: PendingTask, agent: AgentId, pod: Pod): LaunchRequest {
    this.#inFlight.set(taskKey(task), { task, agent, sinceMs: this.#options.starts.sinceOf(task) });
    if (this.capacity === 0) {
      this.#cutOff ??= task.group;
      this.#fullAtMs = this.#options.clock.monotonicMs();
    }
    return this.#requestFor(task, pod);
  }

  /** Ends the launch of a task whose Pod now exists, and records how long the task has waited. */
  succeed(key: string): void {
    const launch = this.#inFlight.get(key);
    if (launch?.sinceMs !== undefined) this.#options.starts.assign(launch.task, launch.sinceMs);
    this.end(key);
  }

  /** Ends the launch of a task. Does nothing if the launch is not in flight. */
  end(key: string): void {
    if (this.#inFlight.delete(key) && this.#inFlight.size === RESUME_AT) this.#cutOff = undefined;
  }

  #requestFor(task: PendingTask, built: Pod): LaunchRequest {
    const { resources, revocable, constraints } = task.group;
    const pod = this.nodeNames.fit(built);
    const added = subtract(resources, taskViewOf(pod).resources);
    // Pin the task to the chosen agent if the user wrote constraints in the workload.
    // kube-scheduler may be the one to bind the Pod, and it does not enforce those constraints.
    // Constraints from volume and device claims need no pinning: kube-scheduler enforces them.
    const isOnlyHere = constraints.some(isWritten);
    const more = isEmpty(added) ? {} : { added };
    return { task: taskId(taskKey(task)), resources, revocable, pod, isOnlyHere, ...more };
  }
}
