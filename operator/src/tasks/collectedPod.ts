import type { Pod } from '../../../common/schema/kubeObjects.ts';

/** Why a Pod failed, as in `status.reason` and `status.message`. */
export interface PodReason {
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
}

const COLLECTED = 'DeletionByPodGC';

/**
 * Returns why a Pod failed as a whole. When a node is gone, the Kubernetes garbage collector marks
 * the node's Pods as failed just before deleting them. Their containers never ended, so only a Pod
 * condition has the reason.
 * Source: Kubernetes `pkg/controller/podgc/gc_controller.go`, markFailedAndDeletePodWithCondition.
 */
export function podReasonOf({ spec, status = {} }: Pod): PodReason {
  if (status.phase !== 'Failed' || status.reason !== undefined) return status;
  const collected = status.conditions?.find(
    (condition) =>
      condition.type === 'DisruptionTarget' &&
      condition.status === 'True' &&
      condition.reason === COLLECTED,
  );
  const hasEnded = (name: string): boolean =>
    status.containerStatuses?.some(
      (container) => container.name === name && container.state?.terminated !== undefined,
    ) === true;
  return collected === undefined || spec.containers.every(({ name }) => hasEnded(name))
    ? status
    : collected;
}
