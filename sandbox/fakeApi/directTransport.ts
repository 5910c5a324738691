import type { Clock } from '../../common/ports/clock.ts';
import type { WatchEnd } from '../../common/ports/kubeApi.ts';
import { kubeError } from './errors.ts';
import {
  type Exchange,
  FakeKubeClient,
  type Transport,
  type WatchExchange,
} from './fakeKubeClient.ts';
import type { MemoryApiServer } from './memoryApiServer.ts';

/**
 * Authorizes a call such as `delete pods web-0`. Returns the denial message, or undefined to allow
 * it.
 */
export type Authorizer = (what: string) => string | undefined;

/**
 * A perfect network. It has no faults, and answers every call within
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

/** A client without latency or faults. */
export function directClient(
  api: MemoryApiServer,
  by = 'test',
  refusal: Authorizer = () => undefined,
): FakeKubeClient {
  return new FakeKubeClient(api, by, new DirectTransport(api.clock, refusal));
}
