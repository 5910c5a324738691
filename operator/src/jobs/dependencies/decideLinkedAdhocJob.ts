import { requestedRepair } from '../../../../common/model/dependencies/repair.ts';
import type { AdhocJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { type AdhocJobFacts, decideAdhocJob, expiryOf } from '../adhoc/decideAdhocJob.ts';
import type { JobPlan } from '../shared/types.ts';
import { decideGatedPlan } from './decideGatedPlan.ts';
import { decideRepair } from './decideRepair.ts';
import type { Neighbours } from './rules/neighbours.ts';
import { followedBy, isStillNeeded } from './rules/retention.ts';

/** Interval at which an expired job checks whether other jobs still need it. */
const KEPT_CHECK_MS = 5_000;

/** Decides the next steps for an AdhocJob, with regard to its parents and children. */
export function decideLinkedAdhocJob(
  facts: AdhocJobFacts,
  job: AdhocJobObject,
  jobs: Neighbours,
): JobPlan<AdhocJobFacts['status']> {
  const { nowMs } = facts;
  const repair = facts.stopping ? undefined : requestedRepair(job);
  if (repair !== undefined) return decideRepair(facts, repair);
  const plan = decideGatedPlan(facts, { job, jobs }, () => decideAdhocJob(facts));
  const followers = followedBy(job, jobs);
  const status = followers.length === 0 ? plan.status : { ...plan.status, followedBy: followers };
  // A skipped job may just have begun to wait again.
  const expiryMs = status.result === undefined ? undefined : expiryOf(facts);
  if (expiryMs === undefined) return { ...plan, status };
  return expiryMs > nowMs
    ? { ...plan, status, wakeAtMs: Math.min(plan.wakeAtMs ?? Infinity, expiryMs) }
    : { ...plan, status, wakeAtMs: nowMs + KEPT_CHECK_MS, isExpired: !isStillNeeded(job, jobs) };
}
