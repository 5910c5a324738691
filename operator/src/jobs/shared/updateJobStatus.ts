import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { Recorder } from '../../runtime/recorder.ts';
import { decideStatusDelay } from '../../runtime/rules/decideStatusDelay.ts';
import { writeStatus } from '../../runtime/statusWriter.ts';
import type { JobControllerOptions } from './jobContext.ts';
import type { JobMemory } from './jobMemory.ts';
import { recordDropped } from './recordDropped.ts';
import type { JobFacts, JobPlan, JobStatus } from './types.ts';
import { isRecordAtRisk, isStartShownByPods } from './unwritten.ts';

/** Reasons that are normal; events with any other reason are warnings. */
const NORMAL_REASONS: ReadonlySet<string> = new Set([
  'AllInstancesRunning',
  'AllInstancesFinished',
  'InstancesStarting',
  'InstancesStopping',
  'InstancesPending',
  'Updating',
  'UpdatePaused',
  'Running',
  'WaitingForParents',
  'ParentsDone',
  'Retried',
  'Suspended',
  'MarkedSucceeded',
]);

/**
 * Writes the status and records events. If the write can be delayed, writes nothing and returns the
 * time at which the write is due.
 */
export async function updateJobStatus<T extends JobObject>(
  options: JobControllerOptions<T>,
  { object, facts, memory }: { object: T; facts: JobFacts<unknown, unknown>; memory: JobMemory },
  plan: JobPlan<JobStatus>,
): Promise<number | undefined> {
  const { pace, kube, ref, recorder } = options;
  const { status, condition, isQueued } = plan;
  const stored: JobStatus = object.status ?? {};
  const before = stored.conditions?.find(({ type }) => type === condition.type);
  // It also counts as a new reason when instances that were waiting for their turn prove not to
  // fit.
  const isStuck = memory.isQueued === true && !isQueued && status.pending !== undefined;
  const isNew = before?.reason !== condition.reason || isStuck;
  const type = NORMAL_REASONS.has(condition.reason) ? 'Normal' : 'Warning';
  const warns = isNew && type === 'Warning';
  const isBusy = pace.mergeMs(facts.key) > 0;
  const last = { status: stored, isQueued: memory.isQueued === true };
  const change = decideStatusDelay(last, plan, isBusy && isStartShownByPods(stored, plan, facts));
  const isUrgent = change && ((warns && !isQueued) || isRecordAtRisk(stored, plan, facts));
  const waitMs = pace.waitMs(facts.key, isUrgent ? { kind: 'record' } : change);
  if (waitMs === 0) await writeStatus<JobObject>(kube, ref, object, status);
  // A Normal event only repeats the condition, so a busy cluster does without it.
  const isNews = isNew && waitMs === 0 && !isBusy && !isOnItsWay(plan, before?.reason);
  if ((warns || isNews) && memory.warned !== condition.reason)
    recorder.event(object, type, condition.reason, condition.message);
  memory.warned = warns && waitMs > 0 ? condition.reason : undefined;
  memory.isWaitOver = waitMs > 0 && (memory.isWaitOver === true || status.pending === undefined);
  if (waitMs > 0) return options.clock.nowMs() + waitMs;
  pace.forget(facts.key);
  memory.isQueued = isQueued;
  recordScaling(recorder, object, status);
  recordDropped(recorder, object, status);
  return undefined;
}

/** Instances that wait only for their turn, or have just got their Pods, need no event. */
const isOnItsWay = (
  { condition: { reason }, isQueued }: JobPlan<JobStatus>,
  before = 'InstancesPending',
): boolean =>
  reason === 'InstancesPending'
    ? isQueued
    : reason === 'InstancesStarting' && before === 'InstancesPending';

function recordScaling(recorder: Recorder, object: JobObject, status: JobStatus): void {
  const [from, to] = [object.status?.counts?.desired, status.counts?.desired];
  if (from !== undefined && to !== undefined && from !== to)
    recorder.event(object, 'Normal', 'Scaled', `from ${from} to ${to} instances`);
}
