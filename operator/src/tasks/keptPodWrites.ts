import { keyOf } from '../../../common/model/keys.ts';
import { LABEL } from '../../../common/model/labels.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { CacheReader } from '../runtime/cache.ts';
import { overriding } from '../runtime/overriding.ts';
import { tryEach } from '../runtime/tryEach.ts';
import { jobOfPod } from './jobOfPod.ts';
import { ownerKeyOf } from './keptPod.ts';
import { isGoneOrReplaced, releaseTask, UNTRACKED, uidOf } from './taskWrites.ts';

/** Pod versions that were kept. The cache shows them until the watch reports the change. */
const written = new WeakSet<Pod>();

/**
 * Releases the Pod of a job without deleting it. `retries` is the number of times that the job has
 * been run again. A Pod whose label a policy refuses is deleted.
 */
export async function keepPod(
  kube: Pick<KubeApi, 'patch' | 'delete'>,
  pod: Pod,
  retries: number,
): Promise<void> {
  if (written.has(pod)) return;
  const { uid, resourceVersion } = pod.metadata;
  const labels = { [LABEL.kept]: String(retries) };
  const metadata = { uid, resourceVersion, labels, finalizers: [], managedFields: UNTRACKED };
  try {
    await kube.patch(PODS, keyOf(pod), 'merge', { metadata });
    written.add(pod);
  } catch (error) {
    if (isRefusal(error)) await releaseTask(kube, pod);
    else if (!isGoneOrReplaced(error)) throw error;
  }
}

export const isRefusal = (error: unknown): boolean =>
  isKubeError(error, 'forbidden', 'invalid', 'badRequest');

export async function deleteKeptPod(kube: Pick<KubeApi, 'delete'>, pod: Pod): Promise<void> {
  try {
    await kube.delete(PODS, keyOf(pod), { ...uidOf(pod), gracePeriodSeconds: 0 });
  } catch (error) {
    if (!isGoneOrReplaced(error)) throw error;
  }
}

/**
 * Wraps the API so that kept Pods yield their names to new Pods. A new Pod cannot just skip these
 * names: anybody may delete a kept Pod, so two leaders could choose different names for one task.
 */
export function withYieldingNames(kube: KubeApi, keptPods: CacheReader<Pod>): KubeApi {
  return overriding(kube, {
    create(ref, object, options) {
      const blocking = ref === PODS ? podsInTheWay(keptPods, object as unknown as Pod) : [];
      if (blocking.length === 0) return kube.create(ref, object, options);
      if (options?.dryRun === true) {
        const metadata = { ...object.metadata, name: `${object.metadata.name}-0` };
        return kube.create(ref, { ...object, metadata }, options);
      }
      const deleted = tryEach(blocking, (pod) => deleteKeptPod(kube, pod));
      return deleted.then(() => kube.create(ref, object, options));
    },
  });
}

/**
 * Returns the kept Pod of the same name, and the later generations of the instance. The console
 * takes the highest generation for the instance's current task.
 */
function podsInTheWay(keptPods: CacheReader<Pod>, pod: Pod): readonly Pod[] {
  const slot = jobOfPod(pod);
  const later = keptPods.byIndex('owner', ownerKeyOf(pod)).filter((kept) => {
    const other = jobOfPod(kept);
    return slot && other?.instance === slot.instance && other.generation > slot.generation;
  });
  const namesake = keptPods.get(pod.metadata);
  return namesake === undefined ? later : [namesake, ...later];
}
