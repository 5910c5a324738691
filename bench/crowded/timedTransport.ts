import { repeat } from '../../common/ports/clock.ts';
import type { KubeObject, WatchEnd, WatchEvent } from '../../common/ports/kubeApi.ts';
import { kubeError } from '../../sandbox/fakeApi/errors.ts';
import type { Exchange, Transport, WatchExchange } from '../../sandbox/fakeApi/fakeKubeClient.ts';
import type { OwnCore } from './ownCore.ts';

const ONE_WAY_MS = 2.5;
const BOOKMARK_MS = 55_000;

/** The network of one operator process. The operator pays for parsing each reply and event. */
export class TimedTransport implements Transport {
  readonly #core: OwnCore;
  readonly #onCall: (verbAndKind: string) => void;
  readonly #cut = new AbortController();

  constructor(core: OwnCore, onCall: (verbAndKind: string) => void) {
    this.#core = core;
    this.#onCall = onCall;
  }

  replicaLag(): number {
    return 0;
  }

  /** The process has ended: nothing more arrives at either side. */
  cut(): void {
    this.#cut.abort();
  }

  exchange<T>({ what, perform }: Exchange<T>): Promise<T> {
    return new Promise((resolve, reject) =>
      this.#send(() => {
        this.#onCall(what.split(' ', 2).join(' '));
        try {
          this.#replyWith(perform(), resolve);
        } catch (error) {
          this.#reply(() => reject(error));
        }
      }),
    );
  }

  watch({ what, open, onEvent, bookmark, signal: given }: WatchExchange): Promise<WatchEnd> {
    const signal = AbortSignal.any([given, this.#cut.signal]);
    const deliver = (event: WatchEvent<KubeObject>): void =>
      this.#replyWith(event, (parsed) => signal.aborted || onEvent(parsed));
    return new Promise((_resolve, reject) =>
      this.#send(() => {
        const stops = [
          open(deliver),
          repeat(this.#core.clusterClock, BOOKMARK_MS, () => deliver(bookmark())),
        ];
        const end = (): void => {
          for (const stop of stops) stop();
          this.#reply(() => reject(kubeError('unavailable', `${what}: aborted`)));
        };
        if (signal.aborted) end();
        else signal.addEventListener('abort', end, { once: true });
      }),
    );
  }

  #send(arrive: () => void): void {
    this.#core.clusterClock.setTimer(ONE_WAY_MS, () => this.#cut.signal.aborted || arrive());
  }

  #reply(arrive: () => void): void {
    if (!this.#cut.signal.aborted) this.#core.queueStep(ONE_WAY_MS, arrive);
  }

  #replyWith<T>(value: T, receive: (parsed: T) => void): void {
    const text = JSON.stringify({ value });
    this.#reply(() => receive((JSON.parse(text) as { value: T }).value));
  }
}
