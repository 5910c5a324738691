import type { AgentId, FrameworkId, OfferId } from '../../../common/model/ids.ts';
import { type Resources, resourcesOf } from '../../../common/model/resources.ts';
import {
  emptyOfferBook,
  type OfferBook,
  type OfferEvent,
  type OfferToIssue,
  type OutstandingOffer,
  type RefusedOffer,
  refusedOffers,
  stepOfferBook,
} from '../allocator/offerBook.ts';
import type { OfferedRoom } from '../allocator/types.ts';
import type { SchedulingOptions } from './schedulingOptions.ts';

interface OutstandingOffersOptions extends Pick<SchedulingOptions, 'clock' | 'epoch' | 'metrics'> {
  readonly notifyRescind: (offer: OutstandingOffer) => void;
  /** Called with the agent of each offer that ends. */
  readonly onEnd: (agent: AgentId) => void;
}

/** How the metrics name each event. */
const ANSWERS = { accept: 'accepted', decline: 'declined' } as const;
const ENDS = { rescind: 'rescinded', expire: 'expired' } as const;

/** Issues and ends offers, and tracks the outstanding offers. */
export class OutstandingOffers {
  readonly #options: OutstandingOffersOptions;
  /** Created at first use: the epoch is not known earlier. */
  #book: OfferBook | undefined;

  constructor(options: OutstandingOffersOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#book?.offers.size ?? 0;
  }

  all(): readonly OutstandingOffer[] {
    return [...(this.#book?.offers.values() ?? [])];
  }

  onAgent(agent: AgentId): Iterable<OutstandingOffer> {
    return this.#book?.byAgent.get(agent)?.values() ?? [];
  }

  /** Sums the other offers that a framework can combine with this one. */
  offeredBeside({
    id,
    framework,
    role,
    agent,
  }: OfferedRoom & { readonly id?: OfferId }): Resources {
    return resourcesOf(
      [...this.onAgent(agent)].filter(
        (other) => other.id !== id && other.framework === framework && other.role === role,
      ),
    );
  }

  of(framework: FrameworkId): ReadonlyMap<OfferId, OutstandingOffer> {
    return this.#book?.byFramework.get(framework) ?? NO_OFFERS;
  }

  /** When the oldest offer was issued; infinite if there is none. */
  oldestAtMs(): number {
    const [oldest] = this.#book?.offers.values() ?? [];
    return oldest?.issuedAtMs ?? Number.POSITIVE_INFINITY;
  }

  /** Returns the reasons why these offers cannot be accepted; empty if they can be accepted. */
  refusals(framework: FrameworkId, ids: readonly OfferId[]): readonly RefusedOffer[] {
    return refusedOffers(this.#bookNow(), framework, ids);
  }

  issue(offers: readonly OfferToIssue[]): readonly OutstandingOffer[] {
    const nowMs = this.#options.clock.monotonicMs();
    return stepOfferBook(this.#bookNow(), { kind: 'issue', offers, nowMs }).issued;
  }

  /** Ends offers that their framework accepted or declined. */
  answer(event: Extract<OfferEvent, { kind: keyof typeof ANSWERS }>): readonly OutstandingOffer[] {
    const [ended, how] = [this.#step(event), ANSWERS[event.kind]];
    if (ended.length > 0) this.#options.metrics.offer(how, event.framework, ended.length);
    return ended;
  }

  /** Rescinds offers and notifies their frameworks. */
  rescind(event: Extract<OfferEvent, { kind: keyof typeof ENDS }>): readonly OutstandingOffer[] {
    const ended = this.#step(event);
    for (const offer of ended) {
      this.#options.metrics.offer(ENDS[event.kind], offer.framework, 1);
      this.#options.notifyRescind(offer);
    }
    return ended;
  }

  /** Ends all offers of a framework without notifying it. */
  drop(framework: FrameworkId): void {
    this.#step({ kind: 'removeFramework', framework });
  }

  #bookNow(): OfferBook {
    this.#book ??= emptyOfferBook(this.#options.epoch());
    return this.#book;
  }

  #step(event: OfferEvent): readonly OutstandingOffer[] {
    const { metrics, clock, onEnd } = this.#options;
    const step = stepOfferBook(this.#bookNow(), event);
    for (const { offer, end } of step.ended) {
      metrics.offerAge(end, clock.monotonicMs() - offer.issuedAtMs);
      onEnd(offer.agent);
    }
    return step.ended.map(({ offer }) => offer);
  }
}

const NO_OFFERS: ReadonlyMap<OfferId, OutstandingOffer> = new Map();
