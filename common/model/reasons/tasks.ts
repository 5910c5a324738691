/** The reasons of the states of tasks. */
export const TASK_REASONS = [
  {
    title: 'Tasks',
    where:
      'These reasons appear in [the journal](../guide/journal.md) and in `status.recentFailures`. A task that Mezzo stopped often has a sentence instead of a reason. Mezzo passes on the reasons of Kubernetes unchanged, such as `OOMKilled`, `Evicted` and `ImagePullBackOff`. Those can also appear in the condition `Ready` of a ServiceJob.',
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
        'The health check of a revocable task failed while Mezzo was throttling its CPU. This does not count as a failure.',
      Killed: 'The task was stopped, and its Pod records no cause.',
      Preempted: 'The task was evicted to free capacity for another Pod.',
      Restarted: 'The task was stopped to be replaced.',
      Drained: 'The task was stopped because its node was drained.',
      NodeUnreachable:
        'The node does not respond. Unless the node returns in time, Mezzo declares the task lost.',
      NodeLost: 'The task was lost with its node.',
      ContainerStatusUnknown: 'The kubelet lost track of the container.',
      StartInterrupted:
        'The kubelet ended while it started the container. This does not count as a failure.',
      PodRemoved: 'The Pod was removed before the operator saw how the task ended.',
    },
  },
] as const;
