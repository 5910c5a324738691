import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Metrics } from '../../../../common/ports/metrics.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import type { Demand } from '../workload.ts';

interface Tools {
  readonly clock: Clock;
  readonly metrics: Pick<Metrics, 'taskAssigned' | 'taskRunning'>;
}

const MAX_STARTING = 50_000;

/**
 * Measures how long a pending task waits until it gets an agent, and until its Pod is ready. Tasks
 * that a former leader launched are not measured.
 */
export class StartTimes {
  readonly #tools: Tools;
  /** The time from which each pending task could have started, by job key and Pod name. */
  readonly #waiting = new Map<string, ReadonlyMap<string, number>>();
  /** The same time for each Pod that was created but does not run yet, by `namespace/name`. */
  readonly #starting = new BoundedMap<string, number>(MAX_STARTING);

  constructor(tools: Tools) {
    this.#tools = tools;
  }

  /** Replaces the job's pending tasks. A task that was already pending keeps its time. */
  want(jobKey: string, wanted: readonly Pick<Demand, 'task' | 'notBeforeMs'>[]): void {
    const nowMs = this.#tools.clock.nowMs();
    const before = this.#waiting.get(jobKey);
    const times = new Map<string, number>();
    for (const { task, notBeforeMs = 0 } of wanted)
      times.set(task.podName, before?.get(task.podName) ?? Math.max(nowMs, notBeforeMs));
    if (times.size === 0) this.#waiting.delete(jobKey);
    else this.#waiting.set(jobKey, times);
  }

  sinceOf({ group, podName }: PendingTask): number | undefined {
    return this.#waiting.get(group.jobKey)?.get(podName);
  }

  /** Records that the Pod of a task was created, which could have started from `sinceMs`. */
  assign({ group, podName }: PendingTask, sinceMs: number): void {
    const { clock, metrics } = this.#tools;
    metrics.taskAssigned(group.tier, Math.max(0, clock.nowMs() - sinceMs));
    this.#starting.set(`${parseJobKey(group.jobKey).namespace}/${podName}`, sinceMs);
  }

  /** Call this for every change of a Pod. When the Pod becomes ready, its whole wait is recorded. */
  see({ kind, object }: { readonly kind: string; readonly object: Pod }): void {
    const key = `${object.metadata.namespace}/${object.metadata.name}`;
    const sinceMs = this.#starting.get(key);
    if (sinceMs === undefined) return;
    const { tier, terminal, readySinceMs } = taskViewOf(object);
    const isRunning = readySinceMs !== undefined;
    if (kind === 'deleted' || terminal || isRunning) this.#starting.delete(key);
    if (isRunning && kind !== 'deleted')
      this.#tools.metrics.taskRunning(tier, Math.max(0, this.#tools.clock.nowMs() - sinceMs));
  }
}
