import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { writeStatus } from '../../runtime/statusWriter.ts';
import type { JobControllerOptions } from './jobContext.ts';
import { recordDropped } from './recordDropped.ts';
import type { JobPlan } from './types.ts';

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
  object: T,
  jobKey: string,
  { status, condition, isQueued }: JobPlan<NonNullable<T['status']>>,
): Promise<number | undefined> {
  const { pace, kube, ref, recorder } = options;
  const before = object.status?.conditions?.find(({ type }) => type === condition.type);
  // It also counts as a new reason when instances that were waiting for an offer turn out not to
  // fit.
  const isStuck = pace.wasQueued(jobKey) && !isQueued && status.pending !== undefined;
  const isNew = before?.reason !== condition.reason || isStuck;
  const isNormal = NORMAL_REASONS.has(condition.reason);
  const waitMs = isNew && !isNormal ? 0 : pace.waitMs(jobKey, object.status, status, isQueued);
  if (waitMs > 0) return options.clock.nowMs() + waitMs;
  const written = await writeStatus<JobObject>(kube, ref, object, status);
  if (written !== object) pace.written(jobKey);
  pace.setQueued(jobKey, isQueued);
  const [from, to] = [object.status, status].map(desiredBy);
  if (from !== undefined && to !== undefined && from !== to)
    recorder.event(object, 'Normal', 'Scaled', `from ${from} to ${to} instances`);
  recordDropped(recorder, object, status);
  // Instances that wait only for their next offer need no event.
  if (isNew && !(isQueued && condition.reason === 'InstancesPending'))
    recorder.event(object, isNormal ? 'Normal' : 'Warning', condition.reason, condition.message);
  return undefined;
}

interface StatusWithCounts {
  readonly counts?: { readonly desired?: number | undefined } | undefined;
}

const desiredBy = (status: StatusWithCounts | undefined): number | undefined =>
  status?.counts?.desired;
