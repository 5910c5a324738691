import type { PendingTask } from '../../../../common/model/job.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import { AdmissionCheck, type AdmissionOptions } from '../queue/admittedCount.ts';
import type { QuotaCharge } from '../queue/decideQuotaRoom.ts';

const RECHECK_MS = 10_000;
/** Maximum number of dry runs in one pass. */
const MAX_CHECKS = 16;

/** Caches how many more Pods of each workload the API server would admit. */
export class AdmittedCounts {
  readonly #options: AdmissionOptions;
  /**
   * This class does not share the scheduler's `AdmissionCheck`, because a check backs off after a
   * refused dry run. A dry run for placeholders must not pause the workload's preemptions.
   */
  readonly #check: AdmissionCheck;
  readonly #entries = new Map<string, { count: number; readonly dueMs: number }>();
  readonly #charges = new Map<string, readonly QuotaCharge[]>();
  /**
   * The free amount of each ResourceQuota entry, such as `requests.cpu`. A check reads the amount,
   * and each later launch subtracts what its Pod needs.
   */
  readonly #free = new Map<string, number>();

  constructor(options: AdmissionOptions) {
    this.#options = options;
    this.#check = new AdmissionCheck({
      ...options,
      onCharges: (workload, charges) => {
        this.#charges.set(workload, charges);
        for (const { key, free } of charges) this.#free.set(key, free);
      },
    });
  }

  /** Returns how many more Pods the workload may create, or undefined if it was not checked yet. */
  of(key: string): number | undefined {
    return this.#entries.get(key)?.count;
  }

  chargesOf(key: string): readonly QuotaCharge[] {
    return (this.#charges.get(key) ?? []).map((charge) => ({
      ...charge,
      free: this.#free.get(charge.key) ?? charge.free,
    }));
  }

  noteLaunch(key: string): void {
    for (const charge of this.chargesOf(key))
      this.#free.set(charge.key, charge.free - charge.needed);
    const entry = this.#entries.get(key);
    if (entry !== undefined) entry.count = Math.max(0, entry.count - 1);
  }

  /**
   * Checks again how many Pods the API server would admit for each workload. Covers the cached
   * workloads and those listed in `wanted`. Skips a workload if its count is newer than
   * `RECHECK_MS`. Forgets a workload if it has no waiting tasks.
   */
  async refresh(waiting: readonly PendingTask[], wanted: readonly string[]): Promise<void> {
    const { clock, workloads } = this.#options;
    const tasks = Map.groupBy(waiting, ({ group }) => group.jobKey);
    for (const key of this.#entries.keys()) if (!tasks.has(key)) this.#entries.delete(key);
    for (const key of this.#charges.keys()) if (!tasks.has(key)) this.#charges.delete(key);
    const charged = new Set([...this.#charges.values()].flat().map(({ key }) => key));
    for (const key of this.#free.keys()) if (!charged.has(key)) this.#free.delete(key);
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
