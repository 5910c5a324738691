import { isProgressCondition } from '../../../../common/model/progress.ts';
import type { Reason } from '../../../../common/model/reason.ts';

/** A condition as Kubernetes objects carry it. */
export interface ConditionValue {
  readonly type: string;
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason: Reason;
  readonly message: string;
}

export interface StoredCondition extends Omit<ConditionValue, 'reason'> {
  /** Another release may have written it. */
  readonly reason: string;
  readonly observedGeneration?: number | undefined;
  readonly lastTransitionTime: string;
}

/**
 * Returns the conditions with `next` set. Other conditions are kept, and `lastTransitionTime`
 * changes only when the status changes.
 * Source: Kubernetes API conventions, "Typical status properties".
 */
export function withCondition(
  conditions: readonly StoredCondition[] | undefined,
  next: ConditionValue,
  observedGeneration: number,
  nowIso: string,
): StoredCondition[] {
  const previous = conditions?.find((condition) => condition.type === next.type);
  const lastTransitionTime =
    previous !== undefined && previous.status === next.status
      ? previous.lastTransitionTime
      : nowIso;
  const others = (conditions ?? []).filter((condition) => condition.type !== next.type);
  return [...others, { ...next, observedGeneration, lastTransitionTime }].toSorted(byType);
}

/** Reconciling and Stalled come last, so that they do not change which condition is the first. */
const byType = (left: StoredCondition, right: StoredCondition): number =>
  Number(isProgressCondition(left)) - Number(isProgressCondition(right)) ||
  (left.type < right.type ? -1 : 1);
