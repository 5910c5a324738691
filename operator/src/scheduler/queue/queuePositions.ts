import type { RolePath } from '../../../../common/model/ids.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { byTurn, type JobShares, nextTurnOf, type Turn } from '../../placement/jobOrder.ts';

/** With up to this many workloads, the queues are sorted again for every lookup. */
const FEW_WORKLOADS = 20;
/**
 * With more than `FEW_WORKLOADS` workloads, the sorted queues are reused for this long. They are
 * sorted again earlier if the number of workloads changes by a tenth.
 */
const MAX_AGE_MS = 1_000;

interface QueueSources {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  /** The workloads with pending tasks, by key. */
  readonly queued: ReadonlyMap<string, unknown>;
  /** Returns one of the workload's pending tasks, or undefined if none may start now. */
  readonly nextTask: (key: string) => PendingTask | undefined;
  readonly shares: () => JobShares;
}

/**
 * Computes the position of each waiting workload in its role's queue. The positions follow the
 * order in which the scheduler tries to place tasks.
 */
export class QueuePositions {
  readonly #sources: QueueSources;
  #queues: ReadonlyMap<RolePath, readonly Turn[]> = new Map();
  #turns = new Map<string, Turn>();
  #sorted = { atMs: 0, size: 0 };

  constructor(sources: QueueSources) {
    this.#sources = sources;
  }

  /** Returns the position, starting at 1, or undefined if no task of the workload may start now. */
  of(key: string): number | undefined {
    const task = this.#sources.nextTask(key);
    if (task === undefined) return undefined;
    this.#maybeSort();
    const turn = this.#turns.get(key) ?? nextTurnOf(task, this.#sources.shares());
    const queue = this.#queues.get(task.group.role) ?? [];
    let [low, high] = [0, queue.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (byTurn(queue[middle] as Turn, turn) < 0) low = middle + 1;
      else high = middle;
    }
    return low + 1;
  }

  #maybeSort(): void {
    const { clock, queued, nextTask } = this.#sources;
    const { atMs, size } = this.#sorted;
    const isRecent = clock.monotonicMs() - atMs < MAX_AGE_MS;
    if (size > FEW_WORKLOADS && isRecent && Math.abs(queued.size - size) < size / 10) return;
    const shares = this.#sources.shares();
    this.#turns = new Map();
    for (const key of queued.keys()) {
      const task = nextTask(key);
      if (task !== undefined && !task.isExpected) this.#turns.set(key, nextTurnOf(task, shares));
    }
    const turns = [...this.#turns.values()].sort(byTurn);
    this.#queues = Map.groupBy(turns, ({ task }) => task.group.role);
    this.#sorted = { atMs: clock.monotonicMs(), size: queued.size };
  }
}
