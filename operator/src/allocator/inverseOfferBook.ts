import {
  type AgentId,
  type FrameworkId,
  type OfferId,
  offerId,
} from '../../../common/model/ids.ts';
import type { Resources } from '../../../common/model/resources.ts';
import type { Unavailability } from './offerBook.ts';

/** A request to a framework to release its resources on an agent that will be unavailable. */
export interface InverseOffer {
  readonly id: OfferId;
  readonly framework: FrameworkId;
  readonly agent: AgentId;
  readonly unavailability: Unavailability;
  /** The amounts that are asked for. Default: all that the framework has on the agent. */
  readonly resources?: Resources;
  readonly issuedAtMs: number;
}

/** The last answer of a framework; Mesos's `InverseOfferStatus`. */
export type InverseAnswer = 'unknown' | 'accepted' | 'declined';

interface AnswerRecord {
  readonly answer: InverseAnswer;
  /** The unavailability that was announced. */
  readonly unavailability: Unavailability;
  /**
   * Monotonic time of the framework's answer, or of the inverse offer if there is no answer yet.
   */
  readonly atMs: number;
  /** The framework is not asked again before this time. */
  readonly untilMs: number;
}

/**
 * One leader's outstanding inverse offers, and the answers to its earlier inverse offers. Stored
 * only in memory.
 */
export interface InverseOfferBook {
  readonly epoch: number;
  readonly nextSequence: number;
  readonly offers: ReadonlyMap<OfferId, InverseOffer>;
  readonly answers: ReadonlyMap<string, AnswerRecord>;
}

export interface InverseAnswerRow {
  readonly framework: FrameworkId;
  readonly agent: AgentId;
  readonly answer: InverseAnswer;
  /** Time of the framework's answer, or of the inverse offer if there is no answer yet. */
  readonly atMs: number;
}

export interface InverseStep {
  readonly book: InverseOfferBook;
  readonly issued: readonly InverseOffer[];
  /**
   * Offers rescinded because they timed out, the schedule changed, or the framework no longer holds
   * anything on the agent.
   */
  readonly rescinded: readonly InverseOffer[];
}

export function emptyInverseOfferBook(epoch: number): InverseOfferBook {
  return { epoch, nextSequence: 1, offers: new Map(), answers: new Map() };
}

export type InverseRequest = Omit<InverseOffer, 'id' | 'issuedAtMs'>;

export interface InverseRefresh {
  readonly nowMs: number;
  readonly timeoutMs: number;
  readonly unavailable: ReadonlyMap<string, Unavailability>;
  /** Frameworks that support inverse offers and have tasks or offers on the agent. */
  readonly holders: readonly { readonly framework: FrameworkId; readonly agent: AgentId }[];
  /** Requests to single frameworks. Each replaces an earlier one for its framework and agent. */
  readonly evictionWarnings?: readonly InverseRequest[];
}

/**
 * Issues and rescinds inverse offers. A framework gets an inverse offer for each agent on which it
 * has resources, if that agent will be unavailable.
 *
 * Guarantees: at most one inverse offer is outstanding per framework and agent. A changed schedule
 * rescinds the offer and removes its answer. Ids are never reused.
 * Source: Mesos `docs/maintenance.md`, "Inverse Offers". Answers are recorded and have no other
 * effect.
 */
export function refreshInverseOffers(
  book: InverseOfferBook,
  { nowMs, timeoutMs, unavailable, holders, evictionWarnings = [] }: InverseRefresh,
): InverseStep {
  const wanted = new Map<string, InverseRequest>(
    holders.flatMap((holder) => {
      const unavailability = unavailable.get(holder.agent);
      return unavailability === undefined
        ? []
        : [
            [
              keyOf(holder.framework, holder.agent),
              { framework: holder.framework, agent: holder.agent, unavailability },
            ] as const,
          ];
    }),
  );
  for (const warning of evictionWarnings)
    wanted.set(keyOf(warning.framework, warning.agent), warning);
  const offers = new Map<OfferId, InverseOffer>();
  const rescinded: InverseOffer[] = [];
  const asked = new Set<string>();
  const isCurrent = (key: string, unavailability: Unavailability): boolean => {
    const now = wanted.get(key)?.unavailability;
    return now !== undefined && same(now, unavailability);
  };
  for (const offer of book.offers.values()) {
    const key = keyOf(offer.framework, offer.agent);
    if (!isCurrent(key, offer.unavailability) || nowMs - offer.issuedAtMs >= timeoutMs)
      rescinded.push(offer);
    else {
      offers.set(offer.id, offer);
      asked.add(key);
    }
  }
  const answers = new Map(
    [...book.answers].filter(([key, { unavailability }]) => isCurrent(key, unavailability)),
  );
  let { nextSequence } = book;
  const issued: InverseOffer[] = [];
  for (const [key, { framework, agent, unavailability, resources }] of wanted) {
    if (asked.has(key) || (answers.get(key)?.untilMs ?? Number.NEGATIVE_INFINITY) > nowMs) continue;
    const id = offerId(`${book.epoch}-I${nextSequence}`);
    nextSequence += 1;
    const offer = {
      id,
      framework,
      agent,
      unavailability,
      issuedAtMs: nowMs,
      ...(resources && { resources }),
    };
    issued.push(offer);
    offers.set(id, offer);
    if (!answers.has(key))
      answers.set(key, {
        answer: 'unknown',
        unavailability,
        atMs: nowMs,
        untilMs: Number.NEGATIVE_INFINITY,
      });
  }
  return { book: { ...book, nextSequence, offers, answers }, issued, rescinded };
}

/**
 * Records answers. Ignores offers that are unknown, no longer outstanding, or addressed to another
 * framework.
 */
export function answerInverseOffers(
  book: InverseOfferBook,
  answer: {
    readonly framework: FrameworkId;
    readonly ids: readonly OfferId[];
    readonly answer: Exclude<InverseAnswer, 'unknown'>;
    readonly nowMs: number;
    /** The framework is not asked again for this long. */
    readonly refuseMs: number;
  },
): InverseOfferBook {
  const offers = new Map(book.offers);
  const answers = new Map(book.answers);
  for (const id of answer.ids) {
    const offer = offers.get(id);
    if (offer?.framework !== answer.framework) continue;
    offers.delete(id);
    answers.set(keyOf(offer.framework, offer.agent), {
      answer: answer.answer,
      unavailability: offer.unavailability,
      atMs: answer.nowMs,
      untilMs: answer.nowMs + answer.refuseMs,
    });
  }
  return { ...book, offers, answers };
}

/** Removes a framework that left, without rescinding its inverse offers. */
export function forgetInverseOffersOf(
  book: InverseOfferBook,
  framework: FrameworkId,
): InverseOfferBook {
  return {
    ...book,
    offers: new Map([...book.offers].filter(([, offer]) => offer.framework !== framework)),
    answers: new Map([...book.answers].filter(([key]) => !key.startsWith(`${framework}\n`))),
  };
}

/** The last answer of every framework that was asked. */
export function inverseAnswers(book: InverseOfferBook): readonly InverseAnswerRow[] {
  return [...book.answers].map(([key, { answer, atMs }]) => {
    const [framework = '', agent = ''] = key.split('\n');
    return { framework: framework as FrameworkId, agent: agent as AgentId, answer, atMs };
  });
}

/**
 * Returns the next time at which an inverse offer must be reissued or expires. Returns infinity if
 * there is no such time.
 */
export function nextInverseChangeMs(
  book: InverseOfferBook,
  nowMs: number,
  timeoutMs: number,
): number {
  let firstMs = Number.POSITIVE_INFINITY;
  for (const { issuedAtMs } of book.offers.values())
    firstMs = Math.min(firstMs, issuedAtMs + timeoutMs);
  for (const { untilMs } of book.answers.values())
    if (untilMs > nowMs) firstMs = Math.min(firstMs, untilMs);
  return firstMs;
}

const keyOf = (framework: FrameworkId, agent: AgentId): string => `${framework}\n${agent}`;

const same = (left: Unavailability, right: Unavailability): boolean =>
  left.startMs === right.startMs && left.durationMs === right.durationMs;
