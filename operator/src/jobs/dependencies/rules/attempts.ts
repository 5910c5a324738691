import { storedSkip } from '../../../../../common/explain/storedPhrases.ts';
import type { Skip } from '../../../../../common/model/causes/jobCause.ts';
import {
  candidatesFor,
  type Dependency,
  isPassedOver,
  isStoppingTasks,
} from '../../../../../common/model/dependencies/linkedJob.ts';
import { cronInRunName, cronOfRun } from '../../../../../common/model/dependencies/round.ts';
import { shortHash, stableJson } from '../../../../../common/model/hash.ts';
import type { AdhocJobObject, JobObject } from '../../../../../common/schema/mezzoKinds.ts';
import type { Neighbours } from './neighbours.ts';

export type AfterStatus = NonNullable<NonNullable<JobObject['status']>['after']>;
export type ParentRecord = AfterStatus['parents'][number];

/** On a run that its CronJob created only to record a skip: the cause. A retry overrides it. */
export const SKIP_CAUSE = 'mezzo.dev/skip-cause';
/** The `SkipCode` of that cause. */
export const SKIP_CODE = 'mezzo.dev/skip-code';

/** Returns the cause in the annotation `SKIP_CAUSE`. */
export function skipByCronJob({ metadata }: Pick<JobObject, 'metadata'>): Skip | undefined {
  const { [SKIP_CAUSE]: cause, [SKIP_CODE]: causeCode } = metadata.annotations ?? {};
  return storedSkip({ cause, causeCode });
}

/** True for a run that its CronJob has skipped without waiting for the end of its parents. */
export const hasWaitedTooLong = (run: Pick<JobObject, 'metadata'>): boolean =>
  skipByCronJob(run)?.code === 'WaitedTooLong';

/** The recorded attempt of a parent that may have tasks, and has not ended. */
export const OPEN = 'open';

/** Returns what the job's stored status has recorded of a parent. */
export const recordOf = ({ status }: JobObject, parent: string): ParentRecord | undefined =>
  status?.after?.parents.find(({ job }) => job === parent);

/** Returns the parent of an entry, if it is an AdhocJob. */
export function adhocParent(entry: Dependency, jobs: Neighbours): AdhocJobObject | undefined {
  const [parent, other] = candidatesFor(entry, jobs.find);
  return parent?.kind === 'AdhocJob' && other === undefined ? jobs.run(entry.job) : undefined;
}

/** True if the job is a run, and `name` is a run of a parent of its CronJob. */
export const isParentRun = (job: JobObject, name: string, jobs: Neighbours): boolean =>
  /-(\d{8}|\d{10}|r\w{9})$/.test(name) &&
  jobs
    .cron(cronOfRun(job) ?? '')
    ?.spec.after?.some((entry) => entry.job === cronInRunName(name)) === true;

/** True for a job that has a result, and whose tasks have all stopped. */
export const isOver = (job: AdhocJobObject, jobs: Neighbours): boolean =>
  job.status?.result !== undefined &&
  !isStoppingTasks(job) &&
  !jobs.hasLiveTasks(job.metadata.name);

/**
 * Identifies the attempt of a job that is over. It changes when the job runs again or is applied
 * again, and for a skipped job when a job before it does. A mark as succeeded and a restore from a
 * backup leave it unchanged.
 */
export function attemptOf(job: AdhocJobObject, jobs: Neighbours): string {
  const { status = {} } = job;
  // In a cycle, each record would change the next for ever.
  const before = isInEndedCycle(job, jobs)
    ? []
    : status.after?.parents.flatMap(({ attempt }) => attempt ?? []);
  return shortHash(
    stableJson({ began: status.placedAt ?? before, retries: status.retry?.count }),
    10,
  );
}

/** True for a job that is its own ancestor through jobs that have ended without running. */
export function isInEndedCycle(job: AdhocJobObject, jobs: Neighbours): boolean {
  const parentsOf = (child: AdhocJobObject): readonly AdhocJobObject[] =>
    isPassedOver(child)
      ? (child.spec.after ?? []).flatMap((entry) => adhocParent(entry, jobs) ?? [])
      : [];
  const ancestors = new Set(parentsOf(job));
  for (const ancestor of ancestors) for (const parent of parentsOf(ancestor)) ancestors.add(parent);
  return [...ancestors].some(({ metadata }) => metadata.name === job.metadata.name);
}
