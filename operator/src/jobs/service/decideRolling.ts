import { explainUpdate } from '../../../../common/explain/updates.ts';
import { encodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { earliest } from '../shared/rules/earliest.ts';
import { isReturning, ownUpdate } from './currentUpdate.ts';
import { heldUpdate, missedPulse, pulseDueMs } from './heldUpdate.ts';
import { failedUpdate, judgeUpdate } from './judgeUpdate.ts';
import type { UpdateDecision } from './rules/jobUpdate.ts';
import { judgeStall, roomStall } from './stalledUpdate.ts';
import {
  NO_SUCCESSORS,
  type ServiceJobFacts,
  type Stall,
  type SuccessorRoom,
  type UpdateStatus,
} from './types.ts';
import { withEvents } from './updateEvents.ts';
import { withRetrying } from './updateFailures.ts';
import { type JobInstances, type UpdateProgress, updateProgressOf } from './updateProgress.ts';
import { absencesStatus, begun, ended, finished, superseded } from './updateStatus.ts';
import { type StepEnd, stepEnd } from './updateSteps.ts';

export interface RollingPlan {
  readonly restart: readonly TaskView[];
  /** Set if the job's own numbers change. */
  readonly own?: ReadonlySet<number>;
  readonly upcoming?: readonly number[];
  /** A successor without an entry in `successors.agents` takes its old task's agent. */
  readonly successors: SuccessorRoom;
  readonly status: UpdateStatus | undefined;
  readonly nextWakeMs: number | undefined;
  /** The reason why the instances that are next to be replaced are not being stopped. */
  readonly held?: string;
  /**
   * Instances that have no task and are switching to the target template. They start only after the
   * switch is recorded in the status.
   */
  readonly catchUp: ReadonlySet<number>;
  /** True if every instance runs the target template and has been ready for long enough. */
  readonly isProven: boolean;
}

/** How often to check for free capacity, which may appear anywhere in the cluster. */
const ROOM_CHECK_MS = 10_000;
const NONE: ReadonlySet<number> = new Set();

/**
 * Replaces the live instances after a change of the template, and rolls back when that fails. `status.update` shows the
 * progress.
 *
 *     ROLLING_FORWARD ── all ready and watched ──────────► ROLLED_FORWARD
 *       │ ▲  paused, at the end of a step, no pulse, or agents die
 *       │ └──────────────────────────────────────────────► ROLL_FORWARD_PAUSED
 *       │  over its budget of failures, refused by a webhook, or stalled for too long
 *       ├── a good template is known ──► ROLLING_BACK ───► ROLLED_BACK
 *       │                                   │ that fails too
 *       ├── none, or not asked for ─────► FAILED: each instance keeps the template it has
 *       └── aborted ────────────────────► ABORTED: each instance keeps the template it has
 */
export function decideRolling(facts: ServiceJobFacts, job: JobInstances): RollingPlan {
  const plan = roll(facts, job);
  const next = withEvents(facts, facts.status.update, superseded(facts, plan.status));
  const status = next && withRetrying(facts, next);
  if (status === undefined || status.finishedAt !== undefined) return { ...plan, status };
  return { ...plan, status: { ...status, numbers: encodeIndexRanges(plan.own ?? job.own) } };
}

const idle = (status: UpdateStatus | undefined, more: Partial<RollingPlan> = {}): RollingPlan => ({
  restart: [],
  successors: NO_SUCCESSORS,
  status,
  nextWakeMs: undefined,
  catchUp: NONE,
  isProven: false,
  ...more,
});

function roll(facts: ServiceJobFacts, job: JobInstances): RollingPlan {
  const { live, instances, behind } = job;
  const former = facts.status.update;
  if (facts.stopping || (facts.fault ?? facts.refusal) !== undefined) return idle(former);
  const own = ownUpdate(facts);
  const wanted = new Set(instances);
  const outdated = live.some(
    (task) => wanted.has(task.instance) && task.templateHash !== facts.templateHash,
  );
  const isUnderWay = own !== undefined && own.finishedAt === undefined;
  // The job had a different template before, even if no remaining task uses that template.
  const isNew = own === undefined && facts.former !== undefined && instances.length > 0;
  // An extra instance of a superseded update stays until the instance that it substitutes for is ready.
  const hasSubstitute =
    former?.numbers !== undefined &&
    former.finishedAt === undefined &&
    instances.length > job.own.size;
  const isUpdate = outdated || isUnderWay || isNew || behind.size > 0 || hasSubstitute;
  if (!isUpdate && isKnownGood(facts)) return idle(ended(facts, former));

  const progress = updateProgressOf(facts, job);
  const { decision } = progress;
  const isDone = decision.kind === 'RolledForward';
  if (!isUpdate)
    return idle(ended(facts, former), {
      isProven: isProvenBy(decision),
      nextWakeMs: isDone ? undefined : decision.nextWakeMs,
    });
  const status = begun(facts, live, decision.updated);
  return advance(facts, job, { own, progress, status });
}

interface ActiveUpdate {
  /** The most recently recorded status of this update. */
  readonly own: UpdateStatus | undefined;
  readonly progress: UpdateProgress;
  readonly status: UpdateStatus;
}

/** The next step of an update in progress. */
function advance(facts: ServiceJobFacts, job: JobInstances, underWay: ActiveUpdate): RollingPlan {
  const { own, progress, status } = underWay;
  const { decision } = progress;
  // With no instances, the template cannot be tested. The update continues when the job is scaled
  // up again.
  if (job.instances.length === 0 && !isReturning(facts))
    return idle({ ...status, ...heldUpdate(facts, status) });
  const isDone = decision.kind === 'RolledForward';
  // Instances that work on the agents that are left do not clear a template that killed others.
  if (status.approval !== undefined)
    return idle({
      ...status,
      ...heldUpdate(facts, status),
      ...absencesStatus({ replaced: [], waiting: [], behind: job.behind }),
    });
  const isForward = status.state === 'ROLLING_FORWARD';
  const end = isForward ? stepEnd(facts, decision) : undefined;
  if (isDone && end === undefined && awaitsNumbers(job)) return idle(status);
  if (isDone && end === undefined)
    return idle(finished(facts, status, decision.failed), { isProven: isProvenBy(decision) });
  const absences = isDone ? {} : absencesStatus({ ...decision.absences, behind: job.behind });
  const held = heldUpdate(facts, status);
  if (held !== undefined) return idle({ ...status, ...held, ...absences });
  const verdict = judgeUpdate(facts, own);
  const failed = (failure: Partial<UpdateStatus>): RollingPlan =>
    idle({ ...status, ...failure, ...absences }, { nextWakeMs: facts.nowMs });
  if (verdict.next !== undefined) return failed(verdict.next);
  if (end?.kind === 'Refused') return failed(failedUpdate(facts, own, end.message));
  const stall = judgeStall(facts, stallOf(facts, job, underWay, end));
  if (stall.kind === 'Failed') return failed(failedUpdate(facts, own, stall.cause));
  const judged = {
    ...status,
    ...absences,
    ...(verdict.failed === '' ? {} : { failed: verdict.failed }),
    ...(verdict.unproven === undefined ? {} : { unproven: verdict.unproven }),
    ...(stall.stalledAt === undefined ? {} : { stalledAt: stall.stalledAt }),
    ...(progress.endsSurge && { noSurgeFor: facts.templateHash }),
  };
  const plan = proceed(facts, job, { progress, end, judged });
  return { ...plan, nextWakeMs: earliest([plan.nextWakeMs, verdict.nextWakeMs, stall.dueMs]) };
}

/** True while a task that stops slowly holds one of the job's own numbers. */
function awaitsNumbers({ own, instances }: JobInstances): boolean {
  const wanted = new Set(instances);
  return [...own].some((instance) => !wanted.has(instance));
}

/**
 * Returns the external condition (capacity or a webhook) that a forward update is waiting for.
 * Waiting for a user's decision is not a stall.
 */
function stallOf(
  facts: ServiceJobFacts,
  { live }: JobInstances,
  { progress, status }: ActiveUpdate,
  end: StepEnd | undefined,
): Stall | undefined {
  if (status.state !== 'ROLLING_FORWARD' || missedPulse(facts, status) !== undefined)
    return undefined;
  if (end === undefined) return roomStall(facts, live, progress);
  return end.kind === 'Waits' ? end.stall : undefined;
}

interface UpdateAssessment {
  readonly progress: UpdateProgress;
  readonly end: StepEnd | undefined;
  /** The update's status. The update has not failed. */
  readonly judged: UpdateStatus;
}

/**
 * Takes the update's next action: pauses the update, ends its current step, or replaces instances.
 */
function proceed(
  facts: ServiceJobFacts,
  { live, behind }: JobInstances,
  { progress: { decision, held, successors, renumbered }, end, judged }: UpdateAssessment,
): RollingPlan {
  const stop = missedPulse(facts, judged) ?? (end?.kind === 'Waits' ? end.status : undefined);
  if (stop !== undefined) return idle({ ...judged, ...stop });
  if (decision.kind === 'RolledForward' || end !== undefined)
    return idle({ ...judged, step: (judged.step ?? 0) + 1 }, { nextWakeMs: facts.nowMs });
  if (renumbered) return idle(judged, { own: new Set(renumbered), nextWakeMs: facts.nowMs });
  const plan = replaceNext(facts, live, { decision, held, behind, judged });
  const dueMs = judged.state === 'ROLLING_FORWARD' ? pulseDueMs(facts, judged.pulsedAt) : undefined;
  return { ...plan, successors, nextWakeMs: earliest([plan.nextWakeMs, dueMs]) };
}

/** Replaces the instances that are next in line. */
function replaceNext(
  facts: ServiceJobFacts,
  live: readonly TaskView[],
  {
    decision,
    held,
    behind,
    judged,
  }: {
    readonly decision: Extract<UpdateDecision, { readonly kind: 'Rolling' }>;
    readonly held: string | undefined;
    readonly behind: ReadonlySet<number>;
    readonly judged: UpdateStatus;
  },
): Omit<RollingPlan, 'successors'> {
  const chosen = new Set(decision.restart);
  const catchUp = new Set(decision.catchUp);
  const { replaced: _replaced, waiting: _waiting, behind: _behind, ...status } = judged;
  return {
    restart: live.filter(
      (task) =>
        chosen.has(task.instance) && !task.deleting && task.templateHash !== facts.templateHash,
    ),
    // Once a Pod is gone, nothing else shows that the update stopped its instance.
    status: {
      ...status,
      ...absencesStatus({
        replaced: [...decision.absences.replaced, ...chosen],
        waiting: decision.absences.waiting,
        behind: [...behind].filter((instance) => !catchUp.has(instance)),
      }),
      // The message of a failed update is its cause.
      ...(held === undefined || status.failedAt !== undefined
        ? {}
        : explainUpdate({ code: 'Held', message: held })),
    },
    nextWakeMs: earliest([
      held === undefined ? decision.nextWakeMs : facts.nowMs + ROOM_CHECK_MS,
      catchUp.size === 0 ? undefined : facts.nowMs,
    ]),
    ...(held === undefined ? { upcoming: decision.upcoming } : { held }),
    catchUp,
    isProven: false,
  };
}

/** Whether every instance runs the target template and has been ready for long enough. */
const isProvenBy = ({ kind, arrived, failed }: UpdateDecision): boolean =>
  kind === 'RolledForward' && arrived > 0 && failed === 0;

const isKnownGood = ({ status, templateHash }: ServiceJobFacts): boolean =>
  status.revisions?.some((revision) => revision.good === true && revision.hash === templateHash) ===
  true;
