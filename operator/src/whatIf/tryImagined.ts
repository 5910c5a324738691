import { templateHashOf } from '../jobs/shared/revision.ts';
import { trialOf } from '../jobs/shared/tryTemplate.ts';
import { PodTrials, type Trial } from '../workloads/podTrials.ts';
import type { SupposedCluster } from './supposeCluster.ts';
import type { ImaginedJob } from './types.ts';

/** The owner reference of a Pod needs a uid, and a new job has none. */
const IMAGINED_UID = 'what-if';

/**
 * Makes a fresh dry run of the job's Pod. It shares no cache with existing jobs, so that a question
 * cannot change how they are placed.
 */
export function tryImagined(options: SupposedCluster, { kind, job }: ImaginedJob): Promise<Trial> {
  // The API server refuses every Pod of a namespace that does not exist yet.
  if (options.newNamespaces.has(job.metadata.namespace ?? ''))
    return Promise.resolve({ kind: 'undecided', isSizeUnknown: false });
  const owner = { ...job, metadata: { ...job.metadata, uid: IMAGINED_UID } };
  const template = { hash: templateHashOf(job), spec: job.spec };
  return trialOf({ kind, world: options.world, trials: new PodTrials(options) }, owner, template);
}

/** Returns why the API server would refuse the job's Pods, if it would. */
export function refusalText(trial: Trial, { job, mayReadClaims }: ImaginedJob): string | undefined {
  const fault = trial.kind === 'admitted' ? undefined : trial.fault;
  // A missing service account or an unreachable webhook may be gone when the job is applied.
  if (fault === undefined || fault.reason === 'PodUnavailable') return undefined;
  return mayReadClaims
    ? fault.message
    : `the API server would refuse the job's Pods in namespace ${job.metadata.namespace} (${fault.reason}); the job's status will say why`;
}
