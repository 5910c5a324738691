import { type BackOff, backOffMs } from '../../../../common/model/backOff.ts';
import type { JobFault, PendingTask, PriorityClasses } from '../../../../common/model/job.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { isKubeError, type KubeApi } from '../../../../common/ports/kubeApi.ts';
import { RESOURCE_QUOTAS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import { withPriorityClass } from '../../offers/placedPod.ts';
import { dryRunPod } from '../../tasks/dryRunPod.ts';
import type { LaunchFailure } from '../../tasks/launchFailure.ts';
import { podRefusal } from '../../tasks/podRefusal.ts';
import { releaseRefusal } from '../../tasks/releaseGuest.ts';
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
  readonly workloads: Workloads;
  readonly priorityClasses?: PriorityClasses | undefined;
  /** Receives what a Pod of the checked workload needs of the ResourceQuotas. */
  readonly onCharges?: (key: string, charges: readonly QuotaCharge[]) => void;
}

/** The API server admits only `pods` more Pods of a template. */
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
/** No watch reports that a refusal has ended, so the dry run is repeated. */
const RETRY: BackOff = { firstMs: 2_000, longestMs: 10_000 };
/** A refusal that no dry run has confirmed for this long is no longer reported. */
const REFUSAL_TTL_MS = 30_000;

/** Checks that the API server would admit a workload's Pods before tasks are stopped for them. */
export class AdmissionCheck {
  readonly #options: AdmissionOptions;
  readonly #refusals: ExpiringCache<Refusal>;

  constructor(options: AdmissionOptions) {
    this.#options = options;
    this.#refusals = new ExpiringCache(options.clock, MAX_REFUSALS);
  }

  /** See `WorkloadScheduler.admittedCount`. */
  async count(
    workload: Workload,
    tasks: readonly PendingTask[],
    alreadyPlanned: number,
  ): Promise<number> {
    const { clock } = this.#options;
    const demand = workload.pending.find(({ task }) => task.podName === tasks[0]?.podName);
    if (demand === undefined) return 0;
    const { templateHash } = demand;
    const key = keyOf(workload, templateHash);
    const last = this.#refusals.get(key);
    if (last !== undefined && last.pods <= alreadyPlanned && clock.nowMs() < last.fault.retryAtMs)
      return 0;
    const wanted = alreadyPlanned + tasks.length;
    const limit = await this.#limit(workload, demand, wanted);
    if (limit === undefined || limit.pods >= wanted) {
      this.#refusals.delete(key);
      if (last !== undefined) workload.requestReport();
      return tasks.length;
    }
    const count = (last?.count ?? 0) + 1;
    const fault = {
      reason: `Pod${limit.failure.reason}`,
      message: podRefusal(limit.failure.message, demand.task.group.tier),
      retryAtMs: clock.nowMs() + backOffMs(RETRY, count),
      templateHash,
    };
    this.#refusals.set(key, { pods: limit.pods, count, fault }, REFUSAL_TTL_MS);
    if (fault.message !== last?.fault.message) workload.requestReport();
    return Math.max(0, limit.pods - alreadyPlanned);
  }

  /** Returns why the last check refused pending tasks of the workload, if it did. */
  refusalOf(workload: Workload): JobFault | undefined {
    return [...new Set(workload.pending.map(({ templateHash }) => templateHash))]
      .map((templateHash) => this.#refusals.get(keyOf(workload, templateHash))?.fault)
      .find((fault) => fault !== undefined);
  }

  async #limit(workload: Workload, demand: Demand, wanted: number): Promise<Limit | undefined> {
    const written = this.#podOf(workload, demand);
    // A guest exists, so the ResourceQuotas have counted it. Only its release can be refused.
    if (written.guest !== undefined) {
      const failure = demand.task.isExpected
        ? undefined
        : await releaseRefusal(this.#options.kube, written);
      return failure && { pods: 0, failure };
    }
    const answer = await dryRunPod(this.#options.kube, written);
    if (answer.kind === 'failed') return { pods: 0, failure: answer.failure };
    const promised = this.#promisedToOthers(workload);
    const { onCharges } = this.#options;
    // The dry run has checked the ResourceQuotas for one Pod.
    if (answer.kind === 'admitted' && wanted + promised.length === 1 && !onCharges)
      return undefined;
    const pod = answer.kind === 'admitted' ? answer.pod : written;
    const { namespace = '' } = pod.metadata;
    const quotas = await this.#quotasIn(namespace);
    onCharges?.(workload.key, quotaCharges(quotas, pod, promised));
    const room = decideQuotaRoom(quotas, pod, promised);
    if (room === undefined) return undefined;
    const message = `${room.entry} of ResourceQuota ${room.quota} in namespace ${namespace} leaves no room for all pending instances, so no task is preempted for the rest; raise the ResourceQuota, or run fewer Pods there`;
    return { pods: room.pods, failure: { reason: 'QuotaExceeded', message } };
  }

  #podOf(workload: Workload, demand: Demand): Pod {
    return withPriorityClass(workload.buildPod(demand), this.#options.priorityClasses);
  }

  /** Returns the Pods for which other workloads of the namespace are preempting tasks. */
  #promisedToOthers({ key, object }: Workload): readonly Pod[] {
    return this.#options.workloads.preempting().flatMap((other) => {
      if (other.key === key || other.object.metadata.namespace !== object.metadata.namespace)
        return [];
      const open = other.records.preemptions.filter(isOpen);
      const instances = new Set(open.map(({ instance }) => instance));
      return other.pending
        .filter(({ task }) => instances.has(task.instance) && task.gatedUid === undefined)
        .map((demand) => this.#podOf(other, demand));
    });
  }

  /** Returns no quotas if they cannot be read, as with the RBAC roles of an earlier release. */
  async #quotasIn(namespace: string): Promise<readonly ResourceQuota[]> {
    try {
      return (await this.#options.kube.list<ResourceQuota>(RESOURCE_QUOTAS, { namespace })).items;
    } catch (error) {
      if (isKubeError(error)) return [];
      throw error;
    }
  }
}

const keyOf = ({ key, uid }: Workload, templateHash: string): string =>
  `${key}/${uid}/${templateHash}`;
