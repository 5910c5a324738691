import type { PendingTask } from '../../../../common/model/job.ts';
import type { PreemptionPlan } from '../../placement/preemption/decidePreemption.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Preemption } from '../workload.ts';
import type { GatheredState } from './gatherPreemption.ts';

/** What a pass has decided for the waiting tasks of one workload: the input of `commitPlan`. */
export interface Plan {
  readonly planned: readonly PlannedTask[];
  readonly state: GatheredState;
  /** True for the missing members of a gang. Either all of them get their room, or none does. */
  readonly isWhole?: boolean;
  /** Called once the plan is stored. It ends the other holds whose room the stored tasks take. */
  readonly onStored?: (stored: readonly PlannedTask[]) => Promise<void>;
}

/** The result of `commitPlan`. */
export interface Committed {
  /** The tasks that now have a hold. */
  readonly stored: readonly PlannedTask[];
  /** The reason, if an eviction is refused. */
  readonly refusal?: string | undefined;
  /** True if the plan has counted on another that was not stored. */
  readonly isOutdated?: true;
}

/** One waiting task, with the agent and the victims that were chosen for it. */
export interface PlannedTask {
  readonly task: PendingTask;
  readonly plan: PreemptionPlan;
  /** The running task that `task` replaces in an update. */
  readonly old?: TaskView;
  /** The victims whose eviction gets its dry run later, as it can pass only once their replacements are ready. */
  readonly askedLater?: readonly TaskView[];
  /** Set if the victims move to other agents: the fields in which the stored record differs from a preemption's. */
  readonly move?: Pick<
    Preemption,
    'rule' | 'victims' | 'moves' | 'readyBy' | 'graceDeadline' | 'message'
  >;
}
