import type { Clock } from '../../../common/ports/clock.ts';
import { sleep } from '../../../common/ports/clock.ts';
import type { WatchEnd } from '../../../common/ports/kubeApi.ts';
import type { FakeApiServer } from '../fakeApiServer.ts';
import { kubeError } from './errors.ts';
import {
  type Exchange,
  FakeKubeClient,
  type Transport,
  type WatchExchange,
} from './fakeKubeClient.ts';

/**
 * Authorizes a call such as `delete pods web-0`. Returns the denial message, or undefined to allow
 * it.
 */
export type Authorizer = (what: string) => string | undefined;

/**
 * A perfect network for unit and contract tests. It has no faults, and answers every call within
 * the same turn of the event loop.
 */
export class DirectTransport implements Transport {
  readonly #clock: Clock;
  readonly #refusal: Authorizer;

  constructor(clock: Clock, refusal: Authorizer) {
    this.#clock = clock;
    this.#refusal = refusal;
  }

  replicaLag(): number {
    return 0;
  }

  async exchange<T>({ what, signal, perform }: Exchange<T>): Promise<T> {
    await Promise.resolve();
    if (signal?.aborted === true) {
      throw kubeError('unavailable', `${what}: aborted before it was sent`);
    }
    const refusal = this.#refusal(what);
    if (refusal !== undefined) throw kubeError('forbidden', refusal);
    return perform();
  }

  watch(exchange: WatchExchange): Promise<WatchEnd> {
    return new Promise((resolve, reject) => {
      const ends: (() => void)[] = [];
      const end = (settle: () => void): void => {
        for (const stop of ends.splice(0)) stop();
        settle();
      };
      const { signal, what, timeoutMs, onEvent } = exchange;
      const onAbort = (): void => end(() => reject(kubeError('unavailable', `${what}: aborted`)));
      if (signal.aborted) {
        onAbort();
        return;
      }
      let isOpen = true;
      ends.push(() => {
        isOpen = false;
      });
      try {
        ends.push(exchange.open((event) => queueMicrotask(() => isOpen && onEvent(event))));
      } catch (error) {
        end(() => reject(error));
        return;
      }
      ends.push(
        this.#clock.setTimer(timeoutMs, () => {
          onEvent(exchange.bookmark());
          end(() => resolve({ kind: 'closed' }));
        }),
      );
      signal.addEventListener('abort', onAbort, { once: true });
      ends.push(() => signal.removeEventListener('abort', onAbort));
    });
  }
}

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

/** A client without latency or faults. */
export function directClient(
  api: FakeApiServer,
  by = 'test',
  refusal: Authorizer = () => undefined,
): FakeKubeClient {
  return new FakeKubeClient(api, by, new DirectTransport(api.clock, refusal));
}
