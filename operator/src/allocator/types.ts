import type { AgentId, FrameworkId, RolePath } from '../../../common/model/ids.ts';
import type { Tier } from '../../../common/model/job.ts';
import type { Resources } from '../../../common/model/resources.ts';
import type { Taint, Toleration } from '../../../common/model/taints.ts';
import type { RoleConstraints } from './offerConstraints.ts';

/** Capacity of one agent set aside for one role (and its sub-roles). */
export interface AgentReservation {
  readonly role: RolePath;
  readonly resources: Resources;
  readonly reservationId: string;
  /** Set for a persistent volume: only a task that names it uses it. Several tasks may use a shared one. */
  readonly volume?: { readonly shared: boolean };
}

/** One node as the allocator sees it. */
export interface AllocatorAgent {
  readonly id: AgentId;
  /** Non-revocable capacity, unreserved and reserved together, already net of foreign Pods and headroom. */
  readonly total: Resources;
  /** Revocable capacity, which may be reclaimed at any time; not part of `total`. */
  readonly revocable: Resources;
  readonly reservations: readonly AgentReservation[];
  readonly attributes: Readonly<Record<string, string>>;
  /** False: the agent is not offered (frozen, not ready, dedicated to others). Its tasks still count. */
  readonly schedulable: boolean;
  readonly unschedulableReason?: string;
  /** Set when only these make it unschedulable: a framework that tolerates them is still offered it. */
  readonly taints?: readonly Taint[];
  /** Agents with GPUs are hidden from frameworks without the `gpu` capability. */
  readonly hasGpus: boolean;
}

/** Policy of one role. Roles without a spec have weight 1.0, no guarantees and no limits. */
export interface RoleSpec {
  readonly path: RolePath;
  /** Thousandths: 1000 is weight 1.0. */
  readonly weightMilli: number;
  readonly guarantees: Resources;
  /**
   * An absent name is unlimited; an explicit 0 forbids the resource. Create it without `resources()`, which drops zeros.
   */
  readonly limits: Resources;
  /** The most that tasks of a tier may hold; an absent tier or name is unlimited, an explicit 0 forbids. */
  readonly tierLimits?: TierAmounts;
  /** The order of its sub-roles and its own frameworks: at random by weight, or (absent) by share. */
  readonly sorter?: 'drf' | 'random';
}

/** Amounts by tier. */
export type TierAmounts = { readonly [One in Tier]?: Resources };

export interface AllocatorFramework {
  readonly id: FrameworkId;
  readonly roles: readonly RolePath[];
  readonly suppressedRoles: readonly RolePath[];
  /** False while disconnected or deactivated: offered nothing, its tasks still count. */
  readonly active: boolean;
  readonly capabilities: {
    readonly revocable: boolean;
    readonly gpu: boolean;
    /** May see shared volumes; absent: no. */
    readonly shared?: boolean;
  };
  /** Tiers its tasks may have; absent: all. `revocable` takes the capability, too. */
  readonly tiers?: readonly Tier[];
  /** Replaces `AllocateOptions.minAllocatable` for this framework; an empty list accepts any offer. */
  readonly minAllocatable?: readonly Resources[];
  /** Replaces `minAllocatable` in one role. */
  readonly minAllocatableByRole?: Readonly<Record<string, readonly Resources[]>>;
  /** Per role, which agents may be offered at all. */
  readonly constraints?: Readonly<Record<string, RoleConstraints>>;
  /** Taints of nodes that its tasks accept. */
  readonly tolerations?: readonly Toleration[];
}

/**
 * Allocated resources on an agent: a live task, an outstanding offer, or capacity held for a preemptor.
 * A hold names its framework and role: only these are still offered the held part.
 */
export interface Allocation {
  readonly agent: AgentId;
  readonly framework: FrameworkId;
  readonly role: RolePath;
  readonly resources: Resources;
  readonly revocable: Resources;
  /** The part of `resources` that is charged to reservations of `role` or of its ancestors (nearest role first). */
  readonly reserved?: Resources;
  /** Ids of its volumes. They are part of `reserved`, except shared ones, which are in no sum. */
  readonly volumes?: readonly string[];
  /** The part of an offer that came from a hold. The hold is listed too, so this part must not be counted twice. */
  readonly fromHold?: Resources;
  readonly kind: 'task' | 'offer' | 'hold';
  /** Of a task; absent: production. */
  readonly tier?: Tier;
}

/** One agent with its allocations, as in a snapshot. */
export interface AgentFacts {
  /** Undefined when the agent no longer exists; its allocations still count. */
  readonly agent: AllocatorAgent | undefined;
  readonly allocations: readonly Allocation[];
}

/** A refusal: until `untilMs` the framework wants no offer on this agent that is contained in these resources. */
export interface OfferFilter {
  readonly framework: FrameworkId;
  readonly role: RolePath;
  readonly agent: AgentId;
  readonly refused: Resources;
  readonly refusedRevocable: Resources;
  readonly untilMs: number;
}

/**
 * How often a framework was allocated something in a role: the second sort key of the DRF sorter.
 * Taken from the last `AllocationPlan.counts`; losing it (a restart) only resets tie-breaking.
 */
export interface AllocationCount {
  readonly role: RolePath;
  readonly framework: FrameworkId;
  readonly count: number;
}

/** The input of one allocation cycle. */
export interface AllocatorSnapshot {
  readonly agents: readonly AllocatorAgent[];
  readonly roles: readonly RoleSpec[];
  readonly frameworks: readonly AllocatorFramework[];
  readonly allocations: readonly Allocation[];
  readonly filters: readonly OfferFilter[];
  readonly counts?: readonly AllocationCount[];
}

export interface AllocateOptions {
  readonly nowMs: number;
  /** Any integer; the same snapshot and seed give the same plan. */
  readonly seed: number;
  /** An offer must contain at least one of these; an empty list accepts any non-empty offer. */
  readonly minAllocatable: readonly Resources[];
  /** `mesos`: limits and guarantees bind top-level roles only, as in Mesos. `mezzo`: at every level. */
  readonly mode: 'mezzo' | 'mesos';
  /** Names that do not count towards the dominant share. */
  readonly fairnessExclude: readonly string[];
}

/** One planned offer: to one framework, in one role, on one agent. */
export interface PlannedOffer {
  readonly framework: FrameworkId;
  readonly role: RolePath;
  readonly agent: AgentId;
  /** Non-revocable: unreserved, reserved and held parts together. */
  readonly resources: Resources;
  readonly revocable: Resources;
  /** The reserved part of `resources`. */
  readonly reserved: Resources;
  /** The same by reservation, and shared volumes. */
  readonly reservedBy: readonly AgentReservation[];
  /** The part of `resources` that was held for this framework and role. */
  readonly fromHold: Resources;
}

/** Named faults, in the order in which they are checked. */
export const HOLD_BACK_CHECKS = [
  'FrameworkInactive',
  'RoleSuppressed',
  'AgentUnschedulable',
  'GpuAgentHidden',
  'ConstraintNotMet',
  'NothingFree',
  'BelowMinAllocatable',
  'LimitReached',
  'HeldForGuarantees',
  'RefusedByFilter',
  'NotInLastRun',
] as const;
export type HoldBackCheck = (typeof HOLD_BACK_CHECKS)[number];

/** How many agents one check excluded for one framework in one role, and how near the nearest was. */
export interface HeldBack {
  readonly framework: FrameworkId;
  readonly role: RolePath;
  readonly check: HoldBackCheck;
  readonly agents: number;
  readonly nearest?: { readonly agent: AgentId; readonly shortfall: Resources };
}

/** The figures of a role after the cycle; sub-roles included. */
export interface RoleShare {
  readonly role: RolePath;
  /** Parts per million of the cluster, before division by the weight. */
  readonly dominantSharePpm: number;
  readonly weightMilli: number;
  /** Tasks, offers and holds, non-revocable. */
  readonly allocated: Resources;
  /** The part of `allocated` that is in outstanding or newly planned offers. */
  readonly offered: Resources;
  readonly revocable: Resources;
  readonly reserved: Resources;
  /** What counts against the limits: reservations, used or not, and unreserved non-revocable allocations. */
  readonly consumed: Resources;
}

export interface AllocationPlan {
  /** Sorted by framework, role, agent. */
  readonly offers: readonly PlannedOffer[];
  readonly reasons: readonly HeldBack[];
  readonly shares: readonly RoleShare[];
  readonly counts: readonly AllocationCount[];
}
