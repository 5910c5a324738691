import type { PodUsage } from '../../../common/model/podUsage.ts';
import { amountOf, type Resources } from '../../../common/model/resources.ts';

/**
 * Cuts the reported usage of a node's Pods down to the node's capacity. If the Pods together exceed
 * it, each loses the same fraction: on 4 CPUs, 6 and 2 become 3 and 1.
 * Guarantees: returns `pods` itself if nothing exceeds the capacity.
 */
export function decideClampedUsage(
  pods: readonly PodUsage[],
  capacity: Resources,
): readonly PodUsage[] {
  const cpus = amountOf(capacity, 'cpus');
  const mem = amountOf(capacity, 'mem');
  let cpuMillis = 0;
  let memoryBytes = 0;
  let peakBytes = 0;
  for (const pod of pods) {
    cpuMillis += pod.cpuMillis;
    memoryBytes += pod.memoryBytes;
    // The Pods had their peaks at different times, so the peaks do not add up.
    peakBytes = Math.max(peakBytes, pod.peakBytes ?? 0);
  }
  if (cpuMillis <= cpus && memoryBytes <= mem && peakBytes <= mem) return pods;
  return pods.map((pod) => ({
    uid: pod.uid,
    cpuMillis: scaledDown(pod.cpuMillis, cpuMillis, cpus),
    memoryBytes: scaledDown(pod.memoryBytes, memoryBytes, mem),
    peakBytes: pod.peakBytes && Math.min(pod.peakBytes, mem),
  }));
}

const scaledDown = (amount: number, sum: number, most: number): number =>
  sum <= most ? amount : Math.floor((amount / sum) * most);
