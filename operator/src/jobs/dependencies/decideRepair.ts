import { mainCondition } from '../../../../common/model/dependencies/linkedJob.ts';
import type { Repair } from '../../../../common/model/dependencies/repair.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { type AdhocJobFacts, decideAdhocJob } from '../adhoc/decideAdhocJob.ts';
import type { JobPlan } from '../shared/types.ts';
import { statusOnlyPlan } from './decideGatedPlan.ts';

type Plan = JobPlan<AdhocJobFacts['status']>;

/** A create that fails causes no Pod event, so a retry that waits for old tasks also polls. */
const CHECK_MS = 5_000;

/** Carries out the requested repair of a failed AdhocJob. */
export function decideRepair(facts: AdhocJobFacts, repair: Repair): Plan {
  if (repair === 'succeed') return markSucceeded(facts);
  if (facts.tasks.length + facts.coming.length === 0) return reopen(facts);
  // The old Pods go first: their failures would end the new attempt.
  return { ...decideAdhocJob({ ...facts, retentionMs: 0 }), wakeAtMs: facts.nowMs + CHECK_MS };
}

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

/** Forgets the result, the failed instances and the run time. Finished instances stay finished. */
function reopen(facts: AdhocJobFacts): Plan {
  const {
    result: _result,
    failed: _failed,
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
      retry: { count: (retry?.count ?? 0) + 1, at, of: finishedAt },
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
      message: 'the instances that have not finished run again on request',
    },
  );
}
