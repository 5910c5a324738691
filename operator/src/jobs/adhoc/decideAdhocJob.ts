import { countedVerb } from '../../../../common/model/countedVerb.ts';
import { STOPPED } from '../../../../common/model/dependencies/stop.ts';
import { IndexRanges } from '../../../../common/model/indexRanges.ts';
import { type Reason, relayed } from '../../../../common/model/reason.ts';
import { resultRecordedAt } from '../../../../common/model/resultRecordedAt.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import type { AdhocJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { type ConditionValue } from '../../runtime/rules/conditions.ts';
import { withMainCondition } from '../../runtime/rules/progressConditions.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import {
  type CommonPlan,
  countStates,
  decideCommon,
  faultCondition,
  findProblemTask,
  unreadyReason,
} from '../shared/decideCommon.ts';
import {
  deadlineOf,
  decideFinishedAt,
  decideRunTime,
  overrunRemark,
} from '../shared/decideRunTime.ts';
import { describeTrouble, describeUnready } from '../shared/describeTask.ts';
import { recentFailures } from '../shared/recentFailures.ts';
import { earliest } from '../shared/rules/earliest.ts';
import type { JobFacts, JobPlan } from '../shared/types.ts';
import {
  isQueued,
  pendingStatus,
  type WaitingInstances,
  whyWaiting,
} from '../shared/whyWaiting.ts';
import { decideFailures, failuresByInstance } from './decideFailures.ts';
import { decideSteadyRun } from './decideSteadyRun.ts';

type Spec = AdhocJobObject['spec'];
type Status = NonNullable<AdhocJobObject['status']>;
export type AdhocJobFacts = JobFacts<Spec, Status>;

/**
 * Decides the next steps for one AdhocJob. Every instance runs to completion once. Failed instances
 * are retried. With `isStopped`, a job that has no result yet fails.
 */
export function decideAdhocJob(facts: AdhocJobFacts, isStopped = false): JobPlan<Status> {
  const timedOut = hasTimedOut(facts);
  // Evaluate this in every reconcile. Tasks are killed after the job's end is recorded, and those
  // kills may fail or be interrupted.
  const planned = planInstances(facts, isStopped ? STOP_TEXT : overReason(facts, timedOut));
  const broken = whyGangFailed(facts.spec, new IndexRanges(planned.slots.failed).size);
  const common = broken === undefined ? planned : planInstances(facts, broken);
  const isCutShort = isStopped || timedOut || broken !== undefined;
  const done = facts.status.result !== undefined || isCutShort;
  const counts = countsOf(facts, common, done);
  const { pending } = counts;
  const slots = pending === 0 ? [] : common.slots.pending;
  const { parallelism } = facts.spec;
  const vacating = pending === 0 ? 0 : common.slots.vacating;
  const queue = { instances: Math.max(pending - slots.length - vacating, 0), parallelism };
  const waiting: WaitingInstances = { slots, vacating, queue, blocked: common.blocked };
  const result = facts.status.result ?? resultOf({ ...counts, isCutShort });
  const { live } = common;
  const condition = succeededCondition(facts, {
    counts,
    live,
    waiting,
    result,
    timedOut,
    isStopped,
  });
  const status = statusOf(facts, { ...common.slots, counts, waiting, result, condition });
  return {
    status,
    kills: common.kills,
    spared: common.spared,
    releases: common.releases,
    demand: common.demand,
    condition,
    steady: decideSteadyRun(facts, status, common),
    isQueued: isQueued(facts, waiting),
    wakeAtMs: earliest([common.wakeAtMs, deadlineOf(facts), expiryOf(facts)]),
  };
}

function countsOf({ spec, part }: AdhocJobFacts, { slots, live }: CommonPlan, done: boolean) {
  const desired = spec.instances ?? 1;
  const finished = new IndexRanges(slots.finished).size;
  const failed = new IndexRanges(slots.failed).size;
  const others = part?.others.size ?? 0;
  const states = countStates(live);
  const pending = done ? 0 : Math.max(desired - finished - failed - live.length - others, 0);
  return { desired, ...states, running: states.running + others, pending, finished, failed };
}

const planInstances = (facts: AdhocJobFacts, over: string | undefined): CommonPlan =>
  decideCommon(facts, {
    replicas: facts.spec.instances ?? 1,
    over,
    restart: {
      kind: 'completion',
      maxRetries: facts.spec.maxRetries ?? 0,
      finished: facts.status.finished ?? '',
      failed: facts.status.failed ?? '',
      failures: failuresByInstance(facts),
      ...(facts.spec.parallelism === undefined ? {} : { parallelism: facts.spec.parallelism }),
    },
  });

const whyGangFailed = ({ gang, instances = 1 }: Spec, failed: number): string | undefined =>
  gang !== undefined && failed > 0 && instances - failed < gang.minCount
    ? `the gang can no longer reach spec.gang.minCount (${gang.minCount})`
    : undefined;

/**
 * Returns the time at which a finished job may be deleted (`ttlSecondsAfterFinished`). Returns
 * undefined if the job does not expire.
 */
export function expiryOf(facts: JobFacts<Spec, Status>): number | undefined {
  const ttl = facts.spec.ttlSecondsAfterFinished;
  const since = resultRecordedAt(facts.status);
  return ttl === undefined || since === undefined ? undefined : parseTime(since) + ttl * 1000;
}

interface Counts {
  readonly desired: number;
  readonly running: number;
  readonly pending: number;
  readonly finished: number;
  readonly failed: number;
}

function statusOf(
  facts: AdhocJobFacts,
  made: {
    readonly finished: string;
    readonly failed: string;
    readonly counts: Counts;
    readonly waiting: WaitingInstances;
    readonly result: 'Succeeded' | 'Failed' | undefined;
    readonly condition: ConditionValue;
  },
): Status {
  const {
    pending: _pending,
    recentFailures: _failures,
    retrying: _retrying,
    waitedSeconds: _waited,
    waitingSince: _since,
    ...kept
  } = facts.status;
  const failures = recentFailures(facts);
  const nowIso = isoTime(facts.nowMs);
  const { waitingSince, ...runTime } = decideRunTime(facts);
  return {
    ...kept,
    observedGeneration: facts.generation,
    counts: made.counts,
    finished: made.finished,
    failed: made.failed,
    ...decideFailures(facts, made),
    ...(failures === undefined ? {} : { recentFailures: failures }),
    ...runTime,
    ...(waitingSince === undefined || made.result !== undefined ? {} : { waitingSince }),
    ...(made.result === undefined
      ? {}
      : {
          result: made.result,
          finishedAt:
            kept.finishedAt ??
            (made.condition.reason === STOPPED ? nowIso : decideFinishedAt(facts)),
        }),
    ...(made.counts.pending === 0 || facts.stopping
      ? {}
      : { pending: pendingStatus(facts, made.waiting) }),
    conditions: withMainCondition(facts.status.conditions, made.condition, {
      kind: 'AdhocJob',
      generation: facts.generation,
      nowIso,
    }),
  };
}

function resultOf(counts: {
  desired: number;
  finished: number;
  failed: number;
  isCutShort: boolean;
}): 'Succeeded' | 'Failed' | undefined {
  // A job with `perAgent` has no instances until its agents are chosen.
  if (counts.desired === 0) return counts.isCutShort ? 'Failed' : undefined;
  if (counts.finished >= counts.desired) return 'Succeeded';
  if (counts.isCutShort) return 'Failed';
  return counts.finished + counts.failed >= counts.desired ? 'Failed' : undefined;
}

/** Returns the condition recorded when the job ended, or undefined if it has not ended. */
function recordedEnd(facts: AdhocJobFacts): ConditionValue | undefined {
  if (facts.status.result === undefined) return undefined;
  const end = facts.status.conditions?.find((condition) => condition.type === 'Succeeded');
  if (end === undefined || end.status === 'Unknown') return undefined;
  return { type: end.type, status: end.status, reason: relayed(end.reason), message: end.message };
}

/**
 * Whether the job has reached its deadline. For a job that has ended, true only if it failed
 * because of the deadline.
 */
function hasTimedOut(facts: AdhocJobFacts): boolean {
  if (facts.status.result !== undefined) return recordedEnd(facts)?.reason === RAN_TOO_LONG;
  const deadlineMs = deadlineOf(facts);
  return deadlineMs !== undefined && facts.nowMs >= deadlineMs;
}

const RAN_TOO_LONG = 'RanTooLong';
const STOP_TEXT = 'the job was stopped on request';

function overReason(facts: AdhocJobFacts, timedOut: boolean): string | undefined {
  if (timedOut) return `the job ran longer than spec.maxRunSeconds (${facts.spec.maxRunSeconds})`;
  return facts.status.result === undefined ? undefined : 'the job has ended';
}

interface JobProgress {
  readonly counts: Counts;
  readonly live: readonly TaskView[];
  readonly waiting: WaitingInstances;
  readonly result: 'Succeeded' | 'Failed' | undefined;
  readonly timedOut: boolean;
  readonly isStopped: boolean;
}

function succeededCondition(
  facts: AdhocJobFacts,
  { counts, live, waiting, result, timedOut, isStopped }: JobProgress,
): ConditionValue {
  // The final condition must not change, even after the Pods that it was derived from are deleted.
  const recorded = recordedEnd(facts);
  if (recorded !== undefined) return recorded;
  const type = 'Succeeded';
  const figures = `${counts.finished} of ${counts.desired} instances finished`;
  if (result === 'Succeeded')
    return {
      type,
      status: 'True',
      reason: 'AllInstancesFinished',
      message: `${figures}${overrunRemark(facts)}`,
    };
  if (isStopped)
    return { type, status: 'False', reason: STOPPED, message: `${STOP_TEXT}; ${figures}` };
  const last = findProblemTask(facts.tasks);
  const detail = last === undefined ? '' : `; ${describeTrouble(last)}`;
  if (result === 'Failed') {
    const broken = whyGangFailed(facts.spec, counts.failed);
    const message = timedOut
      ? `${figures} within spec.maxRunSeconds (${facts.spec.maxRunSeconds})${detail}`
      : `${figures}, ${counts.failed} failed for good${broken === undefined ? '' : `, so ${broken}`}${detail}`;
    return { type, status: 'False', reason: timedOut ? RAN_TOO_LONG : 'InstancesFailed', message };
  }
  const fault = faultCondition(type, facts, { figures, waiting: counts.pending });
  if (fault !== undefined) return fault;
  const unknown = (reason: Reason, standing: string): ConditionValue => ({
    type,
    status: 'Unknown',
    reason,
    message: `${figures}${standing}`,
  });
  const waits =
    counts.pending === 0
      ? ''
      : `, ${countedVerb(counts.pending, 'wait')}: ${whyWaiting(facts, waiting)}`;
  if (last !== undefined && !last.terminal) return unknown(last.state.reason, `${waits}${detail}`);
  // After a comma, the count would seem to continue a list of agents.
  const unready = describeUnready(live, waits === '' ? ',' : '; of the instances,');
  if (counts.running > 0)
    return unknown('Running', `, ${countedVerb(counts.running, 'run')}${waits}${unready}`);
  if (waiting.slots.some((slot) => slot.failures > 0)) {
    const retries = `each instance is retried up to ${facts.spec.maxRetries ?? 0} time(s) (spec.maxRetries)`;
    return unknown('InstancesRetrying', `${waits}; ${retries}${detail}`);
  }
  if (counts.pending > 0) return unknown('InstancesPending', `${waits}${detail}${unready}`);
  return unknown(unreadyReason(live), describeUnready(live));
}
