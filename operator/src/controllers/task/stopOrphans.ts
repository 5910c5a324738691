import { LABEL } from '../../model/labels.ts';
import { isKubeError, type KubeApi } from '../../ports/kubeApi.ts';
import { newestVersion } from '../../runtime/resourceVersion.ts';
import { PODS } from '../../schema/kubeKinds.ts';
import type { Pod } from '../../schema/kubeObjects.ts';
import { tryEach } from '../shared/tryEach.ts';
import { taskViewOf } from './taskView.ts';
import { isGoneOrOther, keyOf, letGo, uidOf } from './taskWrites.ts';

interface StopOptions {
  readonly kube: Pick<KubeApi, 'patch' | 'delete' | 'deleteAll'>;
  /** Whether all Pods with this job uid in their label belong to the job: anybody may edit labels. */
  readonly isLabelTrue: (jobUid: string) => boolean;
  /** Most writes at the same time. */
  readonly atOnce: number;
}

/**
 * Most Pods per request. The API server deletes them one after the other, so with more of them fewer writes would be under way
 * than when tasks start, and a busy server could miss the deadline of the request.
 */
export const MOST_TOGETHER = 25;

const ANSWERS_NOBODY = ['tooManyRequests', 'unavailable', 'unauthorized'] as const;

/** Versions of Pods that were deleted, since the cache shows them unchanged until the watch reports it. */
const deleted = new WeakSet<Pod>();

/**
 * Stops tasks of one namespace whose jobs were deleted. Removes their finalizers first, so that each Pod disappears once its
 * kubelet is done, without further writes. Deletes many Pods per request, which costs the API server a quarter less than single
 * requests.
 * Guarantees: a Pod that cannot be deleted does not block others.
 * Errors: as `tryEach`.
 */
export async function stopOrphans(options: StopOptions, pods: readonly Pod[]): Promise<void> {
  const running = pods.filter((pod) => !deleted.has(pod));
  const lots = Array.from({ length: Math.ceil(running.length / MOST_TOGETHER) }, (_, index) =>
    running.slice(index * MOST_TOGETHER, (index + 1) * MOST_TOGETHER),
  );
  const atOnce = Math.max(Math.floor(options.atOnce / Math.max(lots.length, 1)), 1);
  await tryEach(lots, (lot) => stopLot({ ...options, atOnce }, lot), options.atOnce);
}

async function stopLot(options: StopOptions, lot: readonly Pod[]): Promise<void> {
  const free: Pod[] = [];
  const release = async (pod: Pod): Promise<void> => {
    const left = await letGo(options.kube, pod);
    // The garbage collector of Kubernetes deletes them too, one by one.
    if (left !== undefined && left.metadata.deletionTimestamp === undefined) free.push(left);
  };
  const steps = [() => tryEach(lot, release, options.atOnce), () => deleteFree(options, free)];
  await tryEach(steps, (step) => step());
}

async function deleteFree(options: StopOptions, pods: readonly Pod[]): Promise<void> {
  await tryEach(Map.groupBy(pods, labelledJobUid), async ([jobUid, own]) => {
    if (jobUid === undefined || !(await deleteTogether(options, jobUid, own)))
      await deleteEach(options, own);
  });
}

/** The uid of the job of a Pod; undefined when its label differs. */
function labelledJobUid(pod: Pod): string | undefined {
  const { jobUid } = taskViewOf(pod);
  return pod.metadata.labels?.[LABEL.jobUid] === jobUid ? jobUid : undefined;
}

/**
 * Deletes Pods of a job with one request, selected by labels: other Pods with these labels belong to the same deleted job.
 * Output: false when each must be deleted separately.
 */
async function deleteTogether(
  { kube, isLabelTrue }: StopOptions,
  jobUid: string,
  pods: readonly Pod[],
): Promise<boolean> {
  const instances = pods.flatMap(({ metadata }) => metadata.labels?.[LABEL.instance] ?? []);
  const namespace = pods[0]?.metadata.namespace;
  const areNamed = namespace !== undefined && instances.length === pods.length;
  if (!areNamed || pods.length === 1 || !isLabelTrue(jobUid)) return false;
  const labelSelector = `${LABEL.jobUid}=${jobUid},${LABEL.instance} in (${instances.join(',')})`;
  const resourceVersion = pods
    .map(({ metadata }) => metadata.resourceVersion ?? '0')
    .reduce(newestVersion);
  try {
    await kube.deleteAll(PODS, { namespace, labelSelector, resourceVersion });
  } catch (error) {
    // Do not send a request for each Pod to an API server that is down or overloaded.
    if (!isKubeError(error) || isKubeError(error, ...ANSWERS_NOBODY)) throw error;
    // One Pod is protected, or the permission to delete collections is missing.
    return false;
  }
  for (const pod of pods) deleted.add(pod);
  return true;
}

async function deleteEach({ kube, atOnce }: StopOptions, pods: readonly Pod[]): Promise<void> {
  const remove = async (pod: Pod): Promise<void> => {
    await kube.delete(PODS, keyOf(pod), uidOf(pod)).catch((error: unknown) => {
      if (!isGoneOrOther(error)) throw error;
    });
    deleted.add(pod);
  };
  await tryEach(pods, remove, atOnce);
}
