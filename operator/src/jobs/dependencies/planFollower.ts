import type { AdhocJobObject, CronJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { CronRuns } from '../cron/gatherCronRuns.ts';
import { runObject } from '../cron/runWrites.ts';
import { isParentRun } from './rules/attempts.ts';
import { describeCycle, isGated } from './rules/cycle.ts';
import { decideFollower } from './rules/follower.ts';
import { followerCondition, type Trigger } from './rules/followerCondition.ts';
import { followerRun } from './rules/followerRun.ts';
import { decideGate } from './rules/gate.ts';
import type { Neighbours } from './rules/neighbours.ts';
import { decideOwedRuns, type OwedRun } from './rules/owedRuns.ts';
import { followingSince, openRounds } from './rules/rounds.ts';

/** The next steps of a CronJob with `spec.after`. */
export interface FollowerPlan {
  readonly create: readonly AdhocJobObject[];
  /** Ids of runs to stop. */
  readonly kill: readonly string[];
  /** True if a run waits for an earlier one to end. */
  readonly isQueued: boolean;
  readonly openRounds: number;
  readonly trigger: Trigger;
  readonly following: { job: string; since: string }[];
  readonly owedRuns: OwedRun[];
  readonly wakeAtMs: number;
}

/** Returns undefined for a CronJob that has another trigger. */
export function planFollower(
  cron: CronJobObject,
  { runs, vanished }: CronRuns,
  jobs: Neighbours,
): FollowerPlan | undefined {
  const { after = [] } = cron.spec;
  if (after.length === 0) return undefined;
  const { nowMs } = jobs;
  const rounds = describeCycle(cron, jobs.find) === undefined ? openRounds(cron, jobs) : [];
  const colliding = runs.filter(({ object }) => !isHeldInRound(object, jobs));
  const decision = decideFollower({ cron, rounds, runs: [...colliding, ...vanished], nowMs });
  const plain = runObject(cron, nowMs);
  return {
    create: decision.create.map((due) => followerRun({ cron, plain }, due)),
    kill: decision.kill,
    isQueued: decision.queued.length > 0,
    openRounds: rounds.length,
    trigger: followerCondition(cron, decision, jobs),
    following: after.map(({ job }) => ({ job, since: followingSince(cron, job, nowMs) })),
    owedRuns: decideOwedRuns(cron, rounds, jobs),
    wakeAtMs: decision.wakeAtMs,
  };
}

/** A run collides with nothing while it is about to be skipped, or waits for a parent's run. */
const isHeldInRound = (run: AdhocJobObject, jobs: Neighbours): boolean =>
  run.status?.result === undefined &&
  isGated(run) &&
  (decideGate(run, jobs).after.state === 'Skipped' ||
    (run.spec.after ?? []).some(
      ({ job }) => isParentRun(run, job, jobs) && isActive(jobs.run(job)),
    ));

const isActive = (run: AdhocJobObject | undefined): boolean =>
  run !== undefined && run.status?.result === undefined;
