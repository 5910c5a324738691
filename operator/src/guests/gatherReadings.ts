// The queue, priority or gang of a guest may be written on its owner, such as a Job or a JobSet, or
// on its PodGroup. Mezzo caches neither, so these functions read them from the API server. The
// result for one Pod is its *reading*.

import type { GroupReading, GuestOwner, OwnerTerms } from '../../../common/model/guest.ts';
import { ownerKeyOf } from '../../../common/model/ownerKey.ts';
import {
  ignoring,
  isKubeError,
  type KubeApi,
  type KubeObject,
} from '../../../common/ports/kubeApi.ts';
import { controllerOf, guestOwnerOf } from '../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { World } from '../runtime/world.ts';
import { customKind } from '../tasks/gangKinds/gangKind.ts';
import { TRAIN_JOBS } from '../tasks/gangKinds/jobSet.ts';
import { RAY_CLUSTER, RAY_JOBS, type RayCluster, type RayJob } from '../tasks/gangKinds/ray.ts';
import { ownerKindOf } from '../tasks/ownerKinds.ts';
import { namespaceSettingsOf } from './guestBook.ts';
import { decideOwnerTerms, type ReadOwner } from './owners/decideOwnerTerms.ts';
import { decidePodGroup, type PodGroupSpec } from './podGroups/decidePodGroup.ts';
import { readableOwnerOf } from './rules/owners.ts';
import { needsPodGroup, POD_GROUP, podGroupOf } from './rules/podGroups.ts';
import { enabledGangOwnerOf } from './rules/readings.ts';

export interface ReadingSources {
  readonly api: Pick<KubeApi, 'get'>;
  readonly world: World;
}

/**
 * Reads the owner of a Pod, and returns what it means for each of its Pods.
 * Errors: those of the API server. Only for the owner of a gang is `notFound` one of them.
 */
export async function gatherReadings(
  sources: ReadingSources,
  first: Pod,
): Promise<(pod: Pod) => OwnerTerms> {
  const read = await readOwner(sources, first);
  if (read === undefined) return () => ({});
  const { world } = sources;
  const key = ownerKeyOf(first.metadata.namespace ?? '', read.owner);
  return decideOwnerTerms({
    ...read,
    pods: world.pods.byIndex(read.describesGangs ? 'reading' : 'guestOwner', key),
    hasQueues: namespaceSettingsOf(world, first).queues !== undefined,
  });
}

/** Reads the objects from which a Pod comes, as far as Mezzo reads their kinds. */
export async function readOwner(
  { api, world }: ReadingSources,
  pod: Pod,
): Promise<ReadOwner | undefined> {
  const { namespace = '' } = pod.metadata;
  const gangOwner = enabledGangOwnerOf(pod, world.gangsOf);
  if (gangOwner !== undefined) {
    const { owner, object } = await readGangOwner(api, namespace, gangOwner);
    // The user may have written a RayJob or a TrainJob, which has created this owner.
    const above = (object as RayCluster).job ?? (await readTrainJob(api, object));
    return { owner, object, above, describesGangs: true };
  }
  const ref = readableOwnerOf(pod);
  const owner = guestOwnerOf(pod);
  const object =
    ref && (await api.get(ref, { namespace, name: owner.name }).catch(ignoring('notFound')));
  return object && { owner, object, describesGangs: false };
}

/** Reads the TrainJob that controls an owner, if there is one that may be read. */
async function readTrainJob(api: ReadingSources['api'], object: KubeObject) {
  const { kind, name = '' } = controllerOf(object) ?? {};
  if (kind !== TRAIN_JOBS.kind) return undefined;
  const { namespace = '' } = object.metadata;
  return await api.get(TRAIN_JOBS, { namespace, name }).catch(ignoring('notFound', 'forbidden'));
}

/** A RayJob and its RayCluster describe one gang together, whose owner is the cluster. */
async function readGangOwner(
  api: ReadingSources['api'],
  namespace: string,
  owner: GuestOwner,
): Promise<{ readonly owner: GuestOwner; readonly object: KubeObject }> {
  const ref = ownerKindOf(owner).gangs?.ref ?? RAY_JOBS;
  const object = await api.get(ref, { namespace, name: owner.name });
  const controller = controllerOf(object);
  const isClusterOfRayJob = ref === RAY_CLUSTER.ref && controller?.kind === RAY_JOBS.kind;
  if (isClusterOfRayJob) {
    const job = await api.get<RayJob>(RAY_JOBS, { namespace, name: controller.name });
    const cluster: RayCluster = { ...object, job };
    return { owner, object: cluster };
  }
  const name = ref === RAY_JOBS ? (object as RayJob).status?.rayClusterName : undefined;
  if (!name) return { owner, object };
  // The owner is a RayJob with a cluster. Its Pod joins that gang only if the job has created the cluster.
  const cluster = await readGangOwner(api, namespace, { kind: RAY_CLUSTER.ref.kind, name });
  const hasCreatedCluster = controllerOf(cluster.object)?.uid === object.metadata.uid;
  return hasCreatedCluster ? cluster : { owner, object };
}

export const POD_GROUPS = customKind('scheduling.k8s.io', 'v1beta1', 'PodGroup');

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
  const { namespace = '' } = pod.metadata;
  const name = podGroupOf(pod) ?? '';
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
