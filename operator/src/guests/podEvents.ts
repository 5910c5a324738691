import { type BackOff, backOffMs } from '../../../common/model/backOff.ts';
import { BoundedMap } from '../../../common/model/boundedMap.ts';
import type { JobFault } from '../../../common/model/job.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { Recorder } from '../runtime/recorder.ts';
import { PENDING } from './decideDemand.ts';
import type { GuestTools } from './guestTools.ts';

const TOPICS = ['wait', 'deadline', 'gang', 'stuck', 'size', 'store', 'kueue'] as const;
const EVENTS_PER_SECOND = 50;
/** The size of the token bucket that limits the events of all Pods together. */
const MAX_TOKENS = 400;
/** The pause before a Pod gets another message with the same reason. */
const CHANGE_PAUSE: BackOff = { firstMs: 2_000, longestMs: 300_000 };
/** An unchanged event is repeated after this time, because the API server drops it after 1 h. */
const REPEAT_MS = 1_800_000;
const MAX_REMEMBERED = 100_000;

/** Keeps the latest event of each waiting Pod current, at a rate that the API server can bear. */
export class PodEvents {
  readonly #clock: Clock;
  readonly #recorder: Recorder;
  readonly #last = new BoundedMap<string, JobFault & { atMs: number; count: number }>(
    MAX_REMEMBERED,
  );
  #tokens = MAX_TOKENS;
  #filledMs = 0;
  /** The latest time at which a postponed event was told to try again. */
  #retryMs = 0;

  constructor({ clock, recorder }: Pick<GuestTools, 'clock' | 'recorder'>) {
    this.#clock = clock;
    this.#recorder = recorder;
  }

  /**
   * Records the event if it is due. Each topic has its own latest event.
   * Output: the delay in ms after which to call again, if the event still holds.
   */
  report(
    pod: KubeObject,
    { reason, message }: JobFault,
    topic: (typeof TOPICS)[number] = 'wait',
  ): number {
    const key = `${pod.metadata.uid} ${topic}`;
    const last = this.#last.get(key);
    const atMs = this.#clock.monotonicMs();
    const isRepeat = last?.reason === reason;
    if (isRepeat) {
      const pauseMs = last.message === message ? REPEAT_MS : backOffMs(CHANGE_PAUSE, last.count);
      if (atMs - last.atMs < pauseMs) return last.atMs + pauseMs - atMs;
    }
    const newTokens = ((atMs - this.#filledMs) * EVENTS_PER_SECOND) / 1000;
    this.#tokens = Math.min(MAX_TOKENS, this.#tokens + newTokens);
    this.#filledMs = atMs;
    // Half of the tokens are kept for Pods that have no reason yet.
    const minTokens = isRepeat ? MAX_TOKENS / 2 : 1;
    if (this.#tokens < minTokens) {
      // The Pods try again one after another, at the rate at which events are allowed.
      const nextSlotMs = Math.max(this.#retryMs, atMs) + 1000 / EVENTS_PER_SECOND;
      this.#retryMs = Math.min(nextSlotMs, atMs + CHANGE_PAUSE.longestMs);
      return this.#retryMs - atMs;
    }
    this.#tokens -= 1;
    this.#last.set(key, { reason, message, atMs, count: isRepeat ? last.count + 1 : 1 });
    this.#recorder.event(pod, reason === PENDING ? 'Normal' : 'Warning', reason, message);
    return REPEAT_MS;
  }

  forget({ metadata }: Pod): void {
    for (const topic of TOPICS) this.#last.delete(`${metadata.uid} ${topic}`);
  }
}
