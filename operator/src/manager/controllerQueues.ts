import { type Clock, within } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { Metrics } from '../../../common/ports/metrics.ts';
import type { Rng } from '../../../common/ports/rng.ts';
import type { Controller } from '../runtime/controller.ts';
import type { SliceBudget } from '../runtime/sliceBudget.ts';
import { WorkQueue, type WorkQueueStats, type WorkResult } from '../runtime/workQueue.ts';

interface QueueOptions {
  readonly clock: Clock;
  readonly rng: Rng;
  readonly log: Logger;
  readonly metrics: Pick<Metrics, 'reconcile'>;
  readonly budget?: SliceBudget | undefined;
}

const DEFAULT_CONCURRENCY = 4;
/** The next leader waits for the lease meanwhile. */
const SAVE_MS = 2_000;

/** Runs controllers, each on its own work queue. */
export class ControllerQueues {
  readonly #options: QueueOptions;
  readonly #queues: ReadonlyMap<Controller, WorkQueue>;
  readonly #unwatch: (() => void)[] = [];
  #isStopped = false;

  constructor(controllers: readonly Controller[], options: QueueOptions) {
    this.#options = options;
    this.#queues = new Map(
      controllers.map((controller) => [controller, createQueue(controller, options)]),
    );
  }

  /** Enqueues all existing objects, and from then on their changes. Each watch is one step. */
  *fill(): Generator<void, void> {
    for (const [{ watches }, queue] of this.#queues)
      for (const watch of watches) {
        if (this.#isStopped) return;
        this.#unwatch.push(watch((key) => queue.add(key)));
        yield;
      }
  }

  /** Starts reconciling. */
  start(): void {
    for (const queue of this.#queues.values()) queue.start();
  }

  stop(): void {
    this.#isStopped = true;
    for (const unwatch of this.#unwatch.splice(0)) unwatch();
    for (const queue of this.#queues.values()) void queue.stop();
  }

  /** Lets the controllers store what they have accrued. Never rejects. */
  async saveAtStop(): Promise<void> {
    const { clock, log } = this.#options;
    const saves = [...this.#queues.keys()].map(async (controller) => {
      try {
        await controller.saveAtStop?.();
      } catch (error) {
        log.warn('the last measurements were not saved', { controller: controller.name, error });
      }
    });
    await within(clock, SAVE_MS, Promise.all(saves));
  }

  stats(): readonly (WorkQueueStats & { readonly controller: string })[] {
    return [...this.#queues].map(([{ name }, queue]) => ({ controller: name, ...queue.stats() }));
  }
}

function createQueue(
  controller: Controller,
  { clock, rng, log, metrics, budget }: QueueOptions,
): WorkQueue {
  const { name, isUrgent, concurrency = DEFAULT_CONCURRENCY } = controller;
  return new WorkQueue({
    name,
    clock,
    rng,
    log: log.child({ controller: name }),
    concurrency,
    isUrgent,
    budget,
    work: async (key): Promise<WorkResult> => {
      const startedMs = clock.monotonicMs();
      try {
        const result = await controller.reconcile(key);
        metrics.reconcile(name, 'ok', clock.monotonicMs() - startedMs);
        return result;
      } catch (error) {
        metrics.reconcile(name, 'error', clock.monotonicMs() - startedMs);
        throw error;
      }
    },
  });
}
