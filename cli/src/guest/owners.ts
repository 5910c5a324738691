import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { GuestOwner } from '../../../common/model/guest.ts';
import { gangOwnerOf } from '../../../common/schema/gangOwner.ts';
import { controllerOf, guestOwnerOf } from '../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  BUILT_IN_WORKLOADS,
  type Suspendable,
  WORKLOAD_KINDS,
} from '../../../common/schema/workloadKinds.ts';
import type { Cluster } from '../cluster.ts';
import type { Condition, KubeObject } from '../objects.ts';
import { isNamedBy } from './ownerName.ts';

export type Listed<T> = T & KubeObject;

/** A workload of another controller. If Mezzo does not know its kind, it has only kind and name. */
export type OwnerObject = Listed<Pick<Pod, 'metadata'>> & {
  readonly spec?: Suspendable & { readonly replicas?: number; readonly schedule?: string };
  readonly status?: {
    readonly conditions?: readonly Partial<Condition>[];
    readonly rayClusterName?: string;
    readonly jobDeploymentStatus?: string;
  };
};

export interface Owner {
  readonly object: OwnerObject;
  readonly pods: readonly Listed<Pod>[];
  /** The Jobs of a CronJob, newest first. */
  readonly runs?: readonly Owner[];
}

/** Returns the owners that a Pod shows, the outermost first. */
export const ownersOf = (pod: Pod): readonly GuestOwner[] =>
  [gangOwnerOf(pod) ?? [], guestOwnerOf(pod)].flat();

/** Treats objects that the user may not read as missing. */
export const unlessForbidden = <T>(reading: Promise<readonly T[]>): Promise<readonly T[]> =>
  reading.catch((error: unknown) => {
    if (!/ is forbidden: /.test(errorMessage(error))) throw error;
    return [];
  });

/** Returns kubectl's names for those of the kinds that the cluster has. */
export async function installedResources(
  cluster: Cluster,
  kinds: readonly string[],
): Promise<readonly string[]> {
  const served = kinds.every((kind) => BUILT_IN_WORKLOADS.has(kind))
    ? []
    : await cluster.resources();
  return kinds.flatMap((kind) => {
    const [prefix, group] = [`${kind.toLowerCase()}s.`, BUILT_IN_WORKLOADS.get(kind)];
    return group ? prefix + group : served.filter((name) => name.startsWith(prefix));
  });
}

/** Describes an owner that was not read. */
export function outlineOf({ kind, name }: GuestOwner, pod: Pod): OwnerObject {
  const { apiVersion, kind: direct } = controllerOf(pod) ?? {};
  const metadata = { name, namespace: pod.metadata.namespace ?? '' };
  return { ...(apiVersion && direct === kind && { apiVersion }), kind, metadata };
}

const owns = ({ kind, metadata, status }: OwnerObject, pod: Pod): boolean =>
  ownersOf(pod).some(
    (owner) =>
      (owner.kind === (kind === 'TrainJob' ? 'JobSet' : kind) && owner.name === metadata.name) ||
      (owner.kind === 'RayCluster' && owner.name === status?.rayClusterName),
  );

export const newestFirst = (
  { metadata: left }: KubeObject,
  { metadata: right }: KubeObject,
): number => (right.creationTimestamp ?? '').localeCompare(left.creationTimestamp ?? '');

async function withPods(cluster: Cluster, object: OwnerObject, all: Owner['pods']): Promise<Owner> {
  const podsOf = (owner: OwnerObject) => all.filter((pod) => owns(owner, pod));
  if (object.kind !== 'CronJob') return { object, pods: podsOf(object) };
  const runs = (await cluster.list<OwnerObject>('jobs.batch'))
    .filter((job) => controllerOf(job)?.uid === object.metadata.uid)
    .toSorted(newestFirst)
    .map((job) => ({ object: job, pods: podsOf(job) }));
  return { object, runs, pods: runs.flatMap(({ pods }) => pods) };
}

/** Finds the workloads of other controllers, or else the Pod, that `text` names as kubectl would. */
export async function findOwners(cluster: Cluster, text: string): Promise<readonly Owner[]> {
  if (text.includes('.mezzo.dev/')) return [];
  const name = text.slice(text.indexOf('/') + 1);
  const kinds = WORKLOAD_KINDS.filter((kind) => isNamedBy(text, { kind, name }));
  const [pods, resources] = await Promise.all([
    cluster.list<Listed<Pod>>('pods'),
    installedResources(cluster, kinds),
  ]);
  const found = (
    await Promise.all(
      resources.map((resource) =>
        unlessForbidden(cluster.find<OwnerObject>(`${resource}/${name}`)),
      ),
    )
  ).flat();
  // A LeaderWorkerSet has a StatefulSet of its own name, and a RayJob has such a Job.
  const outer = found.filter(
    (object) => !found.some(({ kind }) => kind === controllerOf(object)?.kind),
  );
  if (outer.length > 0)
    return await Promise.all(outer.map((object) => withPods(cluster, object, pods)));
  for (const pod of pods) {
    const owner = ownersOf(pod).find((each) => isNamedBy(text, each));
    if (owner !== undefined) return [await withPods(cluster, outlineOf(owner, pod), pods)];
  }
  return pods
    .filter(({ metadata }) => isNamedBy(text, { kind: 'Pod', name: metadata.name }))
    .map((pod) => ({ object: pod as KubeObject, pods: [pod] }));
}
