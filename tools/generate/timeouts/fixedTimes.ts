// The built-in times that users can notice. Each figure is the constant that the operator uses.

import * as accessReview from '../../../common/access/accessReview.ts';
import * as staleWatch from '../../../common/model/staleWatch.ts';
import * as gangSchema from '../../../common/schema/crd/gang.ts';
import * as operatorHealth from '../../../common/schema/http/operatorHealth.ts';
import * as tokenReview from '../../../operator/src/api/auth/tokenReview.ts';
import * as releaseCredentials from '../../../operator/src/api/credentials/releaseCredentials.ts';
import * as agents from '../../../operator/src/capacity/agents.ts';
import * as daemonBook from '../../../operator/src/capacity/daemonBook.ts';
import * as pauseBook from '../../../operator/src/capacity/devices/pauseBook.ts';
import * as failureBook from '../../../operator/src/capacity/failureBook.ts';
import * as allowanceController from '../../../operator/src/guests/allowanceController.ts';
import * as decideDeadline from '../../../operator/src/guests/deadlines/decideDeadline.ts';
import * as decideGuestGang from '../../../operator/src/guests/decideGuestGang.ts';
import * as decideUnbound from '../../../operator/src/guests/decideUnbound.ts';
import * as missedAgents from '../../../operator/src/guests/missedAgents.ts';
import * as ownerReads from '../../../operator/src/guests/ownerReads.ts';
import * as podSetObjects from '../../../operator/src/guests/podSetObjects.ts';
import * as decideStuckGang from '../../../operator/src/guests/stuck/decideStuckGang.ts';
import * as stuckRollouts from '../../../operator/src/guests/stuckRollouts.ts';
import * as takeBackController from '../../../operator/src/guests/takeBackController.ts';
import * as decideGuestsToAdmit from '../../../operator/src/guests/unplaced/decideGuestsToAdmit.ts';
import * as cron from '../../../operator/src/jobs/cron/rules/cron.ts';
import * as decideAgentRun from '../../../operator/src/jobs/perAgent/decideAgentRun.ts';
import * as stalledUpdate from '../../../operator/src/jobs/service/stalledUpdate.ts';
import * as stepGate from '../../../operator/src/jobs/service/stepGate.ts';
import * as flapping from '../../../operator/src/jobs/shared/rules/flapping.ts';
import * as roleUseMeter from '../../../operator/src/journal/roleUseMeter.ts';
import * as poster from '../../../operator/src/notifications/poster.ts';
import * as receiverQueue from '../../../operator/src/notifications/receiverQueue.ts';
import * as victimOrder from '../../../operator/src/placement/preemption/victimOrder.ts';
import * as refusals from '../../../operator/src/placement/refusals.ts';
import * as decideSuspects from '../../../operator/src/platform/agent/decideSuspects.ts';
import * as binding from '../../../operator/src/reservations/binding.ts';
import * as leaderTrial from '../../../operator/src/runtime/leaderTrial.ts';
import * as refusedEvictions from '../../../operator/src/scheduler/evictions/refusedEvictions.ts';
import * as decideReplacement from '../../../operator/src/scheduler/holds/decideReplacement.ts';
import * as decideReview from '../../../operator/src/scheduler/passes/accumulation/decideReview.ts';
import * as gatherMovers from '../../../operator/src/scheduler/passes/moves/gatherMovers.ts';
import * as movePasses from '../../../operator/src/scheduler/passes/moves/movePasses.ts';
import * as reviewMoves from '../../../operator/src/scheduler/passes/moves/reviewMoves.ts';
import * as askingOrder from '../../../operator/src/scheduler/placeholders/askingOrder.ts';
import * as decidePoolAsks from '../../../operator/src/scheduler/placeholders/decidePoolAsks.ts';
import * as nextInLine from '../../../operator/src/scheduler/queue/nextInLine.ts';
import * as retryWaits from '../../../operator/src/scheduler/queue/retryWaits.ts';
import * as decidePause from '../../../operator/src/scheduler/records/decidePause.ts';
import * as decideStep from '../../../operator/src/scheduler/records/decideStep.ts';
import * as revoker from '../../../operator/src/scheduler/revocation/revoker.ts';
import * as contest from '../../../operator/src/sharing/contest.ts';
import * as decideBurst from '../../../operator/src/sharing/decideBurst.ts';
import * as decideBinding from '../../../operator/src/tasks/decideBinding.ts';
import * as discovery from '../../../operator/src/tasks/discovery.ts';
import { ownerKindOf } from '../../../operator/src/tasks/ownerKinds.ts';
import * as terminating from '../../../operator/src/tasks/terminating.ts';
import * as gangBackOff from '../../../operator/src/workloads/gangBackOff.ts';
import { FRAMEWORK_TIMES } from './frameworkTimes.ts';
import { MINUTE_MS, SECOND_MS } from './spelledTime.ts';

export interface TimeSection {
  readonly title: string;
  readonly introduction: string;
  readonly rows: readonly (readonly [timeMs: number, meaning: string])[];
}

const replacementMs = (kind: string): number => ownerKindOf({ kind, name: '' }).succession.holdMs;

export const FIXED_TIMES: readonly TimeSection[] = [
  {
    title: 'Scheduling and eviction',
    introduction:
      '[How a Pod is scheduled](../concepts/scheduling.md), [preemption](../concepts/preemption.md) and [large Pods](../concepts/large-pods.md) explain these.',
    rows: [
      [
        contest.MAX_SAFE_MS,
        'The longest time for which a Pod is safe from fair shares because two roles have evicted each other in turn.',
      ],
      [
        nextInLine.ACCUMULATE_AFTER_MS,
        'How long a Pod is pending before Mezzo starts to reserve capacity for it.',
      ],
      [
        decideReview.PROGRESS_MS,
        'If the reserved capacity has not grown for this long, and no start time is known, Mezzo tries other nodes.',
      ],
      [
        decideBurst.PHASE.shortestMs,
        'The shortest time for which a workload may keep running as a burst over its fair share.',
      ],
      [decideBurst.PHASE.longestMs, 'The longest time of each phase of a burst.'],
      [
        victimOrder.MAX_WAIT_MS,
        'Preemption avoids victims that may take longer than this to stop, if it has other choices.',
      ],
      [
        decideStep.HOLD_MS,
        'Mezzo abandons a preemption if the pending Pod has not started this long after the grace period of the last victim. A new leader starts this time again.',
      ],
      [
        terminating.REMOVAL_MS,
        'A Pod that still exists this long after its grace period counts as stuck, and Mezzo stops waiting for it.',
      ],
      [
        decidePause.PAUSE.firstMs,
        'The first pause before a job preempts again, after several abandoned preemptions.',
      ],
      [decidePause.PAUSE.longestMs, 'The longest pause after abandoned preemptions.'],
      [
        refusedEvictions.REFUSAL_MS,
        'After the API server has refused to evict a Pod, that Pod is not chosen as a victim for this long.',
      ],
      [
        reviewMoves.STEADY_MS,
        'In the move of a ServiceJob, the new Pod must be ready for this long before Mezzo evicts the old Pod.',
      ],
      [gatherMovers.REST_MS, 'A Pod is moved at most once in this time.'],
      [movePasses.PATIENCE_MS.usual, 'All Pods of one move must be evicted within this time.'],
      [
        movePasses.PATIENCE_MS.beforePreemption,
        'If the waiting Pod could preempt instead, the move must succeed within this time.',
      ],
      [
        revoker.MEMORY_GRACE_SECONDS * SECOND_MS,
        'The grace period of a revocable Pod that is evicted because its node is short of memory.',
      ],
    ],
  },
  {
    title: 'Pods of other controllers',
    introduction: 'These apply to [managed Pods](../concepts/pods.md).',
    rows: [
      [
        decideUnbound.BIND_PATIENCE_MS,
        'If kube-scheduler refuses an admitted Pod for this long, other Pods may use the capacity that was meant for it.',
      ],
      [
        decideGuestsToAdmit.PATIENCE_MS.noNode,
        'A Pod that suits no node is admitted after this time, so that an autoscaler can see it.',
      ],
      [
        decideGuestsToAdmit.PATIENCE_WITH_PLACEHOLDERS_MS.noNode,
        'With `placeholders.enabled: true`, a Pod that suits no node is admitted after this time.',
      ],
      [
        takeBackController.MAX_GRACE_SECONDS * SECOND_MS,
        "The longest grace period of a Pod that is evicted because it exceeds its role's limit.",
      ],
      [
        takeBackController.REFUSAL_MS,
        'After such an eviction, further Pods of the same controller that bypass the gate are refused for this long.',
      ],
      [
        missedAgents.MISS_MS,
        "How long an owner's Pods avoid a node after kube-scheduler has twice bound them elsewhere, where they were rejected or exceeded a limit. After one Pod has taken the capacity that is reserved for a large Pod, they avoid the node for at most this time.",
      ],
      [
        stuckRollouts.PATIENCE_MS,
        'How long the new Pod of a blocked rollout waits before Mezzo evicts an old Pod for it.',
      ],
      [
        decideReplacement.TIME_LIMITS.rolloutMs,
        "During a rollout, the longest time for which an old Pod's capacity is reserved, and that a new Pod has to become ready while its service is down.",
      ],
      [
        decideDeadline.AHEAD_MS.min,
        "The least waiting time that Mezzo records in advance for a Job's deadline.",
      ],
      [
        decideDeadline.AHEAD_MS.max,
        "The most waiting time that Mezzo records in advance for a Job's deadline.",
      ],
      [decideDeadline.NEAR_MS, "Mezzo extends a Job's deadline when the deadline is this near."],
      [
        allowanceController.ALLOWANCES_KEPT_MS,
        'The allowances of managed and counted Pods in a role end once their namespace has had no Pod that names the role for this long.',
      ],
      [
        podSetObjects.RECORDS_KEPT_MS,
        'How long Mezzo keeps a PodSet for its records of finished preemptions.',
      ],
      [
        replacementMs('Deployment'),
        'How long the capacity of a deleted or evicted replica of a Deployment is reserved for its replacement, outside a rollout.',
      ],
      [replacementMs('StatefulSet'), 'The same, for a StatefulSet.'],
      [replacementMs('Rollout'), 'The same, for an Argo Rollout.'],
    ],
  },
  {
    title: 'Gangs',
    introduction:
      "These apply to the [gangs](../concepts/gangs.md) of other controllers. `mezzo.dev/gang-timeout-seconds` replaces the first five.\nMezzo's own jobs have the field `gang.timeoutSeconds`.",
    rows: [
      [
        decideGuestGang.INCOMPLETE_MS,
        'If a gang is only partly scheduled for this long, Mezzo evicts the scheduled Pods and queues the whole gang again.',
      ],
      [
        decideGuestGang.UNCONTESTED_MS,
        'The same timeout, while the eviction would let neither other work nor the whole gang start.',
      ],
      [
        gangSchema.DEFAULT_GANG_TIMEOUT_SECONDS * SECOND_MS,
        'How long capacity is reserved for members that do not exist yet, such as the executors of a Spark driver.',
      ],
      [
        decideGuestGang.LATER_PART_MS,
        'How long capacity is reserved for members that a training job creates later, such as workers after their leader.',
      ],
      [
        decideStuckGang.TIMEOUT_MS,
        'If a member is stuck for this long, for example on an image that cannot be pulled, Mezzo evicts the whole gang.',
      ],
      [
        decideStuckGang.RECOVERY_MS,
        'If a gang has been free of errors for this long, the timeout for stuck members starts anew.',
      ],
      [
        gangBackOff.GANG_BACK_OFF.firstMs,
        "The first pause of a gang that was evicted for a stuck member, or of a Mezzo job's gang that timed out.",
      ],
      [gangBackOff.GANG_BACK_OFF.longestMs, 'The longest pause of such a gang.'],
      [
        ownerReads.RECHECK_MS,
        'How often Mezzo reads the owner that describes a gang, such as a JobSet.',
      ],
      [
        ownerReads.PATIENCE_MS,
        'If Mezzo cannot read the owner that describes a gang for this long, its Pods start one by one.',
      ],
      [
        replacementMs('Job'),
        "How long the capacity of a failed or evicted member of a Job's gang is reserved for its replacement.",
      ],
      [replacementMs('JobSet'), 'The same, for a JobSet.'],
      [replacementMs('LeaderWorkerSet'), 'The same, for a LeaderWorkerSet.'],
    ],
  },
  {
    title: 'Jobs',
    introduction:
      "These apply to Mezzo's [services](../guide/jobs.md) and [batch jobs](../guide/batch.md).",
    rows: [
      [
        flapping.DEFAULT_BACKOFF.firstMs,
        'The first pause before Mezzo restarts an instance that keeps failing.',
      ],
      [
        flapping.DEFAULT_BACKOFF.longestMs,
        'The longest pause before Mezzo restarts such an instance.',
      ],
      [
        decideBinding.BIND_LIMIT_MS,
        "How long kube-scheduler may take to bind a task's Pod that needs a volume or a device.",
      ],
      [
        discovery.DRAIN_SECONDS * SECOND_MS,
        'The pause between removing an instance from its Service and sending it SIGTERM.',
      ],
      [
        stalledUpdate.DEFAULT_MAX_WAIT_SECONDS * SECOND_MS,
        'An update fails if it lacks capacity for this long, unless you set `update.maxWaitSeconds`.',
      ],
      [stepGate.CALL_TIMEOUT_MS, "The timeout of one call to the webhook of an update's step."],
      [cron.ON_TIME_MS, 'A run of a CronJob may start this late and still count as on time.'],
      [
        decideAgentRun.DEFAULT_WAIT_SECONDS * SECOND_MS,
        'How long a `perAgent` run waits for a node on which it cannot start, unless you set `maxRunSeconds`.',
      ],
    ],
  },
  {
    title: 'Nodes',
    introduction:
      'See [broken nodes](../guide/batch.md#how-mezzo-avoids-broken-nodes), [oversubscription](../guide/oversubscription.md) and [node autoscaling](../guide/node-autoscaling.md).',
    rows: [
      [
        decideSuspects.MIN_SILENCE_MS,
        'A node agent must be silent for at least this long before Mezzo suspects that its node is dead.',
      ],
      [
        decideSuspects.MAX_SUSPICION_MS,
        'If Kubernetes still reports such a node as ready after this time, Mezzo uses the node as usual.',
      ],
      [failureBook.MEMORY_MS, 'How long Mezzo remembers that a workload has failed on a node.'],
      [
        retryWaits.SPARE_WAIT_MS,
        "How long a retry waits for another node, unless it is its job's last try.",
      ],
      [
        refusals.FRESH_MS,
        'How long a workload avoids a node whose kubelet has rejected one of its Pods.',
      ],
      [
        daemonBook.DAEMONS_FIRST_MS,
        'How long Mezzo leaves an empty node to DaemonSets after the node has lost a taint.',
      ],
      [
        daemonBook.REPLACEMENT_MS,
        "How long Mezzo keeps the capacity and the quota of a DaemonSet's ended Pod free for its replacement.",
      ],
      [pauseBook.PAUSE.firstMs, 'The first quarantine of devices on which tasks fail to start.'],
      [pauseBook.PAUSE.longestMs, 'The longest such quarantine.'],
      [
        agents.REVOCABLE_MAX_AGE_MS,
        "A node's estimate of idle capacity is ignored once it is this old.",
      ],
      [
        binding.KEEP_MISSING_MS,
        'A node that has disappeared gets its Reservation back from another node if it returns within this time.',
      ],
      [
        askingOrder.ASKING_MINUTES * MINUTE_MS,
        'If a workload with placeholders starts no Pod for this long, other workloads get placeholders first.',
      ],
      [
        decidePoolAsks.GANG_TRY_MS,
        "How long a gang's placeholders ask for nodes in one pool before they try the next pool.",
      ],
    ],
  },
  FRAMEWORK_TIMES,
  {
    title: 'The operator',
    introduction:
      'See [monitoring](../guide/monitoring.md), [access](../concepts/access.md) and [notifications](../guide/notices.md#what-if-a-receiver-is-down).',
    rows: [
      [tokenReview.GOOD_MS, 'How long the operator remembers that a token is valid.'],
      [accessReview.ALLOWED_MS, 'How long Mezzo remembers that a user has a permission.'],
      [roleUseMeter.SAMPLE_MS, "How often the journal samples each role's usage."],
      [poster.TIMEOUT_MS, 'The timeout of one attempt to deliver a notification.'],
      [
        receiverQueue.MAX_AGE_MS,
        'A notification that cannot be delivered is dropped once it is this old.',
      ],
      [
        staleWatch.STALE_WATCH_SECONDS * SECOND_MS,
        'A watch of the API server counts as stale after this much silence.',
      ],
      [
        operatorHealth.EXPIRY_WARNING_MS,
        'Mezzo warns this long before one of its certificates expires.',
      ],
      [
        releaseCredentials.CHECK_MS,
        "Each operator checks the release's certificates and metrics token this often, and renews them if needed.",
      ],
      [
        leaderTrial.TRIAL_MS,
        'A new revision of the operator has led when it has scheduled for this long.',
      ],
      [
        leaderTrial.TRIAL_LIMIT_MS,
        'A new revision of the operator gives up the leadership if it has not led after this time.',
      ],
    ],
  },
];
