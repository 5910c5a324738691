import {
  type AgentId,
  agentId,
  type FrameworkId,
  type OfferId,
  type RolePath,
} from '../../../common/model/ids.ts';
import { isEmpty, type Resources } from '../../../common/model/resources.ts';
import type { Toleration } from '../../../common/model/taints.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import type { InverseAnswerRow } from '../allocator/inverseOfferBook.ts';
import { type OutstandingOffer, refusalSentence } from '../allocator/offerBook.ts';
import type { TierMeter } from '../allocator/tierCheck.ts';
import type { AllocationPlan, AllocatorFramework } from '../allocator/types.ts';
import type { CapacityHold } from '../capacity/capacityHold.ts';
import type { PodPlaces } from '../capacity/podPlaces.ts';
import { roleTableOf } from '../capacity/roleTable.ts';
import { type AgentFigures, type GatheredSnapshot, openHoldsNow } from '../capacity/snapshot.ts';
import { TierGate } from '../capacity/tierGate.ts';
import { CachedCluster } from '../placement/gather/seenCluster.ts';
import { inSlices } from '../runtime/inSlices.ts';
import { AgentCache } from './agents/agentCache.ts';
import { SnapshotCache } from './agents/snapshotCache.ts';
import { AllocationCycle } from './allocationCycle.ts';
import { ConnectedFrameworks } from './connectedFrameworks.ts';
import { CyclePacer } from './cyclePacer.ts';
import { decideOfferReasons, type RoleReasons } from './decideOfferReasons.ts';
import { InverseOffers } from './inverseOffers.ts';
import { LedgerUpdater } from './ledgerUpdater.ts';
import { OfferBackOffs } from './offerBackOffs.ts';
import { Operations } from './operations.ts';
import { OutstandingOffers } from './outstandingOffers.ts';
import type { SchedulingOptions } from './schedulingOptions.ts';
import type {
  FrameworkCallbacks,
  FrameworkRegistration,
  Offer,
  OfferOperation,
  PerformOutcome,
  Scheduling,
} from './types.ts';

/**
 * The `Scheduling` interface for frameworks, plus the methods that the rest of the operator uses on
 * the allocation cycle.
 */
export interface SchedulingLoop extends Scheduling {
  start(): void;
  stop(): void;
  /** Requests a cycle, which runs within `batchMs`. */
  trigger(): void;
  /** Rescinds offers and notifies their frameworks. */
  rescind(offers: readonly OfferId[]): void;
  offers(): readonly Offer[];
  podPlaces(): PodPlaces;
  cluster(): CachedCluster;
  /** The current state as the allocator sees it. */
  snapshot(): GatheredSnapshot;
  /** Returns the resource figures of one node; cheaper than `snapshot`. */
  agent(node: Node): AgentFigures;
  /**
   * Returns the cached figures of one agent without recomputing them; undefined if it has no node.
   */
  lastFigures(agent: AgentId): AgentFigures | undefined;
  /**
   * Calls `follower` for each agent immediately, and again whenever its cached figures change.
   * Returns a function that unsubscribes. The callback must do no more than record the agent.
   */
  followAgents(follower: (agent: AgentId) => void): () => void;
  /** Returns the holds whose instance is not running yet. */
  unspent(holds: readonly CapacityHold[]): readonly CapacityHold[];
  /** Compares the allocator's state with the objects; resolves with the differences, which it repairs. */
  audit(): Promise<readonly string[]>;
  /** Cycles since the start of the process. */
  cycles(): number;
  /** The plan of the last cycle; undefined before the first. */
  lastPlan(): AllocationPlan | undefined;
  /** Why a framework is offered nothing more, by role; undefined when it is not connected. Visits every agent. */
  whyNoOffers(framework: FrameworkId): readonly RoleReasons[] | undefined;
  /** The answers of frameworks to inverse offers. */
  inverseAnswers(): readonly InverseAnswerRow[];
}

/** Maximum filter duration: one year. Source: Mesos `Filters.refuse_seconds`. */
const MAX_REFUSE_MS = 31_536_000_000;

export function createScheduling(options: SchedulingOptions): SchedulingLoop {
  return new AllocationLoop(options);
}

class AllocationLoop implements SchedulingLoop {
  readonly #options: SchedulingOptions;
  readonly #connected = new ConnectedFrameworks();
  readonly #backOffs: OfferBackOffs;
  readonly #inverse: InverseOffers;
  readonly #operations: Operations;
  readonly #tiers: TierGate;
  readonly #outstanding: OutstandingOffers;
  readonly #agentCache: AgentCache;
  readonly #snapshots: SnapshotCache;
  readonly #updater: LedgerUpdater;
  readonly #cycle: AllocationCycle;
  readonly #pacer: CyclePacer;
  /** Frameworks that get no offers until their back-off ends. */
  readonly #backedOff = new Set<FrameworkId>();

  constructor(options: SchedulingOptions) {
    this.#options = options;
    const { clock, epoch, offerTimeoutMs: timeoutMs, world, launcher, metrics } = options;
    const connected = this.#connected;
    this.#backOffs = new OfferBackOffs(timeoutMs);
    this.#inverse = new InverseOffers({ clock, epoch, timeoutMs, connected });
    this.#tiers = new TierGate({ world, assumed: () => launcher.assumed() });
    const onDone = (): void => this.trigger();
    this.#operations = new Operations({ ...options, connected, tiers: this.#tiers, onDone });
    this.#outstanding = new OutstandingOffers({
      epoch,
      metrics,
      nowMs: () => this.#nowMs(),
      notifyRescind: ({ framework, id }) => connected.callbacks(framework)?.onRescind(id),
      onEnd: (agent) => this.#agentCache.invalidate(agent),
    });
    const outstanding = this.#outstanding;
    const agentCache = new AgentCache({
      ...options,
      offersOn: (agent) => outstanding.onAgent(agent),
    });
    this.#agentCache = agentCache;
    this.#snapshots = new SnapshotCache(agentCache);
    this.#updater = new LedgerUpdater({
      agentCache,
      allocate: options.allocate,
      specs: () => roleTableOf(world.roles.list(), world.quotas.list()).specs,
      framework: (id) => this.#member(id),
      takeFrameworks: () => this.#takeFrameworks(),
      allFrameworks: () => connected.ids(),
    });
    const [backOffs, inverse, updater] = [this.#backOffs, this.#inverse, this.#updater];
    const snapshot = () => this.snapshot().snapshot;
    const parts = {
      options,
      connected,
      backOffs,
      inverse,
      outstanding,
      agentCache,
      updater,
      snapshot,
    };
    this.#cycle = new AllocationCycle(parts);
    this.#pacer = this.#newPacer();
  }

  start(): void {
    this.#pacer.start();
  }

  stop(): void {
    this.#pacer.stop();
  }

  trigger(): void {
    this.#pacer.trigger();
  }

  register(registration: FrameworkRegistration, callbacks: FrameworkCallbacks): void {
    this.#connected.add(registration, callbacks);
    this.#backOffs.forget(registration.id);
    this.trigger();
  }

  update(registration: FrameworkRegistration): void {
    const unsuppressed = this.#connected.replace(registration);
    if (unsuppressed === undefined) return;
    this.#updater.clearRefusals(registration.id, unsuppressed);
    const dropped = this.outstanding(registration.id).filter(
      (offer) => !registration.roles.includes(offer.role),
    );
    this.rescind(dropped.map((offer) => offer.id));
    this.trigger();
  }

  tolerate(framework: FrameworkId, tolerations: readonly Toleration[]): void {
    this.#connected.tolerate(framework, tolerations);
    this.trigger();
  }

  closeRoles(framework: FrameworkId, roles: readonly RolePath[]): void {
    this.#connected.closeRoles(framework, roles);
    const dropped = this.outstanding(framework).filter((offer) => roles.includes(offer.role));
    this.rescind(dropped.map((offer) => offer.id));
    this.trigger();
  }

  unregister(framework: FrameworkId): void {
    this.#outstanding.drop(framework);
    this.#inverse.forget(framework);
    this.#updater.clearRefusals(framework);
    this.#backOffs.forget(framework);
    this.#connected.remove(framework);
    this.trigger();
  }

  suppress(framework: FrameworkId, roles: readonly RolePath[]): void {
    this.#connected.suppress(framework, roles);
  }

  revive(framework: FrameworkId, roles: readonly RolePath[]): void {
    this.#updater.clearRefusals(framework, this.#connected.revive(framework, roles));
    this.#backOffs.revived(framework);
    this.trigger();
  }

  decline(framework: FrameworkId, ids: readonly OfferId[], refuseMs: number): void {
    const ended = this.#answer({ kind: 'decline', framework, ids }, 'declined');
    for (const offer of ended) this.#refuse(offer, offer.resources, offer.revocable, refuseMs);
    this.trigger();
  }

  perform(
    framework: FrameworkId,
    ids: readonly OfferId[],
    operations: readonly OfferOperation[],
    refuseMs: number,
  ): PerformOutcome {
    this.trigger();
    const [fault] = this.#outstanding.refusals(framework, ids);
    if (fault !== undefined || ids.length === 0) {
      // Offers that are still valid go back without a filter. Source: Mesos `Master::accept`.
      this.#answer({ kind: 'decline', framework, ids }, 'declined');
      return { kind: 'invalidOffers', message: refusalSentence(fault) };
    }
    const offers = this.#answer({ kind: 'accept', framework, ids }, 'accepted');
    const first = offers[0] as OutstandingOffer;
    const { agent, role } = first;
    const { verdicts, left } = this.#operations.carryOut(framework, offers, operations);
    // A filter matches only amounts, so it would withhold the resources that this call has just
    // reserved. Mesos does not filter those either.
    const hasReserved = verdicts.some((verdict) => verdict.kind === 'reserving');
    this.#refuse(first, left.resources, left.revocable, hasReserved ? 0 : refuseMs);
    return { kind: 'accepted', agent, role, verdicts };
  }

  answerInverseOffers(
    framework: FrameworkId,
    ids: readonly OfferId[],
    answer: 'accepted' | 'declined',
    refuseMs: number,
  ): void {
    this.#inverse.answer(framework, ids, answer, Math.min(refuseMs, MAX_REFUSE_MS));
    this.trigger();
  }

  inverseAnswers(): readonly InverseAnswerRow[] {
    return this.#inverse.answers();
  }

  rescind(ids: readonly OfferId[]): void {
    this.#outstanding.rescind({ kind: 'rescind', ids }, 'rescinded');
    if (ids.length > 0) this.trigger();
  }

  outstanding(framework: FrameworkId): readonly Offer[] {
    return [...this.#outstanding.of(framework).values()];
  }

  offered(framework: FrameworkId, id: OfferId): Offer | undefined {
    return this.#outstanding.of(framework).get(id);
  }

  tierMeter(): TierMeter | undefined {
    return this.#tiers.meter();
  }

  podPlaces(): PodPlaces {
    return this.#operations.places();
  }

  cluster(): CachedCluster {
    const { world, launcher } = this.#options;
    return new CachedCluster(world, () => launcher.assumed());
  }

  reservations(): ReadonlyMap<string, ReservationObject> {
    return this.#options.frameworkReservations.current();
  }

  offers(): readonly Offer[] {
    return this.#outstanding.all();
  }

  cycles(): number {
    return this.#cycle.count;
  }

  lastPlan(): AllocationPlan | undefined {
    return this.#updater.plan();
  }

  whyNoOffers(framework: FrameworkId): readonly RoleReasons[] | undefined {
    const known = this.#connected.rolesFor(framework);
    if (known === undefined) return undefined;
    const nowMs = this.#options.clock.nowMs();
    return decideOfferReasons({
      ...known,
      framework,
      heldBack: this.#updater.whyNot(framework),
      offers: this.offers(),
      backOffMs: this.#backOffs.leftMs(framework, this.#nowMs()),
      filterMs: (role) => (this.#updater.lastExpiryMs(framework, role) ?? 0) - nowMs,
    });
  }

  snapshot(): GatheredSnapshot {
    const { world } = this.#options;
    const { specs } = roleTableOf(world.roles.list(), world.quotas.list());
    const frameworks = [...this.#connected.ids()].flatMap((id) => this.#member(id) ?? []);
    return this.#snapshots.now(specs, frameworks);
  }

  agent(node: Node): AgentFigures {
    const offers = [...this.#outstanding.onAgent(agentId(node.metadata.name))];
    return { ...this.#agentCache.figures(node), offers };
  }

  lastFigures(id: AgentId): AgentFigures | undefined {
    const { facts, ledger } = this.#agentCache.record(id) ?? {};
    const agent = facts?.agent;
    if (agent === undefined || ledger === undefined) return undefined;
    return { agent, ledger, offers: [...this.#outstanding.onAgent(id)] };
  }

  followAgents(follower: (agent: AgentId) => void): () => void {
    return this.#agentCache.follow(follower);
  }

  unspent(holds: readonly CapacityHold[]): readonly CapacityHold[] {
    const { world, launcher } = this.#options;
    return holds.length === 0 ? holds : openHoldsNow(world, launcher.assumed(), holds);
  }

  async audit(): Promise<readonly string[]> {
    const faults = await inSlices(this.#updater.audit(), this.#options);
    if (faults.length > 0) this.trigger();
    return faults;
  }

  #member(id: FrameworkId): AllocatorFramework | undefined {
    const isBackedOff = this.#backOffs.isBackedOff(id, this.#nowMs());
    if (isBackedOff) this.#backedOff.add(id);
    return this.#connected.forAllocator(id, isBackedOff);
  }

  #takeFrameworks(): Iterable<FrameworkId> {
    for (const id of this.#backedOff)
      if (!this.#backOffs.isBackedOff(id, this.#nowMs())) {
        this.#backedOff.delete(id);
        this.#connected.touch(id);
      }
    return this.#connected.takeTouched();
  }

  #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }

  #newPacer(): CyclePacer {
    const options = this.#options;
    return new CyclePacer({
      ...options,
      begin: (startedMs) => (options.mayAct() ? this.#cycle.run(startedMs) : undefined),
      onDone: (busyMs) => options.metrics.allocationCycle(busyMs, this.#cycle.offered),
      untilNextMs: () => this.#untilNextExpiry(),
    });
  }

  /** Time until the next filter, back-off or offer expires, capped at `safetyNetMs`. */
  #untilNextExpiry(): number {
    const { clock, safetyNetMs, offerTimeoutMs } = this.#options;
    const monotonicMs = this.#nowMs();
    const untilMs = Math.min(
      safetyNetMs,
      (this.#updater.nextExpiryMs() ?? Number.POSITIVE_INFINITY) - clock.nowMs(),
      this.#backOffs.firstEndMs(monotonicMs) - monotonicMs,
      this.#inverse.nextChangeMs() - monotonicMs,
      this.#outstanding.oldestAtMs() + offerTimeoutMs - monotonicMs,
    );
    return Math.max(untilMs, 1);
  }

  /** Ends offers that a framework accepted or declined, and records the answer for its back-off. */
  #answer(
    event: Parameters<OutstandingOffers['answer']>[0],
    how: 'accepted' | 'declined',
  ): readonly OutstandingOffer[] {
    const ended = this.#outstanding.answer(event, how);
    if (ended.length > 0) this.#backOffs.answered(event.framework, this.#nowMs());
    else this.#backOffs.answeredLate(event.framework);
    return ended;
  }

  /** Sets a filter for refused resources, so that others are offered them first. */
  #refuse(offer: Offer, refused: Resources, refusedRevocable: Resources, refuseMs: number): void {
    if (refuseMs <= 0 || (isEmpty(refused) && isEmpty(refusedRevocable))) return;
    const untilMs = this.#options.clock.nowMs() + Math.min(refuseMs, MAX_REFUSE_MS);
    const { framework, role, agent } = offer;
    this.#updater.refuse({ framework, role, agent, refused, refusedRevocable, untilMs });
  }
}
