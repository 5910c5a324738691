import type { AgentId, FrameworkId, OfferId, RolePath, TaskId } from '../../../common/model/ids.ts';
import type { Resources } from '../../../common/model/resources.ts';
import type { Toleration } from '../../../common/model/taints.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import type { InverseOffer } from '../allocator/inverseOfferBook.ts';
import type { OutstandingOffer } from '../allocator/offerBook.ts';
import type { RoleConstraints } from '../allocator/offerConstraints.ts';
import type { TierMeter } from '../allocator/tierCheck.ts';
import type { PodPlaces } from '../capacity/podPlaces.ts';
import type { SeenCluster } from '../placement/podRules/seen.ts';
import type { OperationResult } from '../reservations/frameworkReservations.ts';
import type { ReservationOperation } from '../reservations/planOperation.ts';
import type { VolumeOperation } from '../reservations/planVolume.ts';
import type { LaunchFailure } from '../tasks/launcher.ts';

/**
 * The interface between the allocation cycle and frameworks: the same for Mezzo's own job scheduler
 * and external frameworks.
 */

/**
 * Resources of one agent, offered to one framework in one role until it answers or the offer ends.
 */
export type Offer = OutstandingOffer;

/** How a framework registers with the allocation cycle. */
export interface FrameworkRegistration {
  readonly id: FrameworkId;
  readonly roles: readonly RolePath[];
  readonly suppressedRoles: readonly RolePath[];
  readonly capabilities: {
    readonly revocable: boolean;
    readonly gpu: boolean;
    /** Whether the framework is offered shared volumes. Defaults to false. */
    readonly shared?: boolean;
  };
  /**
   * Minimum offer sizes per role; an empty list accepts any size. Defaults to the allocation
   * cycle's minimum.
   */
  readonly minAllocatableByRole?: Readonly<Record<string, readonly Resources[]>>;
  /** Constraints per role on which agents may be offered. */
  readonly constraints?: Readonly<Record<string, RoleConstraints>>;
}

/**
 * Callbacks invoked by the allocation cycle. They must not throw, block or call back synchronously
 * into `Scheduling`.
 */
export interface FrameworkCallbacks {
  onOffers(offers: readonly Offer[]): void;
  /** The offer has ended: rescinded (quota, agent lost, preemption) or timed out. */
  onRescind(offer: OfferId): void;
  /**
   * An agent on which the framework has resources will become unavailable. The answer is recorded
   * and has no other effect.
   */
  onInverseOffers?(offers: readonly InverseOffer[]): void;
  onRescindInverseOffer?(offer: OfferId): void;
  /** Reports the result of a reservation or volume operation. A finished operation is durable. */
  onOperation?(operation: string, result: OperationResult): void;
  /**
   * The Pod of an accepted launch was created. It is in the cache unless it has already been
   * deleted.
   */
  onLaunched?(task: TaskId): void;
  /**
   * The Pod of an accepted launch could not be created; nothing runs and its resources are free
   * again.
   */
  onLaunchFailed(task: TaskId, failure: LaunchFailure): void;
}

/**
 * One task to start on accepted resources. The Pod is complete except for `spec.nodeName` and the
 * epoch annotation.
 */
export interface LaunchRequest {
  readonly task: TaskId;
  readonly resources: Resources;
  readonly revocable: Resources;
  readonly pod: Pod;
  /**
   * The part of `resources` that the Pod does not request, because defaults and webhooks will add
   * it.
   */
  readonly added?: Resources;
  /**
   * Names of the task's persistent volumes; `resources` includes the volumes that are not shared.
   */
  readonly volumes?: readonly string[];
  /** If kube-scheduler binds the Pod, restricts it to the chosen agent. */
  readonly isOnlyHere?: boolean;
  /**
   * User to impersonate when creating the Pod. Defaults to the operator itself, as for Mezzo's own
   * jobs.
   */
  readonly impersonate?: string;
  /**
   * Called instead of creating the Pod, for a task that joins an existing Pod. Resolves with the
   * failure, if any. It receives the Pod that would have been created, which the ledger counts
   * until the call resolves.
   */
  readonly instead?: (placed: Pod) => Promise<LaunchFailure | undefined>;
}

export interface RefusedLaunch {
  readonly kind: 'refused';
  readonly task: TaskId;
  readonly reason: 'NotEnoughOffered' | 'QuotaExceeded' | 'AgentFull';
  readonly message: string;
}

export type LaunchVerdict =
  | { readonly kind: 'launching'; readonly task: TaskId; readonly agent: AgentId }
  | RefusedLaunch;

/** An operation of a framework on accepted offers. Operations run in the order given. */
export type OfferOperation =
  | { readonly kind: 'launch'; readonly launch: LaunchRequest }
  | ReservationOperation
  | VolumeOperation;

export type OperationVerdict =
  | LaunchVerdict
  /** The change is being written; `onOperation` reports the outcome. */
  | { readonly kind: 'reserving'; readonly operation: string }
  | {
      readonly kind: 'operationRefused';
      readonly operation: string;
      readonly message: string;
    };

export type PerformOutcome =
  | {
      readonly kind: 'accepted';
      readonly agent: AgentId;
      readonly role: RolePath;
      /** One per operation, in the same order. */
      readonly verdicts: readonly OperationVerdict[];
    }
  | { readonly kind: 'invalidOffers'; readonly message: string };

/**
 * The allocation cycle as frameworks use it. All methods return immediately; effects follow
 * asynchronously.
 */
export interface Scheduling {
  register(framework: FrameworkRegistration, callbacks: FrameworkCallbacks): void;
  /** Replaces roles and capabilities; offers of roles no longer listed are rescinded. */
  update(framework: FrameworkRegistration): void;
  /**
   * Sets the node taints that the framework's tasks tolerate. A newly registered framework
   * tolerates none.
   */
  tolerate(framework: FrameworkId, tolerations: readonly Toleration[]): void;
  /**
   * Sets the roles in which the framework gets no offers, and rescinds its outstanding offers in
   * them. A newly registered framework has no closed roles.
   */
  closeRoles(framework: FrameworkId, roles: readonly RolePath[]): void;
  /**
   * Ends every outstanding offer without RESCIND (the stream is gone) and stops offering until
   * `register` again.
   */
  unregister(framework: FrameworkId): void;
  /** Empty `roles` means all. */
  suppress(framework: FrameworkId, roles: readonly RolePath[]): void;
  /** Clears filters, lifts suppression and triggers an allocation immediately. */
  revive(framework: FrameworkId, roles: readonly RolePath[]): void;
  /** Unknown ids are ignored. `refuseMs` 0 sets no filter. */
  decline(framework: FrameworkId, offers: readonly OfferId[], refuseMs: number): void;
  /**
   * Runs operations on accepted offers. The whole call fails if any offer is no longer valid, or if
   * the offers span several agents or roles.
   */
  perform(
    framework: FrameworkId,
    offers: readonly OfferId[],
    operations: readonly OfferOperation[],
    refuseMs: number,
  ): PerformOutcome;
  outstanding(framework: FrameworkId): readonly Offer[];
  /** Looks up one of the framework's outstanding offers. */
  offered(framework: FrameworkId, id: OfferId): Offer | undefined;
  /** The resources that tasks of each tier use now; undefined while no tier is limited. */
  tierMeter(): TierMeter | undefined;
  /** Tracks how many more Pods fit on each agent. */
  podPlaces(): Pick<PodPlaces, 'left'>;
  /** Nodes and Pods as the placement rules see them, including Pods being created. */
  cluster(): SeenCluster;
  /** Reservations by name, including those being written: offers may already contain them. */
  reservations(): ReadonlyMap<string, ReservationObject>;
  /**
   * Unknown ids are ignored. The framework is not asked about the same agent again for `refuseMs`.
   */
  answerInverseOffers(
    framework: FrameworkId,
    offers: readonly OfferId[],
    answer: 'accepted' | 'declined',
    refuseMs: number,
  ): void;
}
