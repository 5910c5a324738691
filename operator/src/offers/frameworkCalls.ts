import type { FrameworkId, OfferId, RolePath } from '../../../common/model/ids.ts';
import type { FrameworkTier } from '../../../common/model/job.ts';
import { isEmpty, type Resources } from '../../../common/model/resources.ts';
import type { Toleration } from '../../../common/model/taints.ts';
import { MAX_REFUSE_SECONDS } from '../../../common/schema/mesos/call.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { type OutstandingOffer, refusalSentence } from '../allocator/offerBook.ts';

import type { CycleParts } from './cycleParts.ts';
import { Operations } from './operations.ts';
import type { OutstandingOffers } from './outstandingOffers.ts';
import {
  ANSWER_WAIT_MS,
  declined,
  type FrameworkCallbacks,
  type FrameworkRegistration,
  type Offer,
  type OfferOperation,
  type PerformOutcome,
} from './types.ts';

/**
 * Room that comes free beside an unanswered offer is offered as a second piece, which few frameworks
 * combine. So the filter of a useless offer lasts this many times as long as the answer took.
 */
const SCRAP_FACTOR = 10;
/** The same for a piece of an agent, which waits for the answer to the framework's other offer there. */
const PIECE_FACTOR = 2;

/** The allocation cycle as frameworks use it. All methods return immediately; effects follow later. */
export type Scheduling = Pick<FrameworkCalls, keyof FrameworkCalls>;

/** Executes the calls of frameworks, and triggers a cycle when a call may change an allocation. */
export class FrameworkCalls {
  readonly #parts: CycleParts;
  readonly #operations: Operations;

  constructor(parts: CycleParts) {
    this.#parts = parts;
    this.#operations = new Operations(parts);
  }

  register(registration: FrameworkRegistration, callbacks: FrameworkCallbacks): void {
    this.#parts.connected.add(registration, callbacks);
    this.#parts.backOffs.forget(registration.id);
    this.#parts.options.demand?.onSubscribe(registration.id);
    this.#parts.trigger();
  }

  /** Replaces roles and capabilities; offers of roles no longer listed are rescinded. */
  update(registration: FrameworkRegistration): void {
    const unsuppressed = this.#parts.connected.replace(registration);
    if (unsuppressed === undefined) return;
    this.#parts.updater.clearRefusals(registration.id, unsuppressed);
    this.#parts.options.demand?.onRevive(registration.id, unsuppressed);
    this.#rescindIn(registration.id, (role) => !registration.roles.includes(role));
  }

  /**
   * Sets the node taints that the framework's tasks tolerate. A newly registered
   * framework tolerates none.
   */
  tolerate(framework: FrameworkId, tolerations: readonly Toleration[]): void {
    this.#parts.connected.change(framework, { tolerations });
    this.#parts.trigger();
  }

  /**
   * Sets the tier of the framework's new tasks, which is production after `register`. A change
   * rescinds its offers, because they may contain room that is lent to the other tier only.
   */
  setTier(framework: FrameworkId, tier: FrameworkTier): void {
    if (this.#parts.connected.setTier(framework, tier)) this.#rescindIn(framework, () => true);
  }

  /**
   * Sets the roles in which the framework gets no offers, and rescinds its outstanding offers in
   * them. A newly registered framework has no closed roles.
   */
  closeRoles(framework: FrameworkId, roles: readonly RolePath[]): void {
    this.#parts.connected.change(framework, { closed: roles });
    this.#rescindIn(framework, (role) => roles.includes(role));
  }

  /**
   * Ends every outstanding offer without sending RESCIND, because the stream is gone. The framework
   * gets no offers until `register` is called again.
   */
  unregister(framework: FrameworkId): void {
    this.#parts.outstanding.drop(framework);
    this.#parts.inverse.forget(framework);
    this.#parts.updater.clearRefusals(framework);
    this.#parts.backOffs.forget(framework);
    this.#parts.connected.remove(framework);
    this.#parts.trigger();
  }

  /** Suppresses offers in the given roles, or in all roles if `roles` is empty. */
  suppress(framework: FrameworkId, roles: readonly RolePath[]): void {
    this.#parts.connected.suppress(framework, roles);
  }

  /** Clears filters, lifts suppression and triggers an allocation immediately. */
  revive(framework: FrameworkId, roles: readonly RolePath[]): void {
    const revived = this.#parts.connected.revive(framework, roles);
    this.#parts.updater.clearRefusals(framework, revived);
    this.#parts.options.demand?.onRevive(framework, revived);
    this.#parts.backOffs.revived(framework);
    this.#parts.trigger();
  }

  /** Declines offers, ignoring unknown ids. If `refuseMs` is 0, no filter is set. */
  decline(framework: FrameworkId, ids: readonly OfferId[], refuseMs: number): void {
    const ended = this.#answer({ kind: 'decline', framework, ids });
    for (const offer of ended) {
      this.#refuse(offer, offer.resources, offer.revocable, refuseMs);
      this.#parts.options.demand?.onAnswer(declined(offer, refuseMs));
    }
    this.#parts.trigger();
  }

  /**
   * Runs operations on accepted offers. The whole call fails if any offer is no longer valid, or if
   * the offers span several agents or roles.
   */
  perform(
    framework: FrameworkId,
    ids: readonly OfferId[],
    operations: readonly OfferOperation[],
    refuseMs: number,
  ): PerformOutcome {
    this.#parts.trigger();
    this.#rescindOverdrawn(framework, ids);
    const [fault] = this.#parts.outstanding.refusals(framework, ids);
    if (fault !== undefined || ids.length === 0) {
      // Offers that are still valid are declined without a filter. Source: Mesos `Master::accept`.
      this.#answer({ kind: 'decline', framework, ids });
      return { kind: 'invalidOffers', message: refusalSentence(fault) };
    }
    const offers = this.#answer({ kind: 'accept', framework, ids });
    const first = offers[0] as OutstandingOffer;
    const { agent, role } = first;
    const { verdicts, launches, left } = this.#operations.carryOut(framework, offers, operations);
    // A filter matches only amounts, so it would withhold the resources that this call has just
    // reserved. Mesos does not filter newly reserved resources either.
    const hasReserved = verdicts.some((verdict) => verdict.kind === 'reserving');
    this.#refuse(first, left.resources, left.revocable, hasReserved ? 0 : refuseMs);
    // Room that is only reserved is offered again, and the answer to that offer counts.
    if (!hasReserved || launches.length > 0)
      this.#parts.options.demand?.onAnswer({
        offers: [first, ...offers.slice(1)],
        launches,
        left: left.resources,
        refuseMs,
      });
    return { kind: 'accepted', agent, role, verdicts };
  }

  /**
   * Records answers to inverse offers, ignoring unknown ids. The framework is not asked about the
   * same agent again for `refuseMs`.
   */
  answerInverseOffers(
    framework: FrameworkId,
    ids: readonly OfferId[],
    answer: 'accepted' | 'declined',
    refuseMs: number,
  ): void {
    const capped = Math.min(refuseMs, MAX_REFUSE_SECONDS * 1000);
    this.#parts.inverse.answer({ framework, ids, answer, refuseMs: capped });
    this.#parts.trigger();
  }

  outstanding(framework: FrameworkId): readonly Offer[] {
    return [...this.#parts.outstanding.of(framework).values()];
  }

  /** Looks up one of the framework's outstanding offers. */
  offered(framework: FrameworkId, id: OfferId): Offer | undefined {
    return this.#parts.outstanding.of(framework).get(id);
  }

  /**
   * Reservations by name. Includes reservations that are still being written, because offers may
   * already contain them.
   */
  reservations(): ReadonlyMap<string, ReservationObject> {
    return this.#parts.options.frameworkReservations.current();
  }

  #rescindIn(framework: FrameworkId, isAffected: (role: RolePath) => boolean): void {
    const offers = this.outstanding(framework).filter(({ role }) => isAffected(role));
    this.#parts.outstanding.rescind({ kind: 'rescind', ids: offers.map(({ id }) => id) });
    this.#parts.trigger();
  }

  /** Rescinds the named offers whose room or quota a Pod, a sidecar or a hold has taken since the last cycle. */
  #rescindOverdrawn(framework: FrameworkId, ids: readonly OfferId[]): void {
    const { outstanding, options } = this.#parts;
    if (outstanding.refusals(framework, ids).length > 0) return;
    const rescinds = this.#operations.admitted.overdrawn(
      ids.flatMap((id) => outstanding.of(framework).get(id) ?? []),
    );
    for (const { reason } of rescinds) options.metrics.rescind(reason);
    outstanding.rescind({ kind: 'rescind', ids: rescinds.map(({ offer }) => offer.id) });
  }

  /** Ends offers that a framework accepted or declined, and records the answer for its back-off. */
  #answer(event: Parameters<OutstandingOffers['answer']>[0]): readonly OutstandingOffer[] {
    const { outstanding, backOffs, options } = this.#parts;
    const ended = outstanding.answer(event);
    if (ended.length > 0) backOffs.answered(event.framework, options.clock.monotonicMs());
    else backOffs.answeredLate(event.framework);
    return ended;
  }

  /** Sets a filter for declined resources, so that they are offered to other frameworks first. */
  #refuse(offer: Offer, refused: Resources, refusedRevocable: Resources, refuseMs: number): void {
    if (refuseMs <= 0 || (isEmpty(refused) && isEmpty(refusedRevocable))) return;
    const { clock, demand } = this.#parts.options;
    const answerMs = Math.min(clock.monotonicMs() - offer.issuedAtMs, ANSWER_WAIT_MS);
    const scrapMs = SCRAP_FACTOR * answerMs;
    const isPlain = isEmpty(offer.reserved) && isEmpty(refusedRevocable);
    const { framework, role, agent } = offer;
    const use = demand?.demands.get(framework)?.offers;
    const isScrap = scrapMs > refuseMs && isPlain && use?.isScrap(offer, refused);
    // Two pieces of one agent would be declined in turns, and never come back as one offer.
    const isPiece = !isEmpty(this.#parts.outstanding.offeredBeside(offer));
    const minMs = isScrap ? scrapMs : isPiece ? PIECE_FACTOR * answerMs : 0;
    const untilMs = clock.nowMs() + Math.min(Math.max(refuseMs, minMs), MAX_REFUSE_SECONDS * 1000);
    this.#parts.updater.refuse({ framework, role, agent, refused, refusedRevocable, untilMs });
  }
}
