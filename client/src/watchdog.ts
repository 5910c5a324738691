import type { ClientClock } from './clientClock.ts';
import { SchedulerError } from './schedulerError.ts';

/**
 * Missed heartbeats after which the connection counts as dead. Source: Mesos
 * `docs/scheduler-http-api.md`.
 */
const MISSED_HEARTBEATS = 5;
/**
 * Heartbeat interval used until SUBSCRIBED specifies one.
 * Source: Mesos `src/master/constants.hpp`, 15 s.
 */
const DEFAULT_HEARTBEAT_MS = 15_000;

/** Closes a connection after five missed heartbeats. */
export class Watchdog {
  heartbeatSeconds: number | undefined;
  readonly #clock: ClientClock;
  readonly #broken: AbortController;
  #cancel: (() => void) | undefined;

  constructor(clock: ClientClock, broken: AbortController) {
    this.#clock = clock;
    this.#broken = broken;
    this.watch();
  }

  watch(): void {
    this.rest();
    const heartbeatMs =
      this.heartbeatSeconds === undefined ? DEFAULT_HEARTBEAT_MS : this.heartbeatSeconds * 1000;
    const silenceMs = heartbeatMs * MISSED_HEARTBEATS;
    this.#cancel = this.#clock.setTimer(silenceMs, () =>
      this.#broken.abort(
        new SchedulerError('unreachable', `no data received on the stream for ${silenceMs} ms`),
      ),
    );
  }

  rest(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }
}
