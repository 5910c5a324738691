import type { Dependency } from '../../../../../common/model/dependencies/linkedJob.ts';
import { type Round, roundOf, runNameIn } from '../../../../../common/model/dependencies/round.ts';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import type { AdhocJobObject, CronJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { NO_SCHEDULE } from '../../cron/decideScheduleMemory.ts';
import type { Neighbours } from './neighbours.ts';

/**
 * Whether a CronJob has a run in a round. `missed`: it should have one, and never will.
 * `unrelated`: the time is not in its schedule, or the manual run is not one of its ancestors.
 */
type Presence = 'exists' | 'coming' | 'missed' | 'unrelated';

export interface RoundParent {
  readonly entry: Dependency;
  readonly presence: Presence;
  readonly run: AdhocJobObject | undefined;
}

/** A round in which a follower has no run yet, and will get one. */
export interface OpenRound {
  readonly round: Round;
  /** The parents that take part in the round. */
  readonly parents: readonly RoundParent[];
}

/** Returns the time before which ended runs of a parent do not concern the follower. */
export function followingSince(
  { metadata, status }: CronJobObject,
  parent: string,
  nowMs: number,
): string {
  const recorded = status?.following?.find(({ job }) => job === parent)?.since;
  const isNew = status?.observedSchedule === undefined;
  return recorded ?? (isNew ? metadata.creationTimestamp : undefined) ?? isoTime(nowMs);
}

/** Returns the open rounds of a follower: scheduled rounds by time, then manual rounds. */
export function openRounds(follower: CronJobObject, jobs: Neighbours): readonly OpenRound[] {
  const { name } = follower.metadata;
  const rounds = (follower.spec.after ?? [])
    .flatMap(({ job }) => jobs.runsOf(job))
    .filter((run) => !isFollowedBy(run, name))
    .map(roundOf);
  return [...new Map(rounds.map((round) => [runNameIn(round, name), round]))]
    .toSorted(([left], [right]) => (left < right ? -1 : 1))
    .flatMap(([, round]) => openRound(follower, round, jobs) ?? []);
}

/** Returns the round with the follower's parents, if it is open. */
export function openRound(
  follower: CronJobObject,
  round: Round,
  jobs: Neighbours,
): OpenRound | undefined {
  const search = { round, jobs, known: new Map<string, Presence>() };
  if (presenceOf(follower.metadata.name, search) !== 'coming') return undefined;
  return {
    round,
    parents: parentsIn(follower, search).filter(({ presence }) => presence !== 'unrelated'),
  };
}

/** True if the run has recorded that this follower created its run of the same round. */
export const isFollowedBy = ({ status }: AdhocJobObject, follower: string): boolean =>
  status?.followedBy?.includes(follower) === true;

interface Search {
  readonly round: Round;
  readonly jobs: Neighbours;
  readonly known: Map<string, Presence>;
}

const parentsIn = ({ spec }: CronJobObject, search: Search): readonly RoundParent[] =>
  (spec.after ?? []).map((entry) => ({
    entry,
    presence: presenceOf(entry.job, search),
    run: search.jobs.run(runNameIn(search.round, entry.job)),
  }));

function presenceOf(name: string, search: Search): Presence {
  const known = search.known.get(name);
  if (known !== undefined) return known;
  // This entry ends the search in a cycle.
  search.known.set(name, 'coming');
  const presence = findPresence(name, search);
  search.known.set(name, presence);
  return presence;
}

function findPresence(name: string, search: Search): Presence {
  const { round, jobs } = search;
  if (jobs.run(runNameIn(round, name)) !== undefined) return 'exists';
  if (round.kind === 'manual' && round.cron === name) return 'missed';
  const cron = jobs.cron(name);
  if (cron === undefined) return 'coming';
  return (cron.spec.after ?? []).length > 0
    ? presenceOfFollower(cron, search)
    : presenceBySchedule(cron, search);
}

function presenceOfFollower(cron: CronJobObject, search: Search): Presence {
  const parents = parentsIn(cron, search);
  const unrelated = parents.filter(({ presence }) => presence === 'unrelated').length;
  // A scheduled time must be common to all parents. A manual run needs to reach only one.
  if (unrelated >= (search.round.kind === 'scheduled' ? 1 : parents.length)) return 'unrelated';
  if (parents.some(({ run }) => run !== undefined && isFollowedBy(run, cron.metadata.name)))
    return 'missed';
  if (wasOnOwnSchedule(cron, search.round)) return 'missed';
  const triggers = ({ entry, presence, run }: RoundParent): boolean => {
    if (run === undefined) return presence === 'coming';
    const { finishedAt } = run.status ?? {};
    return (
      finishedAt === undefined || finishedAt >= followingSince(cron, entry.job, search.jobs.nowMs)
    );
  };
  return parents.some(triggers) ? 'coming' : 'missed';
}

/** True for a time that the CronJob handled before its schedule was replaced by parents. */
function wasOnOwnSchedule({ metadata, status = {} }: CronJobObject, round: Round): boolean {
  if (round.kind === 'manual') return false;
  const { observedSchedule, lastScheduleTime = '', scheduleSince = '' } = status;
  const time = isoTime(round.atMs);
  const wasReplacedLater = scheduleSince !== metadata.creationTimestamp && time <= scheduleSince;
  return time <= lastScheduleTime && (observedSchedule !== NO_SCHEDULE || wasReplacedLater);
}

function presenceBySchedule(cron: CronJobObject, { round, jobs }: Search): Presence {
  if (round.kind === 'manual' || jobs.nextTime(cron, round.atMs - 1) !== round.atMs)
    return 'unrelated';
  const { metadata, status = {} } = cron;
  const time = isoTime(round.atMs);
  if (time <= (status.scheduleSince ?? metadata.creationTimestamp ?? '')) return 'unrelated';
  const isQueued = [status.waitingScheduleTime, ...(status.queuedScheduleTimes ?? [])].includes(
    time,
  );
  // The cache may show the status of the CronJob before it shows the run.
  const isCreated = status.active?.includes(runNameIn(round, metadata.name)) === true;
  return (status.lastScheduleTime ?? '') < time || isQueued || isCreated ? 'coming' : 'missed';
}
