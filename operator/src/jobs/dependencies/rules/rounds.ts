import type { Dependency } from '../../../../../common/model/dependencies/linkedJob.ts';
import { type Round, roundOf, runNameIn } from '../../../../../common/model/dependencies/round.ts';
import { lazy } from '../../../../../common/model/memo.ts';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import type { AdhocJobObject, CronJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { NO_SCHEDULE } from '../../cron/decideScheduleMemory.ts';
import { newestRunFor, runStandingFor } from './lastRun.ts';
import type { Neighbours } from './neighbours.ts';
import { type OwedRun, owedRounds, owedRun } from './owedRuns.ts';

/**
 * Whether a CronJob has a run in a round. `missed`: it should have one, and never will.
 * `unrelated`: the time is not in its schedule, or the manual run is not one of its ancestors.
 */
type Presence = 'exists' | 'coming' | 'missed' | 'unrelated';

export interface RoundParent {
  readonly entry: Dependency;
  readonly presence: Presence;
  readonly run: AdhocJobObject | undefined;
  readonly isSuspended?: boolean;
  /** True if the parent's run follows other runs of the round. */
  readonly isFollower?: boolean;
  /** The parent's record of a run that it has yet to create. */
  readonly owed?: OwedRun | undefined;
}

/** A parent that a manual round does not reach. Its last run has to meet the entry instead. */
type OtherParent =
  /** The follower's run names this run, and its gate decides. */
  | { readonly kind: 'named'; readonly entry: Dependency; readonly run: string }
  | { readonly kind: 'unmet'; readonly cause: string }
  /** The parent is about to get its first run, or the tasks of a deleted run still stop. */
  | { readonly kind: 'awaited'; readonly entry: Dependency }
  | { readonly kind: 'met' };

/** A round in which a follower has no run yet, and will get one. */
export interface OpenRound {
  readonly round: Round;
  /** The parents that take part in the round. */
  readonly parents: readonly RoundParent[];
  readonly others?: readonly Extract<OtherParent, { kind: 'named' | 'unmet' }>[];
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
  const views = new Map(
    (follower.spec.after ?? []).map((entry) => [entry, lazy(() => viewOther(entry, jobs))]),
  );
  return knownRounds(follower, jobs).flatMap((round) => {
    const search = { round, jobs, known: new Map<string, Presence>() };
    if (presenceOf(follower.metadata.name, search) !== 'coming') return [];
    const all = parentsIn(follower, search);
    const isTimed = round.kind === 'manual' && round.isTimed;
    const others = all
      .filter(({ presence }) => presence === 'unrelated')
      .flatMap(({ entry }) =>
        isTimed ? viewOther(entry, jobs, round.atMs) : (views.get(entry)?.() ?? []),
      );
    const awaited = others
      .filter((other) => other.kind === 'awaited')
      .map(({ entry }): RoundParent => ({ entry, presence: 'coming', run: undefined }));
    return {
      round,
      parents: [...all.filter(({ presence }) => presence !== 'unrelated'), ...awaited],
      others: others.filter((other) => other.kind === 'named' || other.kind === 'unmet'),
    };
  });
}

function knownRounds(follower: CronJobObject, jobs: Neighbours): readonly Round[] {
  const { name } = follower.metadata;
  const rounds = (follower.spec.after ?? [])
    .flatMap(({ job }) => jobs.runsOf(job))
    .filter((run) => !isFollowedBy(run, name))
    .map(roundOf)
    .concat(owedRounds(follower, jobs));
  return [...new Map(rounds.map((round) => [runNameIn(round, name), round]))]
    .toSorted(([left], [right]) => (left < right ? -1 : 1))
    .map(([, round]) => round);
}

/** True if the follower has no run in this round yet, and will get one. */
export const isOpenRound = (follower: CronJobObject, round: Round, jobs: Neighbours): boolean =>
  presenceOf(follower.metadata.name, { round, jobs, known: new Map() }) === 'coming';

/** With `atMs`, only the parent's runs for that time count. */
function viewOther(entry: Dependency, jobs: Neighbours, atMs?: number): OtherParent {
  const subject = atMs === undefined ? entry.job : `${entry.job} for ${isoTime(atMs)}`;
  const unmet = (cause: string): OtherParent =>
    entry.until === 'Ended' ? { kind: 'met' } : { kind: 'unmet', cause };
  const last =
    atMs === undefined ? runStandingFor(entry, jobs) : newestRunFor(entry.job, atMs, jobs);
  if (last === undefined) {
    const cron = jobs.cron(entry.job);
    const isComing =
      cron !== undefined &&
      knownRounds(cron, jobs).some(
        (round) => (atMs === undefined || round.atMs === atMs) && isOpenRound(cron, round, jobs),
      );
    return isComing ? { kind: 'awaited', entry } : unmet(`no run of ${subject} is known`);
  }
  const hasLiveTasks = jobs.hasLiveTasks(last.name);
  // A successful run is not named, because its history limit may delete it at any moment.
  if (last.result === 'Succeeded' && !hasLiveTasks) return { kind: 'met' };
  if (jobs.run(last.name) !== undefined) return { kind: 'named', entry, run: last.name };
  return hasLiveTasks
    ? { kind: 'awaited', entry }
    : unmet(`${last.name}, the last run of ${subject}, did not succeed`);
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
  (spec.after ?? []).map((entry) => {
    const { round, jobs } = search;
    const cron = jobs.cron(entry.job);
    const name = runNameIn(round, entry.job);
    const run = jobs.run(name);
    const isOrigin = round.kind === 'manual' && round.cron === entry.job;
    return {
      entry,
      presence: presenceOf(entry.job, search),
      run,
      isSuspended: cron?.spec.suspend === true,
      isFollower: !isOrigin && (cron?.spec.after ?? []).length > 0,
      owed: run === undefined ? owedRun(cron, name) : undefined,
    };
  });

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
  // A deleted run is awaited until its tasks have stopped.
  if (jobs.hasLiveTasks(runNameIn(round, name))) return 'coming';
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
  // A scheduled time must be common to all parents. For a manual run, see `OtherParent`.
  if (unrelated >= (search.round.kind === 'scheduled' ? 1 : parents.length)) return 'unrelated';
  if (parents.some(({ run }) => run !== undefined && isFollowedBy(run, cron.metadata.name)))
    return 'missed';
  if (wasOnOwnSchedule(cron, search.round)) return 'missed';
  if (owedRun(cron, runNameIn(search.round, cron.metadata.name)) !== undefined) return 'coming';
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
