// Some settings of a guest are written on its owner and not on the Pod: Kueue's queue, priority
// class and limit on run time, and the size of a gang. This file derives them from the owner.

import { GUEST_SETTING, type GuestOwner, type OwnerTerms } from '../../../../common/model/guest.ts';
import { KUEUE_SETTING, kueueMarksOf, type Marked } from '../../../../common/model/queues.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { controllerOf, owningPodOf } from '../../../../common/schema/guestOwner.ts';
import { settingOf } from '../../../../common/schema/guestTier.ts';
import { BATCH_JOBS, STATEFUL_SETS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { askedGangSize, podsAtOnce } from '../../../../common/schema/kueue/kueueWork.ts';
import { admittedAsOf, hasAdmissionGate } from '../../tasks/admittedAs.ts';
import { activePodsOf, type OwnerObject } from '../../tasks/ownerKinds.ts';
import { decideMembership } from '../decideMembership.ts';
import { maxRunSecondsOf } from '../decideRunSeconds.ts';
import { isLive } from '../rules/members.ts';
import { GANG_PREFIX, isInGang } from '../rules/owners.ts';
import { priorityClassOf, queueLabelOf } from '../rules/queues.ts';

/** The objects from which some Pods come. */
export interface ReadOwner {
  readonly owner: GuestOwner;
  /** The object that describes the Pods. */
  readonly object: OwnerObject;
  /** The TrainJob or RayJob that created `object`. Its labels win. */
  readonly above?: KubeObject | undefined;
  /** True if `guests.gangsOf` names the owner's kind. */
  readonly describesGangs: boolean;
}

export interface OwnerFacts extends ReadOwner {
  /** All cached Pods of the owner. */
  readonly pods: readonly Pod[];
  /** True if the namespace maps Kueue's queues to roles. */
  readonly hasQueues: boolean;
}

/**
 * Returns a function that gives the owner's settings for each of its Pods.
 *
 * An edit of the owner changes only work that has not started. While one member of a gang runs,
 * later members keep its role and priority (`started`) and its size. In a new queue they would wait
 * for members that never come. For the same reason, no gang forms beside Pods that started alone.
 */
export function decideOwnerTerms(facts: OwnerFacts): (pod: Pod) => OwnerTerms {
  const { owner, object, above, describesGangs, hasQueues } = facts;
  const top = withMergedMetadata(object, above ?? object);
  const shared = {
    queue: queueLabelOf(top),
    priorityClass: priorityClassOf(top),
    maxRunSeconds: maxRunSecondsOf(top) || undefined,
    parent: describesGangs ? undefined : owningPodOf(object),
    source: hasQueues ? sourceOf(top, facts) : undefined,
  };
  const memberOf = (pod: Pod) =>
    describesGangs ? decideMembership(pod, owner, object) : undefined;
  const gangNameOf = (pod: Pod) =>
    memberOf(pod)?.name ??
    settingOf(pod, GUEST_SETTING.gang) ??
    settingOf(pod, KUEUE_SETTING.group);
  const running = facts.pods.filter((pod) => isLive(pod) && !hasAdmissionGate(pod));
  const gangsWithLonePods = new Set(running.filter((pod) => !startedInGang(pod)).map(gangNameOf));
  const runningMemberOf = new Map(
    running.filter(startedInGang).map((pod) => [gangNameOf(pod), pod]),
  );
  const isJobGang = hasQueues && owner.kind === BATCH_JOBS.kind && !beganAlone(facts);
  const jobProgress = isJobGang ? progressOf(facts) : undefined;
  return (pod) => {
    if (!isInGang(pod)) return shared;
    const name = gangNameOf(pod);
    const runningMember = runningMemberOf.get(name);
    const admission = runningMember && admittedAsOf(runningMember);
    const started = admission && { role: admission.role, priority: admission.priority };
    if (gangsWithLonePods.has(name)) return { ...shared, started };
    const terms = { ...shared, started, member: memberOf(pod) };
    // `gangSize` is only for a batch Job. Other owners describe their gangs in `member`.
    if (jobProgress === undefined) return { ...terms, gangSize: undefined };
    const gangSize = admission
      ? sizeOfRunningGang(admission.gangSize, jobProgress)
      : sizeOfNewGang(top, pod, jobProgress);
    return { ...terms, gangSize };
  };
}

const startedInGang = ({ guest }: Pod): boolean =>
  guest?.admittedAtMs !== undefined && guest.set.startsWith(GANG_PREFIX);

const withMergedMetadata = (object: KubeObject, above: KubeObject): KubeObject => ({
  ...above,
  metadata: {
    ...above.metadata,
    labels: { ...object.metadata.labels, ...above.metadata.labels },
    annotations: { ...object.metadata.annotations, ...above.metadata.annotations },
  },
});

/** Describes the object that the user wrote, for the warnings about Kueue's settings that Mezzo ignores. */
function sourceOf(top: KubeObject, { owner, object }: OwnerFacts): OwnerTerms['source'] {
  const { apiVersion = '', kind = owner.kind, metadata } = top;
  const { name, namespace = '', uid = '' } = metadata;
  const replicas = kind === STATEFUL_SETS.kind ? (object.spec?.replicas ?? 1) : 1;
  const together = kind === BATCH_JOBS.kind ? podsAtOnce(object) : replicas;
  const marks = kueueMarksOf(metadata);
  const controllerKind = controllerOf(top)?.kind;
  return {
    apiVersion,
    kind,
    metadata: { name, namespace, uid, ...marks },
    together,
    controllerKind,
  };
}

interface Progress {
  /** The number of Pods that the Job still runs at a time. */
  readonly wanted: number;
  /** The number of members that have succeeded. A gang subtracts them from its size. */
  readonly finished: number;
}

const podsOfJob = ({ object, pods }: OwnerFacts): readonly Pod[] =>
  pods.filter((pod) => controllerOf(pod)?.uid === object.metadata.uid);

/**
 * True for a Job of which Pods have run outside a gang, as before an upgrade. Its other Pods might
 * never fit together, so it goes on Pod by Pod, even at a moment when none runs.
 */
function beganAlone(facts: OwnerFacts): boolean {
  const begun = podsOfJob(facts).filter((pod) => !hasAdmissionGate(pod));
  const hasSucceeded = (facts.object.status?.succeeded ?? 0) > 0;
  return begun.length === 0 ? hasSucceeded : !begun.every(startedInGang);
}

function progressOf(facts: OwnerFacts): Progress {
  const { object } = facts;
  const own = podsOfJob(facts);
  const succeeded = own.filter(
    ({ status, metadata }) => status?.phase === 'Succeeded' && !metadata.deletionTimestamp,
  );
  // The Job's status may lag behind its Pods, and these may be gone while the status counts them.
  const counted = Math.max(object.status?.succeeded ?? 0, succeeded.length);
  const status = { succeeded: counted + countIndexes(object.status?.failedIndexes) };
  const active = activePodsOf({ ...object, spec: { ...object.spec, suspend: false }, status });
  // A Job without `completions` creates no Pod after the first success, but keeps those that exist.
  const wanted = active > 0 ? active : own.filter(isLive).length;
  return { wanted, finished: succeeded.filter(startedInGang).length };
}

/** Counts the indexes in a text such as `1,4-6`. */
const countIndexes = (text = ''): number =>
  (text.match(/[\d-]+/g) ?? []).reduce((sum, range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return sum + last - first + 1;
  }, 0);

/**
 * Returns the size of a Job's gang while no member runs. A gang counts finished members as present,
 * so later Pods usually start one by one. If the Job requires one topology domain, they must start
 * together again to choose it, so the finished members are added to the size.
 */
function sizeOfNewGang(
  job: { readonly metadata: Marked },
  pod: Pod,
  { wanted, finished }: Progress,
) {
  const size = askedGangSize(job.metadata, pod, wanted);
  const choosesDomain = settingOf(pod, KUEUE_SETTING.requiredTopology) !== undefined;
  return size ? size + (choosesDomain ? finished : 0) : undefined;
}

/** A running gang keeps the size with which it started, unless its Job needs fewer Pods now. */
const sizeOfRunningGang = (startedWith: number | undefined, { wanted, finished }: Progress) =>
  startedWith && Math.min(startedWith, wanted + finished);
