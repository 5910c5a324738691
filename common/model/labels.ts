/**
 * Every label, annotation and finalizer Mezzo writes, in one place. They are API: tools select on
 * them.
 */
export const LABEL = {
  framework: 'mezzo.dev/framework',
  /**
   * Role path with each `/` replaced by `.`, because label values cannot contain a slash. The exact
   * path is in `ANNOTATION.rolePath`.
   */
  role: 'mezzo.dev/role',
  job: 'mezzo.dev/job',
  jobKind: 'mezzo.dev/job-kind',
  jobUid: 'mezzo.dev/job-uid',
  instance: 'mezzo.dev/instance',
  generation: 'mezzo.dev/generation',
  /** On a framework's TaskInfo and its Pod: the name of an entry in the Framework's `templates`. */
  template: 'mezzo.dev/template',
  templateHash: 'mezzo.dev/template-hash',
  tier: 'mezzo.dev/tier',
  cronJob: 'mezzo.dev/cron-job',
  /** On an ended Pod that stays only for its log: how often its job had been retried by then. */
  kept: 'mezzo.dev/kept',
  /** On the claim of an instance: the name of its entry in `volumeClaimTemplates`. */
  claimTemplate: 'mezzo.dev/claim-template',
  /** On a MaintenanceWindow that drains one agent until it is reactivated. */
  agentDrain: 'mezzo.dev/agent-drain',
} as const;

export const ANNOTATION = {
  rolePath: 'mezzo.dev/role-path',
  /** On a Pod with claims of its own instance. It is not replaced while it may still run. */
  hasState: 'mezzo.dev/has-state',
  /** Epoch of the leader that created the object: the count of lease transitions. */
  epoch: 'mezzo.dev/epoch',
  /** Framework id and task id exactly as their framework wrote them. */
  frameworkId: 'mezzo.dev/framework-id',
  taskId: 'mezzo.dev/task-id',
  /**
   * Identifies the launch that created an external framework's Pod. The task id is not enough,
   * because it may be reused after its task has ended.
   */
  launch: 'mezzo.dev/launch',
  /** `TaskInfo.name` of an external framework's task. */
  taskName: 'mezzo.dev/task-name',
  /**
   * Labels and discovery information of an external framework's task, exactly as given, as JSON.
   */
  taskInfo: 'mezzo.dev/task-info',
  /**
   * Tasks of a group, in the order of their containers, as JSON:
   * `[{id, name, labels?, discovery?}]`.
   */
  taskGroup: 'mezzo.dev/task-group',
  /** Executor id a group of tasks was launched with, exactly as its framework wrote it. */
  executorId: 'mezzo.dev/executor-id',
  /** `ExecutorInfo` of a custom executor's Pod, as JSON; the Pod has no task of its own. */
  executorInfo: 'mezzo.dev/executor-info',
  /**
   * The part of an executor's initial resources that is charged to reservations. It is set once the
   * executor's tasks have changed.
   */
  executorReserved: 'mezzo.dev/executor-reserved',
  /**
   * Disk space of the persistent volumes in an executor's Pod, as a JSON object of quantities. The
   * volumes stay with the Pod until the Pod ends, no matter which task added them.
   */
  executorVolumes: 'mezzo.dev/executor-volumes',
  /** The last acknowledged state of an external framework's task. */
  acknowledged: 'mezzo.dev/acknowledged',
  /** The last acknowledged result of the task's health check or general check. */
  acknowledgedHealth: 'mezzo.dev/acknowledged-health',
  /**
   * Containers of an external framework's Pod that were still running when the operator decided to
   * end the Pod.
   */
  killing: 'mezzo.dev/killing',
  /**
   * Containers that had ended before their Pod was deleted. The deletion does not change their
   * recorded outcome.
   */
  endedFirst: 'mezzo.dev/ended-first',
  /**
   * The container with which the task's program ended by itself. It is written when Mezzo stops the
   * containers that still run, which does not change the task's result.
   */
  programEnded: 'mezzo.dev/program-ended',
  /**
   * Amounts that a task holds beyond the requests of its Pod, such as devices by claim, as a JSON
   * object of quantities.
   */
  resources: 'mezzo.dev/resources',
  /**
   * The part of the task's amounts that is charged to reservations, as a JSON object of quantities.
   */
  reserved: 'mezzo.dev/reserved',
  /** Names of the persistent volumes that the task uses, as a JSON list. */
  volumes: 'mezzo.dev/volumes',
  /**
   * How many consecutive short runs (`flaps`) and failed runs (`failures`) the instance had before
   * this task.
   */
  flaps: 'mezzo.dev/flaps',
  failures: 'mezzo.dev/failures',
  /** Why the Pod is being deleted: kill, preempt, restart, drain; written before the deletion. */
  intent: 'mezzo.dev/intent',
  /**
   * Id of the preemption record in the preemptor's status. It is set before the task's Pod is
   * deleted.
   */
  preemptedBy: 'mezzo.dev/preempted-by',
  /**
   * When the deletion was requested. It is stored here because the Pod's own timestamps are
   * overwritten when the deletion completes.
   */
  killedAt: 'mezzo.dev/killed-at',
  /** Why the task is being killed; written before its deletion. */
  killReason: 'mezzo.dev/kill-reason',
  /** A `KillCause`. It is written with the kill reason, if the stop has one. */
  killCause: 'mezzo.dev/kill-cause',
  /** The agent and the resources of the task that replaces this task in an update, as JSON. */
  successor: 'mezzo.dev/successor',
  /**
   * When a revocable task's CPU was first limited in favour of the tasks that own that CPU. The
   * limit may make the revocable task's health check fail.
   */
  cpuLimited: 'mezzo.dev/cpu-limited',
  /** The task was declared lost (its node is unreachable); it no longer holds its instance. */
  lost: 'mezzo.dev/lost',
  priority: 'mezzo.dev/priority',
  /** The agent chosen for a Pod that kube-scheduler binds. */
  agent: 'mezzo.dev/agent',
  /** On the Service of a job: the parts that came from `spec.discovery`, as JSON. */
  applied: 'mezzo.dev/applied',
  /** kube-scheduler did not bind the Pod in time. */
  notBound: 'mezzo.dev/not-bound',
  /**
   * On a job's PodDisruptionBudget: a hash of the Pods that last left the job's Services. Changing
   * it makes Kubernetes count again, which it does not do when a Pod stops matching the selector.
   */
  leftPods: 'mezzo.dev/left-pods',
  /**
   * On a job: the workload that `mezzo import deployment --take-over` moved to it, such as
   * `deployment/web`.
   */
  takenOverFrom: 'mezzo.dev/taken-over-from',
} as const;

/** Annotation in which users give the reason for a change; kubectl shows it too. */
export const CHANGE_CAUSE = 'kubernetes.io/change-cause';
/**
 * When the `mezzo` command wrote the change cause. Distinguishes consecutive causes that have the
 * same text.
 */
export const CHANGE_CAUSE_AT = 'mezzo.dev/change-cause-at';

/** On a ControllerRevision: the field manager that had last written the job's spec. */
export const CHANGED_BY = 'mezzo.dev/changed-by';

/**
 * Prefix of the annotations that hold the tasks of a custom executor's Pod, one task per
 * annotation, as JSON.
 */
export const EXECUTOR_TASK_PREFIX = 'executor-task.mezzo.dev/';

/** Keeps kube-scheduler from binding a Pod until its agent is set. */
export const AGENT_GATE = 'mezzo.dev/agent';

/**
 * Holds a task's Pod until its end has been recorded and, for external frameworks, acknowledged.
 */
export const TASK_FINALIZER = 'mezzo.dev/task';

/** All placeholders of one workload or framework have the same value of this label. */
export const PLACEHOLDER_LABEL = 'mezzo.dev/placeholder';

/** The prefix that the labels of a framework's task get on its Pod. */
export const TASK_LABEL_PREFIX = 'task.mezzo.dev/';
