import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { allStatusesOf } from './containerFacts.ts';
import { podFailureOf } from './rules/podFailure.ts';

/** Returns whether the Pod's kubelet has taken the Pod, or undefined if it has not reported yet. */
export function kubeletAnswerOf(pod: Pod): 'accepted' | 'rejected' | undefined {
  const { phase, reason, message } = pod.status ?? {};
  if (phase === 'Failed' && podFailureOf(reason, message) === 'refused') return 'rejected';
  return allStatusesOf(pod).length > 0 ? 'accepted' : undefined;
}

/**
 * Anybody can provoke these messages on a healthy node. Another Pod has taken the devices, CPUs or
 * memory, or still has them after a forced deletion; or the device plugin refuses the amount.
 * Source: the kubelet's device, CPU and memory managers; NVIDIA's `failRequestsGreaterThanOne`.
 */
const PROVOKED =
  /number of devices unavailable|not enough cpus|memorymanager|too large|InvalidArgument/i;

/** True if the kubelet has rejected the Pod with an error that points to a device plugin. */
export const hasDeviceError = ({ status }: Pod): boolean =>
  status?.reason === 'UnexpectedAdmissionError' && !PROVOKED.test(status.message ?? '');
