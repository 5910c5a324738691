import type { Change } from '../../model/changes.ts';
import type { LivePod, PreemptionRecord } from '../../model/observed/cluster.ts';
import type { Scene, SharedJob } from '../../model/observed/scene.ts';
import type { View } from '../../model/shares/standings.ts';

/** Facts about earlier versions of the Kubernetes objects. Times are on the wall clock. */
export interface Past {
  /** When the user last changed something. */
  editedMs: number;
  /** When the user last did something other than submit a job. */
  reconfiguredMs: number;
  /** The user's changes, and the Quotas that took effect later than they were written. */
  readonly edits: { readonly change: Change | undefined; readonly atMs: number }[];
  /** When each task finished. */
  readonly finishedMs: number[];
  /** When the operator was last seen without the lease. */
  leaderSinceMs: number;
  /** The created task Pods, each with the scene before it and the scenes of the last moments. */
  readonly launches: {
    readonly job: SharedJob;
    readonly name?: string;
    readonly node: string;
    readonly scene: Scene;
    readonly recent?: readonly Scene[];
  }[];
  readonly evictions: {
    readonly job: string;
    readonly node: string;
    readonly rule: string | undefined;
    readonly atMs: number;
  }[];
}

export interface Moment extends View {
  readonly past: Readonly<Past>;
}

/**
 * The new preemption records of one status write. In the scene, older records have been carried out
 * and terminating Pods have ended.
 */
export interface Decision extends Moment {
  readonly job: SharedJob;
  readonly records: readonly (PreemptionRecord & { readonly tasks: readonly LivePod[] })[];
}

/** The creation of a task's Pod. The scene lacks that Pod. */
export interface Launch extends Moment {
  readonly job: SharedJob;
  readonly pod: LivePod;
}

/** A change of an existing `status.gathering`. */
export interface HoldChange extends Moment {
  readonly job: SharedJob;
  readonly before: NonNullable<SharedJob['status']['gathering']>;
  /** When the previous version was written. */
  readonly beforeMs: number;
  /** Whether another operator wrote the previous version. */
  readonly isAfterRestart: boolean;
}

/** A state that is a fault if it lasts for `seconds` under one leader. */
export interface Suspicion {
  readonly kind: string;
  /** The job, or another subject. */
  readonly job: Pick<SharedJob, 'name'>;
  readonly seconds: number;
  readonly detail?: string;
}

/** One invariant. The judges of events yield the kinds of the faults that they find. */
export interface SharingOracle {
  readonly onDecision?: (decision: Decision) => Iterable<string>;
  readonly onLaunch?: (launch: Launch) => Iterable<string>;
  readonly onHoldChange?: (change: HoldChange) => Iterable<string>;
  readonly onState?: (moment: Moment) => Iterable<Suspicion>;
}

/** Time for the operator's passes, a declined offer's filter, a grace period and a Pod's start. */
export const SLACK_SECONDS = 15;
/** Time until a change has reached all of the operator's decisions. */
export const NOTICE_MS = 1500;
/** A task's program may start this long after its Pod was created. */
export const START_MS = 5000;
