import type { FrameworkId } from '../../../common/model/ids.ts';
import {
  answerInverseOffers,
  emptyInverseOfferBook,
  forgetInverseOffersOf,
  type InverseAnswerRow,
  type InverseOfferBook,
  type InverseRefresh,
  type InverseRequest,
  inverseAnswers,
  nextInverseChangeMs,
  refreshInverseOffers,
} from '../allocator/inverseOfferBook.ts';
import type { ConnectedFrameworks } from './connectedFrameworks.ts';
import type { SchedulingOptions } from './schedulingOptions.ts';

interface InverseOffersOptions extends Pick<SchedulingOptions, 'clock' | 'epoch'> {
  readonly connected: ConnectedFrameworks;
  readonly timeoutMs: number;
}

/** Asks frameworks to leave agents, for maintenance or reclaim, and stores their answers. */
export class InverseOffers {
  readonly #options: InverseOffersOptions;
  /** Created at first use: the epoch is not known earlier. */
  #book: InverseOfferBook | undefined;
  #evictionWarnings: readonly InverseRequest[] = [];

  constructor(options: InverseOffersOptions) {
    this.#options = options;
  }

  /**
   * Issues and rescinds inverse offers. `holders` returns the frameworks with a task or an offer on
   * these agents, and is called only when needed.
   */
  refresh(
    unavailable: InverseRefresh['unavailable'],
    holders: () => InverseRefresh['holders'],
    evictionWarnings: readonly InverseRequest[] = [],
  ): void {
    const { clock, connected, timeoutMs, epoch } = this.#options;
    const isIdle =
      this.#book === undefined || this.#book.offers.size + this.#book.answers.size === 0;
    const isAsked = ({ framework }: Pick<InverseRequest, 'framework'>): boolean =>
      connected.callbacks(framework)?.onInverseOffers !== undefined;
    this.#evictionWarnings = evictionWarnings.filter(isAsked);
    if (unavailable.size + evictionWarnings.length === 0 && isIdle) return;
    const step = refreshInverseOffers(this.#book ?? emptyInverseOfferBook(epoch()), {
      nowMs: clock.monotonicMs(),
      timeoutMs,
      unavailable,
      // A framework that does not take inverse offers gets none.
      holders: holders().filter(isAsked),
      evictionWarnings: this.#evictionWarnings,
    });
    this.#book = step.book;
    for (const offer of step.rescinded)
      connected.callbacks(offer.framework)?.onRescindInverseOffer?.(offer.id);
    for (const [framework, offers] of Map.groupBy(step.issued, (offer) => offer.framework))
      connected.callbacks(framework)?.onInverseOffers?.(offers);
  }

  answer(answer: Omit<Parameters<typeof answerInverseOffers>[1], 'nowMs'>): void {
    if (this.#book === undefined) return;
    const nowMs = this.#options.clock.monotonicMs();
    this.#book = answerInverseOffers(this.#book, { ...answer, nowMs });
  }

  forget(framework: FrameworkId): void {
    if (this.#book !== undefined) this.#book = forgetInverseOffersOf(this.#book, framework);
  }

  /** Returns the frameworks' answers about maintenance, with wall-clock times. */
  answers(): readonly InverseAnswerRow[] {
    if (this.#book === undefined) return [];
    const { clock } = this.#options;
    const offsetMs = clock.nowMs() - clock.monotonicMs();
    const isAboutWarning = ({ framework, agent }: InverseAnswerRow): boolean =>
      this.#evictionWarnings.some(
        (warning) => warning.framework === framework && warning.agent === agent,
      );
    return inverseAnswers(this.#book)
      .filter((row) => !isAboutWarning(row))
      .map((row) => ({ ...row, atMs: row.atMs + offsetMs }));
  }

  nextChangeMs(): number {
    const { clock, timeoutMs } = this.#options;
    if (this.#book === undefined) return Number.POSITIVE_INFINITY;
    return nextInverseChangeMs(this.#book, clock.monotonicMs(), timeoutMs);
  }
}
