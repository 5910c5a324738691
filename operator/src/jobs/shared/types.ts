import type { JobFault, JobKind, PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import type { PendingReport } from '../../placement/decidePendingReport.ts';
import type { Replaceable, ReplaceableInput } from '../../placement/decideReplaceable.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import type { Intent } from '../../tasks/rules/podState.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { ClaimStarts } from '../claims/decideClaims.ts';
import type { ChosenTemplates } from '../service/chooseTemplate.ts';
import type { ConfigFacts } from '../service/followedConfig.ts';
import type { MeasuredUsage } from '../sizing/sizingStatus.ts';
import type { RevisionSpec } from './revision.ts';
import type { ComingPod } from './rules/slots.ts';

/** A template of a job, with the requirements of its instances. */
export interface JobTemplate extends ClaimStarts {
  readonly hash: string;
  readonly group: TaskGroup;
  readonly spec: RevisionSpec;
}

/** The answer of the webhook that decides on a step of an update. */
export interface StepAnswer {
  /** Unset if the webhook has not decided yet. */
  readonly allowed?: boolean;
  readonly detail: string;
}

/** All inputs to the decision about one job. */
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
  /** All templates of the job. Unset for a job without updates, which has a single template. */
  readonly templates?: ChosenTemplates;
  /** The condition that describes the job's Services. Unset if it has none. */
  readonly discoverable?: ConditionValue;
  /** The config maps and secrets that the job follows, if any. */
  readonly config?: ConfigFacts;
  /** The answer of the webhook that approves the job's update. Unset if no webhook was called. */
  readonly stepAnswer?: StepAnswer;
  /** Measured resource usage of the job's instances, if available. */
  readonly measured?: MeasuredUsage;
  /** The previous template, while instances are being updated to another template. */
  readonly former?: JobTemplate;
  /** A claim that tasks on two agents cannot mount together: see `ClaimsVerdict`. */
  readonly exclusiveClaim?: string;
  /** Every Pod of this job, dead ones included. */
  readonly tasks: readonly TaskView[];
  /** Agents that maintenance windows are draining. */
  readonly emptied: ReadonlySet<string>;
  /** An error in the job's spec. No new tasks start until it is corrected. */
  readonly fault: JobFault | undefined;
  /**
   * Why the requested template cannot start. The update waits, and these facts describe the former
   * template instead.
   */
  readonly refusal?: JobFault;
  /**
   * True when new instances cannot start for now: a claim is unusable, or their last Pod was
   * refused.
   */
  readonly isTargetBlocked?: boolean;
  /** Why the API server refused the last Pod. */
  readonly rejection: JobFault | undefined;
  readonly pendingReport: PendingReport | undefined;
  /**
   * Returns the working tasks that an update may stop because their successors fit. Evaluates the
   * whole cluster.
   */
  readonly replaceable: (wish: ReplaceableInput<TaskView>) => Replaceable<TaskView>;
  /**
   * Returns the time since which a live task has been ready or not ready, as observed by this
   * process.
   */
  readonly standsSinceMs: (task: TaskView) => number;
  /**
   * Time since which instances have been pending. It is the current time if none were pending
   * before.
   */
  readonly pendingSinceMs: number;
  readonly nowMs: number;
  readonly retentionMs: number;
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
  readonly flaps: number;
  readonly failures: number;
  /** The task is THROTTLED until this time. */
  readonly notBeforeMs: number | undefined;
}

export interface KillOrder {
  readonly task: TaskView;
  readonly intent: Intent;
  readonly why: string;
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
  readonly releases: readonly TaskView[];
  readonly condition: ConditionValue;
  /** True if `status` reports instances that only wait for an offer. */
  readonly isQueued: boolean;
  readonly wakeAtMs: number | undefined;
}
