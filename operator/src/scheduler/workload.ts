import type { z } from 'zod';
import type { FrameworkId, RolePath } from '../../../common/model/ids.ts';
import type { PendingTask, TaskGroup, Tier } from '../../../common/model/job.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { PreemptedRecord, PreemptionRecord } from '../../../common/schema/crd/common.ts';
import type { GatheringRecord } from '../../../common/schema/crd/gathering.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';

/**
 * An object whose tasks the scheduler manages: the scheduler places them, explains why they wait,
 * and preempts other tasks for them. A `Workload` is an immutable view of one version of that
 * object; `Workloads.get` returns the current version.
 *
 * Source: Kueue, `GenericJob` in `pkg/controller/jobframework/interface.go`.
 */
export interface Workload<Task extends Demand = Demand> {
  /** `kind/namespace/name`. */
  readonly key: string;
  /** The name in the events of its victims. Default: `key`. */
  readonly title?: string;
  /** Distinguishes workloads that reuse a key. */
  readonly uid: string;
  readonly createdAtMs?: number | undefined;
  /** The object that receives events. */
  readonly object: KubeObject;
  readonly role: RolePath;
  /** Set for an external framework, which gets its room as an offer. */
  readonly framework?: FrameworkId;
  /** The current tier and priority. They also apply to tasks that are already running. */
  readonly tier: Tier;
  readonly priority: number;
  /** Preemption prefers victims that leave the workload this many ready tasks. */
  readonly minAvailable?: number | undefined;
  readonly gang?: TaskGroup['gang'];
  /**
   * Returns when its tasks are stopped at the latest, or infinity if they have no time limit. If
   * none runs, it assumes a start at `startMs`. Absent if the tasks never end by themselves.
   */
  readonly deadlineMs?: ((startMs: number) => number) | undefined;

  /** The tasks that need an agent. Call `WorkloadScheduler.sync` after they change. */
  readonly pending: readonly Task[];
  /** False until a new leader has read the pending tasks. Default: true. */
  readonly isPendingKnown?: boolean;
  /**
   * Builds the Pod that starts a placed task, complete except for its node. For that Pod,
   * `jobOfPod` must return the workload's key and uid, and the task's instance.
   */
  buildPod(task: Task): Pod;
  /**
   * Asks the workload to update its report of why its tasks wait. Called when the API server starts
   * or stops refusing their Pods. The workload gets the reason from `WorkloadScheduler.rejectionOf`
   * or `explainWaiting`, and writes it where users will see it.
   */
  requestReport(): void;

  /**
   * False once the workload will not run this instance. The answer must come from stored state,
   * because a new leader continues preemptions before it knows the pending tasks.
   */
  needs(instance: number): boolean;
  readonly records: PreemptionRecords;
  /**
   * Replaces the given records in durable storage.
   * Errors: `conflict` if the object has changed since this view was read.
   */
  saveRecords(records: Partial<PreemptionRecords>): Promise<void>;
}

/** Finds the current workloads. */
export interface Workloads {
  get(key: string): Workload | undefined;
  /** Returns the workloads with an open preemption. Every allocation cycle calls it. */
  preempting(): readonly Workload[];
  /** Returns the workloads for which room is gathered. Every allocation cycle calls it. */
  gathering(): readonly Workload[];
  /** Changes whenever the tier, priority, gang or `minAvailable` of a workload may have changed. */
  readonly version: number;
}

/** Returns the task group of an instance, or undefined if the instance is not pending. */
export const pendingGroupOf = (
  workloads: Pick<Workloads, 'get'>,
  { jobKey, instance }: { readonly jobKey: string; readonly instance: number },
): TaskGroup | undefined =>
  workloads.get(jobKey)?.pending.find(({ task }) => task.instance === instance)?.task.group;

/** A pending task, and the conditions that decide when its launch is attempted. */
export interface Demand {
  readonly task: PendingTask;
  readonly notBeforeMs: number | undefined;
  /** After a change of the template, a refused task is retried immediately. */
  readonly templateHash: string;
}

export type Preemption = z.infer<typeof PreemptionRecord>;
export type Gathering = z.infer<typeof GatheringRecord>;
export type Preempted = z.infer<typeof PreemptedRecord>;

export interface PreemptionRecords {
  /** Preemptions that make room for the workload's tasks. A new leader resumes the open ones. */
  readonly preemptions: Preemption[];
  /** Evictions of the workload's own tasks. */
  readonly preempted: Preempted[];
  readonly gathering?: Gathering | undefined;
}
