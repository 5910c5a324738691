import { type BackOff, backOffMs } from '../../../../common/model/backOff.ts';
import type { JobFault, PendingTask, PriorityClasses } from '../../../../common/model/job.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { isKubeError, type KubeApi } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import { RESOURCE_QUOTAS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import { withPriorityClass } from '../../offers/placedPod.ts';
import { logIfBug } from '../../runtime/tryEach.ts';
import { dryRunPod } from '../../tasks/dryRunPod.ts';
import { type LaunchFailure, POD_FAULTS } from '../../tasks/launchFailure.ts';
import { podRefusal } from '../../tasks/podRefusal.ts';
import { releaseRefusal } from '../../tasks/releaseGuest.ts';
import { placesOf } from '../records/gatheringRecords.ts';
import { isOpen } from '../records/preemptionRecords.ts';
import type { Demand, Workload, Workloads } from '../workload.ts';
import {
  decideQuotaRoom,
  type QuotaCharge,
  quotaCharges,
  type ResourceQuota,
} from './decideQuotaRoom.ts';

export interface AdmissionOptions {
  readonly kube: Pick<KubeApi, 'create' | 'list' | 'patch'>;
  readonly clock: Clock;
  readonly log: Logger;
  readonly workloads: Workloads;
  /** Returns the instances whose plans are being stored, in the order of their decisions. */
  readonly decided?: (() => readonly { jobKey: string; instance: number }[]) | undefined;
  readonly priorityClasses?: PriorityClasses | undefined;
  /**
   * Called during each check that reads the ResourceQuotas. `key` names the workload. `charges`
   * lists what one of its Pods needs from each ResourceQuota entry.
   */
  readonly onCharges?: (key: string, charges: readonly QuotaCharge[]) => void;
}

/** The API server admits only `pods` more Pods of a template, and `failure` says why. */
interface Limit {
  readonly pods: number;
  readonly failure: LaunchFailure;
}

interface Refusal {
  readonly pods: number;
  /** Number of consecutive refusals. */
  readonly count: number;
  readonly fault: JobFault & { readonly retryAtMs: number };
}

const MAX_REFUSALS = 10_000;
/**
 * The back-off between dry runs after a refusal. The dry run must be repeated, because no watch
 * reports that the API server would admit the Pod again.
 */
const RETRY: BackOff = { firstMs: 2_000, longestMs: 10_000 };
/** How long a refusal stays in the cache. Each refused dry run restarts this time. */
const REFUSAL_TTL_MS = 30_000;
/** A pass serves all namespaces, so it waits only this long for a check. */
export const MAX_WAIT_MS = 2_000;
/** How long a late answer is kept for a later pass. */
const LATE_TTL_MS = 5_000;

/**
 * Checks that the API server would admit a workload's Pods, so that no task is preempted for a Pod
 * that cannot be created.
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
    const demand = demandsOf(workload).find(({ task }) => task.podName === tasks[0]?.podName);
    if (demand === undefined) return 0;
    const key = keyOf(workload, demand.templateHash);
    const late = this.#lateCounts.get(key);
    this.#lateCounts.delete(key);
    if (late !== undefined) return Math.max(0, Math.min(tasks.length, late - alreadyPlanned));
    const { namespace = '' } = workload.object.metadata;
    if (this.#stalled.has(namespace)) return 0;
    const check = this.#check(workload, demand, { tasks, alreadyPlanned });
    const timeout = Promise.withResolvers<number>();
    const cancel = this.#options.clock.setTimer(MAX_WAIT_MS, () => {
      timeout.resolve(0);
      void this.#keepLate(check, { key, namespace, alreadyPlanned });
    });
    return await Promise.race([check, timeout.promise]).finally(cancel);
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
    const limit =
      (await this.#limit(workload, demand, wanted)) ??
      (await this.#limitOfExpected(workload, tasks));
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

  async #limit(workload: Workload, demand: Demand, wanted: number): Promise<Limit | undefined> {
    const written = this.#podOf(workload, demand);
    // A guest's Pod already exists, so the ResourceQuotas already count it. The API server can
    // refuse only the patch that removes its gate.
    if (written.guest !== undefined) {
      const failure = demand.task.isExpected
        ? undefined
        : await releaseRefusal(this.#options.kube, written);
      return failure && { pods: 0, failure };
    }
    const answer = await dryRunPod(this.#options.kube, written);
    // The dry run of a successor counts its old Pod too, so the ResourceQuotas are read instead.
    if (answer.kind === 'failed' && !(demand.old && answer.failure.reason === 'QuotaExceeded'))
      return { pods: 0, failure: answer.failure };
    const promised = this.#promisedToOthers(workload);
    const { onCharges } = this.#options;
    // The dry run has shown that one Pod fits the ResourceQuotas. Fetch the ResourceQuotas only if
    // several Pods must fit, or if the `onCharges` callback is set.
    if (answer.kind === 'admitted' && wanted + promised.length === 1 && !onCharges)
      return undefined;
    const pod = answer.kind === 'admitted' ? answer.pod : written;
    const { namespace = '' } = pod.metadata;
    const quotas = await this.#quotasIn(namespace);
    onCharges?.(workload.key, quotaCharges(quotas, pod, promised));
    const room = decideQuotaRoom(quotas, pod, promised, demand.old?.pod);
    if (room === undefined) return undefined;
    const message = `${room.entry} of ResourceQuota ${room.quota} in namespace ${namespace} leaves no room for all ${demand.old ? 'new' : 'pending'} instances, so no task is preempted for the rest; raise the ResourceQuota, or run fewer Pods there`;
    return { pods: room.pods, failure: { reason: 'QuotaExceeded', message } };
  }

  /** A gang starts only if the ResourceQuotas have room for the members that do not exist yet. */
  async #limitOfExpected(
    workload: Workload,
    tasks: readonly PendingTask[],
  ): Promise<Limit | undefined> {
    const instances = new Set(tasks.filter((task) => task.isExpected).map((task) => task.instance));
    if (instances.size === 0) return undefined;
    const { namespace = '' } = workload.object.metadata;
    const counted = [...this.#promisedToOthers(workload)];
    const quotas = await this.#quotasIn(namespace);
    for (const [pod, alike] of Map.groupBy(this.#podsToCome(workload, instances), (each) => each)) {
      const room = decideQuotaRoom(quotas, pod, counted);
      counted.push(...alike);
      if (room === undefined || room.pods >= alike.length) continue;
      const message = `${room.entry} of ResourceQuota ${room.quota} in namespace ${namespace} leaves no room for the rest of the gang, so no member starts; raise the ResourceQuota, or run fewer Pods there`;
      return { pods: 0, failure: { reason: 'QuotaExceeded', message } };
    }
    return undefined;
  }

  /** Returns those Pods of the instances that do not exist yet. */
  #podsToCome(workload: Workload, instances: ReadonlySet<number>): readonly Pod[] {
    return workload.pending
      .filter(({ task }) => instances.has(task.instance) && task.gatedUid === undefined)
      .map((demand) => demand.expectedPod ?? this.#podOf(workload, demand));
  }

  #podOf(workload: Workload, demand: Demand): Pod {
    return withPriorityClass(workload.buildPod(demand), this.#options.priorityClasses);
  }

  /**
   * Returns the Pods that other workloads in the same namespace will create when their preemptions
   * finish or their gangs start. Those Pods will use the same ResourceQuotas as this workload.
   */
  #promisedToOthers({ key, object }: Workload): readonly Pod[] {
    const { workloads } = this.#options;
    const decided = this.#options.decided?.() ?? [];
    const own = decided.findIndex(({ jobKey }) => jobKey === key);
    const earlier = Map.groupBy(decided.slice(0, Math.max(own, 0)), ({ jobKey }) => jobKey);
    const planning = [...earlier.keys()].flatMap((other) => workloads.get(other) ?? []);
    const all = [...workloads.preempting(), ...workloads.gathering(), ...planning];
    return [...new Map(all.map((other) => [other.key, other])).values()].flatMap((other) => {
      if (other.key === key || other.object.metadata.namespace !== object.metadata.namespace)
        return [];
      const { preemptions, gathering } = other.records;
      const places = gathering?.phase === 'Starting' ? placesOf(gathering) : [];
      const promised = [
        ...preemptions.filter(isOpen),
        ...places,
        ...(earlier.get(other.key) ?? []),
      ];
      return this.#podsToCome(other, new Set(promised.map(({ instance }) => instance)));
    });
  }

  /**
   * Lists the namespace's ResourceQuotas. Returns an empty list if the request fails, for example
   * because the operator still has the RBAC rules of an earlier release.
   */
  async #quotasIn(namespace: string): Promise<readonly ResourceQuota[]> {
    try {
      return (await this.#options.kube.list<ResourceQuota>(RESOURCE_QUOTAS, { namespace })).items;
    } catch (error) {
      if (isKubeError(error)) return [];
      throw error;
    }
  }
}

const demandsOf = ({ pending, successors = [] }: Workload) => pending.concat(successors);

const keyOf = ({ key, uid }: Workload, templateHash: string): string =>
  `${key}/${uid}/${templateHash}`;
