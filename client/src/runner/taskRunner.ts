import { AsyncLocalStorage } from 'node:async_hooks';
import { machineClock, pause } from '../clientClock.ts';
import { reportFault } from '../eventHandling.ts';
import { SchedulerClient } from '../schedulerClient.ts';
import { isBadCall, isRetryable, SchedulerError } from '../schedulerError.ts';
import type { FrameworkInfo, Offer, TaskStatus } from '../wire.ts';
import { Exclusion } from './exclusion.ts';
import { type Match, Matcher } from './matcher.ts';
import { checkOptions, type TaskRunnerOptions } from './runnerOptions.ts';
import { Session } from './session.ts';
import { TaskBook } from './taskBook.ts';
import { agentOf, checkSpec, type TaskSpec, taskInfoOf, withCapabilitiesFor } from './taskSpec.ts';

const TICK_MS = 1_000;
/** Changes within this time share one REQUEST. */
const BATCH_MS = 20;
const FILTERS = { refuse_seconds: 5 };
/** The runner whose handler is the caller. */
const handling = new AsyncLocalStorage<TaskRunner>();

/**
 * Runs tasks by id. It matches offers, states its demand, suppresses offers and reconciles.
 * Guarantees: an id has at most one task at a time, also across lost calls, leaders and restarts.
 * Assumes: a restarted program resumes its framework, by an applied Framework or an `idStore`.
 */
export class TaskRunner {
  readonly #options: TaskRunnerOptions;
  #framework: FrameworkInfo;
  readonly #client: SchedulerClient;
  readonly #book = new TaskBook();
  readonly #matcher: Matcher;
  readonly #exclusion: Exclusion;
  #running: Promise<void> | undefined;
  #teardown: 'wanted' | 'done' | undefined;
  #session: Session | undefined;
  /** Aborted when there is something to send. */
  #changed = new AbortController();
  #nowMs = 0;

  constructor(options: TaskRunnerOptions) {
    checkOptions(options);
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
      resubscribesSuppressed: true,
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
    this.#exclusion = new Exclusion(this.#client, () => this.#framework, options.offerConstraints);
  }

  get isSubscribed(): boolean {
    return this.#client.isSubscribed;
  }

  /** The number of ids that are wanted, or whose `onEnd` is still to come. */
  get size(): number {
    return this.#book.size;
  }

  /**
   * Runs the id once, and then calls `onEnd`. While the id waits, another call replaces its spec.
   * While it runs, another call starts nothing. Errors: `badCall` for an invalid id or spec.
   */
  want(id: string, spec: TaskSpec): void {
    checkSpec(id, spec);
    this.#framework = withCapabilitiesFor(spec, this.#framework);
    this.#book.want(id, spec);
    this.#changed.abort();
  }

  /** Forgets a waiting id. If it has been launched, kills its task, and `onEnd` follows. */
  cancel(id: string): void {
    this.#book.cancel(id);
    this.#changed.abort();
  }

  /** Resolves after `stop` or `teardown`, and runs only once. Errors: as for `SchedulerClient`. */
  run(): Promise<void> {
    this.#running ??= handling.run(this, () => this.#run());
    return this.#running;
  }

  async #run(): Promise<void> {
    const over = new AbortController();
    void this.#countTime(over.signal);
    void this.#keepInSync(over.signal);
    try {
      await this.#client.run();
    } catch (error) {
      // The answer to a TEARDOWN was lost, or an earlier process has sent it.
      if (!(this.#teardown && error instanceof SchedulerError && error.code === 'removed'))
        throw error;
      await this.#options.idStore?.clear();
      this.#teardown = 'done';
    } finally {
      over.abort();
      this.#changed.abort();
    }
  }

  /** Disconnects. The tasks keep running for the framework's failover time-out. */
  stop(): void {
    this.#client.stop();
  }

  /**
   * Ends the framework with all of its tasks. Connects and retries as needed. A handler cannot wait
   * for a connection, so there it returns after one try, and `run` waits for the rest.
   */
  async teardown(): Promise<void> {
    this.#teardown ??= 'wanted';
    await this.#maybeTeardown();
    if (this.#isTornDown() || handling.getStore() === this) return;
    await this.run();
    if (!this.#isTornDown()) throw new Error('the runner was stopped before its teardown');
  }

  #isTornDown(): boolean {
    return this.#teardown === 'done';
  }

  async #maybeTeardown(): Promise<void> {
    if (this.#teardown !== 'wanted' || !this.isSubscribed) return;
    try {
      await this.#client.teardown();
      this.#teardown = 'done';
    } catch (error) {
      if (!isRetryable(error)) throw error;
    }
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
        if (this.#teardown) await this.#maybeTeardown();
        else if (this.isSubscribed) await this.#session?.sync();
        await pause(clock, TICK_MS, this.#changed.signal);
        await pause(clock, BATCH_MS, over);
      } catch (error) {
        if (!isRetryable(error)) await reportFault(this.#options, error);
        await pause(clock, TICK_MS, over);
      }
    }
  }

  async #onSubscribed(frameworkId: string): Promise<void> {
    if (this.#teardown) return await this.#maybeTeardown();
    this.#session = new Session({
      client: this.#client,
      book: this.#book,
      exclusion: this.#exclusion,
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
      if (this.#teardown) return;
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
      taskInfoOf(want.spec, { id: task.taskId, name: want.id, offer, resources }),
    );
    const call = this.#client.launch([offer], infos, FILTERS);
    this.#session?.onLaunch(
      call,
      launches.map(({ task }) => task),
    );
    try {
      await call;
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
      task.isReporting = true;
      try {
        await this.#options.onEnd(update);
      } finally {
        task.isReporting = false;
      }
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
