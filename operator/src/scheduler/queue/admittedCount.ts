import { type BackOff, backOffMs } from '../../../../common/model/backOff.ts';
import type { JobFault, PendingTask } from '../../../../common/model/job.ts';
import { within } from '../../../../common/ports/clock.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import { logIfBug } from '../../runtime/tryEach.ts';
import { POD_FAULTS } from '../../tasks/launchFailure.ts';
import { podRefusal } from '../../tasks/podRefusal.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import type { Demand, Workload } from '../workload.ts';
import { type AdmissionSources, gatherAdmission, RECHECK_MS } from './gatherAdmission.ts';

export type AdmissionOptions = AdmissionSources & Pick<SchedulerTools, 'clock' | 'log'>;

interface Refusal {
  readonly pods: number;
  /** Number of consecutive refusals. */
  readonly count: number;
  readonly fault: JobFault & { readonly retryAtMs: number };
}

const MAX_REFUSALS = 10_000;
/** The back-off between dry runs after a refusal. */
const RETRY: BackOff = { firstMs: 2_000, longestMs: RECHECK_MS };
/** How long a refusal stays in the cache. Each refused dry run restarts this time. */
const REFUSAL_TTL_MS = 30_000;
/** A pass serves all namespaces, so it waits only this long for a check. */
export const MAX_WAIT_MS = 2_000;
/** How long a late answer is kept for a later pass. */
const LATE_TTL_MS = 5_000;

/**
 * Checks that the API server would admit a workload's Pods, so that no task is preempted for a Pod
 * that cannot be created. It therefore asks anew before each plan, and uses no `DryRunCache`.
 */
export class AdmissionCheck {
  readonly #options: AdmissionOptions;
  readonly #refusals: ExpiringCache<Refusal>;
  /** The namespaces with a check that no pass waits for any more. They get no second one. */
  readonly #stalled = new Set<string>();
  /** The number of Pods that such a check has admitted in the end. */
  readonly #lateCounts: ExpiringCache<number>;

  constructor(options: AdmissionOptions) {
    this.#options = options;
    this.#refusals = new ExpiringCache(options.clock, MAX_REFUSALS);
    this.#lateCounts = new ExpiringCache(options.clock, MAX_REFUSALS);
  }

  /**
   * Returns how many of `tasks` the API server would admit now. For the parameters, see
   * `WorkloadScheduler.admittedCount`.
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
    const late = this.#lateCounts.get(key);
    this.#lateCounts.delete(key);
    if (late !== undefined) return Math.max(0, Math.min(tasks.length, late - alreadyPlanned));
    const { namespace = '' } = workload.object.metadata;
    if (this.#stalled.has(namespace)) return 0;
    const check = this.#check(workload, demand, { tasks, alreadyPlanned });
    const count = await within(this.#options.clock, MAX_WAIT_MS, check);
    if (count === undefined) void this.#keepLate(check, { key, namespace, alreadyPlanned });
    return count ?? 0;
  }

  async #keepLate(
    check: Promise<number>,
    { key, namespace, alreadyPlanned }: { key: string; namespace: string; alreadyPlanned: number },
  ): Promise<void> {
    this.#stalled.add(namespace);
    const count = (await check.catch(logIfBug(this.#options.log))) ?? 0;
    this.#stalled.delete(namespace);
    if (count > 0) this.#lateCounts.set(key, alreadyPlanned + count, LATE_TTL_MS);
  }

  async #check(
    workload: Workload,
    demand: Demand,
    { tasks, alreadyPlanned }: { tasks: readonly PendingTask[]; alreadyPlanned: number },
  ): Promise<number> {
    const { clock } = this.#options;
    const { templateHash } = demand;
    const key = keyOf(workload, templateHash);
    const last = this.#refusals.get(key);
    if (last !== undefined && last.pods <= alreadyPlanned && clock.nowMs() < last.fault.retryAtMs)
      return 0;
    const wanted = alreadyPlanned + tasks.length;
    const { limit } = await gatherAdmission(this.#options, workload, { demand, tasks, wanted });
    if (limit === undefined || limit.pods >= wanted) {
      this.#refusals.delete(key);
      if (last !== undefined) workload.requestReport();
      return tasks.length;
    }
    const count = (last?.count ?? 0) + 1;
    const fault = {
      reason: POD_FAULTS[limit.failure.reason],
      message: podRefusal(limit.failure.message, demand.task.group.tier),
      retryAtMs: clock.nowMs() + backOffMs(RETRY, count),
      templateHash,
    };
    this.#refusals.set(key, { pods: limit.pods, count, fault }, REFUSAL_TTL_MS);
    if (fault.message !== last?.fault.message) workload.requestReport();
    return Math.max(0, limit.pods - alreadyPlanned);
  }

  /**
   * Returns why the API server would refuse the workload's pending Pods, according to the last
   * check. Returns undefined if no refusal is cached.
   */
  refusalOf(workload: Workload): JobFault | undefined {
    return [...new Set(demandsOf(workload).map(({ templateHash }) => templateHash))]
      .map((templateHash) => this.#refusals.get(keyOf(workload, templateHash))?.fault)
      .find((fault) => fault !== undefined);
  }
}

const demandsOf = ({ pending, successors = [] }: Workload) => pending.concat(successors);

const keyOf = ({ key, uid }: Workload, templateHash: string): string =>
  `${key}/${uid}/${templateHash}`;
