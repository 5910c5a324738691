import { backOffMs } from '../../../../common/model/backOff.ts';
import type { JobFault } from '../../../../common/model/job.ts';
import type { LaunchFailure } from '../../tasks/launchFailure.ts';
import { podRefusal } from '../../tasks/podRefusal.ts';
import { taskKey } from '../taskKey.ts';
import type { Demand } from '../workload.ts';

const REJECTION_BASE_MS = 2_000;
/**
 * Maximum back-off of the probe: the single task that is retried when a workload's Pods are
 * refused. Probing is needed because no watch reports that a permission was granted or quota was
 * freed.
 */
const PROBE_MAX_MS = 10_000;
/**
 * Maximum back-off while the API server or a webhook is failing. The first delays are shorter. This
 * value limits the first hour to 60 attempts.
 */
const UNAVAILABLE_MAX_MS = 66_000;
/**
 * Maximum back-off of a refused workload's other tasks. They are also retried as soon as the
 * probing task succeeds.
 */
const REJECTION_MAX_MS = 120_000;

interface Rejection extends JobFault {
  /** The key of the workload. */
  readonly key: string;
  readonly templateHash: string;
  readonly count: number;
  readonly untilMs: number;
}

/** The pending tasks whose Pods the API server has refused, and their back-offs. */
export class Rejections {
  /** By `taskKey`. */
  readonly #byTask = new Map<string, Rejection>();

  /** Returns the refusal of the workload's probe. */
  faultOf(key: string): JobFault | undefined {
    const found = this.#probeOf(key)?.[1];
    if (found === undefined) return undefined;
    const { reason, message, untilMs, templateHash } = found;
    return { reason, message, retryAtMs: untilMs, templateHash };
  }

  /** Returns from when a task may be launched. */
  dueMs({ task, notBeforeMs = 0 }: Demand): number {
    return Math.max(notBeforeMs, this.#byTask.get(taskKey(task))?.untilMs ?? 0);
  }

  add({ task: pending, templateHash }: Demand, failure: LaunchFailure, nowMs: number): JobFault {
    const [task, { jobKey: key, tier }] = [taskKey(pending), pending.group];
    const count = (this.#byTask.get(task)?.count ?? 0) + 1;
    const isProbe = (this.#probeOf(key)?.[0] ?? task) === task;
    const probeMs = failure.reason === 'Unavailable' ? UNAVAILABLE_MAX_MS : PROBE_MAX_MS;
    const longestMs = isProbe ? probeMs : REJECTION_MAX_MS;
    const untilMs = nowMs + backOffMs({ firstMs: REJECTION_BASE_MS, longestMs }, count);
    const fault = { reason: `Pod${failure.reason}`, message: podRefusal(failure.message, tier) };
    this.#byTask.set(task, { key, templateHash, count, untilMs, ...fault });
    return fault;
  }

  /** If the started task had been refused, ends all back-offs of its workload and returns true. */
  endWith(started: string): boolean {
    const key = this.#byTask.get(started)?.key;
    if (key === undefined) return false;
    for (const [task, rejection] of this.#byTask)
      if (rejection.key === key) this.#byTask.delete(task);
    return true;
  }

  /** Removes the refusals of a workload's tasks that are no longer wanted or have a new template. */
  retain(key: string, demand: readonly Demand[]): void {
    if (this.#byTask.size === 0) return;
    const hashes = new Map(demand.map(({ task, templateHash }) => [taskKey(task), templateHash]));
    for (const [task, rejection] of this.#byTask)
      if (rejection.key === key && hashes.get(task) !== rejection.templateHash)
        this.#byTask.delete(task);
  }

  #probeOf(key: string): readonly [string, Rejection] | undefined {
    for (const entry of this.#byTask) if (entry[1].key === key) return entry;
    return undefined;
  }
}
