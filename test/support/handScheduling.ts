import {
  type AgentId,
  agentId,
  type FrameworkId,
  type OfferId,
  offerId,
  type RolePath,
} from '../../common/model/ids.ts';
import type { FrameworkTier } from '../../common/model/job.ts';
import { NO_RESOURCES, type Resources } from '../../common/model/resources.ts';
import type { Toleration } from '../../common/model/taints.ts';
import type { KubeApi } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { ReservationObject } from '../../common/schema/mezzoKinds.ts';
import type { InverseOffer } from '../../operator/src/allocator/inverseOfferBook.ts';
import {
  emptyOfferBook,
  type ReservedPart,
  refusalSentence,
  refusedOffers,
  stepOfferBook,
  type Unavailability,
} from '../../operator/src/allocator/offerBook.ts';
import { ledgerOf } from '../../operator/src/capacity/ledger.ts';
import { slotsLeft } from '../../operator/src/capacity/podSlots.ts';
import type { AcceptedResources } from '../../operator/src/offers/acceptedResources.ts';
import { ConnectedFrameworks } from '../../operator/src/offers/connectedFrameworks.ts';
import type { Scheduling } from '../../operator/src/offers/frameworkCalls.ts';
import { LaunchRoom } from '../../operator/src/offers/launchRoom.ts';
import { LimitSums } from '../../operator/src/offers/limitSums.ts';
import { placedPod } from '../../operator/src/offers/placedPod.ts';
import type {
  FrameworkCallbacks,
  FrameworkRegistration,
  LaunchRequest,
  Offer,
  OfferOperation,
  OperationVerdict,
  PerformOutcome,
} from '../../operator/src/offers/types.ts';
import type { OperationResult } from '../../operator/src/reservations/frameworkReservations.ts';
import { partOf } from '../../operator/src/reservations/planOperation.ts';
import { volumeNames, volumeObject } from '../../operator/src/reservations/planVolume.ts';
import type { World } from '../../operator/src/runtime/world.ts';
import { AssumedPods } from '../../operator/src/tasks/assumedPods.ts';
import type { LaunchFailure } from '../../operator/src/tasks/launchFailure.ts';

/** The caches used to validate launches. */
type HandWorld = Pick<World, 'nodes' | 'namespaces' | 'pods' | 'roles' | 'quotas'>;
/** An operation on reservations or volumes. */
type ReservationOperation = Exclude<OfferOperation, { readonly kind: 'launch' }>;

const NO_RESERVATIONS = { records: new Map(), follow: () => () => undefined };

export interface HandOffer {
  readonly agent?: string;
  readonly role?: RolePath;
  readonly resources: Resources;
  readonly revocable?: Resources;
  readonly reserved?: Resources;
  readonly reservedBy?: readonly ReservedPart[];
  readonly unavailability?: Unavailability;
}

/**
 * A manually driven replacement for the allocation cycle. The test makes offers explicitly, or sets
 * `auto` so that a framework gets an offer of that size whenever it has none. Accepted tasks become
 * Pods through the given API.
 *
 * The test also decides the outcome of operations on reservations and volumes. In all other
 * respects, this class follows the contract of the real cycle
 * (`test/contract/scheduling.contract.ts`).
 */
export class HandScheduling implements Scheduling {
  /** The latest tolerations of each framework. */
  readonly tolerations = new Map<FrameworkId, readonly Toleration[]>();
  readonly closedRoles = new Map<FrameworkId, readonly RolePath[]>();
  readonly log: string[] = [];
  /** The objects that `reservations` returns. */
  readonly reservationObjects = new Map<string, ReservationObject>();
  /** Operations on reservations so far, in their order. */
  readonly reserving: {
    readonly framework: FrameworkId;
    readonly operation: ReservationOperation;
  }[] = [];
  /** If set, operations on reservations are rejected with this message. */
  refuseReservations: string | undefined;
  auto: HandOffer | undefined;
  /** If set, the next launch fails with this error instead of creating a Pod. */
  failNext: LaunchFailure | undefined;
  readonly #kube: KubeApi;
  readonly #world: HandWorld;
  readonly #limits: LimitSums;
  readonly #connected = new ConnectedFrameworks();
  readonly #registrations = new Map<FrameworkId, FrameworkRegistration>();
  readonly #book = emptyOfferBook(1);
  /** Pods that are being created. */
  readonly #assumed = new AssumedPods();
  #inverseOffers = 0;

  constructor(kube: KubeApi, world: HandWorld) {
    this.#kube = kube;
    this.#world = world;
    this.#limits = new LimitSums({
      world,
      launcher: {
        assumed: (agent) => this.#assumed.list(agent),
        follow: (follower) => void this.#assumed.followers.add(follower),
      },
      agentCache: NO_RESERVATIONS,
    });
  }

  registrationOf(framework: FrameworkId): FrameworkRegistration | undefined {
    return this.#registrations.get(framework);
  }

  offer(framework: FrameworkId, wanted: HandOffer): Offer {
    const role = wanted.role ?? this.registrationOf(framework)?.roles[0];
    const callbacks = this.#connected.callbacks(framework);
    if (callbacks === undefined || role === undefined)
      throw new Error(`${framework} is not registered with a role`);
    const issued = {
      framework,
      role,
      agent: agentId(wanted.agent ?? 'node-1'),
      resources: wanted.resources,
      revocable: wanted.revocable ?? NO_RESOURCES,
      reserved: wanted.reserved ?? NO_RESOURCES,
      ...(wanted.reservedBy === undefined ? {} : { reservedBy: wanted.reservedBy }),
      fromHold: NO_RESOURCES,
      ...(wanted.unavailability === undefined ? {} : { unavailability: wanted.unavailability }),
    };
    const step = stepOfferBook(this.#book, { kind: 'issue', offers: [issued], nowMs: 0 });
    const offer = step.issued[0] as Offer;
    callbacks.onOffers([offer]);
    return offer;
  }

  rescind(offer: OfferId): void {
    for (const { offer: ended } of stepOfferBook(this.#book, { kind: 'rescind', ids: [offer] })
      .ended)
      this.#connected.callbacks(ended.framework)?.onRescind(ended.id);
  }

  register(registration: FrameworkRegistration, callbacks: FrameworkCallbacks): void {
    const { id } = registration;
    this.log.push(`register ${id}`);
    this.#connected.add(registration, callbacks);
    this.#registrations.set(id, registration);
    this.tolerations.delete(id);
    this.closedRoles.delete(id);
    this.#offerAgain(id);
  }

  update(registration: FrameworkRegistration): void {
    this.log.push(`update ${registration.id}`);
    if (this.#connected.replace(registration) === undefined) return;
    this.#registrations.set(registration.id, registration);
    for (const offer of this.outstanding(registration.id))
      if (!registration.roles.includes(offer.role)) this.rescind(offer.id);
  }

  /** Asks the framework to release its resources on an agent, as a maintenance window would. */
  inverseOffer(framework: FrameworkId, unavailability: InverseOffer['unavailability']): OfferId {
    this.#inverseOffers += 1;
    const id = offerId(`1-I${this.#inverseOffers}`);
    const offer = { id, framework, agent: agentId('node-1'), unavailability, issuedAtMs: 0 };
    this.#connected.callbacks(framework)?.onInverseOffers?.([offer]);
    return id;
  }

  rescindInverseOffer(framework: FrameworkId, offer: OfferId): void {
    this.#connected.callbacks(framework)?.onRescindInverseOffer?.(offer);
  }

  tolerate(framework: FrameworkId, tolerations: readonly Toleration[]): void {
    this.tolerations.set(framework, tolerations);
  }

  setTier(framework: FrameworkId, tier: FrameworkTier): void {
    this.#connected.setTier(framework, tier);
  }

  closeRoles(framework: FrameworkId, roles: readonly RolePath[]): void {
    this.closedRoles.set(framework, roles);
    this.#connected.change(framework, { closed: roles });
    for (const offer of this.outstanding(framework))
      if (roles.includes(offer.role)) this.rescind(offer.id);
  }

  unregister(framework: FrameworkId): void {
    this.log.push(`unregister ${framework}`);
    stepOfferBook(this.#book, { kind: 'removeFramework', framework });
    this.#connected.remove(framework);
    this.#registrations.delete(framework);
    this.tolerations.delete(framework);
    this.closedRoles.delete(framework);
  }

  suppress(framework: FrameworkId, roles: readonly RolePath[]): void {
    this.log.push(`suppress ${framework} [${roles.join()}]`);
    this.#connected.suppress(framework, roles);
  }

  revive(framework: FrameworkId, roles: readonly RolePath[]): void {
    this.log.push(`revive ${framework} [${roles.join()}]`);
    this.#connected.revive(framework, roles);
    this.#offerAgain(framework);
  }

  decline(framework: FrameworkId, offers: readonly OfferId[], refuseMs: number): void {
    this.log.push(`decline ${offers.join()} ${refuseMs}`);
    stepOfferBook(this.#book, { kind: 'decline', framework, ids: offers });
  }

  perform(
    framework: FrameworkId,
    offers: readonly OfferId[],
    operations: readonly OfferOperation[],
    refuseMs: number,
  ): PerformOutcome {
    this.log.push(`accept ${offers.join()} ${refuseMs}`);
    const [fault] = refusedOffers(this.#book, framework, offers);
    if (fault !== undefined || offers.length === 0) {
      stepOfferBook(this.#book, { kind: 'decline', framework, ids: offers });
      return { kind: 'invalidOffers', message: refusalSentence(fault) };
    }
    const step = stepOfferBook(this.#book, { kind: 'accept', framework, ids: offers });
    const accepted = step.ended.map((entry) => entry.offer);
    const { agent, role } = accepted[0] as Offer;
    const room = new LaunchRoom({
      offers: accepted,
      whyOverTier: (task) => this.#limits.whyOverTier(task, []),
      podSlots: this.#podSlotsOn(agent),
      reservations: () => this.reservationObjects,
    });
    const verdicts = operations.map((operation) =>
      operation.kind === 'launch'
        ? this.#launch(framework, agent, room, operation.launch)
        : this.#reserve(framework, agent, room.accepted, operation),
    );
    return { kind: 'accepted', agent, role, verdicts };
  }

  /** Reports the result of a reservation operation to the framework that requested it. */
  finish(framework: FrameworkId, operation: string, result: OperationResult): void {
    this.#connected.callbacks(framework)?.onOperation?.(operation, result);
  }

  answerInverseOffers(
    framework: FrameworkId,
    offers: readonly OfferId[],
    answer: 'accepted' | 'declined',
    refuseMs: number,
  ): void {
    this.log.push(`inverse ${framework} ${answer} ${offers.join()} ${refuseMs}`);
  }

  reservations(): ReadonlyMap<string, ReservationObject> {
    return this.reservationObjects;
  }

  offered(framework: FrameworkId, id: OfferId): Offer | undefined {
    return this.outstanding(framework).find((offer) => offer.id === id);
  }

  outstanding(framework: FrameworkId): readonly Offer[] {
    return [...(this.#book.byFramework.get(framework)?.values() ?? [])];
  }

  #podSlotsOn(agent: AgentId): number {
    const pods = this.#world.pods.byIndex('node', agent);
    return slotsLeft(this.#world, agent, ledgerOf(pods, this.#assumed.list(agent)));
  }

  #offerAgain(framework: FrameworkId): void {
    const { auto } = this;
    if (auto === undefined) return;
    queueMicrotask(() => {
      const role = auto.role ?? this.registrationOf(framework)?.roles[0];
      const isWanted = role !== undefined && this.#connected.wants(framework, role);
      if (isWanted && this.outstanding(framework).length === 0) this.offer(framework, auto);
    });
  }

  /**
   * Applies an operation on reservations. As in the real cycle, volumes that a call creates are
   * available to the launches that follow.
   */
  #reserve(
    framework: FrameworkId,
    agent: AgentId,
    accepted: AcceptedResources,
    asked: ReservationOperation,
  ): OperationVerdict {
    this.reserving.push({ framework, operation: asked });
    const { operation } = asked;
    if (this.refuseReservations !== undefined)
      return { kind: 'operationRefused', operation, message: this.refuseReservations };
    if (asked.kind === 'createVolumes') {
      const names = volumeNames(framework, operation, asked.volumes.length);
      const made = asked.volumes.map((volume, index) =>
        volumeObject(volume, [], { agent, name: names[index] ?? '' }),
      );
      for (const object of made) this.reservationObjects.set(object.metadata.name, object);
      const { unreserved, parts } = accepted.forReservations;
      accepted.replace({ unreserved, parts: [...parts, ...made.map(partOf)] });
    }
    return { kind: 'reserving', operation };
  }

  #launch(
    framework: FrameworkId,
    agent: AgentId,
    room: LaunchRoom,
    launch: LaunchRequest,
  ): OperationVerdict {
    const taken = room.take(launch);
    if (!taken.ok) return taken.refusal;
    const { task } = launch;
    const pod = placedPod(launch, agent, taken.value);
    this.#assumed.add(pod);
    void this.#start(launch, pod).then((failure) => {
      this.#assumed.delete(pod);
      const callbacks = this.#connected.callbacks(framework);
      return failure && callbacks?.onLaunchFailed(task, failure);
    });
    return { kind: 'launching', task, agent };
  }

  async #start({ instead }: LaunchRequest, pod: Pod): Promise<LaunchFailure | undefined> {
    const failure = this.failNext;
    this.failNext = undefined;
    if (failure !== undefined) return failure;
    if (instead !== undefined) return await instead(pod, (rest) => this.#assumed.add(rest));
    await this.#kube.create(PODS, pod);
    return undefined;
  }
}
