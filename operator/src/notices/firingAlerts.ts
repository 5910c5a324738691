import { parseTime } from '../../../common/model/timestamps.ts';
import { MAX_WAITING } from './receiverQueue.ts';
import type { Notice } from './types.ts';

const REPEAT_MS = 60_000;

/** All alerts are due at the full minute, so that they share requests. */
const nextRepeatMs = (nowMs: number): number => nowMs - (nowMs % REPEAT_MS) + REPEAT_MS;

/** The alerts to repeat for one receiver. Alertmanager forgets its alerts when it restarts. */
export class FiringAlerts {
  /** By id, in the order in which they are due. */
  readonly #alerts = new Map<string, { readonly notice: Notice; readonly dueMs: number }>();

  /** When the next repeat is due, or infinity. */
  get dueMs(): number {
    return this.#alerts.values().next().value?.dueMs ?? Infinity;
  }

  /** Returns false if the alert is already known, or there are too many. */
  add(notice: Notice, nowMs: number): boolean {
    if (this.#alerts.has(notice.id) || this.#alerts.size >= MAX_WAITING) return false;
    this.#alerts.set(notice.id, { notice, dueMs: nextRepeatMs(nowMs) });
    return true;
  }

  /** Returns the first alerts that are due, and forgets those that have ended. */
  due(count: number, nowMs: number): readonly Notice[] {
    const due: Notice[] = [];
    for (const [id, { notice, dueMs }] of this.#alerts) {
      if (dueMs > nowMs || due.length === count) break;
      if (parseTime(notice.endsAt ?? '') > nowMs) due.push(notice);
      else this.#alerts.delete(id);
    }
    return due;
  }

  markRepeated(notices: readonly Notice[], nowMs: number): void {
    for (const notice of notices) if (this.#alerts.delete(notice.id)) this.add(notice, nowMs);
  }
}
