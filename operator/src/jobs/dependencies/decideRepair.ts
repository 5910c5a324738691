import { withoutRepairNote } from '../../../../common/explain/storedPhrases.ts';
import { REPAIR_WAITS } from '../../../../common/model/causes/jobCause.ts';
import { mainCondition } from '../../../../common/model/dependencies/linkedJob.ts';
import type { Repair } from '../../../../common/model/dependencies/repair.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import type { AdhocJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { type AdhocJobFacts, decideAdhocJob } from '../adhoc/decideAdhocJob.ts';
import type { JobPlan } from '../shared/types.ts';
import { statusOnlyPlan } from './decideGatedPlan.ts';
import { runningCleanUp } from './rules/cleanUp.ts';
import type { Neighbours } from './rules/neighbours.ts';

type Plan = JobPlan<AdhocJobFacts['status']>;

/** A create that fails causes no Pod event, so a job that waits for old tasks also polls. */
export const CHECK_MS = 5_000;

/** Carries out the requested repair of a failed AdhocJob, once no clean-up after it is running. */
export function decideRepair(
  facts: AdhocJobFacts,
  { job, jobs }: { readonly job: AdhocJobObject; readonly jobs: Neighbours },
  repair: Repair,
): Plan {
  const cleanUp = runningCleanUp(job, jobs);
  if (cleanUp !== undefined) return later(withAwaitedCleanUp(facts, cleanUp));
  if (repair === 'succeed') return markSucceeded(facts);
  return (
    withoutOldPods(facts) ??
    reopen(facts, 'the instances that have not finished run again on request')
  );
}

/** Ends a retry before it begins. Its request names `finishedAt`, so a later time voids it. */
export function cancelRetry({ status, nowMs }: AdhocJobFacts): AdhocJobFacts['status'] {
  const { after, finishedAt = '' } = status;
  const at = isoTime(Math.max(nowMs, parseTime(finishedAt) + 1000));
  return {
    ...status,
    finishedAt: at,
    ...(after?.state === 'Skipped' && { after: { ...after, since: at } }),
  };
}

/** Lets a clean-up that has ended wait for its parents again. All its instances will run. */
export function decideRepeat(facts: AdhocJobFacts): Plan {
  const { finished: _finished, after, ...kept } = facts.status;
  const status = { ...kept, ...(after && { after: { ...after, state: 'Waiting' as const } }) };
  return (
    withoutOldPods(facts) ??
    reopen({ ...facts, status }, 'the job runs again, because a job before it has run again')
  );
}

/** Names the clean-up that delays a repair in the job's final message, or removes that note. */
export function withAwaitedCleanUp(
  facts: AdhocJobFacts,
  cleanUp: string | undefined,
): AdhocJobFacts {
  const { cause, ...status } = facts.status;
  const note = cleanUp && `; the requested repair waits for the clean-up ${cleanUp}`;
  const conditions = status.conditions?.map((condition) =>
    condition.type === 'Succeeded'
      ? { ...condition, message: withoutNote(condition.message, cause?.note) + (note ?? '') }
      : condition,
  );
  if (conditions === undefined) return facts;
  const waits = note === undefined ? {} : { cause: { code: REPAIR_WAITS, note } };
  return { ...facts, status: { ...status, conditions, ...waits } };
}

/** After a rollback of Mezzo, the stored note may belong to an earlier message. */
const withoutNote = (message: string, note: string | undefined): string =>
  note && message.endsWith(note) ? message.slice(0, -note.length) : withoutRepairNote(message);

const later = (facts: AdhocJobFacts): Plan => ({
  ...decideAdhocJob(facts),
  wakeAtMs: facts.nowMs + CHECK_MS,
});

/** Removes the old Pods, whose ends would count for the new attempt. Undefined if none is left. */
const withoutOldPods = (facts: AdhocJobFacts): Plan | undefined =>
  facts.tasks.length + facts.coming.length === 0 ? undefined : later({ ...facts, retentionMs: 0 });

function markSucceeded(facts: AdhocJobFacts): Plan {
  const nowIso = isoTime(facts.nowMs);
  const { after } = facts.status;
  return statusOnlyPlan(
    facts,
    {
      ...facts.status,
      result: 'Succeeded',
      finishedAt: nowIso,
      ...(after && { after: { state: 'Met', since: nowIso, parents: after.parents } }),
    },
    {
      type: 'Succeeded',
      status: 'True',
      reason: 'MarkedSucceeded',
      message: `marked as succeeded on request; before that: ${mainCondition(facts)?.message}`,
    },
  );
}

/** Forgets the result, the used retries and the run time. Only finished instances keep their result. */
function reopen(facts: AdhocJobFacts, message: string): Plan {
  const {
    result: _result,
    failed: _failed,
    retrying: _retrying,
    placedAt: _placedAt,
    startedAt: _startedAt,
    waitedSeconds: _waited,
    finishedAt = '',
    ...kept
  } = facts.status;
  const { after, retry } = kept;
  const at = isoTime(facts.nowMs);
  return statusOnlyPlan(
    facts,
    {
      ...kept,
      ...(kept.failures !== undefined && { settledFailures: kept.failures }),
      retry: {
        count: (retry?.count ?? 0) + 1,
        at,
        of: finishedAt,
      },
      ...(after && {
        after: {
          state: after.state === 'Met' ? 'Met' : 'Waiting',
          since: at,
          parents: after.parents,
        },
      }),
    },
    {
      type: 'Succeeded',
      status: 'Unknown',
      reason: 'Retried',
      message,
    },
  );
}
