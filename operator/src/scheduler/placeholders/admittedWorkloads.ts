import type { PendingTask } from '../../../../common/model/job.ts';
import { logIfBug, tryEach } from '../../runtime/tryEach.ts';
import type { AdmissionOptions } from '../queue/admittedCount.ts';
import type { QuotaCharge } from '../queue/decideQuotaRoom.ts';
import { gatherAdmission, RECHECK_MS } from '../queue/gatherAdmission.ts';
import type { Workload } from '../workload.ts';

/** Maximum number of dry runs that one pass starts. */
const MAX_CHECKS = 16;

interface Entry {
  readonly isAdmitted?: boolean;
  readonly charges: readonly QuotaCharge[];
  readonly dueMs: number;
}

/**
 * Polls whether the API server would admit the Pods of waiting workloads. Only placeholders depend
 * on the answers, so a refusal pauses no preemption.
 */
export class AdmittedWorkloads {
  readonly #options: AdmissionOptions;
  readonly #entries = new Map<string, Entry>();
  /** The free amount of each ResourceQuota entry at its last check, less the launches since. */
  readonly #free = new Map<string, number>();
  /** The namespaces whose checks have not ended. They get no further ones. */
  readonly #busy = new Set<string | undefined>();

  constructor(options: AdmissionOptions) {
    this.#options = options;
  }

  /** Returns undefined if the workload has had no answer yet. */
  isAdmitted(key: string): boolean | undefined {
    return this.#entries.get(key)?.isAdmitted;
  }

  chargesOf(key: string): readonly QuotaCharge[] {
    return (this.#entries.get(key)?.charges ?? []).map((charge) => ({
      ...charge,
      free: this.#free.get(charge.key) ?? charge.free,
    }));
  }

  noteLaunch(key: string): void {
    for (const charge of this.chargesOf(key))
      this.#free.set(charge.key, charge.free - charge.needed);
  }

  /** Starts the checks that are due for the known and `wanted` workloads that still wait. */
  refresh(waiting: readonly PendingTask[], wanted: readonly string[]): void {
    const { clock, log, workloads } = this.#options;
    const tasks = Map.groupBy(waiting, ({ group }) => group.jobKey);
    for (const key of this.#entries.keys()) if (!tasks.has(key)) this.#entries.delete(key);
    const charges = [...this.#entries.values()].flatMap((entry) => entry.charges);
    const charged = new Set(charges.map(({ key }) => key));
    for (const key of this.#free.keys()) if (!charged.has(key)) this.#free.delete(key);
    const dueMs = (key: string): number => this.#entries.get(key)?.dueMs ?? 0;
    const due = [...new Set([...wanted, ...this.#entries.keys()])]
      .filter((key) => tasks.has(key) && dueMs(key) <= clock.monotonicMs())
      .sort((left, right) => dueMs(left) - dueMs(right))
      .flatMap((key) => workloads.get(key) ?? [])
      .filter((workload) => !this.#busy.has(namespaceOf(workload)));
    for (const [namespace, own] of Map.groupBy(due.slice(0, MAX_CHECKS), namespaceOf)) {
      this.#busy.add(namespace);
      void tryEach(own, (each) => this.#check(each, tasks.get(each.key) ?? []), MAX_CHECKS)
        .catch(logIfBug(log))
        .finally(() => this.#busy.delete(namespace));
    }
  }

  async #check(workload: Workload, tasks: readonly PendingTask[]): Promise<void> {
    const demand = workload.pending.find(({ task }) => task.podName === tasks[0]?.podName);
    const wanted = Number.POSITIVE_INFINITY;
    const { limit, charges = [] } = demand
      ? await gatherAdmission(this.#options, workload, { demand, tasks, wanted })
      : { limit: { pods: 0, failure: undefined } };
    for (const { key, free } of charges) this.#free.set(key, free);
    const dueMs = this.#options.clock.monotonicMs() + RECHECK_MS;
    // A lost request must not withdraw placeholders, or an autoscaler could give up their nodes.
    const answer = limit?.failure?.isUnanswered
      ? this.#entries.get(workload.key)
      : { isAdmitted: limit?.pods !== 0 };
    this.#entries.set(workload.key, { charges, ...answer, dueMs });
  }
}

const namespaceOf = ({ object }: Workload) => object.metadata.namespace;
