export interface PodUsage {
  readonly uid: string;
  readonly cpuMillis: number;
  readonly memoryBytes: number;
}

export interface NodeUse {
  readonly pods: readonly PodUsage[];
  /** The node's total CPU usage. */
  readonly nodeMillis: number;
}

/** The usage within which a node's report cannot raise the peak of any job. */
export interface UsageBounds {
  /** The Pods, in the order of the report. */
  readonly uids: readonly string[];
  /** CPU and memory for each uid. A flat array of numbers is the fastest to compare. */
  readonly ceilings: readonly number[];
  /** The node's CPU usage from which its Pods may begin to be throttled. */
  readonly fullMillis: number;
}

export const busyMillis = ({ pods, nodeMillis }: NodeUse): number =>
  Math.max(
    nodeMillis,
    pods.reduce((sum, pod) => sum + pod.cpuMillis, 0),
  );

export function isWithinBounds(use: NodeUse, { uids, ceilings, fullMillis }: UsageBounds): boolean {
  return (
    uids.length === use.pods.length &&
    use.pods.every(
      ({ uid, cpuMillis, memoryBytes }, at) =>
        uid === uids[at] &&
        cpuMillis <= (ceilings[2 * at] ?? -1) &&
        memoryBytes <= (ceilings[2 * at + 1] ?? -1),
    ) &&
    busyMillis(use) < fullMillis
  );
}
