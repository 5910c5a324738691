import { parseTime } from '../../../common/model/timestamps.ts';
import type { Notification, Outcome } from './types.ts';

/**
 * Maximum number of notifications that wait for one receiver. Further notifications are dropped.
 */
export const MAX_WAITING = 5_000;
/** A failed attempt drops the notifications that are older than this. */
export const MAX_AGE_MS = 3_600_000;

/**
 * The notifications of one receiver, by id. A notification waits, then has an outcome until its
 * subject's status records that. A drop becomes an outcome only once the owner's status counts it,
 * because the subject may be deleted immediately afterwards.
 */
export class ReceiverQueue {
  readonly #waiting = new Map<string, Notification>();
  readonly #uncounted = new Map<string, Notification>();
  readonly #outcomes = new Map<string, Outcome>();

  get size(): number {
    return this.#waiting.size;
  }

  /** Returns false if the notification is already known. */
  add(notification: Notification): boolean {
    const { id } = notification;
    if (this.#waiting.has(id) || this.#uncounted.has(id) || this.#outcomes.has(id)) return false;
    (this.size < MAX_WAITING ? this.#waiting : this.#uncounted).set(id, notification);
    return true;
  }

  first(count: number): readonly Notification[] {
    return [...this.#waiting.values()].slice(0, count);
  }

  drop(notification: Notification): void {
    if (this.#outcomes.has(notification.id)) return;
    this.#waiting.delete(notification.id);
    this.#uncounted.set(notification.id, notification);
  }

  dropExpired(nowMs: number): void {
    for (const notification of this.#waiting.values())
      if (nowMs - parseTime(notification.at) >= MAX_AGE_MS) this.drop(notification);
  }

  uncounted(): readonly Notification[] {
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
