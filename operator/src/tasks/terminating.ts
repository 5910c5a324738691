import { TASK_FINALIZER } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { timeOf } from './podTimes.ts';

/** Name of the index of Pods that are being deleted. It is also the only key in that index. */
export const TERMINATING = 'terminating';

/** Time that a kubelet gets after the end of the grace period to remove a Pod. */
export const REMOVAL_MS = 15_000;

/**
 * True for a Pod that should have been removed by now. The deletion timestamp is the end of the
 * grace period.
 */
export const isStuckTerminating = (pod: Pod, nowMs: number): boolean => stuckAfterMs(pod) < nowMs;

export const stuckAfterMs = ({ metadata }: Pod): number =>
  (timeOf(metadata.deletionTimestamp) ?? Number.POSITIVE_INFINITY) + REMOVAL_MS;

/** Returns the finalizers of a Pod that Mezzo does not own. */
export const otherFinalizersOf = ({ metadata }: Pod): readonly string[] =>
  (metadata.finalizers ?? []).filter((name) => name !== TASK_FINALIZER);
