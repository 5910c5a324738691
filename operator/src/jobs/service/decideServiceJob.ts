import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { fits } from '../../../../common/model/resources.ts';
import { isSameRevision } from '../../../../common/model/templateHash.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import { mustLeaveFirst } from '../../tasks/discovery.ts';
import { successorAnnotations } from '../../tasks/successor.ts';
import { type CommonPlan, countStates, decideCommon } from '../shared/decideCommon.ts';
import { earliest } from '../shared/rules/earliest.ts';
import type { DemandSlot, KillOrder } from '../shared/types.ts';
import { isQueued, type WaitingInstances } from '../shared/whyWaiting.ts';
import { whyBlocked } from '../state/decideState.ts';
import { askedHashOf, fallsBackAtMs, isUnderWay, ownUpdate } from './currentUpdate.ts';
import { decideReadyCondition } from './decideReadyCondition.ts';
import { decideRolling, type RollingPlan } from './decideRolling.ts';
import { decideSteady } from './decideSteady.ts';
import { decideUnmoved } from './decideUnmoved.ts';
import { extraForDrain, extraForMoves } from './extraInstances.ts';
import { decideJobNumbers } from './jobNumbers.ts';
import { describePreempting, goesOnWithoutExtras, preemptingSuccessors } from './preemptFirst.ts';
import { overdueAtMs } from './progressDeadline.ts';
import { factsForRolling, withRefusal } from './refusedUpdate.ts';
import { LATE_PREEMPTION_MS, restoreTimes } from './restoreTimes.ts';
import { hasFailedBefore } from './rules/readiness.ts';
import { statusOf } from './serviceJobStatus.ts';
import { givenUp, nextGivenUpMs } from './slowStops.ts';
import type { JobNumbers, ServiceJobFacts, ServiceJobPlan } from './types.ts';
import { updateFailures } from './updateFailures.ts';
import { behindOf } from './updateInstances.ts';
import { configCause, updateProblem, whyHeld } from './updateMessages.ts';
import { withProbation } from './updateProbation.ts';
import { stepLimit } from './updateSteps.ts';

/** The next steps for one ServiceJob. */
export function decideServiceJob(facts: ServiceJobFacts): ServiceJobPlan {
  const unmoved = decideUnmoved(facts);
  if (unmoved.size === 0) return decidePlan(facts);
  const { templateHash } = facts;
  const tasks = facts.tasks.map((task) => (unmoved.has(task) ? { ...task, templateHash } : task));
  return { ...decidePlan({ ...facts, tasks }), relabels: [...unmoved], steady: undefined };
}

function decidePlan(facts: ServiceJobFacts): ServiceJobPlan {
  const desired = facts.spec.instances ?? 1;
  const restedAt = restedAtOf(facts, desired);
  const forDrain = extraForDrain(facts);
  const forRolling = factsForRolling(facts);
  const numbers = decideJobNumbers(forRolling, forDrain);
  const { instances } = numbers;
  const behind = behindOf(forRolling, numbers);
  const common = decideCommon(facts, {
    replicas: new Set(instances),
    restart: { kind: 'service', flaps: updateFailures(forRolling) },
    behind,
    restedAtMs: forgivenUntilMs(forRolling, restedAt),
  });
  const rolling = decideRolling(forRolling, {
    ...numbers,
    live: common.live,
    pending: common.slots.pending,
    behind,
  });
  const cause = rolling.status && configCause(facts, rolling.status);
  const restarts = restartsOf(facts, rolling, cause);
  const waiting: WaitingInstances = {
    slots: common.slots.pending,
    blocked: common.blocked ?? whyBlocked(facts.state, common.slots.pending),
  };
  const counts = countsOf(facts, common);
  const condition = decideReadyCondition(facts, {
    counts,
    live: common.live,
    waiting,
    waitsOnlyForSurge: areAllSurge(waiting, numbers),
    vacating: common.slots.vacating,
    updateHeld: whyHeld(
      rolling.held,
      rolling.status,
      describePreempting(facts, rolling.successors),
    ),
    update: updateProblem(facts, rolling.status),
    isWatched: desired > 0 && (isUnderWay(rolling.status) || isSuspect(facts, rolling)),
    cause,
    forDrain,
  });
  const overdueMs = overdueAtMs(facts, condition, rolling.status);
  const isOverdue = overdueMs !== undefined && overdueMs <= facts.nowMs;
  const status = statusOf(facts, {
    condition,
    isOverdue,
    counts,
    instances,
    restedAt,
    waiting,
    vacating: common.slots.vacating,
    replicas: common.live.length + (facts.part?.others.size ?? 0),
    update: withRefusal(facts, rolling.status),
    isProven: rolling.isProven,
  });
  const wakes = [common.wakeAtMs, rolling.nextWakeMs, isOverdue ? undefined : overdueMs];
  return {
    status,
    kills: [...common.kills, ...restarts].map((kill) => withServiceRemoval(facts, kill)),
    upcoming: rolling.upcoming,
    spared: common.spared,
    releases: common.releases,
    demand: startable(forRolling, withProbation(forRolling, withMoveExtras(facts, common.demand)), {
      numbers,
      rolling,
    }),
    successors: rolling.successors,
    preempting: preemptingSuccessors(facts, rolling),
    steady: decideSteady(facts, status, instances),
    condition,
    isQueued: isQueued(facts, waiting),
    wakeAtMs: earliest([...wakes, ...dueTimes(facts)]),
  };
}

function countsOf(facts: ServiceJobFacts, { live, slots }: CommonPlan) {
  const others = facts.part?.others.size ?? 0;
  const states = countStates(live, slots.vacating);
  const throttled = slots.pending.filter((slot) => slot.notBeforeMs !== undefined).length;
  const updatedHash = facts.refusal === undefined ? facts.templateHash : askedHashOf(facts);
  return {
    desired: facts.spec.instances ?? 1,
    ...states,
    running: states.running + others,
    pending: slots.pending.length - throttled,
    throttled,
    updated: live.filter((task) => task.templateHash === updatedHash).length + others,
  };
}

/** Returns the times at which the facts themselves call for another reconcile. */
function dueTimes(facts: ServiceJobFacts): readonly (number | undefined)[] {
  // A successor without a pending report has only just begun to wait, and its report wakes the job.
  const restoreAtMs = facts.pendingReport === undefined ? [] : [...restoreTimes(facts).values()];
  const formerAtMs = [
    fallsBackAtMs(facts) ?? 0,
    ...restoreAtMs.flatMap((ms) => [ms, ms + LATE_PREEMPTION_MS]),
  ];
  return [
    nextGivenUpMs(facts),
    ...formerAtMs.filter((ms) => ms > facts.nowMs),
    facts.budget?.retryAtMs,
    facts.config?.nextCheckMs,
  ];
}

/** The extra instance of a move must not preempt, even in the moment after its hold has ended. */
function withMoveExtras(
  facts: ServiceJobFacts,
  demand: readonly DemandSlot[],
): readonly DemandSlot[] {
  const extras = extraForMoves(facts);
  if (extras.length === 0) return demand;
  const neverPreempts = 'the extra instance of a move uses only free capacity';
  return demand.map((slot) =>
    extras.includes(slot.task.instance)
      ? { ...slot, task: { ...slot.task, group: { ...slot.task.group, neverPreempts } } }
      : slot,
  );
}

const areAllSurge = ({ slots }: WaitingInstances, { own, surge }: JobNumbers): boolean =>
  slots.length <= surge && slots.every(({ instance }) => !own.has(instance));

/** True if the job's first template has failed before, and has not passed a watch since. */
const isSuspect = ({ status, tasks }: ServiceJobFacts, { isProven }: RollingPlan): boolean =>
  !isProven &&
  status.revisions?.some(({ good }) => good) !== true &&
  tasks.some((task) => !task.terminal && hasFailedBefore(task));

function restartsOf(
  { group, templateHash }: ServiceJobFacts,
  { restart, successors: { agents } }: RollingPlan,
  why = 'its template changed',
): readonly KillOrder[] {
  return restart.map((task) => ({
    task,
    intent: 'restart',
    why: isSameRevision(task.templateHash, templateHash)
      ? 'the job was restarted or its config changed'
      : why,
    annotations: successorAnnotations({
      ...group,
      agent: agents.get(task) ?? task.agent,
      // A broken instance is stopped without a check, so a larger successor keeps only the old room.
      needsVictims: !agents.has(task) && !fits(group.resources, task.resources),
    }),
  }));
}

/** Removes an instance from its Services before it is stopped, so that clients notice in time. */
const withServiceRemoval = (facts: ServiceJobFacts, kill: KillOrder): KillOrder =>
  facts.spec.discovery?.enabled === true && !facts.stopping && mustLeaveFirst(kill.task.pod)
    ? { ...kill, leavesFirst: true }
    : kill;

/**
 * Holds back the instances whose template must be recorded first. If the update has just failed,
 * these are all instances that would still get the failed template. Also holds back extra instances
 * while they could take the room of the job's own instances, or would exceed a step.
 */
function startable(
  facts: ServiceJobFacts,
  demand: readonly DemandSlot[],
  { numbers, rolling }: { readonly numbers: JobNumbers; readonly rolling: RollingPlan },
): readonly DemandSlot[] {
  const { status: update } = rolling;
  const beginsRollback =
    update?.state === 'ROLLING_BACK' &&
    update.backTo !== facts.templateHash &&
    ownUpdate(facts)?.state !== 'ROLLING_BACK';
  const recorded = demand.filter(
    ({ task, former }) =>
      !rolling.catchUp.has(task.instance) && !(beginsRollback && former === undefined),
  );
  if (update === undefined || !isUnderWay(update) || givenUp(facts).size > 0) return recorded;
  const { own } = numbers;
  const ownDemand = recorded.filter(({ task }) => own.has(task.instance));
  // An extra instance that left the queue would forget the refusal on which these restarts rest.
  const unstopped = new Set(
    facts.defersRestarts ? rolling.restart.map((task) => task.instance) : [],
  );
  const mustWait =
    goesOnWithoutExtras(facts, own, rolling.successors) ||
    ownDemand.some(({ notBeforeMs }) => notBeforeMs === undefined) ||
    [...decodeIndexRanges(update.replaced ?? '')].some(
      (instance) => own.has(instance) && !unstopped.has(instance),
    ) ||
    update.updatedInstances >= (stepLimit(facts) ?? Number.POSITIVE_INFINITY);
  return mustWait ? ownDemand : recorded;
}

/** Scaling a job to 0 and back resets its back-off. */
function restedAtOf({ status, nowMs }: ServiceJobFacts, desired: number): string | undefined {
  const isNew = desired === 0 && status.counts?.desired !== 0;
  return isNew ? isoTime(nowMs) : status.restedAt;
}

/** A new attempt at a template does not inherit the back-off of the attempt before. */
function forgivenUntilMs(facts: ServiceJobFacts, restedAt: string | undefined): number | undefined {
  const times = [restedAt, ownUpdate(facts)?.earlierTasksUntil].filter(
    (time) => time !== undefined,
  );
  return times.length === 0 ? undefined : Math.max(...times.map(parseTime));
}
