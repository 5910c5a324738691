import { type AgentId, JOBS_FRAMEWORK, taskId } from '../../../../common/model/ids.ts';
import { isWritten, type PendingTask } from '../../../../common/model/job.ts';
import { isEmpty, subtract } from '../../../../common/model/resources.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { LaunchRequest, Offer, Scheduling } from '../../offers/types.ts';
import { byUrgency } from '../../placement/decideMatch.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { taskKey } from '../taskKey.ts';
import { NodeNames } from './nodeNames.ts';
import type { StartTimes } from './startTimes.ts';

export interface LaunchOptions {
  readonly scheduling: Scheduling;
  readonly clock: Clock;
  readonly starts: StartTimes;
}

interface Listeners {
  /** Called when the launch of a task begins or ends. */
  readonly onChange: (task: PendingTask) => void;
  /** Called when the number of launches in flight has dropped to `RESUME_AT`. */
  readonly onResume: () => void;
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
/** The scheduler requests offers again when only this many launches are still in flight. */
const RESUME_AT = MAX_IN_FLIGHT / 2;

/**
 * Launches tasks on offers, and tracks the launches in flight. A launch is *in flight* from the
 * moment its offer is accepted until its Pod is in the cache or the launch has failed.
 */
export class Launches {
  readonly nodeNames: NodeNames;
  readonly #options: LaunchOptions;
  readonly #listeners: Listeners;
  readonly #inFlight = new Map<string, Launch>();
  #cutOff: PendingTask | undefined;

  constructor(options: LaunchOptions, listeners: Listeners) {
    this.#options = options;
    this.#listeners = listeners;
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

  /**
   * Records where the scheduler stopped on reaching `MAX_IN_FLIGHT`: `task` is the last task that
   * it placed. `task` is undefined if the scheduler did not reach that limit.
   */
  setCutOff(task: PendingTask | undefined): void {
    this.#cutOff = task;
  }

  /**
   * Filters out the untried tasks. The scheduler stops trying tasks when it reaches
   * `MAX_IN_FLIGHT`. An untried task may fit in free room, so it must not preempt anything yet.
   */
  withoutUntried(tasks: readonly PendingTask[]): readonly PendingTask[] {
    const last = this.#inFlight.size > RESUME_AT ? this.#cutOff : undefined;
    return last === undefined ? tasks : tasks.filter((task) => byUrgency(task, last) < 0);
  }

  /** Launches the Pods on the offer. Declines the unused resources for `refuseMs`. */
  accept(offer: Offer, pods: ReadonlyMap<PendingTask, Pod>, refuseMs: number): void {
    const { scheduling, starts } = this.#options;
    const outcome = scheduling.perform(
      JOBS_FRAMEWORK,
      [offer.id],
      Array.from(pods, ([task, pod]) => ({ kind: 'launch', launch: this.#requestFor(task, pod) })),
      refuseMs,
    );
    if (outcome.kind === 'invalidOffers') return;
    const tasks = new Map(Array.from(pods.keys(), (task) => [taskKey(task), task]));
    for (const verdict of outcome.verdicts) {
      const task = verdict.kind === 'launching' ? tasks.get(verdict.task) : undefined;
      if (task === undefined) continue;
      const launch = { task, agent: offer.agent, sinceMs: starts.sinceOf(task) };
      this.#inFlight.set(taskKey(task), launch);
      this.#listeners.onChange(task);
    }
  }

  /** Ends the launch of a task whose Pod now exists, and records how long the task has waited. */
  succeed(key: string): void {
    const launch = this.#inFlight.get(key);
    if (launch?.sinceMs !== undefined) this.#options.starts.assign(launch.task, launch.sinceMs);
    this.end(key);
  }

  /** Ends the launch of a task. Does nothing if the launch is not in flight. */
  end(key: string): void {
    const launch = this.#inFlight.get(key);
    if (launch === undefined) return;
    this.#inFlight.delete(key);
    this.#listeners.onChange(launch.task);
    if (this.#inFlight.size === RESUME_AT) this.#listeners.onResume();
  }

  #requestFor(task: PendingTask, built: Pod): LaunchRequest {
    const { resources, revocable, constraints } = task.group;
    const pod = this.nodeNames.fit(built);
    const added = subtract(resources, taskViewOf(pod).resources);
    // Pin the task to the offered agent if the user wrote constraints in the workload.
    // kube-scheduler may be the one to bind the Pod, and it does not enforce those constraints.
    // Constraints from volume and device claims need no pinning: kube-scheduler enforces them.
    const isOnlyHere = constraints.some(isWritten);
    const more = isEmpty(added) ? {} : { added };
    return { task: taskId(taskKey(task)), resources, revocable, pod, isOnlyHere, ...more };
  }
}
