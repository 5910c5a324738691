import { GUEST_SETTING, isSystemPod, NAMESPACE_ADMIT } from '../../../common/model/guest.ts';
import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import { namedRoleOf } from '../../../common/schema/givenRoles.ts';
import { controllerOf, guestOwnerOf } from '../../../common/schema/guestOwner.ts';
import { settingOf } from '../../../common/schema/guestTier.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { type RecordedTerms, recordedTermsOf } from '../../../common/schema/recordedTerms.ts';
import type { KubeObject } from '../objects.ts';
import { type ClusterFacts, objectsOf, type Subject } from './facts.ts';

/** A Pod on a node that an operator could stop. */
export interface RunningTask {
  readonly pod: Pod;
  /** The job or Framework, or the workload by which users know a Pod of another controller. */
  readonly owner: Subject;
  readonly isGuest: boolean;
  /** Undefined if the Pod does not record its role, so that any role may pay for it. */
  readonly role: string | undefined;
  readonly tier: string;
  /** Mezzo's own priority, without that of a PriorityClass. */
  readonly priority: number;
  /** The terms on which Mezzo admitted a Pod of another controller. */
  readonly terms?: RecordedTerms | undefined;
}

export const hasEnded = ({ metadata, status }: Pod): boolean =>
  metadata.deletionTimestamp !== undefined ||
  status?.phase === 'Succeeded' ||
  status?.phase === 'Failed';

export function ownerOf(pod: Pod): Subject {
  const { namespace = '', name } = pod.metadata;
  const owner = controllerOf(pod) === undefined ? { kind: 'Pod', name } : guestOwnerOf(pod);
  return { kind: owner.kind, namespace, name: owner.name };
}

/** Leaves out the Pods that Mezzo only counts, because no release stops them. */
export function runningTasksOf(facts: ClusterFacts): readonly RunningTask[] {
  const namespaces = new Map(objectsOf(facts, 'Namespace').map((it) => [it.metadata.name, it]));
  return facts.pods
    .filter((pod) => pod.spec.nodeName && !hasEnded(pod))
    .flatMap((pod) =>
      pod.metadata.labels?.[LABEL.framework] === undefined
        ? (guestOf(pod, namespaces.get(pod.metadata.namespace ?? '')) ?? [])
        : ownTaskOf(pod),
    );
}

function ownTaskOf(pod: Pod): RunningTask {
  const { labels = {}, annotations = {} } = pod.metadata;
  return {
    pod,
    owner: ownerOf(pod),
    isGuest: false,
    role: annotations[ANNOTATION.rolePath],
    tier: labels[LABEL.tier] ?? 'preemptible',
    priority: Number(annotations[ANNOTATION.priority] ?? 0),
  };
}

function guestOf(pod: Pod, namespace: KubeObject | undefined): RunningTask | undefined {
  const guest = { pod, owner: ownerOf(pod), isGuest: true };
  const terms = recordedTermsOf(pod);
  if (typeof terms?.role === 'string') return { ...guest, ...terms, terms };
  if (namespace?.metadata.labels?.[NAMESPACE_ADMIT] !== 'true' || isSystemPod(pod))
    return undefined;
  // The Pod is older than the label of its namespace, or has avoided the gate.
  const byDefault = controllerOf(pod) === undefined ? 'production' : 'preemptible';
  return {
    ...guest,
    role: settingOf(pod, GUEST_SETTING.role) ?? namedRoleOf(namespace),
    tier: settingOf(pod, GUEST_SETTING.tier) ?? byDefault,
    priority: Number(settingOf(pod, GUEST_SETTING.priority)) || 0,
  };
}
