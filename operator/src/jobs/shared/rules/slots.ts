import type { IndexRanges } from '../../../../../common/model/indexRanges.ts';
import type { TaskState } from '../../../../../common/model/taskState.ts';
import type { BackoffPolicy } from './flapping.ts';

/** One Pod of a job, seen as the occupant of a slot. */
export interface SlotPod {
  readonly name: string;
  readonly uid: string;
  /** Hash of the job object's uid: a job that was deleted and created again is another job. */
  readonly jobUidHash: string;
  readonly instance: number;
  readonly generation: number;
  readonly templateHash: string;
  readonly state: TaskState;
  /** True once a deletion was requested (deletionTimestamp is set). */
  readonly deleting: boolean;
  /** True if the Pod has a finalizer other than Mezzo's, which may keep it indefinitely. */
  readonly hasOtherFinalizer?: boolean;
  /** LOST only: the Pod's phase is not terminal, so it may still run behind a partition. */
  readonly mayStillRun?: boolean;
  /** Set while sidecars outlive the program: the time by which the kubelet should stop them. */
  readonly lingersUntilMs?: number;
  /**
   * True if kube-scheduler did not bind the Pod. The Pod's successor needs to know on which node
   * the binding failed.
   */
  readonly notBound?: boolean;
  /** True if an update stopped the task. The Pod then records the hold of its successor. */
  readonly isReplaced?: boolean;
  readonly createdAtMs: number;
  readonly startedAtMs?: number;
  /** When the task reached a terminal state; present exactly when the state is terminal. */
  readonly terminalAtMs?: number;
  /** By how much the node's clock, which gives the two times above, seems to be ahead. */
  readonly clockAheadMs?: number;
  /** Consecutive short runs before this one (from the Pod's annotation; 0 when absent). */
  readonly flaps: number;
  /** Failed runs of this instance before this one (from the Pod's annotation; 0 when absent). */
  readonly failures: number;
}

/**
 * `service`: every ended instance is replaced. `completion`: FINISHED stays finished, FAILED is
 * retried.
 */
export type RestartPolicy =
  | {
      readonly kind: 'service';
      /** The short runs of each instance in an update, including runs whose Pods are gone. */
      readonly flaps?: ReadonlyMap<number, number>;
    }
  | {
      readonly kind: 'completion';
      readonly maxRetries: number;
      /** Instances already recorded as finished in the job's status, as index ranges ('0-3,5'). */
      readonly finished: string;
      /** Instances already recorded as permanently failed. */
      readonly failed: string;
      /** How often each instance has failed, including attempts whose Pods are gone. */
      readonly failures?: ReadonlyMap<number, number>;
      /** Maximum number of concurrent instances. If absent, there is no limit. */
      readonly parallelism?: number;
    };

export interface SlotsInput {
  /**
   * Either the number of instances (numbered from 0) or the set of instance numbers that the job
   * should have.
   */
  readonly replicas: number | ReadonlySet<number>;
  readonly jobUidHash: string;
  readonly pods: readonly SlotPod[];
  /** Running instances that need no decision. Their Pods are left out of `pods`. */
  readonly others?: ReadonlySet<number> | undefined;
  readonly nowMs: number;
  /** How long a dead Pod's name stays taken; longer than any API request can be in flight. */
  readonly retentionMs: number;
  /** The instances that have Pods which are kept for their logs. */
  readonly keptInstances?: readonly number[] | undefined;
  readonly restart: RestartPolicy;
  readonly backoff: BackoffPolicy;
  /**
   * Hash of the template for replacement Pods. Failures with other templates do not delay
   * replacements.
   */
  readonly templateHash: string;
  /** Template hash by instance, for instances whose replacements use a different template. */
  readonly otherTemplates?: ReadonlyMap<number, string>;
  /**
   * When the job was last scaled to 0. Failures of Pods created before then do not delay
   * replacements.
   */
  readonly restedAtMs?: number | undefined;
  /** True when the job is being deleted or suspended: no instance is wanted. */
  readonly stopping?: boolean;
  /**
   * True if the job object is being deleted. It implies `stopping`, and terminated Pods no longer
   * need to keep their names taken.
   */
  readonly jobDeleted?: boolean;
  /** Pod creations from this process that may still be in flight. */
  readonly coming?: readonly ComingPod[];
  /**
   * Pod creations from a previous leader may arrive until this time. Absent if there was no
   * previous leader.
   */
  readonly previousLeaderWritesUntilMs?: number | undefined;
}

/** A Pod whose create request is in flight or got no response. */
export interface ComingPod {
  readonly instance: number;
  readonly generation: number;
}

export interface Slot {
  readonly instance: number;
  /** The slot's Pods, in ascending order of generation. */
  readonly pods: readonly SlotPod[];
}

export interface Ended {
  readonly finished: IndexRanges;
  readonly failed: ReadonlySet<number>;
  /** Instances already in the job's status as finished or failed. */
  readonly recorded: IndexRanges;
}

export function hasInstance({ replicas }: SlotsInput, instance: number): boolean {
  return typeof replicas === 'number' ? instance < replicas : replicas.has(instance);
}

export function isStopping(input: SlotsInput): boolean {
  return input.stopping === true || input.jobDeleted === true;
}

/** Returns the numbers from 0 to `count` - 1. */
export function firstNumbers(count: number): readonly number[] {
  const numbers: number[] = [];
  while (numbers.length < count) numbers.push(numbers.length);
  return numbers;
}
