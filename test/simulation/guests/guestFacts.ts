import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import {
  BATCH_JOBS,
  DEPLOYMENTS,
  EVENTS,
  NAMESPACES,
  NODES,
  PODS,
  REPLICA_SETS,
} from '../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import { POD_SETS } from '../../../common/schema/mezzoKinds.ts';
import { kubeError } from '../../support/fakeApi/errors.ts';
import type { Admission, Commit, FakeApiServer } from '../../support/fakeApiServer.ts';
import { WHOLE_CONFIG } from '../../support/testOperator.ts';
import { rolesListing } from '../model/facts/deletedRoles.ts';
import { isMezzo, isTerminal, placeOf, podsIn, roleOf } from '../podFacts.ts';

// How the simulation reads guests. Names are spelled as users write them, and no code is shared
// with the operator.

export const GATE = 'mezzo.dev/admission';

export const isGated = ({ spec }: Pod): boolean =>
  spec.schedulingGates?.some(({ name }) => name === GATE) === true;

export const JOB_TRACKING = 'batch.kubernetes.io/job-tracking';

/** Whether a Job will count the end of the Pod as a success or a failure. */
export const isTracked = ({ metadata }: Pod): boolean =>
  metadata.finalizers?.includes(JOB_TRACKING) === true;

/** Whether the Pod's controller counts it as a replica. */
export const isActive = (pod: Pod): boolean =>
  !isTerminal(pod) && pod.metadata.deletionTimestamp === undefined;

export const isRunning = (pod: Pod): boolean => isActive(pod) && pod.status?.phase === 'Running';

export const isOfDaemonSet = ({ metadata }: Pod): boolean =>
  metadata.ownerReferences?.some(({ kind }) => kind === 'DaemonSet') === true;

const isHostDaemon = (pod: Pod): boolean =>
  isOfDaemonSet(pod) &&
  (pod.spec.hostNetwork === true ||
    (pod.spec.volumes ?? []).some((volume) => 'hostPath' in volume));

/** Whether the Pod is static, or a plugin of its node, or has an administrator's leave. */
export const isAboveLimits = (pod: Pod): boolean =>
  isHostDaemon(pod) ||
  pod.metadata.ownerReferences?.some(({ kind }) => kind === 'Node') === true ||
  pod.metadata.annotations?.['mezzo.dev/above-limit'] === 'true';

export const isOfNode = ({ metadata }: Pod): boolean =>
  metadata.ownerReferences?.some(({ kind }) => kind === 'DaemonSet' || kind === 'Node') === true;

/** Whether the Pod belongs to its node or to the cluster, so that it is production if its Role allows that. */
export const isExempt = (pod: Pod): boolean =>
  isOfNode(pod) || pod.spec.priorityClassName?.startsWith('system-') === true;

export const isInAdmittedNamespace = (api: FakeApiServer, { metadata }: Pod): boolean =>
  api.peek(NAMESPACES, { name: metadata.namespace ?? '' })?.metadata.labels?.['mezzo.dev/admit'] ===
  'true';

/** Whether the Pod belongs to a StatefulSet that the label of its namespace protects. */
export const isProtectedDatabase = (api: FakeApiServer, { metadata }: Pod): boolean =>
  metadata.ownerReferences?.[0]?.kind === 'StatefulSet' &&
  (metadata.labels?.['mezzo.dev/tier'] ?? 'production') === 'production' &&
  api.peek(NAMESPACES, { name: metadata.namespace ?? '' })?.metadata.labels?.[
    'mezzo.dev/protect-stateful'
  ] === 'true';

/** Gates the new Pods of labelled namespaces, as the chart's admission policy does. */
export const gatePolicy =
  (api: FakeApiServer): Admission =>
  (object, { ref, old }) => {
    if (ref.plural !== PODS.plural || old !== undefined) return object;
    const pod = object as Pod;
    const { namespace = '' } = pod.metadata;
    const isSystem = namespace.startsWith('kube-') || namespace === WHOLE_CONFIG.namespace;
    if (isSystem || !isInAdmittedNamespace(api, pod)) return pod;
    const isTask = isMezzo(pod) && pod.metadata.annotations?.['mezzo.dev/role-path'] !== undefined;
    if (pod.spec.nodeName || isTask || isHostDaemon(pod) || isGated(pod)) return pod;
    const schedulingGates = [...(pod.spec.schedulingGates ?? []), { name: GATE }];
    return { ...pod, spec: { ...pod.spec, schedulingGates } };
  };

/** Refuses Pods that avoid the gate by the operator's PodSets, as the chart's policy `over-limit` does. */
export const overLimitPolicy =
  (api: FakeApiServer): Admission =>
  (object, { ref, old }) => {
    if (ref.plural !== PODS.plural || old !== undefined || isGated(object as Pod)) return object;
    if (isAboveLimits(object as Pod)) return object;
    const { namespace = '', ownerReferences = [] } = object.metadata;
    for (const { metadata } of api.list(POD_SETS, { namespace }).items) {
      const isOwner = ownerReferences.some(({ uid }) => uid === metadata.ownerReferences?.[0]?.uid);
      if (isOwner && metadata.labels?.['mezzo.dev/refuses'] === 'controller')
        throw kubeError('forbidden', metadata.annotations?.['mezzo.dev/answer'] ?? '');
    }
    return object;
  };

export const wasAdmitted = (pod: Pod): boolean =>
  !isGated(pod) && pod.metadata.labels?.['mezzo.dev/admitted'] === 'true';

/** Whether the Pod has lost its gate to Mezzo, but has no place. */
export const isUnplaced = (pod: Pod): boolean => wasAdmitted(pod) && placeOf(pod) === '';

/**
 * Whether the Pod still waits after an admission without a node. One that has lost its room does
 * not count.
 */
export const hasPromisedQuota = (pod: Pod): boolean =>
  isUnplaced(pod) &&
  isActive(pod) &&
  pod.metadata.annotations?.['mezzo.dev/admitted-as']?.includes('"unplaced":true') === true;

/** Whether a change removes a Pod's gate so that it starts, or chooses an agent for a Pod that waited without one. */
export function isGuestAdmission({ object, previous }: Commit['change']): boolean {
  if (previous?.kind !== PODS.kind || isGated(object as Pod)) return false;
  const [before, after] = [previous as Pod, object as Pod];
  const isChosen = placeOf(before) === '' && placeOf(after) !== '' && !after.spec.nodeName;
  return (isGated(before) && !isUnplaced(after)) || (isChosen && !isMezzo(after));
}

export const isBlockingPod = ({ spec }: Pod): boolean =>
  spec.schedulingGates?.some(({ name }) => name === 'mezzo.dev/stand-in') === true;

export const hasOtherScheduler = ({ spec }: Pod): boolean =>
  (spec.schedulerName ?? 'default-scheduler') !== 'default-scheduler';

export const isEvicted = ({ status }: Pod): boolean =>
  status?.conditions?.some(({ reason }) => reason === 'EvictionByEvictionAPI') === true;

/** Returns the role that pays for a guest, or undefined if the Pod is no guest. */
export function guestRoleOf(api: FakeApiServer, pod: Pod): string | undefined {
  if (isMezzo(pod)) return undefined;
  const namespace = api.peek(NAMESPACES, { name: pod.metadata.namespace ?? '' });
  const isAdmitted = isGated(pod) || wasAdmitted(pod) || isInAdmittedNamespace(api, pod);
  const fallback =
    namespace?.metadata.annotations?.['mezzo.dev/role'] ??
    (isAdmitted ? (rolesListing(api, pod.metadata.namespace ?? '')[0] ?? '*') : undefined);
  return fallback && (roleOf(pod) || queueRoleOf(api, pod, namespace) || fallback);
}

/** Returns the role of the queue that the Pod, its Job or its Deployment names. */
function queueRoleOf(api: FakeApiServer, pod: Pod, home: KubeObject | undefined) {
  const entries = home?.metadata.annotations?.['mezzo.dev/queues']?.split(/, */);
  if (entries === undefined) return undefined;
  const key = { namespace: pod.metadata.namespace ?? '', name: pod.metadata.labels?.['app'] ?? '' };
  const queue = [pod, api.peek(BATCH_JOBS, key), api.peek(DEPLOYMENTS, key)]
    .map((object) => object?.metadata.labels?.['kueue.x-k8s.io/queue-name'])
    .find(Boolean);
  return entries.find((entry) => entry.startsWith(`${queue}=`))?.split('=')[1];
}

/** Whether a guest was deleted on a node that cannot report its end. */
export function isLostGuest(api: FakeApiServer, pod: Pod): boolean {
  if (pod.metadata.deletionTimestamp === undefined || guestRoleOf(api, pod) === undefined)
    return false;
  const node: Node | undefined = api.peek(NODES, { name: pod.spec.nodeName ?? '' });
  return node?.status?.conditions?.find(({ type }) => type === 'Ready')?.status !== 'True';
}

export interface StoredEvent extends KubeObject {
  readonly regarding: { readonly uid?: string };
  readonly type: string;
  readonly reason: string;
  readonly note: string;
  readonly eventTime: string;
  readonly series?: { readonly lastObservedTime: string };
}

export const eventsAbout = (
  api: FakeApiServer,
  object: KubeObject | undefined,
): readonly StoredEvent[] =>
  ([...api.all(EVENTS)] as StoredEvent[]).filter(
    ({ regarding }) => regarding.uid === object?.metadata.uid,
  );

export const DO_NOT_DISRUPT = [
  ['karpenter.sh/do-not-disrupt', 'true'],
  ['cluster-autoscaler.kubernetes.io/safe-to-evict', 'false'],
  ['cluster-autoscaler.kubernetes.io/safe-to-evict', 'on-completion'],
] as const;

/** Whether a guest belongs to a service. A RayCluster's Pods never end either, but without a RayService they are a training gang. */
export const isOfService = ({ metadata, spec }: Pod): boolean =>
  metadata.ownerReferences?.[0]?.kind === 'RayCluster'
    ? metadata.labels?.['ray.io/serve'] !== undefined
    : spec.restartPolicy === 'Always';

const REPEATERS = /^(Job|ReplicaSet|StatefulSet|RayCluster|PyTorchJob|MPIJob)$/;

export const isRepeated = ({ metadata, spec }: Pod): boolean =>
  spec.restartPolicy === 'Always' ||
  REPEATERS.test(metadata.ownerReferences?.[0]?.kind ?? '') ||
  metadata.labels?.['spark-role'] === 'executor';

/** Whether a guest is a step that nobody repeats, and names no tier. It borrows no guarantee. */
export const isFragileStep = (api: FakeApiServer, pod: Pod): boolean =>
  pod.metadata.ownerReferences !== undefined && !isRepeated(pod) && !hasNamedTier(api, pod);

function forbidsDisruption({ metadata: { annotations = {} }, status }: Pod, nowMs: number) {
  if (DO_NOT_DISRUPT.some(([key, value]) => annotations[key] === value)) return true;
  const duration = /^(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?$/;
  const [, h = 0, m = 0, s = 0] =
    duration.exec(annotations['karpenter.sh/do-not-disrupt'] ?? '') ?? [];
  const ms = 1000 * (3600 * Number(h) + 60 * Number(m) + Number(s));
  return ms > 0 && (!status?.startTime || nowMs < Date.parse(status.startTime) + ms);
}

/** Whether a replica of a service runs the image of a store, or has the claim that its StatefulSet made for it. */
function isOfStore({ metadata, spec }: Pod): boolean {
  const kind = metadata.ownerReferences?.[0]?.kind;
  const hasOwnClaim = spec.volumes?.some(({ persistentVolumeClaim }) =>
    persistentVolumeClaim?.claimName.endsWith(`-${metadata.name}`),
  );
  return (
    (kind === 'ReplicaSet' || kind === 'StatefulSet') &&
    (spec.containers.some(({ image }) => /^(etcd|postgres|redis)(:|$)/.test(image)) ||
      (kind === 'StatefulSet' && hasOwnClaim === true))
  );
}

/** Whether a guest is essential however many Pods its owner has. */
export function isIrreplaceable(api: FakeApiServer, guest: Pod): boolean {
  const { metadata } = guest;
  return (
    !metadata.ownerReferences?.[0] ||
    !isRepeated(guest) ||
    isOfStore(guest) ||
    forbidsDisruption(guest, api.clock.nowMs()) ||
    podsIn(api).some(
      (pod) => pod.metadata.ownerReferences?.[0]?.uid === metadata.uid && isActive(pod),
    )
  );
}

/** Whether a Pod or its namespace names a tier. Each of Mezzo's own tasks does. */
export const hasNamedTier = (api: FakeApiServer, pod: Pod): boolean =>
  [pod, api.peek(NAMESPACES, { name: pod.metadata.namespace ?? '' })].some(
    (object) =>
      object?.metadata.labels?.['mezzo.dev/tier'] ??
      object?.metadata.annotations?.['mezzo.dev/tier'],
  );

/** Returns how many of these Pods of one owner its rollout needs: two, or one more than the replicas if it may not shrink. */
export function rolloutSizeOf(api: FakeApiServer, pods: readonly Pod[]): number {
  const sets = pods
    .flatMap(({ metadata }) => metadata.ownerReferences ?? [])
    .filter(({ kind }) => kind === 'ReplicaSet');
  if (new Set(sets.map(({ name }) => name)).size < 2) return 0;
  const { namespace = '', labels } = (pods[0] as Pod).metadata;
  const { spec } = (api.peek(DEPLOYMENTS, { namespace, name: labels?.['app'] ?? '' }) ??
    {}) as Partial<DeploymentObject>;
  return spec?.strategy.rollingUpdate?.maxUnavailable === 0 ? spec.replicas + 1 : 2;
}

/** Whether a Pod of a Deployment has the Deployment's present template. */
export function isOfPresentTemplate(api: FakeApiServer, { metadata }: Pod): boolean {
  const { namespace = '', labels, ownerReferences } = metadata;
  const [ofSet, ofDeployment] = [
    api.peek(REPLICA_SETS, { namespace, name: ownerReferences?.[0]?.name ?? '' }),
    api.peek(DEPLOYMENTS, { namespace, name: labels?.['app'] ?? '' }),
  ].map((object) => object?.metadata.annotations?.['deployment.kubernetes.io/revision']);
  return ofSet !== undefined && ofSet === ofDeployment;
}

export interface DeploymentObject extends KubeObject {
  readonly spec: {
    readonly replicas: number;
    readonly paused?: boolean;
    readonly progressDeadlineSeconds?: number;
    readonly strategy: { readonly rollingUpdate?: { readonly maxUnavailable: number | string } };
  };
}
