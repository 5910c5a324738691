import { type BackOff, backOffMs } from '../../../common/model/backOff.ts';
import { type Clock, sleep } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { RelayCommand, RelayHello } from '../../../common/schema/http/executorRelay.ts';
import type { ExecutorCall } from '../../../common/schema/mesos/executorCall.ts';
import type { OperatorLink } from '../ports/operatorLink.ts';
import { UpdateQueue } from './updateQueue.ts';

/** The open stream of one executor. Methods never throw and never wait. */
export interface ExecutorStream {
  send(event: RelayEvent): void;
  end(): void;
}

export type RelayEvent = NonNullable<RelayCommand['event']>;

/** The caller's identity, taken from its connection. */
export interface Caller {
  readonly peer: string;
  readonly token: string | undefined;
}

/** A call: its original body and the parsed message. */
export interface MadeCall extends Caller {
  readonly call: ExecutorCall;
  readonly wire: { readonly [field: string]: unknown };
}

export type CallAnswer =
  /** The reply to SUBSCRIBE: open the stream, then pass it to `attach`. */
  | { readonly kind: 'stream'; readonly attach: (stream: ExecutorStream) => () => void }
  | { readonly kind: 'reply'; readonly status: number; readonly message: string };

export interface ExecutorRelayOptions {
  readonly node: string;
  /** `host:port` at which executors reach this agent; read when a stream is opened. */
  readonly endpoint: () => string;
  readonly link: OperatorLink;
  readonly clock: Clock;
  readonly log: Logger;
}

/** A connected executor. */
interface Session extends Caller {
  readonly pod: string;
  readonly stream: ExecutorStream;
  /**
   * IDs of tasks sent on this stream, kept until the operator knows that the executor received
   * them.
   */
  readonly launched: Set<string>;
}

const RETRY: BackOff = { firstMs: 500, longestMs: 2_000 };
/** A stream that lasted this long resets the reconnect back-off. */
const STABLE_MS = 30_000;
/**
 * How long a stopping agent waits for updates to be delivered. It is below the 30 s grace period of
 * the agent's Pod.
 */
const LAST_DELIVERY_MS = 20_000;
const LAST_DELIVERY_POLL_MS = 50;
/** Maximum number of executors on one node. */
const MAX_SESSIONS = 500;
/** Maximum number of events buffered for executors whose stream is still being opened. */
const MAX_EARLY = 1_000;

const UNREACHABLE = 'The operator cannot be reached at the moment; try again';

/**
 * Relays messages between the executors on this node and the operator. The operator makes all
 * decisions and owns the state, so any message that is lost here is resent.
 */
export class ExecutorRelay {
  readonly #options: ExecutorRelayOptions;
  readonly #sessions = new Map<string, Session>();
  readonly #queues = new Map<string, UpdateQueue>();
  #early: RelayCommand[] = [];
  #subscribing = 0;

  constructor(options: ExecutorRelayOptions) {
    this.#options = options;
  }

  /**
   * Keeps the agent's stream to the operator open. After the signal aborts, the stream stays open
   * until the queued updates are delivered.
   */
  async run(signal: AbortSignal): Promise<void> {
    const over = new AbortController();
    const finish = async (): Promise<void> => {
      await this.#deliverWaiting();
      over.abort(signal.reason);
    };
    if (signal.aborted) over.abort(signal.reason);
    else signal.addEventListener('abort', () => void finish(), { once: true });
    await this.#keepStream(over.signal);
    for (const { stream } of this.#sessions.values()) stream.end();
    for (const queue of this.#queues.values()) queue.stop();
  }

  /**
   * Waits for queued updates to be delivered. An executor that has exited cannot resend them to the
   * next agent process.
   */
  async #deliverWaiting(): Promise<void> {
    const { clock } = this.#options;
    const untilMs = clock.monotonicMs() + LAST_DELIVERY_MS;
    while (this.#queues.size > 0 && clock.monotonicMs() < untilMs)
      await sleep(clock, LAST_DELIVERY_POLL_MS);
  }

  async #keepStream(signal: AbortSignal): Promise<void> {
    const { clock, link, log } = this.#options;
    let failures = 0;
    while (!signal.aborted) {
      const startedMs = clock.monotonicMs();
      const reason = await link.follow(this.#hello(), (command) => this.#take(command), signal);
      if (signal.aborted) break;
      if (clock.monotonicMs() - startedMs > STABLE_MS) failures = 0;
      failures += 1;
      const delayMs = backOffMs(RETRY, failures);
      log.warn('executor stream to the operator is down; reconnecting', { reason, delayMs });
      await sleep(clock, delayMs, signal).catch(() => undefined);
    }
  }

  /** Source of status codes and messages: Mesos `src/slave/http.cpp`, `Http::executor`. */
  async handle(made: MadeCall): Promise<CallAnswer> {
    // This must come before the ID check. In a heartbeat the Mesos library sends "unused" for both
    // IDs, and it aborts if the call is rejected.
    if (made.call.kind === 'HEARTBEAT') return reply(202, '');
    const key = keyOf(made.call);
    if (made.call.kind === 'SUBSCRIBE') return await this.#subscribe(key, made);
    const session = this.#sessions.get(key);
    // The operator checks whether the executor is known and subscribed, and whether the executor
    // may still report that its tasks have ended.
    if (session === undefined) return await this.#pass(made);
    if (session.peer !== made.peer || session.token !== made.token)
      return reply(401, 'A different caller is subscribed as this executor');
    switch (made.call.kind) {
      case 'UPDATE':
        return this.#queueOf(key, session.pod).push(this.#relayed(made))
          ? reply(202, '')
          : reply(503, 'Too many updates are queued for the operator; try again');
      case 'MESSAGE':
      case 'UNKNOWN':
        return await this.#pass(made);
    }
  }

  async #pass(made: MadeCall): Promise<CallAnswer> {
    const answer = await this.#options.link.call(this.#relayed(made));
    return answer === undefined
      ? reply(503, UNREACHABLE)
      : reply(answer.status, answer.message ?? '');
  }

  async #subscribe(key: string, made: MadeCall): Promise<CallAnswer> {
    if (!this.#sessions.has(key) && this.#sessions.size >= MAX_SESSIONS)
      return reply(503, `This agent serves at most ${MAX_SESSIONS} executors`);
    this.#subscribing += 1;
    const answer = await this.#options.link.call(this.#relayed(made));
    const { pod, status, message = '', events = [] } = answer ?? {};
    if (status !== 200 || pod === undefined) {
      this.#endSubscribe();
      return answer === undefined ? reply(503, UNREACHABLE) : reply(answer.status, message);
    }
    return {
      kind: 'stream',
      attach: (stream) => {
        this.#sessions.get(key)?.stream.end();
        const { peer, token } = made;
        const session = { pod, peer, token, stream, launched: new Set<string>() };
        this.#sessions.set(key, session);
        for (const event of events) deliver(session, event);
        for (const command of this.#early) if (command.pod === pod) this.#take(command);
        this.#endSubscribe();
        this.#options.log.info('executor subscribed', { executor: made.call.executor, pod });
        return () => {
          if (this.#sessions.get(key) === session) this.#sessions.delete(key);
        };
      },
    };
  }

  /**
   * Finishes one SUBSCRIBE call. If no other SUBSCRIBE call is in progress, drops the buffered
   * events, because they have no receiver.
   */
  #endSubscribe(): void {
    this.#subscribing -= 1;
    if (this.#subscribing === 0) this.#early = [];
  }

  #queueOf(key: string, pod: string): UpdateQueue {
    const known = this.#queues.get(key);
    if (known?.pod === pod) return known;
    known?.stop();
    const { clock, link, log } = this.#options;
    const queue = new UpdateQueue({
      pod,
      clock,
      log,
      link,
      onEvents: (events) => {
        const session = this.#sessions.get(key);
        if (session?.pod === pod) for (const event of events) deliver(session, event);
      },
      isConnected: () => this.#sessions.get(key)?.pod === pod,
      onEmpty: () => {
        if (this.#queues.get(key) === queue) this.#queues.delete(key);
      },
    });
    this.#queues.set(key, queue);
    return queue;
  }

  #relayed({ peer, token, wire }: MadeCall): Parameters<OperatorLink['call']>[0] {
    return {
      node: this.#options.node,
      peer,
      ...(token === undefined ? {} : { token }),
      call: wire,
    };
  }

  #hello(): RelayHello {
    const executors = new Map<string, { pod: string; launched: string[] }>();
    // Updates of an executor that has disconnected must still be delivered.
    for (const { pod } of this.#queues.values()) executors.set(pod, { pod, launched: [] });
    for (const { pod, launched } of this.#sessions.values())
      executors.set(pod, { pod, launched: [...launched] });
    const { node, endpoint } = this.#options;
    return { node, endpoint: endpoint(), executors: [...executors.values()] };
  }

  #take(command: RelayCommand): void {
    const { pod, event, end } = command;
    if (pod === undefined) return;
    const session = [...this.#sessions.values()].find((candidate) => candidate.pod === pod);
    if (session === undefined) {
      if (this.#subscribing > 0 && this.#early.length < MAX_EARLY) this.#early.push(command);
      return;
    }
    if (event !== undefined) deliver(session, event);
    if (end === true) session.stream.end();
  }
}

/**
 * Sends an event to the executor, skipping duplicate launches. Duplicates occur because the
 * operator resends a task when it is unsure that the task arrived.
 */
function deliver({ stream, launched }: Session, event: RelayEvent): void {
  const task = taskOf(event);
  if (event.type === 'LAUNCH' && task !== undefined) {
    if (launched.has(task)) return;
    launched.add(task);
  }
  if (event.type === 'ACKNOWLEDGED' && task !== undefined) launched.delete(task);
  stream.send(event);
}

/** The task id of an event. */
function taskOf(event: RelayEvent): string | undefined {
  const { launch, acknowledged } = event as {
    readonly launch?: { readonly task?: { readonly task_id?: { readonly value?: string } } };
    readonly acknowledged?: { readonly task_id?: { readonly value?: string } };
  };
  return (launch?.task ?? acknowledged)?.task_id?.value;
}

const keyOf = ({ framework, executor }: ExecutorCall): string => `${framework}\u0000${executor}`;

const reply = (status: number, message: string): CallAnswer => ({ kind: 'reply', status, message });
