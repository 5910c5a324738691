import type { JobFault, PendingTask } from '../../../../common/model/job.ts';
import { DryRunCache, type DryRunKey } from '../../tasks/dryRunCache.ts';
import { DRY_RUN_USES } from '../../tasks/dryRunTimes.ts';
import { POD_FAULTS } from '../../tasks/launchFailure.ts';
import { podRefusal } from '../../tasks/podRefusal.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import type { Workload } from '../workload.ts';
import {
  type Admission,
  type AdmissionSources,
  type Asked,
  gatherAdmission,
} from './gatherAdmission.ts';

export type AdmissionOptions = AdmissionSources & Pick<SchedulerTools, 'clock' | 'log'>;

/** `pods` is the number of Pods that the API server would admit, of those that were asked for. */
type Answer =
  | { readonly kind: 'admitted'; readonly pods: number }
  | { readonly kind: 'refused'; readonly pods: number; readonly fault: JobFault };

/**
 * Checks that the API server would admit a workload's Pods, so that no task is preempted for a Pod
 * that cannot be created. It therefore asks anew before each plan.
 */
export class AdmissionCheck {
  readonly #options: AdmissionOptions;
  readonly #cache: DryRunCache<Answer>;

  constructor(options: AdmissionOptions) {
    this.#options = options;
    this.#cache = new DryRunCache<Answer>(options.clock, DRY_RUN_USES.preemption);
  }

  /**
   * Returns how many of `tasks`, which share a template, would be admitted, or 0 if the answer is
   * late. `alreadyPlanned` other tasks have a hold but no Pod yet, and count first: if 5 Pods would
   * be admitted and 3 are planned, the result is at most 2.
   */
  async count(
    workload: Workload,
    tasks: readonly PendingTask[],
    alreadyPlanned: number,
  ): Promise<number> {
    // A framework's Pods are unknown until it launches them, so there is no dry run.
    if (workload.framework) return tasks.length;
    const demand = demandsOf(workload).find(({ task }) => task.podName === tasks[0]?.podName);
    if (demand === undefined) return 0;
    const key = keyOf(workload, demand.templateHash);
    const countOf = (pods = 0) => Math.max(0, Math.min(tasks.length, pods - alreadyPlanned));
    // An earlier check may have answered after its caller had stopped waiting.
    const lateCount = countOf(this.#cache.takeLate(key)?.pods);
    if (lateCount > 0) return lateCount;
    // A recent refusal saves the dry run, unless it left room for more than the planned Pods.
    const refusal = this.#cache.fresh(key)?.answer;
    if (refusal !== undefined && refusal.pods <= alreadyPlanned) return 0;
    const { namespace = '' } = workload.object.metadata;
    const wanted = alreadyPlanned + tasks.length;
    const check = () => this.#check(workload, { demand, tasks, wanted });
    const answer = await this.#cache.inTime(key, check, { namespace, log: this.#options.log });
    return countOf(answer?.pods);
  }

  async #check(workload: Workload, asked: Asked): Promise<Answer> {
    const key = keyOf(workload, asked.demand.templateHash);
    const formerMessage = this.#cache.lastFailure(key)?.answer.fault.message;
    const answer = decideAnswer(await gatherAdmission(this.#options, workload, asked), asked);
    this.#cache.set(key, answer);
    if (this.#cache.lastFailure(key)?.answer.fault.message !== formerMessage)
      workload.requestReport();
    return answer;
  }

  /** Returns why the last check found the workload's pending Pods refused, if that is still cached. */
  refusalOf(workload: Workload): JobFault | undefined {
    for (const hash of new Set(demandsOf(workload).map(({ templateHash }) => templateHash))) {
      const last = this.#cache.lastFailure(keyOf(workload, hash));
      if (last !== undefined) return { ...last.answer.fault, retryAtMs: last.retryAtMs };
    }
    return undefined;
  }
}

function decideAnswer({ limit }: Admission, { demand, wanted }: Asked): Answer {
  if (limit === undefined || limit.pods >= wanted) return { kind: 'admitted', pods: wanted };
  const fault = {
    reason: POD_FAULTS[limit.failure.reason],
    message: podRefusal(limit.failure.message, demand.task.group.tier),
    templateHash: demand.templateHash,
  };
  return { kind: 'refused', pods: limit.pods, fault };
}

const demandsOf = ({ pending, successors = [] }: Workload) => pending.concat(successors);

/** Workloads share no answer, because each must leave room in the ResourceQuotas for the others' Pods. */
const keyOf = ({ key, uid }: Workload, templateHash: string): DryRunKey => ({
  shape: `${key}/${uid}/${templateHash}`,
});
