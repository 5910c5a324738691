import type { AgentId, OfferId, RolePath } from '../../../../common/model/ids.ts';
import type { Tier } from '../../../../common/model/job.ts';
import type { Resources } from '../../../../common/model/resources.ts';
import type { ClusterRoom } from '../guaranteeCheck.ts';
import type { RoleConsumption } from '../quotaCheck.ts';

/** A pending instance that fits on no agent. */
export interface PreemptionCandidate {
  readonly jobKey: string;
  readonly instance: number;
  readonly role: RolePath;
  readonly tier: Tier;
  readonly priority: number;
  readonly resources: Resources;
}

/** An agent that satisfies the candidate's constraints. */
export interface PreemptionAgent {
  readonly id: AgentId;
  readonly total: Resources;
  /**
   * `total` less every task (terminating ones included) and every outstanding offer, as far as the candidate's role may
   * use it. Holds for others are not subtracted here, see `heldForOthers`.
   */
  readonly free: Resources;
  readonly heldForOthers: Resources;
  /** Outstanding offers that may be rescinded; not those made of a hold. */
  readonly rescindable: readonly RescindableOffer[];
}

export interface RescindableOffer {
  readonly offer: OfferId;
  readonly role: RolePath;
  readonly resources: Resources;
}

export interface RunningTask {
  readonly podKey: string;
  readonly uid: string;
  readonly agent: AgentId;
  readonly role: RolePath;
  readonly tier: Tier;
  readonly priority: number;
  /** Non-revocable amounts. */
  readonly resources: Resources;
  /** Never counted as freed: it did not belong to the victim. */
  readonly revocable: Resources;
  /** The part of `resources` that belongs to reservations. */
  readonly reserved?: Resources;
  readonly startedAtMs: number;
  readonly jobKey: string;
  /** Being deleted: never a victim, and its resources will be free soon. */
  readonly terminating: boolean;
}

export interface PreemptionInput {
  readonly candidate: PreemptionCandidate;
  readonly agents: readonly PreemptionAgent[];
  readonly tasks: readonly RunningTask[];
  /** From `consumptionWithoutOffers`. */
  readonly quota: RoleConsumption;
  /** Absent while no role has a guarantee. */
  readonly room?: {
    /** With all allocations, including offers. */
    readonly now: ClusterRoom;
    /** Without offers and terminating tasks. */
    readonly soon: ClusterRoom;
  };
}

/** The rule that allows it: a higher tier, or a higher priority within one role. */
export type PreemptionRule = 'TierAboveVictims' | 'PriorityWithinRole';

/** Write it to status, then rescind the offers, delete the victims and hold `candidate.resources` for the candidate. */
export interface PreemptionPlan {
  readonly kind: 'preempt';
  readonly agent: AgentId;
  /** Empty when rescinding offers is enough. */
  readonly victims: readonly RunningTask[];
  readonly rescind: readonly OfferId[];
  /** Resources of the victims that the candidate's role may use. */
  readonly freed: Resources;
  /** Freed but not needed, in parts per million of the agent, summed over resource names. */
  readonly surplusPpm: number;
  /** Absent without victims. */
  readonly rule?: PreemptionRule;
}

/** Named for the fault, from the mildest to the worst. */
export const PREEMPTION_FAULTS = [
  'FitsWithoutPreemption',
  'PendingRelease',
  'LimitReached',
  'HeldForGuarantees',
  'TooManyVictims',
  'VictimsNotEnough',
  'NoEligibleVictims',
  'AgentTooSmall',
  'RevocableCandidate',
] as const;
export type PreemptionFault = (typeof PREEMPTION_FAULTS)[number];

export interface NoPreemption {
  readonly kind: 'none';
  /** In the order of `PREEMPTION_FAULTS`; each agent counts once. */
  readonly reasons: readonly {
    readonly check: PreemptionFault;
    readonly agents: number;
    readonly nearest?: AgentId;
  }[];
}
