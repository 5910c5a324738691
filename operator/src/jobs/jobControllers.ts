import type { PriorityClasses } from '../../../common/model/job.ts';
import { Semaphore } from '../../../common/system/semaphore.ts';
import type { AllocationState } from '../offers/allocationState.ts';
import type { Controller } from '../runtime/controller.ts';
import { rememberFor } from '../runtime/rememberFor.ts';
import { CONCURRENT_CREATIONS } from '../tasks/launcher.ts';
import { ProbeResults } from '../tasks/probeResults.ts';
import type { RunnerSource } from '../tasks/runnerPod.ts';
import { PodTrials } from '../workloads/podTrials.ts';
import { createAdhocJobController } from './adhoc/adhocJobController.ts';
import { createCronJobController } from './cron/cronJobController.ts';
import type { PreparationOptions } from './service/prepareServiceJobs.ts';
import { createServiceJobController } from './service/serviceJobController.ts';
import type { JobContext } from './shared/jobContext.ts';
import { joinKinds } from './shared/jobQueues.ts';
import { ProcessWatch } from './shared/processWatch.ts';

interface Options
  extends Omit<
      JobContext,
      'snapshot' | 'currentSnapshot' | 'restarts' | 'trials' | 'probes' | 'processes'
    >,
    PreparationOptions {
  readonly allocation: Pick<AllocationState, 'snapshot'>;
  readonly priorityClasses: PriorityClasses;
  readonly runner?: RunnerSource | undefined;
  readonly clusterPicksUser?: boolean | undefined;
}

/** Maximum age of the snapshot that jobs use to explain why their instances are pending. */
const REPORT_SNAPSHOT_MS = 500;

/** Builds the controllers of ServiceJobs, AdhocJobs and CronJobs. */
export function createJobControllers(options: Options): readonly Controller[] {
  const { allocation, log, causes, sizing, webhook, updateWebhooks, priorityClasses, ...shared } =
    options;
  const { world, kube, clock, recorder, jobChanges } = shared;
  const trials = new PodTrials({ ...shared, priorityClasses });
  const context: JobContext = {
    ...shared,
    snapshot: rememberFor(clock, REPORT_SNAPSHOT_MS, () => allocation.snapshot()),
    currentSnapshot: () => allocation.snapshot(),
    restarts: new Semaphore(CONCURRENT_CREATIONS),
    trials,
    probes: new ProbeResults(kube, clock),
    processes: new ProcessWatch({ world, podLogs: options.podLogs, clock, log }),
  };
  const preparation = { log, causes, sizing, webhook, updateWebhooks, podLogs: options.podLogs };
  return [
    ...joinKinds({
      ServiceJob: createServiceJobController(context, preparation),
      AdhocJob: createAdhocJobController(context),
    }),
    createCronJobController({ world, kube, clock, recorder, sizing, jobChanges, trials }),
  ];
}
