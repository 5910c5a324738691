import { ANNOTATION } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';

/**
 * Annotates a Pod that is being deleted with the containers that had already ended in the Pod's
 * previous version. The current version alone does not show whether they exited on their own,
 * because deletion changes the Pod's timestamps and clocks are skewed.
 */
export function withEarlierEnds(pod: Pod, former: Pod | undefined): Pod {
  const { metadata } = pod;
  const { annotations, deletionTimestamp } = metadata;
  if (former === undefined || deletionTimestamp === undefined) return pod;
  if (annotations?.[ANNOTATION.endedFirst] !== undefined) return pod;
  const ended =
    former.metadata.deletionTimestamp === undefined
      ? endedContainersOf(former).join(',')
      : former.metadata.annotations?.[ANNOTATION.endedFirst];
  if (!ended) return pod;
  return {
    ...pod,
    metadata: { ...metadata, annotations: { ...annotations, [ANNOTATION.endedFirst]: ended } },
  };
}

/**
 * True for a container that ended before its Pod was deleted. The deletion therefore did not cause
 * the container to end.
 */
export const hasEndedFirst = ({ metadata }: Pod, container: string): boolean =>
  metadata.annotations?.[ANNOTATION.endedFirst]?.split(',').includes(container) ?? false;

/** True if the Pod has ended and all its containers ended before it was deleted. */
export const hasPodEndedFirst = (pod: Pod): boolean =>
  isOver(pod) && pod.spec.containers.every(({ name }) => hasEndedFirst(pod, name));

const isOver = ({ status }: Pod): boolean =>
  status?.phase === 'Succeeded' || status?.phase === 'Failed';

/**
 * Returns the containers that the kubelet reported as terminated and that will not restart. The
 * Pod's phase alone is not proof, because other controllers also mark a Pod as failed when deleting
 * it.
 */
function endedContainersOf(pod: Pod): readonly string[] {
  if (!isOver(pod) && pod.spec.restartPolicy !== 'Never') return [];
  return (pod.status?.containerStatuses ?? [])
    .filter(({ state }) => state?.terminated !== undefined)
    .map(({ name }) => name);
}
