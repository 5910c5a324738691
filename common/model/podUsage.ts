/** The usage of one Pod in a node agent's report. */
export interface PodUsage {
  readonly uid: string;
  readonly cpuMillis: number;
  readonly memoryBytes: number;
  /** The highest memory usage in the Pod's life, without cache. Absent if its node counts none. */
  readonly peakBytes?: number | undefined;
}
