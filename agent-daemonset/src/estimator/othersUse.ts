import type { NodeUsage, PodUsage } from '../usage/usageSample.ts';

/**
 * Returns the CPU that everything but the borrowers took during a sample: the other Pods, with or
 * without requests, the processes outside Pods, and the hypervisor.
 *
 * The parts are added up. It would be simpler to subtract the borrowers from the machine's usage,
 * but no sample has the last seconds of a Pod. Each borrower that ends would then look like a sudden
 * rise of the owners, for which room is kept for hours.
 */
export function othersUse(node: NodeUsage, pods: readonly PodUsage[]): number {
  const podsMillis = node.podsMillis ?? sum(pods, (pod) => pod.cpuMillis ?? pod.startMillis ?? 0);
  const systemMillis = Math.max(0, (node.cpuMillis ?? 0) - podsMillis);
  return sum(pods, useAsOwner) + systemMillis + (node.stolenMillis ?? 0);
}

/**
 * A Pod without a CPU request counts from its second sample on. By then the operator has said
 * whether it borrows.
 */
function useAsOwner({
  borrowedMillis,
  cpuMillis,
  startMillis = 0,
  requestMillis,
}: PodUsage): number {
  if (borrowedMillis !== undefined) return 0;
  return cpuMillis ?? (requestMillis === 0 ? 0 : startMillis);
}

const sum = (pods: readonly PodUsage[], millisOf: (pod: PodUsage) => number): number =>
  pods.reduce((total, pod) => total + millisOf(pod), 0);
