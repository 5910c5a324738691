import { type Clock, sleep } from '../../../common/ports/clock.ts';
import { type Authorizer, DirectTransport } from '../../../sandbox/fakeApi/directTransport.ts';
import { kubeError } from './errors.ts';
import type { Exchange, Transport } from './fakeKubeClient.ts';

export * from '../../../sandbox/fakeApi/directTransport.ts';

/**
 * A perfect network to a server that answers one call after the other, each in `callMs`. A call that
 * takes forever delays no other.
 */
export class SlowTransport extends DirectTransport {
  readonly #clock: Clock;
  readonly #callMs: (what: string) => number;
  #busyUntilMs = 0;

  constructor(clock: Clock, refusal: Authorizer, callMs: (what: string) => number) {
    super(clock, refusal);
    this.#clock = clock;
    this.#callMs = callMs;
  }

  override exchange<T>(exchange: Exchange<T>): Promise<T> {
    const callMs = this.#callMs(exchange.what);
    if (callMs === 0) return super.exchange(exchange);
    if (callMs === Infinity) return new Promise(() => undefined);
    const nowMs = this.#clock.monotonicMs();
    this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs) + callMs;
    return sleep(this.#clock, this.#busyUntilMs - nowMs).then(() => super.exchange(exchange));
  }
}

/**
 * The ways in which a write fails. The client knows that a `refused` write had no effect. It cannot
 * tell a `lost` write from an `unanswered` one, which the server has applied. A `hung` write never ends.
 */
export type WriteFault = 'refused' | 'lost' | 'unanswered' | 'hung';

/** A network without latency on which chosen writes fail. */
export class FailingTransport extends DirectTransport {
  readonly #faultOf: (what: string) => WriteFault | undefined;

  constructor(
    clock: Clock,
    refusal: Authorizer,
    faultOf: (what: string) => WriteFault | undefined,
  ) {
    super(clock, refusal);
    this.#faultOf = faultOf;
  }

  override exchange<T>(exchange: Exchange<T>): Promise<T> {
    return sendFailing(exchange, this.#faultOf, (sent) => super.exchange(sent));
  }
}

/** Sends a call, which fails if it is a write for which `faultOf` returns a fault. */
export function sendFailing<T>(
  exchange: Exchange<T>,
  faultOf: (what: string) => WriteFault | undefined,
  send: Transport['exchange'],
): Promise<T> {
  const fault = exchange.kind === 'write' ? faultOf(exchange.what) : undefined;
  if (fault === undefined) return send(exchange);
  if (fault === 'hung') return new Promise(() => undefined);
  const perform = (): never => {
    if (fault === 'unanswered') exchange.perform();
    const code = fault === 'refused' ? 'unavailable' : 'unknownOutcome';
    throw kubeError(code, `${exchange.what}: ${fault}`);
  };
  return send({ ...exchange, perform });
}
