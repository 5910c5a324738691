import { RecordIoError, RecordReader } from '../../common/http/recordReader.ts';
import { Backoff, type ClientClock, machineClock, pause } from './clientClock.ts';
import { type Codec, jsonCodec } from './codec.ts';
import { EventHandling, type SchedulerHandlers } from './eventHandling.ts';
import { createMemoryIdStore, type FrameworkIdStore } from './idStore.ts';
import { Reconciliation } from './reconciliation.ts';
import { errorOfEvent, SchedulerError } from './schedulerError.ts';
import { Subscription } from './subscription.ts';
import { tasksOf } from './tasks.ts';
import { type Credentials, Transport } from './transport.ts';
import { Watchdog } from './watchdog.ts';
import type {
  EventOf,
  Filters,
  FrameworkInfo,
  Id,
  InverseOffer,
  KillPolicy,
  Offer,
  OfferConstraints,
  Operation,
  Resource,
  ResourceRequest,
  TaskInfo,
  TaskRef,
  TaskStatus,
} from './wire.ts';

export interface SchedulerClientOptions {
  /** Any replica of the operator: `https://mezzo.mezzo-system:8443`. It redirects to the leader. */
  readonly url: string;
  readonly framework: FrameworkInfo;
  readonly handlers: SchedulerHandlers;
  readonly credentials?: Credentials;
  /** Stores the framework id; by default only in memory. */
  readonly idStore?: FrameworkIdStore;
  /** Tasks that the framework expects to run; reconciled after each subscription. */
  readonly knownTasks?: () => Iterable<TaskRef>;
  /** Roles that start suppressed. */
  readonly suppressedRoles?: readonly string[];
  /** True if every subscription starts with `suppressedRoles`, for a program that reconciles first. */
  readonly resubscribesSuppressed?: boolean;
  /** Restricts the agents that are offered, and on which Mezzo makes room. */
  readonly offerConstraints?: OfferConstraints;
  /** Default: `jsonCodec`. */
  readonly codec?: Codec;
  readonly clock?: ClientClock;
  /** Returns a random number in [0, 1), used for jitter. */
  readonly random?: () => number;
}

const FIRST_RETRY_MS = 250;
const MAX_RETRY_MS = 15_000;

interface Session {
  readonly streamId: string;
  readonly frameworkId: string;
  readonly broken: AbortController;
}

/**
 * A Mesos v1 scheduler client. While `run` is active it subscribes, reconnects, acknowledges
 * updates and reconciles tasks.
 */
export class SchedulerClient {
  readonly #options: SchedulerClientOptions;
  readonly #clock: ClientClock;
  readonly #random: () => number;
  readonly #codec: Codec;
  readonly #transport: Transport;
  readonly #ids: FrameworkIdStore;
  readonly #reconciliation: Reconciliation;
  readonly #subscription: Subscription;
  readonly #events: EventHandling;
  readonly #stopped = new AbortController();
  /** Aborted when `run` ends, so that no background work keeps the process alive. */
  #running = new AbortController();
  #session: Session | undefined;
  /** The latest stream of this `run`. With it, a reconnection cannot throw out a successor. */
  #formerStream: string | undefined;
  #tearingDown: Promise<void> | undefined;

  constructor(options: SchedulerClientOptions) {
    this.#options = options;
    this.#clock = options.clock ?? machineClock;
    this.#random = options.random ?? Math.random;
    this.#codec = options.codec ?? jsonCodec;
    this.#transport = new Transport({
      url: options.url,
      codec: this.#codec,
      credentials: options.credentials,
      clock: this.#clock,
    });
    this.#subscription = new Subscription(options);
    this.#ids = options.idStore ?? createMemoryIdStore();
    this.#reconciliation = new Reconciliation({
      clock: this.#clock,
      random: this.#random,
      ask: (tasks) => this.reconcile(tasks),
    });
    this.#events = new EventHandling({
      handlers: options.handlers,
      stopped: this.#stopped.signal,
      onStatus: (status) => this.#reconciliation.onStatus(status),
      call: (type, body) => this.#call(type, body),
    });
  }

  get isSubscribed(): boolean {
    return this.#session !== undefined;
  }

  /**
   * Subscribes and stays subscribed. Resolves after `stop` or `teardown`.
   * Errors: rejects with a `SchedulerError` that is not retryable. Retryable errors are retried
   * without limit.
   */
  async run(): Promise<void> {
    const backoff = new Backoff(FIRST_RETRY_MS, MAX_RETRY_MS, this.#random);
    if (!this.#stopped.signal.aborted) this.#running = new AbortController();
    this.#formerStream = undefined;
    while (!this.#stopped.signal.aborted) {
      const reason = await this.#connectOnce(backoff);
      // The master ends the stream before it answers a TEARDOWN.
      if (this.#tearingDown) await Promise.allSettled([this.#tearingDown]);
      if (this.#stopped.signal.aborted) return;
      await this.#events.onDisconnected(reason);
      if (!reason.retryable) {
        this.#running.abort();
        throw reason;
      }
      await pause(this.#clock, backoff.nextMs(), this.#stopped.signal);
    }
  }

  /** Disconnects. The tasks keep running for the framework's failover time-out. */
  stop(): void {
    this.#stopped.abort();
    this.#running.abort();
  }

  /** Ends the framework with all of its tasks, and deletes its id. */
  async teardown(): Promise<void> {
    this.#tearingDown ??= this.#teardown().finally(() => {
      this.#tearingDown = undefined;
    });
    await this.#tearingDown;
  }

  async #teardown(): Promise<void> {
    await this.#call('TEARDOWN');
    await this.#ids.clear();
    this.stop();
  }

  /**
   * Accepts offers, which must all be for the same agent and role. Unused resources are offered
   * again, by default after 5 s. If the call fails other than with `badCall`, it may still have
   * arrived: the client then reconciles its tasks, so that each gets an update.
   */
  async accept(
    offers: readonly (Offer | Id)[],
    operations: readonly Operation[],
    filters?: Filters,
  ): Promise<void> {
    const tasks = operations
      .flatMap(tasksOf)
      .map(({ task_id, agent_id }) => ({ task_id, agent_id }));
    await this.#reconciliation.launch(tasks, {
      send: () =>
        this.#call('ACCEPT', { offer_ids: idsOf(offers), operations, ...withFilters(filters) }),
      fence: () => this.decline(offers, { refuse_seconds: 1 }),
      stopped: this.#running.signal,
    });
  }

  /** ACCEPT with one LAUNCH. */
  async launch(
    offers: readonly (Offer | Id)[],
    tasks: readonly TaskInfo[],
    filters?: Filters,
  ): Promise<void> {
    await this.accept(offers, [{ type: 'LAUNCH', launch: { task_infos: tasks } }], filters);
  }

  async decline(offers: readonly (Offer | Id)[], filters?: Filters): Promise<void> {
    await this.#call('DECLINE', { offer_ids: idsOf(offers), ...withFilters(filters) });
  }

  async acceptInverseOffers(offers: readonly (InverseOffer | Id)[]): Promise<void> {
    await this.#call('ACCEPT_INVERSE_OFFERS', { inverse_offer_ids: idsOf(offers) });
  }

  async declineInverseOffers(
    offers: readonly (InverseOffer | Id)[],
    filters?: Filters,
  ): Promise<void> {
    await this.#call('DECLINE_INVERSE_OFFERS', {
      inverse_offer_ids: idsOf(offers),
      ...withFilters(filters),
    });
  }

  /** Reserves resources from an offer. They are then offered again as reserved resources. */
  async reserve(offer: Offer | Id, resources: readonly Resource[], id?: string): Promise<void> {
    await this.accept([offer], [{ ...operationId(id), type: 'RESERVE', reserve: { resources } }]);
  }

  async unreserve(offer: Offer | Id, resources: readonly Resource[], id?: string): Promise<void> {
    await this.accept(
      [offer],
      [{ ...operationId(id), type: 'UNRESERVE', unreserve: { resources } }],
    );
  }

  /** Kills a task. The result arrives as a status update. Safe to repeat. */
  async kill(
    taskId: string,
    more: { readonly agentId?: string; readonly policy?: KillPolicy } = {},
  ): Promise<void> {
    await this.#call('KILL', {
      task_id: { value: taskId },
      ...(more.agentId === undefined ? {} : { agent_id: { value: more.agentId } }),
      ...(more.policy === undefined ? {} : { kill_policy: more.policy }),
    });
  }

  /** Clears filters and requests offers. Applies to all roles if `roles` is empty. */
  async revive(roles: readonly string[] = []): Promise<void> {
    this.#subscription.revive(roles);
    await this.#call('REVIVE', { roles });
  }

  /** Stops offers until `revive`, also over reconnections. Applies to all roles if `roles` is empty. */
  async suppress(roles: readonly string[] = []): Promise<void> {
    this.#subscription.suppress(roles);
    await this.#call('SUPPRESS', { roles });
  }

  /**
   * States the demand: one entry per waiting task, at most 1,000. Each call replaces the last.
   * Repeat it after each subscription and within ten minutes, or it expires.
   */
  async request(requests: readonly ResourceRequest[]): Promise<void> {
    await this.#call('REQUEST', { requests });
  }

  /**
   * Requests the state of these tasks once. If `tasks` is empty, requests the state of all tasks.
   * The answers arrive as status updates.
   */
  async reconcile(tasks: readonly TaskRef[] = []): Promise<void> {
    await this.#call('RECONCILE', { tasks });
  }

  /**
   * Repeats the reconciliation request until every task has an answer, or `signal` aborts. Do not
   * await this inside a handler: the answers arrive as events, which are not delivered while a
   * handler runs.
   */
  async reconcileUntilAnswered(
    tasks: Iterable<TaskRef>,
    signal: AbortSignal = this.#stopped.signal,
  ): Promise<ReadonlyMap<string, TaskStatus>> {
    return await this.#reconciliation.untilAnswered(
      tasks,
      AbortSignal.any([signal, this.#stopped.signal]),
    );
  }

  /** Sends data to an executor, best effort. */
  async message(agentId: string, executorId: string, data: Uint8Array): Promise<void> {
    await this.#call('MESSAGE', {
      agent_id: { value: agentId },
      executor_id: { value: executorId },
      data: Buffer.from(data).toString('base64'),
    });
  }

  async shutdownExecutor(agentId: string, executorId: string): Promise<void> {
    await this.#call('SHUTDOWN', {
      agent_id: { value: agentId },
      executor_id: { value: executorId },
    });
  }

  /**
   * Updates the FrameworkInfo. Rejects with `badCall` if the update changes immutable fields; the
   * message names those fields. The update lasts over reconnections.
   */
  async updateFramework(
    framework: FrameworkInfo,
    suppressedRoles: readonly string[] = [],
    offerConstraints: OfferConstraints | undefined = this.#subscription.offerConstraints,
  ): Promise<void> {
    await this.#call('UPDATE_FRAMEWORK', {
      framework_info: {
        ...framework,
        id: { value: this.#current('UPDATE_FRAMEWORK').frameworkId },
      },
      suppressed_roles: suppressedRoles,
      ...(offerConstraints && { offer_constraints: offerConstraints }),
    });
    this.#subscription.update(framework, suppressedRoles, offerConstraints);
  }

  #current(type: string): Session {
    if (this.#session === undefined)
      throw new SchedulerError('notSubscribed', `${type} was not sent: there is no subscription`);
    return this.#session;
  }

  async #call(type: string, body?: object): Promise<void> {
    const session = this.#current(type);
    const call = {
      type,
      framework_id: { value: session.frameworkId },
      ...(body === undefined ? {} : { [type.toLowerCase()]: body }),
    };
    try {
      await this.#transport.call(call, session.streamId);
    } catch (error) {
      // The master does not know this stream. The stream is therefore dead, even if the socket is
      // still open.
      if (error instanceof SchedulerError && error.code === 'notSubscribed')
        session.broken.abort(error);
      throw error;
    }
  }

  /**
   * Runs one connection, from SUBSCRIBE until the connection ends. Returns the reason why it ended.
   */
  async #connectOnce(backoff: Backoff): Promise<SchedulerError> {
    const broken = new AbortController();
    const signal = AbortSignal.any([broken.signal, this.#stopped.signal]);
    try {
      const known = await this.#ids.load();
      const call = this.#subscription.call(known);
      const stream = await this.#transport.subscribe(call, signal, this.#formerStream);
      await this.#readStream(stream, { broken, signal, backoff });
      return new SchedulerError('unreachable', 'the master ended the event stream');
    } catch (error) {
      const reason: unknown = broken.signal.aborted ? broken.signal.reason : error;
      if (reason instanceof SchedulerError) return reason;
      return new SchedulerError('unreachable', `the event stream broke (${String(reason)})`, {
        cause: reason,
      });
    } finally {
      this.#session = undefined;
      broken.abort();
    }
  }

  async #readStream(
    stream: { readonly streamId: string; readonly body: AsyncIterable<Uint8Array> },
    life: {
      readonly broken: AbortController;
      readonly signal: AbortSignal;
      readonly backoff: Backoff;
    },
  ): Promise<void> {
    const reader = new RecordReader();
    const watchdog = new Watchdog(this.#clock, life.broken);
    try {
      for await (const bytes of stream.body) {
        watchdog.rest();
        for (const record of reader.push(bytes)) {
          if (life.signal.aborted) return;
          const event = this.#codec.decodeEvent(record);
          if (event.type === 'ERROR') throw errorOfEvent(event.error.message);
          if (event.type === 'SUBSCRIBED') {
            life.backoff.reset();
            watchdog.heartbeatSeconds = event.subscribed.heartbeat_interval_seconds;
            await this.#onSubscribed(event, stream.streamId, life.broken);
          } else await this.#events.handle(event);
        }
        // On Node 22, a read never returns if the response had ended before it was aborted.
        if (life.signal.aborted) return;
        // Restart the watchdog only here, so that time spent in handlers does not count as silence.
        watchdog.watch();
      }
    } catch (error) {
      throw error instanceof RecordIoError ? new SchedulerError('protocol', error.message) : error;
    } finally {
      watchdog.rest();
    }
  }

  async #onSubscribed(
    event: EventOf<'SUBSCRIBED'>,
    streamId: string,
    broken: AbortController,
  ): Promise<void> {
    const frameworkId = event.subscribed.framework_id.value;
    this.#formerStream = streamId;
    await this.#ids.save(frameworkId);
    this.#session = { streamId, frameworkId, broken };
    for (const [type, roles] of this.#subscription.missedCalls()) await this.#call(type, { roles });
    await this.#events.onSubscribed(frameworkId);
    const tasks = [...(this.#options.knownTasks?.() ?? [])];
    if (tasks.length === 0) return;
    // Reconciliation is not awaited, because its answers arrive on the stream. It stops when this
    // connection ends.
    void this.#events.guarded(() => this.reconcileUntilAnswered(tasks, broken.signal));
  }
}

function idsOf(of: readonly (Id | { readonly id: Id })[]): readonly Id[] {
  return of.map((item) => ('id' in item ? item.id : item));
}

const withFilters = (filters: Filters | undefined): { readonly filters?: Filters } =>
  filters === undefined ? {} : { filters };

const operationId = (id: string | undefined): { readonly id?: Id } =>
  id === undefined ? {} : { id: { value: id } };
