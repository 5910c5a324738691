import type { PendingTask } from '../../../../common/model/job.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import { AdmissionCheck, type AdmissionOptions } from '../admittedCount.ts';

const RECHECK_MS = 10_000;
/** Maximum number of dry runs in one pass. */
const MAX_CHECKS = 16;

/** Caches how many more Pods of each workload the API server would admit. */
export class AdmittedCounts {
  readonly #options: AdmissionOptions;
  /** Not the scheduler's check, whose refusals pause preemption. */
  readonly #check: AdmissionCheck;
  readonly #entries = new Map<string, { count: number; readonly dueMs: number }>();

  constructor(options: AdmissionOptions) {
    this.#options = options;
    this.#check = new AdmissionCheck(options);
  }

  /** Returns undefined until the workload has been checked. */
  of(key: string): number | undefined {
    return this.#entries.get(key)?.count;
  }

  noteLaunch(key: string): void {
    const entry = this.#entries.get(key);
    if (entry !== undefined) entry.count = Math.max(0, entry.count - 1);
  }

  /** Checks the wanted workloads and those checked before, and forgets those that no longer wait. */
  async refresh(waiting: readonly PendingTask[], wanted: readonly string[]): Promise<void> {
    const { clock, workloads } = this.#options;
    const tasks = Map.groupBy(waiting, ({ group }) => group.jobKey);
    for (const key of this.#entries.keys()) if (!tasks.has(key)) this.#entries.delete(key);
    const dueMs = (key: string): number => this.#entries.get(key)?.dueMs ?? 0;
    const due = [...new Set([...wanted, ...this.#entries.keys()])]
      .filter((key) => tasks.has(key) && dueMs(key) <= clock.monotonicMs())
      .sort((left, right) => dueMs(left) - dueMs(right));
    await tryEach(
      due.slice(0, MAX_CHECKS),
      async (key) => {
        const workload = workloads.get(key);
        const count = workload ? await this.#check.count(workload, tasks.get(key) ?? [], 0) : 0;
        this.#entries.set(key, { count, dueMs: clock.monotonicMs() + RECHECK_MS });
      },
      MAX_CHECKS,
    );
  }
}
