import {
  candidatesFor,
  dependenciesOf,
  type FindJob,
  isPassedOver,
  isSkipped,
  type LinkedJob,
} from '../../../../../common/model/dependencies/linkedJob.ts';

const MAX_NAMED = 12;

/** True while the parents of a ServiceJob or AdhocJob decide what becomes of it. */
export const isGated = (job: Pick<LinkedJob, 'status'>): boolean =>
  isSkipped(job) || (job.status?.result === undefined && job.status?.after?.state !== 'Met');

/** True while the job records the states of its parents, for itself or for a clean-up after it. */
export const recordsParents = (job: Pick<LinkedJob, 'status'>): boolean =>
  isGated(job) || isPassedOver(job);

/** Describes the shortest cycle in which the job waits for itself; undefined if there is none. */
export function describeCycle(start: LinkedJob, find: FindJob): string | undefined {
  /** Each job that was reached, with the job that waits for it. */
  const reached = new Map<LinkedJob, LinkedJob | undefined>([[start, undefined]]);
  for (const job of reached.keys())
    for (const parent of blockingParents(job, find)) {
      if (parent.metadata.uid === start.metadata.uid) return cycleText(reached, job);
      if (!reached.has(parent)) reached.set(parent, job);
    }
  return undefined;
}

const blockingParents = (job: LinkedJob, find: FindJob): readonly LinkedJob[] =>
  dependenciesOf(job)
    .map((entry) => candidatesFor(entry, find))
    .flatMap((found) => (found.length === 1 ? found : []))
    // One past success of a CronJob is enough for a job of another kind.
    .filter(
      (parent) =>
        isGated(parent) &&
        (job.kind === 'CronJob' || parent.status?.lastSuccessfulTime === undefined),
    );

function cycleText(
  reached: ReadonlyMap<LinkedJob, LinkedJob | undefined>,
  last: LinkedJob,
): string {
  const names: string[] = [];
  for (let job: LinkedJob | undefined = last; job !== undefined; job = reached.get(job))
    names.unshift(job.metadata.name);
  const more = names.length > MAX_NAMED ? [`${names.length - MAX_NAMED} more`] : [];
  const path = [...names.slice(0, MAX_NAMED), ...more, names[0]].join(' after ');
  return `spec.after forms a cycle: ${path}; remove one of these entries`;
}
