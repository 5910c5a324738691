/** The reasons of events about jobs, guests and the room that is made for them. */
export const SCHEDULING_REASONS = [
  {
    title: 'Events of jobs',
    where:
      'A ServiceJob or AdhocJob also reports changes of `Ready` or `Succeeded` as events, with the same reason.',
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
        'Notices for a receiver were dropped, also of a Role. See `status.receivers`.',
      PastUseLost:
        'On a Role: a new leader could not read the ConfigMap `mezzo-past-use`, so past use is counted anew.',
      PastUseNotSaved:
        'On a Role: the operator may not write that ConfigMap. Allow it to get, create and patch it.',
      Unreadable:
        'On any kind: this version of Mezzo cannot read the object and leaves it alone. Upgrade Mezzo, or correct the named field.',
    },
  },
  {
    title: 'Making room',
    where: 'Events on the work that needs room, or loses it.',
    reasons: {
      PreemptionStarted: 'Tasks are being evicted for this work.',
      PreemptionCompleted: 'The instance got its room.',
      PreemptionAbandoned: 'The preemption was given up. The message says why.',
      VictimStuck:
        'Only in `status.preemptions`: it was given up because a victim does not terminate. Examine that Pod and its node.',
      PreemptionBlocked:
        'The victims cannot be evicted, for example because of a PodDisruptionBudget.',
      TaskPreempted: 'A task was evicted for other work. See `status.preempted`.',
      MoveStarted: 'Other tasks are being moved to make room for this work.',
      MoveCompleted: 'The instance got its room.',
      MoveAbandoned: 'The move was given up. The message says why.',
      MoveBlocked: 'The API server refuses to evict a task that should move. Mezzo tries again.',
      ReplacementFailed:
        'Only in `status.preemptions`: a move was given up because a task could not be replaced in time. Examine the job of that task.',
      TaskMoving:
        'A new place is held for a task that is in the way of other work. See `status.moves`.',
      TaskMoved: 'A task is stopped because it moves to another agent. This is no failure.',
      TaskRevoked: 'A revocable task was evicted because its node needs the CPU or memory.',
      RevocationBlocked:
        'Also on the Agent: a revocable task cannot be evicted. Remove the obstacle that the message names.',
      GatheringRoom: 'Room for a large task or a gang is held as other tasks end.',
      GatheringMoved: 'That room stopped growing and was released. Other agents are tried.',
      BurstStarted:
        "Work that is larger than its role's share has started, and is safe from the roles that were ahead until the time in the message.",
      BurstEnded:
        'That time is over, the work has stopped, a role that was not ahead took the room, or the room for such work was lost or did not come free in time.',
      NodesRequested: 'Placeholder Pods ask the node autoscaler for room.',
      NodesOverdue:
        "No task has started since then, so other work may ask first. The command in the message shows the autoscaler's answer.",
      PlaceholderFailed:
        'A placeholder Pod cannot be written, so it requests no node. Show the message to an administrator.',
    },
  },
  {
    title: 'Pods of other controllers',
    where: 'Events on the Pod. The reason why Pods wait is also in `Ready` of their PodSet.',
    reasons: {
      Pending: 'The Pod waits at the gate. The message says for what.',
      InvalidSetting: "Correct Mezzo's labels or annotations on the Pod and its template.",
      QueueNotFound:
        "The Pod or its owner has Kueue's queue label, and the namespace's annotation `mezzo.dev/queues` lacks that queue. Correct one of them.",
      RevocableHasRequests:
        'The CPU request of a revocable Pod has not moved to lent CPU. That needs the chart value `agent.actuator.enabled`, and requests on the containers, not on the Pod.',
      RevocableHasDevices: 'A Pod with devices or resource claims cannot borrow. Use another tier.',
      NotBound: 'The Pod has passed the gate, but has no node. The message says why.',
      ReleasedWithoutNode:
        'The Pod waits for no share or quota, so kube-scheduler looks for its node.',
      RoomLost: "The Pod's room was lost before it was bound. It waits for other room.",
      KubeSchedulerPreempted:
        'kube-scheduler preempted another Pod for this one. A PriorityClass with `preemptionPolicy: Never` prevents that.',
      DeletedWhileGated:
        'The Pod was deleted after a minute or more behind the gate. If its creator gave up, raise its start timeout.',
      GateRemoved:
        'The watchdog, `ungate` or another client removed the gate, so the Pod no longer waits for its share or limit.',
      OverLimit:
        'The Pod passed a limit by avoiding the gate or by a resize, and is evicted if possible. For a protected database, other Pods of its role are evicted. Ask for less, or raise the Quota.',
      Replaced: 'The Pod is evicted because the rollout of its Deployment needs the room.',
      RolloutBlocked:
        'That eviction was refused. Check the PodDisruptionBudgets, or free other room.',
      GangIncomplete:
        'The gang has too few members, or one is stuck. The message says whether they are evicted to wait again.',
      GangSizeUnclear:
        'The members of a gang name different sizes, or none, so too few may start. Give all the same size.',
      OwnerUnreadable:
        'The owner that describes the gang cannot be read, so its Pods start one by one. The message says why.',
      GangHoldExpired:
        "Expected members were not created in time, so their room is released. Expect fewer, or raise the gang's timeout.",
      DeadlineExtended: 'On the Job: Mezzo adds the waiting time to its `activeDeadlineSeconds`.',
      JobDeadline:
        "Waiting counts against the Job's deadline. Move `activeDeadlineSeconds` into its Pod template.",
      KueueSettingIgnored:
        "On the owner, and in the PodSet's condition `SettingsHonoured`: Mezzo does not follow [a label or default of Kueue](kueue.md). The message says what to do.",
      RunLimitIgnored: "Mezzo cannot enforce Kueue's limit on run time. The message says why.",
      PodSetRefused:
        "Mezzo cannot store the PodSet, which gangs and preemption need. Upgrade the CRDs and the operator's ClusterRole.",
      NoPodHeldBack: 'Only on the PodSet: Mezzo holds no Pod back.',
      ExpectingMembers:
        'Only on the PodSet: room is held for members of a gang that do not exist yet.',
    },
  },
] as const;
