import type { Clock } from '../../../../../common/ports/clock.ts';
import type { RelayCommand, RelayHello } from '../../../../../common/schema/http/executorRelay.ts';
import type { ExecutorEvent } from '../../../../../common/schema/mesos/executorCall.ts';

/** The open stream of one node agent. Methods never throw and never block. */
export interface AgentSink {
  send(command: RelayCommand): void;
  end(): void;
}

/** Events already sent on the executor's current stream. */
export interface ExecutorSession {
  readonly launched: Set<string>;
  readonly killed: Set<string>;
}

interface Link {
  readonly endpoint: string;
  readonly sink: AgentSink;
  /** Sessions by uid of the executor's Pod. */
  readonly sessions: Map<string, ExecutorSession>;
}

/**
 * Time to wait for a node agent to connect. Node agents reconnect every two seconds, but after a
 * restart or on a new node their Pod must start first.
 */
const CONNECT_TIMEOUT_MS = 10_000;

/**
 * Manages the streams to node agents, which relay their executors' streams. Each node has one
 * stream; a new stream replaces the old stream.
 */
export class ExecutorLinks {
  readonly #links = new Map<string, Link>();
  readonly #clock: Clock;
  readonly #arrivals = new Map<string, PromiseWithResolvers<void>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns a function that closes the link. */
  open(hello: RelayHello, sink: AgentSink): () => void {
    this.#links.get(hello.node)?.sink.end();
    const sessions = new Map(
      hello.executors.map(({ pod, launched }) => [
        pod,
        { launched: new Set(launched), killed: new Set<string>() },
      ]),
    );
    const link: Link = { endpoint: hello.endpoint, sink, sessions };
    this.#links.set(hello.node, link);
    this.#arrived(hello.node);
    return () => {
      if (this.#links.get(hello.node) === link) this.#links.delete(hello.node);
    };
  }

  /**
   * Returns a promise that resolves when the node agent connects or the wait times out. Returns
   * undefined if the node agent is already connected.
   */
  arrival(node: string): Promise<void> | undefined {
    if (this.#links.has(node)) return undefined;
    const known = this.#arrivals.get(node);
    if (known !== undefined) return known.promise;
    const arrival = Promise.withResolvers<void>();
    this.#arrivals.set(node, arrival);
    this.#clock.setTimer(CONNECT_TIMEOUT_MS, () => {
      if (this.#arrivals.get(node) === arrival) this.#arrived(node);
    });
    return arrival.promise;
  }

  /** `host:port` of the node agent; undefined while the node agent is not connected. */
  endpointOf(node: string): string | undefined {
    return this.#links.get(node)?.endpoint;
  }

  /** The executor's stream, if it is connected. */
  sessionOf(node: string, pod: string): ExecutorSession | undefined {
    return this.#links.get(node)?.sessions.get(pod);
  }

  /**
   * Starts a session for an executor that has a new stream and already has the `launched` tasks.
   */
  subscribed(node: string, pod: string, launched: Iterable<string>): ExecutorSession | undefined {
    const session = { launched: new Set(launched), killed: new Set<string>() };
    const link = this.#links.get(node);
    link?.sessions.set(pod, session);
    return link === undefined ? undefined : session;
  }

  /**
   * Sends an event to the executor, without a guarantee of delivery; false when the agent is not
   * connected.
   */
  send(node: string, pod: string, event: ExecutorEvent): boolean {
    const link = this.#links.get(node);
    if (link?.sessions.has(pod) !== true) return false;
    link.sink.send({ pod, event });
    return true;
  }

  /** Closes the stream of an executor that has ended. */
  dismiss(node: string, pod: string): void {
    const link = this.#links.get(node);
    if (link?.sessions.delete(pod) === true)
      link.sink.send({ pod, event: { type: 'SHUTDOWN' }, end: true });
  }

  stop(): void {
    for (const { sink } of this.#links.values()) sink.end();
    this.#links.clear();
    for (const node of this.#arrivals.keys()) this.#arrived(node);
  }

  #arrived(node: string): void {
    this.#arrivals.get(node)?.resolve();
    this.#arrivals.delete(node);
  }
}
