import {
  type AgentId,
  type FrameworkId,
  type OfferId,
  offerId,
  type RolePath,
} from '../../../common/model/ids.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { invariant } from '../../../common/model/result.ts';

/** An offer that its framework has not answered yet. */
export interface OutstandingOffer {
  readonly id: OfferId;
  readonly framework: FrameworkId;
  readonly role: RolePath;
  readonly agent: AgentId;
  readonly resources: Resources;
  readonly revocable: Resources;
  readonly reserved: Resources;
  /** The `reserved` resources, broken down by reservation. */
  readonly reservedBy?: readonly ReservedPart[];
  /** The part of `resources` that was held for this framework and role. */
  readonly fromHold: Resources;
  /** The agent's planned unavailability, as announced in the offer. */
  readonly unavailability?: Unavailability;
  readonly issuedAtMs: number;
}

/** The part of an offer that belongs to one reservation. */
export interface ReservedPart {
  readonly role: RolePath;
  readonly resources: Resources;
  readonly reservationId: string;
}

/** A period in which an agent is scheduled to be unavailable. */
export interface Unavailability {
  /** Wall clock, milliseconds since the epoch. */
  readonly startMs: number;
  readonly durationMs: number;
}

/**
 * All outstanding offers of one leader, and the next offer's sequence number. Only `stepOfferBook`
 * changes the book. It mutates the book in place, because a copy for each framework response would
 * be too slow.
 */
export interface OfferBook {
  /**
   * The leader's epoch. Offers from other epochs are unknown, so a framework cannot accept a former
   * leader's offer.
   */
  readonly epoch: number;
  nextSequence: number;
  /** Offers in the order in which they were issued, oldest first. */
  readonly offers: Map<OfferId, OutstandingOffer>;
  /** Index of the offers by framework. Frameworks without offers have no entry. */
  readonly byFramework: Map<FrameworkId, Map<OfferId, OutstandingOffer>>;
  /** Index of the offers by agent. Agents without offers have no entry. */
  readonly byAgent: Map<AgentId, Map<OfferId, OutstandingOffer>>;
}

export type OfferEvent =
  | { readonly kind: 'issue'; readonly offers: readonly OfferToIssue[]; readonly nowMs: number }
  /** The framework's ACCEPT call. Either all of `ids` are accepted or none. */
  | { readonly kind: 'accept'; readonly framework: FrameworkId; readonly ids: readonly OfferId[] }
  | { readonly kind: 'decline'; readonly framework: FrameworkId; readonly ids: readonly OfferId[] }
  | { readonly kind: 'rescind'; readonly ids: readonly OfferId[] }
  /** Ends offers issued at least `timeoutMs` ago. Assumes monotonic issue times. */
  | { readonly kind: 'expire'; readonly nowMs: number; readonly timeoutMs: number }
  | { readonly kind: 'removeFramework'; readonly framework: FrameworkId }
  | { readonly kind: 'removeAgent'; readonly agent: AgentId };

export type OfferToIssue = Omit<OutstandingOffer, 'id' | 'issuedAtMs'>;

export type OfferEnd =
  | 'accepted'
  | 'declined'
  | 'rescinded'
  | 'expired'
  | 'frameworkRemoved'
  | 'agentRemoved';

/**
 * An offer id that cannot be used, and the reason. For example, the id is unknown, the offer has
 * ended, or the offer belongs to another framework.
 */
export interface RefusedOffer {
  readonly id: OfferId;
  readonly why: 'OfferUnknown' | 'OtherFramework' | 'OtherAgent' | 'OtherRole' | 'Repeated';
}

/** The changes of one step. */
export interface OfferStep {
  readonly issued: readonly OutstandingOffer[];
  /** Each offer ends exactly once. */
  readonly ended: readonly { readonly offer: OutstandingOffer; readonly end: OfferEnd }[];
  readonly refused: readonly RefusedOffer[];
}

export function emptyOfferBook(epoch: number): OfferBook {
  return {
    epoch,
    nextSequence: 1,
    offers: new Map(),
    byFramework: new Map(),
    byAgent: new Map(),
  };
}

/**
 * Applies an event to the book. Returns the offers that were issued and the offers that ended.
 *
 * Guarantees: ids are `<epoch>-<n>` and are never reused. An offer ends exactly once. An accept is
 * atomic, and all its offers have the same agent and role.
 * Source: Mesos `docs/scheduler-http-api.md` (ACCEPT, DECLINE) for the rules of accept and decline.
 */
export function stepOfferBook(book: OfferBook, event: OfferEvent): OfferStep {
  switch (event.kind) {
    case 'issue':
      return issue(book, event);
    case 'accept': {
      const refused = refusedOffers(book, event.framework, event.ids);
      if (refused.length > 0) return { issued: [], ended: [], refused };
      return endAll(book, event.ids, 'accepted', []);
    }
    case 'decline': {
      const refused = ownershipRefusals(book, event.framework, event.ids);
      const bad = new Set(refused.map((refusal) => refusal.id));
      const good = new Set(event.ids.filter((id) => !bad.has(id)));
      return endAll(book, [...good], 'declined', refused);
    }
    case 'rescind':
      return endAll(
        book,
        [...new Set(event.ids)].filter((id) => book.offers.has(id)),
        'rescinded',
        [],
      );
    case 'expire':
      return endAll(book, expiredOf(book, event.nowMs - event.timeoutMs), 'expired', []);
    case 'removeFramework':
      return endAll(book, idsIn(book.byFramework, event.framework), 'frameworkRemoved', []);
    case 'removeAgent':
      return endAll(book, idsIn(book.byAgent, event.agent), 'agentRemoved', []);
  }
}

function issue(book: OfferBook, event: Extract<OfferEvent, { kind: 'issue' }>): OfferStep {
  const issued = event.offers.map((offer): OutstandingOffer => {
    const id = offerId(`${book.epoch}-${book.nextSequence}`);
    book.nextSequence += 1;
    return { ...offer, id, issuedAtMs: event.nowMs };
  });
  for (const offer of issued) {
    invariant(!book.offers.has(offer.id), `offer id ${offer.id} is new`);
    book.offers.set(offer.id, offer);
    enter(book.byFramework, offer.framework, offer);
    enter(book.byAgent, offer.agent, offer);
  }
  return { issued, ended: [], refused: [] };
}

function ownershipRefusals(
  book: OfferBook,
  framework: FrameworkId,
  ids: readonly OfferId[],
): readonly RefusedOffer[] {
  return ids.flatMap((id): RefusedOffer[] => {
    const offer = book.offers.get(id);
    if (offer === undefined) return [{ id, why: 'OfferUnknown' }];
    return offer.framework === framework ? [] : [{ id, why: 'OtherFramework' }];
  });
}

/** Returns the reasons why these offers cannot be accepted, or an empty list if they can. */
export function refusedOffers(
  book: OfferBook,
  framework: FrameworkId,
  ids: readonly OfferId[],
): readonly RefusedOffer[] {
  const refused = ownershipRefusals(book, framework, ids);
  if (refused.length > 0) return refused;
  const first = ids[0] === undefined ? undefined : book.offers.get(ids[0]);
  const seen = new Set<OfferId>();
  return ids.flatMap((id): RefusedOffer[] => {
    const offer = book.offers.get(id);
    if (seen.has(id)) return [{ id, why: 'Repeated' }];
    seen.add(id);
    if (offer?.agent !== first?.agent) return [{ id, why: 'OtherAgent' }];
    if (offer?.role !== first?.role) return [{ id, why: 'OtherRole' }];
    return [];
  });
}

/**
 * Returns the expired offers. Offers are ordered by issue time, so the search stops at the first
 * unexpired offer.
 */
function expiredOf({ offers }: OfferBook, issuedUntilMs: number): readonly OfferId[] {
  const ids: OfferId[] = [];
  for (const { id, issuedAtMs } of offers.values()) {
    if (issuedAtMs > issuedUntilMs) break;
    ids.push(id);
  }
  return ids;
}

type Index<Key> = Map<Key, Map<OfferId, OutstandingOffer>>;

const idsIn = <Key>(index: Index<Key>, key: Key): readonly OfferId[] => [
  ...(index.get(key)?.keys() ?? []),
];

function enter<Key>(index: Index<Key>, key: Key, offer: OutstandingOffer): void {
  const own = index.get(key);
  if (own === undefined) index.set(key, new Map([[offer.id, offer]]));
  else own.set(offer.id, offer);
}

function leave<Key>(index: Index<Key>, key: Key, id: OfferId): void {
  const own = index.get(key);
  own?.delete(id);
  if (own?.size === 0) index.delete(key);
}

function endAll(
  book: OfferBook,
  ids: readonly OfferId[],
  end: OfferEnd,
  refused: readonly RefusedOffer[],
): OfferStep {
  const ended = ids.map((id) => {
    const offer = book.offers.get(id);
    invariant(offer !== undefined, `offer ${id} must be outstanding to be ended`);
    book.offers.delete(id);
    leave(book.byFramework, offer.framework, id);
    leave(book.byAgent, offer.agent, id);
    return { offer, end };
  });
  return { issued: [], ended, refused };
}

/** Returns the error message that a framework gets for an unusable offer id. */
export function refusalSentence(refused: RefusedOffer | undefined): string {
  if (refused === undefined) return 'the call names no offer';
  switch (refused.why) {
    case 'OfferUnknown':
      return `offer ${refused.id} is no longer valid`;
    case 'OtherFramework':
      return `offer ${refused.id} was made to another framework`;
    case 'OtherAgent':
      return `offer ${refused.id} is for a different agent than the first offer`;
    case 'OtherRole':
      return `offer ${refused.id} is for a different role than the first offer`;
    case 'Repeated':
      return `offer ${refused.id} is named twice`;
  }
}
