import { ADHOC_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import type { Controller } from '../../runtime/controller.ts';
import { createJobController, type JobContext } from '../shared/jobController.ts';
import { decideAdhocJob, expiryOf } from './decideAdhocJob.ts';

/** Runs each instance of an AdhocJob to completion, and deletes the job when it expires. */
export const createAdhocJobController = (context: JobContext): Controller =>
  createJobController({
    ...context,
    name: 'adhocJob',
    kind: 'AdhocJob',
    ref: ADHOC_JOBS,
    cache: context.world.adhocJobs,
    decide: decideAdhocJob,
    isExpired: (facts) => (expiryOf(facts) ?? Number.POSITIVE_INFINITY) <= facts.nowMs,
  });
