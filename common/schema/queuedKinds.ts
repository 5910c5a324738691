import { NAMESPACE_ADMIT } from '../model/guest.ts';
import { DEFAULT_QUEUE, NAMESPACE_QUEUES, parseQueues, QUEUE_LABEL } from '../model/queues.ts';
import type { KubeObject, ResourceRef } from '../ports/kubeApi.ts';
import { controllerOf } from './guestOwner.ts';
import { BATCH_JOBS } from './kubeKinds.ts';

const KUBEFLOW = 'kubeflow.org';

const custom = (kind: string, group: string, version = 'v1'): ResourceRef => ({
  group,
  version,
  kind,
  plural: `${kind.toLowerCase()}s`,
  namespaced: true,
});

/** The kinds that Kueue queues by suspending them, and whose queue label Mezzo can read. */
export const QUEUED_KINDS: readonly ResourceRef[] = [
  BATCH_JOBS,
  custom('JobSet', 'jobset.x-k8s.io', 'v1alpha2'),
  custom('TrainJob', 'trainer.kubeflow.org', 'v1alpha1'),
  custom('RayCluster', 'ray.io'),
  custom('RayJob', 'ray.io'),
  custom('MPIJob', KUBEFLOW, 'v2beta1'),
  ...['PyTorchJob', 'TFJob', 'XGBoostJob', 'JAXJob', 'PaddleJob'].map((kind) =>
    custom(kind, KUBEFLOW),
  ),
];

/** The kinds that Kueue queues, and whose labels Mezzo never reads. */
export const UNREAD_KINDS: readonly ResourceRef[] = [
  custom('AppWrapper', 'workload.codeflare.dev', 'v1beta2'),
  custom('RayService', 'ray.io'),
  custom('SparkApplication', 'sparkoperator.k8s.io', 'v1beta2'),
];

export const LEADER_WORKER_SETS = custom('LeaderWorkerSet', 'leaderworkerset.x-k8s.io');

export type QueuedKind = (typeof QUEUED_KINDS)[number];

export interface QueuedObject extends KubeObject {
  readonly spec?: {
    readonly suspend?: boolean;
    readonly runPolicy?: { readonly suspend?: boolean };
  };
}

export const queuedKindOf = (of: Pick<KubeObject, 'apiVersion' | 'kind'> | undefined) =>
  QUEUED_KINDS.find(
    ({ group, kind }) => kind === of?.kind && of.apiVersion?.startsWith(`${group}/`),
  );

export const isSuspended = ({ spec }: Pick<QueuedObject, 'spec'>): boolean =>
  (spec?.runPolicy ?? spec)?.suspend === true;

/** True if the object is suspended, and has no owner that resumes it, as a JobSet does its Jobs. */
export const needsResuming = (object: QueuedObject): boolean =>
  isSuspended(object) && queuedKindOf(controllerOf(object)) === undefined;

export const suspendPatch = ({ group }: ResourceRef, suspend: boolean) => ({
  spec: group === KUBEFLOW ? { runPolicy: { suspend } } : { suspend },
});

/** True if Mezzo has taken over the queues of the namespace. */
export const hasQueues = (
  namespace: Pick<KubeObject['metadata'], 'labels' | 'annotations'> | undefined,
): boolean =>
  namespace?.labels?.[NAMESPACE_ADMIT] === 'true' &&
  namespace.annotations?.[NAMESPACE_QUEUES] !== undefined;

/** Returns the queue in which Kueue would have an object: that of its label, or else the default one. */
export const queueOf = (
  { labels }: Pick<KubeObject['metadata'], 'labels'>,
  namespace: Pick<KubeObject['metadata'], 'annotations'> | undefined,
): string | undefined =>
  labels?.[QUEUE_LABEL] ??
  (parseQueues(namespace?.annotations?.[NAMESPACE_QUEUES] ?? '').has(DEFAULT_QUEUE)
    ? DEFAULT_QUEUE
    : undefined);
