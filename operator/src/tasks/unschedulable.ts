import type { Pod } from '../../../common/schema/kubeObjects.ts';

/** The names under which kube-scheduler runs. GKE gives the second to Pods that name none. */
const KUBE_SCHEDULER: ReadonlySet<string | undefined> = new Set([
  undefined,
  'default-scheduler',
  'gke.io/optimize-utilization-scheduler',
]);

/** True if the Pod names a scheduler that may ignore Mezzo's nomination, or may not exist. */
export const hasOtherScheduler = ({ spec }: Pod): boolean =>
  !KUBE_SCHEDULER.has(spec.schedulerName);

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
