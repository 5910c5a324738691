import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { planOf } from '../../../../common/model/processes/plan.ts';
import { decideMustWork } from '../../../../common/model/processes/probation.ts';
import { parseTime } from '../../../../common/model/timestamps.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { newestTasks } from '../shared/decideSlotPlan.ts';
import type { DemandSlot } from '../shared/types.ts';
import {
  hasWorked,
  isIdleGang,
  isRollback,
  isStopped,
  ownUpdate,
  watchMsOf,
} from './currentUpdate.ts';
import type { Probation } from './rules/jobUpdate.ts';
import { hasLostAgent } from './rules/lostAgents.ts';
import { hasExited, hasFailedBefore } from './rules/readiness.ts';
import type { ServiceJobFacts } from './types.ts';
import { deadlineMsOf, startedBy } from './updateAttempts.ts';
import { agentsStatus } from './updateStatus.ts';

/** Returns the probation of the target template; undefined unless the former one is the safer one. */
export function probationOf(facts: ServiceJobFacts): Probation | undefined {
  const { former, templateHash, tasks, isAgentDown } = facts;
  if (former === undefined || isRollback(facts) || !hasWorked(facts, former.hash)) return undefined;
  // The members of a gang start together: `restoresGang` chooses their template.
  if (hasWorked(facts, templateHash) || isIdleGang(facts)) return undefined;
  const { lostAgents = [], acceptedAgents = 0 } = agentsStatus(facts, ownUpdate(facts));
  const startedMs = timeOf(ownUpdate(facts)?.startedAt) ?? Infinity;
  const newest = lazy(() => newestTasks(tasks));
  const byInstance = (holds: (task: TaskView) => boolean) => (instance: number) => {
    const task = newest().get(instance);
    return task !== undefined && holds(task);
  };
  return {
    isSuspect: lostAgents.length > acceptedAgents,
    wasPreempted: (facts.status.preempted ?? []).some(({ at }) => parseTime(at) >= startedMs),
    hasLostAgent: byInstance((task) => hasLostAgent(task, isAgentDown)),
    hasCrashed: byInstance((task) => hasExited(task) || hasFailedBefore(task)),
  };
}

/**
 * Returns the instances on whose outcome a running update waits, the earliest first. Scaling keeps
 * them. Otherwise the update would stop other instances in their place, with a new deadline.
 */
export function instancesOnProbation(facts: ServiceJobFacts): readonly number[] {
  const update = ownUpdate(facts);
  if (update?.state !== 'ROLLING_FORWARD' || isStopped(facts)) return [];
  const failed = decodeIndexRanges(update.failed ?? '');
  const wanted = decodeIndexRanges(facts.status.numbers ?? '');
  const earliest = decodeIndexRanges(update.unproven?.instances ?? '');
  const started = startedBy(facts, update, newestTasks(facts.tasks).values())
    .filter((task) => !facts.readinessOf(task).hasPassed)
    .map(({ instance }) => instance);
  return [...new Set([...started, ...decodeIndexRanges(update.replaced ?? '')])]
    .filter((instance) => wanted.has(instance) && !failed.has(instance))
    .toSorted(
      (left, right) => Number(earliest.has(right)) - Number(earliest.has(left)) || left - right,
    );
}

/** Tells the runners of an update's new tasks which processes must work. */
export function withProbation(
  facts: ServiceJobFacts,
  demand: readonly DemandSlot[],
): readonly DemandSlot[] {
  const { formerProcesses, refusal, spec } = facts;
  if (formerProcesses === undefined || refusal !== undefined || isRollback(facts)) return demand;
  const probation = {
    processes: decideMustWork(planOf(spec.template ?? {}), formerProcesses),
    watchMs: watchMsOf(facts),
    deadlineMs: deadlineMsOf(facts),
  };
  return demand.map((slot) => (slot.former ? slot : { ...slot, probation }));
}
