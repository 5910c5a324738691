import type { Clock } from '../../../../common/ports/clock.ts';
import { type HoldTarget, holdKey } from '../../capacity/hold.ts';
import { ANSWER_WAIT_MS } from '../../offers/types.ts';
import type { HoldBook, HoldRequest, HoldSource } from './holdBook.ts';

/** How long the room stays held once it is free. */
const HOLD_MS = 10_000;

/**
 * The holds on room that becomes free without an eviction. Such room comes from terminating tasks
 * or from rescinded offers. These holds exist only in memory, so a new leader creates its own.
 */
export class ComingRoomHolds implements HoldSource {
  readonly #clock: Clock;
  readonly #entries = new Map<string, { readonly request: HoldRequest; untilMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The hold does not expire until `noteFree` is called for its instance. */
  add(request: HoldRequest): void {
    this.#entries.set(holdKey(request), { request, untilMs: Number.POSITIVE_INFINITY });
  }

  /** Starts the hold's time limit. A framework gets the time to answer an offer as well. */
  noteFree(target: HoldTarget): void {
    const entry = this.#entries.get(holdKey(target));
    const forMs = HOLD_MS + (target.framework === undefined ? 0 : ANSWER_WAIT_MS);
    if (entry) entry.untilMs = Math.min(entry.untilMs, this.#clock.monotonicMs() + forMs);
  }

  release(target: HoldTarget): void {
    this.#entries.delete(holdKey(target));
  }

  /** Deletes the expired holds, and returns the others. */
  requests(): readonly HoldRequest[] {
    const nowMs = this.#clock.monotonicMs();
    for (const [key, { untilMs }] of this.#entries) if (untilMs <= nowMs) this.#entries.delete(key);
    return Array.from(this.#entries.values(), ({ request }) => request);
  }

  addTo(book: HoldBook): void {
    // No event reports an expiry, so the book's cache must `poll` the list for changes.
    for (const request of book.table.poll(() => this.requests())) book.add(request);
  }
}
