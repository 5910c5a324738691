import { backOffMs } from '../../../common/model/backOff.ts';
import type { FrameworkId } from '../../../common/model/ids.ts';

/** A framework's history of answering offers; times are monotonic milliseconds. */
interface Record {
  /** Number of consecutive offer timeouts with no answer to any offer in between. */
  readonly silences: number;
  readonly answeredAtMs: number;
  /**
   * When the last timeout was counted. That timeout covers all offers that were outstanding at the
   * time.
   */
  readonly countedAtMs: number;
  readonly untilMs: number;
  /**
   * True if a late answer has already ended a back-off, and the framework has not answered in time
   * since.
   */
  readonly wasLate: boolean;
}

export interface BackOff {
  readonly framework: FrameworkId;
  readonly silences: number;
  readonly forMs: number;
}

/** Maximum back-off, regardless of the offer timeout. */
export const MAX_BACK_OFF_MS = 15 * 60_000;
/**
 * The first of several consecutive timeouts causes no back-off, because the framework may only have
 * paused.
 */
const TOLERATED_TIMEOUTS = 1;

const FRESH: Record = {
  silences: 0,
  answeredAtMs: Number.NEGATIVE_INFINITY,
  countedAtMs: Number.NEGATIVE_INFINITY,
  untilMs: Number.NEGATIVE_INFINITY,
  wasLate: false,
};

/**
 * Knows which frameworks repeatedly let offers time out; `WithheldOffers` acts on it. Each further
 * timeout doubles the back-off. Any answer (including a decline) or a REVIVE call ends the back-off. An
 * answer is late if its offer has already timed out; late answers end a back-off only once.
 */
export class OfferBackOffs {
  readonly #records = new Map<FrameworkId, Record>();
  readonly #timeoutMs: number;

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  answered(framework: FrameworkId, nowMs: number): void {
    this.#records.set(framework, { ...FRESH, answeredAtMs: nowMs });
  }

  /** Records that the framework answered offers that had already ended. */
  answeredLate(framework: FrameworkId): void {
    const record = this.#records.get(framework);
    if (record === undefined || record.wasLate) return;
    this.#records.set(framework, { ...record, untilMs: FRESH.untilMs, wasLate: true });
  }

  /** The framework called REVIVE. */
  revived(framework: FrameworkId): void {
    const record = this.#records.get(framework);
    if (record !== undefined) this.#records.set(framework, { ...record, untilMs: FRESH.untilMs });
  }

  /** Records that offers to a framework timed out; `issuedAtMs` is when the oldest was issued. */
  timedOut(framework: FrameworkId, issuedAtMs: number, nowMs: number): BackOff | undefined {
    const record = this.#records.get(framework) ?? FRESH;
    if (record.answeredAtMs >= issuedAtMs || record.countedAtMs > issuedAtMs) return undefined;
    // An offer that nobody else wanted does not prolong the back-off.
    if (nowMs < record.untilMs) return undefined;
    const silences = record.silences + 1;
    const excess = silences - TOLERATED_TIMEOUTS;
    const forMs = backOffMs({ firstMs: this.#timeoutMs, longestMs: MAX_BACK_OFF_MS }, excess);
    this.#records.set(framework, {
      ...record,
      silences,
      countedAtMs: nowMs,
      untilMs: nowMs + forMs,
    });
    return forMs === 0 ? undefined : { framework, silences, forMs };
  }

  /** Time left until a framework's back-off ends; negative if it has no back-off. */
  leftMs(framework: FrameworkId, nowMs: number): number {
    return (this.#records.get(framework) ?? FRESH).untilMs - nowMs;
  }

  /** The frameworks that are in a back-off. */
  all(nowMs: number): ReadonlySet<FrameworkId> {
    return new Set([...this.#records.keys()].filter((id) => this.leftMs(id, nowMs) > 0));
  }

  /** When the next back-off ends; infinite if there is none. */
  firstEndMs(nowMs: number): number {
    const ends = Array.from(this.#records.values(), ({ untilMs }) => untilMs);
    return Math.min(...ends.filter((untilMs) => untilMs > nowMs));
  }

  forget(framework: FrameworkId): void {
    this.#records.delete(framework);
  }
}
