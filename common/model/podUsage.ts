/** The usage of one Pod in a node agent's report. */
export interface PodUsage {
  readonly uid: string;
  readonly cpuMillis: number;
  readonly memoryBytes: number;
  /** The highest `memoryBytes` in the Pod's life. Absent if its node does not count peaks. */
  readonly peakBytes?: number | undefined;
}
