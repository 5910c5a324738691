import { type Dependency, isCleanUp } from '../../../../../common/model/dependencies/linkedJob.ts';
import {
  cronOfRun,
  OVERLAP,
  roundOf,
  runNameIn,
} from '../../../../../common/model/dependencies/round.ts';
import { parseTime } from '../../../../../common/model/timestamps.ts';
import type { AdhocJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { adhocParent, isOver, recordOf } from './attempts.ts';
import { adhocChildren, laterCleanUps } from './cleanUp.ts';
import { isGated } from './cycle.ts';
import { earlierSteps } from './earlierSteps.ts';
import type { Neighbours } from './neighbours.ts';
import { leadsToCleanUp, owedRun, withDescendants } from './owedRuns.ts';
import { parentRuns } from './retention.ts';
import { isFollowedBy, isOpenRound } from './rounds.ts';
import { runsAhead } from './runsAhead.ts';

/** A job whose status cannot be written delays a step by this time, and does not block it. */
const MAX_RECORD_WAIT_MS = 30_000;
const CHECK_MS = { min: 100, max: 2_000, perRunAhead: 1_000 } as const;

export interface StartDelay {
  readonly message: string;
  readonly wakeAtMs: number;
}

/**
 * Decides whether a job that is about to get its first task has to wait for other jobs.
 * Guarantees: its parents' runs and the jobs up to a clean-up have stored the attempt before it has
 * a task, so the step may be deleted at any moment.
 */
export function decideStartDelay(step: AdhocJobObject, jobs: Neighbours): StartDelay | undefined {
  const ahead = runsAhead(step, jobs);
  const nearest = ahead.at(-1);
  if (nearest !== undefined)
    return {
      message: `waits for run ${nearest} to end, because the CronJob's spec.collisionPolicy is not Allow; stop that run, or annotate this one with ${OVERLAP}=true to start it now`,
      wakeAtMs: jobs.nowMs + ahead.length * CHECK_MS.perRunAhead,
    };
  const waitedMs = jobs.nowMs - dueSinceMs(step, jobs.nowMs);
  const wakeAtMs =
    jobs.nowMs + Math.min(Math.max(Math.ceil(waitedMs / 8), CHECK_MS.min), CHECK_MS.max);
  const unblocked = laterCleanUps(step, jobs);
  const running = unblocked.find((cleanUp) => !isOver(cleanUp, jobs));
  if (running !== undefined)
    return { message: `waits for the clean-up ${running.metadata.name} to end`, wakeAtMs };
  if (waitedMs >= MAX_RECORD_WAIT_MS) return undefined;
  const unaware =
    unblocked.find(({ status }) => status?.after?.runsAgain !== true) ??
    (cronOfRun(step) === undefined ? unawareJob(step, jobs) : unawareInRound(step, jobs));
  return (
    unaware && {
      message: `waits until ${unaware.metadata.name} has recorded this job`,
      wakeAtMs,
    }
  );
}

function dueSinceMs({ status }: AdhocJobObject, nowMs: number): number {
  const condition = status?.conditions?.find(({ type }) => type === 'Succeeded');
  const last = [condition?.lastTransitionTime, status?.after?.since]
    .filter((time) => time !== undefined)
    .toSorted()
    .at(-1);
  return last === undefined ? nowMs : parseTime(last);
}

function unawareJob(step: AdhocJobObject, jobs: Neighbours): AdhocJobObject | undefined {
  const later = new Set(adhocChildren(step, jobs));
  for (const job of later) for (const child of adhocChildren(job, jobs)) later.add(child);
  if (![...later].some(isCleanUp)) return undefined;
  return [...later]
    .filter((job) => isGated(job) && cronOfRun(job) === undefined)
    .find((job) => job.spec.after?.some((entry) => lacksRecord(job, entry, jobs)));
}

function lacksRecord(job: AdhocJobObject, entry: Dependency, jobs: Neighbours): boolean {
  if (adhocParent(entry, jobs) === undefined) return false;
  const { attempt, before } = recordOf(job, entry.job) ?? {};
  if (attempt === undefined && before === undefined) return true;
  const needed = entry.until === 'Ended' ? earlierSteps(job, entry, jobs) : undefined;
  return needed?.some((name) => !before?.includes(name)) === true;
}

/** Returns a CronJob or parent run that would forget the run, or create it again, after its deletion. */
function unawareInRound(
  run: AdhocJobObject,
  jobs: Neighbours,
): Pick<AdhocJobObject, 'metadata'> | undefined {
  const cron = jobs.cron(cronOfRun(run) ?? '');
  if (cron === undefined) return undefined;
  if (owedRun(cron, run.metadata.name) !== undefined) return cron;
  const parent = parentRuns(run, jobs).find((each) => !isFollowedBy(each, cron.metadata.name));
  if (parent !== undefined) return parent;
  const followers = withDescendants(cron, jobs).slice(1);
  if (!followers.some(isCleanUp)) return undefined;
  const round = roundOf(run);
  return followers.find(
    (follower) =>
      owedRun(follower, runNameIn(round, follower.metadata.name)) === undefined &&
      leadsToCleanUp(follower, jobs) &&
      isOpenRound(follower, round, jobs),
  );
}
