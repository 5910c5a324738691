/** The usage of one Pod in a node agent's report. */
export interface PodUsage {
  readonly uid: string;
  readonly cpuMillis: number;
  readonly memoryBytes: number;
}
