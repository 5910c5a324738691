import type { KillCause } from '../../../../common/model/causes/stopCause.ts';
import type { IndexRanges } from '../../../../common/model/indexRanges.ts';
import type { JobFault, JobKind, PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import type { ProcessProbation } from '../../../../common/model/processes/plan.ts';
import type { AdhocJobObject, ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { PendingReport } from '../../placement/decidePendingReport.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import type { PlannedRoom } from '../../scheduler/holds/assumedHolds.ts';
import type { Intent } from '../../tasks/rules/podState.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { ClaimStarts } from '../../workloads/claims/decideClaims.ts';
import type { RevisionSpec } from '../../workloads/revisionSpec.ts';
import type { GangPlan } from '../gang/decideGang.ts';
import type { RoleReport } from './jobRole.ts';
import type { ComingPod } from './rules/slots.ts';

/** A template of a job, with the requirements of its instances. */
export interface JobTemplate extends ClaimStarts {
  readonly hash: string;
  readonly group: TaskGroup;
  readonly spec: RevisionSpec;
}

/** The status of a job of either kind. */
export type JobStatus = NonNullable<AdhocJobObject['status']> &
  NonNullable<ServiceJobObject['status']>;

/** The slots of a steady job that one decision covers. */
export interface JobPart {
  readonly instances: readonly number[];
  readonly tasks: readonly TaskView[];
  /** The job's other live instances. All of them are ready, with the job's template. */
  readonly others: ReadonlySet<number>;
}

/** A job whose slots can be decided separately: see `decideSteady` and `decideSteadyRun`. */
export interface SteadyJob {
  /** The instances that the plan covers. */
  readonly instances: readonly number[];
  /** A ready task that is in every part, where it stands for those that are left out. */
  readonly sample: TaskView;
  /** The names of the Pods that the failures in the status are derived from. */
  readonly failed: readonly string[];
  /** The instances whose result is in the stored status. */
  readonly ended?: IndexRanges;
}

/** The inputs to the decision about a job of either kind. */
export interface JobFacts<Spec, Status> extends ClaimStarts {
  readonly kind: JobKind;
  readonly key: string;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly uidHash: string;
  readonly generation: number;
  readonly stopping: boolean;
  readonly spec: Spec;
  readonly status: Status;
  readonly group: TaskGroup;
  /** Hash of the template of new instances. */
  readonly templateHash: string;
  /** The previous template, while instances are being updated to another template. */
  readonly former?: JobTemplate;
  /** Every Pod of this job or of `part`, dead ones included. */
  readonly tasks: readonly TaskView[];
  readonly part?: JobPart | undefined;
  /** True if the restarts of the plan do not begin: the update's next step decides them again. */
  readonly defersRestarts?: boolean;
  /** True if the start of the job may stay unwritten: see `gatherWait`. */
  readonly isAlone?: boolean | undefined;
  readonly gang?: GangPlan;
  readonly roleReport?: RoleReport;
  /** How many more tasks may start in a closed role, if the job asks for more than its allowance. */
  readonly allowedStarts?: number | undefined;
  /** Why the instances beyond a full allowance are refused. */
  readonly growthFault?: string | undefined;
  /** An error in the job's spec, or the `fault` of its gang. No new tasks start while it is set. */
  readonly fault: JobFault | undefined;
  /** Why the API server refused the last Pod. */
  readonly rejection: JobFault | undefined;
  readonly pendingReport: PendingReport | undefined;
  /**
   * Time since which instances have been pending. It is the current time if none were pending
   * before.
   */
  readonly pendingSinceMs: number;
  readonly nowMs: number;
  readonly retentionMs: number;
  /** The instances that have Pods which are kept for their logs. */
  readonly keptInstances?: readonly number[] | undefined;
  /** Pods of this job that are being created. */
  readonly coming: readonly ComingPod[];
  /**
   * Time until which Pod creations by the previous leader may still arrive. Undefined if there was
   * no previous leader.
   */
  readonly previousLeaderWritesUntilMs: number | undefined;
}

export interface DemandSlot {
  readonly task: PendingTask;
  /** The task's template, if it is not the job's current template. */
  readonly former?: JobTemplate;
  /** True if kube-scheduler must bind a claim of this instance together with the Pod. */
  readonly isBoundLater?: boolean;
  /** What an update demands of the task's processes. */
  readonly probation?: ProcessProbation;
  readonly flaps: number;
  readonly failures: number;
  /** The task is THROTTLED until this time. */
  readonly notBeforeMs: number | undefined;
}

export interface KillOrder {
  readonly task: TaskView;
  readonly intent: Intent;
  readonly why: string;
  readonly killCause?: KillCause | undefined;
  readonly keepsLogs?: boolean;
  /**
   * Only remove the task from its job's Services for now. `begunKills` stops it once callers have
   * had time to notice.
   */
  readonly leavesFirst?: boolean;
  /** Annotations on the killed Pod that its successor reads. */
  readonly annotations?: { readonly [name: string]: string };
}

/** The next steps for one job, applied in the order of the fields. */
export interface JobPlan<Status> {
  /** Written first: the end of a task must be recorded before its Pod is released. */
  readonly status: Status;
  readonly demand: readonly DemandSlot[];
  readonly kills: readonly KillOrder[];
  /** The successors that preempt while their old tasks run. */
  readonly preempting?: readonly (DemandSlot & { readonly old: TaskView })[];
  /** The room that the successors of `kills` need. It is held until their own holds begin. */
  readonly rooms?: readonly PlannedRoom[];
  /** The tasks whose kill reason is removed, because their restart was interrupted. */
  readonly spared?: readonly TaskView[];
  /** The tasks that get the job's template hash, because a new Pod would be the same. */
  readonly relabels?: readonly TaskView[];
  readonly releases: readonly TaskView[];
  readonly condition: ConditionValue;
  /** True if `status` reports instances that only wait for their turn. */
  readonly isQueued: boolean;
  /** True if the job is to be deleted, because its time to live has expired. */
  readonly isExpired?: boolean;
  /** The instances that an update is going to stop after those in `kills`. */
  readonly upcoming?: readonly number[] | undefined;
  readonly steady?: SteadyJob | undefined;
  readonly wakeAtMs: number | undefined;
}
