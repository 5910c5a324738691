import { getEventListeners } from 'node:events';
import { KubeApiError, type WatchEnd } from '../../common/ports/kubeApi.ts';
import type { Rng } from '../../common/ports/rng.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import type { NetworkConditions } from '../support/fakeApi/conditions.ts';
import {
  FailingTransport,
  sendFailing,
  type WriteFault,
} from '../support/fakeApi/directTransport.ts';
import type { Exchange, Transport, WatchExchange } from '../support/fakeApi/fakeKubeClient.ts';
import { SimulatedNetwork, SLOWEST_REQUEST_MS } from '../support/fakeApi/network.ts';
import type { FakeApiServer } from '../support/fakeApiServer.ts';
import type { FakeClock, ProcessClock } from '../support/fakeClock.ts';

export interface ReplicaOptions {
  readonly api: FakeApiServer;
  readonly world: FakeClock;
  readonly rng: Rng;
  readonly hasSkew: boolean | undefined;
  /** Without conditions, calls and events take no time. */
  readonly conditions: (() => NetworkConditions) | undefined;
  readonly faultOf: (write: string) => WriteFault | undefined;
  readonly onFailedWrite: (write: string) => void;
}

/** One process of the operator with its clock and its connection. It measures how far it lags behind. */
export class Replica implements Transport {
  readonly clock: ProcessClock;
  readonly network: SimulatedNetwork | undefined;
  readonly operator: Operator;
  /** Called once, when the next write of a Pod has been sent and has not arrived. */
  inMidWrite: (() => void) | undefined;
  readonly #options: ReplicaOptions;
  readonly #link: Transport;
  /** For each watched kind, the times of the writes that may not have been delivered. */
  readonly #unseen = new Map<string, number[]>();
  /** When each call was sent whose outcome the process does not know. */
  readonly #sentMs = new Map<Exchange<unknown>, number>();
  readonly #watchSignals: AbortSignal[] = [];
  readonly #faultOn = (write: string): WriteFault | undefined => {
    const fault = this.isDead ? undefined : this.#options.faultOf(write);
    if (fault) this.#options.onFailedWrite(write);
    return fault;
  };

  constructor(options: ReplicaOptions, launch: (replica: Replica) => Operator) {
    const { api, world, rng, hasSkew, conditions } = options;
    this.#options = options;
    const skew = { rate: 0.96 + rng.next() * 0.08, offsetMs: rng.int(4000) - 2000 };
    this.clock = world.forProcess(hasSkew ? skew : {});
    this.network =
      conditions && new SimulatedNetwork({ world, process: this.clock, rng, conditions });
    this.#link =
      this.network ??
      new FailingTransport(world, () => (this.isDead ? 'killed' : undefined), this.#faultOn);
    if (conditions)
      api.onCommit(({ ref }) => this.#unseen.get(ref.plural)?.push(world.monotonicMs()));
    this.operator = launch(this);
  }

  get isDead(): boolean {
    return this.clock.state === 'killed';
  }

  /** The calls that may still arrive, such as `create pods web-0`, in the order in which they were sent. */
  get callsInFlight(): readonly string[] {
    const sinceMs = this.#options.world.monotonicMs() - SLOWEST_REQUEST_MS;
    return [...this.#sentMs].flatMap(([{ what }, atMs]) => (atMs >= sinceMs ? what : []));
  }

  /**
   * Returns the age of the oldest write that the process may have missed, plus that of its oldest call.
   * Input: the time within which a working watch delivers an event.
   */
  measureLagMs(delayMs: number): number {
    const nowMs = this.#options.world.monotonicMs();
    if (this.isDead) this.#unseen.clear();
    for (const [plural, times] of this.#unseen)
      if (
        times.length > 0 &&
        this.clock.state === 'running' &&
        this.network?.hasDelivered(plural, delayMs)
      )
        this.#unseen.set(
          plural,
          times.filter((atMs) => atMs > nowMs - delayMs),
        );
    const ageOf = (times: number[]): number => nowMs - Math.min(nowMs, ...times);
    const calls = [...this.#sentMs.values()].filter((atMs) => atMs >= nowMs - SLOWEST_REQUEST_MS);
    return ageOf([...this.#unseen.values()].flat()) + ageOf(calls);
  }

  replicaLag(): number {
    return this.#link.replicaLag();
  }

  watch(exchange: WatchExchange): Promise<WatchEnd> {
    const plural = exchange.what.replace('watch ', '');
    this.#unseen.set(plural, this.#unseen.get(plural) ?? []);
    const { signal } = exchange;
    this.#watchSignals.push(signal);
    // An owner's kind is watched only while it is needed. Later writes of that kind are no lag.
    signal.addEventListener('abort', () => {
      if (String(signal.reason).includes('reflector was stopped')) this.#unseen.delete(plural);
    });
    return this.#link.watch(exchange);
  }

  /** Ends the process with its run. Node keeps a combined signal that has a listener, and so the whole run. */
  close(): void {
    this.clock.kill();
    for (const signal of this.#watchSignals)
      for (const listener of getEventListeners(signal, 'abort'))
        signal.removeEventListener('abort', listener as () => void);
  }

  exchange<T>(exchange: Exchange<T>): Promise<T> {
    if (!this.network) return this.#link.exchange(exchange);
    if (this.isDead) return new Promise(() => undefined);
    const { kind, what } = exchange;
    if (this.inMidWrite && kind === 'write' && what.includes(' pods ')) {
      // A request takes at least a millisecond.
      this.#options.world.setTimer(0.5, this.inMidWrite);
      this.inMidWrite = undefined;
    }
    return sendFailing(exchange, this.#faultOn, (sent) => {
      const answer = this.#link.exchange(sent);
      // A write that the story fails is counted already, and is never late.
      if (sent === (exchange as object)) void this.#follow(sent, answer);
      return answer;
    });
  }

  async #follow(call: Exchange<unknown>, answer: Promise<unknown>): Promise<void> {
    this.#sentMs.set(call, this.#options.world.monotonicMs());
    const code = await answer.then(
      () => '',
      (error: KubeApiError) => error.code,
    );
    if (code !== 'unknownOutcome') this.#sentMs.delete(call);
    const isFault = ['unknownOutcome', 'unavailable', 'tooManyRequests'].includes(code);
    if (isFault && call.kind === 'write' && !call.what.startsWith('evict'))
      this.#options.onFailedWrite(call.what);
  }
}
