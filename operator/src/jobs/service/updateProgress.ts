import { describeWait } from '../../../../common/explain/waits/describeWait.ts';
import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { PendingSlot } from '../../../../common/model/job.ts';
import { fits } from '../../../../common/model/resources.ts';
import { parseTime } from '../../../../common/model/timestamps.ts';
import { strictNumbersField } from '../../../../common/schema/instanceClaims.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import type { Replaceable, ReplaceableInput } from '../../placement/decideReplaceable.ts';
import { isOpen, isReplacedBy } from '../../scheduler/records/preemptionRecords.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { spareWithState, WAITS_FOR_OTHERS } from '../state/replaceableWithState.ts';
import { hasWorked, isReturning, isRollback, ownUpdate, watchMsOf } from './currentUpdate.ts';
import { mayStopFirst } from './extraInstances.ts';
import { toleratedFailures } from './judgeUpdate.ts';
import { type Absences, decideJobUpdate, type UpdateDecision } from './rules/jobUpdate.ts';
import {
  type JobNumbers,
  NO_SUCCESSORS,
  type ServiceJobFacts,
  type SuccessorRoom,
} from './types.ts';
import { isWorking } from './updateAttempts.ts';
import { instancesOnProbation, probationOf } from './updateProbation.ts';
import { isAtStepEnd, stepLimit } from './updateSteps.ts';

export interface JobInstances extends JobNumbers {
  readonly live: readonly TaskView[];
  /** Instances without a Pod. */
  readonly pending: readonly PendingSlot[];
  /** Pending instances that restart with their old template (`behindOf`). */
  readonly behind: ReadonlySet<number>;
}

export interface UpdateProgress {
  readonly decision: UpdateDecision;
  /** Reason why instances that are next in line are not being replaced. */
  readonly held: string | undefined;
  readonly successors: SuccessorRoom;
  /** True if the update can go on only in the room of its extra instances. */
  readonly endsSurge: boolean;
  /** Set if the update needs to keep an extra instance or a substitute: the job's new own numbers. */
  readonly renumbered: readonly number[] | undefined;
}

/** Decides which instances to replace next, and why no more can be replaced. */
export function updateProgressOf(facts: ServiceJobFacts, job: JobInstances): UpdateProgress {
  const { instances, live, pending, behind } = job;
  const liveOf = new Map(live.map((task) => [task.instance, task]));
  const liveAmong = (numbers: readonly number[]): readonly TaskView[] =>
    numbers.flatMap((instance) => liveOf.get(instance) ?? []);
  const hasFailed = ownUpdate(facts)?.state === 'FAILED';
  const working = liveAmong(instances).filter(isWorking);
  const tolerated = toleratedFailures(facts);
  const lost = instances.filter(
    (instance) => tolerated.has(instance) && !liveAmong([instance]).some(isWorking),
  );
  const disruptionsAllowed = working.length - neededOf(facts, job, lost.length);
  let held: string | undefined;
  let successors = NO_SUCCESSORS;
  let withExtras: readonly number[] | undefined;
  let isStuck = false;
  const decision = decideJobUpdate({
    wanted: instances,
    instances: live.map((task) => instanceOf(facts, task)),
    targetHash: facts.templateHash,
    batchSize: facts.spec.update?.batchSize ?? 1,
    waitForBatch: facts.spec.update?.waitForBatch,
    disruptionsAllowed,
    // After a failure each instance keeps its template, unless the job rolls back.
    limit: hasFailed && !isReturning(facts) ? 0 : limitOf(facts, job),
    watchMs: isAtStepEnd(facts) ? 0 : watchMsOf(facts),
    isShortOfRoom:
      hasWaitedLong(facts, pending) && (facts.pendingReport ?? facts.rejection) !== undefined,
    isSuccessorOverdue: (instance) => facts.queuedForMs(instance) >= LONG_WAIT_MS,
    before: withoutCovered(facts, job, absencesBefore(facts, live)),
    throttled: new Set(
      pending.filter((slot) => slot.notBeforeMs !== undefined).map((slot) => slot.instance),
    ),
    behind,
    isTargetBlocked: facts.isTargetBlocked,
    preemptingForLess: preemptingForLess(facts),
    probation: probationOf(facts),
    tolerated,
    mayRecover: (instance) =>
      !isRollback(facts) && hasWorked(facts, liveOf.get(instance)?.templateHash ?? ''),
    replaceable: ({ inTurn, count, stopped, areBroken = false }) => {
      if (hasFailed || (!areBroken && hasSubstitutes(facts, job))) return [];
      const spare = areBroken ? count : spareWithState(facts.spec, working.length);
      held = spare > 0 ? undefined : WAITS_FOR_OTHERS;
      if (spare <= 0) return [];
      const leaving = liveAmong(stopped);
      const owed = stopped.length - leaving.length;
      const candidates = withSuccessors(facts, pending, liveAmong(inTurn));
      const wish = { candidates, count: Math.min(count, spare), leaving, owed };
      const found = withoutStarting(facts, working, facts.replaceable(wish));
      isStuck = !goesOn(found) && isSettled(facts, job);
      const endsSurge = isStuck && needsRoomOfExtras(facts, job, wish);
      withExtras = endsSurge ? numbersWithExtras(facts, job, candidates) : undefined;
      const isInVain = wouldPreemptInVain(facts, job, working, found);
      isStuck ||= isInVain;
      if (isInVain) return [];
      successors = withFound(successors, found);
      held = whyNoRoom(facts, job, found);
      return found.tasks.map((task) => task.instance);
    },
    nowMs: facts.nowMs,
  });
  const isBound =
    !hasFailed &&
    successors.preempting.length === 0 &&
    disruptionsAllowed <= 0 &&
    decision.kind === 'Rolling' &&
    [...decision.waitingFor, ...decision.restart, ...decision.catchUp].length === 0;
  return {
    decision,
    successors,
    endsSurge: withExtras !== undefined,
    renumbered:
      withExtras ??
      (isStuck ? completeNumbers(facts, job, working) : numbersWithSubstitute(job, successors)),
    held: held ?? (isBound ? whyBound(facts, working.length, job.surge) : undefined),
  };
}

const preemptingForLess = ({ status, group }: ServiceJobFacts): ReadonlySet<number> =>
  new Set(
    status.preemptions
      ?.filter(
        (record) => isOpen(record) && !fits(group.resources, parseResources(record.resources)),
      )
      .map(({ instance }) => instance),
  );

const instanceOf = (facts: ServiceJobFacts, task: TaskView) => ({
  instance: task.instance,
  state: task.state.state,
  templateHash: task.templateHash,
  ready: task.readySinceMs !== undefined,
  isRestored: isRestored(facts, task),
  ...facts.readinessOf(task),
});

/**
 * True while old instances stay after a scale-down, until the own ones have passed their watch.
 * They are no spare availability, for which the update could stop further instances.
 */
function hasSubstitutes(facts: ServiceJobFacts, { own, live, pending }: JobInstances): boolean {
  const old = live.filter((task) => isWorking(task) && task.templateHash !== facts.templateHash);
  const isSubstitute = (task: TaskView): boolean =>
    !own.has(task.instance) && hasWorked(facts, task.templateHash);
  if (!old.some(isSubstitute) || hasWaitedLong(facts, pending)) return false;
  // An instance that was chosen, but not yet stopped, must not wait for itself.
  const unstopped = new Set(old.map(({ instance }) => instance));
  return instancesOnProbation(facts).some(
    (instance) => own.has(instance) && !unstopped.has(instance),
  );
}

/**
 * Leaves out the tasks on agents that a job with `perAgent` gives up, while other instances are
 * about to start. Those take the free agents on which the successors would seem to fit.
 */
function withSuccessors(
  facts: ServiceJobFacts,
  pending: readonly PendingSlot[],
  tasks: readonly TaskView[],
): readonly TaskView[] {
  const { perAgent } = facts;
  if (perAgent === undefined || pending.length === 0 || hasWaitedLong(facts, pending)) return tasks;
  return tasks.filter(({ agent }) => perAgent.targetAgents.has(agent));
}

/**
 * An extra instance can use the room or the quota that larger instances need. The update goes on without
 * one once it has started nothing for `LONG_WAIT_MS`, if that lets it replace an instance.
 */
function needsRoomOfExtras(
  facts: ServiceJobFacts,
  { live, own, surge }: JobInstances,
  wish: ReplaceableInput<TaskView>,
): boolean {
  const dropped = live.filter(({ instance }) => !own.has(instance));
  if (surge === 0 || dropped.length === 0 || !mayStopFirst(facts)) return false;
  return goesOn(facts.replaceable({ ...wish, dropped }));
}

/**
 * Each working extra instance takes the place of one of the `next` old instances. To stop it for that
 * instance's successor would keep the numbers, but other work could plan with its room in between.
 */
function numbersWithExtras(
  { templateHash }: ServiceJobFacts,
  { own, live }: JobInstances,
  next: readonly TaskView[],
): readonly number[] {
  const extras = live.filter(
    (task) => !own.has(task.instance) && task.templateHash === templateHash && isWorking(task),
  );
  const old = next.map(({ instance }) => instance).filter((instance) => own.has(instance));
  return Array.from(own, (instance) => extras[old.indexOf(instance)]?.instance ?? instance);
}

/**
 * No task is evicted for a successor that an extra instance can stand for, even if that is still
 * being watched. A preemption that has begun goes on, because its victims may be lost already.
 */
const wouldPreemptInVain = (
  { status, templateHash }: ServiceJobFacts,
  { own }: JobInstances,
  working: readonly TaskView[],
  { tasks, preempting }: Replaceable<TaskView>,
): boolean =>
  tasks.length === 0 &&
  preempting !== undefined &&
  !status.preemptions?.some(isOpen) &&
  working.filter((task) => task.templateHash === templateHash).length >= own.size;

/**
 * Below `sla.minAvailable`, an old instance may not be stopped once it is ready. So nothing is
 * evicted for its successor until it has had time to start.
 */
function withoutStarting(
  { spec, status, nowMs }: ServiceJobFacts,
  working: readonly TaskView[],
  found: Replaceable<TaskView>,
): Replaceable<TaskView> {
  const isShort = working.length < (spec.sla?.minAvailable ?? 0);
  if (!isShort || !found.preempting || status.preemptions?.some(isOpen)) return found;
  const preempting = found.preempting.filter((old) => nowMs - old.createdAtMs >= LONG_WAIT_MS);
  return preempting.length > 0
    ? { ...found, preempting }
    : { tasks: [], held: 'nothing is preempted for an instance that is still starting' };
}

/** Only own numbers get a successor. So a substitute that preempts takes the place of a missing instance. */
function numbersWithSubstitute({ own, pending }: JobInstances, { preempting }: SuccessorRoom) {
  const substitute = preempting.find(({ instance }) => !own.has(instance));
  const missing = substitute && pending.find(({ instance }) => own.has(instance));
  return (
    missing && [...own].map((each) => (each === missing.instance ? substitute.instance : each))
  );
}

const isSettled = ({ nowMs }: ServiceJobFacts, { live }: JobInstances): boolean =>
  live.every((task) => !task.deleting && nowMs - task.createdAtMs >= LONG_WAIT_MS);

/** Returns as many updated instances as the job wants, if so many have passed their watch. */
function completeNumbers(
  facts: ServiceJobFacts,
  { own }: JobInstances,
  working: readonly TaskView[],
) {
  const hasArrived = (task: TaskView): boolean => {
    const { hasPassed, sinceMs } = facts.readinessOf(task);
    return hasPassed || facts.nowMs - sinceMs >= watchMsOf(facts);
  };
  const arrived = working
    .filter((task) => task.templateHash === facts.templateHash && hasArrived(task))
    .map(({ instance }) => instance)
    .sort((left, right) => Number(own.has(right)) - Number(own.has(left)));
  return arrived.length < own.size ? undefined : arrived.slice(0, own.size);
}

const goesOn = ({ tasks, preempting, held }: Replaceable<TaskView>): boolean =>
  tasks.length > 0 || (preempting !== undefined && held === undefined);

function whyNoRoom(facts: ServiceJobFacts, job: JobInstances, found: Replaceable<TaskView>) {
  const why = found.held ?? (found.preempting && facts.rejection?.message);
  return (
    why &&
    `no more instances are stopped, since their replacements would find no capacity: ${why}${extrasRemark(facts, job)}`
  );
}

function extrasRemark(facts: ServiceJobFacts, { live, own, surge }: JobInstances): string {
  if (surge === 0 || live.every(({ instance }) => own.has(instance))) return '';
  return mayStopFirst(facts)
    ? `; the extra instances of this update count too, and replace old instances after ${LONG_WAIT_MS / 1000} s if their capacity is needed`
    : '; the extra instances of this update count too, and can stop only if you lower spec.sla.minAvailable';
}

const withFound = (earlier: SuccessorRoom, found: Replaceable<TaskView>): SuccessorRoom => ({
  agents: new Map([...earlier.agents, ...(found.agents ?? [])]),
  preempting: [...earlier.preempting, ...(found.preempting ?? [])],
  unplaced: found.unplaced ?? earlier.unplaced,
});

/** True if the task was started with the former template after the update had begun. */
function isRestored(facts: ServiceJobFacts, { templateHash, createdAtMs }: TaskView): boolean {
  const startedAt = templateHash === facts.former?.hash ? ownUpdate(facts)?.startedAt : undefined;
  return startedAt !== undefined && createdAtMs > parseTime(startedAt);
}

/**
 * An extra instance does not count against the limit of a step if it finds no room, or if it is
 * held back for an own instance that cannot start with the former template (see `startable`).
 */
function limitOf(
  facts: ServiceJobFacts,
  { own, pending, behind }: JobInstances,
): number | undefined {
  const limit = stepLimit(facts);
  const isFormerStuck =
    !hasWorked(facts, facts.former?.hash ?? '') ||
    facts.nowMs - facts.pendingSinceMs >= LONG_WAIT_MS;
  const holdsExtrasBack = ({ instance, notBeforeMs }: PendingSlot): boolean =>
    isFormerStuck && own.has(instance) && behind.has(instance) && notBeforeMs === undefined;
  if (limit === undefined || !(hasWaitedLong(facts, pending) || pending.some(holdsExtrasBack)))
    return limit;
  return (
    limit +
    pending.filter((slot) => !own.has(slot.instance) && slot.notBeforeMs === undefined).length
  );
}

const preempts = ({ status }: ServiceJobFacts, { instance }: PendingSlot): boolean =>
  status.preemptions?.some((record) => record.instance === instance && isOpen(record)) === true;

/** True if room is held for the successor of a live task. A pending report counts it as free. */
const holdsForSuccessor = ({ status, tasks }: ServiceJobFacts): boolean =>
  status.preemptions?.some(
    (record) => isOpen(record) && tasks.some((task) => isReplacedBy(task, record)),
  ) === true;

/** True if an instance has long been waiting for room, and not for its back-off, turn or victims. */
const hasWaitedLong = (facts: ServiceJobFacts, pending: readonly PendingSlot[]): boolean =>
  pending.some((slot) => slot.notBeforeMs === undefined && !preempts(facts, slot)) &&
  (facts.pendingReport?.fits !== true ||
    facts.rejection !== undefined ||
    holdsForSuccessor(facts)) &&
  facts.nowMs - facts.pendingSinceMs >= LONG_WAIT_MS;

/**
 * Returns how many instances must stay ready. While capacity may still be found elsewhere, all
 * instances must stay ready if extra instances start first; otherwise one batch may be unready.
 * `lost` is the number of tolerated failed instances.
 */
function neededOf(facts: ServiceJobFacts, job: JobInstances, lost: number): number {
  const { sla, instances = 1, update } = facts.spec;
  const least = sla?.minAvailable ?? 0;
  if (hasWaitedLong(facts, job.pending)) return least;
  const isNewFirst = job.surge > 0 || job.instances.length > instances;
  const staying = isNewFirst ? instances : instances - (update?.batchSize ?? 1);
  return Math.max(staying - lost, least);
}

const whyPending = (facts: ServiceJobFacts): string | undefined =>
  facts.rejection?.message ?? (facts.pendingReport && describeWait(facts.pendingReport.causes));

function noRoom(facts: ServiceJobFacts): string {
  const why = whyPending(facts);
  return `found no capacity; lower minAvailable, or free capacity${why === undefined ? '' : `: ${why}`}`;
}

/** Explains why no more than `spec.sla.minAvailable` instances are ready, and how to fix it. */
function whyNoMore(facts: ServiceJobFacts, least: number, surge: number): string {
  const { spec, exclusiveClaim } = facts;
  const { instances = 1, strictNumbers, update } = spec;
  if (least < instances && surge === 0) return `the other instances have ${noRoom(facts)}`;
  if (exclusiveClaim !== undefined)
    return `an extra instance could not mount PersistentVolumeClaim ${exclusiveClaim}; lower minAvailable`;
  if (facts.perAgent !== undefined)
    return 'spec.perAgent allows no extra instance; lower minAvailable';
  if (strictNumbers === true)
    return strictNumbersField(spec) === 'spec.strictNumbers'
      ? 'spec.strictNumbers allows no extra instance; lower minAvailable, or remove strictNumbers'
      : `${strictNumbersField(spec)} allows no extra instance; lower minAvailable`;
  const { maxSurge = 1 } = update ?? {};
  const needed = least - instances + 1;
  return needed > maxSurge
    ? `spec.update.maxSurge ${maxSurge} allows too few extra instances; set it to ${needed}, or lower minAvailable`
    : `an extra instance has ${noRoom(facts)}`;
}

/** Why no working instance may be stopped although the update makes no progress. */
function whyBound(facts: ServiceJobFacts, working: number, surge: number): string | undefined {
  const { sla } = facts.spec;
  if (sla !== undefined && working <= sla.minAvailable)
    return `spec.sla.minAvailable ${sla.minAvailable} allows no working instance to be stopped, and ${whyNoMore(facts, sla.minAvailable, surge)}`;
  const why = whyPending(facts);
  return surge === 0 || why === undefined
    ? undefined
    : `no old instance is stopped before an extra instance has started, or has waited ${LONG_WAIT_MS / 1000} s for capacity: ${why}`;
}

/**
 * How long to wait for capacity. After this time, an update stops waiting for an extra instance,
 * and a new update treats a replaced instance as an ordinary pending instance.
 */
const LONG_WAIT_MS = 30_000;

/**
 * A successor that has long found no room leaves the batch if an extra instance serves in its place.
 * The update then goes on as if it had no room for that extra instance.
 */
function withoutCovered(facts: ServiceJobFacts, job: JobInstances, before: Absences): Absences {
  const { own, live, pending, behind, surge } = job;
  const isPreempting = facts.status.preemptions?.some(isOpen) === true;
  if (isPreempting || !mayStopFirst(facts) || !hasWaitedLong(facts, pending)) return before;
  const extras = live.filter((task) => !own.has(task.instance) && isWorking(task));
  const covered = [...before.replaced]
    .filter((instance) => !behind.has(instance) && facts.queuedForMs(instance) >= LONG_WAIT_MS)
    .slice(0, Math.max(Math.min(surge, extras.length) - before.waiting.size, 0));
  const replaced = [...before.replaced].filter((instance) => !covered.includes(instance));
  return { ...before, replaced: new Set(replaced) };
}

/**
 * Returns the missing instances that the last reconcile recorded, for this update or the update it
 * supersedes.
 */
function absencesBefore(facts: ServiceJobFacts, live: readonly TaskView[]): Absences {
  const former = facts.status.update;
  const replaced = decodeIndexRanges(former?.replaced ?? '');
  if (ownUpdate(facts) !== undefined)
    return { replaced, waiting: decodeIndexRanges(former?.waiting ?? '') };
  const isLongAgo = facts.nowMs - facts.pendingSinceMs >= LONG_WAIT_MS;
  const withPod = live.map((task) => task.instance).filter((instance) => replaced.has(instance));
  return { replaced: isLongAgo ? new Set(withPod) : replaced, waiting: new Set() };
}
