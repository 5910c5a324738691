import { z } from 'zod';
import { ADHOC_JOBS, API_VERSION, SERVICE_JOBS } from '../mezzoKinds.ts';

export const WHAT_IF_PATH = '/api/what-if';

/** The job kinds that a what-if request supports. */
export const IMAGINED_KINDS = { ServiceJob: SERVICE_JOBS, AdhocJob: ADHOC_JOBS } as const;

const Name = z.string().min(1).max(253);

/** Kind and metadata of the job. Its spec is validated with the schema of its kind. */
export const ImaginedHead = z.object({
  apiVersion: z.literal(API_VERSION),
  kind: z.enum(['ServiceJob', 'AdhocJob']),
  metadata: z.object({ name: Name, namespace: Name, uid: Name.optional() }),
});
