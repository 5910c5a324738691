import type { Clock } from '../../../../common/ports/clock.ts';
import { isKubeError, type KubeApi } from '../../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { type JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import type { World } from '../../runtime/world.ts';
import { ownerOf } from '../../tasks/jobOfPod.ts';
import { stopOrphans } from '../../tasks/stopOrphans.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { releaseTask, removeTaskFinalizer } from '../../tasks/taskWrites.ts';
import { describeKept } from './decideKept.ts';
import { decideOrphan, type OrphanStep } from './decideOrphan.ts';

/** Number of tasks of one job that are stopped concurrently. */
export const CONCURRENT_STOPS = 16;

interface OrphanTools {
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly world: World;
}

/**
 * Stops the tasks of deleted jobs. If a stop is refused, returns a message for the condition of the
 * current job with the same name, or throws if there is no such job.
 */
export async function stopOrphanedTasks(
  options: OrphanTools,
  jobKey: string,
  present: JobObject | undefined,
  orphans: readonly TaskView[],
): Promise<string | undefined> {
  try {
    await releaseOrphans(options, orphans);
    return undefined;
  } catch (error) {
    if (present === undefined || !isKubeError(error, 'forbidden', 'undecided')) throw error;
    const owned = orphanedTasks(options, jobKey, present).filter(({ pod }) => ownerOf(pod));
    return describeKept(owned, error.message);
  }
}

/**
 * True while the garbage collector removes a job from the owners of its Pods, after a deletion with
 * `--cascade=orphan`.
 */
export const isOrphaning = (job: JobObject | undefined): boolean =>
  job?.metadata.deletionTimestamp !== undefined &&
  job.metadata.finalizers?.includes('orphan') === true;

/** Pods of deleted jobs with this name. `present` is the job that has the name now. */
export function orphanedTasks(
  options: OrphanTools,
  jobKey: string,
  present: JobObject | undefined,
): readonly TaskView[] {
  const isOwn = ({ jobUid, pod }: TaskView): boolean =>
    present !== undefined &&
    jobUid === present.metadata.uid &&
    (present.metadata.deletionTimestamp === undefined || ownerOf(pod) !== undefined);
  return options.world.pods
    .byIndex('job', jobKey)
    .map(taskViewOf)
    .filter((task) => !isOwn(task));
}

async function releaseOrphans(
  { kube, clock, world }: OrphanTools,
  tasks: readonly TaskView[],
): Promise<void> {
  const nowMs = clock.nowMs();
  const slotOf = ({ jobUid, instance }: TaskView): string => `${jobUid}/${instance}`;
  const busy = new Set(tasks.filter((task) => !task.terminal && ownerOf(task.pod)).map(slotOf));
  // An ended Pod keeps its name while its successor runs, or a late create would double the task.
  const unblocked = tasks.filter((task) => !(task.terminal && busy.has(slotOf(task))));
  const due = Map.groupBy(unblocked, (task) => decideOrphan(task, nowMs));
  const podsTo = (step: OrphanStep): readonly Pod[] => due.get(step)?.map(({ pod }) => pod) ?? [];
  const labelMatchesOwner = (jobUid: string): boolean =>
    world.pods.byIndex('jobLabel', jobUid).every((pod) => taskViewOf(pod).jobUid === jobUid);
  const steps = [
    () =>
      tryEach(
        podsTo('letGo'),
        async (pod) => void (await removeTaskFinalizer(kube, pod)),
        CONCURRENT_STOPS,
      ),
    () => stopOrphans({ kube, labelMatchesOwner, atOnce: CONCURRENT_STOPS }, podsTo('stop')),
    () => tryEach(podsTo('release'), (pod) => releaseTask(kube, pod), CONCURRENT_STOPS),
  ];
  await tryEach(steps, (step) => step());
}
