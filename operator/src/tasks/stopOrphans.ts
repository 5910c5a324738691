import { keyOf } from '../../../common/model/keys.ts';
import { LABEL } from '../../../common/model/labels.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { newestVersion } from '../runtime/resourceVersion.ts';
import { tryEach } from '../runtime/tryEach.ts';
import { ownerOf } from './jobOfPod.ts';
import { taskViewOf } from './taskView.ts';
import { isGoneOrReplaced, removeTaskFinalizer, uidOf } from './taskWrites.ts';

interface StopOptions {
  readonly kube: Pick<KubeApi, 'patch' | 'delete' | 'deleteAll'>;
  /**
   * Whether all Pods labelled with this job uid really belong to the job. Users can edit labels.
   */
  readonly labelMatchesOwner: (jobUid: string) => boolean;
  /** Maximum number of concurrent writes. */
  readonly atOnce: number;
}

/**
 * Maximum number of Pods per delete request. The API server deletes them sequentially. With larger
 * batches, deletions would have less write concurrency than launches, and a busy server could miss
 * the request's deadline.
 */
const MAX_DELETE_BATCH = 25;

const SERVER_UNAVAILABLE = ['tooManyRequests', 'unavailable', 'unauthorized'] as const;

/**
 * Pod versions that were already deleted. The cache still shows them until the watch reports the
 * deletion.
 */
const deleted = new WeakSet<Pod>();

/**
 * Stops the tasks of deleted jobs in one namespace. Removes the finalizers first, so that each Pod
 * disappears without further writes once its kubelet is done. Deletes many Pods per request, which
 * puts a quarter less load on the API server than single requests.
 * Guarantees: a Pod that cannot be deleted does not block other Pods.
 * Errors: the same as `tryEach`.
 */
export async function stopOrphans(options: StopOptions, pods: readonly Pod[]): Promise<void> {
  const running = pods.filter((pod) => !deleted.has(pod));
  const batches = Array.from({ length: Math.ceil(running.length / MAX_DELETE_BATCH) }, (_, index) =>
    running.slice(index * MAX_DELETE_BATCH, (index + 1) * MAX_DELETE_BATCH),
  );
  const atOnce = Math.max(Math.floor(options.atOnce / Math.max(batches.length, 1)), 1);
  await tryEach(batches, (batch) => stopBatch({ ...options, atOnce }, batch), options.atOnce);
}

async function stopBatch(options: StopOptions, batch: readonly Pod[]): Promise<void> {
  const free: Pod[] = [];
  const release = async (pod: Pod): Promise<void> => {
    const left = await removeTaskFinalizer(options.kube, pod);
    // The reply may show before the cache that the job was deleted with `--cascade=orphan`.
    if (left === undefined || ownerOf(left)?.uid !== ownerOf(pod)?.uid) return;
    // The Kubernetes garbage collector also deletes these Pods, one by one.
    if (left.metadata.deletionTimestamp === undefined) free.push(left);
  };
  const steps = [() => tryEach(batch, release, options.atOnce), () => deleteFree(options, free)];
  await tryEach(steps, (step) => step());
}

async function deleteFree(options: StopOptions, pods: readonly Pod[]): Promise<void> {
  await tryEach(Map.groupBy(pods, labelledJobUid), async ([jobUid, own]) => {
    if (jobUid === undefined || !(await deleteTogether(options, jobUid, own)))
      await deleteEach(options, own);
  });
}

/** Returns the uid of a Pod's job; undefined if the Pod's label has a different uid. */
function labelledJobUid(pod: Pod): string | undefined {
  const { jobUid } = taskViewOf(pod);
  return pod.metadata.labels?.[LABEL.jobUid] === jobUid ? jobUid : undefined;
}

/**
 * Deletes several Pods of a job with one request, using a label selector. Any other Pod with these
 * labels belongs to the same deleted job.
 * Output: false if the Pods must be deleted separately.
 */
async function deleteTogether(
  { kube, labelMatchesOwner }: StopOptions,
  jobUid: string,
  pods: readonly Pod[],
): Promise<boolean> {
  const instances = pods.flatMap(({ metadata }) => metadata.labels?.[LABEL.instance] ?? []);
  const namespace = pods[0]?.metadata.namespace;
  const areNamed = namespace !== undefined && instances.length === pods.length;
  if (!areNamed || pods.length === 1 || !labelMatchesOwner(jobUid)) return false;
  const labelSelector = `${LABEL.jobUid}=${jobUid},${LABEL.instance} in (${instances.join(',')})`;
  const resourceVersion = pods
    .map(({ metadata }) => metadata.resourceVersion ?? '0')
    .reduce(newestVersion);
  try {
    await kube.deleteAll(PODS, { namespace, labelSelector, resourceVersion });
  } catch (error) {
    // Do not send a request for each Pod to an API server that is down or overloaded.
    if (!isKubeError(error) || isKubeError(error, ...SERVER_UNAVAILABLE)) throw error;
    // One Pod is protected, or the permission to delete collections is missing.
    return false;
  }
  for (const pod of pods) deleted.add(pod);
  return true;
}

async function deleteEach({ kube, atOnce }: StopOptions, pods: readonly Pod[]): Promise<void> {
  const remove = async (pod: Pod): Promise<void> => {
    await kube.delete(PODS, keyOf(pod), uidOf(pod)).catch((error: unknown) => {
      if (!isGoneOrReplaced(error)) throw error;
    });
    deleted.add(pod);
  };
  await tryEach(pods, remove, atOnce);
}
