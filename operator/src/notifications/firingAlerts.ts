import { parseTime } from '../../../common/model/timestamps.ts';
import { MAX_WAITING } from './receiverQueue.ts';
import type { Notification } from './types.ts';

const REPEAT_MS = 60_000;

/** All alerts are due at the full minute, so that they share requests. */
const nextRepeatMs = (nowMs: number): number => nowMs - (nowMs % REPEAT_MS) + REPEAT_MS;

/** The alerts to repeat for one receiver. Alertmanager forgets its alerts when it restarts. */
export class FiringAlerts {
  /** By id, in the order in which they are due. */
  readonly #alerts = new Map<
    string,
    { readonly notification: Notification; readonly dueMs: number }
  >();

  /** When the next repeat is due, or infinity. */
  get dueMs(): number {
    return this.#alerts.values().next().value?.dueMs ?? Infinity;
  }

  /** Returns false if the alert is already known, or there are too many. */
  add(notification: Notification, nowMs: number): boolean {
    if (this.#alerts.has(notification.id) || this.#alerts.size >= MAX_WAITING) return false;
    this.#alerts.set(notification.id, { notification, dueMs: nextRepeatMs(nowMs) });
    return true;
  }

  /** Returns the first alerts that are due, and forgets those that have ended. */
  due(count: number, nowMs: number): readonly Notification[] {
    const due: Notification[] = [];
    for (const [id, { notification, dueMs }] of this.#alerts) {
      if (dueMs > nowMs || due.length === count) break;
      if (parseTime(notification.endsAt ?? '') > nowMs) due.push(notification);
      else this.#alerts.delete(id);
    }
    return due;
  }

  markRepeated(notifications: readonly Notification[], nowMs: number): void {
    for (const notification of notifications)
      if (this.#alerts.delete(notification.id)) this.add(notification, nowMs);
  }
}
