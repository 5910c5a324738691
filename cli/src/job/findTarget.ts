import { LABEL } from '../../../common/model/labels.ts';
import type { Cluster } from '../cluster.ts';
import type { CronObject, JobObject, PodObject } from '../objects.ts';
import { withoutKind } from '../reference.ts';
import { FoundCronJob, findJob, JobNotFound, NotOfMezzo, resourceOf } from './findJob.ts';

/** A job, and the name of one of its Pods if the user named that Pod. */
export interface Target {
  readonly job: JobObject;
  readonly pod?: string;
}

/**
 * Finds a job by its name or by the name of one of its Pods. Commands that change a job must not
 * use it: a user who names one Pod does not mean all of them.
 */
export async function findTarget(cluster: Cluster, name: string): Promise<Target> {
  const plain = withoutKind('Pod', name);
  if (plain !== name) {
    const [pod] = await cluster.find<PodObject>(`pods/${plain}`);
    if (pod !== undefined) return await targetOfPod(cluster, pod);
    throw new JobNotFound(
      `there is no Pod ${plain} in this namespace; if it has ended, see mezzo task history ${plain}`,
    );
  }
  try {
    return { job: await findJob(cluster, name) };
  } catch (error) {
    if (!(error instanceof JobNotFound) || error instanceof FoundCronJob || name.includes('/'))
      throw error;
    const [pod] = await cluster.find<PodObject>(`pods/${name}`).catch(() => []);
    if (pod === undefined) throw error;
    return await targetOfPod(cluster, pod);
  }
}

async function targetOfPod(cluster: Cluster, { metadata }: PodObject): Promise<Target> {
  const { [LABEL.job]: job, [LABEL.jobKind]: kind } = metadata.labels ?? {};
  if (job === undefined || kind === undefined)
    throw new NotOfMezzo(`Pod ${metadata.name} belongs to no job of Mezzo; use kubectl for it`);
  return { job: await findJob(cluster, `${kind}/${job}`), pod: metadata.name };
}

/** Returns the runs of a CronJob that still exist, newest first. */
export async function runsOf(cluster: Cluster, cron: CronObject): Promise<readonly JobObject[]> {
  const selector = `--selector=${LABEL.cronJob}=${cron.metadata.name}`;
  const runs = await cluster.list<JobObject>(resourceOf({ kind: 'AdhocJob' }), selector);
  const created = ({ metadata }: JobObject): string => metadata.creationTimestamp ?? '';
  return runs.toSorted((left, right) => created(right).localeCompare(created(left)));
}

/** Like `findTarget`, but a CronJob stands for its newest run. */
export async function findTasks(cluster: Cluster, name: string): Promise<Target> {
  try {
    return await findTarget(cluster, name);
  } catch (error) {
    if (!(error instanceof FoundCronJob)) throw error;
    const [job] = await runsOf(cluster, error.cron);
    if (job !== undefined) return { job };
    throw new Error(
      `CronJob ${error.cron.metadata.name} has no runs now; mezzo task history ${name} shows earlier ones`,
      { cause: error },
    );
  }
}

/** Narrows the Pods of a job to the one that the user named, if any. */
export const isTargeted =
  ({ pod }: Target) =>
  ({ metadata }: PodObject): boolean =>
    pod === undefined || metadata.name === pod;
