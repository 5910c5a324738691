import { join } from 'node:path/posix';
import { amountOf } from '../../../../common/model/resources.ts';
import {
  isKubeError,
  type KubeApi,
  type KubeObject,
  type ObjectKey,
  type OwnerReference,
  type ResourceRef,
} from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import {
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
} from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  API_VERSION,
  RESERVATIONS,
  type ReservationObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { type Controller, ownKey, watch } from '../../runtime/controller.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import type { World } from '../../runtime/world.ts';
import { isCreatedByMezzo, taskViewOf, usesVolume } from '../../tasks/taskView.ts';
import { recordsOn, UNACKNOWLEDGED } from '../operationRecords.ts';
import {
  DESTROYED,
  FOLDER_MADE,
  isDestroyed,
  isVolume,
  VOLUME_FINALIZER,
  volumeSize,
} from '../volumeObjects.ts';
import type { PersistentVolumeObject } from './claims.ts';
import { ensureClaim } from './ensureClaim.ts';
import { folderPod, type VolumeConfig } from './folderPod.ts';
import { type FolderWork, folderPodName, VOLUME_LABEL } from './volumeNames.ts';

export interface VolumeControllerOptions {
  readonly world: Pick<World, 'reservations' | 'pods' | 'nodes'>;
  readonly kube: KubeApi;
  readonly log: Logger;
  readonly config: VolumeConfig;
}

const AWAIT: WorkResult = { kind: 'awaitChange' };
/** Requeues for a periodic check, in case no event arrives. */
const CHECK_AGAIN: WorkResult = { kind: 'requeueAfter', delayMs: 15_000 };
const SOON: WorkResult = { kind: 'requeueAfter', delayMs: 1_000 };
/** Delay before a failed Pod is replaced. */
const RETRY: WorkResult = { kind: 'requeueAfter', delayMs: 5_000 };

/**
 * Creates volumes on their agents. A volume gets a folder, and a claim in each namespace where a
 * task uses it. All of these are removed when the volume is destroyed.
 *
 * Guarantees: data are removed only after the object is marked as destroyed; each step can be
 * repeated after a crash.
 */
export function createVolumeController(options: VolumeControllerOptions): Controller {
  const { world } = options;
  const made: ClaimedNamespaces = new Map();
  return {
    name: 'volume',
    watches: [
      watch(world.pods, ({ object }) => volumesOfPod(object)),
      watch(world.reservations, (event) =>
        event.object.spec.volume === undefined ? [] : ownKey(event),
      ),
    ],
    async reconcile(name) {
      const object = world.reservations.get({ name });
      if (object === undefined || !isVolume(object)) return AWAIT;
      if (world.reservations.isUnreadable({ name })) return AWAIT;
      if (isDestroyed(object)) {
        made.delete(name);
        return await remove(options, object);
      }
      if (object.metadata.deletionTimestamp !== undefined) return await end(options, object);
      return await keep(options, object, made);
    },
  };
}

/** Returns the volume whose folder the Pod manages, and the volumes that its task uses. */
function volumesOfPod(pod: Pod): readonly string[] {
  const own = pod.metadata.labels?.[VOLUME_LABEL];
  return [
    ...(own === undefined ? [] : [own]),
    ...(isCreatedByMezzo(pod) ? taskViewOf(pod).volumes : []),
  ];
}

/** Namespaces in which this process has created claims, by volume. */
type ClaimedNamespaces = Map<string, Set<string>>;

const namespaceOf = ({ metadata }: Pod): string => metadata.namespace ?? '';

/** Destroys a volume whose Reservation object was deleted, as soon as no task uses the volume. */
async function end(
  { world, kube }: VolumeControllerOptions,
  object: ReservationObject,
): Promise<WorkResult> {
  if (holdersOf(world, object).length > 0) return CHECK_AGAIN;
  await patchMetadata(kube, object, {
    // Drops unacknowledged operations, so that the deletion does not wait for a framework.
    annotations: { [DESTROYED]: 'true', [UNACKNOWLEDGED]: null },
  });
  return AWAIT;
}

async function keep(
  options: VolumeControllerOptions,
  object: ReservationObject,
  made: ClaimedNamespaces,
): Promise<WorkResult> {
  const { world, kube, config } = options;
  const node = world.nodes.get({ name: object.spec.agent ?? '' });
  if (node === undefined) return CHECK_AGAIN;
  const known = made.get(object.metadata.name) ?? new Set();
  made.set(object.metadata.name, known);
  for (const [namespace, pods] of Map.groupBy(holdersOf(world, object), namespaceOf)) {
    // A pending Pod may be waiting for a deleted claim.
    const isIdle = pods.every((pod) => (pod.status?.phase ?? 'Pending') === 'Pending');
    if (known.has(namespace) && !isIdle) continue;
    const claimed = {
      name: object.metadata.name,
      node,
      sizeBytes: amountOf(volumeSize(object), 'disk'),
      path: join(config.root, object.metadata.name),
      namespace,
      owner: ownerOf(object),
    };
    if (!(await ensureClaim(kube, claimed))) return SOON;
    known.add(namespace);
  }
  if (object.metadata.annotations?.[FOLDER_MADE] !== undefined) {
    await dropPod(options, object, 'make');
    return AWAIT;
  }
  const work = await workOnFolder(options, object, 'make');
  if (work !== 'done') return work;
  await patchMetadata(kube, object, {
    annotations: { [FOLDER_MADE]: 'true' },
  });
  // The folder Pod is deleted only after the cache shows this change. Until then, the Pod is the
  // proof that the work is done.
  return AWAIT;
}

async function remove(
  options: VolumeControllerOptions,
  object: ReservationObject,
): Promise<WorkResult> {
  const { world, kube } = options;
  const { name, uid = '', deletionTimestamp, finalizers = [] } = object.metadata;
  if (deletionTimestamp === undefined) {
    await unlessGone(kube.delete(RESERVATIONS, { name }, { uid }));
    return SOON;
  }
  if (!finalizers.includes(VOLUME_FINALIZER)) return AWAIT;
  await dropPod(options, object, 'make');
  await dropClaims(kube, name);
  // Without the agent there are no data to remove.
  if (world.nodes.get({ name: object.spec.agent ?? '' }) !== undefined) {
    const work = await workOnFolder(options, object, 'remove');
    if (work !== 'done') return work;
  }
  // Wait for the framework's acknowledgement; until then the folder Pod proves that the data are
  // removed.
  if (recordsOn(object).length > 0) return AWAIT;
  await dropPod(options, object, 'remove');
  const rest = finalizers.filter((finalizer) => finalizer !== VOLUME_FINALIZER);
  await unlessGone(patchMetadata(kube, object, { finalizers: rest }));
  return AWAIT;
}

/**
 * Deletes a volume's claims and PersistentVolumes. Kubernetes keeps them while ended Pods still
 * exist. That is harmless, because neither the names nor the folder are ever reused.
 */
async function dropClaims(kube: KubeApi, volume: string): Promise<void> {
  const labelSelector = `${VOLUME_LABEL}=${volume}`;
  const { items } = await kube.list<PersistentVolumeObject>(PERSISTENT_VOLUMES, { labelSelector });
  for (const { metadata, spec } of items) {
    if (metadata.deletionTimestamp !== undefined) continue;
    const { namespace, name } = spec?.claimRef ?? {};
    if (namespace !== undefined && name !== undefined)
      await unlessGone(kube.delete(PERSISTENT_VOLUME_CLAIMS, { namespace, name }));
    await unlessGone(kube.delete(PERSISTENT_VOLUMES, { name: metadata.name }));
  }
}

/**
 * Creates or checks the folder Pod. Returns `done` once it has succeeded; otherwise returns when to
 * check again.
 */
async function workOnFolder(
  { world, kube, log, config }: VolumeControllerOptions,
  object: ReservationObject,
  work: FolderWork,
): Promise<'done' | WorkResult> {
  const { name } = object.metadata;
  const key = { namespace: config.namespace, name: folderPodName(name, work) };
  const pod = world.pods.get(key);
  if (pod === undefined) {
    const volume = { name, agent: object.spec.agent ?? '', owner: ownerOf(object) };
    await make(kube, PODS, folderPod(work, volume, config));
    return CHECK_AGAIN;
  }
  if (pod.metadata.deletionTimestamp !== undefined) return CHECK_AGAIN;
  switch (pod.status?.phase) {
    case 'Succeeded':
      return 'done';
    case 'Failed':
      log.warn('the Pod that manages the directory of a volume failed; replacing it', {
        volume: name,
        work,
        agent: object.spec.agent,
        reason: pod.status.reason,
        message: pod.status.message,
      });
      await deletePod(kube, key, pod);
      return RETRY;
    default:
      return CHECK_AGAIN;
  }
}

async function dropPod(
  { world, kube, config }: VolumeControllerOptions,
  { metadata }: ReservationObject,
  work: FolderWork,
): Promise<void> {
  const key = { namespace: config.namespace, name: folderPodName(metadata.name, work) };
  const pod = world.pods.get(key);
  if (pod?.metadata.deletionTimestamp === undefined && pod !== undefined)
    await deletePod(kube, key, pod);
}

async function deletePod(kube: KubeApi, key: ObjectKey, pod: Pod): Promise<void> {
  const { uid = '' } = pod.metadata;
  await unlessGone(kube.delete(PODS, key, { uid, gracePeriodSeconds: 1 }));
}

/** Live task Pods that use the volume. */
function holdersOf(world: Pick<World, 'pods'>, object: ReservationObject): readonly Pod[] {
  return world.pods
    .byIndex('node', object.spec.agent ?? '')
    .filter((pod) => usesVolume(pod, object.metadata.name));
}

const ownerOf = ({ metadata }: ReservationObject): OwnerReference => ({
  apiVersion: API_VERSION,
  kind: RESERVATIONS.kind,
  name: metadata.name,
  uid: metadata.uid ?? '',
});

async function make(kube: KubeApi, ref: ResourceRef, object: KubeObject): Promise<void> {
  try {
    await kube.create(ref, object);
  } catch (error) {
    if (!isKubeError(error, 'alreadyExists')) throw error;
  }
}

/**
 * Patches the object's metadata. If the object has changed, the patch fails with a conflict and the
 * reconcile is retried.
 */
async function patchMetadata(
  kube: KubeApi,
  { metadata }: ReservationObject,
  change: {
    /** Annotations to set; null removes one. */
    readonly annotations?: { readonly [key: string]: string | null };
    readonly finalizers?: readonly string[];
  },
): Promise<void> {
  const { name, resourceVersion } = metadata;
  const body = { metadata: { ...change, resourceVersion } };
  await kube.patch(RESERVATIONS, { name }, 'merge', body);
}

async function unlessGone(deletion: Promise<void>): Promise<void> {
  try {
    await deletion;
  } catch (error) {
    if (!isKubeError(error, 'notFound', 'conflict')) throw error;
  }
}
