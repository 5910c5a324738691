import type { JobObject } from '../objects.ts';
import { conditionOf, whyOf } from './show.ts';

/** Progress of a change of a job. `text` is for people, and changes only with the progress. */
export interface UpdateStep {
  readonly state: 'under way' | 'done' | 'failed';
  readonly text: string;
}

/** `generation` is that of the change; a status of an older generation does not cover it. */
export function updateStepOf(job: JobObject, generation: number): UpdateStep {
  const { observedGeneration = -1, update } = job.status ?? {};
  if (observedGeneration < generation)
    return { state: 'under way', text: 'the operator has not observed the change yet' };
  const { revision, state = '', finishedAt } = update ?? {};
  const condition = conditionOf(job);
  // Without instances an update waits until the job is scaled up.
  const isOver = update === undefined || finishedAt !== undefined || job.spec.instances === 0;
  const text = whyOf(job);
  if (state === 'FAILED' || state === 'ERROR' || (state === 'ABORTED' && !isOver))
    return { state: 'failed', text };
  // The condition too: if the template it rolled back to is applied, the failure is over, but the state is still
  // ROLLED_BACK.
  if (state === 'ROLLED_BACK' && condition?.reason === 'RolledBack')
    return { state: 'failed', text };
  // It may end with failed instances, as spec.update.maxFailedInstances allows.
  const isTolerated = state === 'ROLLED_FORWARD' && update?.failed !== undefined;
  if (isOver && (condition?.status === 'True' || isTolerated)) return { state: 'done', text };
  // In a roll-back `revision` may be the one that failed; the text names the target.
  const to = revision === undefined || state.includes('_BACK') ? '' : ` to revision ${revision}`;
  return { state: 'under way', text: isOver ? text : `${state}${to}: ${text}` };
}
