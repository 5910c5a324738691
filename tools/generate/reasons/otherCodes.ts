import { VETO_SENTENCES } from '../../../common/explain/vetoes.ts';
import { AGENT_FAULTS } from '../../../common/model/agentMessages.ts';
import type { VetoCode } from '../../../common/model/causes/veto.ts';
import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { CHECK_MESSAGES } from '../../../operator/src/offers/decideOfferReasons.ts';
import type { RescindReason } from '../../../operator/src/offers/decideRescinds.ts';
import type { PreemptionRule } from '../../../operator/src/sharing/rank.ts';

type Meanings = { readonly [reason: string]: string };

/** The reasons of one subject, and where users find them. */
export interface ReasonSection {
  readonly title: string;
  readonly where: string;
  readonly reasons: Meanings;
}

/** The schema has two more of Aurora's states, which Mezzo never writes. */
type WrittenUpdateState = Exclude<
  NonNullable<NonNullable<ServiceJobObject['status']>['update']>['state'],
  'ROLL_BACK_PAUSED' | 'ERROR'
>;

/** The operator does not run the allocator in Mesos mode, which has one more. */
type WrittenRescind = Exclude<RescindReason, 'RevocableChanged'> | 'OffersHoarded';

/** A closed agent is reported with its own reason, which has its entry under Agent. */
const AGENT_VETOES = Object.fromEntries(
  Object.entries(VETO_SENTENCES)
    .filter(([code]) => code !== 'AgentUnschedulable' && !Object.hasOwn(AGENT_FAULTS, code))
    .map(([code, [singular]]) => [code, `The node ${singular.replace('%', 'X')}`]),
);

const NO_OFFERS = Object.fromEntries(
  Object.entries(CHECK_MESSAGES).map(([check, message]) => [
    check,
    message.replace('%', 'some nodes').replace('#', 'N seconds'),
  ]),
);

/** The codes that are no `Reason`, because they have types of their own. */
export const OTHER_CODES: readonly ReasonSection[] = [
  {
    title: 'States of an update',
    where: 'These values appear in `status.update.state` of a ServiceJob.',
    reasons: {
      ROLLING_FORWARD: 'Instances get the new template.',
      ROLL_FORWARD_PAUSED: 'The update waits. `status.update.message` says for what.',
      ROLLED_FORWARD: 'The update succeeded.',
      ROLLING_BACK: 'Instances return to an earlier template.',
      ROLLED_BACK: 'The instances have returned to an earlier template.',
      FAILED: 'The update failed without a completed rollback.',
      ABORTED: 'The update was aborted or superseded, or could not begin.',
    } satisfies Record<WrittenUpdateState, string>,
  },
  {
    title: 'Why a Pod cannot start on a node',
    where:
      'These reasons appear in `status.pending.heldBack`, as `Reason` or `Reason:X`. `X` stands for a detail, such as the name of a resource or a role. If a node is unschedulable, the [reason of its Agent](#agent) appears there instead.',
    reasons: {
      ...AGENT_VETOES,
      GangDomain:
        'The node is outside the topology domain X, such as a zone, in which the gang runs.',
      PoolNotOpenYet:
        "The node is in a fallback pool. The Pod still waits for a preferred pool, until that Pool's `spec.fallbackSeconds` have passed.",
      PodAffinity: "The node's topology domain X has no Pod that matches the `podAffinity`.",
      PodAntiAffinity: "The node's topology domain X has a Pod that the `podAntiAffinity` forbids.",
      AvoidedByPods:
        "The node's topology domain X has a Pod whose own `podAntiAffinity` excludes this Pod.",
      TooManyTerms:
        'The field X of the Pod has [more terms than Mezzo reads](bounds.md#pods-and-pod-templates). Remove or merge some of them.',
      HostPort: 'The host port X is already in use on the node.',
      DevicesPaused:
        'The node has rejected several Pods that asked for the same devices, so these devices are quarantined for now.',
      InsufficientRevocable: 'The node has too little idle X for this revocable Pod.',
      ReservedForRole: 'The node has free capacity, but a Reservation keeps it for role X.',
      HeldForThisJob: 'The node has free capacity, but it is reserved for an instance of this job.',
      HeldForOtherJob:
        'The node has free capacity, but it is reserved for a Pod of another workload.',
      StuckTerminating: "The node's capacity is occupied by Pods that are stuck in Terminating.",
      BreaksNeededGang:
        'The Pod would fit on the node only if Mezzo evicted a gang, but another pending Pod must run beside that gang.',
      RoleLimit:
        'The role, or one of its ancestors, has reached its quota limit. Wait, or raise the limit in the Quota.',
      TierLimit: 'The tier is at its limit in `spec.tierLimits` of a Quota.',
      KeptForRollback:
        'The rest of the quota limit is reserved until an update ends, so that the update can roll back.',
    } satisfies Partial<Record<VetoCode, string>>,
  },
  {
    title: 'Why a task was evicted',
    where:
      'These rules appear in the field `rule` of `status.preemptions` and `status.preempted`. [My Pod was evicted](../guide/evicted.md) says what you can change.',
    reasons: {
      TierAboveVictims:
        'A production Pod needed the capacity, and the evicted Pod had a lower tier.',
      PriorityWithinRole:
        'A Pod of the same role and tier needed the capacity. That Pod had a higher priority, or it was [essential](../concepts/preemption.md#essential-and-spare-pods) and the evicted Pod was not.',
      ReclaimGuarantee: 'Another role took back its guarantee.',
      ReclaimFairShare: 'Another role took back its fair share.',
      OwnerNeedsCpu:
        'The evicted Pod was revocable, and the Pods that had requested the CPU needed it again.',
      NodeLacksMemory: 'The node of a revocable task was short of memory.',
      KubeSchedulerPriority:
        'The Pod was preempted by kube-scheduler, for a Pod with a higher PriorityClass.',
      NoVictims: 'Mezzo reserved capacity for a pending Pod, and did not need to evict any Pod.',
    } satisfies Record<PreemptionRule, string> & Meanings,
  },
  {
    title: 'Why a framework gets no offers',
    where:
      'These reasons appear in the output of `mezzo framework why -o json`. In each entry, "it" is the framework.',
    reasons: {
      ...NO_OFFERS,
    },
  },
  {
    title: 'Why an offer was rescinded',
    where:
      'Mezzo rescinds an offer when it withdraws the offer before the framework has answered. These reasons appear in the label `reason` of the metric `mezzo_offer_rescinds_total`.',
    reasons: {
      AgentClosed: 'The node takes no new tasks.',
      PoolChanged: 'The node has changed to another pool.',
      UnavailabilityChanged: 'The planned maintenance of the node has changed.',
      AgentOverdrawn: 'The node no longer has the offered resources.',
      ReservationsChanged:
        'The Reservations on the node have changed, and the offer no longer matches them.',
      LimitExceeded: 'The offer would take a role past its limit.',
      GuaranteeRaised: 'A raised guarantee needs the resources.',
      WeightsChanged: "The role's weight has become smaller compared with others.",
      OffersHoarded:
        'The framework lets its offers expire, and another workload wants the capacity.',
    } satisfies Record<WrittenRescind, string>,
  },
  {
    title: 'Status updates of frameworks',
    where: 'These reasons appear in the field `reason` of a Mesos TaskStatus.',
    reasons: {
      REASON_TASK_INVALID: 'The task or its Pod is invalid, or exceeds the offers. Correct it.',
      REASON_TASK_GROUP_INVALID:
        'The task group or its Pod is invalid, or exceeds the offers. Correct it.',
      REASON_TASK_UNAUTHORIZED: 'The API server forbids the Pod.',
      REASON_TASK_GROUP_UNAUTHORIZED: 'The API server forbids the Pod of the task group.',
      REASON_INVALID_OFFERS:
        'The offers were not valid, or the tier is at its limit. Use a later offer.',
      REASON_RESOURCES_UNKNOWN:
        'The Pod did not fit on the node or within a quota. Use a later offer.',
      REASON_MASTER_DISCONNECTED: 'The Pod could not be created for now. Launch the task again.',
      REASON_CONTAINER_LAUNCH_FAILED: 'The container could not start. Check its image and command.',
      REASON_CONTAINER_LIMITATION_MEMORY: 'The task exceeded its memory.',
      REASON_CONTAINER_LIMITATION_DISK: 'The task exceeded its disk.',
      REASON_CONTAINER_PREEMPTED: 'The task was preempted, or its node evicted it.',
      REASON_CONTAINER_UPDATE_FAILED: "The executor's Pod could not be resized for the task.",
      REASON_MAX_COMPLETION_TIME_REACHED: 'The task passed its deadline.',
      REASON_TASK_KILLED_DURING_LAUNCH: 'The task was killed before it ran.',
      REASON_EXECUTOR_TERMINATED: 'The executor ended, or the node lost track of the container.',
      REASON_EXECUTOR_REGISTRATION_TIMEOUT: 'The executor did not subscribe in time.',
      REASON_AGENT_DISCONNECTED: 'No node agent with `--executor-port` is connected on the node.',
      REASON_AGENT_DRAINING: 'The task was drained or evicted.',
      REASON_AGENT_REMOVED: 'The node is unreachable, gone or tainted, or the Pod was removed.',
      REASON_AGENT_REREGISTERED: 'The node is reachable again.',
      REASON_TASK_CHECK_STATUS_UPDATED: 'A check has a new result.',
      REASON_TASK_HEALTH_CHECK_STATUS_UPDATED: 'The health check has a new result.',
      REASON_RECONCILIATION: 'The update gives the latest known state, on request.',
    },
  },
];
