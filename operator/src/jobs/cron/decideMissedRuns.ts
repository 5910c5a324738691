import { isSkipped, mainCondition } from '../../../../common/model/dependencies/linkedJob.ts';
import { STOPPED } from '../../../../common/model/dependencies/stop.ts';
import type { JobFault } from '../../../../common/model/job.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { CronJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { FollowerPlan } from '../dependencies/planFollower.ts';
import { skipByCronJob } from '../dependencies/rules/attempts.ts';
import type { CronRuns } from './gatherCronRuns.ts';
import type { CronDecision } from './rules/cron.ts';

type Counts = Pick<NonNullable<CronJobObject['status']>, 'missed' | 'skipped' | 'lastSkip'>;

interface Facts extends CronRuns {
  readonly cron: CronJobObject;
  readonly fault: JobFault | undefined;
  readonly follower?: FollowerPlan | undefined;
  readonly nowMs: number;
}

/** Runs that were due, and will never start. */
interface Loss {
  readonly runs: number;
  readonly cause: string;
  readonly isSuspension?: boolean;
}

const MAX_CAUSE_LENGTH = 1024;

/** Adds the runs that one decision loses to the counts in the status, whatever their cause. */
export function decideMissedRuns(facts: Facts, decision: CronDecision): Counts {
  const { spec, status = {} } = facts.cron;
  const losses = [...neverCreated(facts, decision), ...skippedRounds(facts), ...starved(facts)];
  const unwanted = losses.filter(({ isSuspension }) => spec.suspend !== true && !isSuspension);
  const sum = (some: readonly Loss[]): number => some.reduce((all, { runs }) => all + runs, 0);
  const cause = unwanted.at(-1)?.cause.slice(0, MAX_CAUSE_LENGTH);
  return {
    missed: (status.missed ?? 0) + sum(losses),
    skipped: (status.skipped ?? 0) + sum(unwanted),
    ...(cause !== undefined && { lastSkip: { at: isoTime(facts.nowMs), cause } }),
  };
}

function neverCreated(
  { runs, vanished, fault }: Facts,
  { missed, cancelled, waiting }: CronDecision,
): readonly Loss[] {
  if (missed + cancelled === 0) return [];
  const active = [...runs, ...vanished].findLast(({ state }) => state !== 'ended');
  const cause =
    active !== undefined && cancelled + waiting.length > 0
      ? `run ${active.id} had not ended; if it hangs, stop it, and set spec.jobTemplate.spec.maxRunSeconds`
      : 'it was too late to start; see spec.startingDeadlineSeconds and spec.catchUp';
  return [{ runs: missed + cancelled, cause: fault?.message ?? cause }];
}

const skippedRounds = ({ follower }: Facts): readonly Loss[] =>
  (follower?.create ?? [])
    .flatMap((run) => skipByCronJob(run) ?? [])
    .map(({ code, text }) => ({ runs: 1, cause: text, isSuspension: code === 'Suspended' }));

/**
 * Returns the scheduled runs that have failed before any of their tasks ran, unless a user or a
 * parent ended them. A run counts in the write that removes it from `status.active`, and so it
 * counts once, whichever leader stopped it.
 */
function starved({ cron, runs }: Facts): readonly Loss[] {
  const active = new Set(cron.status?.active);
  return runs.flatMap(({ id, state, scheduledMs, hasStarted, object }) => {
    if (state !== 'ended' || hasStarted || scheduledMs === 0 || !active.has(id)) return [];
    const { result, retry } = object.status ?? {};
    const { reason, message = 'it has no status' } = mainCondition(object) ?? {};
    return result === 'Succeeded' || retry !== undefined || reason === STOPPED || isSkipped(object)
      ? []
      : { runs: 1, cause: `run ${id} never started: ${message}` };
  });
}
