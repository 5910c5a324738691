import type { Clock } from '../../../../common/ports/clock.ts';
import { lastCrashOf } from '../../tasks/crashes.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/**
 * Tracks since when each task has been ready or not ready, as observed by this process, because
 * agent clocks differ and the wall clock may jump. Tracking starts over in a new process.
 */
export class ReadinessWatch {
  readonly #clock: Clock;
  /**
   * Monotonic time of each task's last readiness change, per job. Holds only the tasks of the last
   * reconcile.
   */
  readonly #seen = new Map<string, ReadonlyMap<string, number>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Call once per reconcile of a job. Returns a function that gives the time of a task's last
   * readiness change, on the current wall clock.
   */
  forJob(jobKey: string): (task: TaskView) => number {
    const before = this.#seen.get(jobKey);
    const asked = new Map<string, number>();
    this.#seen.set(jobKey, asked);
    const nowMs = this.#clock.monotonicMs();
    const wallMs = this.#clock.nowMs();
    return ({ pod, readySinceMs }) => {
      // A crash between two reconciles counts as a new start.
      const crashes = lastCrashOf(pod)?.count ?? 0;
      const state = readySinceMs === undefined ? 'starts' : `is ready after ${crashes} crashes`;
      const key = `${pod.metadata.uid} ${state}`;
      const sinceMs = asked.get(key) ?? before?.get(key) ?? nowMs;
      asked.set(key, sinceMs);
      return wallMs - (nowMs - sinceMs);
    };
  }

  forget(jobKey: string): void {
    this.#seen.delete(jobKey);
  }
}
