import { type GuestOwner, UNOWNED } from '../model/guest.ts';
import type { KubeObject, OwnerReference } from '../ports/kubeApi.ts';
import type { Pod } from './kubeObjects.ts';

export const controllerOf = ({ metadata }: Pick<Pod, 'metadata'>): OwnerReference | undefined =>
  metadata.ownerReferences?.find(({ controller }) => controller === true);

export const daemonSetOf = ({ metadata }: Pod): string | undefined =>
  metadata.ownerReferences?.find(({ kind }) => kind === 'DaemonSet')?.uid;

/**
 * Returns the node for which a DaemonSet has created the Pod. A Pod that it has only adopted has none.
 * Source: Kubernetes `pkg/controller/daemon/util`, `GetTargetNodeName`.
 */
export function daemonNodeOf(pod: Pod): string | undefined {
  if (daemonSetOf(pod) === undefined) return undefined;
  const required = pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return required?.nodeSelectorTerms
    .flatMap(({ matchFields }) => matchFields ?? [])
    .find(({ key, operator }) => key === 'metadata.name' && operator === 'In')?.values?.[0];
}

export const owningPodOf = ({ metadata }: KubeObject): string | undefined =>
  metadata.ownerReferences?.find(({ kind }) => kind === 'Pod')?.name;

/** Returns the name of the Pod that owns this Pod, as a Spark driver does, or owns its controller. */
export const parentNameOf = (pod: Pod, reading = pod.guest?.reading): string | undefined =>
  owningPodOf(pod) ?? reading?.parent;

/** The label that distinguishes runs of a Spark application. */
export const SPARK_RUN = 'spark-app-selector';

function sparkApplication({ metadata: { labels = {} } }: Pod): GuestOwner | undefined {
  const run = labels[SPARK_RUN];
  return run ? { kind: 'SparkApplication', name: labels['spark-app-name'] || run } : undefined;
}

/** The label in which Argo Rollouts writes the hash of a template. */
export const ROLLOUT_HASH = 'rollouts-pod-template-hash';

/** The kinds that name their ReplicaSets after themselves and the hash in this label. */
const HASH_LABELS = { Deployment: 'pod-template-hash', Rollout: ROLLOUT_HASH } as const;

export function ownerOfReplicaSet(
  pod: Pod,
  owner: keyof typeof HASH_LABELS,
): GuestOwner | undefined {
  const { kind, name = '' } = controllerOf(pod) ?? {};
  const suffix = `-${pod.metadata.labels?.[HASH_LABELS[owner]]}`;
  return kind === 'ReplicaSet' && name.endsWith(suffix)
    ? { kind: owner, name: name.slice(0, -suffix.length) }
    : undefined;
}

/** Returns the owner in the stored name of a guest's PodSet. For a Rollout, that is the ReplicaSet. */
export function namingOwnerOf(pod: Pod): GuestOwner {
  const { kind, name } =
    sparkApplication(pod) ?? ownerOfReplicaSet(pod, 'Deployment') ?? controllerOf(pod) ?? UNOWNED;
  return { kind, name };
}

/** Returns the workload of a guest from the Pod alone, so no other kind has to be watched. */
export const guestOwnerOf = (pod: Pod): GuestOwner =>
  ownerOfReplicaSet(pod, 'Rollout') ?? namingOwnerOf(pod);

/** Returns `kind/namespace/name` of the workload by which users know a Pod. */
export function workloadOf(pod: Pod): string {
  const { kind, name } = guestOwnerOf(pod);
  return `${kind}/${pod.metadata.namespace}/${name}`;
}
