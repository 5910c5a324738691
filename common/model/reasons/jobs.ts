/** The reasons in the conditions of jobs. */
export const JOB_REASONS = [
  {
    title: 'ServiceJob',
    where: 'In the condition `Ready`.',
    reasons: {
      AllInstancesRunning: 'All instances are ready.',
      NoAgentMatches:
        'A job with `spec.perAgent` matches no open agent. Correct its placement rules, or label a node.',
      InstancesPending: 'Instances wait to be placed. Run `mezzo job why`.',
      InstancesStarting:
        'The missing instances have Pods that are not ready yet, or not for long enough.',
      InstancesStopping: 'The missing instances wait for their old Pods to end.',
      InstancesThrottled: 'Instances wait out a back-off before they start again.',
      InstancesFailing: 'Tasks have failed. See `status.recentFailures`.',
      ProgressDeadlineExceeded:
        'Only in `Stalled`: instances are missing, and none became ready within `spec.update.progressDeadlineSeconds`. Mezzo keeps trying.',
    },
  },
  {
    title: 'Updates',
    where: 'In `Ready` of a ServiceJob.',
    reasons: {
      Updating: 'Instances are being replaced, or watched for `spec.update.watchSeconds`.',
      UpdateHeld:
        'The update stops no further instance for now, for example because its successor has no room. The message has the cause.',
      UpdatePaused: 'The update waits for `mezzo job resume`, an approval, a webhook or a pulse.',
      UpdateAborted:
        'Instances keep the template that they have. Run `mezzo job resume` or `rollback`.',
      AgentsFailing:
        'The update paused because agents stopped responding soon after the new template started there. Examine them, then approve or roll back.',
      RollingBack: 'The update failed, and instances return to an earlier revision.',
      RolledBack:
        'The update failed, and an earlier revision runs. Change the template, or run `mezzo job retry`.',
      UpdateFailed:
        'The update failed and was not rolled back. Change the template, or run `mezzo job retry`.',
      TemplateHeldBack:
        '`spec.update.revision` keeps the template from being rolled out. Remove that field.',
      RevisionNotFound:
        '`spec.update.revision` is not stored. Choose one from `mezzo job history`.',
      RevisionRefused:
        'The API server refuses the ControllerRevision that records the template. The message has its answer.',
    },
  },
  {
    title: 'AdhocJob',
    where:
      'In the condition `Succeeded`, also of the runs of a CronJob. `InstancesPending`, `InstancesStarting` and `InstancesStopping` mean the same as for a ServiceJob.',
    reasons: {
      Running: 'At least one instance runs.',
      InstancesRetrying: 'Failed instances wait for another attempt (`spec.maxRetries`).',
      AllInstancesFinished: 'The job succeeded.',
      InstancesFailed:
        'Instances failed for good. See `status.recentFailures`, then run `mezzo job retry`.',
      AgentsUnavailable:
        'A job with `spec.perAgent` failed because no matching agent was open, or because it waited too long to start on some. Run `mezzo job retry` once they are available.',
      AgentListLost:
        'The list of the agents of a job with `spec.perAgent` was deleted or changed. Create the job again.',
      RanTooLong: 'The job failed because it did not finish within `spec.maxRunSeconds`.',
      NeverStarted:
        'A run of a CronJob was stopped because it had not started when the next was due. The message says why it waited.',
      Stopped: 'The job was ended by `mezzo job stop`, or by `collisionPolicy: KillExisting`.',
      Retried: 'The job had ended and runs again.',
      MarkedSucceeded: 'A user marked the job as succeeded.',
      RestoredFromBackup:
        'Velero restored the job, which may have run already. Delete it, or start it with the command in the message.',
    },
  },
  {
    title: 'CronJob',
    where: 'In the condition `Ready`.',
    reasons: {
      Scheduled: 'The message has the time of the next run.',
      OnDemand: 'Runs start with `mezzo job run`.',
      Following: 'Runs start after the CronJobs in `spec.after`.',
      Suspended:
        '`spec.suspend` is true. A run has this reason if it was skipped because of a suspension.',
      InvalidSchedule: 'Correct `spec.schedule` or `spec.timeZone`.',
      NeverFires: 'The schedule has no future time. Correct it.',
      NoCommonTime:
        'No common time was found in the schedules of the parents. Give them one schedule, or let one follow the other.',
      InvalidParameter: 'Correct the parameter that the message names.',
      MissingParameter: 'Runs would have no value for a parameter. Give it a default.',
      Refused: 'The API server refuses a run or another write. The message has its answer.',
      RunCannotStart: 'A run cannot start. The message names it and the cause.',
    },
  },
  {
    title: 'Parents',
    where:
      'In `Ready` or `Succeeded` of a job with `spec.after`. `mezzo job graph` shows the parents.',
    reasons: {
      WaitingForParents: 'A parent has not reached the state in `until`.',
      ParentsDone: 'The job no longer waits for other jobs.',
      Skipped:
        'The AdhocJob did not run, for example because a parent failed or took too long. `mezzo job retry` of a failed parent runs both.',
      ParentFailed:
        'The ServiceJob waits until a failed parent is repaired with `mezzo job retry`.',
      ParentTimedOut: 'The ServiceJob has waited longer than `timeoutSeconds`, and keeps waiting.',
      ParentNotFound: 'Create the parent, or correct its name.',
      InvalidParent:
        'The entry of `spec.after` does not suit the job that it names. Correct it as the message says.',
      DependencyCycle: 'Jobs wait for each other. Remove one entry of the cycle.',
    },
  },
  {
    title: 'Jobs that cannot start tasks',
    where:
      'In `Ready` or `Succeeded` of a job. The reasons about roles, quotas and gangs also apply to admitted Pods.',
    reasons: {
      RoleNotFound:
        'The role does not exist. Create the Role, or use another. Quotas, Reservations and Stages report it too.',
      NamespaceNotAllowed:
        "The Role's `spec.namespaces` excludes the namespace, or a Pod names `*` in a namespace that has roles of its own. Use one of its roles. Stages report it too.",
      TierNotAllowed: "Use a tier from the Role's `spec.tiers`.",
      QuotaExceeded:
        'One instance or the gang alone exceeds a limit. Lower the requests, or raise the Quota.',
      InvalidImage: 'The image reference is malformed.',
      InvalidQuantity: 'An amount is malformed, or GPUs are requested under two names.',
      InvalidProcesses: 'Correct `spec.template.processes` as the message says.',
      UnknownPort: 'A probe names a port that its container does not define.',
      PerAgentConflict:
        '`spec.perAgent` is combined with a field that needs instance numbers without gaps. Remove one of them.',
      RunnerNotConfigured:
        "`processes` and `fetch` need Mezzo's image. Start the operator with `--fetcher-image`.",
      Forbidden:
        'The API server denies a request of the operator. Show the message to an administrator.',
      PodInvalid: 'The template gives an invalid or unsupported Pod. Correct it.',
      PodForbidden:
        'The API server forbids the Pod, for example by Pod Security. The message has its answer.',
      PodQuotaExceeded: 'A ResourceQuota of the namespace has no room. Raise it, or ask for less.',
      PodNotBestEffort:
        'A default or webhook adds a CPU request or a device to a revocable Pod. Exempt such Pods, or use another tier.',
      PodAlreadyExists: "Another Pod has the task's name. Delete or rename it.",
      PodUnavailable:
        'The Pod cannot be created for now, for example because a webhook is down. Mezzo tries again.',
      GangAboveInstances: '`spec.gang.minCount` exceeds `spec.instances`. Change one of them.',
      GangTooLarge:
        'The matching agents of one pool could not hold the gang even when empty. Make it smaller, or add nodes.',
      TopologyKeyNotFound: 'No agent has `spec.gang.topologyKey`. Correct it, or label the nodes.',
      GangStopping:
        'The gang lost members to preemption, or stayed incomplete too long. Its tasks are stopped, and it waits again.',
      GangBackOff:
        'The gang timed out, and tries again at `status.gang.retryAt`, or at `status.stuck.retryAt` of a PodSet.',
    },
  },
  {
    title: 'Services',
    where: 'In the condition `Discoverable` of a job.',
    reasons: {
      ServiceKept: "The job's Services are in place.",
      PortNotFound:
        '`spec.discovery` needs a port that the template or all instances lack. Add it, or correct the name.',
      NameTaken: "A Service of that name is not the job's. Delete it, or rename the job.",
      ServiceRefused: 'The API server refuses a Service. The message has its answer.',
      ServiceNotUpdated: 'A request for the Services failed. Mezzo tries again.',
      ServiceTerminating:
        'A deleted Service waits for its finalizers. Mezzo then creates it again.',
    },
  },
  {
    title: 'Disruption budgets',
    where: 'In the condition `SlaEnforced` of a ServiceJob.',
    reasons: {
      BudgetKept: 'A PodDisruptionBudget enforces `spec.sla.minAvailable`.',
      DrainWaiting:
        'A drain must wait, because the job has no instance to spare. The message says why.',
      OtherBudget: 'Another budget selects Pods of the job. Delete it to have Mezzo keep one.',
      NameTaken: "A budget of that name is not the job's. Rename that budget.",
      BudgetRefused: 'The API server refuses a write of the budget. The message has its answer.',
      BudgetChanged: 'A webhook or policy alters the budget. Ask an administrator to exempt it.',
    },
  },
  {
    title: 'Volumes',
    where: 'In the condition `VolumesUsable` of a ServiceJob.',
    reasons: {
      NoProblem: 'No claim needs attention.',
      ClaimUnusable: 'An instance cannot use its claim. The message has the remedy.',
      ClaimNotUpdated:
        'A change of a claim, such as a larger size, was refused. Remove the cause, or undo the change.',
      NodeUnreachable:
        'An instance is not replaced, because its Pod may still write to its volume. Bring the node back, or switch it off and then delete the Node.',
    },
  },
  {
    title: 'Other conditions of jobs',
    where: 'Each entry begins with its condition.',
    reasons: {
      Following:
        "In `ConfigFollowed`, a change of the template's ConfigMaps or Secrets will replace the instances.",
      ConfigChanged:
        'In `ConfigFollowed`, a ConfigMap or Secret has changed, and instances that started earlier are replaced.',
      Forbidden:
        'In `ConfigFollowed`, Mezzo may not read a ConfigMap or Secret. The message says how to allow it.',
      Fits: 'In `Oversized`, the requests are not much higher than needed.',
      CpuUnused:
        'In `Oversized`, instances request far more CPU than they use. See `status.sizing.suggested`.',
      MemoryUnused: 'In `Oversized`, instances request far more memory than they use.',
      FieldsDropped:
        'In `FieldsDropped` and as an event, the cluster drops fields of the podTemplate. Check their spelling and feature gates.',
      ProcessFailing:
        'In `ProcessesWorking`, a process fails again and again, or keeps others from starting, while its task lives on. The message names it. `Ready` may be True meanwhile.',
      NoKnownProblem:
        'In `ReceiversReady`, also of a Role, no receiver in `spec.notify` is known to fail.',
      ReceiverFailing:
        'In `ReceiversReady` and as an event, notices cannot be delivered. See `status.receivers`.',
    },
  },
] as const;
