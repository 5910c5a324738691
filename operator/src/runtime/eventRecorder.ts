import { type CancelTimer, type Clock, sleep } from '../../../common/ports/clock.ts';
import type { IdSource } from '../../../common/ports/idSource.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { EVENTS } from '../../../common/schema/kubeKinds.ts';
import { errorFields, pauseAfter } from '../../../common/system/errors.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import { EventBudget } from './eventBudget.ts';
import {
  type EventInput,
  eventName,
  eventObject,
  namespaceOfEvent,
  seriesKey,
  seriesPatch,
} from './eventSeries.ts';

export interface EventRecorderOptions {
  readonly api: Pick<KubeApi, 'create' | 'patch'>;
  readonly clock: Clock;
  readonly ids: IdSource;
  readonly log: Logger;
  /** The name of the program: `mezzo.dev/operator`. */
  readonly controller: string;
  /** The identity of this process. */
  readonly instance: string;
  /** Called for each event, including dropped ones. Must not throw. */
  readonly onEvent?: (input: EventInput) => void;
}

export interface EventRecorderStats {
  readonly queued: number;
  readonly series: number;
  readonly written: number;
  readonly dropped: number;
}

/** A stored event and the number of its repetitions. */
interface Series {
  readonly key: string;
  readonly name: string;
  readonly input: EventInput;
  count: number;
  writtenCount: number;
  /** When the event first happened. Its write may wait for the API server. */
  readonly firstMs: number;
  lastMs: number;
  stored: boolean;
  queued: boolean;
  writtenMonotonicMs: number;
}

/** Each reason of an object has its own budget, so that a burst hides no other kind of event. */
const subjectKey = ({ regarding: { ref, namespace, name, uid }, reason }: EventInput): string =>
  [ref.kind, namespace, name, uid, reason].join('/');

const MAX_QUEUED = 1_000;
const MAX_SERIES = 4_096;
/**
 * A repetition within this time increases the stored event's count. A later repetition creates a
 * new event.
 * Source: client-go events v1.
 */
const SERIES_QUIET_MS = 6 * 60_000;
/**
 * The minimum interval between two writes of a series. It grows with the number of series that
 * wait, so that together they cause about one write per second.
 */
const seriesPauseMs = (waiting: number): number =>
  Math.min(Math.max(30_000, waiting * 1_000), 5 * 60_000);
const ATTEMPTS = 3;
/** Outlasts a restart of the API server: a waiting Pod's event is repeated only after half an hour. */
const OUTAGE_ATTEMPTS = 12;
const RETRY_MS = 1_000;

/**
 * Records `events.k8s.io/v1` events on a best-effort basis. It never throws or waits. It drops and
 * counts events rather than use more memory or delay the caller.
 */
export class EventRecorder {
  readonly #options: EventRecorderOptions;
  readonly #series: ExpiringCache<Series>;
  readonly #queue: Series[] = [];
  readonly #budget: EventBudget;
  readonly #timers = new Map<Series, CancelTimer>();
  readonly #stopping = new AbortController();
  #draining: Promise<void> | undefined;
  #written = 0;
  #dropped = 0;

  constructor(options: EventRecorderOptions) {
    this.#options = options;
    this.#series = new ExpiringCache(options.clock, MAX_SERIES);
    this.#budget = new EventBudget(options.clock);
  }

  record(input: EventInput): void {
    if (this.#stopping.signal.aborted) return;
    const { clock } = this.#options;
    this.#options.onEvent?.(input);
    const monotonicMs = clock.monotonicMs();
    const key = seriesKey(input);
    const series = this.#series.get(key) ?? this.#begin(key, input);
    if (series === undefined) {
      this.#dropped += 1;
      return;
    }
    series.count += 1;
    series.lastMs = clock.nowMs();
    this.#series.set(series.key, series, SERIES_QUIET_MS);
    const dueMs = series.writtenMonotonicMs + seriesPauseMs(this.#timers.size);
    this.#enqueue(series, Math.max(0, dueMs - monotonicMs));
  }

  stats(): EventRecorderStats {
    return {
      queued: this.#queue.length,
      series: this.#series.size,
      written: this.#written,
      dropped: this.#dropped,
    };
  }

  /** Drops queued events; resolves when the current write has ended. */
  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the event recorder was stopped'));
    for (const cancel of this.#timers.values()) cancel();
    this.#dropped += this.#queue.length + this.#timers.size;
    this.#timers.clear();
    this.#queue.length = 0;
    await this.#draining;
  }

  #begin(key: string, input: EventInput): Series | undefined {
    if (!this.#budget.spend(subjectKey(input))) return undefined;
    return {
      key,
      name: eventName(input.regarding.name, this.#options.ids.uuid()),
      input,
      count: 0,
      writtenCount: 0,
      firstMs: this.#options.clock.nowMs(),
      lastMs: 0,
      stored: false,
      queued: false,
      writtenMonotonicMs: Number.NEGATIVE_INFINITY,
    };
  }

  #enqueue(series: Series, delayMs: number): void {
    if (series.queued) return;
    if (this.#queue.length >= MAX_QUEUED) {
      this.#dropped += 1;
      return;
    }
    series.queued = true;
    if (delayMs > 0) {
      const cancel = this.#options.clock.setTimer(delayMs, () => {
        this.#timers.delete(series);
        this.#push(series);
      });
      this.#timers.set(series, cancel);
      return;
    }
    this.#push(series);
  }

  #push(series: Series): void {
    if (this.#stopping.signal.aborted) return;
    this.#queue.push(series);
    this.#draining ??= this.#drain();
  }

  async #drain(): Promise<void> {
    for (let series = this.#queue.shift(); series !== undefined; series = this.#queue.shift()) {
      series.queued = false;
      series.writtenMonotonicMs = this.#options.clock.monotonicMs();
      await this.#write(series);
    }
    // No `await` may come between the last look at the queue and this line. An event that was
    // recorded in between would start no write, and would stay queued until the next event.
    this.#draining = undefined;
  }

  async #write(series: Series): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        await this.#writeOnce(series);
        this.#written += 1;
        return;
      } catch (error) {
        const passing = isKubeError(
          error,
          'undecided',
          'unavailable',
          'unknownOutcome',
          'tooManyRequests',
        );
        const attempts = isKubeError(error, 'unavailable', 'unknownOutcome')
          ? OUTAGE_ATTEMPTS
          : ATTEMPTS;
        if (!passing || attempt >= attempts || this.#stopping.signal.aborted) {
          this.#dropped += 1;
          this.#options.log.debug('event dropped', {
            reason: series.input.reason,
            regarding: series.input.regarding.name,
            ...errorFields(error),
          });
          return;
        }
        const pauseMs = pauseAfter(error, RETRY_MS * attempt);
        await sleep(this.#options.clock, pauseMs, this.#stopping.signal).catch(() => undefined);
      }
    }
  }

  async #writeOnce(series: Series): Promise<void> {
    const { count } = series;
    if (!series.stored) await this.#create(series);
    if (count > 1 && count > series.writtenCount) await this.#count(series, count);
    series.writtenCount = count;
  }

  async #create(series: Series): Promise<void> {
    const { api, controller, instance } = this.#options;
    const by = { controller, instance };
    const signal = this.#stopping.signal;
    const event = eventObject(series.input, by, series.name, series.firstMs);
    try {
      await api.create(EVENTS, event, { signal });
    } catch (error) {
      // The name is unique, so the event exists because the reply to an earlier attempt was lost.
      if (!isKubeError(error, 'alreadyExists')) throw error;
    }
    series.stored = true;
  }

  async #count(series: Series, count: number): Promise<void> {
    const key = { name: series.name, namespace: namespaceOfEvent(series.input) };
    try {
      await this.#options.api.patch(EVENTS, key, 'merge', seriesPatch(count, series.lastMs), {
        signal: this.#stopping.signal,
      });
    } catch (error) {
      if (!isKubeError(error, 'notFound')) throw error;
      // The API server keeps events for about an hour. This event has expired, so the series starts
      // again.
      series.stored = false;
      this.#series.delete(series.key);
    }
  }
}
