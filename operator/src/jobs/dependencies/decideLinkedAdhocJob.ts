import { isStoppingTasks } from '../../../../common/model/dependencies/linkedJob.ts';
import { requestedRepair } from '../../../../common/model/dependencies/repair.ts';
import { isStopRequested, stopValueOf } from '../../../../common/model/dependencies/stop.ts';
import type { AdhocJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { type AdhocJobFacts, decideAdhocJob, expiryOf } from '../adhoc/decideAdhocJob.ts';
import { decideAgentRun } from '../perAgent/decideAgentRun.ts';
import type { AgentRunFacts } from '../perAgent/runAgents.ts';
import type { JobPlan } from '../shared/types.ts';
import { decideGatedPlan, hasStarted, statusOnlyPlan } from './decideGatedPlan.ts';
import {
  CHECK_MS,
  cancelRetry,
  decideRepair,
  decideRepeat,
  withAwaitedCleanUp,
} from './decideRepair.ts';
import { isOutdated } from './rules/cleanUp.ts';
import type { Neighbours } from './rules/neighbours.ts';
import { followedBy, isStillNeeded } from './rules/retention.ts';
import { decideStartDelay } from './rules/startDelay.ts';

type Plan = JobPlan<AdhocJobFacts['status']>;

/** Interval at which an expired job checks whether other jobs still need it. */
const KEPT_CHECK_MS = 5_000;

/** Decides the next steps for an AdhocJob, with regard to its parents and children. */
export function decideLinkedAdhocJob(
  stored: AgentRunFacts,
  job: AdhocJobObject,
  jobs: Neighbours,
): Plan {
  const facts = withOutdated(withAwaitedCleanUp(stored, undefined), isOutdated(job, jobs));
  const { result, after } = facts.status;
  if (!facts.stopping && result !== undefined) {
    if (after?.runsAgain === true) return decideRepeat(facts);
    const repair = requestedRepair(job);
    if (repair === 'retry' && isStopRequested(job)) {
      const status = cancelRetry(facts);
      return decideLinkedAdhocJob({ ...stored, status }, { ...job, status }, jobs);
    }
    if (repair !== undefined) return decideRepair(facts, { job, jobs }, repair);
  }
  const { run } = stored;
  const isStopped = isStopRequested(job);
  const plan = decideGatedPlan(facts, { job, jobs }, () =>
    withComingTasks(
      run ? decideAgentRun({ ...facts, run }, isStopped) : decideAdhocJob(facts, isStopped),
      facts,
    ),
  );
  const delayed = withStartDelay(plan, facts, { job, jobs });
  return withRetention(withHandledStop(delayed, job), facts, { job, jobs });
}

/** Withholds the first demand of an attempt until the jobs around it are ready for it. */
function withStartDelay(
  plan: Plan,
  facts: AdhocJobFacts,
  { job, jobs }: { readonly job: AdhocJobObject; readonly jobs: Neighbours },
): Plan {
  const delay =
    plan.demand.length === 0 || hasStarted(facts) ? undefined : decideStartDelay(job, jobs);
  if (delay === undefined) return plan;
  const { message, wakeAtMs } = delay;
  // A job with `perAgent` begins its limited wait for agents only after this delay.
  const { pending: _pending, agents: _agents, ...status } = plan.status;
  const condition = {
    type: 'Succeeded',
    status: 'Unknown',
    reason: 'InstancesPending',
    message,
  } as const;
  return { ...statusOnlyPlan(facts, status, condition), isQueued: true, wakeAtMs };
}

/** Records the stop with the result, so that only a later stop affects a retry. */
function withHandledStop(plan: Plan, job: AdhocJobObject): Plan {
  const handledStop = stopValueOf(job);
  return handledStop === undefined || plan.status.result === undefined
    ? plan
    : { ...plan, status: { ...plan.status, handledStop } };
}

/** Records that a clean-up has to run again, because its step may be deleted before it can. */
function withOutdated(facts: AdhocJobFacts, runsAgain: boolean): AdhocJobFacts {
  const { status } = facts;
  return runsAgain && status.after !== undefined
    ? { ...facts, status: { ...status, after: { ...status.after, runsAgain } } }
    : facts;
}

/** A failed job counts a Pod that is still being created as stopping, so that its children wait. */
function withComingTasks(plan: Plan, { coming, nowMs }: AdhocJobFacts): Plan {
  const { result, counts } = plan.status;
  if (result !== 'Failed' || counts === undefined || coming.length === 0) return plan;
  const status = isStoppingTasks(plan)
    ? plan.status
    : { ...plan.status, counts: { ...counts, killing: coming.length } };
  return { ...plan, status, wakeAtMs: Math.min(plan.wakeAtMs ?? Infinity, nowMs + CHECK_MS) };
}

function withRetention(
  plan: Plan,
  facts: AdhocJobFacts,
  { job, jobs }: { readonly job: AdhocJobObject; readonly jobs: Neighbours },
): Plan {
  const { nowMs } = facts;
  const followers = followedBy(job, jobs);
  const status = followers.length === 0 ? plan.status : { ...plan.status, followedBy: followers };
  // A skipped job may just have begun to wait again.
  const expiryMs = status.result === undefined ? undefined : expiryOf(facts);
  if (expiryMs === undefined) return { ...plan, status };
  return expiryMs > nowMs
    ? { ...plan, status, wakeAtMs: Math.min(plan.wakeAtMs ?? Infinity, expiryMs) }
    : { ...plan, status, wakeAtMs: nowMs + KEPT_CHECK_MS, isExpired: !isStillNeeded(job, jobs) };
}
