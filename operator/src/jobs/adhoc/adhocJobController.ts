import { ADHOC_JOBS, type AdhocJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { decideLinkedAdhocJob } from '../dependencies/decideLinkedAdhocJob.ts';
import { watchFollowerRuns, watchParents } from '../dependencies/dependencyWatches.ts';
import { gatherNeighbours } from '../dependencies/gatherNeighbours.ts';
import { ServiceReconciler, watchServices } from '../discovery/serviceReconciler.ts';
import { withDiscoverable } from '../discovery/withDiscoverable.ts';
import { AgentRuns } from '../perAgent/agentRuns.ts';
import type { AgentList } from '../perAgent/runAgents.ts';
import { deleteRevisions } from '../shared/deleteRevisions.ts';
import type { Prepared } from '../shared/gatherJob.ts';
import type { JobContext } from '../shared/jobContext.ts';
import { createJobController } from '../shared/jobController.ts';
import type { KindControllers } from '../shared/jobQueues.ts';
import { standsAlone } from './standsAlone.ts';

interface AdhocJobReads extends Prepared {
  /** The condition that describes the job's Service, if it has one. */
  readonly discoverable: ConditionValue | undefined;
  readonly agents: AgentList | undefined;
}

/** Runs each instance of an AdhocJob to completion, and deletes the job when it expires. */
export function createAdhocJobController(context: JobContext): KindControllers {
  const { world, clock } = context;
  const services = new ServiceReconciler('AdhocJob', context);
  const runs = new AgentRuns(context);
  return createJobController<AdhocJobObject, AdhocJobReads>({
    ...context,
    name: 'adhocJob',
    kind: 'AdhocJob',
    ref: ADHOC_JOBS,
    cache: world.adhocJobs,
    otherWatches: [
      watchServices(world, world.adhocJobs),
      ...watchParents(world, world.adhocJobs),
      ...watchFollowerRuns(world),
      ...runs.watches,
    ],
    // The template is immutable, so it gives the ports of all instances.
    prepare: async (key, job) => ({
      discoverable: await services.reconcile(key, job, { live: [], template: job.spec }),
      agents: await runs.listOf(key, job),
      isAlone: standsAlone(
        job,
        gatherNeighbours(world, { namespace: job.metadata.namespace, nowMs: clock.nowMs() }),
      ),
    }),
    decide: (facts, job, reads) =>
      withDiscoverable(
        decideLinkedAdhocJob(
          runs.gather(facts, reads?.agents),
          job,
          gatherNeighbours(world, facts),
        ),
        facts,
        reads?.discoverable,
      ),
    orphan: async ({ metadata, spec }) => {
      if (spec.perAgent) await deleteRevisions(context.kube, metadata);
    },
    forget: (key) => {
      services.forget(key);
      runs.forget(key);
    },
  });
}
