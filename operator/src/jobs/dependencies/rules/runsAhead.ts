import { cronOfRun, OVERLAP } from '../../../../../common/model/dependencies/round.ts';
import type { AdhocJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { isOver } from './attempts.ts';
import type { Neighbours } from './neighbours.ts';

/** A run from a backup has lost its owner, and waits for a user. */
const isDue = ({ metadata, spec, status = {} }: AdhocJobObject, cronUid?: string): boolean =>
  metadata.ownerReferences?.some(({ uid }) => uid === cronUid) === true &&
  metadata.deletionTimestamp === undefined &&
  status.result === undefined &&
  (status.after ? status.after.state === 'Met' : (spec.after ?? []).length === 0);

const dueSince = ({ metadata, status }: AdhocJobObject): string =>
  status?.after?.since ?? status?.retry?.at ?? metadata.creationTimestamp ?? '';

/**
 * Returns the names of the runs that must end before this run gets its first task, the nearest last.
 *
 * The CronJob's controller applies `collisionPolicy` to the runs that it creates on schedule. But a
 * user can create or retry a run at any moment, and two users can both see an idle CronJob. So the
 * runs of a CronJob that forbids overlap also form a line: first those that have tasks, then the
 * others in the order in which they became due. Within one second, the order of the cache decides,
 * which is the order of creation.
 */
export function runsAhead(run: AdhocJobObject, jobs: Neighbours): readonly string[] {
  const cron = jobs.cron(cronOfRun(run) ?? '');
  if (cron === undefined || cron.spec.collisionPolicy === 'Allow') return [];
  if (run.metadata.annotations?.[OVERLAP] === 'true') return [];
  const { name } = run.metadata;
  const open = jobs.runsOf(cron.metadata.name).filter((each) => !isOver(each, jobs));
  const { begun = [], fresh = [] } = Object.groupBy(open, ({ metadata, status }) =>
    status?.placedAt !== undefined || jobs.hasLiveTasks(metadata.name) ? 'begun' : 'fresh',
  );
  const line = fresh
    .filter((each) => each.metadata.name === name || isDue(each, cron.metadata.uid))
    .toSorted((left, right) => dueSince(left).localeCompare(dueSince(right)));
  const deleted = (cron.status?.active ?? []).filter(
    (each) => jobs.run(each) === undefined && jobs.hasLiveTasks(each),
  );
  const all = [...deleted, ...[...begun, ...line].map(({ metadata }) => metadata.name)];
  return all.slice(0, Math.max(0, all.indexOf(name)));
}
