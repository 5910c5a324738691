import { ok, type Result, refuse } from '../result.ts';
import type { LinkedJob } from './linkedJob.ts';

/**
 * The annotation that ends an AdhocJob early. Any value counts. A retry records the value in
 * `status.retry.stop`, so a request stops only one attempt.
 */
const STOP = 'mezzo.dev/stop';
export const MAX_STOP_LENGTH = 256;

/** The reason of the `Succeeded` condition of a job that was ended early. */
export const STOPPED = 'Stopped';

type Job = Pick<LinkedJob, 'metadata' | 'status'>;

/** Returns the value of the last request to stop the job. */
export const stopValueOf = ({ metadata }: Job): string | undefined =>
  metadata.annotations?.[STOP]?.slice(0, MAX_STOP_LENGTH);

/** True if a user has asked to stop the current attempt of the job. */
export const isStopRequested = (job: Job): boolean =>
  stopValueOf(job) !== undefined && stopValueOf(job) !== job.status?.retry?.stop;

/** A merge patch that asks the operator to do something with an AdhocJob. */
export interface RequestPatch {
  readonly metadata: { readonly annotations: { readonly [name: string]: string } };
}

/** Returns the merge patch that stops an AdhocJob, or why it cannot be stopped. */
export function stopPatch({ metadata, status }: Job): Result<RequestPatch, string> {
  if (status?.result !== undefined)
    return refuse(`${metadata.name} has already ended, with the result ${status.result}`);
  return ok({
    metadata: { annotations: { [STOP]: `attempt-${(status?.retry?.count ?? 0) + 1}` } },
  });
}
