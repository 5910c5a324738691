import { Backoff, type ClientClock, pause } from './clientClock.ts';
import { isBadCall, isRetryable } from './schedulerError.ts';
import type { TaskRef, TaskStatus } from './wire.ts';

/**
 * Initial and maximum delay between RECONCILE calls for the same tasks.
 * Source: Mesos `docs/reconciliation.md`.
 */
const FIRST_MS = 1_000;
const MAX_MS = 60_000;

interface Launch {
  readonly send: () => Promise<void>;
  readonly fence: () => Promise<void>;
  readonly stopped: AbortSignal;
}

interface Question {
  readonly pending: Map<string, TaskRef>;
  readonly answered: Map<string, TaskStatus>;
  readonly done: AbortController;
}

/**
 * Reconciles tasks. The master may not answer for every task, so the call is repeated with growing
 * delays until each task has an answer.
 */
export class Reconciliation {
  readonly #clock: ClientClock;
  readonly #random: () => number;
  readonly #ask: (tasks: readonly TaskRef[]) => Promise<void>;
  readonly #questions = new Set<Question>();

  constructor(options: {
    readonly clock: ClientClock;
    readonly random: () => number;
    readonly ask: (tasks: readonly TaskRef[]) => Promise<void>;
  }) {
    this.#clock = options.clock;
    this.#random = options.random;
    this.#ask = options.ask;
  }

  /** Any status update counts as the reconciliation answer for its task. */
  onStatus(status: TaskStatus): void {
    for (const { pending, answered, done } of this.#questions) {
      if (!pending.delete(status.task_id.value)) continue;
      answered.set(status.task_id.value, status);
      if (pending.size === 0) done.abort();
    }
  }

  /**
   * Resolves with the statuses by task id. If `signal` aborts, resolves with those received so far.
   */
  async untilAnswered(
    tasks: Iterable<TaskRef>,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, TaskStatus>> {
    const question = this.#open(tasks);
    await this.#repeat(question, signal, () => this.#askOnce([...question.pending.values()]));
    return question.answered;
  }

  #open(tasks: Iterable<TaskRef>): Question {
    const pending = new Map<string, TaskRef>();
    for (const task of tasks) pending.set(task.task_id.value, task);
    const question: Question = { pending, answered: new Map(), done: new AbortController() };
    this.#questions.add(question);
    return question;
  }

  async #repeat(question: Question, signal: AbortSignal, ask: () => Promise<void>): Promise<void> {
    const { pending } = question;
    const over = AbortSignal.any([signal, question.done.signal]);
    const backoff = new Backoff(FIRST_MS, MAX_MS, this.#random);
    try {
      while (pending.size > 0 && !over.aborted) {
        await ask();
        if (pending.size > 0) await pause(this.#clock, backoff.nextMs(), over);
      }
    } finally {
      this.#questions.delete(question);
    }
  }

  /**
   * Sends a launch. If the call fails with an unknown outcome, reconciles in the background those
   * of its tasks that have had no update. `fence` must succeed first: it invalidates the offers, so
   * that a delayed call cannot start a task that was reported as unknown.
   */
  async launch(tasks: readonly TaskRef[], launch: Launch): Promise<void> {
    const question = this.#open(tasks);
    try {
      await launch.send();
      this.#questions.delete(question);
    } catch (error) {
      if (isBadCall(error)) this.#questions.delete(question);
      else void this.#repeat(question, launch.stopped, () => this.#askFenced(question, launch));
      throw error;
    }
  }

  async #askFenced({ pending }: Question, { fence }: Launch): Promise<void> {
    try {
      await fence();
      if (pending.size > 0) await this.#ask([...pending.values()]);
    } catch {
      // The caller already has the launch's error, and both calls are repeated.
    }
  }

  /**
   * Sends one RECONCILE call. A lost connection is ignored, because the next attempt uses the new
   * connection.
   */
  async #askOnce(tasks: readonly TaskRef[]): Promise<void> {
    try {
      await this.#ask(tasks);
    } catch (error) {
      if (!isRetryable(error)) throw error;
    }
  }
}
