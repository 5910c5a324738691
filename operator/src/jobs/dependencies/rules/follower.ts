import type { Skip } from '../../../../../common/model/causes/jobCause.ts';
import { isCleanUp } from '../../../../../common/model/dependencies/linkedJob.ts';
import { roundText } from '../../../../../common/model/dependencies/round.ts';
import { parseTime } from '../../../../../common/model/timestamps.ts';
import type { CronJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { type CronRun, MAX_STARTS, ON_TIME_MS } from '../../cron/rules/cron.ts';
import type { OpenRound, RoundParent } from './rounds.ts';

/** Maximum number of rounds of one follower that keep ended runs of parents while others lag. */
export const MAX_WAITING_ROUNDS = { scheduled: 100, manual: 1000 } as const;

export interface FollowerInput {
  readonly cron: CronJobObject;
  readonly rounds: readonly OpenRound[];
  /** The follower's runs that may collide with a new run. */
  readonly runs: readonly CronRun[];
  readonly nowMs: number;
}

/** A run to create. With `skip` it starts no task, and passes that cause to its descendants. */
export interface DueRun extends OpenRound {
  readonly skip?: Skip;
}

export interface FollowerDecision {
  readonly create: readonly DueRun[];
  /** Ids of runs to stop. */
  readonly kill: readonly string[];
  /** Rounds whose parents have ended, and which wait for an earlier run of the follower. */
  readonly queued: readonly OpenRound[];
  /** Rounds that wait for parents. */
  readonly waiting: readonly OpenRound[];
  readonly wakeAtMs: number;
}

/** True if the parent's run has yet to start or to end. */
export const isAwaited = ({ presence, run }: RoundParent): boolean =>
  presence !== 'missed' && run?.status?.result === undefined;

/**
 * Decides in which open rounds a follower creates its run now.
 * Guarantees: no round is dropped silently; a round that does not run gets a skipped run.
 */
export function decideFollower(input: FollowerInput): FollowerDecision {
  const create: DueRun[] = [];
  const waiting: OpenRound[] = [];
  const due: Record<OpenRound['round']['kind'], OpenRound[]> = { scheduled: [], manual: [] };
  for (const open of input.rounds) {
    const isWaiting = open.parents.some(isAwaited);
    const skip = isWaiting ? whyTimedOut(input, open) : whySkipped(input, open);
    if (skip !== undefined) create.push({ ...open, skip });
    else if (isWaiting) waiting.push(open);
    // A run after a failed parent starts no task.
    else if (hasFailedParent(open)) create.push(open);
    else due[open.round.kind].push(open);
  }
  const overflow = Object.entries(MAX_WAITING_ROUNDS).flatMap(([kind, max]) =>
    waiting
      .filter(({ round, parents }) => round.kind === kind && !parents.every(isAwaited))
      .slice(0, -max)
      .map((open) => ({
        ...open,
        skip: waitedTooLong(
          `more than ${max} runs of ${input.cron.metadata.name} waited for parents`,
        ),
      })),
  );
  const outcome = resolveCollision(input, due.scheduled);
  return {
    kill: outcome.kill,
    queued: outcome.queued,
    create: [...create, ...due.manual, ...overflow, ...outcome.create].slice(0, MAX_STARTS),
    waiting,
    wakeAtMs: waiting
      .flatMap((open) => open.parents.map((parent) => deadlineMs(open, parent)))
      .reduce((first, ms) => Math.min(first, ms), Infinity),
  };
}

const hasFailedParent = ({ parents }: OpenRound): boolean =>
  parents.some(({ entry, run }) => run?.status?.result === 'Failed' && entry.until !== 'Ended');

const timesOf = (times: readonly (string | undefined)[]): readonly number[] =>
  times.filter((time) => time !== undefined).map(parseTime);

/** The timeout runs from the creation of the first run of a parent in the round. */
const deadlineMs = ({ parents }: OpenRound, parent: RoundParent): number =>
  isAwaited(parent)
    ? Math.min(...timesOf(parents.map(({ run }) => run?.metadata.creationTimestamp))) +
      (parent.entry.timeoutSeconds ?? Infinity) * 1000
    : Infinity;

const suspensionOf = (cron: string): Skip => ({ code: 'Suspended', text: `${cron} was suspended` });
const waitedTooLong = (text: string): Skip => ({ code: 'WaitedTooLong', text });
const otherSkip = (text: string): Skip => ({ code: 'Other', text });

function whyTimedOut({ cron, nowMs }: FollowerInput, open: OpenRound): Skip | undefined {
  const late = open.parents.find((parent) => deadlineMs(open, parent) <= nowMs)?.entry;
  if (late !== undefined && cron.spec.suspend === true) return suspensionOf(cron.metadata.name);
  return (
    late &&
    waitedTooLong(
      `${cron.metadata.name} waited longer than timeoutSeconds (${late.timeoutSeconds}) for ${late.job}`,
    )
  );
}

function whySkipped(input: FollowerInput, open: OpenRound): Skip | undefined {
  const { metadata, spec } = input.cron;
  const { round, parents } = open;
  if (spec.suspend === true) return suspensionOf(metadata.name);
  const missed = parents.find(
    ({ entry, presence }) => presence === 'missed' && entry.until !== 'Ended',
  );
  if (missed?.isSuspended === true && round.kind === 'scheduled')
    return suspensionOf(missed.entry.job);
  if (missed !== undefined)
    return otherSkip(`${missed.entry.job} has no run for ${roundText(round)}`);
  if (round.kind === 'manual') {
    const unmet = open.others?.find((other) => other.kind === 'unmet');
    return unmet && otherSkip(unmet.cause);
  }
  return hasFailedParent(open) ? undefined : whyLate(input, open);
}

function whyLate(
  { cron: { metadata, spec }, nowMs }: FollowerInput,
  { parents }: OpenRound,
): Skip | undefined {
  // The end of a deleted run is unknown.
  const ends = timesOf(parents.map(({ run }) => run?.status?.finishedAt));
  const lateMs = ends.length === 0 ? 0 : nowMs - Math.max(...ends);
  const late = `${metadata.name} could not start in time after its parents`;
  if (lateMs > (spec.startingDeadlineSeconds ?? Infinity) * 1000)
    return otherSkip(`${late} (spec.startingDeadlineSeconds)`);
  return spec.catchUp === 'Skip' && lateMs > ON_TIME_MS
    ? otherSkip(`${late} (spec.catchUp Skip)`)
    : undefined;
}

function resolveCollision(
  { cron: { metadata, spec }, runs }: FollowerInput,
  due: readonly OpenRound[],
): Pick<FollowerDecision, 'create' | 'kill' | 'queued'> {
  if (due.length === 0) return { create: [], kill: [], queued: [] };
  const { collisionPolicy = 'CancelNew', maxCatchUpRuns = 10 } = spec;
  const live = runs.filter(({ state }) => state !== 'ended');
  const kill = live
    .filter(
      ({ state }) =>
        state === 'stuck' || (state === 'active' && collisionPolicy === 'KillExisting'),
    )
    .map(({ id }) => id);
  if (collisionPolicy === 'Allow') return { create: due, kill, queued: [] };
  const queues = collisionPolicy === 'CancelNew' && (spec.catchUp === 'All' || isCleanUp({ spec }));
  const active = live.find(({ state }) => state === 'active');
  if (collisionPolicy === 'CancelNew' && !queues && active !== undefined) {
    const skip = otherSkip(`${active.id} was still active (spec.collisionPolicy CancelNew)`);
    return { create: due.map((open) => ({ ...open, skip })), kill: [], queued: [] };
  }
  const kept = due.slice(queues ? -maxCatchUpRuns : -1);
  const text = queues
    ? `more than spec.maxCatchUpRuns (${maxCatchUpRuns}) runs of ${metadata.name} were queued`
    : `a later run of ${metadata.name} was due too`;
  const dropped = due.slice(0, -kept.length).map((open) => ({ ...open, skip: otherSkip(text) }));
  const starts = live.length === 0 ? 1 : 0;
  return { create: [...dropped, ...kept.slice(0, starts)], kill, queued: kept.slice(starts) };
}
