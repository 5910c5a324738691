/** The reasons of the states of tasks. */
export const TASK_REASONS = [
  {
    title: 'Tasks',
    where:
      'In the journal and `status.recentFailures`. A stopped task often has a sentence instead. Reasons of Kubernetes, such as `OOMKilled`, `Evicted` and `ImagePullBackOff`, are passed on unchanged, and can also appear in `Ready` of a ServiceJob.',
    reasons: {
      NotBound: 'The Pod waits for kube-scheduler or for another scheduling gate.',
      Assigned: 'The Pod has a node and has not started.',
      Starting: 'The task has started and is not ready yet.',
      Ready: 'The task runs and is ready.',
      NotReady: 'The task is no longer ready. Check its health check and its node.',
      Ending: 'The program has exited, and the node is cleaning up.',
      Completed: 'The task succeeded.',
      Error: 'The task failed. `mezzo task history` shows its last output.',
      ProcessFailed: 'A process failed, although its task did not.',
      DiskLimitExceeded:
        'The task used too much disk, logs included. Write less, or raise the limit.',
      CpuLimited:
        'The health check failed while borrowed CPU was throttled. This does not count as a failure.',
      Killed: 'The task was stopped, and its Pod records no cause.',
      Preempted: 'The task was stopped to make room.',
      Restarted: 'The task was stopped to be replaced.',
      Drained: 'The task was stopped to empty its agent.',
      NodeUnreachable:
        'The node does not answer. The task is declared lost unless it returns in time.',
      NodeLost: 'The task was lost with its node.',
      ContainerStatusUnknown: 'The kubelet lost track of the container.',
      StartInterrupted:
        'The kubelet ended while it started the container. This does not count as a failure.',
      PodRemoved: 'The Pod was removed before the operator saw how the task ended.',
    },
  },
] as const;
