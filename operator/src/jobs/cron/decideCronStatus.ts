import { isSkipped } from '../../../../common/model/dependencies/linkedJob.ts';
import { SCHEDULED_AT } from '../../../../common/model/dependencies/round.ts';
import { STOPPED } from '../../../../common/model/dependencies/stop.ts';
import type { JobFault } from '../../../../common/model/job.ts';
import type { Reason } from '../../../../common/model/reason.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { CronJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { type ConditionValue } from '../../runtime/rules/conditions.ts';
import { withMainCondition } from '../../runtime/rules/progressConditions.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { type FollowerPlan } from '../dependencies/planFollower.ts';
import { WAITING } from '../dependencies/rules/gate.ts';
import { newestRun } from '../dependencies/rules/lastRun.ts';
import { type RoleReport } from '../shared/jobRole.ts';
import { decideMissedRuns } from './decideMissedRuns.ts';
import type { ScheduleMemory } from './decideScheduleMemory.ts';
import type { CronRuns, RunView } from './gatherCronRuns.ts';
import { type CronDecision, ON_TIME_MS } from './rules/cron.ts';

type Status = NonNullable<CronJobObject['status']>;

/** The reason of the `Succeeded` condition of a run that was stopped because it could not start. */
export const NEVER_STARTED = 'NeverStarted';

export interface CronFacts extends CronRuns {
  readonly cron: CronJobObject;
  readonly memory: ScheduleMemory;
  readonly roleReport?: RoleReport;
  /** Why no run of the template can start. */
  readonly fault: JobFault | undefined;
  /** Set if the CronJob has `spec.after`. */
  readonly follower?: FollowerPlan | undefined;
  readonly nowMs: number;
}

/** Returns the CronJob status that records a decision. */
export function decideCronStatus(facts: CronFacts, decision: CronDecision): Status {
  const { memory, runs, vanished } = facts;
  const lastMs = decision.lastScheduleMs > memory.sinceMs ? decision.lastScheduleMs : memory.lastMs;
  const [waiting, ...queued] = decision.waiting.map(isoTime);
  const lastSuccess = runs
    .flatMap(({ object: { status } }) =>
      status?.result === 'Succeeded' ? [status.finishedAt] : [],
    )
    .filter((time) => time !== undefined)
    .toSorted((left, right) => left.localeCompare(right))
    .at(-1);
  const active = [...runs, ...vanished].filter((run) => run.state !== 'ended').map((run) => run.id);
  const ready = readyOf(facts, decision);
  const message = [ready.message, facts.roleReport?.remark ?? []].flat().join('; ');
  return statusOf(
    facts,
    { ...ready, message },
    {
      ...(lastMs === undefined ? {} : { lastScheduleTime: isoTime(lastMs) }),
      ...lastRun(facts),
      ...(lastSuccess === undefined ? {} : { lastSuccessfulTime: lastSuccess }),
      ...(decision.nextMs === undefined ? {} : { nextScheduleTime: isoTime(decision.nextMs) }),
      ...(waiting === undefined ? {} : { waitingScheduleTime: waiting }),
      ...(queued.length === 0 ? {} : { queuedScheduleTimes: queued }),
      ...(decision.madeUpUntilMs === undefined
        ? {}
        : { madeUpUntil: isoTime(decision.madeUpUntilMs) }),
      ...decideMissedRuns(facts, decision),
      active,
      ...followerFields(facts),
    },
  );
}

function followerFields({ cron: { status }, follower }: CronFacts): Status {
  if (follower === undefined) return {};
  const created = follower.create.flatMap(
    ({ metadata }) => metadata.annotations?.[SCHEDULED_AT] ?? [],
  );
  const lastScheduleTime = [status?.lastScheduleTime ?? '', ...created].toSorted().at(-1);
  return {
    following: follower.following,
    ...(follower.owedRuns.length === 0 ? {} : { owedRuns: follower.owedRuns }),
    ...(lastScheduleTime ? { lastScheduleTime } : {}),
  };
}

function lastRun({ cron, runs }: CronFacts): Pick<Status, 'lastRunTime' | 'lastRun'> {
  const recordedMs = timeOf(cron.status?.lastRunTime) ?? 0;
  const lastMs = runs.reduce((newest, run) => Math.max(newest, run.createdMs), recordedMs);
  const newest = newestRun(
    runs.map(({ object }) => object),
    cron.status?.lastRun,
  );
  return lastMs === 0 ? {} : { lastRunTime: isoTime(lastMs), ...(newest && { lastRun: newest }) };
}

/** The status of a CronJob with an invalid schedule. */
export function statusOfFault(
  facts: Pick<CronFacts, 'cron' | 'memory' | 'nowMs'>,
  fault: JobFault,
): Status {
  const { lastMs } = facts.memory;
  const last = lastMs === undefined ? {} : { lastScheduleTime: isoTime(lastMs) };
  return statusOf(facts, { type: 'Ready', status: 'False', ...fault }, last);
}

function statusOf(
  { cron, memory, nowMs }: Pick<CronFacts, 'cron' | 'memory' | 'nowMs'>,
  condition: ConditionValue,
  decided: Status,
): Status {
  const generation = cron.metadata.generation ?? 0;
  const {
    lastScheduleTime: _last,
    waitingScheduleTime: _waiting,
    queuedScheduleTimes: _queued,
    nextScheduleTime: _next,
    madeUpUntil: _until,
    following: _following,
    owedRuns: _owed,
    ...kept
  } = cron.status ?? {};
  return {
    ...kept,
    ...decided,
    observedSchedule: memory.observedSchedule,
    scheduleSince: isoTime(memory.sinceMs),
    observedGeneration: generation,
    conditions: withMainCondition(cron.status?.conditions, condition, {
      kind: 'CronJob',
      generation,
      nowIso: isoTime(nowMs),
    }),
  };
}

function readyOf(facts: CronFacts, { nextMs }: CronDecision): ConditionValue {
  const type = 'Ready';
  const { cron, fault } = facts;
  const not = (reason: Reason, message: string): ConditionValue => ({
    type,
    status: 'False',
    reason,
    message,
  });
  // A suspended CronJob is as its spec asks. With Ready False, Helm and Flux would wait for it.
  if (cron.spec.suspend === true)
    return {
      type,
      status: 'True',
      reason: 'Suspended',
      message: 'spec.suspend is true: no run is started',
    };
  if (fault !== undefined)
    return not(fault.reason, fault.message.replace(/^spec\./, 'spec.jobTemplate.spec.'));
  const trigger = facts.follower?.trigger ?? triggerOf(facts, nextMs);
  if (trigger.status === 'False') return { type, ...trigger };
  const next = trigger.message;
  const last = lastVerdict(facts);
  if (last?.kind === 'cannotStart')
    return not('RunCannotStart', `run ${last.run} cannot start: ${last.message}; ${next}`);
  const failureNote =
    last === undefined || last.kind === 'fine'
      ? ''
      : `; run ${last.run} ${last.kind === 'failed' ? 'failed:' : 'was'} ${last.message}`;
  return { type, ...trigger, message: `${next}${failureNote}` };
}

/** Describes what starts the next run. */
function triggerOf(
  { cron: { spec } }: CronFacts,
  nextMs: number | undefined,
): Omit<ConditionValue, 'type'> {
  if (spec.schedule === undefined)
    return {
      status: 'True',
      reason: 'OnDemand',
      message: 'runs start on request, with mezzo job run',
    };
  if (nextMs !== undefined)
    return { status: 'True', reason: 'Scheduled', message: `next run at ${isoTime(nextMs)}` };
  const message = `spec.schedule \`${spec.schedule}\` will never fire again`;
  return { status: 'False', reason: 'NeverFires', message };
}

interface Verdict {
  readonly kind: 'fine' | 'skipped' | 'failed' | 'cannotStart';
  readonly run: string;
  readonly message: string;
}

/** Returns the most recent outcome among the runs that use the current template. */
function lastVerdict({ runs, nowMs }: CronFacts): Verdict | undefined {
  for (const run of runs) {
    const verdict = run.isOfTemplate ? verdictOf(run, nowMs) : undefined;
    if (verdict !== undefined) return verdict;
  }
  return undefined;
}

/**
 * Condition reasons that are normal while a run waits for an agent. They indicate a problem only if
 * they persist.
 */
const USUAL_REASONS: ReadonlySet<string> = new Set([
  'InstancesPending',
  'InstancesStarting',
  'InstancesStopping',
  'Running',
  'ParentsDone',
  'Retried',
]);

function verdictOf(run: RunView, nowMs: number): Verdict | undefined {
  const { status } = run.object;
  const end = status?.conditions?.find((condition) => condition.type === 'Succeeded');
  const verdict = { run: run.id, message: end?.message ?? '' };
  if (isSkipped(run.object)) return { ...verdict, kind: 'skipped' };
  if (status?.result === 'Failed') {
    const hasTried = run.hasStarted && end?.reason !== NEVER_STARTED;
    return { ...verdict, kind: hasTried || end?.reason === STOPPED ? 'failed' : 'cannotStart' };
  }
  if (run.hasStarted || run.state === 'ended') return { ...verdict, kind: 'fine' };
  if (end === undefined || end.reason === WAITING) return undefined;
  // Lateness counts from the last of these times. Otherwise a run that began late would be reported
  // as unable to start while its container is still being created.
  const dueMs = Math.max(
    run.scheduledMs,
    run.createdMs,
    run.placedMs,
    timeOf(status?.after?.since) ?? 0,
    timeOf(status?.retry?.at) ?? 0,
  );
  // A run without a scheduled time is never late: many of them may queue for one quota.
  const isLate = run.scheduledMs > 0 && nowMs - dueMs > ON_TIME_MS;
  return !USUAL_REASONS.has(end.reason) || isLate ? { ...verdict, kind: 'cannotStart' } : undefined;
}
