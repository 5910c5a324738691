import {
  ignoring,
  type KubeApi,
  type KubeObject,
  type ObjectKey,
  type ResourceRef,
} from '../../../common/ports/kubeApi.ts';
import { effectOf, groupOf } from '../../../common/schema/http/whatIfKinds.ts';
import { PERSISTENT_VOLUME_CLAIMS, PERSISTENT_VOLUMES } from '../../../common/schema/kubeKinds.ts';
import type { PersistentVolumeClaim } from '../../../common/schema/kubeObjects.ts';
import { overriding } from '../runtime/overriding.ts';
import { isStatic, waitsForConsumer } from '../workloads/claims/claimUse.ts';
import { findStorageClass } from '../workloads/claims/gatherClaims.ts';

/**
 * Returns a client whose `get` also finds the claims, storage classes and PodGroups of a manifest.
 * `notes` grows by what it assumes about the claims that are read.
 */
export function supposeReads(real: KubeApi, objects: readonly KubeObject[]) {
  const notes = new Set<string>();
  const written = objects.filter((object) => effectOf(object) === 'counted');
  const volumes = new Map<string, object>();

  /** Does to a new claim what admission and its provisioner would do. */
  async function created(claim: PersistentVolumeClaim): Promise<PersistentVolumeClaim> {
    const { name, namespace = '' } = claim.metadata;
    // The caller may not be allowed to read the volume that it names.
    const { volumeName: named, ...asked } = claim.spec;
    const storageClass = await findStorageClass(kube, asked.storageClassName);
    const spec = {
      ...asked,
      ...(storageClass && { storageClassName: storageClass.metadata.name }),
    };
    const metadata = { name, namespace };
    const isProvisioned =
      storageClass !== undefined && !isStatic(storageClass) && !waitsForConsumer(storageClass);
    if (named === undefined && !isProvisioned) return { metadata, spec };
    const volumeName = `${namespace}/${name}`;
    volumes.set(volumeName, { metadata: { name }, spec: { accessModes: spec.accessModes } });
    notes.add(`PersistentVolumeClaim ${name} is assumed to get a volume that every node can mount`);
    return { metadata, spec: { ...spec, volumeName }, status: { phase: 'Bound' } };
  }

  async function get(ref: ResourceRef, key: ObjectKey): Promise<object> {
    const own =
      ref.kind === PERSISTENT_VOLUMES.kind
        ? volumes.get(key.name)
        : written.findLast((object) => isAt(object, ref, key));
    if (own === undefined) return await real.get(ref, key);
    if (ref.kind !== PERSISTENT_VOLUME_CLAIMS.kind) return own;
    // An existing claim keeps its volume, its class and its access modes.
    const stored = await real.get(ref, key).catch(ignoring('notFound'));
    return stored ?? (await created(own as PersistentVolumeClaim));
  }

  const kube: KubeApi = overriding(real, { get: get as KubeApi['get'] });
  return { kube, notes };
}

const isAt = (object: KubeObject, ref: ResourceRef, { name, namespace }: ObjectKey): boolean =>
  object.kind === ref.kind &&
  groupOf(object) === ref.group &&
  object.metadata.name === name &&
  (!ref.namespaced || object.metadata.namespace === namespace);
