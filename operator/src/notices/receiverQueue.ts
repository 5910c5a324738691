import { parseTime } from '../../../common/model/timestamps.ts';
import type { Notice, Outcome } from './types.ts';

/** Maximum number of notices that wait for one receiver. Further notices are dropped. */
export const MAX_WAITING = 5_000;
/** A failed attempt drops the notices that are older than this. */
export const MAX_AGE_MS = 3_600_000;

/**
 * The notices of one receiver, by id. A notice waits, then has an outcome until its subject's status
 * records that. A drop becomes an outcome only once the owner's status counts it, because the
 * subject may be deleted immediately afterwards.
 */
export class ReceiverQueue {
  readonly #waiting = new Map<string, Notice>();
  readonly #uncounted = new Map<string, Notice>();
  readonly #outcomes = new Map<string, Outcome>();

  get size(): number {
    return this.#waiting.size;
  }

  /** Returns false if the notice is already known. */
  add(notice: Notice): boolean {
    const { id } = notice;
    if (this.#waiting.has(id) || this.#uncounted.has(id) || this.#outcomes.has(id)) return false;
    (this.size < MAX_WAITING ? this.#waiting : this.#uncounted).set(id, notice);
    return true;
  }

  first(count: number): readonly Notice[] {
    return [...this.#waiting.values()].slice(0, count);
  }

  drop(notice: Notice): void {
    if (this.#outcomes.has(notice.id)) return;
    this.#waiting.delete(notice.id);
    this.#uncounted.set(notice.id, notice);
  }

  dropExpired(nowMs: number): void {
    for (const notice of this.#waiting.values())
      if (nowMs - parseTime(notice.at) >= MAX_AGE_MS) this.drop(notice);
  }

  uncounted(): readonly Notice[] {
    return [...this.#uncounted.values()];
  }

  finish(id: string, outcome: Outcome): void {
    this.#waiting.delete(id);
    this.#uncounted.delete(id);
    this.#outcomes.set(id, outcome);
  }

  outcomeOf(id: string): Outcome | undefined {
    return this.#outcomes.get(id);
  }

  forget(id: string): void {
    this.#outcomes.delete(id);
  }
}
