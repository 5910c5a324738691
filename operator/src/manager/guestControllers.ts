import { BoundedMap } from '../../../common/model/boundedMap.ts';
import type { Metrics } from '../../../common/ports/metrics.ts';
import { createAllowanceController } from '../guests/allowanceController.ts';
import { DaemonController } from '../guests/daemons/daemonController.ts';
import { DeadlineController } from '../guests/deadlines/deadlineController.ts';
import { MissedAgents } from '../guests/missedAgents.ts';
import { PodSetController } from '../guests/podSetController.ts';
import type { PodSetWorkloads } from '../guests/podSetWorkloads.ts';
import { createRetryReader } from '../guests/retryReader.ts';
import { RunLimits } from '../guests/runLimits.ts';
import { createSchedulerVictimRecorder } from '../guests/schedulerVictims.ts';
import { TakeBackController } from '../guests/takeBackController.ts';
import { UnplacedController } from '../guests/unplaced/unplacedController.ts';
import { UnplacedGuests } from '../guests/unplaced/unplacedGuests.ts';
import type { AllocationState } from '../offers/allocationState.ts';
import { agentsInMaintenance } from '../platform/maintenance/windows.ts';
import type { Controller } from '../runtime/controller.ts';
import type { StatusPace } from '../runtime/statusPace.ts';
import type { StatusQuestions } from '../runtime/statusQuestions.ts';
import type { BlockingPods } from '../scheduler/blockingPods/blockingPods.ts';
import type { Holds } from '../scheduler/holds/holds.ts';
import type { PreemptionController } from '../scheduler/passes/preemptionController.ts';
import type { PlaceholderController } from '../scheduler/placeholders/placeholderController.ts';
import type { WorkloadScheduler } from '../scheduler/queue/workloadScheduler.ts';
import { ownerTermsIn, type Workloads } from '../scheduler/workload.ts';
import type { Launcher } from '../tasks/launcher.ts';
import { UnheededReports } from '../workloads/unheeded/unheededReports.ts';
import type { OperatorConfig } from './operatorConfig.ts';

/** The most Deployments whose last serving Pod is remembered. */
const MAX_ROLLOUTS = 10_000;

type Options = Pick<
  ConstructorParameters<typeof PodSetController>[0],
  'world' | 'kube' | 'clock' | 'log' | 'recorder' | 'isEvicting'
> & {
  readonly metrics: Metrics;
  readonly config: Pick<OperatorConfig, 'namespace' | 'isPreview'>;
};

interface Parts {
  readonly allocation: AllocationState;
  readonly launcher: Launcher;
  readonly scheduler: WorkloadScheduler;
  readonly preemption: PreemptionController;
  readonly holds: Holds;
  readonly blockingPods: BlockingPods;
  readonly pace: StatusPace;
  readonly questions: StatusQuestions;
  readonly unplaced: UnplacedGuests;
  readonly placeholders: PlaceholderController | undefined;
}

/** Builds the controllers of the Pods that other controllers create. */
export function guestControllers(
  options: Options,
  {
    allocation,
    launcher,
    scheduler,
    preemption,
    holds,
    blockingPods,
    unplaced,
    placeholders,
    pace,
    questions,
  }: Parts,
  podSets: PodSetWorkloads,
  workloads: Workloads,
): readonly Controller[] {
  const consumption = () => ({ ledger: allocation.quotaLedger(), use: allocation.limits });
  const coming = () => launcher.assumed();
  const limits = { ...options, consumption, coming, termsOf: ownerTermsIn(workloads) };
  const missed = new MissedAgents(options.clock, () => holds.list());
  const inMaintenance = () => agentsInMaintenance(options.world, options.clock.nowMs());
  const deadlines = new DeadlineController(options);
  return [
    new PodSetController({
      ...options,
      served: new BoundedMap(MAX_ROLLOUTS),
      maxReports: options.config.isPreview ? 0 : undefined,
      allocation,
      launcher,
      scheduler,
      preemption,
      consumption,
      missed,
      daemons: unplaced.daemons,
      deadlines,
      workloads: podSets,
      preempting: () => workloads.preempting(),
      holds,
      successors: holds.successors,
      inMaintenance,
      protectHolds: blockingPods.protect,
      snapshot: () => allocation.snapshot(),
      coming,
      pace,
      questions,
    }),
    new UnplacedController({
      ...options,
      allocation,
      scheduler,
      holds,
      unplaced,
      placeholders,
      consumption,
      inMaintenance,
    }),
    new DaemonController({ ...limits, daemons: unplaced.daemons }),
    deadlines,
    createRetryReader({ ...options, workloads: podSets }),
    new RunLimits(options),
    new UnheededReports({ ...options, ownNamespace: options.config.namespace }),
    createAllowanceController(options),
    createSchedulerVictimRecorder({ ...options, workloads }),
    new TakeBackController({ ...limits, missed, ownNamespace: options.config.namespace }),
  ];
}
