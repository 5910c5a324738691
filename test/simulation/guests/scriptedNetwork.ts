import { sleep } from '../../../common/ports/clock.ts';
import type { WatchEnd } from '../../../common/ports/kubeApi.ts';
import { SlowTransport } from '../../support/fakeApi/directTransport.ts';
import { kubeError } from '../../support/fakeApi/errors.ts';
import type { Exchange, Transport, WatchExchange } from '../../support/fakeApi/fakeKubeClient.ts';
import type { ProcessClock } from '../../support/fakeClock.ts';

/** The operators' network in an example test. It has only the faults that the test asks for. */
export class ScriptedNetwork {
  /** Every write that was sent, such as `patch pods web-0`. Dry runs are included. */
  readonly writes: string[] = [];
  /** Chooses the fault of a call. */
  faultOf: (what: string) => 'requestLost' | 'replyLost' | 'forbidden' | undefined = () =>
    undefined;
  /** Decides after a call has taken effect whether its reply is lost. */
  losesReply: () => boolean = () => false;
  /** The time that each call takes. */
  delayMs = 0;
  /** An admission webhook that delays the matching calls, and no others. */
  webhook: { calls: RegExp; delayMs: number; fails: boolean } | undefined;
  #connection = new AbortController();

  /** Ends all watches, and refuses all calls until `reconnect`. */
  disconnect(): void {
    this.#connection.abort();
  }

  reconnect(): void {
    this.#connection = new AbortController();
  }

  transportFor(clock: ProcessClock): Transport {
    const direct = new SlowTransport(
      clock,
      () => undefined,
      () => this.delayMs,
    );
    return {
      replicaLag: () => 0,
      exchange: (exchange) => {
        const send = () =>
          direct.exchange({ ...exchange, perform: () => this.#perform(exchange, clock) });
        const { webhook } = this;
        if (!webhook?.calls.test(exchange.what)) return send();
        return sleep(clock, webhook.delayMs).then(() => {
          if (webhook.fails) throw kubeError('undecided', 'failed calling webhook: timeout');
          return send();
        });
      },
      watch: (exchange: WatchExchange): Promise<WatchEnd> =>
        direct.watch({
          ...exchange,
          signal: AbortSignal.any([exchange.signal, this.#connection.signal]),
        }),
    };
  }

  #perform<T>({ kind, what, perform }: Exchange<T>, clock: ProcessClock): T {
    if (clock.state === 'killed' || this.#connection.signal.aborted)
      throw kubeError('unavailable', `${what}: connection refused`);
    if (kind === 'write') this.writes.push(what);
    const fault = this.faultOf(what);
    if (fault === undefined) {
      const reply = perform();
      if (!this.losesReply()) return reply;
    }
    if (fault === 'forbidden') throw kubeError('forbidden', `${what} is forbidden`);
    if (fault === 'replyLost') perform();
    throw kubeError('unknownOutcome', `${what}: connection reset`);
  }
}
