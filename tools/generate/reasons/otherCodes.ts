import { AGENT_FAULTS } from '../../../common/model/agentMessages.ts';
import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { CHECK_MESSAGES } from '../../../operator/src/offers/decideOfferReasons.ts';
import type { RescindReason } from '../../../operator/src/offers/decideRescinds.ts';
import { SENTENCES, type VetoCode } from '../../../operator/src/placement/vetoes.ts';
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
  Object.entries(SENTENCES)
    .filter(([code]) => code !== 'AgentUnschedulable' && !Object.hasOwn(AGENT_FAULTS, code))
    .map(([code, [singular]]) => [code, `The agent ${singular.replace('%', 'X')}`]),
);

const NO_OFFERS = Object.fromEntries(
  Object.entries(CHECK_MESSAGES).map(([check, message]) => [
    check,
    message.replace('%', 'some agents').replace('#', 'N seconds'),
  ]),
);

/** The codes that are no `Reason`, because they have types of their own. */
export const OTHER_CODES: readonly ReasonSection[] = [
  {
    title: 'States of an update',
    where: 'In `status.update.state` of a ServiceJob.',
    reasons: {
      ROLLING_FORWARD: 'Instances get the new template.',
      ROLL_FORWARD_PAUSED: 'The update waits. `status.update.message` says for what.',
      ROLLED_FORWARD: 'The update succeeded.',
      ROLLING_BACK: 'Instances return to an earlier template.',
      ROLLED_BACK: 'They have returned.',
      FAILED: 'The update failed without a completed rollback.',
      ABORTED: 'The update was aborted or superseded, or could not begin.',
    } satisfies Record<WrittenUpdateState, string>,
  },
  {
    title: 'Why an agent does not take a task',
    where:
      'In `status.pending.heldBack`, as `Reason` or `Reason:X`. The [reasons of a closed Agent](#agent) appear there too.',
    reasons: {
      ...AGENT_VETOES,
      RoleLimit: 'The role or an ancestor is at its limit. Wait, or raise the Quota.',
      TierLimit: 'The tier is at its limit in `spec.tierLimits` of a Quota.',
      KeptForRollback:
        'The rest of the limit is kept until an update ends, so that it can roll back.',
    } satisfies Partial<Record<VetoCode, string>>,
  },
  {
    title: 'Why a task was evicted',
    where: 'In `rule` of `status.preemptions` and `status.preempted`.',
    reasons: {
      TierAboveVictims: 'A production task needed the room of a lower tier.',
      PriorityWithinRole:
        'A task of the same role and tier has a higher priority, or is essential while the victim is spare.',
      ReclaimGuarantee: 'Another role took back its guarantee.',
      ReclaimFairShare: 'Another role took back its fair share.',
      OwnerNeedsCpu: 'The owners of lent CPU needed it.',
      NodeLacksActuator: 'For 2 minutes no actuator could limit a borrower that is not BestEffort.',
      NodeLacksMemory: 'The node of a revocable task was short of memory.',
      KubeSchedulerPriority: 'kube-scheduler preempted the Pod by its PriorityClass.',
      NoVictims: 'Room was held without an eviction.',
    } satisfies Record<PreemptionRule, string> & Meanings,
  },
  {
    title: 'Why a framework gets no offers',
    where: 'In `mezzo framework why -o json`. "It" is the framework.',
    reasons: {
      ...NO_OFFERS,
    },
  },
  {
    title: 'Why an offer was rescinded',
    where: 'In the label `reason` of `mezzo_offer_rescinds_total`.',
    reasons: {
      AgentClosed: 'The agent takes no new tasks.',
      PoolChanged: 'The agent is now in another pool.',
      UnavailabilityChanged: "The agent's planned maintenance changed.",
      AgentOverdrawn: 'The agent no longer has the offered resources.',
      ReservationsChanged: "The offer no longer fits the agent's reservations.",
      LimitExceeded: 'The offer would take a role past its limit.',
      GuaranteeRaised: 'A raised guarantee needs the resources.',
      WeightsChanged: "The role's weight has become smaller compared with others.",
      OffersHoarded: 'The framework lets its offers expire, and somebody else wants room.',
    } satisfies Record<WrittenRescind, string>,
  },
  {
    title: 'Status updates of frameworks',
    where: 'In `reason` of a Mesos TaskStatus.',
    reasons: {
      REASON_TASK_INVALID: 'The task or its Pod is invalid, or exceeds the offers. Correct it.',
      REASON_TASK_GROUP_INVALID: 'The same, for a task group.',
      REASON_TASK_UNAUTHORIZED: 'The API server forbids the Pod.',
      REASON_TASK_GROUP_UNAUTHORIZED: 'The same, for a task group.',
      REASON_INVALID_OFFERS:
        'The offers were not valid, or the tier is at its limit. Use a later offer.',
      REASON_RESOURCES_UNKNOWN: 'The agent or a quota could not take the Pod. Use a later offer.',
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
