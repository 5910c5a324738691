import type { PendingTask } from '../../../../common/model/job.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import { DryRunCache } from '../../tasks/dryRunCache.ts';
import { DRY_RUN_USES } from '../../tasks/dryRunTimes.ts';
import type { AdmissionOptions } from '../queue/admittedCount.ts';
import type { QuotaCharge } from '../queue/decideQuotaRoom.ts';
import { gatherAdmission } from '../queue/gatherAdmission.ts';
import type { Workload } from '../workload.ts';

/** Maximum number of dry runs that one `refresh` starts. */
const MAX_CHECKS = 16;
const NO_POD_ADMITTED = { limit: { pods: 0, failure: undefined }, charges: [] };

interface Answer {
  readonly kind: 'admitted' | 'refused' | 'unanswered';
  readonly charges: readonly QuotaCharge[];
}

/**
 * Polls, by dry runs, whether the API server would admit the Pods of waiting workloads, and how many
 * fit in the ResourceQuotas. Mezzo asks an autoscaler for nodes, with placeholders, only for
 * Pods that could be created. Nothing else depends on these answers, so a refusal pauses no
 * preemption.
 */
export class AdmittedWorkloads {
  readonly #options: AdmissionOptions;
  /** Its key, `shape`, names the workload, so placeholders stay while a new template is checked. */
  readonly #cache: DryRunCache<Answer>;
  /** By `QuotaCharge.key`: what a ResourceQuota had free at its last check, less later starts. */
  readonly #free = new Map<string, number>();

  constructor(options: AdmissionOptions) {
    this.#options = options;
    this.#cache = new DryRunCache<Answer>(options.clock, DRY_RUN_USES.placeholder);
  }

  /** Returns undefined if the workload has had no answer yet. */
  isAdmitted(workloadKey: string): boolean | undefined {
    const kind = this.#answerOf(workloadKey)?.kind ?? 'unanswered';
    return kind === 'unanswered' ? undefined : kind === 'admitted';
  }

  /** Returns what one Pod of the workload needs of each ResourceQuota entry, and what is free. */
  chargesOf(workloadKey: string): readonly QuotaCharge[] {
    return (this.#answerOf(workloadKey)?.charges ?? []).map((charge) => ({
      ...charge,
      free: this.#free.get(charge.key) ?? charge.free,
    }));
  }

  noteLaunch(workloadKey: string): void {
    for (const charge of this.chargesOf(workloadKey))
      this.#free.set(charge.key, charge.free - charge.needed);
  }

  /**
   * Forgets the workloads that wait no more, and starts the checks that are due. A workload is checked
   * if it has been checked before, or if it is about to get placeholders.
   */
  refresh(waiting: readonly PendingTask[], gettingPlaceholders: readonly string[]): void {
    const { clock, log, workloads } = this.#options;
    const tasks = Map.groupBy(waiting, ({ group }) => group.jobKey);
    const checkedBefore = this.#cache.retain((key) => tasks.has(key));
    this.#keepQuotasOf(checkedBefore);
    const dueMs = (key: string): number => this.#cache.last({ shape: key })?.dueMs ?? 0;
    const due = [...new Set([...gettingPlaceholders, ...checkedBefore])]
      .filter((key) => tasks.has(key) && dueMs(key) <= clock.monotonicMs())
      .sort((left, right) => dueMs(left) - dueMs(right))
      .flatMap((key) => workloads.get(key) ?? [])
      .filter((workload) => !this.#cache.isBusy(namespaceOf(workload)));
    for (const [namespace, own] of Map.groupBy(due.slice(0, MAX_CHECKS), namespaceOf)) {
      const check = (each: Workload) => this.#check(each, tasks.get(each.key) ?? []);
      this.#cache.inBackground(namespace, tryEach(own, check, MAX_CHECKS), log);
    }
  }

  /** Forgets the ResourceQuota entries that none of these workloads uses. */
  #keepQuotasOf(workloadKeys: readonly string[]): void {
    const charges = workloadKeys.flatMap((key) => this.#answerOf(key)?.charges ?? []);
    const used = new Set(charges.map(({ key }) => key));
    for (const entry of this.#free.keys()) if (!used.has(entry)) this.#free.delete(entry);
  }

  #answerOf(workloadKey: string): Answer | undefined {
    return this.#cache.last({ shape: workloadKey })?.answer;
  }

  async #check(workload: Workload, tasks: readonly PendingTask[]): Promise<void> {
    const demand = workload.pending.find(({ task }) => task.podName === tasks[0]?.podName);
    // Ask about any number of Pods. `limit` is set if the API server would admit only so many.
    const wanted = Number.POSITIVE_INFINITY;
    const { limit, charges = [] } = demand
      ? await gatherAdmission(this.#options, workload, { demand, tasks, wanted })
      : NO_POD_ADMITTED;
    for (const { key, free } of charges) this.#free.set(key, free);
    // A lost request must not withdraw placeholders, or an autoscaler could give up their nodes.
    const answer: Answer = limit?.failure?.isUnanswered
      ? (this.#answerOf(workload.key) ?? { kind: 'unanswered', charges })
      : { kind: limit?.pods === 0 ? 'refused' : 'admitted', charges };
    this.#cache.set({ shape: workload.key }, answer);
  }
}

const namespaceOf = ({ object }: Workload) => object.metadata.namespace ?? '';
