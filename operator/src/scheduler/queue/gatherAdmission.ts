import type { PendingTask, PriorityClasses } from '../../../../common/model/job.ts';
import { type KubeApi } from '../../../../common/ports/kubeApi.ts';
import { RESOURCE_QUOTAS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { withPriorityClass } from '../../offers/placedPod.ts';
import { refusalToAdmit } from '../../tasks/admitGuest.ts';
import { dryRunPod } from '../../tasks/dryRunPod.ts';
import type { LaunchFailure } from '../../tasks/launchFailure.ts';
import { placesOf } from '../records/accumulationRecords.ts';
import { isOpen } from '../records/preemptionRecords.ts';
import type { Demand, Workload, Workloads } from '../workload.ts';
import {
  decideQuotaRoom,
  type QuotaCharge,
  type QuotaRoom,
  quotaCharges,
  type ResourceQuota,
} from './decideQuotaRoom.ts';

export interface AdmissionSources {
  readonly kube: Pick<KubeApi, 'create' | 'list' | 'patch'>;
  readonly workloads: Workloads;
  /** Returns the instances whose plans are being stored, in the order of their decisions. */
  readonly decided?: (() => readonly { jobKey: string; instance: number }[]) | undefined;
  readonly priorityClasses?: PriorityClasses | undefined;
}

export interface Admission {
  /** Set if the API server admits only `pods` more Pods of the template. `failure` says why. */
  readonly limit?: { readonly pods: number; readonly failure: LaunchFailure };
  /** What one Pod needs from each ResourceQuota entry. */
  readonly charges?: readonly QuotaCharge[];
}

/** The question: would the API server admit the Pods of `tasks`? `demand` is one of these tasks. */
export interface Asked {
  readonly demand: Demand;
  readonly tasks: readonly PendingTask[];
  /** The number of Pods that the caller needs an answer for. */
  readonly wanted: number;
}

/** Asks by a dry run and the ResourceQuotas how many Pods like that of `demand` would be admitted now. */
export async function gatherAdmission(
  sources: AdmissionSources,
  workload: Workload,
  { demand, tasks, wanted }: Asked,
): Promise<Admission> {
  const written = podOf(sources, workload, demand);
  // A guest's Pod already exists, so the ResourceQuotas already count it. The API server can
  // refuse only the patch that removes its gate.
  if (written.guest !== undefined) {
    const hasPod = !demand.task.isExpected;
    const failure = hasPod ? await refusalToAdmit(sources.kube, written) : undefined;
    if (failure) return { limit: { pods: 0, failure } };
    return await admissionOfExpected(sources, workload, tasks);
  }
  const answer = await dryRunPod(sources.kube, written);
  // `demand.old` is the task that a successor replaces. A dry run counts that Pod too, so its
  // `QuotaExceeded` proves nothing, and the ResourceQuotas are read instead.
  const mayBeDueToOldPod =
    answer.kind === 'failed' && demand.old && answer.failure.reason === 'QuotaExceeded';
  if (answer.kind === 'failed' && !mayBeDueToOldPod)
    return { limit: { pods: 0, failure: answer.failure } };
  const promised = promisedToOthers(sources, workload);
  // A dry run answers for one Pod. For more, the ResourceQuotas must be read.
  const podsToFit = wanted + promised.length;
  if (answer.kind === 'admitted' && podsToFit === 1) return {};
  const pod = answer.kind === 'admitted' ? answer.pod : written;
  const charges = quotaCharges(await quotasOf(sources, workload), pod, promised, demand.old?.pod);
  const room = decideQuotaRoom(charges);
  if (room === undefined) return {};
  const what = `all ${demand.old ? 'new' : 'pending'} instances, so no task is preempted for the rest`;
  return { limit: { pods: room.pods, failure: noRoom(workload, room, what) }, charges };
}

/**
 * A gang of guests starts only if the ResourceQuotas have room for its *expected* members, whose Pods
 * its controller has yet to create.
 */
async function admissionOfExpected(
  sources: AdmissionSources,
  workload: Workload,
  tasks: readonly PendingTask[],
): Promise<Admission> {
  const instances = new Set(tasks.filter((task) => task.isExpected).map((task) => task.instance));
  if (instances.size === 0) return {};
  const counted = [...promisedToOthers(sources, workload)];
  const quotas = await quotasOf(sources, workload);
  const expected = podsToCome(sources, workload, instances);
  // Equal members share one Pod object.
  for (const [pod, alike] of Map.groupBy(expected, (each) => each)) {
    const room = decideQuotaRoom(quotaCharges(quotas, pod, counted));
    counted.push(...alike);
    if (room === undefined || room.pods >= alike.length) continue;
    const failure = noRoom(workload, room, 'the rest of the gang, so no member starts');
    return { limit: { pods: 0, failure } };
  }
  return {};
}

const noRoom = (
  { object }: Workload,
  { entry, quota }: QuotaRoom,
  what: string,
): LaunchFailure => ({
  reason: 'QuotaExceeded',
  message: `${entry} of ResourceQuota ${quota} in namespace ${object.metadata.namespace} leaves too little for ${what}; raise the ResourceQuota, or run fewer Pods there`,
});

const podOf = ({ priorityClasses }: AdmissionSources, workload: Workload, demand: Demand): Pod =>
  withPriorityClass(workload.buildPod(demand), priorityClasses);

/** Returns the Pods still to be created: not gated ones, nor a framework's, which are unknown. */
const podsToCome = (sources: AdmissionSources, workload: Workload, instances: Set<number>) =>
  workload.pending
    .filter(({ task }) => instances.has(task.instance) && task.gatedUid === undefined)
    .flatMap(
      (each) => each.expectedPod ?? (workload.framework ? [] : podOf(sources, workload, each)),
    );

/**
 * Returns the Pods that other workloads in the same namespace will create when their preemptions
 * finish or their gangs start. Those Pods will use the same ResourceQuotas as this workload.
 */
function promisedToOthers(sources: AdmissionSources, { key, object }: Workload): readonly Pod[] {
  const { workloads } = sources;
  const decided = sources.decided?.() ?? [];
  // Of the plans being stored, only those before this workload's count; none if it has no plan.
  const ownAt = decided.findIndex(({ jobKey }) => jobKey === key);
  const decidedEarlier = ownAt === -1 ? [] : decided.slice(0, ownAt);
  const earlier = Map.groupBy(decidedEarlier, ({ jobKey }) => jobKey);
  const planning = [...earlier.keys()].flatMap((other) => workloads.get(other) ?? []);
  const all = [...workloads.preempting(), ...workloads.accumulating(), ...planning];
  const distinct = new Map(all.map((other) => [other.key, other]));
  return [...distinct.values()].flatMap((other) => {
    if (other.key === key || other.object.metadata.namespace !== object.metadata.namespace)
      return [];
    const { preemptions, gathering } = other.records;
    const places = gathering?.phase === 'Starting' ? placesOf(gathering) : [];
    const promised = [...preemptions.filter(isOpen), ...places, ...(earlier.get(other.key) ?? [])];
    return podsToCome(sources, other, new Set(promised.map(({ instance }) => instance)));
  });
}

async function quotasOf({ kube }: AdmissionSources, { object }: Workload) {
  const { namespace = '' } = object.metadata;
  return (await kube.list<ResourceQuota>(RESOURCE_QUOTAS, { namespace })).items;
}
