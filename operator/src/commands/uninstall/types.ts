export interface UninstallOptions {
  readonly namespace: string;
  /** Deployment of the operator. */
  readonly deployment: string;
  /** Labels of the operator's Pods. Used to find the Pods if the Deployment is already gone. */
  readonly podLabels?: string | undefined;
  readonly lease: string;
  /** The policy bindings or webhook configurations that change new Pods, separated by commas. */
  readonly gate?: string | undefined;
  /** Namespaces whose jobs and tasks belong to this operator. If absent, all namespaces do. */
  readonly namespaces?: readonly string[] | undefined;
  /** With `keep`, tasks keep running without an operator until Mezzo is installed again. */
  readonly tasks: 'stop' | 'keep';
  /** How long to wait for tasks to stop gracefully. After that they are deleted without waiting. */
  readonly stopTimeoutMs: number;
}

export interface UninstallReport {
  readonly jobsDeleted: number;
  readonly tasksLeftAfterStop: number;
  readonly finalizersRemoved: number;
  readonly nodesCleaned: number;
  readonly gatesRemoved: number;
}
