import type { GroupReading, GuestOwner, OwnerReading } from '../../../common/model/guest.ts';
import { ownerKeyOf } from '../../../common/model/ownerKey.ts';
import {
  ignoring,
  isKubeError,
  type KubeApi,
  type KubeObject,
} from '../../../common/ports/kubeApi.ts';
import { controllerOf, guestOwnerOf, owningPodOf } from '../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { World } from '../runtime/world.ts';
import { customKind } from '../tasks/gangKinds/gangKind.ts';
import { TRAIN_JOBS } from '../tasks/gangKinds/jobSet.ts';
import { RAY_CLUSTER, RAY_JOBS, type RayCluster, type RayJob } from '../tasks/gangKinds/ray.ts';
import { ownerKindOf } from '../tasks/ownerKinds.ts';
import { decideMembership } from './decideMembership.ts';
import { maxRunSecondsOf } from './decideRunSeconds.ts';
import { decidePodGroup, type PodGroupSpec } from './podGroups/decidePodGroup.ts';
import { isLive } from './rules/members.ts';
import { isInGang, readableOwnerOf } from './rules/owners.ts';
import { needsPodGroup, POD_GROUP, podGroupOf } from './rules/podGroups.ts';
import { priorityClassOf, queueLabelOf } from './rules/queues.ts';
import { enabledGangOwnerOf } from './rules/readings.ts';

export interface ReadingSources {
  readonly api: Pick<KubeApi, 'get'>;
  readonly world: World;
}

type Answer = (
  pod: Pod,
) => Pick<OwnerReading, 'queue' | 'priorityClass' | 'parent' | 'member' | 'maxRunSeconds'>;

/**
 * Reads the owner of a Pod, and returns what it means for each of its Pods.
 * Errors: those of the API server. Only for the owner of a gang is `notFound` one of them.
 */
export async function gatherReadings(sources: ReadingSources, first: Pod): Promise<Answer> {
  const { api, world } = sources;
  const { namespace = '' } = first.metadata;
  const source = enabledGangOwnerOf(first, world.gangsOf);
  if (source === undefined) {
    const controller = await readController(api, first);
    const parent = controller && owningPodOf(controller);
    return () => ({
      queue: queueLabelOf(controller),
      priorityClass: priorityClassOf(controller),
      parent,
    });
  }
  const { owner, object } = await readGangOwner(api, namespace, source);
  const labelled = await withTrainJobLabels(api, object);
  // Pods that run outside their gang would be expected for ever, so their replacements start alone.
  const scattered = new Set(
    world.pods
      .byIndex('reading', ownerKeyOf(namespace, owner))
      .filter((pod) => isLive(pod) && !isInGang(pod))
      .map((pod) => decideMembership(pod, owner, object)?.name),
  );
  return (pod) => {
    const member = isInGang(pod) ? decideMembership(pod, owner, object) : undefined;
    return {
      queue: queueLabelOf(labelled),
      priorityClass: priorityClassOf(labelled),
      maxRunSeconds: maxRunSecondsOf(labelled) || undefined,
      member: scattered.has(member?.name) ? undefined : member,
    };
  };
}

/** Returns the labels of the object from which a Pod comes, as far as Mezzo reads its kind. */
export async function readOwnerLabels({ api, world }: ReadingSources, pod: Pod) {
  const source = enabledGangOwnerOf(pod, world.gangsOf);
  if (source === undefined) return (await readController(api, pod))?.metadata.labels;
  const { object } = await readGangOwner(api, pod.metadata.namespace ?? '', source);
  return (await withTrainJobLabels(api, object)).metadata.labels;
}

async function readController(api: ReadingSources['api'], pod: Pod) {
  const ref = readableOwnerOf(pod);
  if (ref === undefined) return undefined;
  const key = { namespace: pod.metadata.namespace ?? '', name: guestOwnerOf(pod).name };
  return await api.get(ref, key).catch(ignoring('notFound'));
}

/** Adds the labels of the TrainJob that controls an owner, if there is one that may be read. */
async function withTrainJobLabels(
  api: ReadingSources['api'],
  object: KubeObject,
): Promise<KubeObject> {
  const { kind, name = '' } = controllerOf(object) ?? {};
  if (kind !== TRAIN_JOBS.kind) return object;
  const { namespace = '', labels } = object.metadata;
  const job = await api
    .get(TRAIN_JOBS, { namespace, name })
    .catch(ignoring('notFound', 'forbidden'));
  return {
    ...object,
    metadata: { ...object.metadata, labels: { ...labels, ...job?.metadata.labels } },
  };
}

/** A RayJob and its RayCluster describe one gang together, whose owner is the cluster. */
async function readGangOwner(
  api: ReadingSources['api'],
  namespace: string,
  owner: GuestOwner,
): Promise<{ readonly owner: GuestOwner; readonly object: KubeObject }> {
  const ref = ownerKindOf(owner).gangs?.ref ?? RAY_JOBS;
  const object = await api.get(ref, { namespace, name: owner.name });
  const above = controllerOf(object);
  if (ref === RAY_CLUSTER.ref && above?.kind === RAY_JOBS.kind) {
    const job = await api.get<RayJob>(RAY_JOBS, { namespace, name: above.name });
    const cluster: RayCluster = { ...object, job };
    return { owner, object: cluster };
  }
  const name = ref === RAY_JOBS && (object as RayJob).status?.rayClusterName;
  if (!name) return { owner, object };
  const cluster = await readGangOwner(api, namespace, { kind: RAY_CLUSTER.ref.kind, name });
  // The submitter of a job that selects an existing cluster is no member of it.
  return controllerOf(cluster.object)?.uid === object.metadata.uid ? cluster : { owner, object };
}

const POD_GROUPS = customKind('scheduling.k8s.io', 'v1beta1', 'PodGroup');

/** Reads the PodGroups of Pods of one namespace, and returns the field `group` of each Pod's reading. */
export async function gatherPodGroups(sources: ReadingSources, pods: readonly Pod[]) {
  const groups = new Map<string | undefined, GroupReading>();
  for (const pod of pods.filter(needsPodGroup))
    if (!groups.has(podGroupOf(pod))) groups.set(podGroupOf(pod), await readGroup(sources, pod));
  return (pod: Pod) => {
    const group = groups.get(podGroupOf(pod));
    return group && { group };
  };
}

async function readGroup({ api, world }: ReadingSources, pod: Pod): Promise<GroupReading> {
  const [namespace = '', name = ''] = [pod.metadata.namespace, podGroupOf(pod)];
  try {
    const { spec } = await api.get<KubeObject & { spec: PodGroupSpec }>(POD_GROUPS, {
      namespace,
      name,
    });
    return decidePodGroup(spec, world.pods.byIndex(POD_GROUP, `${namespace}/${name}`));
  } catch (error) {
    if (!isKubeError(error, 'notFound', 'forbidden')) throw error;
    // An API server that does not serve the kind answers without the name.
    const isMissing = error.message.includes(`"${name}" not found`);
    return isMissing ? { kind: 'missing' } : { kind: 'unreadable', error: error.message };
  }
}
