import { KILL_WORDS } from '../../../../../common/explain/stops.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { launchFailureOf } from '../../../tasks/containerFacts.ts';
import { willBeWorthKeeping } from '../../../tasks/keptPod.ts';
import type { PodWriter } from './podWriter.ts';

/**
 * Deletes a Pod whose updates are no longer needed. A running Pod gets its grace period. A failed
 * Pod is left until its next change brings the final phase, so that it can stay for its log.
 */
export function releasePod(writer: Pick<PodWriter, 'request'>, pod: Pod): void {
  if (willBeWorthKeeping(pod)) return;
  const { finalizers, deletionTimestamp } = pod.metadata;
  if (deletionTimestamp === undefined || (finalizers?.length ?? 0) > 0)
    writer.request(pod, { release: true });
}

/**
 * Kills a Pod whose container will never start. Mesos does the same, whereas the kubelet would
 * retry forever.
 */
export function killIfUnstartable(writer: Pick<PodWriter, 'request'>, pod: Pod): void {
  const why = launchFailureOf(pod);
  if (why === undefined || pod.metadata.deletionTimestamp !== undefined) return;
  const reason = KILL_WORDS.LaunchFailed(why).slice(0, 1024);
  writer.request(pod, { kill: { graceSeconds: 0, reason, cause: 'LaunchFailed' } });
}
