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
   * `total` minus all tasks (including terminating tasks) and outstanding offers. Only resources
   * that the candidate's role may use are included. Holds for other tasks are not subtracted; see
   * `heldForOthers`.
   */
  readonly free: Resources;
  readonly heldForOthers: Resources;
  /** Outstanding offers that may be rescinded. Excludes offers made from a hold. */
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
  /** Revocable amounts. They are only borrowed, so preempting the task does not free them. */
  readonly revocable: Resources;
  /** The part of `resources` that belongs to reservations. */
  readonly reserved?: Resources;
  readonly startedAtMs: number;
  readonly jobKey: string;
  /**
   * Whether the task is being deleted. Such a task is never a victim, and its resources will soon
   * be free.
   */
  readonly terminating: boolean;
}

export interface PreemptionInput {
  readonly candidate: PreemptionCandidate;
  readonly agents: readonly PreemptionAgent[];
  readonly tasks: readonly RunningTask[];
  /** Role consumption, from `consumptionWithoutOffers`. */
  readonly quota: RoleConsumption;
  /** Cluster capacity for checking guarantees. Absent if no role has a guarantee. */
  readonly room?: {
    /** Current state, counting all allocations including offers. */
    readonly now: ClusterRoom;
    /** State once offers are rescinded and terminating tasks are gone. */
    readonly soon: ClusterRoom;
  };
}

/** The rule that allows a preemption: a higher tier, or a higher priority within the same role. */
export type PreemptionRule = 'TierAboveVictims' | 'PriorityWithinRole';

/**
 * A preemption to carry out. The caller writes it to status, then rescinds the offers, deletes the
 * victims, and holds `candidate.resources` for the candidate.
 */
export interface PreemptionPlan {
  readonly kind: 'preempt';
  readonly agent: AgentId;
  /** Empty when rescinding offers is enough. */
  readonly victims: readonly RunningTask[];
  readonly rescind: readonly OfferId[];
  /** The part of the victims' resources that the candidate's role may use. */
  readonly freed: Resources;
  /**
   * Resources freed beyond the candidate's need. Each resource is measured in parts per million of
   * the agent's total, and the results are summed.
   */
  readonly surplusPpm: number;
  /** Absent if there are no victims. */
  readonly rule?: PreemptionRule;
}

/** Reasons for not preempting on an agent, from least to most severe. */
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
  /**
   * The reasons, in the order of `PREEMPTION_FAULTS`. Each agent is counted under one reason only.
   */
  readonly reasons: readonly {
    readonly check: PreemptionFault;
    readonly agents: number;
    readonly nearest?: AgentId;
  }[];
}
