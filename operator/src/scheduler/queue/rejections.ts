import { backOffMs } from '../../../../common/model/backOff.ts';
import type { JobFault } from '../../../../common/model/job.ts';
import { POD_RETRY } from '../../tasks/dryRunTimes.ts';
import { type LaunchFailure, POD_FAULTS } from '../../tasks/launchFailure.ts';
import { podRefusal } from '../../tasks/podRefusal.ts';
import { taskKey } from '../taskKey.ts';
import type { Demand } from '../workload.ts';

/** The longest back-off of a task that is not the probe. */
const REJECTION_MAX_MS = 120_000;

interface Rejection {
  /** The key of the workload. */
  readonly key: string;
  /** The `taskKey` of the refused task. */
  readonly task: string;
  readonly count: number;
  readonly fault: JobFault;
}

/**
 * Tracks the pending tasks whose Pods the API server has refused, and the back-off of each task.
 *
 * No watch event reports a new permission or freed quota. So the first refused task of a workload is
 * its *probe*, and is retried as often as `POD_RETRY` says. Its other tasks back off for longer,
 * until any refused task of the workload starts.
 */
export class Rejections {
  readonly #byTask = new Map<string, Rejection>();

  /** Returns the fault of a workload: why the API server refused the Pod of its probe task. */
  faultOf(workloadKey: string): JobFault | undefined {
    return this.#probeOf(workloadKey)?.fault;
  }

  /** Returns the earliest time at which the task may be launched. */
  dueMs({ task, notBeforeMs = 0 }: Demand): number {
    return Math.max(notBeforeMs, this.#byTask.get(taskKey(task))?.fault.retryAtMs ?? 0);
  }

  add({ task: pending, templateHash }: Demand, failure: LaunchFailure, nowMs: number): JobFault {
    const task = taskKey(pending);
    const { jobKey: key, tier } = pending.group;
    const count = (this.#byTask.get(task)?.count ?? 0) + 1;
    const probe = this.#probeOf(key);
    const isProbe = probe === undefined || probe.task === task;
    const retry = POD_RETRY[failure.reason === 'Unavailable' ? 'unavailable' : 'refused'];
    const longestMs = isProbe ? retry.longestMs : REJECTION_MAX_MS;
    const fault = {
      reason: POD_FAULTS[failure.reason],
      message: podRefusal(failure.message, tier),
      retryAtMs: nowMs + backOffMs({ ...retry, longestMs }, count),
      templateHash,
    };
    this.#byTask.set(task, { key, task, count, fault });
    return fault;
  }

  /** Notes that a task has started. If it had been refused, ends its workload's back-offs and returns true. */
  endWith(startedTaskKey: string): boolean {
    const key = this.#byTask.get(startedTaskKey)?.key;
    if (key === undefined) return false;
    for (const [task, rejection] of this.#byTask)
      if (rejection.key === key) this.#byTask.delete(task);
    return true;
  }

  /** Forgets a workload's rejections of tasks that are no longer pending, or have a new template. */
  retain(workloadKey: string, demand: readonly Demand[]): void {
    if (this.#byTask.size === 0) return;
    const hashes = new Map(demand.map(({ task, templateHash }) => [taskKey(task), templateHash]));
    for (const [task, rejection] of this.#byTask)
      if (rejection.key === workloadKey && hashes.get(task) !== rejection.fault.templateHash)
        this.#byTask.delete(task);
  }

  #probeOf(workloadKey: string): Rejection | undefined {
    return this.#byTask.values().find((rejection) => rejection.key === workloadKey);
  }
}
