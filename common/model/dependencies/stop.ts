import { shortHash } from '../hash.ts';
import { ok, type Result, refuse } from '../result.ts';
import type { LinkedJob } from './linkedJob.ts';
import { requestedRepair } from './repair.ts';
import { type RequestPatch, STOP } from './request.ts';

export const MAX_STOP_LENGTH = 256;

/** The reason of the `Succeeded` condition of a job that was ended early. */
export const STOPPED = 'Stopped';

type Job = Pick<LinkedJob, 'metadata' | 'status'>;

/** Returns the value of the last request to stop the job. */
export const stopValueOf = ({ metadata }: Job): string | undefined =>
  metadata.annotations?.[STOP]?.slice(0, MAX_STOP_LENGTH);

/** True if a user has asked to stop the current attempt of the job, or its requested retry. */
export const isStopRequested = (job: Job): boolean =>
  stopValueOf(job) !== undefined && stopValueOf(job) !== job.status?.handledStop;

/** Returns the merge patch that stops an AdhocJob, or why it cannot be stopped. */
export function stopPatch({ metadata, status }: Job): Result<RequestPatch, string> {
  if (status?.result !== undefined && requestedRepair({ metadata, status }) !== 'retry')
    return refuse(`${metadata.name} has already ended, with the result ${status.result}`);
  return ok({
    metadata: { annotations: { [STOP]: shortHash(`after ${status?.handledStop}`, 10) } },
  });
}

/** Says what an accepted stop does to the job. */
export function stopEffect({ metadata: { name }, status }: Job): string {
  if (status?.result !== undefined) return `the requested retry of ${name} is canceled`;
  return status?.after?.state === 'Waiting'
    ? `${name} will not start, and counts as skipped`
    : `${name} will end as failed`;
}
