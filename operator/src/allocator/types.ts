import type { DeviceFaults } from '../../../common/model/devicePause.ts';
import type { AgentId, FrameworkId, RolePath } from '../../../common/model/ids.ts';
import type { Tier } from '../../../common/model/job.ts';
import type { RoleConstraints } from '../../../common/model/offerConstraints.ts';
import type { Pool } from '../../../common/model/pools.ts';
import type { Resources } from '../../../common/model/resources.ts';
import type { Sharing } from '../../../common/model/sharing.ts';
import type { Taint, Toleration } from '../../../common/model/taints.ts';
import type { PastShares } from '../../../common/model/usageHistory.ts';

/** Capacity of one agent set aside for one role (and its sub-roles). */
export interface AgentReservation {
  readonly role: RolePath;
  readonly resources: Resources;
  readonly reservationId: string;
  /**
   * Set if the reservation is a persistent volume. Only tasks that name the volume can use it.
   * Several tasks may use a shared volume.
   */
  readonly volume?: { readonly shared: boolean };
}

/**
 * Says how an agent's free resources count when the allocator keeps room free for unmet guarantees.
 * `untainted` agents count first, because every task can use them. `tainted` agents count only for
 * the part of the guarantees that exceeds all untainted capacity. `none` is for agents that take no
 * new tasks until they are repaired or reopened.
 *
 * Example: the guarantees sum to 10 CPUs, and the untainted agents have 8. Then at most 2 CPUs stay
 * free on tainted agents.
 */
export type Backing = 'untainted' | 'tainted' | 'none';

/** One node as the allocator sees it. */
export interface AllocatorAgent {
  readonly id: AgentId;
  /**
   * Non-revocable capacity, both reserved and unreserved, after subtracting non-Mezzo Pods and
   * headroom.
   */
  readonly total: Resources;
  /** Capacity before non-Mezzo Pods are subtracted. Default: `total`. */
  readonly allocatable?: Resources;
  /** Revocable capacity, which may be reclaimed at any time; not part of `total`. */
  readonly revocable: Resources;
  /** The milli-CPUs that the node's settings let it lend at most. Unset if that is unknown. */
  readonly mostLentCpu?: number;
  readonly reservations: readonly AgentReservation[];
  /**
   * Reservations that stay bound but cannot be used now, so the allocator neither offers nor
   * charges them: the reservations of a closed node, and the volumes of a node that is not ready or
   * of a lost task. A part that has returned is also in `reservations`.
   */
  readonly suspendedReservations?: readonly AgentReservation[];
  /** The idle parts of these that have not returned. `total` leaves them out. */
  readonly withheld?: readonly AgentReservation[];
  readonly attributes: Readonly<Record<string, string>>;
  /** Unset in the default pool. Read it with `poolOf`. */
  readonly pool?: Pool;
  /**
   * If false, the agent is not offered, for example because it is frozen, not ready or dedicated to
   * other workloads. Its tasks still count.
   */
  readonly schedulable: boolean;
  readonly unschedulableReason?: string;
  /**
   * Set if taints are the only reason the agent is unschedulable. Frameworks that tolerate these
   * taints still get offers for the agent.
   */
  readonly taints?: readonly Taint[];
  /** Default: `untainted` if the agent is schedulable, `tainted` if it has `taints`, else `none`. */
  readonly backing?: Backing;
  /** Agents with GPUs are hidden from frameworks without the `gpu` capability. */
  readonly hasGpus: boolean;
  /** Hides the agent from external frameworks, whose Pods are written for Linux. */
  readonly isWindows?: boolean;
  /** Resources that external frameworks are not offered: huge pages, and devices by claim. */
  readonly onlyForJobs?: readonly string[];
  readonly deviceFaults?: DeviceFaults;
  /** The idle devices that are paused. `total` leaves them out, so they are in no offer or share. */
  readonly paused?: Resources;
}

/** Policy of one role. Roles without a spec have weight 1.0, no guarantees and no limits. */
export interface RoleSpec {
  readonly path: RolePath;
  /** The written weight in thousandths: 1000 means 1.0. See `effectiveWeightMilli`. */
  readonly weightMilli: number;
  readonly guarantees: Resources;
  /**
   * Maximum consumption. A missing resource is unlimited; an explicit 0 forbids it. Do not build
   * this with `resources()`, which drops zeros.
   */
  readonly limits: Resources;
  /**
   * Maximum resources for the tasks of each tier. A missing tier or resource is unlimited; an
   * explicit 0 forbids the resource.
   */
  readonly tierLimits?: TierAmounts;
  /** Set if the Quota was never accepted, or cannot be read. Its limits stop new tasks, but evict none. */
  readonly fault?: { readonly kind: 'refused' | 'unreadable'; readonly quota: string };
  /** The quotas that hold beside those of the whole cluster. Read them with `rolesIn`. */
  readonly pools?: readonly PoolQuota[];
  /**
   * How the role's sub-roles and frameworks are ordered: by dominant share (the default), or by
   * weighted random draw.
   */
  readonly sorter?: 'drf' | 'random';
  /** How the role's children share occupied capacity. Read it with `sharingAt`. */
  readonly sharing?: Sharing;
  /** The same for the top-level roles. The default role carries it, since they have no parent. */
  readonly topLevelSharing?: Sharing;
  /** Set while a silent framework asks for offers in the role. No task starts in its unused guarantee. */
  readonly isUnlent?: boolean;
  /**
   * The usage history of all paths, which the default role carries too. Read it with `pastShareOf`.
   */
  readonly past?: { readonly byPool: PastShares; readonly pool?: string };
}

export interface PoolQuota extends Pick<RoleSpec, 'guarantees' | 'limits'> {
  readonly name: string;
}

/** The role policies, and each role's consumption including its sub-roles. */
export interface RoleConsumption {
  readonly roles: readonly RoleSpec[];
  /** Consumption keyed by role path. A missing role consumes nothing. */
  readonly consumed: ReadonlyMap<string, Resources>;
  /** The unreserved resources of preemptible tasks. Absent if no guarantee may be lent. */
  readonly preemptible?: ReadonlyMap<string, Resources>;
  /** Usage per tier. Absent if no role has tier limits. */
  readonly tierUse?: ReadonlyMap<string, TierAmounts>;
  /** Absent if all agents are in the default pool. Read it with `consumptionIn`. */
  readonly pools?: ReadonlyMap<string, PoolConsumption> | undefined;
  /** Set if the roles and sums are those of one pool. */
  readonly pool?: string;
}

export type PoolConsumption = Pick<RoleConsumption, 'consumed' | 'preemptible'>;

/** Amounts by tier. */
export type TierAmounts = { readonly [One in Tier]?: Resources };

export interface AllocatorFramework {
  readonly id: FrameworkId;
  readonly roles: readonly RolePath[];
  readonly suppressedRoles: readonly RolePath[];
  /**
   * False while the framework is disconnected or deactivated. It then gets no offers, but its tasks
   * still count.
   */
  readonly active: boolean;
  readonly capabilities: {
    readonly revocable: boolean;
    readonly gpu: boolean;
    /** Whether the framework may be offered shared volumes. Default: false. */
    readonly shared?: boolean;
  };
  /**
   * Tiers that the framework's tasks may use. Default: all. The `revocable` tier also requires the
   * `revocable` capability.
   */
  readonly tiers?: readonly Tier[];
  /** The roles in which reclaim might not get its tasks' room back. It borrows no guarantee there. */
  readonly protectedRoles?: readonly string[];
  /**
   * Replaces `AllocateOptions.minAllocatable` for this framework; an empty list accepts any offer.
   */
  readonly minAllocatable?: readonly Resources[];
  /** Replaces `minAllocatable` in one role. */
  readonly minAllocatableByRole?: Readonly<Record<string, readonly Resources[]>>;
  /** Offer constraints per role. They restrict which agents may be offered. */
  readonly constraints?: Readonly<Record<string, RoleConstraints>>;
  /** The node taints that the framework's tasks tolerate. */
  readonly tolerations?: readonly Toleration[];
}

export type RunOptions = Pick<AllocateOptions, 'nowMs' | 'seed'>;

/** An external framework in one of its roles, or without `framework` Mezzo's own scheduler. */
export interface Client {
  readonly role: RolePath;
  readonly framework?: FrameworkId | undefined;
}

export type OfferedRoom = Pick<PlannedOffer, 'framework' | 'role' | 'agent' | 'resources'>;

/**
 * Room that is too small for each task that a framework waits for. It takes no turn, and does not
 * count in the order of turns. The run after the turns offers what is left of it.
 *
 * Example: a framework holds 5 % and waits for 1 CPU, and another role holds 40 %. The nodes have no
 * CPU left, but nearly all their memory. If an offer of that memory counted, a CPU that came free
 * before the framework had declined would go to the other role.
 */
export interface Scrap {
  /** The outstanding offers that are scrap. */
  readonly unanswered: readonly OfferedRoom[];
  /** Whether a further offer would be scrap. */
  readonly includes: (room: OfferedRoom) => boolean;
}

export interface TurnOptions extends RunOptions {
  /** The pool whose shares and guarantees order the turns, and whose agents are offered. Default: `default`. */
  readonly pool?: string;
  /** The roles in which Mezzo's own scheduler has tasks to try. */
  readonly roles: readonly RolePath[];
  /**
   * Asks the scheduler to place one task of the role, and to charge it. `guaranteeRoom` is set if
   * the role has this turn because of a guarantee, and says what is unmet. After `missed` the role
   * has further tasks, but the turn is given anew. `stop` ends all turns.
   */
  readonly ask: (
    role: RolePath,
    guaranteeRoom: Resources | undefined,
  ) => 'placed' | 'missed' | 'none' | 'stop';
  /** True while a client gets no turn beyond its guarantee. Never true for all roles of the scheduler. */
  readonly defers: (client: Client) => boolean;
  /**
   * Returns the clients that go before a client has any turn, even for its guarantee. Without a
   * client, the frameworks that go before any other: the turns go on until these are served. In the
   * stage `rest`, `defers` has just returned false for the client.
   */
  readonly yieldsTo?: (client?: Client, stage?: Stage) => readonly Client[];
  readonly onOffer: (offer: PlannedOffer) => void;
  /** Without it, every offer takes a turn and counts in the order of turns. */
  readonly scrap?: Scrap;
  /**
   * The agents that earlier turns of the cycle have offered to each client. None is offered twice,
   * so a framework that declines without a filter cannot take all turns.
   */
  readonly offered: Map<string, Set<string>>;
}

/**
 * Resources allocated on an agent: a live task, an outstanding offer, or capacity held for a
 * preempting task. Held capacity is offered only to the hold's framework and role.
 */
export interface Allocation {
  readonly agent: AgentId;
  readonly framework: FrameworkId;
  readonly role: RolePath;
  readonly resources: Resources;
  readonly revocable: Resources;
  /**
   * The part of `resources` that is charged to reservations of `role` or of its ancestors (nearest
   * role first).
   */
  readonly reserved?: Resources;
  /**
   * IDs of the allocation's volumes. A volume's amounts are included in `reserved`. Shared volumes
   * are the exception: they count towards no total.
   */
  readonly volumes?: readonly string[];
  /**
   * The part of an offer that came from a hold. The hold is also listed as an allocation, so this
   * part must not be counted twice.
   */
  readonly fromHold?: Resources;
  readonly kind: 'task' | 'offer' | 'hold';
  /** The key of the job that a hold belongs to. */
  readonly heldFor?: string;
  /** The instance that a hold is for. Only the ledger of promised quota reads it. */
  readonly holder?: HeldInstance;
  /** True for a hold whose room the successors of running tasks, and all other holds, may take. */
  readonly yieldsToHolds?: boolean;
  /** True for a hold that older offers must leave room for. */
  readonly displacesOffers?: boolean;
  /** True for the hold of a plan that is not stored yet. */
  readonly isAssumed?: boolean;
  /** The tier of a task. Default: production. */
  readonly tier?: Tier;
  /** True for a preemptible task whose room reclaim may not get back. */
  readonly isProtected?: boolean;
}

/** An instance to which quota is promised, with the size that its hold will reach. */
export interface HeldInstance extends Pick<Allocation, 'resources' | 'revocable'> {
  readonly instance: number;
  readonly tier: Tier | undefined;
  /** The live tasks that end before the instance starts. */
  readonly replaces: readonly Allocation[];
  readonly inherits?: Inherited | undefined;
}

/** A role with its sub-roles, or only their tasks of one tier or in one pool. */
export interface QuotaScope {
  readonly role: string;
  readonly tier?: Tier | undefined;
  readonly pool?: string | undefined;
}

/** A task or a Reservation as limits count it. Without a tier or a pool, it counts in none. */
export interface Charge extends QuotaScope {
  readonly resources: Resources;
  readonly revocable?: Resources | undefined;
  /** The part of `resources` for which a Reservation is charged already. */
  readonly reserved?: Resources | undefined;
}

/** The old task whose quota a successor takes over. */
export interface Inherited extends Charge {
  /** False for a task that is not replaced by an update. Its quota is kept only within the limits. */
  readonly mayPassLimit: boolean;
  /** True if it exceeded a limit, with the other tasks, when it was stopped. */
  readonly wasOverCommitted: boolean;
}

/** Quota that is promised under one limit. `held` is the part that holds are charged already. */
export interface PromisedQuota {
  readonly limit: QuotaScope;
  readonly promised: Resources;
  readonly held: Resources;
}

/** One agent with its allocations, as in a snapshot. */
export interface AgentFacts {
  /** Undefined when the agent no longer exists; its allocations still count. */
  readonly agent: AllocatorAgent | undefined;
  readonly allocations: readonly Allocation[];
}

/**
 * A decline filter. Until `untilMs`, it suppresses offers of this agent to the framework if they
 * fit within the declined resources.
 */
export interface OfferFilter {
  readonly framework: FrameworkId;
  readonly role: RolePath;
  readonly agent: AgentId;
  readonly refused: Resources;
  readonly refusedRevocable: Resources;
  readonly untilMs: number;
}

/**
 * Number of allocations that a framework has received in a role. This is the DRF sorter's second
 * sort key. It comes from the last `AllocationPlan.counts`. A restart loses the counts, which
 * affects only tie-breaking.
 */
export interface AllocationCount {
  readonly role: RolePath;
  readonly framework: FrameworkId;
  /** Unset for the default pool. */
  readonly pool?: string;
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
  /** Not enumerable, so that a copy with other agents, roles or allocations does not have it. */
  readonly sums?: SnapshotSums;
}

/** Sums over all agents, with their launches, holds and reservations. Offers count as free. */
export interface ClusterTotals {
  readonly consumption: RoleConsumption;
  /** The free resources that are not reserved. */
  readonly free: { readonly untainted: Resources; readonly tainted: Resources };
  /** The resources that roles share. */
  readonly total: Resources;
  /** The allocatable capacity of the agents that back guarantees. */
  readonly liveCapacity: Resources;
  /** By role path, including sub-roles. */
  readonly reserved: ReadonlyMap<string, Resources>;
  /** Absent if all agents are in the default pool. Read it with `totalsIn`. */
  readonly pools?: ReadonlyMap<string, ClusterTotals>;
}

/** Figures of a snapshot that its maker knows without reading all allocations. Offers count as free. */
export interface SnapshotSums {
  totals(): ClusterTotals;
  readonly roomOn: (agent: AllocatorAgent) => AgentRoom;
  /** The holds among the snapshot's allocations, in the same order. */
  holds(): readonly Allocation[];
  withoutHolds(): AllocatorSnapshot;
}

/** What the tasks and holds of an agent leave free. */
export interface AgentRoom {
  /** Free resources, reserved ones included. */
  readonly resources: Resources;
  readonly revocable: Resources;
  /** All allocations except offers. */
  readonly taken: readonly Allocation[];
  readonly hasHolds: boolean;
}

/** The decayed average of the resources that tasks have held, by role path and pool. */
export interface AverageUse {
  /** The use of a role together with the roles below it. */
  readonly subtrees: { average(path: string, pool: string): Resources };
  readonly roles: { average(path: string, pool: string): Resources };
}

export interface AllocateOptions {
  readonly nowMs: number;
  /** Any integer; the same snapshot and seed give the same plan. */
  readonly seed: number;
  /**
   * Minimum offer sizes. An offer must contain at least one of these sets; an empty list accepts
   * any non-empty offer.
   */
  readonly minAllocatable: readonly Resources[];
  /**
   * In `mesos` mode, limits and guarantees apply only to top-level roles, as in Mesos. In `mezzo`
   * mode they apply at every level.
   */
  readonly mode: 'mezzo' | 'mesos';
  /** Resource names that do not count towards the dominant share. */
  readonly fairnessExclude: readonly string[];
}

/** One planned offer: to one framework, in one role, on one agent. */
export interface PlannedOffer {
  readonly framework: FrameworkId;
  readonly role: RolePath;
  readonly agent: AgentId;
  /** Non-revocable resources, including the unreserved, reserved and held parts. */
  readonly resources: Resources;
  readonly revocable: Resources;
  /** The reserved part of `resources`. */
  readonly reserved: Resources;
  /** The reserved part broken down by reservation, plus any shared volumes. */
  readonly reservedBy: readonly AgentReservation[];
  /** The part of `resources` that was held for this framework and role. */
  readonly fromHold: Resources;
}

/** Reasons for withholding an agent from a framework, in the order in which they are checked. */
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

/**
 * The result of one check for a framework and role: how many agents the check excluded, and which
 * agent came closest to passing.
 */
export interface HeldBack {
  readonly framework: FrameworkId;
  readonly role: RolePath;
  readonly check: HoldBackCheck;
  /** Set if a quota of this pool fails the check. */
  readonly pool?: string;
  readonly agents: number;
  readonly nearest?: { readonly agent: AgentId; readonly shortfall: Resources };
}

/** A role's share and resource totals after the cycle, including sub-roles. */
export interface RoleShare {
  readonly role: RolePath;
  /** Parts per million of the cluster, before division by the weight. */
  readonly dominantSharePpm: number;
  readonly weightMilli: number;
  /** Non-revocable resources in tasks, offers and holds. */
  readonly allocated: Resources;
  /** The part of `allocated` that is in outstanding or newly planned offers. */
  readonly offered: Resources;
  readonly revocable: Resources;
  readonly reserved: Resources;
  /**
   * The amount that counts against limits: reservations (used or not) plus unreserved non-revocable
   * allocations.
   */
  readonly consumed: Resources;
}

export interface AllocationPlan {
  /** Sorted by framework, role, agent. */
  readonly offers: readonly PlannedOffer[];
  readonly reasons: readonly HeldBack[];
  readonly shares: readonly RoleShare[];
  readonly counts: readonly AllocationCount[];
}

/**
 * The passes that a run makes over the agents, in order. `guarantees` serves roles with unmet
 * guarantees. `rest` serves all roles.
 */
export type Stage = 'guarantees' | 'rest';
