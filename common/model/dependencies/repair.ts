import { ok, type Result, refuse } from '../result.ts';
import { isSkipped, type LinkedJob } from './linkedJob.ts';
import { cronOfRun } from './round.ts';
import type { RequestPatch } from './stop.ts';

/**
 * The annotations that request the repair of a failed AdhocJob. The value is the job's
 * `status.finishedAt`, so a request applies to one failure, however often it is sent.
 */
const REQUESTS = { retry: 'mezzo.dev/retry', succeed: 'mezzo.dev/mark-succeeded' } as const;

/** On a run that was created without all its parameters: why. Such a run cannot be retried. */
export const PARAMETER_FAULT = 'mezzo.dev/parameter-fault';

export type Repair = keyof typeof REQUESTS;

type Job = Pick<LinkedJob, 'metadata' | 'status'>;

/** Returns the repair that was requested and has not been carried out. */
export function requestedRepair({
  metadata: { annotations = {} },
  status,
}: Job): Repair | undefined {
  if (status?.result !== 'Failed' || status.finishedAt === undefined) return undefined;
  if (annotations[REQUESTS.succeed] === status.finishedAt) return 'succeed';
  if (annotations[PARAMETER_FAULT] !== undefined) return undefined;
  const isRequested = annotations[REQUESTS.retry] === status.finishedAt;
  return isRequested && status.retry?.of !== status.finishedAt ? 'retry' : undefined;
}

/** Returns the merge patch that requests a repair of an AdhocJob, or why it cannot be repaired. */
export function repairPatch(job: LinkedJob, repair: Repair): Result<RequestPatch, string> {
  const {
    metadata: { name, annotations },
    spec,
    status,
  } = job;
  if (status?.result !== 'Failed' || status.finishedAt === undefined)
    return refuse(
      `${name} has ${status?.result === undefined ? 'not ended' : 'succeeded'}; only a failed or skipped job can be run again or marked as succeeded`,
    );
  if (repair === 'retry' && annotations?.[PARAMETER_FAULT] !== undefined)
    return refuse(
      `${name} was created without all its parameters; start a new run: mezzo job run ${cronOfRun(job)} --set NAME=VALUE`,
    );
  const failed = status.after?.parents.find(
    (parent) =>
      parent.state === 'Failed' &&
      spec.after?.some((entry) => entry.job === parent.job && entry.until !== 'Ended'),
  );
  if (repair === 'retry' && isSkipped(job) && failed !== undefined)
    return refuse(
      `${name} would be skipped again, because ${status.after?.cause}; ${name} follows by itself once ${failed.job} succeeds, or is removed from its spec.after`,
    );
  return ok({ metadata: { annotations: { [REQUESTS[repair]]: status.finishedAt } } });
}
