import type { JobKind, PendingTask, TaskGroup } from '../../model/job.ts';
import type { Intent } from '../../state/podState.ts';
import type { ComingPod } from '../../state/slots.ts';
import type { ConditionValue } from '../shared/conditions.ts';
import type { Measured } from '../sizing/sizingStatus.ts';
import type { TaskView } from '../task/taskView.ts';
import type { ChosenTemplates } from './chooseTemplate.ts';
import type { ClaimStarts } from './decideClaims.ts';
import type { PendingReport } from './decidePendingReport.ts';
import type { Replaceable, ReplaceableInput } from './decideReplaceable.ts';
import type { ConfigFacts } from './followedConfig.ts';
import type { RevisionSpec } from './revision.ts';

/** Why a job cannot run as written, or why its tasks are refused. */
export interface JobFault {
  readonly reason: string;
  readonly message: string;
  /** When it is retried automatically; absent: only after the job was corrected. */
  readonly retryAtMs?: number;
  /** The template of the Pod that the API server refused; absent for other faults. */
  readonly templateHash?: string;
}

/** A template of a job, with what its instances need. */
export interface JobTemplate extends ClaimStarts {
  readonly hash: string;
  readonly group: TaskGroup;
  readonly spec: RevisionSpec;
}

/** The answer of the webhook that decides on a step of an update. */
export interface StepAnswer {
  /** Absent: it has not decided yet. */
  readonly allowed?: boolean;
  readonly detail: string;
}

export type ReplaceWish = Pick<
  ReplaceableInput<TaskView>,
  'candidates' | 'count' | 'leaving' | 'owed'
>;

/** Everything from which the decision about one job is made. */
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
  /** All templates of the job; absent for a job without updates, which has only one. */
  readonly templates?: ChosenTemplates;
  /** The condition about its Services; absent without them. */
  readonly discoverable?: ConditionValue;
  /** The config maps and secrets that it follows; absent: none. */
  readonly config?: ConfigFacts;
  /** The answer of the webhook that decides on its update; absent: none was asked. */
  readonly stepAnswer?: StepAnswer;
  /** Measured usage of its instances; absent: not measured. */
  readonly measured?: Measured;
  /** The previous template, while instances get another one. */
  readonly former?: JobTemplate;
  /** A claim that tasks on two agents cannot mount together: see `ClaimsVerdict`. */
  readonly exclusiveClaim?: string;
  /** Every Pod of this job, dead ones included. */
  readonly tasks: readonly TaskView[];
  /** Agents that maintenance windows are draining. */
  readonly emptied: ReadonlySet<string>;
  /** The job itself is wrong: nothing new starts until it is corrected. */
  readonly fault: JobFault | undefined;
  /**
   * Why the requested template cannot start. Its update waits, and these facts have the former
   * template in its place.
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
  /** Which working tasks an update may stop, since their successors fit. Evaluates the whole cluster. */
  readonly replaceable: (wish: ReplaceWish) => Replaceable<TaskView>;
  /** Since when a live task has been ready, or not ready, as this process saw it. */
  readonly standsSinceMs: (task: TaskView) => number;
  /** Since when instances are pending; now, if none were before. */
  readonly pendingSinceMs: number;
  readonly nowMs: number;
  readonly isoOf: (ms: number) => string;
  readonly parseTime: (iso: string) => number;
  readonly retentionMs: number;
  /** Pods of this job that are being created. */
  readonly coming: readonly ComingPod[];
  /** Until then creates of a former leader may arrive; undefined: there was no former leader. */
  readonly strangersUntilMs: number | undefined;
}

export interface DemandSlot {
  readonly task: PendingTask;
  /** Its template, if not the current one. */
  readonly former?: JobTemplate;
  readonly flaps: number;
  readonly failures: number;
  /** THROTTLED until then. */
  readonly notBeforeMs: number | undefined;
}

export interface KillOrder {
  readonly task: TaskView;
  readonly intent: Intent;
  readonly why: string;
  readonly keepsLogs?: boolean;
  /** Removes it from the Services of its job now; `begunKills` stops it when callers have noticed. */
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
  readonly wakeAtMs: number | undefined;
}
