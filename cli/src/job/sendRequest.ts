import type { RequestPatch } from '../../../common/model/dependencies/request.ts';
import type { Result } from '../../../common/model/result.ts';
import { withCause } from '../cause.ts';
import type { Answer, Call } from '../command.ts';
import type { JobObject } from '../objects.ts';
import { resourceOf } from './findJob.ts';

/** Annotates an AdhocJob with a request and the user's reason. Throws the refusal of a request. */
export async function sendRequest(
  job: JobObject,
  request: Result<RequestPatch, string>,
  call: Call,
): Promise<Answer['data']> {
  if (!request.ok) throw new Error(request.refusal);
  const cause: { readonly metadata?: { readonly annotations: object } } = withCause({}, job, call);
  const annotations = { ...cause.metadata?.annotations, ...request.value.metadata.annotations };
  return await call.cluster.patch(resourceOf(job), job.metadata.name, {
    metadata: { annotations },
  });
}
