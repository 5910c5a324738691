import { isPassedOver } from '../../../../common/model/dependencies/linkedJob.ts';
import { desiredInstances } from '../../../../common/model/desiredInstances.ts';
import { isProgressCondition } from '../../../../common/model/progress.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { withMainCondition } from '../../runtime/rules/progressConditions.ts';
import type { JobFacts, JobPlan, JobStatus as Status } from '../shared/types.ts';
import { SKIP_CAUSE } from './rules/attempts.ts';
import { isGated } from './rules/cycle.ts';
import { decideGate, type Gate, WAITING } from './rules/gate.ts';
import type { Neighbours } from './rules/neighbours.ts';

type Facts = JobFacts<JobObject['spec'], Status>;

/**
 * Returns the plan of a job that its parents hold back, and else the plan from `decide`.
 * Guarantees: a job has no demand until `status.after.state` Met is stored, so it holds and
 * preempts nothing, and a later change of a parent cannot stop it.
 */
export function decideGatedPlan(
  facts: Facts,
  { job, jobs }: { readonly job: JobObject; readonly jobs: Neighbours },
  decide: () => JobPlan<Status>,
): JobPlan<Status> {
  const hasParents =
    (job.spec.after ?? []).length > 0 ||
    facts.status.after !== undefined ||
    job.metadata.annotations?.[SKIP_CAUSE] !== undefined;
  if (!hasParents || facts.stopping) return decide();
  if (!isGated(job))
    return isPassedOver(job) ? withParents(decide(), decideGate(job, jobs)) : decide();
  if (!hasStarted(facts)) return heldPlan(facts, decideGate(job, jobs));
  const plan = decide();
  return {
    ...plan,
    status: { ...plan.status, after: { state: 'Met', since: isoTime(facts.nowMs), parents: [] } },
  };
}

/** Renews the record of the parents, which a clean-up after this job reads. */
function withParents(plan: JobPlan<Status>, { after: { parents } }: Gate): JobPlan<Status> {
  const { after } = plan.status;
  return { ...plan, status: { ...plan.status, ...(after && { after: { ...after, parents } }) } };
}

/** True for a job that ran before it got its `spec.after`, or that has adopted tasks. */
export const hasStarted = ({ tasks, coming, status }: Facts): boolean =>
  tasks.length + coming.length > 0 ||
  status.placedAt !== undefined ||
  status.revisions?.some(({ worked }) => worked) === true;

function heldPlan(facts: Facts, gate: Gate): JobPlan<Status> {
  const { after, wakeAtMs } = gate;
  const {
    cause: _cause,
    pending: _pending,
    result: _result,
    finishedAt: _finishedAt,
    conditions = [],
    ...kept
  } = facts.status;
  const status: Status = {
    ...kept,
    after,
    // `pending` is left out: these instances do not wait for room.
    counts: { desired: desiredInstances(facts), running: 0 },
    // The progress deadline of a ServiceJob begins when the wait ends.
    conditions: conditions.filter(
      (stored) => after.state !== 'Met' || !isProgressCondition(stored),
    ),
    ...(after.state === 'Skipped' ? { result: 'Failed', finishedAt: after.since } : {}),
    ...(facts.kind === 'ServiceJob'
      ? { replicas: 0, selector: `mezzo.dev/job-uid=${facts.uid}` }
      : {}),
  };
  return { ...statusOnlyPlan(facts, status, conditionOf(facts, gate)), wakeAtMs };
}

function conditionOf({ kind, fault }: Facts, { after, reason, message }: Gate): ConditionValue {
  // A fault of the job itself is reported now, so that it can be corrected during the wait.
  const cause =
    fault !== undefined && reason === WAITING
      ? { reason: fault.reason, message: `${fault.message}; the job also ${message}` }
      : { reason, message };
  if (kind === 'ServiceJob') return { type: 'Ready', status: 'False', ...cause };
  return { type: 'Succeeded', status: after.state === 'Skipped' ? 'False' : 'Unknown', ...cause };
}

/** Returns a plan that writes a status with this main condition, and touches no task. */
export const statusOnlyPlan = (
  { kind, generation, nowMs }: Facts,
  status: Status,
  condition: ConditionValue,
): JobPlan<Status> => ({
  status: {
    ...status,
    observedGeneration: generation,
    conditions: withMainCondition(status.conditions, condition, {
      kind,
      generation,
      nowIso: isoTime(nowMs),
    }),
  },
  condition,
  demand: [],
  kills: [],
  releases: [],
  isQueued: false,
  wakeAtMs: undefined,
});
