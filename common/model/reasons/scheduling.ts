/** The reasons of events about jobs, guests and the room that is made for them. */
export const SCHEDULING_REASONS = [
  {
    title: 'Events of jobs',
    where:
      'Besides these events, a ServiceJob or AdhocJob gets an event when its condition `Ready` or `Succeeded` changes. That event has the reason of the condition. In [a busy cluster](../guide/pending.md#how-current-are-statuses-and-messages), the job gets that event only if it is a Warning.',
    reasons: {
      Scaled: 'The desired number of instances changed.',
      TaskKilled: 'Mezzo stopped a task. The message says why.',
      EvictionBlocked:
        'A task keeps running because its eviction was refused. Check its PodDisruptionBudgets.',
      RunStarted: 'The CronJob started a run.',
      RunSkipped: 'The CronJob recorded a run as skipped. The message says why.',
      RunStopped: 'The CronJob stopped a run because the next was due.',
      CronSkippedCollision:
        'A run did not start because an earlier one is active (`collisionPolicy: CancelNew`).',
      CronMissed:
        'Scheduled starts were missed and will not run late. See `spec.startingDeadlineSeconds` and `spec.catchUp`.',
      NoticesDropped:
        'Mezzo gave up on notifications for a webhook of this job or Role. See `status.receivers`.',
      PastUseLost:
        'On a Role: a new leader could not read the ConfigMap `mezzo-past-use`, so the usage history starts again from nothing.',
      PastUseNotSaved:
        'On a Role: the operator is not allowed to save the usage history in the ConfigMap `mezzo-past-use`. Allow the operator to get, create and patch that ConfigMap.',
      Unreadable:
        'On any kind: this version of Mezzo cannot read the object and leaves it alone. Upgrade Mezzo, or correct the named field.',
    },
  },
  {
    title: 'Getting and losing capacity',
    where:
      'These events appear on a workload that needs capacity, or that loses capacity to another workload. Those whose names begin with `Gathering` are about [reserving capacity for a pending Pod](../concepts/large-pods.md).',
    reasons: {
      PreemptionStarted: 'Mezzo is evicting other Pods so that this workload can start.',
      PreemptionCompleted: 'The instance got the capacity that the preemption freed.',
      PreemptionAbandoned: 'The preemption was given up. The message says why.',
      VictimStuck:
        'Mezzo gave up the preemption, because an evicted Pod does not terminate. Examine that Pod and its node. This reason appears only in `status.preemptions`.',
      PreemptionBlocked:
        'Mezzo cannot evict the Pods that it chose, for example because of a PodDisruptionBudget.',
      TaskPreempted:
        'A Pod of this workload was evicted for another workload. See `status.preempted`.',
      MoveStarted: 'Mezzo is migrating other Pods to free capacity for this workload.',
      MoveCompleted: 'The instance got the capacity that the move freed.',
      MoveAbandoned: 'Mezzo gave up the move. The message says why.',
      MoveBlocked:
        'The API server refuses to evict a Pod that Mezzo wants to migrate. Mezzo tries again.',
      ReplacementFailed:
        'Mezzo gave up a move, because a Pod could not be replaced in time. Examine the workload of that Pod. This reason appears only in `status.preemptions`.',
      TaskMoving:
        'A Pod of this workload is in the way of another workload. Mezzo has reserved capacity for the Pod on another node, and is about to migrate it. See `status.moves`.',
      TaskMoved:
        'Mezzo stopped a Pod to migrate it to another node. This does not count as a failure.',
      TaskRevoked: 'A revocable task was evicted because its node needs the CPU or memory.',
      RevocationBlocked:
        'Mezzo needs to evict a revocable task, but cannot. Remove the obstacle that the message describes. The Agent of the node gets this event too.',
      GatheringRoom: 'Mezzo is reserving capacity for a large Pod or a gang as other Pods end.',
      GatheringMoved:
        'The capacity that was reserved for a large Pod or a gang stopped growing. Mezzo has released it, and tries other nodes.',
      BurstStarted:
        "A burst has begun: a workload that is larger than its role's fair share has started. Until the time in the message, the roles that had used more cannot evict it for their fair shares.",
      BurstEnded:
        'The burst has ended. Its time is over, the workload has stopped, a role that did not have to wait took the capacity, or the capacity was lost or did not become free in time.',
      NodesRequested:
        'Mezzo has created placeholder Pods, so that a node autoscaler adds nodes for this workload. Without an autoscaler, they have no effect.',
      NodesOverdue:
        "The placeholder Pods have existed for a long time, and no Pod of the workload has started. Other workloads under the same quota limits may now ask for nodes first. The command in the message shows the autoscaler's answer.",
      PlaceholderFailed:
        'Mezzo cannot write a placeholder Pod, so the autoscaler is not asked for a node. Show the message to an administrator.',
    },
  },
  {
    title: 'Pods of other controllers',
    where:
      'These events appear on [managed Pods](../concepts/pods.md). The reason why Pods wait is also in the condition `Ready` of their [PodSet](podset.md).',
    reasons: {
      Pending:
        "The Pod is waiting at Mezzo's scheduling gate. The message says what it is waiting for.",
      InvalidSetting:
        'A `mezzo.dev` label or annotation of the Pod is invalid, or the Pod requests too many different resources. Correct it on the Pod and in its template.',
      QueueNotFound:
        "The Pod or its owner has Kueue's queue label, but that queue is not in the namespace's annotation `mezzo.dev/queues`. Correct the label or the annotation.",
      RevocableHasRequests:
        'The Pod is revocable, but still has an ordinary CPU request. Mezzo converts that request to oversubscribed CPU when the Pod is created, if the node agent is enabled and the requests are on the containers and not at the Pod level.',
      RevocableHasDevices:
        'A Pod with devices or resource claims cannot be revocable. Use another tier.',
      SettingIgnored:
        'A `mezzo.dev` label or annotation [has no effect](../guide/pending.md#a-label-has-no-effect), for example because the namespace is not managed. The message says why, and what to do. This reason appears on the owner and on one of its Pods, in any namespace, or on a job of Mezzo.',
      NotBound: 'The Pod has passed the gate, but has no node. The message says why.',
      ReleasedWithoutNode:
        'No fair share or quota holds the Pod back. Mezzo has removed the gate without choosing a node, and kube-scheduler looks for one.',
      RoomLost:
        'The capacity that Mezzo had found for the Pod was lost before the Pod was bound. The Pod waits for other capacity.',
      KubeSchedulerPreempted:
        'Another Pod was preempted by kube-scheduler for this Pod. To prevent that, use a PriorityClass with `preemptionPolicy: Never`.',
      DeletedWhileGated:
        "The Pod was deleted after it had waited at the gate for a minute or more. If the program that created the Pod gave up waiting, raise that program's start timeout.",
      GateRemoved:
        "The watchdog, the command `ungate` or another client removed the gate. The Pod can therefore start regardless of its role's fair share and limit.",
      OverLimit:
        'The Pod took its role above a quota limit, by bypassing the gate, by a resize or during an outage, so Mezzo stops it. Or the Pod gives up its quota for a protected database, an essential Pod or a DaemonSet of its role. Lower the requests, or raise the limit in the Quota.',
      Replaced:
        'Mezzo evicts this old Pod, because the rollout of its Deployment needs the capacity for a new Pod. Or Mezzo evicts this pending Pod, because only its pin to a pool keeps it from free capacity.',
      RolloutBlocked:
        'A rollout needs the capacity of an old Pod, but the eviction of that Pod was refused. Check the PodDisruptionBudgets, or free other capacity.',
      GangIncomplete:
        'The gang has too few members, or one member is stuck. The message says whether Mezzo evicts the members and queues the gang again.',
      GangSizeUnclear:
        'The members of a gang set different sizes, or no size, so the gang may start with too few members. Set the same size on all members.',
      OwnerUnreadable:
        'Mezzo cannot read the object that describes the gang, such as a JobSet. The Pods therefore start one by one. The message says why.',
      GangHoldExpired:
        "Mezzo had reserved capacity for members of a gang that did not exist yet. They were not created in time, so Mezzo has released the capacity. Lower the number of expected members, or raise the gang's timeout.",
      DeadlineExtended:
        "On the Job: Mezzo extends the Job's `activeDeadlineSeconds` by the time that its Pods wait.",
      JobDeadline:
        "The time that the Pods wait counts against the Job's deadline. Move `activeDeadlineSeconds` into the Job's Pod template.",
      KueueSettingIgnored:
        "Mezzo does not honour [a label or default of Kueue](kueue.md). The message says what to do. This reason appears on the Pod's owner, and in the PodSet's condition `SettingsHonoured`.",
      RunLimitIgnored: "Mezzo cannot enforce Kueue's limit on run time. The message says why.",
      PodSetRefused:
        "Mezzo cannot store the PodSet, which gangs and preemption need. Upgrade the CRDs and the operator's ClusterRole.",
      NoPodHeldBack: 'Only on the PodSet: no Pod is waiting for Mezzo.',
      ExpectingMembers:
        'Only on the PodSet: Mezzo has reserved capacity for members of a gang that do not exist yet.',
    },
  },
] as const;
