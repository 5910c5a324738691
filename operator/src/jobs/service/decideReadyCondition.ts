import { describeWait } from '../../../../common/explain/waits/describeWait.ts';
import { countedVerb } from '../../../../common/model/countedVerb.ts';
import type { Reason } from '../../../../common/model/reason.ts';
import { isSameRevision } from '../../../../common/model/templateHash.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { faultCondition, findProblemTask, unreadyReason } from '../shared/decideCommon.ts';
import { describeUnready } from '../shared/describeTask.ts';
import { isQueued, type WaitingInstances, whyWaiting } from '../shared/whyWaiting.ts';
import { isPinned, isUnderWay, watchMsOf } from './currentUpdate.ts';
import { extraForMoves } from './extraInstances.ts';
import { troubleOf } from './lostImage.ts';
import type { ServiceJobFacts } from './types.ts';
import {
  pinText,
  refusalProblem,
  type UpdateBlocker,
  type UpdateProblem,
} from './updateMessages.ts';

interface ReadinessInput {
  readonly counts: {
    readonly desired: number;
    readonly running: number;
    readonly pending: number;
    readonly updated: number;
  };
  readonly live: readonly TaskView[];
  readonly waiting: WaitingInstances;
  /** True if none but the extra instances of an update wait. */
  readonly waitsOnlyForSurge: boolean;
  /** Number of instances whose ended Pod must be gone before they get another. */
  readonly vacating: number;
  readonly updateHeld: UpdateBlocker | undefined;
  /** Why an update failed, and what to do. */
  readonly update: UpdateProblem | undefined;
  /**
   * True until an update is over, including its last watch, and while a failing first template is
   * watched.
   */
  readonly isWatched: boolean;
  /** Reason why instances are replaced although the template is unchanged. */
  readonly cause: string | undefined;
  /** Number of extra instances that a drain needs, whether they run or wait. */
  readonly forDrain: number;
}

/** Why a job is not ready. `detail` continues the sentence "2 of 3 instances run". */
interface NotReady {
  readonly reason: Reason;
  readonly detail: string;
}

type ReadinessCheck = (facts: ServiceJobFacts, input: ReadinessInput) => NotReady | undefined;

/** The reasons why a job is not ready. The first that applies is reported. */
const READINESS_CHECKS: readonly ReadinessCheck[] = [
  templateRefused,
  updateFailed,
  missingAfterAbort,
  instancesFailing,
  instancesPending,
  updating,
  instancesUnready,
  lastWatch,
];

const PER_AGENT = ' (one per matching node; spec.instances has no effect)';
const NO_AGENTS =
  "; no node that accepts new tasks matches spec.constraints and the template's nodeSelector, nodeAffinity and tolerations: correct them, or label or add a node";

/** Decides the condition that `kubectl get` shows. */
export function decideReadyCondition(
  facts: ServiceJobFacts,
  input: ReadinessInput,
): ConditionValue {
  const figures = `${input.counts.running} of ${input.counts.desired} instances run${facts.perAgent === undefined ? '' : PER_AGENT}`;
  const fault = faultCondition('Ready', facts, { figures, waiting: input.waiting.slots.length });
  if (fault !== undefined && refusalProblem(facts) === undefined) return fault;
  for (const check of READINESS_CHECKS) {
    const found = check(facts, input);
    if (found !== undefined)
      return {
        type: 'Ready',
        status: 'False',
        reason: found.reason,
        message: figures + found.detail,
      };
  }
  // A pool of agents may be empty by design, so this is no reason for a deployment to wait or fail.
  if (facts.perAgent?.numbers.length === 0)
    return {
      type: 'Ready',
      status: 'True',
      reason: 'NoAgentMatches',
      message: figures + NO_AGENTS,
    };
  const message = figures + (pinText(facts) || describeExtra(facts, input));
  return { type: 'Ready', status: 'True', reason: 'AllInstancesRunning', message };
}

function describeExtra(facts: ServiceJobFacts, { forDrain, waiting }: ReadinessInput): string {
  const { length: forMoves } = extraForMoves(facts);
  if (forDrain === 0) return forMoves === 0 ? '' : `; ${forMoves} extra for a move to another node`;
  return waiting.slots.length === 0
    ? `; ${forDrain} extra while a node is cordoned or drained`
    : `; a node is cordoned or drained, and ${waiting.slots.length} extra cannot start yet: ${whyWaiting(facts, waiting)}`;
}

const describeWaiting = (facts: ServiceJobFacts, waiting: WaitingInstances): string =>
  waiting.slots.length === 0
    ? ''
    : `, ${countedVerb(waiting.slots.length, 'wait')}: ${whyWaiting(facts, waiting)}`;

function templateRefused(facts: ServiceJobFacts, { waiting }: ReadinessInput) {
  const refusal = refusalProblem(facts);
  if (refusal === undefined) return undefined;
  return {
    reason: refusal.reason,
    detail: `${describeWaiting(facts, waiting)}; ${refusal.message}`,
  };
}

function updateFailed(facts: ServiceJobFacts, input: ReadinessInput) {
  const { update, counts, waiting, updateHeld } = input;
  if (update === undefined) return undefined;
  const missing =
    counts.running < counts.desired && counts.pending > 0 ? describeWaiting(facts, waiting) : '';
  const isHeld = update.reason === 'RollingBack' && updateHeld !== undefined;
  const held = isHeld ? `; ${updateHeld.message}` : '';
  return { reason: update.reason, detail: `${missing}; ${update.message}${held}` };
}

/** An aborted update stays stalled while instances fail or wait, since it does not continue. */
function missingAfterAbort(facts: ServiceJobFacts, input: ReadinessInput) {
  const { reason, message } = input.updateHeld ?? {};
  if (reason !== 'UpdateAborted') return undefined;
  const missing = instancesFailing(facts, input) ?? instancesPending(facts, input);
  return missing && { reason, detail: `${missing.detail}; ${message}` };
}

/** True for the ended task of a template that no instance starts with any more. */
const isBygone = ({ templateHash, status }: ServiceJobFacts, task: TaskView): boolean =>
  task.terminal && task.templateHash !== templateHash && status.update?.behind === undefined;

function instancesFailing(facts: ServiceJobFacts, { counts, waiting }: ReadinessInput) {
  const task = counts.running < counts.desired ? findProblemTask(facts.tasks) : undefined;
  if (task === undefined || isBygone(facts, task)) return undefined;
  return {
    reason: task.terminal ? 'InstancesFailing' : task.state.reason,
    detail: `${describeWaiting(facts, waiting)}; ${troubleOf(facts, task)}`,
  };
}

/**
 * Reports instances that are missing because they wait to start. An update's extra instance does
 * not count as missing while it is pending.
 */
function instancesPending(facts: ServiceJobFacts, input: ReadinessInput): NotReady | undefined {
  const { counts, waiting, live, updateHeld } = input;
  if (waiting.slots.length === 0 || counts.running >= counts.desired) return undefined;
  const detail = describeWaiting(facts, waiting) + describeUnready(live, ';');
  const reason = counts.pending > 0 ? 'InstancesPending' : 'InstancesThrottled';
  if (!isUnderWay(facts.status.update)) return { reason, detail };
  if (updateHeld === undefined && input.waitsOnlyForSurge) return undefined;
  // Each successor of a healthy update waits for its turn.
  if (updateHeld === undefined && isQueued(facts, waiting)) return { reason: 'Updating', detail };
  const progress = `the update has reached ${counts.updated} of ${counts.desired} instances`;
  return { reason, detail: `${detail}; ${progress}` };
}

function updating(
  facts: ServiceJobFacts,
  { live, updateHeld, cause, waiting, waitsOnlyForSurge }: ReadinessInput,
): NotReady | undefined {
  const current = live.filter((task) => task.templateHash === facts.templateHash);
  if (updateHeld === undefined && current.length === live.length) return undefined;
  const updated = current.filter((task) => task.state.state === 'RUNNING').length;
  const order =
    facts.exclusiveClaim === undefined
      ? ''
      : `; each stops before its replacement Pod starts, as PersistentVolumeClaim ${facts.exclusiveClaim} can be mounted on one node only`;
  const target = isPinned(facts)
    ? `revision ${facts.spec.update?.revision}`
    : 'the newest template';
  const isRestart =
    current.length < live.length &&
    live.every((task) => isSameRevision(task.templateHash, facts.templateHash));
  const since = isRestart ? 'restarted' : cause === undefined ? `with ${target}` : `since ${cause}`;
  const progress = `, ${updated} of them ${since}${describeUnready(live)}${order}`;
  // An extra instance hides from the counts that one of the job's own is missing.
  const waits =
    waitsOnlyForSurge || isQueued(facts, waiting) ? '' : describeWaiting(facts, waiting);
  return updateHeld === undefined
    ? { reason: 'Updating', detail: progress + waits }
    : { reason: updateHeld.reason, detail: `${progress}; ${updateHeld.message}` };
}

function instancesUnready(_facts: ServiceJobFacts, { counts, live, vacating }: ReadinessInput) {
  if (counts.running >= counts.desired) return undefined;
  const waits =
    vacating === 0
      ? ''
      : `, ${countedVerb(vacating, 'wait')}: ${describeWait([{ code: 'PodBeingDeleted' }])}`;
  return { reason: unreadyReason(live, vacating), detail: waits + describeUnready(live) };
}

function lastWatch(
  facts: ServiceJobFacts,
  { isWatched, live }: ReadinessInput,
): NotReady | undefined {
  if (!isWatched) return undefined;
  const seconds = watchMsOf(facts) / 1000;
  const isFirst = facts.status.update === undefined && facts.former === undefined;
  return isFirst
    ? {
        reason: 'InstancesStarting',
        detail: `; some have failed before, so all must stay ready for ${seconds} s`,
      }
    : {
        reason: 'Updating',
        detail: `${describeUnready(live.filter(({ deleting }) => !deleting))}; the update ends once all have been ready for ${seconds} s`,
      };
}
