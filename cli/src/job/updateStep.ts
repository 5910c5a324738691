import { requestedRepair } from '../../../common/model/dependencies/repair.ts';
import { desiredInstances } from '../../../common/model/desiredInstances.ts';
import { hasNewTemplate, stalledOf } from '../../../common/model/update/situation.ts';
import type { JobObject } from '../objects.ts';
import { conditionOf, whyOf } from './show.ts';

/**
 * Progress of a job update. `text` is shown to users and changes only when the update progresses.
 */
export interface UpdateStep {
  readonly state: 'under way' | 'done' | 'failed';
  readonly text: string;
}

/**
 * Returns the progress of the change made in `generation`. A status from an older generation does
 * not reflect that change.
 */
export function updateStepOf(job: JobObject, generation: number): UpdateStep {
  if ((job.status?.observedGeneration ?? -1) < generation)
    return { state: 'under way', text: 'the operator has not observed the change yet' };
  if (requestedRepair(job) !== undefined)
    return {
      state: 'under way',
      text: 'the retry waits for the operator, for a running clean-up, or until the old Pods are gone',
    };
  const text = whyOf(job);
  const { status, reason } = conditionOf(job) ?? {};
  // An automatic rollback is followed to its end, so that the job is at rest when the wait ends.
  if (stalledOf(job) !== undefined && reason !== 'RollingBack') return { state: 'failed', text };
  if (job.kind === 'AdhocJob') return { state: ADHOC_STATES[status ?? ''] ?? 'under way', text };
  return job.metadata.deletionTimestamp === undefined
    ? serviceStepOf(job)
    : { state: 'failed', text: 'it is being deleted' };
}

/** The state of an AdhocJob by the status of its condition Succeeded. */
const ADHOC_STATES: { readonly [status: string]: UpdateStep['state'] } = {
  True: 'done',
  False: 'failed',
};

/**
 * Returns a failure if a different template has been requested since `asked`, by a
 * change or by a rollback.
 */
export function overtakenStep(asked: JobObject, job: JobObject): UpdateStep | undefined {
  if (hasNewTemplate(asked, job))
    return { state: 'failed', text: 'it was given another template meanwhile' };
  const { revision } = job.spec.update ?? {};
  return revision === undefined || revision === asked.spec.update?.revision
    ? undefined
    : { state: 'failed', text: `it was rolled back to revision ${revision} meanwhile` };
}

function serviceStepOf(job: JobObject): UpdateStep {
  const { update } = job.status ?? {};
  const { revision, state = '', finishedAt } = update ?? {};
  const condition = conditionOf(job);
  // Without instances an update waits until the job is scaled up.
  const isOver = update === undefined || finishedAt !== undefined || desiredInstances(job) === 0;
  const text = whyOf(job);
  if (state === 'FAILED' || state === 'ERROR' || (state === 'ABORTED' && !isOver))
    return { state: 'failed', text };
  // Check the condition too. When the user applies the template that the job rolled back to, the
  // failure is cleared, but the state remains ROLLED_BACK.
  if (state === 'ROLLED_BACK' && condition?.reason === 'RolledBack')
    return { state: 'failed', text };
  // An update may finish with failed instances, up to spec.update.maxFailedInstances.
  const isTolerated = state === 'ROLLED_FORWARD' && update?.failed !== undefined;
  if (isOver && (condition?.status === 'True' || isTolerated)) return { state: 'done', text };
  // During a rollback, `revision` may be the failed revision, so it is not shown. `text` already
  // names the target revision.
  const to = revision === undefined || state.includes('_BACK') ? '' : ` to revision ${revision}`;
  return { state: 'under way', text: isOver ? text : `${state}${to}: ${text}` };
}
