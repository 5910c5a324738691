import { podSetKeyOf } from '../../../common/model/guest.ts';
import { type JobKind, jobKeyOf } from '../../../common/model/job.ts';
import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import type { OwnerReference } from '../../../common/ports/kubeApi.ts';
import { daemonNodeOf } from '../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { API_VERSION } from '../../../common/schema/mezzoKinds.ts';

/** The job and instance of a Pod. */
export interface JobOfPod {
  readonly key: string;
  readonly uid: string | undefined;
  readonly instance: number;
  readonly generation: number;
}

/** Name suffix of every Pod of a job: see `podNameOf`. */
const SLOT = /-(\d+)-(\d+)$/;

/**
 * Returns the job, instance and generation of a Pod; undefined for Pods that belong to no job.
 *
 * Uses the Pod's owner and name, because they cannot change, whereas users can edit labels. Labels
 * are used only for a Pod without an owner, as after `kubectl delete --cascade=orphan`. The job of
 * a guest is its PodSet, once the guest is admitted or bound.
 */
export function jobOfPod(pod: Pod): JobOfPod | undefined {
  const { name: podName, namespace = '', labels = {} } = pod.metadata;
  if (pod.guest !== undefined) {
    const { set, instance, admittedAtMs, isWaiting } = pod.guest;
    const key = podSetKeyOf(namespace, set);
    // Mezzo gives a DaemonSet's Pod no room, so it becomes a task only when it is bound.
    const hasRoom = admittedAtMs !== undefined && !isWaiting && daemonNodeOf(pod) === undefined;
    const isPlaced = hasRoom || Boolean(pod.spec.nodeName);
    return isPlaced ? { key, uid: key, instance, generation: 0 } : undefined;
  }
  const owner = ownerOf(pod);
  if (owner === undefined && !isMarkedAsTask(pod)) return undefined;
  const kind = owner?.kind ?? labels[LABEL.jobKind];
  const name = owner?.name ?? labels[LABEL.job];
  if (kind === undefined || name === undefined) return undefined;
  const [, instance, generation] = (owner && SLOT.exec(podName)) ?? [];
  return {
    key: jobKeyOf(kind as JobKind, namespace, name),
    uid: owner?.uid ?? labels[LABEL.jobUid],
    instance: Number(instance ?? labels[LABEL.instance] ?? 0) || 0,
    generation: Number(generation ?? labels[LABEL.generation] ?? 0) || 0,
  };
}

/**
 * Returns the owning job if the Pod's name also matches that job. Other clients may create Pods
 * with the same owner.
 */
export const ownerOf = ({ metadata }: Pod): OwnerReference | undefined =>
  metadata.ownerReferences?.find(
    ({ apiVersion, kind, name }) =>
      apiVersion === API_VERSION &&
      (kind === 'ServiceJob' || kind === 'AdhocJob') &&
      metadata.name.startsWith(`${name}-`) &&
      SLOT.test(metadata.name),
  );

/** The label alone does not make a task, because users copy the labels of tasks to other Pods. */
export const isMarkedAsTask = ({ metadata }: Pick<Pod, 'metadata'>): boolean =>
  metadata.labels?.[LABEL.framework] !== undefined &&
  metadata.annotations?.[ANNOTATION.rolePath] !== undefined;

/** True for a Pod of an external framework, regardless of its labels. */
export const isOfFramework = ({ metadata }: Pod): boolean =>
  metadata.annotations?.[ANNOTATION.frameworkId] !== undefined &&
  metadata.ownerReferences?.some(
    ({ apiVersion, kind }) => apiVersion === API_VERSION && kind === 'Framework',
  ) === true;

/** The label by which Kubernetes and its users distinguish Pods of different templates. */
export const POD_TEMPLATE_HASH = 'pod-template-hash';

/** True for the Pod of a job that has a podTemplate. */
export const isOfPodTemplate = ({ metadata }: Pod): boolean =>
  metadata.labels?.[POD_TEMPLATE_HASH] !== undefined;
