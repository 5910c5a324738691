import type { AgentId } from '../../../../common/model/ids.ts';
import type { JobFault, TaskGroup } from '../../../../common/model/job.ts';
import type { FormerProcess } from '../../../../common/model/processes/probation.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type {
  Replaceable,
  ReplaceableInput,
  UnplacedSuccessor,
} from '../../placement/decideReplaceable.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import type { TaskMove } from '../../scheduler/workload.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { BudgetOutcome } from '../budget/budgetReconciler.ts';
import type { PerAgentFacts } from '../perAgent/gatherPerAgent.ts';
import type { ConfigFacts } from '../shared/followedConfig.ts';
import type { JobFacts, JobPlan } from '../shared/types.ts';
import type { MeasuredUsage } from '../sizing/sizingStatus.ts';
import type { JobState } from '../state/decideState.ts';
import type { ChosenTemplates } from './chooseTemplate.ts';
import type { IsAgentDown } from './rules/lostAgents.ts';
import type { Readiness } from './rules/readiness.ts';
import type { SeenRequests } from './rules/requests.ts';

/** The answer of the webhook that decides on a step of an update. */
export interface StepAnswer {
  /** Unset if the webhook has not decided yet. */
  readonly allowed?: boolean;
  readonly detail: string;
}

/** Objects related to a ServiceJob, which are read before the decision. */
export interface ServiceJobReads {
  /** All templates of the job. Unset while the operator lacks permission to read them. */
  readonly templates?: ChosenTemplates;
  /** The hashes of live tasks whose templates differ from the target only in their constraints. */
  readonly samePodHashes?: ReadonlySet<string>;
  /** Which processes worked before the present update. */
  readonly formerProcesses?: readonly FormerProcess[] | undefined;
  /** The owner's requests, as the next status records them. */
  readonly requests?: SeenRequests;
  /**
   * Why the requested template cannot start. The update waits, and these facts describe the former
   * template instead.
   */
  readonly refusal?: JobFault | undefined;
  /** The condition that describes the job's Services. Unset if it has none. */
  readonly discoverable?: ConditionValue;
  /** The state of the job's PodDisruptionBudget. */
  readonly budget?: BudgetOutcome;
  /** The config maps and secrets that the job follows, if any. */
  readonly config?: ConfigFacts;
  /** The answer of the webhook that approves the job's update. Unset if no webhook was called. */
  readonly stepAnswer?: StepAnswer;
  /** Set if the job has volumeClaimTemplates or OrderedReady. */
  readonly state?: JobState;
  /** Measured resource usage of the job's instances, if available. */
  readonly measured?: MeasuredUsage;
}

export type SharedFacts = JobFacts<
  ServiceJobObject['spec'],
  NonNullable<ServiceJobObject['status']>
>;

/** The inputs that say which update is requested, and how far it has come. */
export type UpdateFacts = SharedFacts & ServiceJobReads;

/** All inputs to the decision about one ServiceJob. */
export interface ServiceJobFacts extends UpdateFacts, PerAgentFacts {
  /** A claim that tasks on two agents cannot mount together: see `ClaimsVerdict`. */
  readonly exclusiveClaim?: string;
  /** Agents that are being drained: see `drainingAgentsOf`. */
  readonly drainingAgents: ReadonlySet<string>;
  /** The unfinished moves of the job's tasks. */
  readonly moves?: readonly TaskMove[] | undefined;
  readonly isAgentDown: IsAgentDown;
  /** Returns the attributes of an agent; undefined if they are not known. */
  readonly attributesOf: (agent: string) => Readonly<Record<string, string>> | undefined;
  /**
   * True when new instances cannot start for now: a claim is unusable, their last Pod was refused,
   * or only the former template finds room.
   */
  readonly isTargetBlocked?: boolean;
  /** True if all members of a gang restart with the former template: see `restoresGang`. */
  readonly isGangRestored?: boolean;
  /**
   * The instances that the update has stopped and whose successors have found no room, although a
   * task of the former template would fit or could preempt.
   */
  readonly withoutRoom?: ReadonlySet<number>;
  /**
   * Returns the working tasks that an update may stop because their successors fit. It evaluates the
   * whole cluster, and changes nothing.
   */
  readonly replaceable: (wish: ReplaceableInput<TaskView>) => Replaceable<TaskView>;
  /** Returns the needs of a task's successor once that task has ended. Default: `group`. */
  readonly successorGroupOf?: (old: TaskView) => TaskGroup;
  /** Returns how long this process has sought room for an instance. It is 0 if it does not. */
  readonly queuedForMs: (instance: number) => number;
  /** Returns what this process has observed of a task's readiness. */
  readonly readinessOf: (task: TaskView) => Readiness;
}

/** The room that an update has found, or has not found, for the successors of its next tasks. */
export interface SuccessorRoom {
  /** The agent on which the successor of each chosen task fits. */
  readonly agents: ReadonlyMap<TaskView, AgentId>;
  /** The tasks that are next in turn, and keep running while their successors preempt. */
  readonly preempting: readonly TaskView[];
  /** The successors that are next in turn and fit nowhere. A new node could help them. */
  readonly unplaced: readonly UnplacedSuccessor[];
}

export const NO_SUCCESSORS: SuccessorRoom = { agents: new Map(), preempting: [], unplaced: [] };

export interface ServiceJobPlan extends JobPlan<ServiceJobFacts['status']> {
  readonly successors: SuccessorRoom;
}

export type UpdateStatus = NonNullable<ServiceJobFacts['status']['update']>;

/** The instance numbers of a job. */
export interface JobNumbers {
  /** The numbers that the job has after its update. */
  readonly own: ReadonlySet<number>;
  /** The numbers that need a task now, ascending. */
  readonly instances: readonly number[];
  /** The number of extra instances that the update asks for. */
  readonly surge: number;
}

/** Something outside the job that an update waits for. */
export interface Stall {
  /** Maximum wait; undefined means no limit. */
  readonly maxWaitSeconds: number | undefined;
  /** The thing that is missing, such as `no capacity`. */
  readonly lack: string;
  readonly detail: string;
}
