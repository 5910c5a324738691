import { keyOf } from '../../../../common/model/keys.ts';
import { LABEL, TASK_FINALIZER } from '../../../../common/model/labels.ts';
import { isKubeError, type KubeApi } from '../../../../common/ports/kubeApi.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import { type JobObject, SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import type { World } from '../../runtime/world.ts';
import { ownerOf } from '../../tasks/jobOfPod.ts';
import { isCreatedByMezzo, type TaskView } from '../../tasks/taskView.ts';
import { otherFinalizersOf } from '../../tasks/terminating.ts';
import { jobOwner } from './jobOwner.ts';
import { gatherJobRole } from './jobRole.ts';
import { CONCURRENT_STOPS } from './orphanedTasks.ts';

/**
 * The template hash of an adopted task that another role pays for. It matches no revision, so an
 * update replaces the task with one that is checked against the quota of the job's role.
 */
const OTHER_ROLE = 'other-role';

/**
 * Makes a ServiceJob the owner of the live tasks that an earlier job of its name left behind.
 * Output: true if Pods were changed; the job must not be decided before the cache shows that.
 * Does not: fail if the API server refuses the change. The job then starts its own instances.
 */
export async function adoptTasks(
  { kube, world }: { readonly kube: KubeApi; readonly world: World },
  job: JobObject,
  orphans: readonly TaskView[],
): Promise<boolean> {
  const role = gatherJobRole(world, 'ServiceJob', job);
  const patches = orphans.flatMap((task) => {
    const metadata = adoptedMetadata(job, task, role);
    return metadata === undefined ? [] : [{ key: keyOf(task.pod), metadata }];
  });
  if (patches.length === 0 || job.metadata.deletionTimestamp !== undefined) return false;
  try {
    // The garbage collector would delete the Pods if the cached job no longer exists.
    const { uid, deletionTimestamp } = (await kube.get(SERVICE_JOBS, keyOf(job))).metadata;
    if (uid !== job.metadata.uid || deletionTimestamp !== undefined) return false;
    await tryEach(
      patches,
      async ({ key, metadata }) => void (await kube.patch(PODS, key, 'merge', { metadata })),
      CONCURRENT_STOPS,
    );
    return true;
  } catch (error) {
    if (!isKubeError(error, 'forbidden', 'invalid', 'badRequest', 'undecided')) throw error;
    return false;
  }
}

/** Returns the merge patch of a Pod's metadata; undefined if the job must not adopt the Pod. */
function adoptedMetadata(job: JobObject, task: TaskView, role: string): object | undefined {
  const { pod } = task;
  const { resourceVersion, ownerReferences: owners = [] } = pod.metadata;
  const ownerReferences = [...owners, jobOwner('ServiceJob', job.metadata)];
  const isFree = isCreatedByMezzo(pod) && !owners.some(({ controller }) => controller === true);
  const isNamedForJob = ownerOf({ ...pod, metadata: { ...pod.metadata, ownerReferences } });
  if (task.terminal || !isFree || isNamedForJob === undefined) return undefined;
  return {
    resourceVersion,
    ownerReferences,
    labels: {
      [LABEL.jobUid]: job.metadata.uid,
      ...(task.role === role ? {} : { [LABEL.templateHash]: OTHER_ROLE }),
    },
    // A Pod that is being deleted accepts no new finalizer.
    ...(task.deleting ? {} : { finalizers: [...otherFinalizersOf(pod), TASK_FINALIZER] }),
  };
}
