import { hasOtherScheduler } from '../../../common/schema/guestTier.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';

/** The name of the index of the Pods that `isUnschedulable` selects. It is also its only key. */
export const UNSCHEDULABLE = 'unschedulable';

/** True if kube-scheduler has failed to bind the Pod, and will try again. */
export const isUnschedulable = (pod: Pod): boolean =>
  !pod.spec.nodeName &&
  pod.metadata.deletionTimestamp === undefined &&
  pod.status?.phase !== 'Failed' &&
  !hasOtherScheduler(pod) &&
  pod.status?.conditions?.some(
    ({ reason }) => reason === 'Unschedulable' || reason === 'SchedulerError',
  ) === true;
