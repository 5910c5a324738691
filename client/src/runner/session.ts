import { randomUUID } from 'node:crypto';
import type { SchedulerClient } from '../schedulerClient.ts';
import type { TaskStatus } from '../wire.ts';
import type { Exclusion } from './exclusion.ts';
import type { Matcher } from './matcher.ts';
import type { Task, TaskBook, Want } from './taskBook.ts';

interface SessionOptions {
  readonly client: SchedulerClient;
  readonly book: TaskBook;
  readonly matcher: Matcher;
  readonly exclusion: Exclusion;
  readonly nowMs: () => number;
  /** Whether the program wants offers even when no task waits. */
  readonly watchesOffers: boolean;
}

/** A REQUEST expires after ten minutes. */
const RENEW_MS = 240_000;
/** Interval at which a KILL is repeated, and an end whose handler failed. */
const REPEAT_MS = 5_000;
const TASKS_PER_CALL = 1_000;

/**
 * What the master has been sent during one subscription. `sync` sends the difference from the task
 * book, so a failed call needs no retry of its own.
 *
 * Nothing is launched until all existing tasks are known. The API does not mark the end of its
 * list, so the session asks for a *marker*, a task that does not exist. The answer to the first
 * marker shows that the master has recovered; the answer to the second follows the list.
 */
export class Session {
  readonly #options: SessionOptions;
  #phase: 'recovering' | 'listing' | 'ready' = 'recovering';
  #marker = randomUUID();
  #isListRequested = false;
  /** Undefined while the master's state is unknown. */
  #isSuppressed: boolean | undefined;
  /** The tasks that waited at the last `sync`. Any other needs the filters cleared. */
  #waiting: ReadonlySet<Want> = new Set();
  #requested: { readonly text: string; readonly atMs: number } | undefined;
  #launches = 0;
  #accepting: Promise<void> | undefined;
  /** The tasks of failed ACCEPT calls, which may still arrive. */
  readonly #inDoubt = new WeakSet<Task>();
  readonly #dueMs = new WeakMap<Task, number>();

  constructor(options: SessionOptions) {
    this.#options = options;
  }

  get isReady(): boolean {
    return this.#phase === 'ready';
  }

  /** Returns true if the update answers the current marker. */
  takeMarker({ task_id }: TaskStatus): boolean {
    if (task_id.value !== this.#marker) return false;
    this.#phase = this.#phase === 'recovering' ? 'listing' : 'ready';
    this.#marker = randomUUID();
    return true;
  }

  /** A launch removes an entry at the master, so even an equal list must be sent again. */
  onLaunch(call: Promise<void>, tasks: readonly Task[]): void {
    this.#launches += 1;
    const onAnswer = (inDoubt: readonly Task[]): void => {
      for (const task of inDoubt) this.#inDoubt.add(task);
      this.#accepting = undefined;
    };
    this.#accepting = call.then(
      () => onAnswer([]),
      () => onAnswer(tasks),
    );
  }

  async sync(): Promise<void> {
    if (!this.isReady) return await this.#discover();
    await this.#chaseTasks();
    const { book, watchesOffers } = this.#options;
    const waiting = [...book.waiting()];
    const wantsOffers = watchesOffers || waiting.length > 0;
    if (waiting.some((want) => !this.#waiting.has(want))) this.#isSuppressed = undefined;
    this.#waiting = new Set(waiting);
    if (wantsOffers) await this.#setSuppressed(false);
    await this.#request();
    if (!wantsOffers) await this.#setSuppressed(true);
  }

  async #discover(): Promise<void> {
    const { client, book } = this.#options;
    await this.#setSuppressed(true);
    const marker = this.#marker;
    if (this.#phase === 'listing' && !this.#isListRequested) {
      await client.reconcile();
      await this.#reconcile(book.tasks().map((task) => task.taskId));
      this.#isListRequested = true;
    }
    await this.#reconcile([marker]);
  }

  /** Kills cancelled tasks, and asks for an update of each end that `onEnd` has yet to accept. */
  async #chaseTasks(): Promise<void> {
    const { book, client, nowMs } = this.#options;
    for (const task of book.tasks()) {
      if ((this.#dueMs.get(task) ?? 0) > nowMs()) continue;
      if (task.end !== undefined) await this.#reconcile([task.taskId]);
      // A KILL that overtook the ACCEPT would report the task as unknown, and leave it running.
      else if (task.isCancelled && task.isConfirmed) await client.kill(task.taskId);
      else continue;
      this.#dueMs.set(task, nowMs() + REPEAT_MS);
    }
  }

  async #reconcile(taskIds: readonly string[]): Promise<void> {
    const tasks = taskIds.map((value) => ({ task_id: { value } }));
    while (tasks.length > 0) await this.#options.client.reconcile(tasks.splice(0, TASKS_PER_CALL));
  }

  async #request(): Promise<void> {
    const { book, client, exclusion, matcher, nowMs, watchesOffers } = this.#options;
    // A list that overtook an ACCEPT would lack its tasks, and the master would subtract them again.
    while (this.#accepting) await this.#accepting;
    if (book.tasks().some((task) => this.#inDoubt.has(task) && !task.isConfirmed && !task.end))
      return;
    const { requests, excluded } = matcher.demand([...book.waiting()]);
    const text = JSON.stringify([this.#launches, requests]);
    if (await exclusion.set(watchesOffers ? [] : excluded)) this.#isSuppressed = undefined;
    if (this.#requested?.text === text && nowMs() < this.#requested.atMs + RENEW_MS) return;
    this.#requested = undefined;
    await client.request(requests);
    this.#requested = { text, atMs: nowMs() };
  }

  async #setSuppressed(isSuppressed: boolean): Promise<void> {
    if (this.#isSuppressed === isSuppressed) return;
    const { client } = this.#options;
    this.#isSuppressed = undefined;
    await (isSuppressed ? client.suppress() : client.revive());
    this.#isSuppressed = isSuppressed;
  }
}
