import { machineClock, pause } from '../clientClock.ts';
import { reportFault, type SchedulerHandlers } from '../eventHandling.ts';
import { SchedulerClient, type SchedulerClientOptions } from '../schedulerClient.ts';
import { isBadCall, isRetryable } from '../schedulerError.ts';
import type { FrameworkInfo, Offer, TaskStatus } from '../wire.ts';
import { type Match, Matcher } from './matcher.ts';
import { Session } from './session.ts';
import { TaskBook } from './taskBook.ts';
import {
  type Agent,
  agentOf,
  checkSpec,
  type TaskSpec,
  type TaskUpdate,
  taskInfoOf,
} from './taskSpec.ts';

/** Handlers are called one at a time, and a returned promise is awaited. */
export interface TaskRunnerOptions
  extends Omit<SchedulerClientOptions, 'framework' | 'handlers' | 'knownTasks' | 'suppressedRoles'>,
    Pick<SchedulerHandlers, 'onSubscribed' | 'onDisconnected' | 'onInverseOffers' | 'onFault'> {
  /** Defaults: the user `nobody`, the role `*`, and a failover time-out of a week. */
  readonly framework: Pick<FrameworkInfo, 'name'> & Partial<Omit<FrameworkInfo, 'roles'>>;
  /**
   * An attempt has ended, and its id is no longer wanted. The end is acknowledged when this handler
   * returns. It is repeated if the handler throws, and may be repeated after a restart.
   */
  onEnd(end: TaskUpdate): unknown;
  /** Reports each status update, also of launches that did not start. */
  onUpdate?(update: TaskUpdate): unknown;
  onLaunch?(ids: readonly string[], agent: Agent): unknown;
  /** Called before an offer is matched. With this handler, offers also come while nothing waits. */
  onOffer?(agent: Agent): unknown;
}

const TICK_MS = 1_000;
/** Changes within this time share one REQUEST. */
const BATCH_MS = 20;
const FILTERS = { refuse_seconds: 5 };

/**
 * Runs tasks by id. It matches offers, states its demand, suppresses offers and reconciles.
 * Guarantees: an id has at most one task at a time, also across lost calls, leaders and restarts.
 * Assumes: a restarted program resumes its framework, by an applied Framework or an `idStore`.
 */
export class TaskRunner {
  readonly #options: TaskRunnerOptions;
  readonly #framework: FrameworkInfo;
  readonly #client: SchedulerClient;
  readonly #book = new TaskBook();
  readonly #matcher: Matcher;
  #session: Session | undefined;
  /** Aborted when there is something to send. */
  #changed = new AbortController();
  #nowMs = 0;

  constructor(options: TaskRunnerOptions) {
    const { role = '*', capabilities = [] } = options.framework;
    this.#options = options;
    this.#framework = {
      user: 'nobody',
      failover_timeout: 7 * 86_400,
      ...options.framework,
      role,
      // Otherwise TASK_LOST would also stand for a task that still runs on an unreachable node.
      capabilities: [
        ...capabilities.filter(({ type }) => type !== 'PARTITION_AWARE'),
        { type: 'PARTITION_AWARE' },
      ],
    };
    this.#matcher = new Matcher({
      nowMs: () => this.#nowMs,
      onFault: (error) => void reportFault(options, error),
    });
    this.#client = new SchedulerClient({
      ...options,
      framework: this.#framework,
      suppressedRoles: [role],
      handlers: {
        ...options,
        onSubscribed: (id) => this.#onSubscribed(id),
        onOffers: (offers) => this.#onOffers(offers),
        onUpdate: (status) => this.#onUpdate(status),
        onFailure: ({ agent_id, executor_id }) => {
          if (agent_id && !executor_id) this.#matcher.onAgentLost(agent_id.value);
        },
      },
    });
  }

  get isSubscribed(): boolean {
    return this.#client.isSubscribed;
  }

  /** The number of wanted ids, waiting or running. */
  get size(): number {
    return this.#book.size;
  }

  /**
   * Runs the id once, and then calls `onEnd`. While the id waits, another call replaces its spec.
   * While it runs, another call starts nothing. Errors: `badCall` for an invalid id or spec.
   */
  want(id: string, spec: TaskSpec): void {
    checkSpec(id, spec, this.#framework);
    this.#book.want(id, spec);
    this.#changed.abort();
  }

  /** Forgets a waiting id. If it has been launched, kills its task, and `onEnd` follows. */
  cancel(id: string): void {
    this.#book.cancel(id);
    this.#changed.abort();
  }

  /** Resolves after `stop` or `teardown`. Errors: a `SchedulerError` that is not retryable. */
  async run(): Promise<void> {
    const over = new AbortController();
    void this.#countTime(over.signal);
    void this.#keepInSync(over.signal);
    try {
      await this.#client.run();
    } finally {
      over.abort();
      this.#changed.abort();
    }
  }

  /** Disconnects. The tasks keep running for the framework's failover time-out. */
  stop(): void {
    this.#client.stop();
  }

  /** Ends the framework with all of its tasks. */
  async teardown(): Promise<void> {
    await this.#client.teardown();
  }

  /** A `ClientClock` has only timers, so the runner counts their ticks. */
  async #countTime(over: AbortSignal): Promise<void> {
    while (!over.aborted) {
      await pause(this.#options.clock ?? machineClock, TICK_MS, over);
      this.#nowMs += TICK_MS;
    }
  }

  async #keepInSync(over: AbortSignal): Promise<void> {
    const { clock = machineClock } = this.#options;
    while (!over.aborted) {
      this.#changed = new AbortController();
      try {
        if (this.isSubscribed) await this.#session?.sync();
        await pause(clock, TICK_MS, this.#changed.signal);
        await pause(clock, BATCH_MS, over);
      } catch (error) {
        if (!isRetryable(error)) await reportFault(this.#options, error);
        await pause(clock, TICK_MS, over);
      }
    }
  }

  async #onSubscribed(frameworkId: string): Promise<void> {
    this.#session = new Session({
      client: this.#client,
      book: this.#book,
      matcher: this.#matcher,
      nowMs: () => this.#nowMs,
      watchesOffers: this.#options.onOffer !== undefined,
    });
    this.#changed.abort();
    await this.#options.onSubscribed?.(frameworkId);
  }

  async #onOffers(offers: readonly Offer[]): Promise<void> {
    const isReady = this.#session?.isReady === true;
    const unused: Offer[] = [];
    for (const offer of offers) {
      if (isReady) await this.#guarded(() => this.#options.onOffer?.(agentOf(offer)));
      const matches = this.#matcher.match(offer, isReady ? this.#book.waiting() : []);
      if (matches.length === 0) unused.push(offer);
      else await this.#guarded(() => this.#launch(offer, matches));
    }
    this.#changed.abort();
    if (unused.length > 0) await this.#client.decline(unused, FILTERS);
  }

  async #launch(offer: Offer, matches: readonly Match[]): Promise<void> {
    const launches = matches.map((match) => ({ ...match, task: this.#book.launch(match.want) }));
    const infos = launches.map(({ want, task, resources }) =>
      taskInfoOf(want.spec, { id: task.taskId, offer, resources }),
    );
    try {
      await this.#client.launch([offer], infos, FILTERS);
    } catch (error) {
      // After any other error the client reconciles the tasks.
      if (!isBadCall(error)) throw error;
      for (const { want, task } of launches) {
        want.launchesAlone = true;
        if (launches.length > 1 && !task.isCancelled) this.#book.close(task, 'notStarted');
        else
          task.end = {
            task_id: { value: task.taskId },
            state: 'TASK_ERROR',
            message: error.message,
          };
      }
      return await this.#client.decline([offer], { refuse_seconds: 0 });
    } finally {
      this.#session?.onLaunch();
    }
    await this.#options.onLaunch?.(
      matches.map(({ want }) => want.id),
      agentOf(offer),
    );
  }

  async #onUpdate(received: TaskStatus): Promise<void> {
    if (this.#session?.takeMarker(received)) return this.#changed.abort();
    const outcome = this.#book.record(received);
    if (outcome.kind === 'ignored') return;
    const { kind, task, status } = outcome;
    if (task.shape !== undefined) this.#matcher.onStatus(task.shape, status);
    const update = { ...status, id: task.id, attempt: task.attempt };
    await this.#guarded(() => this.#options.onUpdate?.(update));
    if (kind === 'ended') {
      await this.#options.onEnd(update);
      this.#book.close(task, kind);
    }
    if (kind !== 'alive' || task.isCancelled) this.#changed.abort();
  }

  async #guarded(work: () => unknown): Promise<void> {
    try {
      await work();
    } catch (error) {
      await reportFault(this.#options, error);
    }
  }
}
