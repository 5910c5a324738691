import type { AgentId, FrameworkId, OfferId, RolePath, TaskId } from '../../../common/model/ids.ts';
import type { Resources } from '../../../common/model/resources.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { InverseOffer } from '../allocator/inverseOfferBook.ts';
import type { OutstandingOffer } from '../allocator/offerBook.ts';
import type { AllocatorFramework, PlannedOffer } from '../allocator/types.ts';
import type { OperationResult } from '../reservations/frameworkReservations.ts';
import type { ReservationOperation } from '../reservations/planOperation.ts';
import type { VolumeOperation } from '../reservations/planVolume.ts';
import type { Launch } from '../tasks/launcher.ts';
import type { LaunchFailure } from '../tasks/launchFailure.ts';

/** The interface between the allocation cycle and external frameworks. */

/**
 * Resources of one agent, offered to one framework in one role until the framework answers or the
 * offer ends.
 */
export type Offer = OutstandingOffer;

/** The data with which a framework registers with the allocation cycle. */
export type FrameworkRegistration = Pick<
  AllocatorFramework,
  'id' | 'roles' | 'suppressedRoles' | 'capabilities' | 'minAllocatableByRole' | 'constraints'
>;

/**
 * Callbacks invoked by the allocation cycle. They must not throw, block or call back synchronously
 * into `Scheduling`.
 */
export interface FrameworkCallbacks {
  onOffers(offers: readonly Offer[]): void;
  /** The offer has ended: rescinded (quota, agent lost, preemption) or timed out. */
  onRescind(offer: OfferId): void;
  /**
   * An agent on which the framework has resources will become unavailable, or its tasks there are
   * about to be reclaimed. The answer is recorded and has no other effect.
   */
  onInverseOffers?(offers: readonly InverseOffer[]): void;
  onRescindInverseOffer?(offer: OfferId): void;
  /** Reports the result of a reservation or volume operation. A finished operation is durable. */
  onOperation?(operation: string, result: OperationResult): void;
  /**
   * The Pod of an accepted launch could not be created; nothing runs and its resources are free
   * again.
   */
  onLaunchFailed(task: TaskId, failure: LaunchFailure): void;
}

/** Returns why a Pod may not run on its node. `starting` lists the other Pods that are being created. */
export type FitCheck = (pod: Pod, starting: () => readonly Pod[]) => string | undefined;

/**
 * One task to start on accepted resources. The Pod is complete except for `spec.nodeName` and the
 * epoch annotation.
 */
export interface LaunchRequest extends Omit<Launch, 'judge' | 'inherits'> {
  /** With `revocable`, this includes `added`. */
  readonly resources: Resources;
  readonly revocable: Resources;
  /**
   * Names of the task's persistent volumes; `resources` includes the volumes that are not shared.
   */
  readonly volumes?: readonly string[];
  /** If kube-scheduler binds the Pod, restricts it to the chosen agent. */
  readonly isOnlyHere?: boolean;
  /** Reads the rules of a template, which the framework did not know when it chose the agent. */
  readonly readFit?: () => Promise<FitCheck>;
}

export interface RefusedLaunch {
  readonly kind: 'refused';
  readonly task: TaskId;
  readonly reason: 'NotEnoughOffered' | 'QuotaExceeded' | 'AgentFull';
  readonly message: string;
}

/** An operation of a framework on accepted offers. Operations run in the order given. */
export type OfferOperation =
  | { readonly kind: 'launch'; readonly launch: LaunchRequest }
  | ReservationOperation
  | VolumeOperation;

export type OperationVerdict =
  | { readonly kind: 'launching'; readonly task: TaskId; readonly agent: AgentId }
  | RefusedLaunch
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
      /** One verdict per operation, in the same order. */
      readonly verdicts: readonly OperationVerdict[];
    }
  | { readonly kind: 'invalidOffers'; readonly message: string };

/** How a framework has answered offers of one agent and role. A time-out counts as a decline. */
export interface OfferAnswer {
  readonly offers: readonly [Offer, ...Offer[]];
  readonly launches: readonly AcceptedLaunch[];
  /** The non-revocable resources that it left unused. */
  readonly left: Resources;
  readonly refuseMs: number;
}

export function declined(offer: Offer, refuseMs: number): OfferAnswer {
  return { offers: [offer], launches: [], left: offer.resources, refuseMs };
}

export interface AcceptedLaunch extends Pick<LaunchRequest, 'resources' | 'revocable'> {
  /** `added` is what admission adds to the Pod. The promise never rejects. */
  readonly result: Promise<{ readonly isCreated: boolean; readonly added: Resources }>;
}

/** Learns from the calls of frameworks what they wait for. */
export interface DemandListener {
  /** The roles in which a framework asks for offers, but has not said what it needs. Replaced on change. */
  readonly silentRoles: readonly RolePath[];
  readonly demands: ReadonlyMap<FrameworkId, { readonly offers: OfferCuts }>;
  onSubscribe(framework: FrameworkId): void;
  onRevive(framework: FrameworkId, roles: Iterable<RolePath>): void;
  onAnswer(answer: OfferAnswer): void;
}

/** What the allocation cycle asks of one framework's demand, and tells it. */
export interface OfferCuts {
  /** True if the framework waits for tasks in the role, and `room` is too small for each. */
  isScrap(where: Pick<Offer, 'role' | 'agent'>, room: Resources): boolean;
  /** Returns the size of the tasks that the offer would become, if the framework is likely to use it. */
  taskSizeFor(offer: Offer): Resources | undefined;
  /** Returns the size of one task on the offer. Without one, the agent is not divided. */
  oneTaskOf(whole: PlannedOffer): Resources | undefined;
  /** `sent` is unset if the framework's filter or minimum has withheld what was left of `whole`. */
  noteCut(whole: PlannedOffer, sent: Offer | undefined): void;
}

/** How long other work waits for the answer to an offer, before it may take the offered room. */
export const ANSWER_WAIT_MS = 15_000;
