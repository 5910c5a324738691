import type { Dependency } from '../../../../../common/model/dependencies/linkedJob.ts';
import {
  cronInRunName,
  cronOfRun,
  roundOf,
  runNameIn,
} from '../../../../../common/model/dependencies/round.ts';
import { MAX_PARENTS } from '../../../../../common/schema/crd/dependencies.ts';
import type { AdhocJobObject, JobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { adhocParent, hasWaitedTooLong, recordOf } from './attempts.ts';
import type { Neighbours } from './neighbours.ts';

/**
 * Returns the nearest AdhocJobs before a parent. The child records them, because the deletion of a
 * job in between would cut its link to them. A clean-up always does so, and another job while the
 * parent has not ended.
 */
export function earlierSteps(
  child: JobObject,
  entry: Dependency,
  jobs: Neighbours,
): string[] | undefined {
  if (child.kind !== 'AdhocJob') return undefined;
  if (cronOfRun(child) !== undefined)
    return entry.until === 'Ended' ? earlierRuns(child, entry.job, jobs) : undefined;
  const parent = adhocParent(entry, jobs);
  if (entry.until !== 'Ended' && parent?.status?.result !== undefined) return undefined;
  const recorded = recordOf(child, entry.job)?.before;
  if (parent === undefined) return recorded;
  const names = ancestors(entry.job, (name) => {
    const step = jobs.run(name);
    if (step === undefined) return recorded ?? [];
    return (step.spec.after ?? [])
      .filter(({ until }) => until !== 'Ready')
      .filter((next) => adhocParent(next, jobs) !== undefined || recorded?.includes(next.job))
      .map(({ job }) => job);
  });
  // In a cycle, the child would wait for itself.
  return names.includes(child.metadata.name) ? undefined : names;
}

/** Runs are linked by their CronJobs. Only the runs of the child's own round count. */
function earlierRuns(child: JobObject, parent: string, jobs: Neighbours): string[] | undefined {
  const round = roundOf(child);
  const cron = cronInRunName(parent);
  if (parent !== runNameIn(round, cron)) return undefined;
  return ancestors(cron, (name) => (jobs.cron(name)?.spec.after ?? []).map(({ job }) => job))
    .map((name) => runNameIn(round, name))
    .filter((name) => name !== child.metadata.name)
    .filter((name) => jobs.run(name) !== undefined || jobs.hasLiveTasks(name));
}

function ancestors(first: string, parentsOf: (name: string) => readonly string[]): string[] {
  const names = new Set([first]);
  for (const name of names)
    if (names.size <= MAX_PARENTS) for (const parent of parentsOf(name)) names.add(parent);
  return [...names].slice(1, MAX_PARENTS + 1);
}

/**
 * Returns the steps beside which a clean-up must not run: a parent and the jobs before it. There are
 * none if one of them has timed out, because a job that hangs must not hold up the clean-up then.
 */
export function guardedSteps(
  parent: string,
  before: readonly string[] | undefined,
  jobs: Neighbours,
): readonly string[] {
  const steps = before === undefined ? [] : [parent, ...before];
  return steps.flatMap((name) => jobs.run(name) ?? []).some(hasTimedOut) ? [] : steps;
}

const hasTimedOut = ({ metadata, status }: AdhocJobObject): boolean =>
  status?.after?.parents.some(({ state }) => state === 'TimedOut') === true ||
  (status?.retry === undefined && hasWaitedTooLong({ metadata }));

/** Returns the `guardedSteps` in the stored status of a clean-up. */
export const recordedSteps = (cleanUp: AdhocJobObject, jobs: Neighbours): readonly string[] =>
  (cleanUp.spec.after ?? [])
    .filter(({ until }) => until === 'Ended')
    .flatMap(({ job }) => guardedSteps(job, recordOf(cleanUp, job)?.before, jobs));
