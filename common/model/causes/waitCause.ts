/**
 * Why pending tasks wait. A pending report is a list of these causes, the main one first.
 * `common/explain/waits/` words them. Amounts are in the units of `Resources`.
 *
 * The fields `role`, `pool`, `tier`, `nodes`, `count`, `untilMs` and `excesses` mean the same in every
 * cause, and a status stores them. Users see the codes there, so a released code keeps its name.
 */

import type { Tier } from '../job.ts';
import type { Resources } from '../resources.ts';
import type { EvictionRuleName } from './evictionRule.ts';
import type { Veto } from './veto.ts';

/** A resource of which one more task would exceed a limit. */
export interface Excess {
  readonly resource: string;
  readonly limit: number;
  readonly consumed: number;
  readonly requested: number;
}

/** A role, in one pool or in the whole cluster. */
interface InRole {
  readonly role: string;
  readonly pool?: string | undefined;
}

/** The limit that a task would exceed on some nodes. */
export interface LimitInTheWay extends InRole {
  readonly resource: string;
  /** Set if it is the limit of a tier. */
  readonly tier?: Tier | undefined;
}

/** Why a node refuses a task. */
export interface Refusal {
  readonly veto: Veto;
  /** Set if the search for victims has met a limit there. */
  readonly limit?: LimitInTheWay | undefined;
  /** Set if the search would have needed more than this many victims there. */
  readonly maxVictims?: number | undefined;
}

/** Nodes that refuse a task for the same reason. */
export interface RefusingNodes extends Refusal {
  readonly count: number;
}

/** What the nodes say about the task. Its *own* node is the one to which `spec.perAgent` ties it. */
export type NodeCause =
  | { code: 'WaitsForTurn' }
  | { code: 'NoNodes' }
  | { code: 'SomeNodesFit'; count: number; total: number }
  | { code: 'NoNodeFits'; count: number }
  | ({ code: 'NodesRefuse'; nearest?: { node: string; lacks: Resources } } & RefusingNodes)
  | { code: 'NodesTooSmall'; count: number }
  | { code: 'NodesWithOtherObstacles'; count: number }
  | { code: 'OwnNodeFits' }
  | { code: 'OwnNodeRefuses'; veto: Veto; lacks?: Resources | undefined }
  | {
      code: 'PodsInTheWay';
      kind: 'stuck' | 'unmanaged' | 'counted';
      nodes: readonly [string];
      count: number;
      resource: string;
      requested: number;
      /** `name` is unset if the Pod is in another namespace, which the reader may not see. */
      largest: { name: string | undefined; role: string | undefined; requested: number };
    }
  | { code: 'CountedPodsStay'; haveNegativePriority: boolean }
  | { code: 'NodesCountedAt'; atMs: number }
  | {
      code: 'LargerThanNodes';
      resources: Resources;
      /** Set if one resource alone is too much. `largest` is the most that a node has of it. */
      single?: { resource: string; largest: number };
    }
  | { code: 'LargerThanOwnNode'; resources: Resources }
  | { code: 'OversubscriptionOff' }
  | { code: 'MoreThanEverLent'; requested: number; most: number }
  /** `message` is the condition `Lending` of the named node, and `count` nodes have that reason. */
  | { code: 'NoNodeLends'; nodes: readonly [string]; count: number; message: string }
  /** `correction` says what to write instead. */
  | { code: 'UnknownPool'; pool: string; correction: string }
  | { code: 'PoolWithoutNodes'; pool: string; nearestName: string | undefined }
  | { code: 'AwaitsPool'; pools: readonly string[]; untilMs: number }
  | { code: 'RetryAvoidsNodes'; untilMs: number; evictsNothing: boolean };

/** A limit that the task would exceed, or a guarantee of another role that keeps it out. */
export type QuotaCause =
  | ({ code: 'RoleLimit'; excesses: readonly Excess[] } & InRole)
  | { code: 'TierLimit'; role: string; tier: Tier; excesses: readonly [Excess] }
  | { code: 'LargerThanTierLimit'; role: string; tier: Tier; excesses: readonly [Excess] }
  | { code: 'KeptForRollback'; jobs: readonly string[] }
  | { code: 'QuotaRefused'; role: string }
  | { code: 'QuotaUnreadable'; role: string; quota: string }
  | ({
      code: 'ReservationsCount';
      reservations: readonly string[];
      resource: string;
      reserved: number;
      limit: number;
    } & InRole)
  | ({
      code: 'HeldForOthers';
      resource: string;
      held: number;
      /** Unset if that work is in another namespace, which the reader may not see. */
      largestHolder: { kind: string; name: string; hasUnplacedPod: boolean } | undefined;
    } & InRole)
  | { code: 'GuaranteeKeptForFramework' }
  | { code: 'NotLentToProtectedTasks'; role: string; protectedBy: string }
  | { code: 'AlsoGuaranteed'; veto: Veto };

/** What forbids the eviction of the Pods that would make room. */
export type EvictionBlocker =
  /** `message` names the PodDisruptionBudget, or gives the API server's refusal. */
  | { kind: 'DisruptionBudget'; message: string }
  | { kind: 'Rollout'; service: string | undefined; extraPod: string }
  | { kind: 'Contest'; pod: string; sinceMs: number; untilMs: number; waitingRole: string }
  | {
      kind: 'EssentialPods';
      pod: string;
      namespace: string | undefined;
      /** What makes the Pod essential, as a verb phrase. */
      why: string | undefined;
      remedy: 'limitProduction' | 'relaxBudget' | 'labelNamespace';
      /** Set if the Pod is within the fair share of its role. */
      withinShare?: { role: string; waitingRole: string } | undefined;
    };

/** Why no running task moves, in the order in which the search for moves meets these obstacles. */
export const MOVE_HINDRANCES = [
  'noRoom',
  'fixed',
  'tooMany',
  'noPlace',
  'budget',
  'limit',
  'oneAgent',
  'tooLong',
] as const;

export interface MoveHindrance {
  readonly kind: (typeof MOVE_HINDRANCES)[number];
  /** Completes the sentence of the kind. */
  readonly detail?: string | undefined;
}

/** What Mezzo does to free capacity for the task, or why it does nothing. */
export type PreemptionCause =
  | {
      code: 'StoppingVictims';
      count: number;
      /** The number of victims that are stopped after these. */
      later: number;
      nodes: readonly string[];
      /** The end of an unusually long grace period. */
      untilMs: number | undefined;
      rules: readonly EvictionRuleName[];
    }
  | { code: 'MovingTasks'; count: number; nodes: readonly string[] }
  | { code: 'ReservingCapacity'; nodes: readonly string[]; untilMs: number | undefined }
  | { code: 'ReservedForGang'; nodes: readonly string[] }
  | { code: 'OnlySomeServed'; count: number; total: number }
  /** Without `untilMs`, the role may never preempt. */
  | { code: 'RoleMayNotPreempt'; role: string; untilMs?: number }
  | { code: 'TaskNeverPreempts'; message: string }
  | {
      code: 'PreemptionBlocked';
      blocker: EvictionBlocker;
      /** True if another blocker comes before this one. */
      isFurther?: boolean;
      rules: readonly EvictionRuleName[];
    }
  | {
      code: 'NoVictimsInBudgets';
      blocker: EvictionBlocker | undefined;
      rules: readonly EvictionRuleName[];
    }
  | { code: 'VictimsLeaveGuarantee'; veto: Veto }
  /** `lastEnd` is the message of the last of `count` abandoned attempts. */
  | { code: 'PreemptionPaused'; count: number; untilMs: number; lastEnd: string | undefined }
  | { code: 'NoNodeEvenWhenEmpty' }
  | { code: 'ObstaclesRemain'; obstacles: readonly RefusingNodes[] }
  | { code: 'TooLittleWouldComeFree' }
  | { code: 'NoLowerRank'; role: string }
  | { code: 'LowerPrioritiesProtected'; role: string }
  | { code: 'ReclaimPaced' }
  | { code: 'ReclaimAwaitsFrameworks' }
  | {
      code: 'GangWaits';
      count: number;
      hasRunningMembers: boolean;
      /** Whether all members, or those of each part, must be in one pool. */
      onePool: 'gang' | 'part' | undefined;
      topologyKey: string | undefined;
      limit?: LimitInTheWay | undefined;
      /** The most common obstacle beside the members that fit, and for a gang of parts, whose it is. */
      obstacle?: (RefusingNodes & { member: Resources | undefined }) | undefined;
    }
  | { code: 'NoMoveHelps'; hindrance: MoveHindrance }
  | { code: 'MovesPaused'; untilMs: number; lastEnd: string | undefined };

/** A role is below its guarantee or fair share, while other roles borrow capacity. */
export interface BelowShare extends InRole {
  readonly isGuaranteed: boolean;
  readonly borrowers: readonly string[];
}

/** The share of a role that a message is about: that of some pools, or of some resources. */
export type ShareScope = { pools: readonly string[] } | { resources: readonly string[] };

/** How the share of the task's role stands. */
export type ShareCause =
  /** `parent` is the Role whose setting counts. It is unset for a top-level role. */
  | ({ code: 'ReclaimOff'; parent: string | undefined } & BelowShare)
  | ({ code: 'ReclaimDue'; afterMs: number; minRunMs: number } & BelowShare)
  | ({ code: 'ReclaimBlocked' } & BelowShare)
  | ({ code: 'EssentialPodsBorrow' } & BelowShare)
  | ({ code: 'CrowdedOutByProduction' } & InRole)
  | { code: 'PoolWouldHelp'; label: string }
  | {
      code: 'ShareUsedUp';
      role: string;
      scope: ShareScope;
      extent: 'taskIsLarger' | 'nothingLeft' | 'tooLittleLeft';
    }
  | { code: 'LowerPrioritiesFillShare'; role: string; scope: ShareScope }
  /** `used` and `due` are parts of 1. With `isOwnWork`, the role's sub-roles do not count. */
  | ({
      code: 'UsageHistory';
      isOwnWork: boolean;
      factor: number;
      used: number;
      due: number;
    } & InRole)
  | { code: 'OthersCouldRunElsewhere'; holders: readonly string[]; pools: readonly string[] }
  /** The states of a burst: it follows another one, reserves capacity, or runs. */
  | { code: 'OwnBurst'; role: string; state: 'next' | 'reserving' | 'running'; untilMs: number }
  | {
      code: 'OtherRoleBursts';
      role: string;
      burstingRole: string;
      /** Unset while the burst still reserves capacity. */
      untilMs: number | undefined;
      mayTakeCapacity: boolean;
    }
  | { code: 'NoBurst'; message: string };

/** What keeps a task of a backlog from starting. */
export type BacklogObstacle = 'agents' | 'limit' | 'room' | 'rule' | 'guarantee';

/** Causes that lie in the workload itself, or in its place in the queue. */
export type WorkloadCause =
  /** The spec is wrong, or the API server refuses the Pod. */
  | { code: 'Fault'; message: string }
  /** The next instance cannot start, whatever room there is. */
  | { code: 'Blocked'; message: string }
  /** Advice that nothing acts on. */
  | { code: 'Note'; message: string }
  | { code: 'BackingOff' }
  | { code: 'NextTry'; untilMs: number }
  | { code: 'SidecarsStopping' }
  | { code: 'PodBeingDeleted' }
  | { code: 'EarlierTaskOnNode' }
  | { code: 'Parallelism'; count: number | undefined }
  | { code: 'BehindBacklog'; count: number; awaited: readonly BacklogObstacle[] }
  | { code: 'AwaitsOffer' }
  | { code: 'OfferPassedOver'; answerMs: number }
  | { code: 'FrameworkHasNoTier' }
  | { code: 'FreedInBatches'; count: number };

export type WaitCause = Readonly<
  NodeCause | QuotaCause | PreemptionCause | ShareCause | WorkloadCause
>;

/** The cause with this code. */
export type WaitCauseOf<Code extends WaitCause['code']> = WaitCause & { readonly code: Code };
