import { ANNOTATION } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { KILL_CODES } from './crashes.ts';

/**
 * True if any container has a liveness probe. Such a task can be killed when it lacks CPU, because
 * the probe's timeout is short.
 */
export const hasHealthCheck = ({ spec }: Pod): boolean =>
  spec.containers.some((container) => container.livenessProbe !== undefined);

/**
 * True if a task with a health check was killed after its CPU was limited so that the CPU's owners
 * could use it. The Pod does not show why the kubelet killed the task, so the limit is assumed to
 * be the cause. Without such a limit, the kill counts as a failure.
 */
export function wasStarved(pod: Pod): boolean {
  const { metadata, status } = pod;
  if (metadata.annotations?.[ANNOTATION.cpuLimited] === undefined || !hasHealthCheck(pod))
    return false;
  const ends = status?.containerStatuses?.map(({ state }) => state?.terminated) ?? [];
  return ends.some((end) => end?.reason === 'Error' && KILL_CODES.has(end.exitCode));
}
