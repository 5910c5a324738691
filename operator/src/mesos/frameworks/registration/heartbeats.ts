import { type CancelTimer, type Clock, repeat } from '../../../../../common/ports/clock.ts';
import type { EventSink } from '../types.ts';

/** Number of rounds (groups of streams that share a timer) per heartbeat interval. */
const ROUNDS = 50;

interface Round {
  readonly sinks: Set<EventSink>;
  readonly cancel: CancelTimer;
}

/**
 * Sends the heartbeats of all event streams. Streams that were opened at nearly the same time share
 * a round, so that thousands of idle subscribers need only a few dozen timers per interval.
 *
 * Guarantees: a stream waits at most `intervalMs` for its first heartbeat, and at most `intervalMs`
 * between heartbeats.
 */
export class Heartbeats {
  readonly #clock: Clock;
  readonly #intervalMs: number;
  readonly #rounds = new Map<number, Round>();

  constructor(clock: Clock, intervalMs: number) {
    this.#clock = clock;
    this.#intervalMs = intervalMs;
  }

  /** Starts sending heartbeats to the stream. Returns a function that stops them. */
  add(sink: EventSink): CancelTimer {
    const number = Math.floor((this.#clock.monotonicMs() * ROUNDS) / this.#intervalMs) % ROUNDS;
    const round = this.#rounds.get(number) ?? this.#begin(number);
    round.sinks.add(sink);
    return () => {
      if (!round.sinks.delete(sink) || round.sinks.size > 0) return;
      round.cancel();
      this.#rounds.delete(number);
    };
  }

  #begin(number: number): Round {
    const sinks = new Set<EventSink>();
    const cancel = repeat(this.#clock, this.#intervalMs, () => {
      for (const sink of sinks) sink.send({ type: 'HEARTBEAT' });
    });
    const round: Round = { sinks, cancel };
    this.#rounds.set(number, round);
    return round;
  }
}
